package dev.hone.train.offline;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.train.loop.StepCallback;

/**
 * Warns once if the chosen completions become less probable than under the reference while the margin still grows
 * (arXiv 2402.13228). Uses a running mean of their rewards.
 */
public final class ChosenAlarm implements StepCallback {
    private static final double MEMORY = 0.9;
    private static final int PATIENCE = 20;

    private double mean;
    private int below;
    private boolean warned;

    @Override public Optional<Notice> warning(Map<String, Double> metrics) {
        Double reward = metrics.get("rewards/chosen");
        if (reward == null || !Double.isFinite(reward)) { return Optional.empty(); }
        mean = MEMORY * mean + (1 - MEMORY) * reward;
        below = mean < 0 ? below + 1 : 0;
        if (warned || below < PATIENCE) { return Optional.empty(); }
        warned = true;
        return Optional.of(Notice.warning("chosen_falls", "for " + PATIENCE
                + " steps the chosen completions have been less likely than"
                + " under the reference model (rewards/chosen " + String.format(Locale.ROOT, "%.3f", mean)
                + " on average). The policy is unlearning both the chosen and the rejected completions. Lower"
                + " learning_rate, raise beta, or add a likelihood term for the chosen completions (rpo_alpha)."));
    }
}
