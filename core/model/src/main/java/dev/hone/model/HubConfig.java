package dev.hone.model;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.config.io.JsonNodes;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A Hugging Face {@code config.json}. It accepts the key names of transformers 5 and older versions. Unknown keys are
 * preserved when the model is saved.
 */
public final class HubConfig {
    /** Python writes an infinite number as {@code Infinity}. */
    private static final JsonFactory JSON = JsonFactory.builder().enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();
    private static final String ROPE = "rope_parameters.";
    /** The keys of rotary positions that Hone reads, and those that change nothing for text. */
    private static final Set<String> ROPE_KEYS = Set.of("rope_type", "type", "rope_theta", "partial_rotary_factor",
            "factor", "low_freq_factor", "high_freq_factor", "original_max_position_embeddings", "attention_factor",
            "beta_fast", "beta_slow", "truncate", "mscale", "mscale_all_dim", "max_position_embeddings", "finetuned",
            "mrope_interleaved");

    private final ObjectNode root;
    private final String where;

    /** The configuration of the multimodal model whose text side this is. */
    private final Optional<ObjectNode> wrapper;
    private final Optional<Path> folder;
    /** The keys that callers have asked for. */
    private final Set<String> asked = ConcurrentHashMap.newKeySet();

    private HubConfig(ObjectNode json, Optional<ObjectNode> text, String where, Optional<Path> folder) {
        this.root = text.orElse(json);
        if (root.has("padded_vocab_size") && !root.has("vocab_size")) { // ChatGLM
            root.set("vocab_size", root.get("padded_vocab_size"));
        }
        this.where = where;
        this.wrapper = text.map(any -> json);
        this.folder = folder;
    }

    /** Reads {@code config.json} of a model folder. For an adapter without one, reads the base model's. */
    public static HubConfig read(Path folder) {
        Path file = folder.resolve("config.json");
        if (!Files.isRegularFile(file) && AdapterFolder.isAdapter(folder)) {
            return read(AdapterFolder.baseFolder(folder));
        }
        requireFolder(folder);
        if (!Files.isRegularFile(file)) {
            throw new ModelException("no config.json in " + folder + ": expected a model folder in Hugging Face format."
                    + " Give the folder that holds config.json, the weights (*.safetensors) and tokenizer.json");
        }
        return readFile(file);
    }

    /** @throws ModelException if the path of a model is no folder */
    @Internal
    public static void requireFolder(Path folder) {
        if (!Files.isDirectory(folder)) {
            throw new ModelException((Files.exists(folder) ? folder + " is a file" : "there is no folder " + folder)
                    + ", expected a model folder in Hugging Face format (config.json, *.safetensors, tokenizer.json), a"
                    + " GGUF file, or a name on the hub. Such names have the form OWNER/NAME, as in"
                    + " HuggingFaceTB/SmolLM2-135M-Instruct");
        }
    }

    /** Reads another configuration file, such as {@code generation_config.json}. */
    public static HubConfig readFile(Path file) {
        try {
            return of(JsonNodes.read(JSON, file), file.toString(),
                    Optional.ofNullable(file.toAbsolutePath().getParent()));
        } catch (JacksonException e) {
            throw new ModelException(file + " is not JSON: " + e.getOriginalMessage(), e);
        }
    }

    public static HubConfig parse(String json) {
        return of(JsonNodes.parse(JSON, json), "the given configuration", Optional.empty());
    }

    /** @param where the source of the values, for messages */
    public static HubConfig of(ObjectNode json, String where) { return of(json, where, Optional.empty()); }

    private static HubConfig of(JsonNode json, String where, Optional<Path> folder) {
        if (json instanceof ObjectNode object) {
            return new HubConfig(object, DefaultConfigs.text(object), where, folder);
        }
        throw new ModelException(where + " holds no JSON object");
    }

    public String modelType() { return text("model_type").orElseThrow(() -> missing("model_type", "a family name")); }

    /** A copy of the configuration, for saving. Of a multimodal model, this is the text side's. */
    public ObjectNode json() { return root.deepCopy(); }

    /** This configuration with other values. */
    @Internal
    public HubConfig with(ObjectNode json) { return new HubConfig(json, Optional.empty(), where, folder); }

    /** The folder from which this configuration was read. */
    public Optional<Path> folder() { return folder; }

    /** Whether this is the text side of a multimodal model, which transformers wraps in another class. */
    public boolean isWrapped() { return wrapper.isPresent(); }

