package dev.hone.text.data.guess;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.GroupedRows;
import dev.hone.text.data.ImageColumns;
import dev.hone.text.data.ReadMode;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.SampleCollector;
import dev.hone.text.data.file.BadRowException;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.rating.Rating;

/**
 * Reads files as a stream: it guesses the schema of each from its first rows, and then reads all rows strictly. If a
 * later row changes the guess, the reading begins again, so that one mapping holds for all rows.
 */
public final class DatasetReader {
    private final ReadOptions options;
    private final ReadMode mode;
    private final List<String> inputs;
    private final List<Path> files;
    /** For each file, the later rows that its guess needs. */
    private final Map<Path, List<Row>> evidence = new HashMap<>();
    /** The scales of the ratings, if they are known before the rows are read. */
    private List<Rating> scales = List.of();

    private DatasetReader(List<String> inputs, ReadOptions options, ReadMode mode) {
        this.options = options;
        this.mode = mode;
        this.inputs = inputs;
        this.files = DataFiles.find(inputs);
    }

    /**
     * Reads files, folders and globs for training; see {@link ReadMode#COMBINED}.
     *
     * @throws DataException if an input does not exist, a file is damaged, the columns have no known shape, a row is
     *         unusable (with its file, line and field), or no row remains
     */
    public static Dataset read(List<String> inputs, ReadOptions options) {
        return RowCache.selected(inputs,
                RowCache.read(inputs, options, () -> read(inputs, options, ReadMode.COMBINED)));
    }

    /** @throws DataException as {@link #read(List, ReadOptions)} does */
    public static Dataset read(List<String> inputs, ReadOptions options, ReadMode mode) {
        DatasetReader reader = new DatasetReader(inputs, switch (mode) {
            case ANY_KIND -> options.withKind(DataKind.PROMPTS);
            case UNPAIRED -> options.withKind(DataKind.PREFERENCES);
            default -> options;
        }, mode);
        return Stream.generate(reader::attempt).flatMap(Optional::stream).findFirst().orElseThrow();
    }

    /**
     * Checks without a model that some files fit one of several ways to read them. Rows with images need the model,
     * so only their columns are checked.
     *
     * @param whole whether to read all rows, and not only the first ones
     * @throws DataException with the problem of the first way
     */
    public static void requireAny(List<String> inputs, List<ReadOptions> readings, ReadMode mode, boolean whole) {
        List<DataException> problems = new ArrayList<>();
        for (ReadOptions options : readings) {
            try {
                List<Row> rows = SchemaDetector.firstRows(inputs, options);
                if (!rows.isEmpty()) { new FileGuess(rows, options, mode, 1, Optional.empty()); }
                if (rows.isEmpty() || whole && rows.stream().noneMatch(ImageColumns::mayHaveImages)) {
                    read(inputs, options.withCharacters(1), mode);
                }
                return;
            } catch (DataException problem) {
                problems.add(problem);
            }
        }
        throw problems.getFirst();
    }

    /** Empty if the rows must be read again. */
    private Optional<Dataset> attempt() {
        SampleCollector samples = new SampleCollector(options, mode, scales);
        List<FileGuess> guesses = new ArrayList<>();
        for (Path file : files) { if (!read(file, samples, guesses)) { return Optional.empty(); } }
        if (guesses.isEmpty()) {
            throw new DataException(files + samples.firstProblem().map(" has only unusable rows; the first: "::concat)
                    .orElseGet(() -> " has no rows: expected at least one row" + DataFiles.adviceForNoRows(inputs)));
        }
        boolean convert = samples.ratings().needConversion(); // the scales are known only now
        scales = samples.ratings().resolved();
        if (convert) { return Optional.empty(); }
        guesses.forEach(guess -> guess.store(scales));
        Map<String, String> others = new LinkedHashMap<>();
        guesses.forEach(guess -> guess.schemas().forEach(
                schema -> others.putIfAbsent(schema.parts(), guess.file().getFileName() + " as " + schema.parts())));
        return Optional
                .of(samples.dataset(files, guesses.getFirst().described(), others.values().stream().skip(1).toList(),
                        guesses.stream().flatMap(FileGuess::ignored).distinct().toList(),
                        guesses.stream().flatMap(guess -> guess.warning().stream()).toList()));
    }

    /** Returns false if a row has changed the guess. */
    private boolean read(Path file, SampleCollector samples, List<FileGuess> guesses) {
        Consumer<BadRowException> skip = problem -> samples.skip(problem, false);
        try (GroupedRows rows = new GroupedRows(file, options, mode)) {
            List<Row> first = rows.first(SchemaDetector.ROWS, skip);
            if (first.isEmpty()) { return true; }
            List<Row> later = evidence.computeIfAbsent(file, _ -> new ArrayList<>());
            FileGuess guess = new FileGuess(Stream.concat(first.stream(), later.stream()).toList(), options, mode,
                    files.size(), guesses.stream().findFirst());
            guesses.add(guess);
            samples.ratings().adopt(guess.storedScales());
            samples.begin(first, guess.schema());
            first.forEach(row -> samples.take(row, guess.of(row)));
            for (Optional<Row> row = rows.next(skip); row.isPresent(); row = rows.next(skip)) {
                if (guess.isChangedBy(row.get())) { return !later.add(row.get()); }
                samples.take(row.get(), guess.of(row.get()));
            }
            return true;
        }
    }
}
