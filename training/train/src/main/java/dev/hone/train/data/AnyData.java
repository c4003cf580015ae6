package dev.hone.train.data;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.Notice;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ReadMode;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.train.settings.ColumnSettings;
import dev.hone.train.settings.DataPart;

/** Reads data of any kind with the settings of training, for commands that do not train on it. */
public final class AnyData {
    private AnyData() {}

    /**
     * The samples of some files, each with all answers and fields of its row.
     *
     * @param key the setting with the entries, for messages
     * @param entries files, folders and globs, which can have options such as {@code (size=100)}
     * @param notes receives warnings and the number of skipped rows
     */
    public static List<Sample> read(String key, List<String> entries, ColumnSettings columns, Consumer<String> notes) {
        return read(key, entries, columns.readOptions(), notes);
    }

    /** As {@link #read(String, List, ColumnSettings, Consumer)}, with any options. */
    public static List<Sample> read(String key, List<String> entries, ReadOptions options, Consumer<String> notes) {
        List<DataPart> parts = DataPart.all(key, entries);
        new Checks().require(parts.stream().noneMatch(DataPart::isStream), key, entries, "rows",
                "Only hone sft reads binidx files and streams.").done();
        List<String> inputs = parts.stream().map(DataPart::input).toList();
        DataFolder.notes(inputs).forEach(notes);
        Dataset read = DatasetReader.read(DataFolder.forTraining(inputs), options, ReadMode.ANY_KIND);
        read.mapping().warnings().forEach(warning -> Notice.warning("data", warning).sendTo(notes));
        read.skipped().warning().ifPresent(warning -> Notice.warning("rows_skipped", warning).sendTo(notes));
        return read.part(Mixture.heldOut(parts, read.samples())).samples();
    }
}
