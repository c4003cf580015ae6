package dev.hone.stored;

import module java.base;

import dev.hone.config.Config;
import dev.hone.config.Setting;
import dev.hone.config.UrlKeys;
import dev.hone.config.io.TryParse;
import dev.hone.model.StoredManifest;
import dev.hone.train.checkpoint.FileDigest;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Opens {@code pipeline.json} and {@code sweep.json}. The digests of earlier versions had paths and dates, and are not
 * computed again. A run counts as current if its inputs have the same names and its manifest has the same data files.
 * It then gets today's digests.
 */
public final class StoredPipeline {
    public static final int SWEEP_FORMAT = 2;
    private static final String CONTENTS = "contents";
    /** Replaces the digest of a changed input, until the user restores it or the stage runs again. */
    private static final String CHANGED = "changed";
    private static final Set<String> SET_BY_SWEEP = Set.of("out", "resume", "overwrite", "stop_at");
    private static final Map<String, String> FORMER_DEFAULTS = Map.of("max_length", "1024", "penalise_copies", "false");

    private StoredPipeline() {}

    /**
     * A stage or a trial with the settings that it has now.
     *
     * @param contents gives today's digests of its inputs, from those of the earlier stages
     */
    public record Step(Path folder, Config config, UnaryOperator<Map<String, String>> contents) {}

    /** The state of a pipeline in today's format; empty if there is none. */
    public static <T> Optional<T> state(Path out, List<Step> stages, Class<T> type) {
        StateFile file = new StateFile(out.resolve(StoredManifest.PIPELINE), 1,
                "Or delete it and add --resume: each training then continues from its last checkpoint.");
        return file.read(type, json -> {
            if (!(json.path("stages") instanceof ObjectNode entries)) { throw file.damaged("no stages"); }
            Map<String, String> digests = new HashMap<>();
            entries.forEachEntry((name, entry) -> {
                if (entry.path("state").asString("").equals("done")) {
                    digests.put(name, entry.path("digest").asString());
                }
            });
            BiConsumer<String, JsonNode> conversion = (name, node) -> {
                if (!(node instanceof ObjectNode entry && entry.path("state").isString()
                        && entry.path("digest").isString()
                        && entry.path("settings").isObject() && entry.path("numbers").isObject())) {
                    throw file.damaged("the entry of the stage " + name + " is incomplete");
                }
                renameSettings(entry);
                stages.stream().filter(stage -> stage.folder().endsWith(name))
                        .forEach(stage -> {
                            unsetDefaults(entry.withObjectProperty("settings"), stage);
                            addContents(entry, stage, digests);
                        });
            };
            entries.forEachEntry(conversion);
            json.path("replaced").forEachEntry((name, last) -> conversion.accept(name, last.path("entry")));
        });
    }

    /** {@code rechecked} has the settings of a later verdict. */
    private static void renameSettings(ObjectNode entry) {
        ObjectNode settings = entry.objectNode();
        Stream.of("settings", "rechecked").map(entry::path).forEach(values -> values.forEachEntry(
                (key, value) -> settings.put(key.equals("steps_per_generation") ? "num_mini_batches" : key,
                        UrlKeys.masked(value.asString()))));
        entry.set("settings", settings).withObjectProperty(CONTENTS);
    }

    /** A stage without a manifest has stored its defaults like settings of the user. */
    private static void unsetDefaults(ObjectNode settings, Step stage) {
        FORMER_DEFAULTS.forEach((key, value) -> {
            if (settings.path(key).asString("").equals(value) && !stage.config().origins().containsKey(key)
                    && !StoredManifest.read(stage.folder()).hasSettings()) {
                settings.remove(key);
            }
        });
    }

