package dev.hone.text.data.file;

import module java.base;
import dev.hone.config.Described;
import dev.hone.config.io.TryParse;
import dev.hone.text.DataException;
import dev.hone.text.annotation.AnnotationFolder;

/** Finds the files of a dataset by name, folder or glob, and opens them. */
public final class DataFiles {
    private static final Pattern GLOB = Pattern.compile("[*?\\[{]");
    /** The kind of a file and its compression. */
    private static final Pattern NAME = Pattern
            .compile("(?:.*\\.)?(?:(parquet)|(jsonl|ndjson|json|csv|tsv|txt)(?:\\.(gz|zst))?)", Pattern.DOTALL);
    private static final Pattern TABLE = Pattern.compile("(?is).*\\.(csv|tsv|txt)(\\.(gz|zst))?");
    private static final String KNOWN = ".jsonl, .ndjson, .json, .csv, .tsv, .txt (each also as .gz or .zst), .xlsx and .parquet";

    /** Metadata next to the data files: Hugging Face Datasets, Kaggle, Frictionless and ML Commons. */
    private static final Set<String> NOTES = Set.of("dataset_infos.json", "dataset_info.json", "dataset_dict.json",
            "state.json", "dataset-metadata.json", "datapackage.json", "croissant.json");

    private static final String ENCODING = "encoding";

    private DataFiles() {}

    /**
     * The data files in some inputs: files, folders (all data files below them except hidden ones) and globs such as
     * {@code data/train-*.parquet}. They are sorted by name within each input, without duplicates.
     *
     * <p>An input can name the encoding of its text files: {@code faq.csv(encoding=gbk)}. Their paths then end in this
     * option too, which {@link #open(Path, boolean)} reads and {@link #onDisk} removes.
     *
     * @throws DataException if an input matches no file, or a file of an unknown type
     */
    public static List<Path> find(List<String> inputs) {
        if (inputs.isEmpty()) { throw new DataException("no data given: expected a file, a folder or a glob"); }
        return inputs.stream().flatMap(input -> find(input).stream()).distinct().toList();
    }

    private static List<Path> find(String input) {
        List<Path> files = files(withoutEncoding(input));
        if (encoding(input).isEmpty()) { return files; }
        if (files.stream().noneMatch(DataFiles::isText)) {
            throw new DataException("data " + input + " has no text file, so it needs no encoding: remove this option");
        }
        return files.stream().map(file -> withEncodingOf(input, file)).toList();
    }

    private static boolean isText(Path file) {
        Matcher name = matched(file);
        return name.matches() && name.group(2) != null;
    }

    /** The file, folder or glob of an input. */
    static String withoutEncoding(String input) {
        Described given = Described.of(input);
        return given.options().keySet().equals(Set.of(ENCODING)) ? given.name() : input;
    }

    private static Optional<Charset> encoding(String input) {
        return withoutEncoding(input).equals(input)
                ? Optional.empty()
                : Optional.of(TextFile.charset(Described.of(input).options().getOrDefault(ENCODING, ""), input));
    }

    /** A file of an input, with the encoding that the input names. */
    static Path withEncodingOf(String input, Path file) {
        return encoding(input).filter(_ -> isText(file))
                .map(charset -> file.resolveSibling(withEncoding(String.valueOf(file.getFileName()), charset.name())))
                .orElse(file);
    }

    /** The input for {@link #find} that names the encoding of a file, a folder or a glob.  It can be empty. */
    public static String withEncoding(String input, String encoding) {
        return encoding.isEmpty() ? input : new Described(input, Map.of(ENCODING, encoding)).toString();
    }

    /** @param found a result of {@link #find} */
    private static TextFile textFile(Path found) {
        Path file = onDisk(found);
        return new TextFile(file, String.valueOf(name(file).group(3)), encoding(found.toString()));
    }

