package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Defaults;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.RunFolder;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * The defaults of one method, from {@code defaults.yaml}. If {@code out} contains a run, the defaults of that run
 * apply, so that runs and pipelines of earlier versions can resume after defaults have changed.
 */
final class MethodDefaults implements Defaults {
    private static final Map<String, Map<String, String>> ALL = all();

    private final Map<String, String> own;

    private MethodDefaults(Map<String, String> own) { this.own = own; }

    static MethodDefaults of(String method) { return new MethodDefaults(ALL.getOrDefault(method, Map.of())); }

    private static Map<String, Map<String, String>> all() {
        Map<String, Map<String, String>> all = new HashMap<>();
        Object yaml = new Load(LoadSettings.builder().build())
                .loadFromString(Methods.resource("defaults.yaml"));
        ((Map<?, ?>) yaml).forEach((methods, values) -> {
            Map<String, String> texts = new LinkedHashMap<>();
            ((Map<?, ?>) values).forEach((key, value) -> texts.put(key.toString(), value.toString()));
            Arrays.stream(methods.toString().split("\\s+")).forEach(method -> all.put(method, texts));
        });
        return all;
    }

    @Override public Map<String, String> of(Function<String, Optional<String>> given) {
        Optional<String> out = given.apply("out").filter(folder -> !isTrue(given.apply("overwrite")));
        if (own.isEmpty() || out.isEmpty()) { return own; }
        JsonNode former = manifest(out.get());
        if (!former.has("configuration")) { return own; }
        Map<String, String> kept = new LinkedHashMap<>(own);
        kept.replaceAll((key, text) -> former.path("origins").has(key)
                ? text
                : former.get("configuration").path(key).asString(""));
        kept.values().removeIf(String::isEmpty); // an optional setting that had no value
        return kept;
    }

    private static boolean isTrue(Optional<String> value) { return value.filter("true"::equalsIgnoreCase).isPresent(); }

    /** Empty if there is no run or its file is damaged; the run itself reports damage. */
    private static JsonNode manifest(String out) {
        try {
            Path file = new RunFolder(Path.of(out)).manifest();
            return Files.isRegularFile(file)
                    ? CheckpointJson.MAPPER.readTree(Files.readAllBytes(file))
                    : CheckpointJson.MAPPER.createObjectNode();
        } catch (IOException | JacksonException | InvalidPathException unreadable) {
            return CheckpointJson.MAPPER.createObjectNode();
        }
    }
}
