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
import dev.hone.reward.Rewards;
import dev.hone.reward.Score;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.SyncedLog;
import dev.hone.train.loop.Resources;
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

    /** The different answers of a group, in an order that does not depend on their authors. */
    private record Question(String key, AnswerSet set, Item item, List<RewardInput> answers) {
        Ranking ranking(List<Double> scores) {
            return Ranking.of(set, set.answers().stream()
                    .map(answer -> scores.isEmpty() ? Double.NaN : scores.get(item.answers().indexOf(answer.text())))
                    .toList());
        }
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
        Map<String, List<Double>> stored = new HashMap<>();
        List<AutoCloseable> owned = new ArrayList<>();
        try (SyncedLog log = SyncedLog.open(folder.resolve(FILE), row -> stored.put(row.path("key").asString(""),
                row.path("scores").valueStream().map(JsonNode::doubleValue).toList()), notices)) {
            Set<String> known = new HashSet<>(stored.keySet());
            List<Question> open = unequal.stream().filter(each -> known.add(each.key)).toList();
            long reused = unequal.stream().filter(each -> stored.containsKey(each.key)).count();
            if (reused > 0) {
                notices.accept(reused + " stored ratings count again. If " + name() + " now rates differently,"
                        + " choose another --out");
            }
            List<NamedReward> rewards = open.isEmpty() ? List.of() : open(open, Judges.in(folder, notices), owned);
            RewardScores all = RewardScores.NONE;
            int failed = 0;
            for (List<Question> batch : open.stream().gather(Gatherers.windowFixed(BATCH)).toList()) {
                if (context.stop().getAsBoolean()) { return Optional.empty(); }
                RewardScores scores = score(rewards, batch);
                all = all.plus(scores);
                failed += batch.size() - store(batch, scores.totals().iterator(), log, stored);
                if (isFault(scores, failed, unequal.stream().map(Question::key).distinct().count())) {
                    throw new FatalRewardException(
                            name() + " gave no score: " + all.firstReasons() + ". The " + stored.size()
                                    + " ratings so far stay in " + folder.resolve(FILE)
                                    + ". Correct the rater, and continue with --resume");
                }
            }
            if (failed > 0) {
                notices.notice(Notice.warning("rater", failed + " prompts are left out, because " + name()
                        + " gave no score: " + all.firstReasons()));
            }
        } finally {
            Resources.close(owned);
        }
        return Optional
                .of(questions.stream().map(each -> each.ranking(stored.getOrDefault(each.key, List.of()))).toList());
    }

    /** A rater may be unable to score single answers. An exception or many gaps are a fault. */
    private static boolean isFault(RewardScores batch, int failed, long groups) {
        return failed > groups / 5 || batch.hasException();
    }

    private List<NamedReward> open(List<Question> groups, Judges judges, List<AutoCloseable> owned) {
        List<NamedReward> rewards = new ArrayList<>(given);
        for (RewardRules.Chosen each : chosen) {
            rewards.add(judges.openChecked(each, owned));
            if (rewards.getLast().function() instanceof JudgeReward judge) {
                judge.plan(judge.requests(answers(groups), numbers(groups)));
            }
        }
        return rewards;
    }

    private static RewardScores score(List<NamedReward> rewards, List<Question> batch) {
        return Rewards.of(rewards.stream().map(each -> each.function() instanceof JudgeReward judge
                ? new NamedReward(each.name(), judge.within(numbers(batch)), each.weight())
                : each).toArray(NamedReward[]::new)).score(answers(batch));
    }

    /** Returns the number of groups whose answers all have a score. */
    private int store(List<Question> batch, Iterator<Score> scores, SyncedLog log, Map<String, List<Double>> stored) {
        int rated = 0;
        for (Question group : batch) {
            List<Double> values = group.answers.stream().map(_ -> scores.next())
                    .filter(Score::usable).map(Score::total).toList();
            if (values.size() < group.answers.size()) { continue; }
            log.appendWithoutSync(Results.row("key", group.key, "prompt", Item.turns(group.item.prompt()),
                    "responses", group.item.answers(), "scores", values, "labelled_by", name()));
            stored.put(group.key, values);
            rated++;
        }
        log.sync();
        return rated;
    }

    private static List<RewardInput> answers(List<Question> groups) {
        return groups.stream().flatMap(group -> group.answers.stream()).toList();
    }

    /** The number of each answer's group. */
    private static List<Integer> numbers(List<Question> groups) {
        return IntStream.range(0, groups.size()).boxed()
                .flatMap(group -> Collections.nCopies(groups.get(group).answers.size(), group).stream()).toList();
    }
}
