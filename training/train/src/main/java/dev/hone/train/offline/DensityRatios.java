package dev.hone.train.offline;

import module java.base;
import dev.hone.text.encode.Example;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Packer;
import dev.hone.train.data.Microbatches;

/**
 * Estimates the density ratio p/(1−p) of each row: p is the probability that its prompt belongs to a desirable row. It
 * comes from a logistic regression on prompt embeddings, in which both classes have the same total weight (underlying
 * distribution matching of BCO, arXiv 2404.04656, §4.2). The embedding of a prompt is the standardised mean of the
 * model's last hidden states over its tokens.
 */
final class DensityRatios {
    private static final int STEPS = 300;
    private static final double RATE = 0.5;
    /** Keeps the weights finite if the classes are linearly separable. */
    private static final double DECAY = 1e-2;
    private static final double LEAST_PROBABILITY = 1e-6;

    private DensityRatios() {}

    /** Adds the ratio of each row. */
    static List<Example> add(Decoder model, List<Example> rows, Microbatches microbatches) {
        boolean[] desirable = new boolean[rows.size()];
        for (int i = 0; i < desirable.length; i++) { desirable[i] = rows.get(i).is(Label.DESIRABLE, 0); }
        double[] ratios = ratios(standardised(embeddings(model, rows, microbatches)), desirable);
        return IntStream.range(0, ratios.length)
                .mapToObj(i -> rows.get(i).with(Label.DENSITY_RATIO, List.of(ratios[i]))).toList();
    }

    private static double[][] embeddings(Decoder model, List<Example> rows, Microbatches microbatches) {
        List<float[]> sums = microbatches.read(rows, float[].class, part -> sums(model, part));
        double[][] means = new double[rows.size()][];
        for (int n = 0; n < means.length; n++) {
            float[] sum = sums.get(n);
            int length = length(rows.get(n));
            means[n] = IntStream.range(0, sum.length).mapToDouble(i -> sum[i] / (double) length).toArray();
        }
        return means;
    }

    /** The sum of the last hidden states of each prompt. */
    private static List<float[]> sums(Decoder model, List<Example> part) {
        try (Scope scope = Scope.open()) {
            TokenBatch prompts = TokenBatch.of(Packer.batch(part.stream().map(DensityRatios::prompt).toList()),
                    model.vocabulary(), model.device());
            int[] owners = new int[prompts.tokens()];
            for (int n = 0; n < part.size(); n++) {
                Arrays.fill(owners, prompts.starts()[n], prompts.starts()[n + 1], n);
            }
            Tensor hidden = model.hidden(Tape.inference(), prompts, ForwardOptions.PLAIN).to(DType.FLOAT32);
            Tensor sums = Tensors.zeros(DType.FLOAT32, model.device(), part.size(), model.width());
            sums.indexAddInPlace(0, Tensors.indices(owners).to(model.device()), hidden);
            float[] flat = sums.toFloats();
            return IntStream.range(0, part.size())
                    .mapToObj(n -> Arrays.copyOfRange(flat, n * model.width(), (n + 1) * model.width())).toList();
        }
    }

    private static int length(Example row) { return Math.max(1, row.promptLength()); }

    /** The prompt, or the first token of a row without a prompt. */
    private static Encoded prompt(Example row) {
        int length = length(row);
        return new Encoded(Arrays.copyOf(row.packed().ids(), length), new float[length]);
    }

    private static double[][] standardised(double[][] rows) {
        for (int c = 0; c < rows[0].length; c++) {
            int column = c;
            double mean = Arrays.stream(rows).mapToDouble(row -> row[column]).average().orElse(0);
            double spread = Math.sqrt(Arrays.stream(rows).mapToDouble(row -> row[column] - mean).map(x -> x * x)
                    .average().orElse(0));
            for (double[] row : rows) { row[c] = spread > 0 ? (row[c] - mean) / spread : 0; }
        }
        return rows;
    }

    /** p/(1−p) of a logistic regression, fitted by gradient descent. Each class has a total weight of ½. */
    static double[] ratios(double[][] rows, boolean[] desirable) {
        int width = rows[0].length;
        long good = IntStream.range(0, desirable.length).filter(i -> desirable[i]).count();
        double[] classWeights = {0.5 / Math.max(1, rows.length - good), 0.5 / Math.max(1, good)};
        double[] weights = new double[width + 1];
        for (int step = 0; step < STEPS; step++) {
            double[] gradient = new double[width + 1];
            for (int i = 0; i < rows.length; i++) {
                double error = (probability(weights, rows[i]) - (desirable[i] ? 1 : 0))
                        * classWeights[desirable[i] ? 1 : 0];
                for (int c = 0; c < width; c++) { gradient[c] += error * rows[i][c]; }
                gradient[width] += error;
            }
            for (int c = 0; c <= width; c++) {
                weights[c] -= RATE * (gradient[c] + (c < width ? DECAY * weights[c] : 0));
            }
        }
        return Arrays.stream(rows).mapToDouble(row -> probability(weights, row))
                .map(p -> Math.clamp(p, LEAST_PROBABILITY, 1 - LEAST_PROBABILITY)).map(p -> p / (1 - p)).toArray();
    }

    private static double probability(double[] weights, double[] row) {
        double score = weights[row.length];
        for (int c = 0; c < row.length; c++) { score += weights[c] * row[c]; }
        return 1 / (1 + Math.exp(-score));
    }
}
