package dev.hone.reward.metric;

import module java.base;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.TryParse;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.text.data.ExpectedAnswer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A row of ToTTo: a table with highlighted cells, and reference texts.
 *
 * @param values everything that a text may use: cells, titles and the text of the section
 * @param chosen values that the text should use: the highlighted cells and the titles
 * @param references at least three; ToTTo's evaluation adds the text {@code <null>} if there are fewer
 */
public record TableRow(List<String> values, List<String> chosen, List<String> references) {
    private static final JsonMapper JSON = new JsonMapper();
    private static final int REFERENCES = 3;

    /** PARENT as a reward for rows of ToTTo. */
    @SettingGroup("parent")
    public record Reward(
            @Setting(value = "sentence_annotations", doc = "Column with the references, in ToTTo format or as"
                    + " texts.")
            String fact) implements RewardFunction {
        @Override public Score score(RewardInput input) {
            try {
                TableRow row = read(input.facts(), fact);
                return Score.of(Parent.best(input.answer(), row.references(), row.values(), row.chosen(),
                        Double.NaN).f());
            } catch (IllegalArgumentException unreadable) {
                return Score.unusable(String.valueOf(unreadable.getMessage()));
            }
        }
    }

    /**
     * Reads a row from its columns, in which lists and objects are JSON.
     *
     * @throws IllegalArgumentException if a column is missing or has another format
     */
    static TableRow read(Map<String, String> columns, String references) {
        JsonNode table = json(columns, "table");
        JsonNode chosen = json(columns, "highlighted_cells");
        List<String> titles = Stream.of("table_page_title", "table_section_title").map(name -> text(columns, name))
                .filter(title -> !title.isEmpty()).toList();
        List<String> values = new ArrayList<>();
        table.forEach(row -> row.forEach(cell -> values.add(value(cell))));
        values.addAll(titles);
        values.add(text(columns, "table_section_text"));
        List<String> wanted = new ArrayList<>();
        for (JsonNode place : chosen) {
            JsonNode cell = table.path(place.path(0).asInt(-1)).path(place.path(1).asInt(-1));
            if (cell.isMissingNode()) {
                throw new IllegalArgumentException("highlighted_cells names a cell that the table does not have");
            }
            wanted.add(value(cell));
        }
        wanted.addAll(titles);
        return new TableRow(filled(values), filled(wanted), references(columns, references));
    }

    private static List<String> filled(List<String> values) {
        return values.stream().filter(value -> !value.isEmpty()).toList();
    }

    private static List<String> references(Map<String, String> columns, String name) {
        String given = Optional.ofNullable(columns.get(name))
                .orElseThrow(() -> new IllegalArgumentException("the row has no " + name + " to compare with"));
        List<String> texts = new ArrayList<>(given.contains("\"final_sentence\"")
                ? json(columns, name).valueStream().map(each -> each.path("final_sentence").asString("")).toList()
                : ExpectedAnswer.texts(given));
        while (texts.size() < REFERENCES) { texts.add("<null>"); }
        return List.copyOf(texts);
    }

    private static String value(JsonNode cell) {
        return (cell.isObject() ? cell.path("value") : cell).asString("").replace('|', '-').strip();
    }

    private static String text(Map<String, String> columns, String name) {
        return columns.getOrDefault(name, "").replace('|', '-').strip();
    }

    private static JsonNode json(Map<String, String> columns, String name) {
        return TryParse.json(JSON, columns.getOrDefault(name, "")).filter(JsonNode::isArray)
                .orElseThrow(() -> new IllegalArgumentException(
                        "the row has no list " + name + ", which the ToTTo format requires"));
    }
}
