package dev.hone.train.classes;

import module java.base;
import dev.hone.model.family.MeanLayer;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Decompositions;

/**
 * A logistic regression on some rows of features. The features are centred, and scaled to a mean length of 1.
 * Directions in which the rows of one class differ get less weight, as in a discriminant analysis with shrinkage. An
 * encoder that is no sentence model has a few such directions that hide all others.
 *
 * <p>All tensors are float32 on the CPU, and belong to the scope in which the head is created.
 */
final class LinearHead {
    /** Added to each variance within the classes, as a multiple of their mean. */
    private static final double SHRINKAGE = 3;
    /** The feature for the bias. It is as small as the others, so that the search converges quickly. */
    private static final double CONSTANT = 0.1;
    private static final double BIAS_PENALTY = 1e-3;

    private final boolean multiLabel;
    /** [1, D] */
    private final Tensor mean;
    /** [D, D] */
    private final Tensor transform;
    /** [N, D + 1] */
    private final Tensor inputs;
    /** [N, classes], 1 for each label */
    private final Tensor targets;
    /** [D + 1, classes] */
    private float[] weights;

    /** The weights [classes, D] and the bias [classes] of a layer on the original features. */
    record Layer(Tensor weight, Tensor bias) {
        /** [N][classes] for features [N, D]. */
        List<double[]> scores(Tensor features) {
            try (Scope scope = Scope.open()) {
                double[] flat = features.matmul(weight.t()).add(bias).toDoubles();
                int classes = (int) bias.count();
                return IntStream.range(0, flat.length / classes)
                        .mapToObj(row -> Arrays.copyOfRange(flat, row * classes, (row + 1) * classes)).toList();
            }
        }
    }

    /**
     * @param features [N, D]
     * @param whitens whether rows with the same labels show which differences do not matter
     */
    LinearHead(Tensor features, List<List<Integer>> labels, int classes, boolean multiLabel, boolean whitens) {
        this.multiLabel = multiLabel;
        int rows = labels.size();
        float[] marks = new float[Math.multiplyExact(rows, classes)];
        int[] counts = new int[classes];
        for (int row = 0; row < rows; row++) {
            for (int label : labels.get(row)) {
                marks[row * classes + label] = 1;
                counts[label]++;
            }
        }
        this.targets = Tensors.of(marks, rows, classes);
        this.mean = features.mean(0, true);
        this.transform = Scope.tidy(() -> {
            Tensor turned = whitens ? whitening(features, labels) : MeanLayer.identity(features.size(1));
            double length = Math.sqrt(features.sub(mean).matmul(turned).square().sum().item() / rows);
            return turned.div(Math.max(length, 1e-6));
        });
        this.inputs = Scope.tidy(() -> Tensors.cat(
                List.of(features.sub(mean).matmul(transform), Tensors.full(CONSTANT, DType.FLOAT32, rows, 1)), 1));
        this.weights = new float[(int) inputs.size(1) * classes];
        for (int k = 0; k < classes; k++) {
            double others = multiLabel ? rows - counts[k] + 0.5 : rows / (double) classes;
            weights[weights.length - classes + k] = (float) (Math.log((counts[k] + 0.5) / others) / CONSTANT);
        }
    }

    private static Tensor whitening(Tensor features, List<List<Integer>> labels) {
        Map<List<Integer>, Integer> groups = new HashMap<>();
        Tensor group = Tensors
                .indices(labels.stream().mapToInt(row -> groups.computeIfAbsent(row, _ -> groups.size())).toArray());
        Tensor sums = Tensors.zeros(DType.FLOAT32, groups.size(), features.size(1));
        sums.indexAddInPlace(0, group, features);
        Tensor sizes = Tensors.zeros(DType.FLOAT32, groups.size(), 1);
        sizes.indexAddInPlace(0, group, Tensors.full(1, DType.FLOAT32, labels.size(), 1));
        Tensor residuals = features.sub(sums.div(sizes).indexSelect(0, group));
        double variance = residuals.square().sum().item() / features.size(1);
        if (!(variance > 1e-9)) { return MeanLayer.identity(features.size(1)); }
        Decompositions.Singular scatter = Decompositions.singular(residuals.t().matmul(residuals).div(variance));
        return scatter.u().mul(scatter.s().add(SHRINKAGE).rsqrt());
    }

    /**
     * Minimises the sum of the cross-entropies plus |weights|² / (2·c). It starts from the last result.
     *
     * @param c the inverse strength of the regularisation, as in scikit-learn
     */
    Layer fit(double c) {
        weights = Lbfgs.minimum(point -> slope(point, c), weights);
        long width = transform.size(0);
        Tensor all = Tensors.of(weights, width + 1, targets.size(1));
        Tensor weight = transform.matmul(all.narrow(0, 0, width));
        return new Layer(weight.t().contiguous(),
                all.narrow(0, width, 1).mul(CONSTANT).sub(mean.matmul(weight)).view(-1));
    }

    private Lbfgs.Slope slope(float[] point, double c) {
        try (Scope scope = Scope.open()) {
            Tensor all = Tensors.of(point, inputs.size(1), targets.size(1));
            Tensor penalised = all.div(c);
            penalised.narrow(0, inputs.size(1) - 1, 1).mulInPlace(BIAS_PENALTY);
            Tensor logits = inputs.matmul(all);
            Tensor logProbs = multiLabel ? logits.logSigmoid() : logits.logSoftmax(1);
            // log σ(−z) = log σ(z) − z
            Tensor fit = multiLabel ? logProbs.sub(logits).add(logits.mul(targets)) : logProbs.mul(targets);
            double value = penalised.mul(all).sum().item() / 2 - fit.sum(1, false).to(DType.FLOAT64).sum().item();
            return new Lbfgs.Slope(value, inputs.t().matmul(logProbs.exp().sub(targets)).add(penalised).toFloats());
        }
    }
}