    /** @param digests of the finished stages; a result that rests on an unfinished one is outdated */
    private static void addContents(ObjectNode entry, Step stage, Map<String, String> digests) {
        JsonNode stored = entry.path(CONTENTS);
        if (!stored.isEmpty() && stored.valueStream().noneMatch(digest -> digest.asString().equals(CHANGED))) {
            return;
        }
        Map<String, Object> values = stage.config().toMap();
        Set<String> changed = changedData(stage);
        ObjectNode contents = entry.putObject(CONTENTS);
        stage.contents().apply(digests).forEach((key, digest) -> {
            JsonNode former = entry.path("settings").path(key);
            boolean same = !values.containsKey(key)
                    || former.isMissingNode() && !stage.config().origins().containsKey(key)
                    || isSameInput(former.asString(""), UrlKeys.masked(String.valueOf(values.get(key))));
            contents.put(key, same && !changed.contains(key) ? digest : CHANGED);
        });
    }

    /** An input may have moved. If it is still at its former place, a file elsewhere must be a copy. */
    static boolean isSameInput(String former, String now) {
        List<Path> files = Stream.of(former, now).map(text -> text.replaceAll("^\\[|]$", ""))
                .flatMap(text -> TryParse.path(text).stream()).filter(Files::isRegularFile).toList();
        return former.equals(now) || StoredIdentity.haveSameNames(former, now)
                && files.stream().map(file -> FileDigest.of(file).sha256()).distinct().count() <= 1;
    }

    /** The keys with a data file that differs from the one of its name in the run's manifest. */
    private static Set<String> changedData(Step step) {
        Map<String, Set<String>> stored = new HashMap<>();
        StoredManifest.read(step.folder()).digests().forEach(
                (path, digest) -> stored.computeIfAbsent(new File(path).getName(), _ -> new HashSet<>()).add(digest));
        Map<String, List<String>> data = step.config().inputs(Setting.Names.DATASET::equals);
        data.keySet().retainAll(List.of("data", "eval_data"));
        data.values().removeIf(paths -> paths.stream().flatMap(path -> TryParse.path(path).stream())
                .filter(file -> Files.isRegularFile(file) && stored.containsKey(file.toFile().getName()))
                .allMatch(file -> stored.getOrDefault(file.toFile().getName(), Set.of())
                        .contains(FileDigest.of(file).sha256())));
        return new HashSet<>(data.keySet());
    }

    /** Whether the pipeline in a file's folder has begun with this value of {@code out}. */
    public static boolean hasBegunWith(Path file, String out) {
        return TryParse.json(StateFile.JSON, file.resolveSibling(StoredManifest.PIPELINE))
                .filter(state -> state.path("out").asString("").equals(out)).isPresent()
                || StoredJob.hasBegunWith(file, out);
    }

    /**
     * The state of a sweep in today's format; empty if there is none.
     *
     * @param digest today's, of the settings and the data that the trials share
     */
    public static <T> Optional<T> sweep(Path path, List<Step> trials, String digest, Class<T> type) {
        StateFile file = new StateFile(path, SWEEP_FORMAT, "Or delete it and add --overwrite, which starts again.");
        return file.read(type, json -> {
            if (json.path("trials").isEmpty()) { throw file.damaged("no trials"); }
            if (StateFile.formatOf(json) < SWEEP_FORMAT && trials.stream().anyMatch(StoredPipeline::isUnchanged)) {
                json.path("trials").forEach(trial -> ((ObjectNode) trial).put("shared",
                        trial.path("shared").asString("").replaceFirst("^\\S+", digest)));
            }
            json.put("format", SWEEP_FORMAT);
        });
    }

    /** Only the settings that the user has given, then or now, count. */
    private static boolean isUnchanged(Step trial) {
        StoredManifest manifest = StoredManifest.read(trial.folder());
        Map<String, Object> former = manifest.settings();
        Map<String, Object> now = trial.config().toMap();
        Comparator<JsonNode> byValue = (one, other) -> one.equals(other)
                || one.isNumber() && other.isNumber() && one.doubleValue() == other.doubleValue() ? 0 : 1;
        return manifest.hasSettings() && changedData(trial).isEmpty()
                && Stream.of(manifest.origins(), trial.config().origins()).flatMap(given -> given.keySet().stream())
                        .filter(key -> now.containsKey(key) && !SET_BY_SWEEP.contains(key))
                        .allMatch(key -> StateFile.JSON.valueToTree(UrlKeys.masked(now).get(key)).equals(byValue,
                                StateFile.JSON.valueToTree(former.get(key))));
    }
}
