package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.DataException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;

/** Finds the files of a dataset by name, folder or glob, and opens them. */
public final class DataFiles {
    private static final Pattern GLOB = Pattern.compile("[*?\\[{]");
    /** The kind of a file and its compression. */
    private static final Pattern NAME = Pattern
            .compile("(?:.*\\.)?(?:(parquet)|(jsonl|ndjson|json|csv|tsv|txt)(?:\\.(gz|zst))?)", Pattern.DOTALL);
    private static final Pattern TABLE = Pattern.compile("(?is).*\\.(csv|tsv|txt)(\\.(gz|zst))?");
    private static final String KNOWN = ".jsonl, .ndjson, .json, .csv, .tsv, .txt (each also as .gz or .zst) and .parquet";

    /** Metadata next to the data files: Hugging Face Datasets, Kaggle, Frictionless and ML Commons. */
    private static final Set<String> NOTES = Set.of("dataset_infos.json", "dataset_info.json", "dataset_dict.json",
            "state.json", "dataset-metadata.json", "datapackage.json", "croissant.json");

    private DataFiles() {}

    /**
     * The data files in some inputs: files, folders (all data files below them except hidden ones) and globs such as
     * {@code data/train-*.parquet}. They are sorted by name within each input, without duplicates.
     *
     * @throws DataException if an input matches no file, or a file of an unknown type
     */
    public static List<Path> find(List<String> inputs) {
        if (inputs.isEmpty()) { throw new DataException("no data given: expected a file, a folder or a glob"); }
        return inputs.stream().flatMap(input -> find(input).stream()).distinct().toList();
    }

    private static List<Path> find(String input) {
        Path path = path(input);
        if (Files.isDirectory(path)) { return below(path); }
        List<Path> files = List.of(path);
        if (!Files.isRegularFile(path)) {
            if (!GLOB.matcher(input).find()) {
                throw new DataException("data " + input + " does not exist: expected a file, a folder or a glob (looked"
                        + " in " + Path.of("").toAbsolutePath() + ")");
            }
            PathMatcher matcher = path.getFileSystem().getPathMatcher("glob:" + path.toString().replace("\\", "\\\\"));
            files = below(withoutGlob(path), matcher::matches);
            if (files.isEmpty()) {
                throw new DataException("no file matches " + input + ": check the pattern and the working folder "
                        + Path.of("").toAbsolutePath());
            }
        }
        files.stream().filter(file -> !isTokens(file.toString())).forEach(DataFiles::name);
        return files;
    }

    /** The data files below a folder, sorted, without hidden files, .txt files and metadata. */
    static List<Path> below(Path folder) {
        List<Path> all = below(folder, file -> !isHidden(folder.relativize(file)));
        List<Path> files = all.stream().filter(file -> {
            Matcher name = matched(file);
            return name.matches() && !"txt".equals(name.group(2)) && !NOTES.contains(file.getFileName().toString());
        }).toList();
        if (files.isEmpty()) {
            throw new DataException("folder " + folder + " has no data file: expected files ending in " + KNOWN
                    + all.stream().flatMap(file -> OtherFormat.advice(file).stream()
                            .map(advice -> "; of " + folder.relativize(file) + ": " + advice)).findFirst()
                            .orElse("; .txt files are read if you name them"));
        }
        return files;
    }

    private static Path path(String input) {
        try {
            return FileSystems.getDefault().getPath(input);
        } catch (InvalidPathException e) {
            throw new DataException("data " + input + " is not a path: " + e.getReason(), e);
        }
    }

    private static Path withoutGlob(Path pattern) {
        Path folder = pattern.isAbsolute() ? pattern.getRoot() : Path.of("");
        for (Path part : pattern) {
            if (GLOB.matcher(part.toString()).find()) { return folder; }
            folder = folder.resolve(part);
        }
        return folder;
    }

