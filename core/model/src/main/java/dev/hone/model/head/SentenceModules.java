package dev.hone.model.head;

import module java.base;

import dev.hone.config.io.JsonNodes;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.family.Families;
import dev.hone.tensor.autograd.Activation;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The modules of sentence-transformers that turn hidden states into the embedding of a text. They come from {@code
 * modules.json}, or from the {@code config.json} of a scorer that Hone has trained with them.
 *
 * @param pooling the results of several modes are concatenated
 * @param listed the settings of each module with its type and path, for saving
 */
public record SentenceModules(List<Mode> pooling, List<Step> steps, List<ObjectNode> listed) {
    static final String KEY = "score_sentence_modules";
    private static final String FILE = "modules.json";
    private static final String POOLING = "Pooling";
    private static final String TRANSFORMER = "Transformer";
    private static final String REMEDY = ". Choose another model, or train with --pooling mean to leave out all modules";
    private static final Map<String, Activation> ACTIVATIONS = Map.of("Tanh", Activation.TANH, "ReLU", Activation.RELU,
            "GELU", Activation.GELU, "SiLU", Activation.SILU);

    /** The kinds of pooling, in the order in which older files concatenate them. */
    public enum Mode {
        CLS("cls_token"),
        MAX("max_tokens"),
        MEAN("mean_tokens"),
        /** The sum, divided by the root of the length. */
        MEAN_SQRT_LEN_TOKENS("mean_sqrt_len_tokens"),
        /** Each token has its position as its weight. */
        WEIGHTEDMEAN("weightedmean_tokens"),
        LASTTOKEN("lasttoken");

        private final String olderKey;

        Mode(String olderKey) { this.olderKey = "pooling_mode_" + olderKey; }

        String key() { return name().toLowerCase(Locale.ROOT); }
    }

    /** A module after the pooling. */
    public sealed interface Step {}

    /** @param path its folder in the sentence model */
    public record Dense(String path, int inputs, int outputs, boolean bias,
            Optional<Activation> activation) implements Step {
        String root() { return "sentence_modules." + path + "."; }

        /** The prefix of its tensors in a scorer. */
        public String name() { return root() + "linear"; }
    }

    /** Scales a vector to length 1. */
    public record Normalize() implements Step {}

    /** Whether a model represents texts by vectors: an encoder, or a decoder that sentence-transformers pools. */
    public static boolean embeds(HubConfig config) { return Families.isEncoder(config) || areListed(config); }

    static boolean areListed(HubConfig config) { return poolings(config).findAny().isPresent(); }

    static boolean poolsPrefix(HubConfig config) {
        return poolings(config).allMatch(module -> module.path("include_prompt").asBoolean(true));
    }

    private static Stream<ObjectNode> poolings(HubConfig config) {
        return list(config).stream().filter(module -> type(module).equals(POOLING));
    }

    /**
     * The modules that a score head on this model needs. Empty for an encoder that only pools the mean or the first
     * token, because transformers can open that model with its usual head.
     *
     * @throws ModelException for a module that Hone lacks
     */
    static Optional<SentenceModules> of(HubConfig config) {
        return read(config).filter(all -> config.has(KEY) || !Families.isEncoder(config)
                || !all.pooling.equals(List.of(Mode.MEAN)) && !all.pooling.equals(List.of(Mode.CLS))
                || all.steps.stream().anyMatch(Dense.class::isInstance) || !poolsPrefix(config));
    }

    /** All modules of a model; empty if it lists none. */
    static Optional<SentenceModules> read(HubConfig config) {
        List<ObjectNode> listed = list(config);
        if (listed.isEmpty()) { return Optional.empty(); }
        List<Mode> modes = List.of();
        List<Step> steps = new ArrayList<>();
        for (ObjectNode module : listed) {
            String type = type(module);
            HubConfig settings = HubConfig.of(module, "the module " + module.path("path").asString("") + " of "
                    + place(config) + REMEDY);
            if (!(modes.isEmpty() ? Set.of(POOLING) : Set.of("Dense", "Normalize", "Dropout")).contains(type)) {
                throw new ModelException(place(config) + " has the module " + type + " in " + FILE + ", which Hone"
                        + " cannot apply: expected Transformer, Pooling, and then only Dense, Normalize or Dropout"
                        + REMEDY);
            }
            settings.requireOneOf("module_output_name", "sentence_embedding");
            settings.requireOneOf("module_input_name", modes.isEmpty() ? "token_embeddings" : "sentence_embedding");
            if (type.equals(POOLING)) { modes = modes(settings); }
            if (type.equals("Dense")) { steps.add(dense(settings)); }
            if (type.equals("Normalize")) { steps.add(new Normalize()); }
        }
        return Optional.of(new SentenceModules(modes, List.copyOf(steps), listed));
    }

    private static String place(HubConfig config) { return config.folder().map(Path::toString).orElse("the model"); }

