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
    private static final RowSize UNWRITTEN = new RowSize(100, USUAL_TOKENS);

    public static RowSize of(List<String> files, Supplier<List<Sample>> reader) {
        try {
            List<Sample> rows = reader.get();
            return new RowSize(rows.size(),
                    1 + (int) rows.stream().mapToInt(RowSize::bytes).average().orElse(0) / TOKEN_BYTES);
        } catch (DataException unreadable) {
            if (files.stream().allMatch(file -> new File(file).exists())) { throw unreadable; }
            return UNWRITTEN;
        }
    }

    private static int bytes(Sample row) {
        return Stream.concat(Stream.of(row.prompt()), row.answers().stream().limit(1))
                .mapToInt(part -> part.text().getBytes(StandardCharsets.UTF_8).length).sum();
    }
}
