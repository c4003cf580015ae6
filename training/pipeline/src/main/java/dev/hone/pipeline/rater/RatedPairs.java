package dev.hone.pipeline.rater;

import module java.base;
import dev.hone.config.io.Notices;
import dev.hone.eval.GateException;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.eval.statistics.WinCount;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.stage.Stage;
import dev.hone.train.data.RowGroups;

/**
 * Turns the ratings of a round into rows, and explains the ratings that give no pair.
 *
 * @param folder has the stored ratings
 */
record RatedPairs(RatingStage.Settings settings, String rater, Path folder) {
    /** If a smaller share gives a pair, nearly all ratings are wasted. */
    private static final double LEAST_SHARE = 0.1;
    /** A training could take other columns for parts of the prompt, which already has them. */
    private static final Set<String> COLUMNS = Set.of("prompt", "chosen", "rejected", "tools", "chat_template_kwargs",
            RowGroups.COLUMN);

    /** Why two answers give no pair. */
    private enum Cause {
        EQUAL("have equal answers", "Raise --rate.temperature, or give prompts that allow several answers"),
        EMPTY("have an empty answer", "Check --chat_template, or teach the task with --demonstrations"),
        TRUNCATED("are cut off", "Raise --max_completion_length, or set --keep_truncated true"),
        TIE("are ties", "Give a rater with finer scores, or prompts whose answers differ more in quality"),
        ALL_BAD("have only bad answers", "Teach the task with --demonstrations, or start from a stronger model"),
        SKIPPED("were skipped", "Give prompts that the rater can judge");

        private final String text;
        private final String remedy;

        Cause(String text, String remedy) {
            this.text = text;
            this.remedy = remedy;
        }
    }

    /** @throws GateException if nearly no rating could give a pair, so that nobody rates in vain */
    void requireComparable(List<AnswerSet> sets) {
        List<Cause> causes = sets.stream().flatMap(set -> cause(counted(set)).stream()).toList();
        if (isNearlyAll(causes, sets.size())) { throw failure(causes, sets.size(), "The rater was not asked"); }
    }

    /**
     * @param heldOut by the index of a ranking
     * @return the metrics of the stage
     * @throws GateException if the pairs are too few
     */
    Map<String, Double> write(List<Ranking> rankings, IntPredicate heldOut, Notices notices) {
        List<Map<String, Object>> training = new ArrayList<>();
        List<Map<String, Object>> tests = new ArrayList<>();
        List<Cause> causes = new ArrayList<>();
        for (int i = 0; i < rankings.size(); i++) {
            Ranking given = rankings.get(i);
            Ranking ranking = new Ranking(counted(given.set()), given.state(), given.scores());
            List<Map<String, Object>> pairs = ranking.pairs();
            (heldOut.test(i) ? tests : training).addAll(pairs);
            if (pairs.isEmpty()) { causes.add(cause(ranking)); }
        }
        String kept = "The ratings stay in " + folder;
        if (isNearlyAll(causes, rankings.size())) { throw failure(causes, rankings.size(), kept); }
        String counts = rankings.size() + " comparisons give " + training.size() + " pairs for training and "
                + tests.size() + " for the gate" + describe(causes);
        if (training.isEmpty() || tests.isEmpty() && IntStream.range(0, rankings.size()).anyMatch(heldOut)) {
            throw new GateException(counts + ". Both need pairs: raise --ratings, and add --overwrite. " + kept);
        }
        notices.accept(counts);
        if (settings.rival().isPresent()) {
            notices.accept("the last policy against its rival: " + WinCount.of(rankings, "model", "rival"));
        }
        write(RatingStage.HELD_OUT, tests.stream().map(this::row));
        write(RatingStage.PREFERRED, training.stream().map(this::demonstration).distinct());
        write(Stage.ROWS, training.stream().map(this::row));
        return new TreeMap<>(Map.of("comparisons", (double) rankings.size(), "pairs", (double) training.size(),
                "held_out_pairs", (double) tests.size()));
    }

    private AnswerSet counted(AnswerSet set) {
        if (!settings.keepTruncated()) { return set; }
        return new AnswerSet(set.prompt(),
                set.answers().stream().map(each -> new AnswerSet.Answer(each.model(), each.reply(), false)).toList(),
                set.columns());
    }

    private static Optional<Cause> cause(AnswerSet set) {
        if (set.answers().stream().allMatch(AnswerSet.Answer::truncated)) { return Optional.of(Cause.TRUNCATED); }
        if (set.answers().stream().anyMatch(answer -> answer.text().isEmpty())) { return Optional.of(Cause.EMPTY); }
        return Optional.of(Cause.EQUAL).filter(_ -> set.isEqual());
    }

    private static Cause cause(Ranking ranking) {
        return cause(ranking.set()).orElseGet(() -> switch (ranking.state()) {
            case OPEN, SKIPPED -> Cause.SKIPPED;
            case ALL_BAD -> Cause.ALL_BAD;
            case EQUAL, RANKED -> ranking.lead(0, 1) == 0 ? Cause.TIE : Cause.TRUNCATED;
        });
    }

    private static boolean isNearlyAll(List<Cause> causes, int all) { return all - causes.size() < LEAST_SHARE * all; }

    private static GateException failure(List<Cause> causes, int all, String ratings) {
        Cause main = Collections.max(List.of(Cause.values()),
                Comparator.comparingInt(cause -> Collections.frequency(causes, cause)));
        return new GateException(
                "only " + (all - causes.size()) + " of " + all + " comparisons can teach a reward model"
                        + describe(causes) + ". " + main.remedy + ". Then add --overwrite. " + ratings);
    }

    private static String describe(List<Cause> causes) {
        return Stream.of(Cause.values()).map(cause -> Results.remark(Collections.frequency(causes, cause), cause.text))
                .collect(Collectors.joining());
    }

    private Map<String, Object> row(Map<String, Object> pair) {
        Map<String, Object> row = new LinkedHashMap<>(pair);
        row.keySet().retainAll(COLUMNS);
        row.put("labelled_by", rater);
        return row;
    }

    private Map<String, Object> demonstration(Map<String, Object> pair) {
        Map<String, Object> row = row(pair);
        row.remove("rejected");
        row.put("completion", row.remove("chosen"));
        return row;
    }

    private void write(String file, Stream<Map<String, Object>> rows) {
        try (Results results = new Results(Optional.of(settings.out().resolve(file)), _ -> {})) {
            rows.forEach(results::write);
            results.complete();
        }
    }
}