    /** The whole configuration of the multimodal model whose text side this is. */
    public Optional<HubConfig> wrapper() {
        return wrapper.map(whole -> new HubConfig(whole, Optional.empty(), where, folder));
    }

    /** The object under a key, such as {@code vision_config}. It has no values if the key is missing. */
    public HubConfig section(String key) {
        ObjectNode inner = value(key).orElse(null) instanceof ObjectNode object
                ? object
                : JsonNodeFactory.instance.objectNode();
        return new HubConfig(inner, Optional.empty(), key + " of " + where, folder);
    }

    /** Whether a key has a value. In all keys, a dot leads into an object. */
    public boolean has(String key) { return value(key).isPresent(); }

    /**
     * The configuration to save with the whole multimodal model.
     *
     * @param changed {@link #json} with other values; returned as it is if this model has no wrapper
     */
    public ObjectNode wrapped(ObjectNode changed) {
        if (wrapper.isEmpty()) { return changed; }
        ObjectNode whole = wrapper.get().deepCopy();
        ObjectNode text = whole.get("text_config") instanceof ObjectNode section ? section : whole;
        for (Map.Entry<String, JsonNode> entry : changed.properties()) {
            String key = entry.getKey();
            if (entry.getValue().equals(root.get(key))) { continue; }
            text.set(key, entry.getValue());
            if (whole.has(key) || DefaultConfigs.SHARED.contains(key)) { whole.set(key, entry.getValue()); }
        }
        List<String> removed = root.propertyNames().stream().filter(key -> !changed.has(key)).toList();
        text.remove(removed);
        return whole.remove(removed);
    }

    /** Whether a caller has read this key, or has looked for it. */
    public boolean wasAsked(String key) { return asked.contains(key); }

    /** The first of several alternative keys that has a value; the first key if all are missing. */
    public String named(String... names) {
        return Arrays.stream(names).filter(name -> value(name).isPresent()).findFirst().orElse(names[0]);
    }

    /** A required positive integer. */
    public int count(String key) {
        return optionalCount(key).orElseThrow(() -> missing(key, "a positive whole number"));
    }

    public int count(String key, int otherwise) { return optionalCount(key).orElse(otherwise); }

    /** A positive integer; empty if the key is missing or null. */
    public Optional<Integer> optionalCount(String key) { return integer(key, 1, "a positive whole number"); }

    private Optional<Integer> integer(String key, int least, String expected) {
        return value(key).map(node -> {
            if (!node.isIntegralNumber() || !node.canConvertToInt() || node.intValue() < least) {
                throw wrong(key, node, expected);
            }
            return node.intValue();
        });
    }

    /** An integer of at least 0. */
    public int wholeNumber(String key, int otherwise) {
        return integer(key, 0, "a whole number, 0 or more").orElse(otherwise);
    }

    public double number(String key, double otherwise) {
        return value(key).map(node -> number(key, node)).orElse(otherwise);
    }

    public Optional<Double> optionalNumber(String key) { return value(key).map(node -> number(key, node)); }

    /** A list of integers; empty if the key is missing. */
    public List<Integer> numbers(String key) {
        List<Integer> numbers = new ArrayList<>();
        value(key).ifPresent(node -> node.forEach(entry -> numbers.add((int) number(key, entry))));
        return numbers;
    }

    /** A number above 0. */
    public double positive(String key, double otherwise) {
        return value(key).map(node -> positive(key, node)).orElse(otherwise);
    }

    /** A number from 0 to less than 1. */
    public double probability(String key, double otherwise) {
        double found = number(key, otherwise);
        if (!(found >= 0 && found < 1)) { throw wrong(key, found, "a probability, at least 0 and less than 1"); }
        return found;
    }

    /**
     * Throws an exception if the key has a value other than {@code texts}. The message names the first one as expected.
     */
    public void requireOneOf(String key, String... texts) {
        text(key).filter(text -> !List.of(texts).contains(text))
                .ifPresent(text -> { throw wrong(key, text, texts[0]); });
    }

    /** Throws an exception if the flag is set to the other value. */
    public void requireFlag(String key, boolean expected) {
        if (flag(key, expected) != expected) {
            throw wrong(key, !expected, expected + ": other variants of this family are not supported");
        }
    }

    private double positive(String key, JsonNode node) {
        double found = number(key, node);
        if (found <= 0) { throw wrong(key, node, "a number above 0"); }
        return found;
    }

    public boolean flag(String key, boolean otherwise) {
        return value(key).map(node -> {
            if (!node.isBoolean()) { throw wrong(key, node, "true or false"); }
            return node.booleanValue();
        }).orElse(otherwise);
    }

