package dev.hone.train.classes;

import module java.base;

/** Minimises a smooth convex function by L-BFGS with a backtracking line search (Liu and Nocedal, 1989). */
final class Lbfgs {
    private static final int MEMORY = 8;
    private static final int MOST_STEPS = 100;
    private static final int MOST_TRIALS = 20;
    /** The search ends if a step lowers the value by less than this share. */
    private static final double TOLERANCE = 1e-4;

    private Lbfgs() {}

    /** A function's value and gradient at a point. */
    record Slope(double value, float[] gradient) {}

    /** A step, and the change of the gradient along it. */
    private record Change(float[] step, float[] gradient, double curvature) {}

    static float[] minimum(Function<float[], Slope> function, float[] start) {
        float[] point = start;
        Slope slope = function.apply(point);
        List<Change> changes = new ArrayList<>();
        for (int step = 0; step < MOST_STEPS; step++) {
            float[] direction = direction(slope.gradient, changes);
            double descent = dot(direction, slope.gradient);
            if (!(descent > 0)) { break; }
            double length = changes.isEmpty() ? 1 / Math.sqrt(descent) : 1;
            float[] next = plus(point, -length, direction);
            Slope reached = function.apply(next);
            for (int trial = 0; !(reached.value <= slope.value - 1e-4 * length * descent); trial++) {
                if (trial == MOST_TRIALS) { return point; }
                length /= 2;
                next = plus(point, -length, direction);
                reached = function.apply(next);
            }
            boolean settled = changes.size() > 2 && slope.value - reached.value < TOLERANCE * reached.value;
            float[] moved = plus(next, -1, point);
            float[] turned = plus(reached.gradient, -1, slope.gradient);
            if (dot(moved, turned) > 0) { changes.add(new Change(moved, turned, dot(moved, turned))); }
            if (changes.size() > MEMORY) { changes.removeFirst(); }
            point = next;
            slope = reached;
            if (settled) { break; }
        }
        return point;
    }

    /** The gradient times the estimate of the inverse Hessian. */
    private static float[] direction(float[] gradient, List<Change> changes) {
        if (changes.isEmpty()) { return gradient; }
        float[] direction = gradient.clone();
        double[] shares = new double[changes.size()];
        for (int i = changes.size() - 1; i >= 0; i--) {
            shares[i] = dot(changes.get(i).step, direction) / changes.get(i).curvature;
            add(direction, -shares[i], changes.get(i).gradient);
        }
        Change last = changes.getLast();
        direction = plus(new float[direction.length], last.curvature / dot(last.gradient, last.gradient), direction);
        for (int i = 0; i < changes.size(); i++) {
            add(direction, shares[i] - dot(changes.get(i).gradient, direction) / changes.get(i).curvature,
                    changes.get(i).step);
        }
        return direction;
    }

    private static double dot(float[] a, float[] b) {
        double sum = 0;
        for (int i = 0; i < a.length; i++) { sum += (double) a[i] * b[i]; }
        return sum;
    }

    private static void add(float[] sum, double factor, float[] other) {
        float narrow = (float) factor;
        for (int i = 0; i < sum.length; i++) { sum[i] += narrow * other[i]; }
    }

    private static float[] plus(float[] a, double factor, float[] b) {
        float[] sum = a.clone();
        add(sum, factor, b);
        return sum;
    }
}
