package dev.hone.pipeline.score;

import module java.base;
import dev.hone.pipeline.io.Results;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;

/**
 * The result for a row of the data.
 *
 * @param json all values, for files and pipes
 * @param texts the first cells of its line in a table, by heading
 * @param figures the remaining cells
 */
public record ScoredRow(Map<String, Object> json, Map<String, String> texts, Map<String, String> figures) {
    /** Writes batches of rows as JSON. */
    public static Consumer<List<ScoredRow>> into(Results results) {
        return rows -> rows.forEach(row -> results.write(row.json));
    }

    /** The cells for a row's prompt, if it has one, and for its first answers. A dialogue shows its last turn. */
    public static Map<String, String> texts(Sample row, String prompt, String... answers) {
        Map<String, String> texts = new LinkedHashMap<>();
        if (!row.prompt().isBlank()) { texts.put(prompt, lastTurn(row.prompt())); }
        for (int k = 0; k < Math.min(answers.length, row.answers().size()); k++) {
            texts.put(answers[k], lastTurn(row.answers().get(k)));
        }
        return texts;
    }

    private static String lastTurn(Passage passage) {
        return passage.messages().isEmpty() ? passage.text() : passage.messages().getLast().content();
    }

    /** A score for a table. */
    public static String number(double value) { return String.format(Locale.ROOT, "%.3f", value); }

    /** The headings of the texts in some rows. */
    public static Set<String> textColumns(List<ScoredRow> rows) {
        return rows.stream().sorted(Comparator.comparingInt(row -> -row.texts.size()))
                .flatMap(row -> row.texts.keySet().stream()).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** The line of a table with these columns of texts. */
    public Map<String, String> cells(Set<String> textColumns) {
        Map<String, String> cells = new LinkedHashMap<>();
        textColumns.forEach(column -> cells.put(column, texts.getOrDefault(column, "")));
        cells.putAll(figures);
        return cells;
    }
}