    private static List<Path> below(Path folder, Predicate<Path> wanted) {
        if (!Files.isDirectory(folder)) { return List.of(); }
        try (Stream<Path> all = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
            return all.filter(Files::isRegularFile).filter(wanted).sorted().toList();
        } catch (IOException | UncheckedIOException e) {
            throw new DataException("folder " + folder + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static boolean isHidden(Path relative) {
        return StreamSupport.stream(relative.spliterator(), false).anyMatch(part -> part.toString().startsWith("."));
    }

    private static Matcher matched(Path file) {
        return NAME.matcher(file.getFileName().toString().toLowerCase(Locale.ROOT));
    }

    private static Matcher name(Path file) {
        Matcher name = matched(file);
        if (!name.matches()) {
            throw new DataException(file + " is not a supported type of data file: expected a name ending in " + KNOWN
                    + "; " + OtherFormat.advice(file).orElse("rename or convert it"));
        }
        return name;
    }

    /**
     * Opens a file for reading its rows. If the ending of its name does not fit its content, the content counts.
     *
     * @param ranked whether lines of a .tsv file without a header are ranked lists
     */
    public static RowReader open(Path file, boolean ranked) {
        if (isTokens(file.toString())) {
            throw new DataException(
                    file + " is named like a binidx file with tokens, which only hone sft reads: expected"
                            + " a name ending in " + KNOWN);
        }
        Matcher name = name(file);
        if (name.group(1) != null) { return new ParquetRows(file); }
        String kind = name.group(2);
        TextFile text = new TextFile(file, String.valueOf(name.group(3)));
        if (text.isParquet()) { return new ParquetRows(file); }
        String head = text.head();
        JsonForm form = JsonForm.of(head, switch (kind) {
            case "json" -> JsonForm.DOCUMENT;
            case "jsonl", "ndjson" -> JsonForm.LINES;
            default -> JsonForm.NONE;
        });
        if (form == JsonForm.DOCUMENT) { return document(text); }
        Lines lines = new Lines(file, text.open());
        if (form == JsonForm.LINES) { return LineRows.objects(file, lines); }
        // A table in a text file is separated by tabs if it comes from a spreadsheet.
        char separator = kind.equals("csv") ? ',' : '\t';
        List<String> first = head.lines().limit(TableForm.LOOK).toList();
        if (kind.equals("txt") && !TableForm.isTable(first)) { return LineRows.texts(file, lines); }
        return ranked && kind.equals("tsv") && !TableForm.hasHeader(first)
                ? LineRows.rankings(file, lines)
                : new CsvRows(file, lines, separator);
    }

    /** Whether a name is that of a binidx file, which has tokens instead of rows. */
    public static boolean isTokens(String name) { return name.endsWith(".bin") || name.endsWith(".idx"); }

    /** The whole text of a file, with its line breaks. */
    public static String text(Path file) {
        try (InputStream in = new TextFile(file, String.valueOf(name(file).group(3))).open()) {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(in.readAllBytes())).toString();
        } catch (CharacterCodingException other) {
            throw new DataException(file + " is not UTF-8 text: convert it, or remove the other bytes with iconv -c -f"
                    + " UTF-8 -t UTF-8", other);
        } catch (IOException e) {
            throw RowReader.unreadable(file, e);
        }
    }

    /** Whether the name of a file is that of a table, whose cells are all text. */
    public static boolean isTable(Path file) {
        return file.getFileName() != null && TABLE.matcher(file.getFileName().toString()).matches();
    }

    /**
     * Opens a table that has no header, if its first row has the expected cells. A title can stand above the rows, and
     * empty columns or row numbers before the cells.
     *
     * @param columns names of the cells
     * @param isRow whether cells are a row of such a table
     * @return empty for a table with a header and for other files
     */
    public static Optional<RowReader> openWithoutHeader(Path file, List<String> columns,
            Predicate<List<String>> isRow) {
        if (!isTable(file)) { return Optional.empty(); }
        TextFile text = new TextFile(file, String.valueOf(name(file).group(3)));
        if (text.isParquet()) { return Optional.empty(); }
        return HeaderlessTable.of(text.head().lines().toList(), columns, isRow)
                .map(table -> new CsvRows(file, new Lines(file, text.open()), table));
    }

    private static RowReader document(TextFile text) {
        Path file = text.file();
        JsonLayout layout;
        try (JsonParser parser = text.json()) {
            layout = JsonLayout.of(parser);
        } catch (JacksonException e) {
            layout = JsonLayout.rows(); // JsonRows reports the error with its line
        }
        return layout.kind() == JsonLayout.Kind.COLUMNS
                ? JsonColumns.open(file, text::json)
                : new JsonRows(file, text.json(), layout);
    }
}
