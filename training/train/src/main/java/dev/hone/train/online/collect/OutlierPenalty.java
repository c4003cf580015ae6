package dev.hone.train.online.collect;

import module java.base;

import dev.hone.config.io.Notice;
import dev.hone.reward.BatchReward;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.StopReason;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.text.data.ExpectedAnswer;
import dev.hone.text.encode.ScorerInput;
import dev.hone.text.template.ReplyParts;
import dev.hone.train.data.AnswerRange;
import dev.hone.train.data.PromptRow;
import dev.hone.train.plan.RewardPlan;
import dev.hone.train.report.RunListener;
import dev.hone.train.settings.ProtectionSettings;
import java.util.Optional;

/**
 * A penalty for completions on which a learned reward cannot be trusted, because it has seen none like them.
 *
 * @param usual the answers that get no penalty, unless they are cut off
 */
public record OutlierPenalty(AnswerRange usual) implements BatchReward {
    private static final String NAME = "outlier_penalty";
    /** The number of first completions that are scored. */
    public static final int COMPLETIONS = FirstCompletions.COUNT;
    /** From this share of truncated completions on, a task is to write until the limit. */
    private static final double ALWAYS = 0.9;
    /** Few completions show only a part of the usual lengths. */
    private static final double RESERVE = 1.25;

    /**
     * Creates the penalty. All ranks call it together.
     *
     * @return empty if the completions are always cut off
     */
    public static Optional<NamedReward> of(FirstCompletions completions, RewardPlan rewards,
            ProtectionSettings settings, RunListener listener) {
        List<RolloutGroup> groups = completions.groups();
        Optional<ReplyDecoder> replies = completions.collector.sampling().stop().replies();
        List<RewardInput> first = groups.stream().flatMap(group -> group.attempts().stream()
                .map(attempt -> attempt.input(group.prompt(), replies))).toList();
        List<ReplyParts> ended = first.stream().filter(input -> input.stop() != StopReason.LENGTH)
                .map(RewardInput::parts).toList();
        if (ended.size() <= (1 - ALWAYS) * first.size()) {
            listener.message(
                    "no " + NAME + ": the first completions are all cut off, as in tasks that continue a text");
            return Optional.empty();
        }
        Optional<AnswerRange> trained = RewardPlan.models(rewards.rewards()).stream().filter(Files::isDirectory)
                .flatMap(folder -> AnswerRange.read(folder).stream()).reduce(AnswerRange::with);
        AnswerRange usual = trained.map(range -> settings.penaliseCopies() ? range.withPenaltyForCopies() : range)
                .orElseGet(() -> initial(ended, completions.prompts));
        if (usual.freeCopies()) {
            listener.notice(Notice.warning("data", "many preferred answers copy their prompt, so copies have no " + NAME
                    + ". The policy can learn to copy nearly always. If you do not want that, remove penalise_copies false"));
        }
        double factor = BigDecimal.valueOf(settings.outlierPenalty() * deviation(groups)).round(new MathContext(2))
                .doubleValue();
        listener.message(
                NAME + " keeps answers near " + usual.shortest() + " to " + usual.longest() + " characters, like "
                        + (trained.isPresent() ? "those of the reward model's training" : "the first completions")
                        + "; an answer that is cut off loses at least " + factor);
        return Optional.of(new NamedReward(NAME, new OutlierPenalty(usual), factor));
    }

    /** The range of the first completions, extended to the answers that the rows expect. */
    private static AnswerRange initial(List<ReplyParts> replies, List<PromptRow> prompts) {
        AnswerRange range = AnswerRange.of(texts(replies));
        List<String> expected = prompts.stream().flatMap(row -> ExpectedAnswer.texts(row.prompt().expected()).stream())
                .map(ScorerInput.anyReasoning()::apply).filter(text -> !text.isBlank())
                .toList();
        AnswerRange both = expected.isEmpty() ? range : range.with(AnswerRange.of(expected));
        return new AnswerRange(both.shortest(), (int) Math.ceil(RESERVE * both.longest()), both.repetition(),
                both.copies(), both.excerpts(), Optional.empty(), false);
    }

    /** The answers without calls. If all have calls, these stand in for them. */
    private static List<String> texts(List<ReplyParts> replies) {
        List<ReplyParts> all = replies.stream().map(AnswerRange::measured).toList();
        List<ReplyParts> texts = all.stream().filter(reply -> reply.calls().isEmpty()).toList();
        return (texts.isEmpty() ? all : texts).stream().map(ReplyParts::answerWithCalls).toList();
    }

    /** The standard deviation among the rewards of one prompt; 1 if they never differ. */
    private static double deviation(List<RolloutGroup> groups) {
        double variance = groups.stream()
                .map(group -> RunningMeanStd.NONE
                        .plus(group.judged().scores().stream().mapToDouble(Score::total).toArray()))
                .filter(scores -> scores.count() > 1).mapToDouble(scores -> Math.pow(scores.standardDeviation(), 2))
                .average().orElse(0);
        return variance > 0 ? Math.sqrt(variance) : 1;
    }

    @Override public Calling calling() { return Calling.HERE; }

    @Override public List<Score> scoreAll(List<RewardInput> inputs) {
        return inputs.stream()
                .<Score>map(input -> Score
                        .of((input.stop() == StopReason.LENGTH ? -1 : 0) - usual.excess(input.prompt(), input.parts())))
                .toList();
    }
}
