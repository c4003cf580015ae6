package dev.hone.text.data.guess;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.Columns;
import dev.hone.text.data.DialogueFormat;
import dev.hone.text.data.ReadMode;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Schema;
import dev.hone.text.data.Shape;
import dev.hone.text.data.file.Row;

/**
 * The beginning of some data, with a guess of its columns. Only the first rows are read.
 *
 * @param rows the first cells of each column, shortened
 * @param detected the shape in words if Hone finds the columns by itself; otherwise empty
 * @param kind the guess: a key of {@code roles}, or empty if the rows have another shape
 * @param roles for each kind of rows, the column that each role most probably has
 */
public record DataPreview(List<String> columns, List<List<String>> rows, String detected, String kind,
        Map<String, Map<String, String>> roles) {
    private static final int ROWS = 4;
    private static final int COLUMNS = 200;
    private static final int CELL = 160;
    private static final String ANSWERS = "answers";
    private static final String CLASSES = "classes";
    private static final String PAIRS = "pairs";
    private static final String TEXTS = "texts";
    private static final String PROMPTS = "prompts";
    private static final Map<Shape, String> KINDS = Map.of(Shape.PROMPT_COMPLETION, ANSWERS, Shape.PREFERENCE, PAIRS,
            Shape.TEXT, TEXTS, Shape.PROMPT, PROMPTS);

    /** @throws DataException if the data cannot be read or has no rows */
    public static DataPreview of(List<String> inputs) {
        ReadOptions options = new ReadOptions(Columns.detected(), DialogueFormat.NONE, true);
        List<Row> first = SchemaDetector.firstRows(inputs, options);
        if (first.isEmpty()) { throw SchemaDetector.noRows(inputs); }
        SampledColumns sampled = new SampledColumns(first);
        List<String> columns = sampled.all().stream().limit(COLUMNS).toList();
        List<List<String>> cells = first.stream().limit(ROWS).map(row -> row.texts(columns))
                .map(row -> columns.stream().map(column -> Row.excerpt(row.getOrDefault(column, ""), CELL)).toList())
                .toList();

        ColumnAdvice advice = new ColumnAdvice(first, options, ReadMode.ANY_KIND);
        List<String> texts = advice.texts().stream().filter(column -> !advice.isCategory(column)).toList();
        List<String> categories = advice.texts().stream().filter(advice::isCategory).toList();
        Map<String, Map<String, String>> roles = new LinkedHashMap<>();
        roles.put(ANSWERS, inOrder(advice.texts(2), "prompt", "completion"));
        roles.put(CLASSES, inOrder(Stream.concat(advice.texts(1).stream(), categories.reversed().stream()).toList(),
                "completion", "label"));
        roles.put(PAIRS, inOrder(advice.pair(), "prompt", "chosen", "rejected"));
        roles.put(TEXTS, inOrder(advice.texts(1), "text"));
        roles.put(PROMPTS, inOrder(advice.texts(2), "prompt"));

        Optional<ClassColumns> named = ClassColumns.find(sampled, false);
        Optional<ClassColumns> classes = named.or(() -> ClassColumns.find(sampled, true))
                .filter(found -> !found.isPair() && !found.several());
        classes.ifPresent(found -> roles.put(CLASSES, found.roles()));
        if (named.isPresent()) {
            return new DataPreview(columns, cells, "texts with classes", classes.isPresent() ? CLASSES : "", roles);
        }
        Optional<Schema> schema = schema(first, options)
                .filter(found -> found.shape() != Shape.PROMPT || texts.size() < 2);
        if (schema.isPresent()) {
            String kind = schema.get().prompt().size() > 1 ? "" : KINDS.getOrDefault(schema.get().shape(), "");
            roles.replace(kind, schema.get().fields());
            return new DataPreview(columns, cells, schema.get().parts(), kind, roles);
        }
        String kind = texts.size() == 1 ? TEXTS : ANSWERS;
        boolean repeats = texts.size() == 1 && !categories.isEmpty()
                || classes.filter(found -> repeats(sampled, found.label())).isPresent();
        return new DataPreview(columns, cells, "", repeats ? CLASSES : kind, roles);
    }

    private static Optional<Schema> schema(List<Row> rows, ReadOptions options) {
        try {
            return new SchemaDetector(rows, options, ReadMode.ANY_KIND).find();
        } catch (DataException unknown) {
            return Optional.empty();
        }
    }

    private static boolean repeats(SampledColumns sampled, String column) {
        long different = sampled.values(column).distinct().count();
        return different > 1 && 2 * different <= sampled.values(column).count();
    }

    private static Map<String, String> inOrder(List<String> columns, String... roles) {
        Map<String, String> guess = new LinkedHashMap<>();
        for (int i = 0; i < Math.min(roles.length, columns.size()); i++) { guess.put(roles[i], columns.get(i)); }
        return guess;
    }
}
