package dev.hone.reward;

/** The score of a completion: a number, a number for each token, or no score with a reason. */
public sealed interface Score {
    /**
     * A number for the whole completion.
     *
     * @param value finite
     */
    record Value(double value) implements Score {
        public Value {
            if (!Double.isFinite(value)) {
                throw new IllegalArgumentException("a score of " + value + ": expected a finite number, or Score.of");
            }
        }
    }

    /**
     * A number for each token of the completion.
     *
     * @param values [T] finite
     */
    record Dense(float[] values) implements Score {
        public Dense {
            int bad = firstNonFinite(values);
            if (bad >= 0) {
                throw new IllegalArgumentException("a score of " + values[bad] + " at token " + bad
                        + ": expected finite numbers, or Score.dense");
            }
        }
    }

    /**
     * No score. The completion is left out and counted, unlike one with the score 0.
     *
     * @param reason a text without details of the completion, so that reasons can be counted
     */
    record Unusable(String reason) implements Score {}

    /** A number; NaN and infinities become unusable. */
    static Score of(double value) {
        return Double.isFinite(value) ? new Value(value) : new Unusable("the score is " + value);
    }

    /** 1 or 0. */
    static Score of(boolean truth) { return new Value(truth ? 1 : 0); }

    /** A number for each token [T]; NaN or an infinity makes the whole score unusable. */
    static Score dense(float[] values) {
        int bad = firstNonFinite(values);
        return bad < 0 ? new Dense(values) : new Unusable("the score of a token is " + values[bad]);
    }

    /** No score, with the reason. */
    static Score unusable(String reason) { return new Unusable(reason); }

    default boolean usable() { return !(this instanceof Unusable); }

    /**
     * The total score: the sum over the tokens if there is one for each.
     *
     * @throws IllegalStateException if there is no score
     */
    default double total() {
        return switch (this) {
            case Value(double value) -> value;
            case Dense(float[] values) -> {
                double sum = 0;
                for (float value : values) { sum += value; }
                yield sum;
            }
            case Unusable(String reason) -> throw new IllegalStateException("no score: " + reason);
        };
    }

    /** The {@link #total}; NaN without a score. */
    default double totalOrNaN() { return usable() ? total() : Double.NaN; }

    /** Divides all numbers. */
    default Score dividedBy(double divisor) {
        return switch (this) {
            case Value(double value) -> of(value / divisor);
            case Dense(float[] values) -> {
                float[] scaled = new float[values.length];
                for (int t = 0; t < values.length; t++) { scaled[t] = (float) (values[t] / divisor); }
                yield dense(scaled);
            }
            case Unusable unusable -> unusable;
        };
    }

    private static int firstNonFinite(float[] values) {
        for (int i = 0; i < values.length; i++) { if (!Float.isFinite(values[i])) { return i; } }
        return -1;
    }
}
