package dev.hone.objective.advantage;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/**
 * Selects completions of the policy for fine-tuning, on the host. Implementations are records whose components are
 * settings.
 */
public sealed interface Selection {
    /**
     * Whether to train on each completion. If all compared scores are equal, no completion is selected, because they
     * may all be bad.
     *
     * @param groups [n] index of the prompt
     * @param scores [n] finite
     * @param generation number of earlier generations
     */
    boolean[] keep(int[] groups, double[] scores, long generation);

    /** Default number of completions per prompt. */
    int usualAnswers();

    /** Whether only completions of the same prompt are compared. */
    boolean withinPrompts();

    /** Number of generations with the same prompts, whose completions are selected together. */
    default int cycle() { return 1; }

    /** Whether duplicate completions count once. */
    default boolean distinct() { return false; }

    /**
     * Reward-ranked fine-tuning (RAFT, arXiv 2304.06767, algorithm 1): trains on the best completions of each prompt or
     * of all prompts.
     *
     * <p>Choices where sources differ: round(α·n) of n completions are selected, but at least one; if scores are equal,
     * the earlier completion is preferred.
     */
    @SettingGroup("Selection: best completions")
    record BestOfN(
            @Setting(value = "local", doc = "Train on the best completions of each prompt (local) or of the whole"
                    + " generation (top), which favours easy prompts.")
            Strategy strategy,
            @Setting(value = "0.125", above = 0, below = 1, aliases = "top_reward_percentage", doc = "Share of the completions to train on.")
            double acceptanceRatio) implements Selection {
        /** Completions that are compared with each other. */
        public enum Strategy {
            /** Completions of the same prompt. */
            LOCAL,
            /** All completions of a generation. */
            TOP
        }

        public BestOfN { Checks.ranges(BestOfN.class, strategy, acceptanceRatio).done(); }

        @Override public boolean[] keep(int[] groups, double[] scores, long generation) {
            boolean[] kept = new boolean[scores.length];
            Map<Integer, List<Integer>> compared = IntStream.range(0, scores.length).boxed()
                    .collect(Collectors.groupingBy(i -> withinPrompts() ? groups[i] : 0));
            compared.values().forEach(members -> best(members, scores).forEach(i -> kept[i] = true));
            return kept;
        }

        private List<Integer> best(List<Integer> members, double[] scores) {
            if (members.stream().mapToDouble(i -> scores[i]).distinct().count() < 2) { return List.of(); }
            List<Integer> ordered = new ArrayList<>(members);
            ordered.sort(Comparator.comparingDouble((Integer i) -> -scores[i]));
            return ordered.subList(0, (int) Math.max(1, Math.round(acceptanceRatio * ordered.size())));
        }

        @Override
        public int usualAnswers() { return withinPrompts() ? Math.max(2, (int) Math.round(1 / acceptanceRatio)) : 1; }

        @Override public boolean withinPrompts() { return strategy == Strategy.LOCAL; }
    }

    /**
     * Rejection fine-tuning with a rising threshold (the growing batch of ReST, arXiv 2308.08998, §3): trains on
     * completions whose score reaches a quantile of the prompt's scores. A cycle of generations collects completions of
     * the same prompts, and the quantile rises with each generation.
     *
     * <p>Choices where sources differ: the threshold is at least 0.001 above a prompt's lowest score and below its
     * highest score, while trlX uses the thresholds of all prompts; each generation samples new completions, in trlX
     * each cycle; duplicate completions count once.
     */
    @SettingGroup("Selection: rising quantile")
    record RisingQuantile(
            @Setting(value = "0.7", min = 0, max = 1, doc = "Quantile that a score must reach in the first generation"
                    + " of a cycle.")
            double startPercentile,
            @Setting(value = "0.95", min = 0, max = 1, doc = "The quantile in the last generation.")
            double endPercentile,
            @Setting(value = "4", min = 1, aliases = "n_improve_steps", doc = "Generations per cycle.")
            int improveSteps) implements Selection {
        private static final double SMALL = 1e-3;
        private static final int ANSWERS = 8;

        public RisingQuantile {
            Checks.ranges(RisingQuantile.class, startPercentile, endPercentile, improveSteps)
                    .require(!(startPercentile > endPercentile), "start_percentile", startPercentile,
                            "at most end_percentile (" + endPercentile + ")")
                    .done();
        }

        @Override public boolean[] keep(int[] groups, double[] scores, long generation) {
            Map<Integer, double[]> byPrompt = IntStream.range(0, scores.length).boxed().collect(Collectors.groupingBy(
                    i -> groups[i], Collectors.collectingAndThen(Collectors.toList(),
                            members -> members.stream().mapToDouble(i -> scores[i]).sorted().toArray())));
            boolean[] kept = new boolean[scores.length];
            for (int i = 0; i < kept.length; i++) {
                kept[i] = scores[i] >= threshold(byPrompt.getOrDefault(groups[i], scores), share(generation));
            }
            return kept;
        }

        private double share(long generation) {
            double done = improveSteps == 1 ? 0 : (generation % improveSteps) / (improveSteps - 1.0);
            return startPercentile + (endPercentile - startPercentile) * done;
        }

        private static double threshold(double[] ascending, double share) {
            double least = ascending[0];
            double greatest = ascending[ascending.length - 1];
            if (least == greatest) { return Double.POSITIVE_INFINITY; }
            double gap = Math.min(SMALL, (greatest - least) / 2);
            return Math.clamp(quantile(ascending, share), least + gap, greatest - gap);
        }

        /** Linear interpolation. */
        private static double quantile(double[] ascending, double share) {
            double place = share * (ascending.length - 1);
            int below = (int) place;
            double above = ascending[Math.min(below + 1, ascending.length - 1)];
            return ascending[below] + (above - ascending[below]) * (place - below);
        }

        @Override public int usualAnswers() { return ANSWERS; }

        @Override public boolean withinPrompts() { return true; }

        @Override public int cycle() { return improveSteps; }

        @Override public boolean distinct() { return true; }
    }
}
