package dev.hone.reward.judge.label;

import module java.base;
import java.util.List;
import dev.hone.text.RowTexts;
import dev.hone.text.data.Columns;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.template.TemplateVariables;

/** The columns that a row with newly rated answers inherits from the row of its prompt. */
public final class FurtherColumns {
    /** {@code hone generate} and {@code hone label} describe an answer with these columns. */
    private static final Set<String> OF_ANSWER = Set.of("row", "sample", "stop", "token_count", "token_ids", "logprobs",
            "policy_logprobs", "completion", "responses", "score", "scores", "labelled_by", Columns.INHERITED);

    private FurtherColumns() {}

    /** The further columns with their JSON types, and the prompt's tools and template variables. */
    public static Map<String, Object> of(Sample sample) {
        Map<String, Object> columns = new TreeMap<>();
        sample.fields().forEach((name, text) -> {
            if (Columns.belongsToPair(name) || OF_ANSWER.contains(name)) { return; }
            columns.put(name, RowTexts.isJson(sample.fields(), name) ? JsonText.MAPPER.readTree(text) : text);
        });
        columns.putAll(of(sample.prompt()));
        return columns;
    }

    /** Adds the columns to a row with new answers, and lists them, so that a training does not take them as judgements. */
    public static void addTo(Map<String, Object> row, Map<String, Object> columns) {
        List<String> added = columns.keySet().stream().filter(name -> !row.containsKey(name))
                .filter(name -> !name.equals("tools") && !name.equals(TemplateVariables.NAME)).toList();
        columns.forEach(row::putIfAbsent);
        if (!added.isEmpty()) { row.put(Columns.INHERITED, added); }
    }

    /** The tools and the template variables of a prompt. */
    static Map<String, Object> of(Passage asked) {
        Map<String, Object> columns = new TreeMap<>();
        if (asked instanceof Passage.Dialogue prompt) {
            if (!prompt.tools().isEmpty()) { columns.put("tools", prompt.tools()); }
            if (!prompt.variables().isEmpty()) { columns.put(TemplateVariables.NAME, prompt.variables()); }
        }
        return columns;
    }
}
