package dev.hone.decision;

import java.util.Arrays;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * How an exported encoder reads a text or a pair. An export checks that it gives the tokens of the model's training.
 *
 * @param prefix precedes the first text
 * @param separator follows the first text of a classifier's pair
 * @param window the most tokens of a row
 * @param cutsEnds whether long texts lose their ends, as for a classifier. Otherwise the first text loses its start.
 */
public record RowLayout(Marks marks, Frame frame, String prefix, String separator, boolean lowerCase, int window,
        boolean cutsEnds, ReasoningFilter reasoning) {
    /** The file of an export that has the layout and the {@link DecisionRule}. */
    public static final String FILE = "hone-onnx.json";
    /** The version of that file. */
    public static final int FORMAT = 1;

    /**
     * The special tokens of a row.
     *
     * @param middle between the texts of a pair; if it is empty, they are read as one text
     */
    public record Marks(int[] begin, int[] middle, int[] end) {}

    /**
     * The texts that a chat template writes around a question and its answer.
     *
     * @param strips whether question and answer lose the white space around them
     * @param wholeText whether a token may cross the start of the answer
     */
    public record Frame(String before, String between, String after, boolean strips, boolean wholeText) {
        public static final Frame NONE = new Frame("", "", "", false, false);
    }

    /**
     * @param second the index from which tokens have type 1
     * @param cut whether a text is truncated
     */
    public record Row(int[] ids, int second, boolean cut) {}

    /**
     * @param first empty for a single text
     * @param tokenizer adds no special tokens
     * @throws IllegalArgumentException if the answer for a reward model does not fit into the window
     */
    public Row row(String first, String given, Function<String, int[]> tokenizer) {
        String text = reasoning.apply(given);
        ToIntFunction<String> count = each -> each.isEmpty() ? 0 : tokenizer.apply(each).length;
        KeptTexts kept = cutsEnds
                ? KeptTexts.of(first, separator, text, window - count.applyAsInt(prefix), count)
                : withoutStart(first, text, new LongTexts(count));
        boolean single = kept.first().isEmpty();
        String prompt = frame.before + (single ? "" : content(prefix + kept.first() + separator)) + frame.between;
        String answer = content(single ? prefix + kept.text() : kept.text()) + frame.after;
        int[] head = prompt.isEmpty() ? new int[0] : tokenizer.apply(prompt);
        if (marks.middle.length > 0 && !prompt.isBlank()) {
            return fitted(join(head, marks.middle), tokenizer.apply(answer), kept.cut());
        }
        int[] whole = tokenizer.apply(prompt + answer);
        int common = Arrays.equals(head, whole) ? head.length : Arrays.mismatch(head, whole);
        return common == head.length || frame.wholeText
                ? fitted(Arrays.copyOf(whole, common), Arrays.copyOfRange(whole, common, whole.length), kept.cut())
                : fitted(head, tokenizer.apply(answer), kept.cut());
    }

    /** The part of a reward model's texts that is tokenized. */
    private KeptTexts withoutStart(String first, String answer, LongTexts texts) {
        if (texts.exceeds(answer, window)) {
            throw new IllegalArgumentException(
                    "the answer has " + answer.length() + " characters, but the model reads at"
                            + " most " + window + " tokens: shorten or split it");
        }
        String end = texts.end(first, window);
        return new KeptTexts(end, answer, end.length() < first.length());
    }

    private String content(String text) {
        String kept = frame.strips ? text.strip() : text;
        return lowerCase ? kept.toLowerCase(Locale.ROOT) : kept;
    }

    private Row fitted(int[] prompt, int[] answer, boolean cut) {
        int room = window - marks.begin.length - answer.length - marks.end.length;
        if (room < 0) {
            throw new IllegalArgumentException("the answer has " + (window - room) + " tokens, but the model reads at"
                    + " most " + window + ": shorten or split it");
        }
        int[] head = join(marks.begin, Arrays.copyOfRange(prompt, Math.max(0, prompt.length - room), prompt.length));
        int[] ids = join(head, answer, marks.end);
        return new Row(ids, head.length > 1 ? head.length : ids.length, cut || prompt.length > room);
    }

    public static int[] join(int[]... parts) { return Stream.of(parts).flatMapToInt(Arrays::stream).toArray(); }
}
