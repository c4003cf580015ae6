package dev.hone.model;

import module java.base;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The default {@code config.json} of each decoder family in transformers. */
public final class DefaultConfigs {
    /** The default family of {@code hone new}. Most other families follow its architecture. */
    public static final String USUAL = "llama";
    /** Keys that are ignored when configurations are compared, because they do not distinguish families. */
    private static final Set<String> COMMON = Set.of("architectures", "model_type", "vocab_size", "dtype",
            "torch_dtype",
            "use_cache", "transformers_version", "bos_token_id", "eos_token_id", "pad_token_id", "initializer_range",
            "auto_map", "_name_or_path", "layer_types", "pretraining_tp", "rope_theta", "rope_scaling");
    private static final int LISTED_KEYS = 6;
    /** Minimum share of common keys for a family to be suggested. */
    private static final double ALIKE = 0.6;

    private DefaultConfigs() {}

    /** The default configuration of a family. */
    public static ObjectNode of(String family) {
        JsonNode all = all();
        if (!(all.get(family) instanceof ObjectNode config)) {
            throw new ModelException("found the family " + family + ", expected one of "
                    + String.join(", ", all.propertyNames()));
        }
        return config;
    }

    private static JsonNode all() {
        try (InputStream file = DefaultConfigs.class.getResourceAsStream("families.json")) {
            return new JsonMapper().readTree(Objects.requireNonNull(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The text configuration of a multimodal model. Published files only contain the values that differ from the
     * defaults, so the defaults are filled in.
     */
    static ObjectNode text(ObjectNode whole, ObjectNode text) {
        ObjectNode config = all().get(text.path("model_type").asString("")) instanceof ObjectNode defaults
                ? defaults
                : text.objectNode();
        List.of("bos_token_id", "eos_token_id", "pad_token_id").stream().filter(whole::has)
                .forEach(key -> config.set(key, whole.get(key)));
        return config.setAll(text);
    }

    /**
     * Part of an error message that names the known family with the most similar configuration keys, and the keys that
     * this family lacks. Empty if no family is similar enough.
     */
    public static String nearest(HubConfig config) {
        Set<String> own = new TreeSet<>(config.json().propertyNames());
        own.removeAll(COMMON);
        Map.Entry<String, JsonNode> nearest = all().propertyStream()
                .max(Comparator.comparingDouble(each -> likeness(own, keys(each.getValue())))).orElseThrow();
        Set<String> known = keys(nearest.getValue());
        if (likeness(own, known) < ALIKE) { return ""; }
        own.removeAll(known);
        return ". Its configuration resembles that of " + nearest.getKey() + (own.isEmpty()
                ? " in every key"
                : " but for " + own.stream().limit(LISTED_KEYS).collect(Collectors.joining(", "))
                        + (own.size() > LISTED_KEYS ? " and " + (own.size() - LISTED_KEYS) + " more" : ""))
                + "; if the architecture is the same, set \"model_type\": \"" + nearest.getKey() + "\" in config.json";
    }

    private static Set<String> keys(JsonNode config) {
        Set<String> keys = new TreeSet<>(config.propertyNames());
        keys.removeAll(COMMON);
        return keys;
    }

    private static double likeness(Set<String> own, Set<String> known) {
        long both = own.stream().filter(known::contains).count();
        return (double) both / (own.size() + known.size() - both);
    }
}
