package dev.hone.model.head;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.model.HubConfig;
import dev.hone.text.data.ClassColumns;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.tokenizer.Tokenizer;
import tools.jackson.databind.node.ObjectNode;

/**
 * How a classifier reads texts, and how its scores become labels. It is saved in {@code config.json}.
 *
 * @param multiLabel whether each label has its own probability
 * @param columns the text columns of the training data
 * @param separator the text between the two texts of a pair
 * @param maxLength tokens of a row in the training; 0 if unknown
 * @param threshold a text with a lower confidence is declined
 * @param promise the accuracy of the other texts
 * @param slope turns the {@link #lead} into the log-odds of a right answer; 0 if the softmax gives the confidence
 */
public record ClassifierSpec(boolean multiLabel, ClassColumns columns, String separator, int maxLength,
        double threshold,
        Optional<Promise> promise, double slope) {
    /** For a model with one label for each text, or without classes. */
    public static final ClassifierSpec NONE = new ClassifierSpec(false, new ClassColumns("", ""), "", 0, 0,
            Optional.empty(), 0);
    /** A threshold that no confidence reaches. */
    public static final double DECLINES_ALL = 2;

    /** The tokens of a row that are reserved for its begin and end. */
    public static final int SPECIAL_TOKENS = 4;

    /** The temperature at which the {@link #lead} is measured. */
    private static final double FLATNESS = 4;
    /** The temperature of a text is between this and its inverse. */
    private static final double MOST_TEMPERATURE = 1e3;
    private static final int MOST_STEPS = 100;
    static final String KEY = "score_classifier";
    private static final String PROBLEM = "problem_type";
    private static final String MULTI_LABEL = "multi_label_classification";

    /** The answered texts have at least this accuracy, with this confidence. Both are from 0 to 1. */
    public record Promise(double accuracy, double confidence) {}

    public static ClassifierSpec read(HubConfig config) {
        HubConfig own = config.section(KEY);
        return new ClassifierSpec(config.text(PROBLEM).filter(MULTI_LABEL::equals).isPresent(),
                new ClassColumns(own.text("first_column").orElse(""), own.text("text_column").orElse(""), "", false),
                own.text("separator").orElse(""), own.wholeNumber("max_length", 0), own.number("threshold", 0),
                own.optionalNumber("accuracy").map(accuracy -> new Promise(accuracy, own.number("confidence", 0))),
                own.number("slope", 0));
    }

    void write(ObjectNode config) {
        config.remove(KEY);
        if (multiLabel) { config.put(PROBLEM, MULTI_LABEL); }
        if (!isKnown()) { return; }
        ObjectNode own = config.putObject(KEY).put("max_length", maxLength).put("text_column", columns.text());
        if (readsPairs()) { own.put("first_column", columns.first()).put("separator", separator); }
        if (slope > 0) { own.put("slope", slope); }
        if (threshold > 0) { own.put("threshold", threshold); }
        promise.ifPresent(given -> own.put("accuracy", given.accuracy()).put("confidence", given.confidence()));
    }

    /** For a new classifier. It joins a pair as its tokenizer does in transformers, or else with an empty line. */
    public static ClassifierSpec of(boolean multiLabel, ClassColumns columns, Tokenizer tokenizer, int maxLength) {
        int[] dressed = tokenizer.encodeWithSpecialTokens("a");
        int[] bare = tokenizer.encode("a");
        int last = dressed[dressed.length - 1];
        String end = last == bare[bare.length - 1] ? "\n\n" : tokenizer.decode(new int[]{last});
        String separator = end.equals("</s>") ? end + end : end;
        return new ClassifierSpec(multiLabel, columns, columns.isPair() ? separator : "", maxLength, 0,
                Optional.empty(), 0);
    }

    /** Whether the folder records how the classifier was trained. */
    public boolean isKnown() { return maxLength > 0; }

    public boolean readsPairs() { return columns.isPair(); }

    public ClassifierSpec withSeveralLabels(boolean several) {
        return new ClassifierSpec(several, columns, separator, maxLength, threshold, promise, slope);
    }

    public ClassifierSpec withSlope(double fitted) {
        return new ClassifierSpec(multiLabel, columns, separator, maxLength, threshold, promise, fitted);
    }

    public ClassifierSpec withThreshold(double least, Optional<Promise> promised) {
        return new ClassifierSpec(multiLabel, columns, separator, maxLength, least, promised, slope);
    }

    /** The length of the training, or else the given one. */
    public int window(int otherwise) { return isKnown() ? maxLength : otherwise; }

    /** A row as the model reads it. @param cut whether a text has lost its end */
    public record Input(Sample sample, boolean cut) {}

    /**
     * Builds the row of a text or a pair. Texts that exceed the window lose their end, the longer one of a pair first.
     *
     * @param first empty for a single text. A classifier of single texts reads it as the beginning of the text.
     */
    public Input input(String first, String text, Tokenizer tokenizer, int window) {
        int room = Math.max(1, window - SPECIAL_TOKENS);
        String prompt = first;
        if (!first.isEmpty()) {
            int between = readsPairs() ? tokenizer.encode(separator).length : 0;
            room = Math.max(2, room - between);
            prompt = cut(first, Math.max(room / 2, room - tokenizer.encode(text).length), tokenizer);
            room = Math.max(1, room - tokenizer.encode(prompt).length);
        }
        String kept = cut(text, room, tokenizer);
        return new Input(Sample.labelled(new Passage.Plain(prompt.isEmpty() ? "" : prompt + separator),
                new Passage.Plain(kept), Label.SCORE, 0),
                prompt.length() + kept.length() < first.length() + text.length());
    }

    /** As {@link #input(String, String, Tokenizer, int)}, for a prompt and its answer. Turns lose their roles. */
    public Input input(Passage prompt, Passage answer, Tokenizer tokenizer, int window) {
        boolean turns = !prompt.messages().isEmpty() && !readsPairs();
        return input(prompt.text() + (turns ? "\n" : ""), answer.text(), tokenizer, window);
    }

    private static String cut(String text, int room, Tokenizer tokenizer) {
        String kept = text;
        while (kept.getBytes(StandardCharsets.UTF_8).length > room) {
            int tokens = tokenizer.encode(kept).length;
            if (tokens <= room) { break; }
            long characters = kept.codePointCount(0, kept.length());
            kept = kept.substring(0, kept.offsetByCodePoints(0, (int) (characters * room / tokens)));
        }
        return kept;
    }

    /**
     * The softmax of the scores. A single score and independent labels get their sigmoid. With a slope, each text has the
     * temperature at which its best class gets the {@link #confidence}.
     */
    public double[] probabilities(double[] scores) {
        if (multiLabel || scores.length == 1) { return Arrays.stream(scores).map(ClassifierSpec::sigmoid).toArray(); }
        if (slope == 0) { return softmax(scores, 1); }
        return softmax(scores, temperature(scores, slope * lead(scores)));
    }

    /** Finds the temperature with a lead by Newton's method. The lead is a rising, concave function of its inverse. */
    private static double temperature(double[] scores, double wanted) {
        int best = NONE.labels(scores).getFirst();
        double sharpness = 1 / MOST_TEMPERATURE;
        for (int step = 0; step < MOST_STEPS; step++) {
            double others = 0;
            double gaps = 0;
            for (int k = 0; k < scores.length; k++) {
                double weight = k == best ? 0 : Math.exp((scores[k] - scores[best]) * sharpness);
                others += weight;
                gaps += weight * (scores[best] - scores[k]);
            }
            double change = (wanted + Math.log(others / (scores.length - 1))) * others / gaps;
            if (!(change > 1e-10 * sharpness) || sharpness == MOST_TEMPERATURE) { break; }
            sharpness = Math.min(sharpness + change, MOST_TEMPERATURE);
        }
        return 1 / sharpness;
    }

    private static double sigmoid(double score) { return 1 / (1 + Math.exp(-score)); }

    /** softmax(scores / temperature). */
    @Internal
    public static double[] softmax(double[] scores, double temperature) {
        double most = Arrays.stream(scores).max().orElseThrow();
        double[] shares = new double[scores.length];
        Arrays.setAll(shares, k -> Math.exp((scores[k] - most) / temperature));
        double sum = Arrays.stream(shares).sum();
        Arrays.setAll(shares, k -> shares[k] / sum);
        return shares;
    }

    /**
     * The log-odds of the best class in a flat softmax, minus those of a guess. A sharp softmax compares only the best few
     * classes, and is often sure of a foreign text. A flat one also notices that no class scores far above the rest.
     */
    public static double lead(double[] scores) {
        int best = NONE.labels(scores).getFirst();
        double others = 0;
        for (int k = 0; k < scores.length; k++) {
            others += k == best ? 0 : Math.exp((scores[k] - scores[best]) / FLATNESS);
        }
        return -Math.log(others / (scores.length - 1));
    }

    /** The class with the highest score, or all labels with a probability above a half, in the order of the outputs. */
    public List<Integer> labels(double[] scores) {
        IntStream all = IntStream.range(0, scores.length);
        return multiLabel
                ? all.filter(k -> scores[k] > 0).boxed().toList()
                : List.of(all.reduce((a, b) -> scores[b] > scores[a] ? b : a).orElseThrow());
    }

    /** The probability that the {@link #labels} are exactly right. */
    public double confidence(double[] scores) {
        if (slope > 0) { return sigmoid(slope * lead(scores) - Math.log(scores.length - 1)); }
        DoubleStream shares = Arrays.stream(probabilities(scores));
        return multiLabel
                ? shares.map(share -> Math.max(share, 1 - share)).reduce(1, (a, b) -> a * b)
                : shares.max().orElseThrow();
    }

    /** Whether the classifier gives no answer. One with a threshold also declines a blank text. */
    public boolean declines(double[] scores, String text) {
        return threshold > 0 && (text.isBlank() || confidence(scores) < threshold);
    }
}
