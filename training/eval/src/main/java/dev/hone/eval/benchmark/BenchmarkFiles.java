package dev.hone.eval.benchmark;

import module java.base;
import dev.hone.text.data.Dataset;
import dev.hone.text.DataException;
import dev.hone.text.data.Columns;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.BadRowException;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.file.RowReader;
import dev.hone.train.data.Mixture;
import dev.hone.train.settings.DataPart;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads benchmark files, including formats with several questions per row. */
final class BenchmarkFiles {
    /** The cells in the original files of MMLU, which have no header. */
    private static final List<String> MMLU = List.of("question", "A", "B", "C", "D", "answer");
    private static final Pattern PART = Pattern.compile("_(test|dev|val|validation|train)$");

    private final BenchmarkSettings settings;
    private final List<String> skipped = new ArrayList<>();

    BenchmarkFiles(BenchmarkSettings settings) { this.settings = settings; }

    /**
     * The rows of some files, folders and globs, which can have options such as {@code (size=100)}.
     *
     * @param key the setting with the entries
     * @param files selects the files of folders
     */
    List<Row> read(String key, List<String> entries, UnaryOperator<List<String>> files) {
        List<DataPart> parts = DataPart.all(key, entries);
        List<Row> rows = new ArrayList<>();
        for (Path file : DataFiles.find(files.apply(parts.stream().map(DataPart::input).toList()))) {
            try (RowReader reader = DataFiles.openWithoutHeader(file, MMLU, BenchmarkFiles::isMmlu)
                    .orElseGet(() -> DataFiles.open(file, false))) {
                while (readNext(reader, rows)) {}
            }
        }
        if (rows.isEmpty()) { throw none(entries); }
        List<String> priorities = parts.stream().map(DataPart::priority).toList();
        List<Sample> places = rows.stream()
                .map(row -> new Sample(Passage.user(""), List.of(), Map.of(), row.texts(priorities), row.origin()))
                .toList();
        return IntStream.of(Mixture.heldOut(parts, places)).mapToObj(rows::get).toList();
    }

    private static boolean isMmlu(List<String> cells) { return cells.getLast().strip().matches("[A-Da-d]"); }

    private boolean readNext(RowReader reader, List<Row> rows) {
        try {
            Optional<Row> row = reader.next();
            row.ifPresent(read -> questions(read.fields()).map(question -> Row.of(question, read.origin()))
                    .map(this::renamed).forEach(rows::add));
            return row.isPresent();
        } catch (BadRowException bad) {
            skip(bad);
            return true;
        }
    }

    /** Expands nested questions: SQuAD groups them by article, BIG-bench has a list of examples. */
    private static Stream<JsonNode> questions(JsonNode row) {
        if (row.path("examples").isArray()) { return row.get("examples").valueStream(); }
        if (row.path("paragraphs").isArray()) {
            return row.get("paragraphs").valueStream().flatMap(paragraph -> squad(row, paragraph));
        }
        return row.path("data").path(0).has("paragraphs")
                ? row.get("data").valueStream().flatMap(BenchmarkFiles::questions)
                : Stream.of(row);
    }

    private static Stream<JsonNode> squad(JsonNode article, JsonNode paragraph) {
        return paragraph.path("qas").valueStream().map(question -> question instanceof ObjectNode fields
                ? fields.put("title", article.path("title").asString("")).put("context",
                        paragraph.path("context").asString(""))
                : question);
    }

    /** Gives the columns that the user has named the names of the benchmark's fields. */
    private Row renamed(Row row) {
        Map<String, JsonNode> values = new LinkedHashMap<>();
        settings.named().forEach((field, column) -> {
            JsonNode value = Columns.value(row.fields(), column);
            if (value.isMissingNode()) { row.required(column); }
            values.put(field, value);
        });
        row.fields().setAll(values);
        return row;
    }

    /** Counts an unusable row, or stops at it. */
    void skip(BadRowException bad) {
        if (!settings.skipBadRows()) { throw bad; }
        skipped.add(bad.problem());
    }

    DataException none(List<String> entries) {
        return new DataException(skipped.isEmpty()
                ? "no questions in " + entries + ": expected at least one row"
                : "no usable questions in " + entries + "; the first: " + skipped.getFirst());
    }

    /** A warning about the skipped rows; empty if there are none. */
    Optional<String> warning() { return new Dataset.Skipped(skipped.size(), skipped).warning(); }

    /** The subject in the name of a row's file, such as {@code college physics}. */
    static String subject(Row row) {
        String name = String.valueOf(row.origin().file().getFileName()).replaceFirst("\\..*$", "");
        return PART.matcher(name).replaceFirst("").replace('_', ' ');
    }
}
