package dev.hone.train.classes;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.model.head.ClassifierSpec;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.text.encode.Example;

/**
 * The output layer of a classifier, fitted on the features of a frozen model. Steps that start from it keep what the
 * model knows, while those from a random head distort it (Kumar et al., arXiv 2202.10054).
 *
 * @param weight [classes × D]
 * @param validated the calibrated scores of each row, from a head that was fitted without its fold; empty without folds
 * @param fitted the scores of the rows from this layer
 */
public record FittedHead(float[] weight, float[] bias, Optional<ClassResults> validated, ClassResults fitted) {
    public static final int FOLDS = 5;
    /** C is the inverse strength of the regularisation. These values are tried as long as the loss falls. */
    private static final double[] TRIED_C = {1, 4, 16, 64, 256};
    /** Smaller weights detect out-of-domain texts better, so a larger C must lower the loss by this share. */
    private static final double LEAST_GAIN = 0.03;
    private static final double USUAL_C = 30;
    /** Each of several labels is rare, so its weights need more room. */
    private static final double MULTI_LABEL_C = 100;
    /** With more rows, one fold suffices to choose C. */
    private static final int MANY_ROWS = 3000;

    /**
     * The data of a fit.
     *
     * @param features of the rows, and then of further texts that every fit gets, such as the names of the classes
     * @param targets the labels of all these
     * @param folds of each row; -1 for all if the rows allow no cross-validation
     * @param whitens see {@link LinearHead}
     */
    public record Rows(List<float[]> features, List<List<Integer>> targets, int[] folds, int classes,
            ClassifierSpec spec,
            boolean whitens) {
        private int[] where(IntPredicate fold) {
            return IntStream.range(0, folds.length).filter(row -> fold.test(folds[row])).toArray();
        }

        private Tensor tensor(int[] rows) {
            return Tensors.of(Example.concat(RowList.part(features, rows)), rows.length, features.getFirst().length);
        }

        private LinearHead without(int fold) {
            int[] rows = IntStream
                    .concat(IntStream.of(where(each -> each != fold)), IntStream.range(folds.length, features.size()))
                    .toArray();
            return new LinearHead(tensor(rows), RowList.part(targets, rows), classes, spec.multiLabel(), whitens);
        }

        /** Cross-validates some rows without the others; empty if a fold has none of them. */
        public Optional<ClassResults> validatePart(int[] rows) {
            int[] kept = IntStream.of(rows).map(row -> folds[row]).toArray();
            if (IntStream.of(kept).distinct().count() < FOLDS) { return Optional.empty(); }
            int[] all = IntStream.concat(IntStream.of(rows), IntStream.range(folds.length, features.size())).toArray();
            return of(new Rows(RowList.part(features, all), RowList.part(targets, all), kept, classes, spec, whitens),
                    true)
                    .validated();
        }

        /** The scores that a layer [classes × D] gives the rows. */
        public ClassResults scores(float[] weight, float[] bias) {
            try (Scope scope = Scope.open()) {
                LinearHead.Layer layer = new LinearHead.Layer(Tensors.of(weight, classes, weight.length / classes),
                        Tensors.of(bias, classes));
                return new ClassResults(spec, layer.scores(tensor(where(_ -> true))), targets.subList(0, folds.length));
            }
        }

        /** Fits the heads of the first folds, and scores the rows of these folds in the order of all rows. */
        private ClassResults validate(List<LinearHead> heads, double c) {
            SortedMap<Integer, double[]> scores = new TreeMap<>();
            for (int fold = 0; fold < heads.size(); fold++) {
                int held = fold;
                int[] rows = where(each -> each == held);
                try (Scope scope = Scope.open()) {
                    List<double[]> found = heads.get(fold).fit(c).scores(tensor(rows));
                    for (int i = 0; i < rows.length; i++) { scores.put(rows[i], found.get(i)); }
                }
            }
            return new ClassResults(spec, List.copyOf(scores.values()),
                    scores.keySet().stream().map(targets::get).toList());
        }
    }

    /**
     * @param last whether no steps follow. Cross-validation then chooses the penalty and calibrates the layer. Otherwise
     *     the layer stays cautious, so that the steps can still learn from all rows.
     */
    public static FittedHead of(Rows rows, boolean last) {
        double c = rows.spec.multiLabel() ? MULTI_LABEL_C : USUAL_C;
        Optional<ClassResults> validated = Optional.empty();
        if (rows.folds[0] >= 0) {
            try (Scope scope = Scope.open()) {
                List<LinearHead> heads = IntStream.range(0, FOLDS).mapToObj(rows::without).toList();
                if (last) { c = bestRegularisation(rows, rows.folds.length > MANY_ROWS ? heads.subList(0, 1) : heads); }
                validated = Optional.of(rows.validate(heads, c));
            }
        }
        double temperature = validated.map(ClassResults::temperature).orElse(1.0);
        try (Scope scope = Scope.open()) {
            LinearHead.Layer layer = rows.without(FOLDS).fit(c);
            float[] weight = layer.weight().div(last ? temperature : 1).toFloats();
            float[] bias = layer.bias().div(last ? temperature : 1).toFloats();
            return new FittedHead(weight, bias, validated.map(results -> results.scaled(temperature)),
                    rows.scores(weight, bias));
        }
    }

    private static double bestRegularisation(Rows rows, List<LinearHead> heads) {
        double best = TRIED_C[0];
        double least = Double.POSITIVE_INFINITY;
        for (double c : TRIED_C) {
            double loss = rows.validate(heads, c).calibratedLoss();
            if (!(loss < (1 - LEAST_GAIN) * least)) { break; }
            best = c;
            least = loss;
        }
        return best;
    }
}
