package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.DataException;

/** Formats that are not supported, each with a way to export the data. */
enum OtherFormat {
    /** Before {@link #ARCHIVE}, since these are zip archives, too. */
    WORKBOOK("xlsb|xls|ods|numbers", "a spreadsheet", "PK\3\4.{26}(\\[Content_Types]|_rels/|xl/|docProps/)",
            "save it as .xlsx, or the sheet with the rows as CSV (in Excel: Save As, \"CSV UTF-8\")"),
    /** Includes the files of {@code save_to_disk} in Hugging Face Datasets. */
    ARROW("arrow|feather|ipc", "an Arrow file", "ARROW1|FEA1|\u00ff\u00ff\u00ff\u00ff.\\x00\\x00",
            "write its rows as JSON Lines: load_from_disk(\"FOLDER\").to_json(\"rows.jsonl\") with Hugging Face Datasets,"
                    + " for each split of a DatasetDict"),
    /** Includes the files of {@code torch.save}. */
    PICKLE("pkl|pickle|pt|pth|npy|npz", "a file of serialized Python objects",
            "\u0080[\2-\5][c}(\\].\u0095]|\u0093NUMPY",
            "write its rows as JSON Lines in Python: json.dumps(row) for each, or DataFrame.to_json(\"rows.jsonl\","
                    + " orient=\"records\", lines=True)"),
    DATABASE("sqlite|sqlite3|db|duckdb|mdb|accdb|sql", "a database", "SQLite format 3|.{8}DUCK",
            "export the table with the rows: sqlite3 -json FILE \"SELECT * FROM rows\" > rows.json, or COPY rows TO"
                    + " 'rows.parquet' in DuckDB"),
    DOCUMENT("docx?|odt|rtf|pdf|epub|html?", "a document", "%PDF|\\{\\\\rtf|(?i:<!doctype html|<html)",
            "save its text as .txt, one text per line"),
    ARCHIVE("zip|tar|tgz|7z|rar|bz2|xz|lz4|br", "an archive",
            "PK\3\4|BZh[1-9]1AY|\u00fd7zXZ|7z\u00bc\u00af|Rar!|\4\"M\u0018",
            "unpack it and name the files in it; .gz and .zst are read as they are"),
    /** Old Excel files and others of that time. */
    OFFICE("ppt|pptx|msg", "an office document", "\u00d0\u00cf\u0011\u00e0",
            "save the rows as CSV (in Excel: Save As, \"CSV UTF-8\")"),
    TABLE("avro|orc|h5|hdf5|rds|rdata|rda|sav|dta|sas7bdat|tfrecord|lance|msgpack",
            "a table in another program's format", "Obj\1|ORC|\u0089HDF|RDX[23]|RDA[23]",
            "convert it to Parquet, CSV or JSON Lines with the program that wrote it"),
    /** Its zero bytes are valid UTF-8. */
    WIDE("utf16", "UTF-16 text without a byte-order mark", "([^\\x00]\\x00){2}|(\\x00[^\\x00]){2}",
            "add (encoding=utf-16le) or (encoding=utf-16be) to its name, or save it as UTF-8"),
    MARKUP("xml|ya?ml|toml", "markup", "<\\?xml", "write its rows as JSON Lines, one JSON object per line");

    /** The number of bytes needed to detect a format. */
    static final int LONGEST = 64;

    private final Pattern endings;
    private final Pattern signature;
    private final String description;
    private final String advice;

    OtherFormat(String endings, String description, String signature, String advice) {
        this.endings = Pattern.compile(".*\\.(" + endings + ")");
        this.signature = Pattern.compile(signature, Pattern.DOTALL);
        this.description = description;
        this.advice = advice;
    }

    /** Advice for a file whose ending is known. */
    static Optional<String> advice(Path file) {
        String name = file.getFileName().toString().toLowerCase(Locale.ROOT);
        return Arrays.stream(values()).filter(format -> format.endings.matcher(name).matches()).findFirst()
                .map(format -> "it is " + format.description + "; " + format.advice);
    }

    /** Refuses a file if its first bytes are those of another format. */
    static void refuse(Path file, String first) {
        Arrays.stream(values()).filter(format -> format.signature.matcher(first).lookingAt()).findFirst()
                .ifPresent(format -> {
                    throw new DataException(file + " is " + format.description + " despite its name: " + format.advice);
                });
    }
}
