package dev.hone.train.memory;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.objective.ScoreInputs.CostInputs;
import dev.hone.objective.IlqlInputs;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.objective.PairInputs;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.ScoreInputs.ScorePairInputs;
import dev.hone.objective.ScoreInputs.TokenScoreInputs;
import dev.hone.objective.TokenInputs;
import dev.hone.objective.advantage.Advantage;
import dev.hone.objective.advantage.RewardShaping;
import dev.hone.objective.policy.TopMask;
import dev.hone.objective.registry.Objectives;
import dev.hone.train.settings.ForecastSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.ScoreSettings;

/**
 * The rows of one step on one device, and the models that the training method needs.
 *
 * @param online whether the policy generates the completions
 * @param speaks whether the model has a language-model head instead of a score head
 * @param values whether a critic is trained
 * @param reference whether a reference model is in memory during full fine-tuning
 * @param masked whether a mask policy runs during generation
 * @param judges whether Q and V heads are trained on the policy's hidden states
 * @param answers completions per row, which share a prompt
 * @param row tokens per row
 * @param read tokens per row that the head reads
 * @param rows per step
 */
record ForecastRows(boolean online, boolean speaks, boolean values, boolean reference, boolean masked, boolean judges,
        int answers, long row, long read, long rows) {
    private static final Set<Class<?>> SCORED_PAIRS = Set.of(ScorePairInputs.class, TokenScoreInputs.class,
            CostInputs.class);

    /** @param devices that share the rows of a step */
    static ForecastRows of(ForecastSettings settings, int devices, Objectives.Entry entry) {
        Objective<?> objective = entry.make();
        Class<?> inputs = Objectives.inputs(entry.type());
        boolean online = inputs == RolloutInputs.class;
        boolean pairs = inputs == PairInputs.class || SCORED_PAIRS.contains(inputs);
        int answers = pairs ? 2 : online ? settings.numGenerations().orElseGet(() -> usual(entry)) : 1;
        long answer = settings.maxCompletionLength();
        long prompt = settings.maxLength() - answer;
        long row = pairs || online ? prompt + answers * answer : settings.maxLength();
        long rows = Math.max(1, settings.rows() / devices / (online ? answers : 1));
        boolean near = objective.needs().contains(Need.REFERENCE)
                || entry.extraSettings().contains(RewardShaping.class);
        return new ForecastRows(online,
                inputs == TokenInputs.class || !Methods.settings(entry).contains(ScoreSettings.class),
                objective.needs().contains(Need.VALUES), online && settings.reference().orElse(near),
                entry.extraSettings().contains(TopMask.class), inputs == IlqlInputs.class, answers, row,
                pairs || online ? answers * answer : row, rows);
    }

    private static int usual(Objectives.Entry entry) {
        return entry.extraSettings().stream().filter(Advantage.class::isAssignableFrom)
                .map(type -> ((Advantage) ConfigReader.record(type, Map.of())).usualAnswers()).findFirst().orElse(1);
    }

    /** Rows per micro-batch. */
    long together(int microbatchTokens) {
        long wanted = microbatchTokens > 0 ? microbatchTokens : StepMemory.MOST_TOKENS;
        return Math.clamp(wanted / row, 1, rows);
    }
}
