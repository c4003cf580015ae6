package dev.hone.pipeline.rater;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Notices;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.FatalRewardException;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardScores;
import dev.hone.reward.Score;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.SyncedLog;
import dev.hone.train.online.collect.Scorers;
import dev.hone.train.run.InputDigests;
import dev.hone.train.run.TrainingJob;
import tools.jackson.databind.JsonNode;

/**
 * Rates answers by the weighted sum of rewards, such as a judge, a rule or a function of a program.
 *
 * @param setting identifies the rater's stored ratings
 */
record RewardRater(String setting, List<RewardRules.Chosen> chosen, List<NamedReward> given) implements Rater {
    private static final String FILE = "ratings.jsonl";
    private static final int BATCH = 16;
    /** So many stored questions are rated again, to notice another rater behind the same setting. */
    private static final int REPEATED = 3;
    /** The scores of one rater can differ by this share of the range of its stored scores. */
    private static final double NOISE = 0.05;

    /** The different answers of a group, in an order that does not depend on their authors. */
    private record Question(String key, AnswerSet set, Item item, List<RewardInput> answers) {
        Ranking ranking(List<Double> scores) {
            return Ranking.of(set, set.answers().stream()
                    .map(answer -> scores.isEmpty() ? Double.NaN : scores.get(item.answers().indexOf(answer.text())))
                    .toList());
        }
    }

    /** The ratings of the file's last rater. Each row has the number of the raters that were replaced before its own. */
    private static final class Stored {
        private final Map<String, List<Double>> scores = new HashMap<>();
        /** Rows of the file that count only if the rater gives them again. */
        private final Map<String, List<Double>> unchecked = new HashMap<>();
        private int replaced;

        void read(JsonNode row) {
            while (replaced < row.path("replaced_raters").asInt(0)) { replace(); }
            scores.put(row.path("key").asString(""),
                    row.path("scores").valueStream().map(JsonNode::doubleValue).toList());
        }

        void replace() {
            scores.clear();
            replaced++;
        }

        boolean has(Question question) { return scores.containsKey(question.key); }

        List<Double> of(Question question) { return scores.getOrDefault(question.key, List.of()); }
    }

    @Override public String name() {
        return chosen.isEmpty()
                ? "the program's rater"
                : chosen.stream().map(each -> each.settings() instanceof JudgeReward.Settings judge
                        ? "the judge " + judge.label()
                        : "the rater " + each.name()).collect(Collectors.joining(" and "));
    }

    private Question question(Group group) {
        AnswerSet set = group.set();
        Item item = set.item();
        List<String> texts = set.answers().stream().map(AnswerSet.Answer::text).toList();
        return new Question(
                InputDigests.sha256(Stream.of(setting, item.id(), new TreeMap<>(group.row().facts()).toString())), set,
                item, item.answers().stream().map(texts::indexOf).map(group.answers()::get).toList());
    }

    @Override
    public Optional<List<Ranking>> rate(List<Group> groups, Path folder, TrainingJob.RunContext context) {
        Notices notices = Stage.notices(context);
        List<Question> questions = groups.stream().map(this::question).toList();
        List<Question> unequal = questions.stream().filter(each -> !each.set.isEqual()).toList();
        Stored stored = new Stored();
        Set<String> known = new HashSet<>();
        List<Question> different = unequal.stream().filter(each -> known.add(each.key)).toList();
        Judges judges = Judges.in(folder, notices);
        try (SyncedLog log = SyncedLog.open(folder.resolve(FILE), stored::read, notices);
                Scorers rewards = new Scorers(different.isEmpty() ? List.of() : chosen, given, judges)) {
            rewards.judges().forEach(judges::check);
            List<Question> open = unrated(different, rewards, stored, notices);
            rewards.plan(answers(open));
            RewardScores all = RewardScores.NONE;
            int failed = 0;
            for (List<Question> batch : open.stream().gather(Gatherers.windowFixed(BATCH)).toList()) {
                if (context.stop().getAsBoolean()) { return Optional.empty(); }
                RewardScores scores = rewards.score(answers(batch));
                all = all.plus(scores);
                failed += batch.size() - store(batch, scores.totals().iterator(), log, stored);
                if (isFault(scores, failed, different.size())) {
                    throw new FatalRewardException(
                            name() + " gave no score: " + all.firstReasons() + ". The " + stored.scores.size()
                                    + " ratings so far stay in " + folder.resolve(FILE)
                                    + ". Correct the rater, and continue with --resume");
                }
            }
            if (failed > 0) {
                notices.notice(Notice.warning("rater", failed + " prompts are left out, because " + name()
                        + " gave no score: " + all.firstReasons()));
            }
        }
        return Optional
                .of(questions.stream().map(each -> each.ranking(stored.of(each))).toList());
    }

    /** A rater may be unable to score single answers. An exception or many gaps are a fault. */
    private static boolean isFault(RewardScores batch, int failed, long groups) {
        return failed > groups / 5 || batch.hasException();
    }

    /** The questions for the rewards. Judges get all of them, because they check and reuse their own stored replies. */
    private List<Question> unrated(List<Question> all, Scorers rewards, Stored stored, Notices notices) {
        List<Question> rated = all.stream().filter(stored::has).toList();
        if (rated.isEmpty()) { return all; }
        if (rewards.areJudges()) {
            rated.forEach(
                    each -> stored.unchecked.put(each.key, Objects.requireNonNull(stored.scores.remove(each.key))));
            return all;
        }
        if (hasChanged(rewards, rated.stream().limit(REPEATED).toList(), stored)) {
            notices.accept(name() + " now rates differently, so its " + rated.size() + " stored ratings do not count");
            stored.replace();
            return all;
        }
        notices.accept(rated.size() + " stored ratings count again");
        return all.stream().filter(each -> !stored.has(each)).toList();
    }

    /** Other scores must come twice, because some raters vary. */
    private static boolean hasChanged(Scorers rewards, List<Question> rated, Stored stored) {
        DoubleSummaryStatistics range = stored.scores.values().stream().flatMap(List::stream)
                .mapToDouble(Double::doubleValue).summaryStatistics();
        double noise = NOISE * (range.getMax() - range.getMin());
        Supplier<List<Double>> fresh = () -> rewards.score(answers(rated)).totals().stream()
                .map(Score::totalOrNaN).toList();
        BiPredicate<List<Double>, List<Double>> differ = (one, other) -> IntStream.range(0, one.size())
                .anyMatch(i -> Math.abs(one.get(i) - other.get(i)) > noise);
        List<Double> now = fresh.get();
        return differ.test(now, rated.stream().map(stored::of).flatMap(List::stream).toList())
                && !differ.test(now, fresh.get());
    }

    /** Returns the number of groups whose answers all have a score. */
    private int store(List<Question> batch, Iterator<Score> scores, SyncedLog log, Stored stored) {
        int rated = 0;
        for (Question group : batch) {
            List<Double> values = group.answers.stream().map(_ -> scores.next())
                    .filter(Score::usable).map(Score::total).toList();
            if (values.size() < group.answers.size()) { continue; }
            if (!values.equals(stored.unchecked.get(group.key))) {
                log.appendWithoutSync(Results.row("key", group.key, "prompt", Item.turns(group.item.prompt()),
                        "responses", group.item.answers(), "scores", values, "labelled_by", name(), "replaced_raters",
                        stored.replaced));
            }
            stored.scores.put(group.key, values);
            rated++;
        }
        log.sync();
        return rated;
    }

    private static List<List<RewardInput>> answers(List<Question> groups) {
        return groups.stream().map(Question::answers).toList();
    }
}