    /** @throws ModelException if sentence-transformers computes a scorer's output with modules after the transformer */
    static void requireNoneAfterHead(Path folder) {
        List<String> types = inFolder(folder).stream().map(SentenceModules::type).toList();
        if (!types.isEmpty()) {
            throw new ModelException("the cross-encoder in " + folder + " computes its scores with the modules "
                    + String.join(", ", types) + " (" + FILE + "), which Hone does not support as a head: choose a"
                    + " model whose class ends in ForSequenceClassification");
        }
    }

    private static List<Mode> modes(HubConfig settings) {
        String key = "pooling_mode";
        List<String> names = Stream.of(Mode.values()).map(Mode::key).toList();
        List<String> given = settings.json().path(key).isArray()
                ? settings.texts(key)
                : settings.text(key).stream().toList();
        if (!names.containsAll(given)) { throw settings.wrong(key, given, "one of " + String.join(", ", names)); }
        List<Mode> modes = given.isEmpty()
                ? Stream.of(Mode.values()).filter(mode -> settings.flag(mode.olderKey, false)).toList()
                : given.stream().map(name -> Mode.values()[names.indexOf(name)]).toList();
        return modes.isEmpty() ? List.of(Mode.MEAN) : modes;
    }

    private static Dense dense(HubConfig settings) {
        settings.requireFlag("use_residual", false);
        String function = settings.text("activation_function").orElse("Tanh").replaceFirst("^torch\\..*\\.", "");
        if (!ACTIVATIONS.containsKey(function) && !function.equals("Identity")) {
            throw settings.wrong("activation_function", function, "Identity, Tanh, ReLU, GELU or SiLU");
        }
        return new Dense(path(settings), settings.count("in_features"), settings.count("out_features"),
                settings.flag("bias", true), Optional.ofNullable(ACTIVATIONS.get(function)));
    }

    private static String path(HubConfig module) {
        String path = module.text("path").orElse("");
        if (!path.matches("[\\w-]*")) { throw module.wrong("path", path, "the name of a folder in the model"); }
        return path;
    }

    /** The class of a module. Classes of other libraries keep their package. */
    private static String type(JsonNode module) {
        return module.path("type").asString("").replaceFirst("^sentence_transformers\\.(.*\\.)?", "");
    }

    private static List<ObjectNode> list(HubConfig config) {
        if (config.has(KEY)) {
            return objects(config.json().path(KEY), KEY + " in the config.json of " + place(config));
        }
        return !ScoreConfig.scores(config)
                ? config.folder().map(SentenceModules::inFolder).orElse(List.of())
                : List.of();
    }

    /** The modules after the transformer. Earlier downloads have only the file of the pooling. */
    private static List<ObjectNode> inFolder(Path folder) {
        Path file = folder.resolve(FILE);
        JsonNode list = JsonNodeFactory.instance.arrayNode();
        if (Files.isRegularFile(file)) {
            try {
                list = JsonNodes.read(new JsonFactory(), file);
            } catch (JacksonException e) {
                throw new ModelException(file + " is not JSON (" + e.getOriginalMessage() + "): copy it again", e);
            }
        } else if (Files.isRegularFile(folder.resolve("1_Pooling/config.json"))) {
            ((ArrayNode) list).addObject().put("type", POOLING).put("path", "1_Pooling");
        }
        List<ObjectNode> modules = new ArrayList<>();
        for (ObjectNode entry : objects(list, file.toString())) {
            String type = type(entry);
            if (type.equals(TRANSFORMER) && modules.isEmpty()) { continue; }
            String path = path(HubConfig.of(entry, file.toString()));
            Path own = folder.resolve(path).resolve("config.json");
            boolean configured = !path.isEmpty() && Files.isRegularFile(own);
            if (!configured && (type.equals(POOLING) || type.equals("Dense"))) {
                throw new ModelException("no " + own + ", expected the settings of the module " + type + " in " + file
                        + ": copy the model again with its subfolders");
            }
            modules.add((configured ? HubConfig.readFile(own).json() : entry.objectNode()).put("type", type).put("path",
                    path));
        }
        return List.copyOf(modules);
    }

    private static List<ObjectNode> objects(JsonNode list, String where) {
        if (!list.isArray() || !list.valueStream().allMatch(module -> module.path("type").isString())) {
            throw new ModelException(
                    where + " is damaged, expected a list of modules with types: copy the model again");
        }
        return list.valueStream().map(ObjectNode.class::cast).toList();
    }

    /** The most similar pooling of an ordinary head. */
    Pooling nearest() {
        if (pooling.equals(List.of(Mode.CLS))) { return Pooling.FIRST; }
        return pooling.equals(List.of(Mode.LASTTOKEN)) ? Pooling.LAST : Pooling.MEAN;
    }

    /** For example {@code max pooling, Dense, Normalize}. */
    public String describe() {
        return pooling.stream().map(Mode::key).collect(Collectors.joining(" and ", "", " pooling"))
                + steps.stream().map(step -> ", " + step.getClass().getSimpleName()).collect(Collectors.joining());
    }

    void write(ObjectNode config) { config.putArray(KEY).addAll(listed); }
}
