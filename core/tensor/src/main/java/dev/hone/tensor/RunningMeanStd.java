package dev.hone.tensor;

/**
 * Running count, mean and variance of values. Trainers keep it between steps and save it in checkpoints.
 *
 * @param count number of values
 * @param mean their mean
 * @param squares Σ (value − mean)²
 */
public record RunningMeanStd(double count, double mean, double squares) {
    /** The state before the first value. */
    public static final RunningMeanStd NONE = new RunningMeanStd(0, 0, 0);
    private static final double LEAST_DEVIATION = 1e-8;

    /** Adds values (Chan et al. 1979, the parallel form). */
    public RunningMeanStd plus(double... values) {
        double total = count;
        double centre = mean;
        double spread = squares;
        for (double value : values) {
            total++;
            double off = value - centre;
            centre += off / total;
            spread += off * (value - centre);
        }
        return new RunningMeanStd(total, centre, spread);
    }

    /** The mean after adding values [n]: a scalar tensor of their type on their device, without gradient. */
    public Tensor meanWith(Tensor values) {
        return values.detach().to(DType.FLOAT64).sum().add(count * mean).div(count + values.count()).to(values.dtype());
    }

    /** The unbiased standard deviation; 0 for fewer than two values. */
    public double standardDeviation() { return count < 2 ? 0 : Math.sqrt(squares / (count - 1)); }

    /** A divisor that scales values to unit variance: the standard deviation, or 1 if it is zero. */
    public double divisor() { return standardDeviation() < LEAST_DEVIATION ? 1 : standardDeviation(); }
}
