package dev.hone.serve.board;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.PrivateFolders;
import dev.hone.config.io.TryParse;
import dev.hone.hub.Hub;
import dev.hone.model.AdapterFolder;
import dev.hone.model.ModelException;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.ApiException;
import dev.hone.serve.FileTail;
import dev.hone.serve.Json;
import dev.hone.text.DataException;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.guess.DataPreview;
import dev.hone.train.settings.DataPart;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.task.DataCheck;

/** The models and data files that the form of the board offers. Their names are as a command line needs them. */
record LocalFiles(SortedSet<String> models, SortedSet<String> data) {
    static final long MAX_UPLOAD_BYTES = 256L << 20;
    private static final int MAX_NAME_LENGTH = 80;
    private static final int DEPTH = 4;
    private static final int MOST_FOLDERS = 2000;
    private static final int MOST_NAMES = 500;
    private static final Pattern DATA = Pattern.compile("(?i).+\\.(jsonl|json|csv|tsv|xls[xm]|parquet)(\\.gz|\\.zst)?");
    /** Most text files are no data, so the list has only some of them. */
    private static final Pattern PROMPTS = Pattern.compile("(?i).*(prompt|question).*\\.txt");
    private static final Pattern SKIPPED = Pattern
            .compile("\\..*|~\\$.*|target|build|src|node_modules|venv|checkpoint-\\d+"
                    + "|(package|package-lock|composer|[jt]sconfig.*|renovate|pipeline|gate|chosen)\\.json");
    /** The bytes at the end of a recorder's log that show which kinds of records it has. */
    private static final int RECORDS_TAIL = 1 << 20;
    private static final List<String> DATA_KEYS = List.of("data", "eval_data", "preferences", "demonstrations",
            "prompts");

    /** Searches folders with their subfolders, and the models in the cache of the hub. */
    static LocalFiles in(List<Path> roots) {
        LocalFiles found = new LocalFiles(new TreeSet<>(), new TreeSet<>());
        Set<Path> seen = new HashSet<>();
        List<Path> level = roots;
        for (int depth = 0; depth <= DEPTH; depth++) {
            List<Path> below = new ArrayList<>();
            for (Path folder : level) {
                if (seen.size() < MOST_FOLDERS && seen.add(folder.toAbsolutePath().normalize())) {
                    below.addAll(found.search(folder));
                }
            }
            level = below;
        }
        for (Path repository : AtomicFiles.childrenIfReadable(Hub.cache())) {
            String name = String.valueOf(repository.getFileName());
            if (name.startsWith("models--") && AtomicFiles.childrenIfReadable(repository.resolve("snapshots")).stream()
                    .anyMatch(LocalFiles::isModel)) {
                found.models.add(name.substring("models--".length()).replaceFirst("--", "/"));
            }
        }
        return found;
    }

    /** Adds the content of a folder, and returns its subfolders. */
    private List<Path> search(Path folder) {
        if (isModel(folder)) {
            add(models, folder);
            return List.of();
        }
        AnnotationFolder recorder = new AnnotationFolder(folder);
        if (recorder.isRecorded()) {
            parts(recorder).forEach(part -> add(data, Path.of(folder + part)));
            return List.of();
        }
        boolean run = RunFinder.marks(folder).anyMatch(Files::exists) || new RatingFolder(folder).isAsked();
        List<Path> folders = new ArrayList<>();
        for (Path child : AtomicFiles.childrenIfReadable(folder)) {
            String name = String.valueOf(child.getFileName());
            if (SKIPPED.matcher(name).matches()) { continue; }
            if (Files.isDirectory(child)) {
                folders.add(child);
            } else if (name.endsWith(".gguf")) {
                add(models, child);
            } else if (!run && (DATA.matcher(name).matches() || PROMPTS.matcher(name).matches())) { add(data, child); }
        }
        return folders;
    }

    /** A training reads either the classes or the replies of a recorder. */
    private static Stream<String> parts(AnnotationFolder recorder) {
        return FileTail.read(recorder.records(), RECORDS_TAIL).lines()
                .flatMap(line -> TryParse.json(Json.MAPPER, line).stream()).filter(row -> row.has("id"))
                .map(row -> row.path(AnnotationFolder.CLASS).asBoolean(false) ? "#classes" : "#replies").distinct();
    }

    private static void add(Set<String> names, Path path) {
        if (names.size() < MOST_NAMES) { names.add(path.normalize().toString()); }
    }

