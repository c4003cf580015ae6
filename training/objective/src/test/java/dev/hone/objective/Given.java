package dev.hone.objective;

import module java.base;
import dev.hone.tensor.Tensor;

/** Inputs of objectives with no more than a test reads. */
public final class Given {
    private Given() {}

    /** Log-probs alone, without prompts. */
    public static CompletionInputs completions(Tensor logProbs, Tensor rows, int count) {
        Tensor ones = logProbs.detach().mul(0).add(1);
        return new CompletionInputs(logProbs, Optional.empty(), ones, rows, count, Optional.empty());
    }

    /** Without a third completion and without margins. */
    public static PairInputs pairs(CompletionInputs chosen, CompletionInputs rejected, LossDivisors totals) {
        return new PairInputs(chosen, rejected, Optional.empty(), Optional.empty(), totals);
    }

    /** Without entropy and critic. */
    public static RolloutInputs rollouts(CompletionInputs completions, Tensor behaviour, Tensor advantages,
            Tensor weights, LossDivisors totals, int limit) {
        return new RolloutInputs(completions, behaviour, advantages, weights, Optional.empty(), List.of(), totals,
                limit, List.of(completions.count()), Optional.empty());
    }

    public static RolloutInputs withEntropy(RolloutInputs s, Tensor entropy) {
        return new RolloutInputs(s.completions(), s.behaviour(), s.advantages(), s.weights(), Optional.of(entropy),
                s.critics(), s.totals(), s.limit(), List.of(s.completions().count()), Optional.empty());
    }

    /** With one critic. */
    public static RolloutInputs withCritic(RolloutInputs s, Tensor values, Tensor oldValues, Tensor returns) {
        return new RolloutInputs(s.completions(), s.behaviour(), s.advantages(), s.weights(), s.entropy(),
                List.of(new RolloutInputs.Critic(values, oldValues, returns, Optional.empty())), s.totals(), s.limit(),
                List.of(s.completions().count()), Optional.empty());
    }
}
