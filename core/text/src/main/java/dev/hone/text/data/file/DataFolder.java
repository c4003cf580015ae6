package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.DataException;

/**
 * The data files of a folder. Training ignores files whose names mark them as evaluation data, such as {@code
 * test.jsonl} or {@code validation/part-0.parquet}, if there are other files.
 */
public final class DataFolder {
    private static final Set<String> EVALUATION = Set.of("test", "tests", "testing", "val", "valid", "validation",
            "dev", "eval", "evaluation", "heldout");
    private static final int LISTED_FILES = 5;

    private final Path folder;
    private final List<Path> training;
    private final List<Path> evaluation;

    private DataFolder(Path folder) {
        this.folder = folder;
        List<Path> files = DataFiles.below(folder);
        List<Path> others = files.stream().filter(file -> !isForEvaluation(file)).toList();
        this.training = others.isEmpty() ? files : others;
        this.evaluation = others.isEmpty() ? List.of() : files.stream().filter(this::isForEvaluation).toList();
    }

    private boolean isForEvaluation(Path file) {
        String name = folder.relativize(file).toString().toLowerCase(Locale.ROOT).replaceAll("held[-_ ]out", "heldout");
        return Arrays.stream(name.split("[^\\p{L}]+")).anyMatch(EVALUATION::contains);
    }

    /** The training files of an input. */
    public static List<String> forTraining(List<String> inputs) { return files(inputs, folder -> folder.training); }

    /** The evaluation files of an input; all files if none is marked as such. */
    public static List<String> forEvaluation(List<String> inputs) {
        return files(inputs, folder -> folder.evaluation.isEmpty() ? folder.training : folder.evaluation);
    }

    private static List<String> files(List<String> inputs, Function<DataFolder, List<Path>> chosen) {
        return inputs.stream().flatMap(input -> of(input)
                .map(folder -> chosen.apply(folder).stream()
                        .map(file -> DataFiles.withEncodingOf(input, file).toString()))
                .orElseGet(() -> Stream.of(input))).toList();
    }

    private static Optional<DataFolder> of(String input) {
        return Optional.of(DataFiles.withoutEncoding(input)).filter(DataFiles::isFolder).map(Path::of)
                .map(DataFolder::new);
    }

    /** Messages about the inputs: training files and ignored files of each folder, and unusual headers of tables. */
    public static List<String> notes(List<String> inputs) {
        Stream<String> folders = inputs.stream().flatMap(input -> of(input).stream()).map(DataFolder::note);
        return Stream.concat(folders, unusual(inputs).stream()).toList();
    }

    private static List<String> unusual(List<String> inputs) {
        List<String> notes = new ArrayList<>();
        try {
            for (Path file : DataFiles.find(forTraining(inputs)).stream().limit(LISTED_FILES).toList()) {
                if (FeedbackRows.isNamed(file)) { notes.addAll(FeedbackRows.damage(file)); }
                try (RowReader rows = DataFiles.open(file, false)) {
                    if (!rows.note().isEmpty()) { notes.add(rows.file + ": reading a table: " + rows.note()); }
                }
            }
        } catch (DataException e) {
            return notes; // reading the rows reports the error
        }
        return notes;
    }

    private String note() {
        return folder + ": reading " + names(training)
                + (evaluation.isEmpty()
                        ? ""
                        : "; not " + names(evaluation) + ", which by name belong to evaluation (eval_data)");
    }

    private String names(List<Path> files) {
        return files.stream().limit(LISTED_FILES).map(file -> folder.relativize(file).toString())
                .collect(Collectors.joining(", "))
                + (files.size() > LISTED_FILES ? ", … (" + files.size() + " files)" : "");
    }
}
