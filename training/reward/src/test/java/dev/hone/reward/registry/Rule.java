package dev.hone.reward.registry;

import module java.base;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;

/** What tests of rules share. */
public final class Rule {
    private Rule() {}

    /** The reward that a text of a configuration chooses. */
    public static RewardFunction of(String text) {
        return RewardRules.parse(List.of(text)).getFirst().open(new ArrayList<>(), Optional.empty()).function();
    }

    public static double score(String rule, String completion) { return of(rule).score(input(completion)).total(); }

    public static double score(String rule, String completion, String answer) {
        return of(rule).score(RewardInput.text("p", completion, Map.of("answer", answer))).total();
    }

    public static RewardInput input(String completion) { return RewardInput.text("p", completion, Map.of()); }

    /** The same with other tokens, all of log-prob 0. */
    public static RewardInput withIds(RewardInput input, int... ids) {
        return new RewardInput(input.messages(), input.prompt(), input.completion(), ids, new float[ids.length],
                input.stop(), input.facts(), input.sample());
    }
}
