package dev.hone.pipeline.stage;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;

/**
 * The size of a stage's data, for its {@linkplain Stage#inferences plan}. It needs no tokenizer.
 *
 * @param tokens of an average prompt with its first answer
 * @param answerTokens of that answer alone
 */
public record RowSize(int rows, int tokens, int answerTokens) {
    /** Assumed for a text of unknown length. */
    public static final int USUAL_TOKENS = 256;
    private static final int TOKEN_BYTES = 4;
    /** Assumed for rows that an earlier stage has not written yet. */
    public static final RowSize UNWRITTEN = new RowSize(100, USUAL_TOKENS, USUAL_TOKENS / 2);

    /** The size of the rows in the files, or this size if a file does not exist yet. */
    public RowSize orRead(List<String> files, Supplier<List<Sample>> reader) {
        try {
            List<Sample> read = reader.get();
            int answer = meanTokens(read.stream().flatMap(row -> row.answers().stream().limit(1)));
            return new RowSize(read.size(), 1 + meanTokens(read.stream().map(Sample::prompt)) + answer, answer);
        } catch (DataException unreadable) {
            if (files.stream().allMatch(file -> new File(file).exists())) { throw unreadable; }
            return this;
        }
    }

    /** The number of whole rows with the tokens of these prompts and answers. A scorer reads a common prompt once. */
    int asWholeRows(int prompts, int answers) {
        return (int) Math.ceilDiv((long) prompts * (tokens - answerTokens) + (long) answers * answerTokens, tokens);
    }

    private static int meanTokens(Stream<Passage> parts) {
        return (int) parts.mapToInt(part -> part.text().getBytes(StandardCharsets.UTF_8).length).average().orElse(0)
                / TOKEN_BYTES;
    }
}