    private static List<Path> files(String input) {
        if (isFolder(input)) { return below(Path.of(input)); }
        if (!AnnotationFolder.part(input).isEmpty()) {
            List<Path> whole = TryParse.path(AnnotationFolder.withoutPart(input)).filter(Files::exists)
                    .map(path -> Files.isDirectory(path) ? below(path) : List.of(path)).orElse(List.of());
            if (!whole.isEmpty() && whole.stream().allMatch(FeedbackRows::isNamed)) {
                return whole.stream().map(file -> Path.of(file + AnnotationFolder.part(input))).toList();
            }
        }
        List<Path> files = TryParse.path(input).filter(path -> Files.isRegularFile(onDisk(path))).stream().toList();
        if (files.isEmpty()) {
            Matcher glob = GLOB.matcher(input);
            if (!glob.find()) {
                throw new DataException("data " + input
                        + (TryParse.path(input).isEmpty() ? " is not a path" : " does not exist")
                        + ": expected a file, a folder or a glob (looked in " + Path.of("").toAbsolutePath() + ")");
            }
            files = matching(input.replace(File.separatorChar, '/'), glob.start());
            if (files.isEmpty()) {
                throw new DataException("no file matches " + input + ": check the pattern and the working folder "
                        + Path.of("").toAbsolutePath());
            }
        }
        files.stream().filter(file -> !isTokens(file.toString()) && !Workbook.isNamed(file)).forEach(DataFiles::name);
        return files;
    }

    /** The sorted data files below a folder, without hidden files, .txt files and metadata; or else its workbooks. */
    static List<Path> below(Path folder) {
        AnnotationFolder annotated = new AnnotationFolder(folder);
        if (annotated.isAnnotated()) {
            return List.of(annotated.rows().orElseThrow(() -> new DataException("the annotations in " + folder
                    + " give no rows yet; ties, skipped records and truncated winners give none. Rate more answers"
                    + " with hone annotate --out " + folder)));
        }
        List<Path> all = below(folder, file -> !isHidden(folder.relativize(file))
                && !FeedbackRows.isBeside(file, folder) && !isBesideAnnotatedRows(file, folder));
        List<Path> files = all.stream().filter(file -> {
            Matcher name = matched(file);
            return name.matches() && !"txt".equals(name.group(2)) && !NOTES.contains(file.getFileName().toString());
        }).toList();
        if (files.isEmpty()) { files = all.stream().filter(Workbook::isNamed).toList(); }
        if (files.isEmpty()) {
            throw new DataException("folder " + folder + " has no data file: expected files ending in " + KNOWN
                    + all.stream().flatMap(file -> OtherFormat.advice(file).stream()
                            .map(advice -> "; of " + folder.relativize(file) + ": " + advice)).findFirst()
                            .orElse("; .txt files are read if you name them"));
        }
        return files;
    }

    /** A folder of {@code hone annotate} stands for its rows. Its logs, further exports and runs are no data. */
    private static boolean isBesideAnnotatedRows(Path file, Path root) {
        return Stream.iterate(file.getParent(), Objects::nonNull, Path::getParent)
                .takeWhile(folder -> folder.startsWith(root)).map(AnnotationFolder::new)
                .anyMatch(folder -> folder.isAnnotated() && !folder.rows().equals(Optional.of(file)));
    }

    static boolean isFolder(String input) { return TryParse.path(input).filter(Files::isDirectory).isPresent(); }

    /** The file that holds a result of {@link #find}. For the sheet {@code faq.xlsx#Prices}, this is the workbook. */
    public static Path onDisk(Path found) {
        String name = String.valueOf(found.getFileName());
        if (FeedbackRows.isNamed(found)) { return Path.of(AnnotationFolder.withoutPart(found.toString())); }
        return withoutEncoding(name).equals(name) ? Workbook.file(found) : found.resolveSibling(withoutEncoding(name));
    }

