package dev.hone.serve.annotate;

import module java.base;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.annotation.Item;
import dev.hone.text.data.ImageOptions;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.train.data.AnyData;
import dev.hone.train.settings.ColumnSettings;

/** Reads records from data files. Existing labels are ignored, and rows with the same prompt become one record. */
final class ItemReader {
    private ItemReader() {}

    /**
     * @param variables receives the prompts whose rows set variables of the chat template, with these variables
     * @throws DataException for files that cannot be read
     */
    static List<Item> read(List<String> files, ColumnSettings columns,
            BiConsumer<List<Message>, Map<String, Object>> variables, Consumer<String> notes) {
        Map<List<Message>, Set<String>> records = new LinkedHashMap<>();
        for (Sample row : AnyData.read("data", files, columns.readOptions().withImages(ImageOptions.ANY), notes)) {
            Sample sample = AnswerSet.withPrompt(row);
            if (sample.prompt() instanceof Passage.Dialogue dialogue && !dialogue.variables().isEmpty()) {
                variables.accept(prompt(sample), dialogue.variables());
            }
            Set<String> answers = records.computeIfAbsent(prompt(sample), _ -> new LinkedHashSet<>());
            sample.answers().stream().map(Passage::text).filter(text -> !text.isBlank()).forEach(answers::add);
        }
        return records.entrySet().stream()
                .map(record -> Item.of(record.getKey(), List.copyOf(record.getValue()), "")).toList();
    }

    private static List<Message> prompt(Sample sample) {
        return sample.prompt() instanceof Passage.Plain(String text)
                ? List.of(Message.user(text))
                : sample.prompt().messages();
    }
}
