package dev.hone.pipeline.rater;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Notices;
import dev.hone.eval.GateException;
import dev.hone.eval.statistics.WinCount;
import dev.hone.model.HubFolder;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.reward.judge.label.RatingFolder;

/**
 * Turns the ratings of a round into rows, and explains the ratings that give no pair.
 *
 * @param folder has the stored ratings
 */
record RatedPairs(RatingStage.Settings settings, String rater, Path folder) {
    /** If a smaller share gives a pair, nearly all ratings are wasted. */
    private static final double LEAST_SHARE = 0.1;

    /** Why two answers give no pair. */
    private enum Cause {
        EQUAL("have equal answers", "Raise --rate.temperature, set --rate.top_k 0 --rate.top_p 1, or give prompts that"
                + " allow several answers"),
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
    void requireComparable(List<AnswerSet> sets, Notices notices) {
        List<Cause> causes = sets.stream().flatMap(set -> cause(counted(set)).stream()).toList();
        if (isNearlyAll(causes, sets.size())) { throw failure(causes, sets.size(), "The rater was not asked"); }
        if (2 * causes.size() > sets.size()) { notices.notice(Notice.warning("data", shortage(causes, sets.size()))); }
    }

    /** Writes the files of {@link RatingStage#UNRATED}, as if the first answer won each pair. */
    void writeUnrated(List<RoundPair> pairs) {
        Function<Boolean, List<Map<String, Object>>> side = held -> pairs.stream()
                .filter(pair -> pair.heldOut() == held && cause(counted(pair.set())).isEmpty())
                .map(pair -> pair.set().pair(0, 1)).toList();
        write(settings.out().resolve(RatingStage.UNRATED), side.apply(false), side.apply(true), side.apply(false));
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
        List<Map<String, Object>> preferred = new ArrayList<>();
        int rated = 0;
        for (int i = 0; i < rankings.size(); i++) {
            Ranking given = rankings.get(i);
            if (given.state() == Ranking.State.OPEN) { continue; }
            rated++;
            Ranking ranking = given.withSet(counted(given.set()));
            List<Map<String, Object>> pairs = ranking.pairs();
            (heldOut.test(i) ? tests : training).addAll(pairs);
            // An answer that a rater has corrected is no demonstration.
            if (!heldOut.test(i)) { preferred.addAll(ranking.written().isEmpty() ? pairs : ranking.writtenPairs()); }
            if (pairs.isEmpty()) { causes.add(cause(ranking)); }
        }
        String kept = "The ratings stay in " + folder;
        boolean early = rated < rankings.size();
        if (!early && isNearlyAll(causes, rated)) { throw failure(causes, rated, kept); }
        String counts = rated + " comparisons give " + training.size() + " pairs for training and "
                + tests.size() + " for the gate" + describe(causes)
                + Results.remark(rankings.stream().mapToInt(each -> each.written().size()).sum(), "answers are written")
                + Results.remark(rankings.size() - rated, "further ones stay unrated");
        if (training.isEmpty() || tests.isEmpty() && IntStream.range(0, rankings.size()).anyMatch(heldOut)) {
            if (early) { new RatingFolder(folder).reopen(); }
            throw new GateException(counts + ". Both need pairs: "
                    + (early ? "continue with --resume, and rate more. " : "raise --ratings, and add --overwrite. ")
                    + kept);
        }
        notices.accept(counts);
        if (settings.rival().isPresent()) {
            notices.accept("the last policy against its rival: "
                    + WinCount.of(rankings, RatingFolder.MODEL, RatingFolder.RIVAL));
        }
        write(settings.out(), training, tests, preferred);
        HubFolder.remove(settings.out().resolve(RatingStage.UNRATED));
        return new TreeMap<>(Map.of("comparisons", (double) rated, "pairs", (double) training.size(),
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
        return new GateException(shortage(causes, all) + ". " + ratings);
    }

    private static String shortage(List<Cause> causes, int all) {
        Cause main = Collections.max(List.of(Cause.values()),
                Comparator.comparingInt(cause -> Collections.frequency(causes, cause)));
        return "only " + (all - causes.size()) + " of " + all + " comparisons can teach a reward model"
                + describe(causes) + ". " + main.remedy + ". Then add --overwrite";
    }

    private static String describe(List<Cause> causes) {
        return Stream.of(Cause.values()).map(cause -> Results.remark(Collections.frequency(causes, cause), cause.text))
                .collect(Collectors.joining());
    }

    private Map<String, Object> row(Map<String, Object> pair) {
        Map<String, Object> row = new LinkedHashMap<>(pair);
        row.keySet().retainAll(RatingStage.COLUMNS);
        row.put("labelled_by", rater);
        return row;
    }

    private Map<String, Object> demonstration(Map<String, Object> pair) {
        Map<String, Object> row = row(pair);
        row.remove("rejected");
        row.put("completion", row.remove("chosen"));
        return row;
    }

    private void write(Path out, List<Map<String, Object>> training, List<Map<String, Object>> tests,
            List<Map<String, Object>> preferred) {
        write(out.resolve(RatingStage.HELD_OUT), tests.stream().map(this::row));
        write(out.resolve(RatingStage.PREFERRED), preferred.stream().map(this::demonstration).distinct());
        write(out.resolve(Stage.ROWS), training.stream().map(this::row));
    }

    private static void write(Path file, Stream<Map<String, Object>> rows) {
        try (Results results = new Results(Optional.of(file), _ -> {})) {
            rows.forEach(results::write);
            results.complete();
        }
    }
}
