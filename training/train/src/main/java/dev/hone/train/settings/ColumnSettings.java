package dev.hone.train.settings;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.text.data.Columns;
import dev.hone.text.data.DialogueFormat;
import dev.hone.text.data.ReadOptions;

/** How a command that does not train reads data files. The keys and their meanings are those of training. */
@SettingGroup("Columns of the data")
public record ColumnSettings(
        @Setting(doc = "Column with complete texts; empty = detected.")
        String datasetTextField,
        @Setting(doc = "Column with lists of messages; empty = detected.")
        String messagesField,
        @Setting(doc = "Column with prompts; empty = detected.")
        String promptField,
        @Setting(doc = "Column with completions; empty = detected.")
        String completionField,
        @Setting(doc = "Columns by role, such as chosen=better_answer; other columns are detected.")
        Map<String, String> columns,
        @Setting(doc = DataSettings.MEANINGS)
        Map<String, String> meanings,
        @Setting(doc = DataSettings.IGNORED)
        List<String> ignoreColumns,
        @Setting(value = "auto", doc = "Turn markers in a text column: hh (\\n\\nHuman: …), hashes (###Human: …), none,"
                + " or auto to detect them.")
        DialogueFormat dialogueFormat,
        @Setting(value = "false", doc = "Skip and count unusable rows instead of stopping.")
        boolean skipBadRows) {
    public ColumnSettings {
        columns = Map.copyOf(columns);
        DataSettings.requireMapping(columns, Map.of(), meanings)
                .require(Stream.of(datasetTextField, messagesField, promptField).filter(name -> !name.isEmpty())
                        .count() < 2, datasetTextField.isEmpty() ? "messages_field" : "dataset_text_field",
                        datasetTextField.isEmpty() ? messagesField : datasetTextField,
                        "only one of dataset_text_field, messages_field and prompt_field")
                .done();
    }

    /** All columns are detected. */
    public static ColumnSettings defaults() { return ConfigReader.record(ColumnSettings.class, Map.of()); }

    /** Options for rows of any kind. */
    public ReadOptions readOptions() {
        return new ReadOptions(Columns.of(datasetTextField, messagesField, promptField, completionField, columns)
                .withMeanings(meanings).ignoring(ignoreColumns), dialogueFormat, skipBadRows);
    }
}
