package dev.hone.objective.advantage;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * A value distribution instead of a single value (HL-Gauss; arXiv 2403.03950, §3.1). The critic predicts logits of m
 * bins of equal width ς. Its value is the mean of their centres, Σ p_i·z_i. It is trained by cross-entropy with the
 * histogram of a Gaussian around the return G: p_i = (Φ((z_i + ς/2 − G)/σ) − Φ((z_i − ς/2 − G)/σ)) / Z, where Z is the
 * mass of the Gaussian within the range.
 *
 * <p>Choices where sources differ: returns are clipped to the range, outside which the paper's code would divide by 0;
 * {@code cliprange_value} still applies: a token has no gradient if the squared error would have none.
 */
@SettingGroup("Critic: value distribution")
public record ValueBins(
        @Setting(value = "0", min = 0, max = 10_000, doc = "Number of the critic's bins, such as 51; 0 = the critic"
                + " predicts one number.")
        int valueBins,
        @Setting(value = "", doc = "Minimum and maximum of the bins; they must cover every return, including the KL"
                + " penalty.")
        List<Double> valueRange,
        @Setting(value = "0.75", above = 0, needs = "value_bins", doc = "Standard deviation of the Gaussian around a"
                + " return, in bin widths.")
        double valueSigma) {
    /** A single value for each state. */
    public static final ValueBins NONE = new ValueBins(0, List.of(), 0.75);

    public ValueBins {
        valueRange = List.copyOf(valueRange);
        boolean spans = valueRange.size() == 2 && valueRange.getFirst() < valueRange.getLast();
        Checks.ranges(ValueBins.class, valueBins, valueRange, valueSigma)
                .require(valueBins != 1, "value_bins", valueBins, "0, or at least 2")
                .require(valueBins == 0 ? valueRange.isEmpty() : spans, "value_range", valueRange,
                        valueBins == 0 ? "no value without value_bins" : "two numbers, the smaller one first",
                        valueBins == 0
                                ? "Set the number of bins too: value_bins 51."
                                : "For rewards from 0 to 1: value_range 0,1.")
                .done();
    }

    public boolean areOn() { return valueBins > 0; }

    /** Number of the critic's outputs for each state. */
    public int outputs() { return areOn() ? valueBins : 1; }

    /** Width of a bin. */
    public double width() { return (valueRange.getLast() - valueRange.getFirst()) / valueBins; }

    /** Centre of the lowest bin. */
    public double lowest() { return valueRange.getFirst() + width() / 2; }

    /** Values [P] from the critic's outputs [P, outputs]. */
    public Tensor values(Tensor given) {
        if (!areOn()) { return given.reshape(-1); }
        Tensor centres = Tensors.range(valueBins).to(given.device()).to(given.dtype()).mul(width()).add(lowest());
        return given.softmax(1).mul(centres).sum(1, false);
    }

    /** Target histograms [P, m] for returns [P]; each row adds up to 1. */
    public Tensor histogram(Tensor returns) {
        Tensor edges = Tensors.range(valueBins + 1L).to(returns.device()).to(returns.dtype()).mul(width())
                .add(valueRange.getFirst());
        Tensor inside = returns.clamp(valueRange.getFirst(), valueRange.getLast()).unsqueeze(1);
        Tensor below = edges.sub(inside).mul(1 / (Math.sqrt(2) * valueSigma * width())).erf(); // 2Φ − 1
        Tensor masses = below.narrow(1, 1, valueBins).sub(below.narrow(1, 0, valueBins));
        return masses.div(masses.sum(1, true));
    }

    /**
     * [P] cross-entropy of logits [P, m] with the histograms of returns [P]; empty if the critic predicts single values
     */
    public Optional<Tensor> crossEntropy(Tensor given, Tensor returns) {
        return areOn()
                ? Optional.of(histogram(returns).mul(given.logSoftmax(1)).sum(1, false).neg())
                : Optional.empty();
    }
}
