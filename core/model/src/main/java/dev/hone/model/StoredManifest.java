package dev.hone.model;

import module java.base;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads the {@code manifest.json} of a run, from any version. A missing or damaged file is an empty manifest,
 * because the run's checkpoints report damage when they are opened.
 */
public final class StoredManifest {
    public static final String FILE = "manifest.json";
    /** The file that marks the folder of a pipeline. The runs of its stages are beside it. */
    public static final String PIPELINE = "pipeline.json";
    public static final StoredManifest NONE = new StoredManifest(JsonMapper.shared().createObjectNode());

    private final JsonNode json;

    private StoredManifest(JsonNode json) { this.json = json; }

    /** @param run the folder of a run */
    public static StoredManifest read(Path run) {
        Path file = run.resolve(FILE);
        try {
            return Files.isRegularFile(file)
                    ? new StoredManifest(JsonMapper.shared().readTree(Files.readAllBytes(file)))
                    : NONE;
        } catch (IOException | JacksonException damaged) {
            return NONE;
        }
    }

    public boolean isEmpty() { return json.isEmpty(); }

    /** Whether Hone wrote the file. Other programs use its name too. */
    public boolean isOfRun() { return json.path("versions").has("hone"); }

    /** The arguments of the command line; empty if a program started the run. */
    public List<String> command() {
        return json.path("command").valueStream().map(word -> word.asString("")).toList();
    }

    /** The name of the command, or the method of a program's run. */
    public Optional<String> method() {
        return command().stream().findFirst().or(json.path("method")::stringValueOpt);
    }

    /** All settings, including the defaults. Numbers, lists and maps are as a JSON parser gives them. */
    public Map<String, Object> settings() {
        Map<String, Object> values = new LinkedHashMap<>();
        json.path("configuration").forEachEntry((key, value) -> {
            if (!value.isNull()) { values.put(key, JsonMapper.shared().readerFor(Object.class).readValue(value)); }
        });
        return values;
    }

    /** The stored setting for each word that the command has as the only value of a flag. */
    public Map<String, Object> settingsByWord() {
        Map<String, Object> settings = settings();
        Map<String, Object> byWord = new HashMap<>();
        List<String> words = command();
        for (int i = 1; i < words.size(); i++) {
            String flag = words.get(i - 1);
            boolean only = flag.startsWith("--") && Collections.frequency(words, flag) == 1
                    && (i == words.size() - 1 || words.get(i + 1).startsWith("--"));
            Object setting = only ? settings.get(flag.substring(2).replace('-', '_')) : null;
            if (setting != null) { byWord.put(words.get(i), setting); }
        }
        return byWord;
    }

    public boolean hasSettings() { return json.path("configuration").isObject(); }

    /** A setting with a single value as text; empty if there is none. */
    public String text(String key) { return json.path("configuration").path(key).asString(""); }

    /** A setting that is a number; 0 if there is none. */
    public double number(String key) { return json.path("configuration").path(key).asDouble(0); }

    /** The source of each setting that was not left to its default. */
    public Map<String, String> origins() { return texts("origins"); }

    /** The versions of Hone and its libraries. */
    public Map<String, String> versions() { return texts("versions"); }

    private Map<String, String> texts(String section) {
        Map<String, String> texts = new LinkedHashMap<>();
        json.path(section).forEachEntry((key, value) -> texts.put(key, value.asString("")));
        return texts;
    }

    /** The numbers of a section, by name. */
    public Map<String, Double> numbers(String section) {
        Map<String, Double> numbers = new LinkedHashMap<>();
        json.path(section).forEachEntry((key, value) -> numbers.put(key, value.asDouble(0)));
        return numbers;
    }

    /** The description of the machine, for display. */
    public JsonNode machine() { return json.path("machine").deepCopy(); }

    /** The description of the data's format. */
    public String schema() { return json.path("schema").asString(""); }

    /** The SHA-256 of each data file, by its path. */
    public Map<String, String> digests() {
        Map<String, String> digests = new LinkedHashMap<>();
        for (JsonNode file : json.path("data")) {
            digests.put(file.path("path").asString(""), file.path("sha256").asString(""));
        }
        return digests;
    }

    public Optional<Instant> started() {
        try {
            return json.path("started").stringValueOpt().map(Instant::parse);
        } catch (DateTimeException damaged) {
            return Optional.empty();
        }
    }

    /** Whether the run has finished or was stopped. A run that was killed has no end. */
    public boolean hasEnded() { return json.has("ended"); }
}
