package dev.hone.model;

import module java.base;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The default {@code config.json} of each decoder family in transformers. */
public final class DefaultConfigs {
    /** The default family of {@code hone new}. Most other families follow its architecture. */
    public static final String USUAL = "llama";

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
     * Returns an empty text.
     *
     * @deprecated Similar keys do not mean equal computations, so errors no longer suggest another family.
     */
    @Deprecated public static String nearest(HubConfig config) { return ""; }
}
