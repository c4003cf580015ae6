package dev.hone.train.classes;

import module java.base;
import dev.hone.model.head.ClassifierSpec;
import dev.hone.reward.metric.Scripts;

/** Answers and classifies texts by TF-IDF of their words and character groups, in time linear in the training rows. */
public final class WordCounts {
    private static final int BUCKETS = 1 << 18;
    /** The weights of a classifier take at most 32 MB. With many classes, features share a weight. */
    private static final int WEIGHTS = 1 << 23;
    /** The end of a long text, which has its question. */
    private static final int CHARACTERS = 2000;
    private static final int PASSES = 4;
    /** The features of this many rows are computed only once. */
    private static final int KEPT_ROWS = 2000;
    /** The logit of one of several labels for a text without known words. */
    private static final double RARE_LABEL = -2;
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{M}\\p{N}]+");

    private final List<String> training;
    private final Runnable guard;
    private final int[] frequencies = new int[BUCKETS];

    /** A vector of length 1 with few entries. */
    private record Features(int[] buckets, double[] values) {}

    /** @param training may read its texts from the disk */
    public WordCounts(List<String> training, Runnable guard) {
        this.training = training;
        this.guard = guard;
        for (String text : training) {
            guard.run();
            counts(text).keySet().forEach(bucket -> frequencies[bucket]++);
        }
    }

    private static Map<Integer, Integer> counts(String text) {
        String end = text.substring(Math.max(0, text.length() - CHARACTERS)).toLowerCase(Locale.ROOT);
        Map<Integer, Integer> counts = new HashMap<>();
        for (Matcher word = WORD.matcher(end); word.find();) {
            String marked = " " + word.group() + " ";
            int shortest = Scripts.occurIn(marked) ? 1 : 3; // one character of such a script is about a word
            counts.merge(bucket(marked), 1, Integer::sum);
            for (int length = shortest; length <= shortest + 1; length++) {
                for (int at = 0; at + length <= marked.length(); at++) {
                    counts.merge(bucket(marked.substring(at, at + length)), 1, Integer::sum);
                }
            }
        }
        return counts;
    }

    private static int bucket(String feature) { return (feature.hashCode() * 0x9E3779B9 >>> 8) % BUCKETS; }

    private Features features(String text) {
        Map<Integer, Integer> counts = counts(text);
        int[] buckets = counts.keySet().stream().mapToInt(Integer::intValue).toArray();
        double[] values = IntStream.of(buckets).mapToDouble(bucket -> (1 + Math.log(counts.getOrDefault(bucket, 1)))
                * (0.1 + Math.log((1.0 + training.size()) / (1 + frequencies[bucket])))).toArray();
        double length = Math.sqrt(Arrays.stream(values).map(value -> value * value).sum());
        return new Features(buckets, Arrays.stream(values).map(value -> value / length).toArray());
    }

    /** For each text, the index of the training text with the largest cosine. */
    public int[] nearest(List<String> texts) {
        record Entry(int text, double value) {}
        Map<Integer, List<Entry>> index = new HashMap<>();
        for (int text = 0; text < texts.size(); text++) {
            Features features = features(texts.get(text));
            for (int k = 0; k < features.buckets().length; k++) {
                index.computeIfAbsent(features.buckets()[k], _ -> new ArrayList<>())
                        .add(new Entry(text, features.values()[k]));
            }
        }
        int[] nearest = new int[texts.size()];
        double[] best = new double[texts.size()];
        for (int row = 0; row < training.size(); row++) {
            guard.run();
            Features features = features(training.get(row));
            double[] cosines = new double[texts.size()];
            for (int k = 0; k < features.buckets().length; k++) {
                for (Entry entry : index.getOrDefault(features.buckets()[k], List.of())) {
                    cosines[entry.text()] += entry.value() * features.values()[k];
                }
            }
            for (int text = 0; text < best.length; text++) {
                if (cosines[text] > best[text]) {
                    best[text] = cosines[text];
                    nearest[text] = row;
                }
            }
        }
        return nearest;
    }

    /** Gives the labels of each text; see {@link #fit}. */
    public List<List<Integer>> classify(List<List<Integer>> labels, boolean multiLabel, List<String> texts) {
        return texts.stream().map(fit(labels, multiLabel))
                .map(ClassifierSpec.NONE.withSeveralLabels(multiLabel)::labels).toList();
    }

    /**
     * Fits a logistic regression by stochastic gradient descent. The result gives the logits of a text.
     *
     * @param labels the labels of each training text, from 0
     * @param multiLabel whether a text can have any number of labels
     */
    public Function<String, double[]> fit(List<List<Integer>> labels, boolean multiLabel) {
        int classes = Math.max(1, labels.stream().flatMap(List::stream).mapToInt(label -> label).max().orElse(0)) + 1;
        ClassifierSpec spec = ClassifierSpec.NONE.withSeveralLabels(multiLabel);
        float[][] weights = new float[Math.min(BUCKETS, WEIGHTS / classes)][classes];
        List<Integer> order = new ArrayList<>(IntStream.range(0, labels.size()).boxed().toList());
        Random random = new Random(0);
        int passes = Math.clamp(10_000 / labels.size(), PASSES, 5 * PASSES);
        Map<Integer, Features> kept = new HashMap<>();
        for (int pass = 0; pass < passes; pass++) {
            Collections.shuffle(order, random);
            double rate = 4.0 * (passes - pass) / passes;
            for (int row : order) {
                guard.run();
                Features features = row < KEPT_ROWS
                        ? kept.computeIfAbsent(row, _ -> features(training.get(row)))
                        : features(training.get(row));
                double[] gradient = spec.probabilities(logits(weights, features, multiLabel));
                labels.get(row).forEach(label -> gradient[label]--);
                update(weights, features, gradient, rate);
            }
        }
        return text -> logits(weights, features(text), multiLabel);
    }

    private static void update(float[][] weights, Features features, double[] gradient, double rate) {
        for (int k = 0; k < features.buckets().length; k++) {
            float[] row = weights[features.buckets()[k] % weights.length];
            double step = rate * features.values()[k];
            for (int c = 0; c < row.length; c++) { row[c] -= (float) (step * gradient[c]); }
        }
    }

    private static double[] logits(float[][] weights, Features features, boolean multiLabel) {
        double[] logits = new double[weights[0].length];
        if (multiLabel) { Arrays.fill(logits, RARE_LABEL); }
        for (int k = 0; k < features.buckets().length; k++) {
            float[] row = weights[features.buckets()[k] % weights.length];
            for (int c = 0; c < row.length; c++) { logits[c] += row[c] * features.values()[k]; }
        }
        return logits;
    }
}
