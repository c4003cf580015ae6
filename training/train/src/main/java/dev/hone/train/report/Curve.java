package dev.hone.train.report;

import module java.base;

/**
 * Values over positions, such as a metric over steps.
 *
 * @param xs finite positions in ascending order, repetitions allowed
 * @param ys one value per position; NaN and infinities are gaps
 */
public record Curve(double[] xs, double[] ys) {
    private static final int LONG = 2000;
    private static final int MAX_REACH = 25;

    public Curve {
        if (xs.length != ys.length) {
            throw new IllegalArgumentException("found " + xs.length + " positions and " + ys.length
                    + " values, expected as many of each");
        }
        for (int i = 0; i < xs.length; i++) {
            if (!Double.isFinite(xs[i]) || i > 0 && xs[i] < xs[i - 1]) {
                throw new IllegalArgumentException("found position " + xs[i] + " at index " + i
                        + ", expected finite positions that never decrease");
            }
        }
    }

    public int size() { return xs.length; }

    /** Returns the finite values in ascending order. */
    private static double[] finite(double[] values) {
        return Arrays.stream(values).filter(Double::isFinite).sorted().toArray();
    }

    double smallest() { return share(0); }

    double median() { return share(0.5); }

    double largest() { return share(1); }

    private double share(double of) {
        double[] finite = finite(ys);
        return finite.length == 0 ? Double.NaN : finite[(int) Math.min(of * finite.length, finite.length - 1.0)];
    }

    private Curve at(IntStream indices) {
        int[] kept = indices.toArray();
        return new Curve(Arrays.stream(kept).mapToDouble(i -> xs[i]).toArray(),
                Arrays.stream(kept).mapToDouble(i -> ys[i]).toArray());
    }

    /**
     * Reduces the number of points without a visible change. Divides the curve into equal ranges and keeps the
     * smallest, the largest and one non-finite value of each, so that spikes and gaps remain. Also keeps the first and
     * the last point.
     */
    public Curve thinned(int stretches) {
        if (size() <= 3 * stretches + 2) { return this; }
        BitSet kept = new BitSet();
        kept.set(0);
        kept.set(size() - 1);
        for (int s = 0; s < stretches; s++) {
            List<Integer> all = IntStream.range((int) ((long) size() * s / stretches),
                    (int) ((long) size() * (s + 1) / stretches)).boxed().toList();
            List<Integer> finite = all.stream().filter(i -> Double.isFinite(ys[i])).toList();
            finite.stream().min(Comparator.comparingDouble(i -> ys[i])).ifPresent(kept::set);
            finite.stream().max(Comparator.comparingDouble(i -> ys[i])).ifPresent(kept::set);
            all.stream().filter(i -> !Double.isFinite(ys[i])).findFirst().ifPresent(kept::set);
        }
        return at(kept.stream());
    }

    /**
     * Returns a centred moving average. The window is symmetric, except at the end of the curve, so the average has no
     * lag and keeps a steep start. The lowest and highest tenth of each window are ignored, which removes single
     * spikes. Gaps remain gaps. Very long curves are sampled at regular intervals first.
     */
    Curve smoothed() {
        int stride = 1 + (size() - 1) / LONG;
        Curve source = at(IntStream.range(0, size()).filter(i -> i % stride == 0 || i == size() - 1));
        int reach = Math.min(MAX_REACH, source.size() / 40);
        double[] smooth = new double[source.size()];
        for (int i = 0; i < smooth.length; i++) {
            int around = Math.min(reach, i);
            double[] near = finite(Arrays.copyOfRange(source.ys, i - around, Math.min(i + around + 1, smooth.length)));
            int trim = near.length / 10;
            smooth[i] = Double.isFinite(source.ys[i])
                    ? Arrays.stream(near, trim, near.length - trim).map(y -> y / (near.length - 2 * trim)).sum()
                    : Double.NaN;
        }
        return new Curve(source.xs, smooth);
    }

    /**
     * Returns the mean over a range of positions. Each value is weighted by the distance to the previous position,
     * because a row of metrics covers all steps since the last row. NaN if the range has no finite values.
     */
    double mean(double after, double upTo) {
        double sum = 0;
        double covered = 0;
        for (int i = 0; i < size(); i++) {
            double length = Math.min(xs[i], upTo) - Math.max(i == 0 ? 0 : xs[i - 1], after);
            if (length > 0 && Double.isFinite(ys[i])) {
                sum += length * ys[i];
                covered += length;
            }
        }
        return sum / covered;
    }

    /**
     * Returns the value at the position nearest to {@code x}, or the first one if two are equally near. The curve must
     * not be empty.
     */
    double nearest(double x) {
        return ys[IntStream.range(0, size()).boxed().min(Comparator.comparingDouble(i -> Math.abs(xs[i] - x)))
                .orElseThrow()];
    }
}