    private static List<Path> matching(String glob, int firstWildcard) {
        int start = glob.lastIndexOf('/', firstWildcard) + 1;
        try {
            Path folder = Path.of(glob.substring(0, start));
            PathMatcher matcher = folder.getFileSystem()
                    .getPathMatcher("glob:" + glob.substring(start).replace("\\", "\\\\"));
            return below(folder, file -> matcher.matches(folder.relativize(file)));
        } catch (InvalidPathException | PatternSyntaxException e) {
            throw new DataException(
                    "data " + glob + " is neither a file nor a valid glob: check its name and its brackets", e);
        }
    }

    private static List<Path> below(Path folder, Predicate<Path> wanted) {
        if (!Files.isDirectory(folder)) { return List.of(); }
        try (Stream<Path> all = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
            // Excel keeps a lock file ~$NAME beside an open workbook.
            return all.filter(Files::isRegularFile).filter(file -> !file.getFileName().toString().startsWith("~$"))
                    .filter(wanted).sorted().toList();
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
        return open(file, ranked, FeedbackForm.DEMONSTRATIONS);
    }

    /** Like {@link #open(Path, boolean)}, with the rows that the folder of a recorder yields. */
    public static RowReader open(Path file, boolean ranked, FeedbackForm form) {
        if (FeedbackRows.isNamed(file)) { return FeedbackRows.open(file, form); }
        if (isTokens(file.toString())) {
            throw new DataException(
                    file + " is named like a binidx file with tokens, which only hone sft reads: expected"
                            + " a name ending in " + KNOWN);
        }
        if (Workbook.isNamed(file)) { return Workbook.open(file); }
        Matcher name = name(onDisk(file));
        if (name.group(1) != null) { return new ParquetRows(file); }
        return open(textFile(file), name.group(2), ranked);
    }

    /** @param kind the ending of the name */
    private static RowReader open(TextFile text, String kind, boolean ranked) {
        Path file = text.file();
        if (text.isParquet()) { return new ParquetRows(file); }
        String head = text.head();
        JsonLayout.Form form = JsonLayout.form(head, switch (kind) {
            case "json" -> JsonLayout.Form.DOCUMENT;
            case "jsonl", "ndjson" -> JsonLayout.Form.LINES;
            default -> JsonLayout.Form.NONE;
        });
        if (form == JsonLayout.Form.DOCUMENT) { return JsonLayout.open(text); }
        if (form == JsonLayout.Form.LINES) { return LineRows.objects(text); }
        if (kind.equals("txt") && !TableForm.isTable(head)) { return LineRows.texts(text); }
        if (ranked && kind.equals("tsv") && !TableForm.hasHeader(head)) { return LineRows.rankings(text); }
        // A table in a text file is separated by tabs if it comes from a spreadsheet.
        return CsvRows.open(text, head, kind.equals("csv") ? ',' : '\t');
    }

    /** What to add to the message that some inputs have no rows; usually an empty text. */
    public static String adviceForNoRows(List<String> inputs) {
        return find(inputs).stream().noneMatch(FeedbackRows::isNamed)
                ? ""
                : ". The folder of a recorder yields corrections and replies that were rated good. Bad ratings alone"
                        + " do not show what to write. Collect more feedback, or rate the replies with hone annotate";
    }

    /** Whether a name is that of a binidx file, which has tokens instead of rows. */
    public static boolean isTokens(String name) { return name.endsWith(".bin") || name.endsWith(".idx"); }

    /** The whole text of a file, with its line breaks. */
    public static String text(Path file) {
        if (Workbook.isNamed(file)) {
            throw new DataException(file + " is a workbook, expected a running text: remove stream=true");
        }
        return textFile(file).read(Reader::readAllAsString);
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
        if (!TABLE.matcher(withoutEncoding(file.toString())).matches()) { return Optional.empty(); }
        TextFile text = textFile(file);
        return text.isParquet() ? Optional.empty() : CsvRows.withoutHeader(text, columns, isRow);
    }
}
