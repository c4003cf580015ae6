package dev.hone.train.loop;

import module java.base;
import dev.hone.train.checkpoint.StateDict;

/**
 * Discounts the gain of an evaluation by the policy's KL divergence from its reference. Far from the reference, a small
 * further gain usually comes from a fault of the learned reward.
 */
public final class KlDiscount {
    /** Metric for the KL divergence from the reference, in nats per completion. */
    public static final String DISTANCE = "objective/kl";
    static final String KEY = "kl_discount";

    private static final String START = "start";
    private static final String SUM = "sum";
    private static final String STEPS = "steps";

    private final double share;
    private OptionalDouble start = OptionalDouble.empty();
    /** The divergences of the steps since the last evaluation. One step has too few completions. */
    private double sum;
    private long steps;

    /** @param share the further gain that each doubling of the divergence costs, from one nat on; 0 = no discount */
    public KlDiscount(double share) { this.share = share; }

    boolean isOn() { return share > 0; }

    /** Records the loss of the initial weights. */
    void start(double loss) {
        if (isOn() && Double.isFinite(loss)) { start = OptionalDouble.of(loss); }
    }

    void add(Map<String, Double> stepMetrics) {
        double distance = stepMetrics.getOrDefault(DISTANCE, Double.NaN);
        if (Double.isFinite(distance)) {
            sum += distance;
            steps++;
        }
    }

    /** Returns the loss that chooses the best checkpoint, and begins the next interval of steps. */
    double discounted(double loss) {
        double doublings = Math.log(Math.max(1, sum / Math.max(1, steps))) / Math.log(2);
        sum = 0;
        steps = 0;
        double first = start.orElse(loss);
        return loss < first ? first - (first - loss) / Math.pow(1 + share, doublings) : loss;
    }

    StateDict stateDict() {
        return start.isEmpty()
                ? StateDict.NONE
                : StateDict.ofValues(Map.of(START, start.getAsDouble(), SUM, sum, STEPS, steps));
    }

    void loadStateDict(StateDict stored) {
        if (stored.has(START)) {
            start = OptionalDouble.of(stored.number(START));
            sum = stored.number(SUM);
            steps = stored.whole(STEPS);
        }
    }
}
