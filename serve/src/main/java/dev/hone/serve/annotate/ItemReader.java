package dev.hone.serve.annotate;

import module java.base;
import dev.hone.serve.Json;
import dev.hone.text.Message;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Passage;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.SchemaDetector;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Reads records from data files. Existing labels are ignored, and rows with the same prompt become one record. */
final class ItemReader {
    private static final List<DataKind> KINDS = List.of(DataKind.RANKED, DataKind.JUDGED, DataKind.DEMONSTRATIONS);
    private static final List<String> LISTS = List.of("responses", "completions", "answers");

    private ItemReader() {}

    /** @throws dev.hone.text.DataException for files that cannot be read */
    static List<Item> read(List<String> files) {
        List<DataKind> found = SchemaDetector.kinds(files, ReadOptions.defaults());
        List<Item> items = read(files, KINDS.stream().filter(found::contains).findFirst().orElse(DataKind.PROMPTS));
        return items.isEmpty() ? read(files, DataKind.PROMPTS) : items; // plain texts are prompts here
    }

    private static List<Item> read(List<String> files, DataKind kind) {
        Map<List<Message>, Set<String>> records = new LinkedHashMap<>();
        for (Sample sample : Dataset.read(files, ReadOptions.defaults().withKind(kind)).samples()) {
            Set<String> answers = records.computeIfAbsent(prompt(sample), _ -> new LinkedHashSet<>());
            sample.answers().stream().map(Passage::text).filter(text -> !text.isBlank()).forEach(answers::add);
            if (kind == DataKind.PROMPTS) { answers.addAll(unlabelled(sample)); }
        }
        return records.entrySet().stream().filter(record -> !record.getKey().isEmpty())
                .map(record -> Item.of(record.getKey(), List.copyOf(record.getValue()), "")).toList();
    }

    private static List<Message> prompt(Sample sample) {
        return sample.prompt() instanceof Passage.Plain(String text)
                ? text.isBlank() ? List.of() : List.of(Message.user(text))
                : sample.prompt().messages();
    }

    /** Answers in a separate column of the prompt's row, which have no order or scores yet. */
    private static List<String> unlabelled(Sample sample) {
        return LISTS.stream().filter(sample.fields()::containsKey).findFirst().map(column -> {
            try {
                return Json.MAPPER.readTree(sample.fields().get(column)).valueStream().filter(JsonNode::isString)
                        .map(JsonNode::stringValue).filter(text -> !text.isBlank()).toList();
            } catch (JacksonException text) {
                return List.<String>of();
            }
        }).orElse(List.of());
    }
}
