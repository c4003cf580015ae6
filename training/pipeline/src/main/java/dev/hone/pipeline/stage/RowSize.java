package dev.hone.pipeline.stage;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.Sample;

/**
 * The size of a stage's data, for its {@linkplain Stage#inferences plan}. It needs no tokenizer.
 *
 * @param tokens of an average prompt with its first answer
 */
public record RowSize(int rows, int tokens) {
    /** Assumed for a text of unknown length. */
    public static final int USUAL_TOKENS = 256;
    private static final int TOKEN_BYTES = 4;
    /** Assumed for rows that an earlier stage has not written yet. */
    public static final RowSize UNWRITTEN = new RowSize(100, USUAL_TOKENS);

    /** The size of the rows in the files, or this size if a file does not exist yet. */
    public RowSize orRead(List<String> files, Supplier<List<Sample>> reader) {
        try {
            List<Sample> read = reader.get();
            return new RowSize(read.size(),
                    1 + (int) read.stream().mapToInt(RowSize::bytes).average().orElse(0) / TOKEN_BYTES);
        } catch (DataException unreadable) {
            if (files.stream().allMatch(file -> new File(file).exists())) { throw unreadable; }
            return this;
        }
    }

    private static int bytes(Sample row) {
        return Stream.concat(Stream.of(row.prompt()), row.answers().stream().limit(1))
                .mapToInt(part -> part.text().getBytes(StandardCharsets.UTF_8).length).sum();
    }
}
