package dev.hone.train.report;

import module java.base;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.checkpoint.Stateful;

/** Total seconds that a run spent in each phase of its steps. Checkpoints include these totals. */
public final class Phases implements Stateful {
    private static final String TIME = "time/";
    private static final String STEP = "step_seconds";
    private static final String OPTIMISATION = "optimisation";
    private static final List<String> ORDER = List.of("rollout", "reward", "experience", OPTIMISATION);

    private final Map<String, Double> seconds = new LinkedHashMap<>();

    public Phases() { ORDER.forEach(phase -> seconds.put(phase, 0.0)); }

    /** Adds the times that a step reported as {@code time/…} and {@code step_seconds}. */
    public void add(Map<String, Double> metrics) {
        metrics.forEach((name, value) -> {
            if (name.startsWith(TIME)) {
                seconds.merge(name.substring(TIME.length()), value, Double::sum);
            } else if (name.equals(STEP)) { seconds.merge(OPTIMISATION, value, Double::sum); }
        });
    }

    /** Returns each phase's share of the total time; empty if the steps have only the optimisation phase. */
    public Map<String, Double> shares() {
        double total = seconds.values().stream().mapToDouble(Double::doubleValue).sum();
        Map<String, Double> shares = new LinkedHashMap<>();
        if (total > seconds.getOrDefault(OPTIMISATION, 0.0)) {
            seconds.forEach((phase, spent) -> shares.put(phase, spent / total));
        }
        return shares;
    }

    /** Formats the shares in one line, without shares below 0.5 %. */
    public static String line(Map<String, Double> shares) {
        return shares.entrySet().stream().filter(share -> share.getValue() >= 0.005)
                .map(share -> String.format(Locale.ROOT, "%s %.0f %%", share.getKey(), 100 * share.getValue()))
                .collect(Collectors.joining(" · "));
    }

    @Override public StateDict stateDict() { return StateDict.ofValues(seconds); }

    @Override public void loadStateDict(StateDict state) { seconds.putAll(state.numbers()); }
}
