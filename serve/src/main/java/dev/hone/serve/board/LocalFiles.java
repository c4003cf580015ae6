package dev.hone.serve.board;

import module java.base;
import dev.hone.hub.Hub;
import dev.hone.model.AdapterFolder;
import dev.hone.serve.ApiException;
import dev.hone.text.DataException;
import dev.hone.text.data.file.DataFiles;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.settings.DataPart;
import dev.hone.train.settings.JobSettings;

/** The models and data files that the form of the board offers. Their names are as a command line needs them. */
record LocalFiles(SortedSet<String> models, SortedSet<String> data) {
    private static final int DEPTH = 4;
    private static final int MOST_FOLDERS = 2000;
    private static final int MOST_NAMES = 500;
    private static final Pattern DATA = Pattern.compile("(?i).+\\.(jsonl|json|csv|tsv|parquet)(\\.gz|\\.zst)?");
    private static final Pattern SKIPPED = Pattern.compile("\\..*|target|build|src|node_modules|venv|checkpoint-\\d+");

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
        for (Path repository : children(Hub.cache())) {
            String name = String.valueOf(repository.getFileName());
            if (name.startsWith("models--") && children(repository.resolve("snapshots")).stream()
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
        boolean run = Files.exists(new RunFolder(folder).metrics());
        List<Path> folders = new ArrayList<>();
        for (Path child : children(folder)) {
            String name = String.valueOf(child.getFileName());
            if (SKIPPED.matcher(name).matches()) { continue; }
            if (Files.isDirectory(child)) {
                folders.add(child);
            } else if (name.endsWith(".gguf")) {
                add(models, child);
            } else if (!run && DATA.matcher(name).matches()) { add(data, child); }
        }
        return folders;
    }

    private static void add(Set<String> names, Path path) {
        if (names.size() < MOST_NAMES) { names.add(path.normalize().toString()); }
    }

    private static boolean isModel(Path folder) {
        return AdapterFolder.isAdapter(folder)
                || Files.exists(folder.resolve("config.json")) && children(folder).stream()
                        .anyMatch(file -> file.toString().endsWith(".safetensors") || file.toString().endsWith(".bin"));
    }

    private static List<Path> children(Path folder) {
        try (Stream<Path> all = Files.list(folder)) {
            return all.sorted().toList();
        } catch (IOException | UncheckedIOException missing) {
            return List.of();
        }
    }

    /** @throws ApiException with status 400 if the model or a data file of a run does not exist */
    static void require(JobSettings settings) {
        Path model = settings.model().model();
        if (!Files.exists(model) && !isOnHub(model.toString())) {
            throw ApiException.badField("model", "model: there is no folder " + model + " in "
                    + Path.of("").toAbsolutePath() + ". Choose one from the list, or give a name on the hub: ORG/NAME");
        }
        requireData("data", settings.data().data());
        requireData("eval_data", settings.data().evalData());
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
