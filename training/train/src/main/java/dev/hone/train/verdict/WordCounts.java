package dev.hone.train.verdict;

import module java.base;
import dev.hone.reward.metric.Scripts;
import dev.hone.runtime.classify.Calibration;

/** Answers and classifies texts by TF-IDF of their words and character groups, in time linear in the training rows. */
final class WordCounts {
    private static final int BUCKETS = 1 << 18;
    /** The weights of a classifier take at most 32 MB. With many classes, features share a weight. */
    private static final int WEIGHTS = 1 << 23;
    /** The end of a long text, which has its question. */
    private static final int CHARACTERS = 2000;
    private static final int PASSES = 4;
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{M}\\p{N}]+");

    private final List<String> training;
    private final Runnable guard;
    private final int[] frequencies = new int[BUCKETS];

    /** A vector of length 1 with few entries. */
    private record Features(int[] buckets, double[] values) {}

    /** @param training may read its texts from the disk */
    WordCounts(List<String> training, Runnable guard) {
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
    int[] nearest(List<String> texts) {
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

    /**
     * Fits a logistic regression by stochastic gradient descent, and gives the class of each text.
     *
     * @param labels the class of each training text, from 0
     */
    int[] classify(int[] labels, List<String> texts) {
        int classes = Arrays.stream(labels).max().orElse(0) + 1;
        float[][] weights = new float[Math.min(BUCKETS, WEIGHTS / classes)][classes];
        List<Integer> order = new ArrayList<>(IntStream.range(0, labels.length).boxed().toList());
        Random random = new Random(0);
        int passes = Math.clamp(10_000 / labels.length, PASSES, 5 * PASSES);
        for (int pass = 0; pass < passes; pass++) {
            Collections.shuffle(order, random);
            double rate = 4.0 * (passes - pass) / passes;
            for (int row : order) {
                guard.run();
                update(weights, features(training.get(row)), labels[row], rate);
            }
        }
        return texts.stream().mapToInt(text -> Calibration.best(logits(weights, features(text)))).toArray();
    }

    private static void update(float[][] weights, Features features, int label, double rate) {
        double[] logits = logits(weights, features);
        double most = Arrays.stream(logits).max().orElse(0);
        double[] gradient = Arrays.stream(logits).map(logit -> Math.exp(logit - most)).toArray();
        double sum = Arrays.stream(gradient).sum();
        Arrays.setAll(gradient, c -> gradient[c] / sum - (c == label ? 1 : 0));
        for (int k = 0; k < features.buckets().length; k++) {
            float[] row = weights[features.buckets()[k] % weights.length];
            double step = rate * features.values()[k];
            for (int c = 0; c < row.length; c++) { row[c] -= (float) (step * gradient[c]); }
        }
    }

    private static double[] logits(float[][] weights, Features features) {
        double[] logits = new double[weights[0].length];
        for (int k = 0; k < features.buckets().length; k++) {
            float[] row = weights[features.buckets()[k] % weights.length];
            for (int c = 0; c < row.length; c++) { logits[c] += row[c] * features.values()[k]; }
        }
        return logits;
    }
}
