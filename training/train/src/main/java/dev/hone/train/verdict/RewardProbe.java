package dev.hone.train.verdict;

import dev.hone.model.backbone.Decoder;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.answer.AnswerGrader;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StopReason;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.data.Sample;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;
import dev.hone.train.online.collect.LocalSource;
import dev.hone.train.online.collect.RolloutCollector;
import dev.hone.train.online.collect.RolloutGroup;
import dev.hone.train.verdict.Measurement.Metric;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** Measures the rewards and costs of new completions. Both models get the same prompts and the same random draws. */
final class RewardProbe implements TaskProbe {
    /** Selects other draws than those of the training and its evaluations. */
    private static final long GENERATION = -2;
    private static final int TOGETHER = 64;
    private static final int MOST_PER_PROMPT = 8;

    private final RolloutCollector collector;
    private final boolean heldOut;
    private final List<PromptRow> prompts;
    private final double promptTokens;
    /** The completions of a prompt share its tokens in training. */
    private final double trainedPromptTokens;
    private final int limit;
    /** The first measurement decides how many completions fit. */
    private final List<List<PromptRow>> rounds = new ArrayList<>();

    /**
     * @param training gives the rewards and the sampling; this probe works without the other ranks
     * @param samples completions per prompt in training
     */
    RewardProbe(RolloutCollector training, Decoder policy, PromptText text, int samples) {
        this.collector = new RolloutCollector(
                new LocalSource(policy, model -> RolloutEngine.builder(model).text(text.words()), Collective.ALONE),
                training.sampling(), training.episodes(), training.functions(), Collective.ALONE,
                ModelPlacement.everywhere(Collective.ALONE));
        this.heldOut = !text.evaluation().isEmpty();
        List<PromptRow> all = heldOut ? text.evaluation() : text.training();
        this.prompts = IntStream.of(CheckBudget.draw(all.size())).mapToObj(all::get).toList();
        this.promptTokens = prompts.stream().mapToInt(row -> row.ids().length).average().orElse(1);
        this.trainedPromptTokens = promptTokens / samples;
        this.limit = training.sampling().settings().maxCompletionLength();
    }

    @Override public double trainedTokens() { return trainedPromptTokens + limit / 2.0; }

    @Override public Supplier<Measurement> open(CheckBudget budget) {
        if (!heldOut && collector.episodes().filter(each -> !each.source().isRepeatable()).isPresent()) {
            throw new NoVerdictException(
                    "an agent gets additional tasks only from held-out rows. Set --eval_data or --eval_split");
        }
        budget.requireRows(trainedTokens(), promptTokens + CheckBudget.GENERATED * limit / 2);
        return () -> measure(budget);
    }

    private Measurement measure(CheckBudget budget) {
        boolean first = rounds.isEmpty();
        List<RolloutGroup> groups = new ArrayList<>();
        for (int round = 0; round < rounds.size() || first && addRound(budget, groups); round++) {
            budget.guard().run();
            groups.addAll(collector.collect(rounds.get(round), 1, GENERATION, round).groups());
        }
        return new Measurement(Metric.REWARD, heldOut,
                Map.of(Metric.REWARD, values(groups, RolloutGroup::scores), Metric.COST,
                        values(groups, RolloutGroup::costs)),
                groups.stream().map(this::reply).toList(), List.of());
    }

    /** Training can make completions longer, so each counts at least a quarter of the limit. */
    private boolean addRound(CheckBudget budget, List<RolloutGroup> done) {
        double length = Math.max(limit / 4.0,
                done.stream().mapToInt(group -> group.rollouts().getFirst().completionIds().length).average()
                        .orElse(limit));
        int fitting = Math.min(MOST_PER_PROMPT * prompts.size(),
                budget.rows(trainedPromptTokens + length, promptTokens + CheckBudget.GENERATED * length));
        int more = Math.min(TOGETHER, fitting - done.size());
        if (more < CheckBudget.LEAST_ROWS && !done.isEmpty()) { return false; }
        return rounds.add(IntStream.range(done.size(), done.size() + Math.max(more, CheckBudget.LEAST_ROWS))
                .mapToObj(i -> prompts.get(i % prompts.size())).toList());
    }

    /** An answer that cannot be read is wrong, as in an evaluation. */
    private static double[] values(List<RolloutGroup> groups, Function<RolloutGroup, List<Score>> scores) {
        DoubleStream.Builder values = DoubleStream.builder();
        for (RolloutGroup group : groups) {
            boolean unreadable = group.byName().size() == 1
                    && group.byName().containsValue(List.of(Score.unusable(AnswerGrader.UNREADABLE)));
            scores.apply(group)
                    .forEach(score -> values.add(score.usable() ? score.total() : unreadable ? 0 : Double.NaN));
        }
        return values.build().toArray();
    }

    private Measurement.Reply reply(RolloutGroup group) {
        Sample row = group.prompt().prompt();
        Rollout rollout = group.rollouts().getFirst();
        RewardInput input = collector.sampling().stop().replies().filter(_ -> collector.episodes().isEmpty())
                .map(replies -> RewardInput.of(row.prompt(), rollout, row.facts(), replies))
                .orElseGet(() -> RewardInput.of(row.messages(), rollout, row.facts()));
        return new Measurement.Reply(Arrays.hashCode(rollout.promptIds()), group.prompt().text(), row.expected(),
                rollout.stop() == StopReason.LENGTH, input);
    }
}
