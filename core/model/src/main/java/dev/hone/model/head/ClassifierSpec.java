package dev.hone.model.head;

import module java.base;
import dev.hone.decision.DecisionRule;
import dev.hone.decision.KeptTexts;
import dev.hone.model.HubConfig;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.ClassColumns;
import dev.hone.text.encode.ScorerInput;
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
 * @param slope turns the {@link DecisionRule#lead} into the log-odds of a right answer; 0 if the softmax gives the confidence
 * @param prefix the {@linkplain ScorerInput#fixedText fixed text} of the model's input, for which the texts must leave room
 */
public record ClassifierSpec(boolean multiLabel, ClassColumns columns, String separator, int maxLength,
        double threshold,
        Optional<Promise> promise, double slope, String prefix) {
    /** For a model with one label for each text, or without classes. */
    public static final ClassifierSpec NONE = new ClassifierSpec(false, new ClassColumns("", "", "", false), "", 0, 0,
            Optional.empty(), 0, "");
    /** A threshold that no confidence reaches. */
    public static final double DECLINES_ALL = 2;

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
                own.number("slope", 0), config.section(ScorerInput.KEY).text("prefix").orElse(""));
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
                Optional.empty(), 0, "");
    }

    /** Whether the folder records how the classifier was trained. */
    public boolean isKnown() { return maxLength > 0; }

    public boolean readsPairs() { return columns.isPair(); }

    public ClassifierSpec withSeveralLabels(boolean several) {
        return new ClassifierSpec(several, columns, separator, maxLength, threshold, promise, slope, prefix);
    }

    public ClassifierSpec withSlope(double fitted) {
        return new ClassifierSpec(multiLabel, columns, separator, maxLength, threshold, promise, fitted, prefix);
    }

    public ClassifierSpec withThreshold(double least, Optional<Promise> promised) {
        return new ClassifierSpec(multiLabel, columns, separator, maxLength, least, promised, slope, prefix);
    }

    public ClassifierSpec withPrefix(String text) {
        return new ClassifierSpec(multiLabel, columns, separator, maxLength, threshold, promise, slope, text);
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
        ToIntFunction<String> tokens = tokenizer.longTexts().counter();
        KeptTexts kept = KeptTexts.of(first, readsPairs() ? separator : "", text, window - tokens.applyAsInt(prefix),
                tokens);
        return new Input(Sample.labelled(new Passage.Plain(kept.first().isEmpty() ? "" : kept.first() + separator),
                new Passage.Plain(kept.text()), Label.SCORE, 0), kept.cut());
    }

    /** As {@link #input(String, String, Tokenizer, int)}, for a prompt and its answer. Turns lose their roles. */
    public Input input(Passage prompt, Passage answer, Tokenizer tokenizer, int window) {
        boolean turns = !prompt.messages().isEmpty() && !readsPairs();
        return input(prompt.text() + (turns ? "\n" : ""), answer.text(), tokenizer, window);
    }

    /** Turns scores into labels and probabilities. */
    public DecisionRule rule() { return new DecisionRule(multiLabel, threshold, slope); }

    public double[] probabilities(double[] scores) { return rule().probabilities(scores); }

    public List<Integer> labels(double[] scores) { return rule().labels(scores); }

    public double confidence(double[] scores) { return rule().confidence(scores); }
}