    public Optional<String> text(String key) {
        return value(key).map(node -> {
            if (!node.isString()) { throw wrong(key, node, "a text"); }
            return node.stringValue();
        });
    }

    /** The token ids of a key that holds one id or a list. */
    public List<Integer> tokenIds(String key) {
        List<Integer> ids = new ArrayList<>();
        value(key).ifPresent(node -> {
            for (JsonNode id : node.isArray() ? node : JsonNodeFactory.instance.arrayNode().add(node)) {
                if (!id.isIntegralNumber() || !id.canConvertToInt() || id.intValue() < 0) {
                    throw wrong(key, node, "a token id, 0 or more, or a list of them; null for none");
                }
                ids.add(id.intValue());
            }
        });
        return ids;
    }

    /** A list of strings; empty if the key is missing. */
    public List<String> texts(String key) {
        List<String> texts = new ArrayList<>();
        value(key).ifPresent(node -> node.forEach(entry -> {
            if (!entry.isString()) { throw wrong(key, node, "a list of texts"); }
            texts.add(entry.stringValue());
        }));
        return texts;
    }

    /**
     * The values in {@code per_layer_config} that differ in each layer; empty if that key is missing.
     *
     * @param keys the keys that may differ
     */
    public Optional<List<HubConfig>> perLayer(int layers, String... keys) {
        Optional<JsonNode> given = value("per_layer_config");
        if (given.isEmpty()) { return Optional.empty(); }
        List<HubConfig> all = new ArrayList<>(
                Collections.nCopies(layers, of(JsonNodeFactory.instance.objectNode(), where, folder)));
        for (Map.Entry<String, JsonNode> layer : given.get().properties()) {
            int index = layer.getKey().matches("\\d{1,6}") ? Integer.parseInt(layer.getKey()) : layers;
            if (index >= layers || !List.of(keys).containsAll(layer.getValue().propertyNames())) {
                throw wrong("per_layer_config." + layer.getKey(), layer.getValue(),
                        "a layer below " + layers + " with no other keys than " + String.join(" and ", keys));
            }
            all.set(index, of(layer.getValue(), where, folder));
        }
        return Optional.of(all);
    }

    /** The rotary positions of a configuration that uses the same ones in all layers. */
    public RopeSpec rope(int headSize, int positions, double share) { return rope("", headSize, positions, share); }

    /**
     * Reads rotary positions from {@code rope_parameters}, or from {@code rope_scaling} and the older top-level keys.
     *
     * @param layers the layer type to read, if the configuration has separate parameters for each type
     * @param share default for the share of a head's columns that are rotated
     */
    public RopeSpec rope(String layers, int headSize, int positions, double share) {
        JsonNode all = ropeParameters();
        JsonNode given = all.path(layers).isObject() ? all.path(layers) : all;
        double base = ropeNumber(given, "rope_theta", "rotary_emb_base", 10000);
        double turned = ropeNumber(given, "partial_rotary_factor", "rotary_pct", share);
        requireKnownRope(given);
        if (given.path("rope_type").asString("").equals("proportional") && turned <= 1 && headSize % 2 == 0) {
            return new RopeSpec(base, headSize, false,
                    new RopeSpec.Proportional((int) (turned * headSize / 2), numberOf(given, "factor", 1)));
        }
        int columns = (int) (headSize * turned);
        if (turned > 1 || columns == 0 || columns % 2 != 0) {
            throw wrong("partial_rotary_factor", turned,
                    "a fraction that selects an even number of a head's " + headSize + " dimensions");
        }
        return new RopeSpec(base, columns, false, scaling(given, columns / 2, positions));
    }

    private void requireKnownRope(JsonNode given) {
        for (Map.Entry<String, JsonNode> entry : given.properties()) {
            String key = entry.getKey();
            if (!ROPE_KEYS.contains(key) && !wasAsked(ROPE + key) && entry.getValue().isValueNode()
                    && !entry.getValue().isNull()) {
                throw wrong(ROPE + key, entry.getValue(),
                        "no such key: it changes the rotary positions in a way that Hone does not know");
            }
        }
    }

    private JsonNode ropeParameters() {
        return value("rope_parameters").or(() -> value("rope_scaling")).orElse(JsonNodeFactory.instance.objectNode());
    }

    /** A number in {@code rope_parameters} that only some families have. Ask for it before {@link #rope}. */
    public double ropeParameter(String key, double otherwise) {
        asked.add(ROPE + key);
        JsonNode given = ropeParameters();
        return given.hasNonNull(key) ? number(key, given.get(key)) : otherwise;
    }

