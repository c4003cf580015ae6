package dev.hone.text.data;

import module java.base;
import dev.hone.text.data.file.ColumnNames;

/**
 * Options for reading the rows of a dataset.
 *
 * @param columns columns that the user has named
 * @param dialogueFormat turn markers inside texts; {@link DialogueFormat#NONE} does not split texts
 * @param skipBadRows whether to skip and count unusable rows instead of throwing an exception
 * @param kind required kind of data
 * @param fields columns to keep as text in the samples; prompts keep all
 * @param characters maximum amount of text to keep. If there is more, an even selection of the samples is kept; all
 *         rows are still read
 * @param images how to read the images of the rows
 */
public record ReadOptions(Columns columns, DialogueFormat dialogueFormat, boolean skipBadRows, DataKind kind,
        List<String> fields, long characters, ImageOptions images) {
    public ReadOptions { fields = List.copyOf(fields); }

    public ReadOptions(Columns columns, DialogueFormat dialogueFormat, boolean skipBadRows, DataKind kind) {
        this(columns, dialogueFormat, skipBadRows, kind, List.of(), Long.MAX_VALUE, ImageOptions.NONE);
    }

    /** Demonstrations. */
    public ReadOptions(Columns columns, DialogueFormat dialogueFormat, boolean skipBadRows) {
        this(columns, dialogueFormat, skipBadRows, DataKind.DEMONSTRATIONS);
    }

    /** Detects all columns, does not split texts, and throws an exception at the first unusable row. */
    public static ReadOptions defaults() { return new ReadOptions(Columns.detected(), DialogueFormat.NONE, false); }

    /** Whether a column must get no role: the user has ignored it, or uses it to weight or describe demonstrations. */
    public boolean hides(String column) {
        return Stream.concat(columns.ignored().stream(), fields.stream().filter(_ -> kind == DataKind.DEMONSTRATIONS))
                .anyMatch(name -> ColumnNames.normal(name).equals(ColumnNames.normal(column)))
                && !columns.names().contains(column);
    }

    public ReadOptions withColumns(Columns chosen) {
        return new ReadOptions(chosen, dialogueFormat, skipBadRows, kind, fields, characters, images);
    }

    public ReadOptions withDialogueFormat(DialogueFormat chosen) {
        return new ReadOptions(columns, chosen, skipBadRows, kind, fields, characters, images);
    }

    public ReadOptions withKind(DataKind chosen) {
        return new ReadOptions(columns, dialogueFormat, skipBadRows, chosen, fields, characters, images);
    }

    public ReadOptions withFields(List<String> kept) {
        return new ReadOptions(columns, dialogueFormat, skipBadRows, kind, kept, characters, images);
    }

    public ReadOptions withImages(ImageOptions chosen) {
        return new ReadOptions(columns, dialogueFormat, skipBadRows, kind, fields, characters, chosen);
    }

    /** For inspecting data of any size. */
    public ReadOptions withCharacters(long most) {
        return new ReadOptions(columns, dialogueFormat, skipBadRows, kind, fields, most, images);
    }
}