    private static boolean isModel(Path folder) {
        return AdapterFolder.isAdapter(folder)
                || Files.exists(folder.resolve("config.json")) && AtomicFiles.childrenIfReadable(folder).stream()
                        .anyMatch(file -> file.toString().endsWith(".safetensors") || file.toString().endsWith(".bin"));
    }

    /** Stores an uploaded file below the board's folder. It never replaces a file, since a run may need that to resume. */
    static Path store(Path board, String name, InputStream content) throws IOException {
        if (!(DATA.matcher(name).matches() || name.endsWith(".txt")) || name.length() > MAX_NAME_LENGTH) {
            throw ApiException.badField("data", "expected a file name of at most " + MAX_NAME_LENGTH
                    + " characters that ends in .csv, .tsv, .xlsx, .jsonl, .json, .txt or .parquet");
        }
        String plain = name.replaceAll("^\\.|[^\\p{L}\\p{N}_.-]", "_");
        Path uploads = board.resolve("uploads");
        try {
            PrivateFolders.create(Files.createDirectories(uploads));
            Path partial = Files.createTempFile(uploads, ".", ".partial");
            try {
                Files.copy(content, partial, StandardCopyOption.REPLACE_EXISTING);
                Path file = uploads.resolve(plain);
                for (int copy = 2; Files.exists(file); copy++) { file = uploads.resolve(copy + "-" + plain); }
                return Files.move(partial, file);
            } finally {
                Files.deleteIfExists(partial);
            }
        } catch (FileSystemException unwritable) {
            throw ApiException.of(500, "the file cannot be stored in " + uploads + ": " + unwritable);
        }
    }

    /** @throws ApiException with status 400 if the model or a data file does not exist, or if the columns do not fit */
    static void require(Config config) {
        Map<String, Object> values = config.toMap();
        for (String key : List.of("model", "before", "reward_model")) {
            if (values.get(key) instanceof String model && !Files.exists(Path.of(model)) && !isOnHub(model)) {
                throw ApiException.badField(key, key + ": there is no folder " + model + " in "
                        + Path.of("").toAbsolutePath()
                        + ". Choose one from the list, or give a name on the hub: ORG/NAME");
            }
        }
        for (String key : DATA_KEYS) {
            if (values.get(key) instanceof List<?> files) {
                requireData(key, files.stream().map(String::valueOf).toList());
            }
        }
        try {
            DataCheck.require(config);
        } catch (ModelException unusable) {
            throw ApiException.badField("model", String.valueOf(unusable.getMessage()));
        } catch (DataException unusable) {
            throw badData(unusable);
        }
    }

    /** The form has lists for the columns, so the message leaves out the flags for them. */
    static ApiException badData(DataException problem) {
        return ApiException.badField("data",
                problem.withColumnRemedy(". Choose the columns from the lists.").lines().findFirst().orElse(""));
    }

    /** The beginning of the local files in the value of a data setting; null as JSON for other data. */
    static Map<String, Object> preview(String data) {
        try {
            List<String> inputs = inputs(data);
            return Json.object("preview", Json.orNull(Optional.of(inputs).filter(files -> !files.isEmpty())
                    .map(files -> DataPreview.of(DataFolder.forTraining(files)))));
        } catch (DataException unreadable) {
            throw badData(unreadable);
        } catch (ConfigException mistake) {
            throw ApiException.badField("data", String.valueOf(mistake.getMessage()));
        }
    }

    /** The local files and folders in the value of a data setting. */
    static List<String> inputs(String data) {
        return ConfigReader.of(List.of(DataSettings.class)).parse(List.of("--data=" + data)).get(DataSettings.class)
                .parts().stream().filter(part -> !isOnHub(part.path()) && !part.isStream()).map(DataPart::input)
                .toList();
    }

    private static void requireData(String key, List<String> entries) {
        for (DataPart part : DataPart.all(key, entries)) {
            try {
                if (!isOnHub(part.path())) { DataFiles.find(List.of(part.path())); }
            } catch (DataException missing) {
                throw ApiException.badField(key, key + ": " + missing.getMessage());
            }
        }
    }

    /** Whether a text is a name on the hub rather than a mistyped path. Only the run asks the hub. */
    private static boolean isOnHub(String text) {
        return Hub.isName(text) && !Files.exists(Path.of(text.substring(0, text.indexOf('/') + 1)))
                && !(text.matches("[^/:@]+/[^/:@]+") && DATA.matcher(text).matches());
    }
}