    private RopeSpec.Scaling scaling(JsonNode given, int pairs, int positions) {
        String type = given.path("rope_type").asString(given.path("type").asString("default"));
        return switch (type) {
            case "default" -> new RopeSpec.Linear(1);
            case "linear" -> new RopeSpec.Linear(required(given, "factor"));
            case "dynamic" -> new RopeSpec.Dynamic(required(given, "factor"), positions);
            case "llama3" -> new RopeSpec.Llama3(required(given, "factor"), required(given, "low_freq_factor"),
                    required(given, "high_freq_factor"), (int) required(given, "original_max_position_embeddings"));
            case "yarn" -> yarn(given, positions);
            case "longrope", "su" -> longRope(given, pairs, positions);
            default ->
                throw wrong("rope_type", given, "default, linear, dynamic, llama3, yarn, longrope or proportional");
        };
    }

    private RopeSpec.Yarn yarn(JsonNode given, int positions) {
        double factor = required(given, "factor");
        double all = numberOf(given, "mscale_all_dim", 0);
        double one = numberOf(given, "mscale", 0);
        double length = numberOf(given, "attention_factor",
                one > 0 && all > 0 ? length(factor, one) / length(factor, all) : length(factor, 1));
        return new RopeSpec.Yarn(factor, numberOf(given, "beta_fast", 32), numberOf(given, "beta_slow", 1),
                (int) numberOf(given, "original_max_position_embeddings", positions),
                given.path("truncate").asBoolean(true), length);
    }

    /** YaRN's additional factor on attention scores ({@code mscale_all_dim}), which some families use. */
    public double softmaxFactor() {
        JsonNode given = ropeParameters();
        double all = numberOf(given, "mscale_all_dim", 0);
        return all == 0 ? 1 : Math.pow(length(required(given, "factor"), all), 2);
    }

    /** 0.1·m·ln(factor) + 1 (arXiv 2309.00071, equation 22). */
    private static double length(double factor, double m) {
        return factor <= 1 ? 1 : 0.1 * m * Math.log(factor) + 1;
    }

    private RopeSpec.LongRope longRope(JsonNode given, int pairs, int positions) {
        int window = (int) numberOf(given, "original_max_position_embeddings",
                count("original_max_position_embeddings", positions));
        double factor = Math.max(1, (double) positions / window);
        return new RopeSpec.LongRope(factors(given, "short_factor", pairs), factors(given, "long_factor", pairs),
                window, numberOf(given, "attention_factor", Math.sqrt(1 + Math.log(factor) / Math.log(window))));
    }

    private List<Double> factors(JsonNode given, String key, int pairs) {
        List<Double> factors = new ArrayList<>();
        given.path(key).forEach(factor -> factors.add(positive(key, factor)));
        if (factors.size() != pairs) {
            throw wrong(key, given.path(key), pairs + " numbers, one for each pair of rotary"
                    + " dimensions");
        }
        return factors;
    }

    private double numberOf(JsonNode given, String key, double otherwise) {
        return given.hasNonNull(key) ? positive(key, given.get(key)) : otherwise;
    }

    private double ropeNumber(JsonNode given, String key, String older, double otherwise) {
        return given.has(key) ? positive(key, given.get(key)) : positive(key, positive(older, otherwise));
    }

    private double required(JsonNode given, String key) {
        if (!given.has(key)) { throw missing("rope_parameters." + key, "a number"); }
        return positive(key, given.get(key));
    }

    private double number(String key, JsonNode node) {
        if (!node.isNumber() || !Double.isFinite(node.doubleValue())) { throw wrong(key, node, "a number"); }
        return node.doubleValue();
    }

    private Optional<JsonNode> value(String key) {
        asked.add(key);
        JsonNode value = root.has(key) ? root.get(key) : root.at("/" + key.replace('.', '/'));
        return value.isMissingNode() || value.isNull() ? Optional.empty() : Optional.of(value);
    }

    /** An exception for an invalid value; the message names this configuration's file. */
    public ModelException wrong(String key, Object found, String expected) {
        return new ModelException(key + " is " + found + ", expected " + expected + ", in " + where);
    }

    /** Wraps an exception about an invalid value and adds this configuration's file to the message. */
    public ModelException refused(IllegalArgumentException cause) {
        return new ModelException(cause.getMessage() + ", in " + where, cause);
    }

    private ModelException missing(String key, String expected) {
        return new ModelException(key + " is missing, expected " + expected + ", in " + where);
    }
}
