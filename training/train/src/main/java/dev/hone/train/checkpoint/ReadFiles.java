package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigException;
import dev.hone.config.Described;
import dev.hone.config.Problem;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.TryParse;
import dev.hone.model.AdapterFolder;
import dev.hone.model.ModelException;
import dev.hone.model.hub.ModelFolder;
import dev.hone.text.DataException;
import dev.hone.text.data.file.DataFiles;

/** Prevents a command from overwriting its own input files. */
public final class ReadFiles {
    private static final String OUT = "out";
    private static final String OVERWRITES = "Choose another --out: the run would overwrite its own input.";
    /** Files that commands other than training write to their output folder. */
    private static final List<String> RESULTS = List.of("gate.json", "scores.jsonl", "evaluation.json",
            "answers.jsonl");

    private ReadFiles() {}

    /** @throws ConfigException with all problems that {@link #writtenOver} finds */
    public static void requireApart(Map<String, Object> settings) {
        List<Problem> problems = writtenOver(settings);
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
    }

    /**
     * @param inputs paths by key
     * @throws ConfigException if an input is a file that a command of this kind writes in {@code out}
     */
    public static void requireApart(Map<String, List<String>> inputs, Path out, OutFiles kind) {
        List<Path> written = kind.in(out).stream().map(out::resolve).map(ReadFiles::real).toList();
        Checks checks = new Checks();
        inputs.forEach((key, paths) -> checks.require(read("data", paths).noneMatch(written::contains), key, paths,
                "a path that the run does not write to in " + OUT, OVERWRITES));
        checks.done();
    }

    /**
     * Finds settings with a model or data path that the command's {@code out} would overwrite. Symbolic links are
     * resolved.
     *
     * @param settings all settings of a command by key; without {@code out} the command writes no files
     */
    public static List<Problem> writtenOver(Map<String, Object> settings) {
        List<Problem> problems = new ArrayList<>();
        Optional<Path> out = Optional.ofNullable(settings.get(OUT)).flatMap(ReadFiles::path);
        List<Path> written = out.map(ReadFiles::written).orElse(List.of());
        if (written.isEmpty()) { return problems; }
        settings.forEach((key, value) -> {
            if (!key.equals(OUT) && !key.equals("reference_cache")) {
                read(key, value).flatMap(file -> written.stream().filter(file::startsWith)).findFirst()
                        .ifPresent(file -> problems.add(new Problem(key, String.valueOf(value),
                                "a path that the run does not write to in " + OUT, file.toString(),
                                OVERWRITES)));
            }
        });
        return problems;
    }

    /**
     * The mistake if a model, or the base of an adapter, is inside a folder that a pipeline writes.
     *
     * @param written the names of these folders in {@code out}
     */
    public static Optional<Problem> modelInside(String key, String model, Path out, Collection<String> written) {
        List<Path> folders = written.stream().map(out::resolve).filter(Files::exists).map(ReadFiles::real).toList();
        return read("model", model).flatMap(file -> folders.stream().filter(file::startsWith)).findFirst()
                .map(folder -> new Problem(key, model, "a model outside the folders that the pipeline writes",
                        folder.toString(), OVERWRITES));
    }

    /** Returns the existing files that the command would replace. */
    private static List<Path> written(Path out) {
        Stream<Path> files = Files.isDirectory(out)
                ? Stream.concat(new RunFolder(out).written(), RESULTS.stream().map(out::resolve))
                : Stream.of(out);
        return files.filter(Files::exists).map(ReadFiles::real).toList();
    }

    /** Returns the files and folders that a setting refers to; empty if it is not a path. */
    private static Stream<Path> read(String key, Object value) {
        if (key.endsWith("data")) {
            List<?> given = value instanceof List<?> list ? list : List.of(value);
            try {
                return DataFiles.find(given.stream().map(each -> Described.of(String.valueOf(each)).name()).toList())
                        .stream().map(DataFiles::onDisk).map(ReadFiles::real);
            } catch (DataException unreadable) {
                return Stream.empty(); // reported when the data is read
            }
        }
        return path(value).filter(Files::exists).stream().flatMap(ReadFiles::model).map(ReadFiles::real);
    }

    /** Returns a model folder and its files, and also the base model if the folder contains an adapter. */
    private static Stream<Path> model(Path given) {
        if (!Files.isDirectory(given)) { return Stream.of(given); }
        Stream<Path> files = Stream.concat(Stream.of(given), AtomicFiles.names(given).stream()
                .filter(ModelFolder::isPart).map(given::resolve));
        try {
            return AdapterFolder.isAdapter(given)
                    ? Stream.concat(files, Stream.of(AdapterFolder.baseFolder(given)))
                    : files;
        } catch (ModelException unreadable) {
            return files; // reported when the adapter is opened
        }
    }

    private static Optional<Path> path(Object value) {
        return value instanceof String text && !text.isEmpty() ? TryParse.path(text) : Optional.empty();
    }

    private static Path real(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException e) {
            throw new UncheckedIOException(path + " cannot be accessed (" + e + "): check its permissions", e);
        }
    }
}
