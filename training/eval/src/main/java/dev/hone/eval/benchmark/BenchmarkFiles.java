package dev.hone.eval.benchmark;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.file.RowReader;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Reads benchmark files, including formats with several questions per row. */
final class BenchmarkFiles {
    private static final JsonMapper JSON = new JsonMapper();
    private static final int MMLU_CELLS = 6;
    private static final Pattern PART = Pattern.compile("_(test|dev|val|validation|train)$");

    private BenchmarkFiles() {}

    /**
     * A row with the subject from its file name.
     *
     * @param place file and number, for messages
     */
    record Read(JsonNode row, String subject, String place) {}

    static List<Read> read(List<String> inputs) {
        List<Read> rows = new ArrayList<>();
        for (Path file : DataFiles.find(inputs)) {
            String name = file.getFileName().toString().replaceFirst("\\..*$", "");
            String subject = PART.matcher(name).replaceFirst("").replace('_', ' ');
            List<JsonNode> found = withoutHeader(file).orElseGet(() -> rows(file));
            for (int i = 0; i < found.size(); i++) {
                rows.add(new Read(found.get(i), subject, file.getFileName() + ", question " + (i + 1)));
            }
        }
        if (rows.isEmpty()) { throw new DataException("no questions in " + inputs); }
        return rows;
    }

    private static List<JsonNode> rows(Path file) {
        List<JsonNode> rows = new ArrayList<>();
        try (RowReader reader = DataFiles.open(file, false)) {
            for (Optional<Row> row = reader.next(); row.isPresent(); row = reader.next()) {
                expand(row.get().fields(), rows);
            }
        }
        return rows;
    }

    /** Expands nested questions: SQuAD groups them by article, BIG-bench has a list of examples. */
    private static void expand(JsonNode row, List<JsonNode> rows) {
        if (row.path("examples").isArray()) {
            row.get("examples").forEach(rows::add);
        } else if (row.path("paragraphs").isArray()) {
            row.get("paragraphs").forEach(paragraph -> paragraph.path("qas").forEach(question -> rows
                    .add(((ObjectNode) question.deepCopy()).put("context", paragraph.path("context").asString("")))));
        } else if (row.path("data").isArray() && row.path("data").path(0).has("paragraphs")) {
            row.get("data").forEach(article -> expand(article, rows));
        } else {
            rows.add(row);
        }
    }

    /** Reads the original files of MMLU, which have no header: question, four choices and a letter per line. */
    private static Optional<List<JsonNode>> withoutHeader(Path file) {
        if (!file.toString().toLowerCase(Locale.ROOT).endsWith(".csv")) { return Optional.empty(); }
        List<List<String>> records = records(file);
        boolean mmlu = !records.isEmpty() && records.stream()
                .allMatch(cells -> cells.size() == MMLU_CELLS && cells.getLast().strip().matches("[A-D]"));
        return mmlu ? Optional.of(records.stream().<JsonNode>map(cells -> {
            ObjectNode row = JSON.createObjectNode().put("question", cells.getFirst()).put("answer",
                    cells.getLast().strip());
            cells.subList(1, MMLU_CELLS - 1).forEach(row.putArray("choices")::add);
            return row;
        }).toList()) : Optional.empty();
    }

    /** Parses CSV cells; quotes inside quoted cells are doubled. */
    private static List<List<String>> records(Path file) {
        String text;
        try {
            text = Files.readString(file);
        } catch (IOException unreadable) { // the regular reader reports the problem
            return List.of();
        }
        List<List<String>> records = new ArrayList<>();
        List<String> cells = new ArrayList<>();
        StringBuilder cell = new StringBuilder();
        boolean quoted = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"') {
                boolean doubled = quoted && i + 1 < text.length() && text.charAt(i + 1) == '"';
                if (doubled) {
                    cell.append(text.charAt(i++));
                } else {
                    quoted = !quoted;
                }
            } else if (!quoted && (c == ',' || c == '\n')) {
                cells.add(cell.toString());
                cell.setLength(0);
                if (c == '\n') {
                    records.add(cells);
                    cells = new ArrayList<>();
                }
            } else if (quoted || c != '\r') { cell.append(c); }
        }
        if (!cells.isEmpty() || !cell.isEmpty()) {
            cells.add(cell.toString());
            records.add(cells);
        }
        return records;
    }
}
