package dev.hone.train.choice;

import module java.base;
import dev.hone.model.hub.GpuWeights;
import dev.hone.train.memory.Hardware;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.TeacherSettings;

/** Raises the limit for completions to the lengths in the data, as far as the model and the memory allow. */
final class LengthRules {
    static final String COMPLETION = "max_completion_length";
    static final String NEW_TOKENS = "max_new_tokens";
    /** Longer completions make a run very slow, so the user must request them. */
    private static final int MOST = 8192;
    /** As in TRL's recipes. */
    private static final int REASONING = 4096;

    private LengthRules() {}

    /** The raised limit by key, and the lengths of the rows. */
    record Chosen(Map<String, Object> settings, RowLengths lengths) {}

    /** @param given the keys that the user has set */
    static Chosen choose(RunPlan plan, Hardware hardware, Set<String> given) {
        int positions = GpuWeights.count(plan.settings().model().model()).positions();
        int most = Math.min(MOST, positions > 0 ? positions : Integer.MAX_VALUE);
        RowLengths lengths = RowLengths.read(plan);
        String key = plan.online().isPresent() ? COMPLETION : NEW_TOKENS;
        int usual = plan.settings().find(RolloutSettings.class).map(RolloutSettings::maxCompletionLength)
                .or(() -> plan.distillation().map(TeacherSettings::maxNewTokens)).orElse(0);
        int wanted = lengths.reasons() ? REASONING : 0;
        if (lengths.completion() > usual) { wanted = Math.max(wanted, withReserve(lengths.completion())); }
        int completion = given.contains(key) || plan.generatedShare() == 0
                ? 0
                : Math.min(wanted, plan.online().isPresent() ? most - lengths.longest() : most);
        for (; completion > usual; completion /= 2) {
            Map<String, Object> raised = Map.of(key, completion);
            if (new RunEstimate(plan.with(raised), hardware, lengths).fits()) { return new Chosen(raised, lengths); }
        }
        return new Chosen(Map.of(), lengths);
    }

    /** Adds a quarter for longer rows than the sampled ones, and rounds up. */
    private static int withReserve(int tokens) { return 256 * (int) Math.ceil(1.25 * tokens / 256); }
}
