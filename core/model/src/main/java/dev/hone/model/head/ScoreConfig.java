package dev.hone.model.head;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.family.Families;
import dev.hone.model.family.MeanLayer;
import dev.hone.text.template.ScorerFolder;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and writes the score head's settings in {@code config.json}. In addition to Hugging Face's keys, Hone uses the
 * following ones, which other libraries ignore:
 *
 * <ul>
 *   <li>{@code score_pooling}, if it differs from the family's default
 *   <li>{@code score_normaliser}
 *   <li>{@code score_kind}: {@code bins} with {@code score_bins}, or {@code steps} with {@code step_separator}
 *   <li>{@code score_normalised_mean}, see {@link MeanLayer}
 *   <li>{@code score_classifier}, see {@link ClassifierSpec}
 *   <li>{@code scorer_input}, see {@link ScorerReading}
 *   <li>{@code score_sentence_modules}, see {@link SentenceModules}
 *   <li>{@code role_embeddings}
 *   <li>{@code score_bias}, for a head that comes from Safe-RLHF
 * </ul>
 */
public final class ScoreConfig {
    private static final String SCORES = "ForSequenceClassification";
    private static final String LABELS = "id2label";
    private static final String POOLING = "score_pooling";
    private static final String NORMALISER = "score_normaliser";
    static final String NORMALISED_MEAN = "score_normalised_mean";
    private static final String KIND = "score_kind";
    private static final String BINS = "score_bins";
    private static final String SEPARATOR = "step_separator";
    private static final String ROLES = "role_embeddings";
    private static final String PAD = "pad_token_id";
    private static final String PROBLEM = "problem_type";
    /** Hugging Face's default number of labels. */
    private static final int USUAL_LABELS = 2;

    /** The families that transformers 5.27 cannot open for sequence classification. */
    private static final Set<String> WITHOUT_CLASS = Set.of("chatglm", "cohere", "cohere2", "gemma4_text",
            "gemma4_unified_text", "glm4_moe", "glm4_moe_lite", "granite", "granitemoehybrid", "internlm3", "lfm2",
            "minicpm", "nemotron_h", "olmoe", "qwen3_5_moe_text", "rwkv", "rwkv5", "rwkv6", "rwkv7");

    private ScoreConfig() {}

    /**
     * @throws ModelException if the folder contains a model or adapter with a score head instead of a language model
     */
    public static void requireNone(Path folder) {
        if (isIn(folder)) {
            throw new ModelException("the model in " + folder + " scores texts (" + SCORES + " in its configuration),"
                    + " expected one that writes text. Use it with hone score or as a reward; it cannot chat or be"
                    + " trained as a policy");
        }
        if (!AdapterFolder.isAdapter(folder)) { ScoreFormat.requireSupported(HubConfig.read(folder)); }
    }

    /** Whether a folder contains a model or an adapter with a score head. */
    public static boolean isIn(Path folder) {
        return AdapterFolder.isAdapter(folder) ? AdapterFolder.scores(folder) : scores(HubConfig.read(folder));
    }

    /** Whether the configuration belongs to a model with a score head. */
    public static boolean scores(HubConfig config) {
        return config.texts("architectures").stream().anyMatch(name -> name.endsWith(SCORES))
                || ScoreFormat.of(config) != ScoreFormat.TRANSFORMERS;
    }

    /**
     * Whether the model is a cross-encoder of sentence-transformers, which reads question and answer as separate texts.
     */
    static boolean readsPairs(HubConfig config) { return ScorerFolder.PAIR_KEYS.stream().anyMatch(config::has); }

    /** The configuration that a model gets with the usual head of a reward model. */
    public static ObjectNode withOneScore(HubConfig config) {
        return saved(config, 1, Pooling.usual(config), OptionalInt.empty(), ScoreMeaning.LABELS, Optional.empty(),
                false);
    }

    public static int labels(HubConfig config) {
        if (ScoreFormat.of(config) != ScoreFormat.TRANSFORMERS) { return config.count("score_dim", 1); }
        JsonNode names = config.json().path(LABELS);
        return names.isObject() && !names.isEmpty()
                ? names.size()
                : config.count("num_labels", config.count("_num_labels", USUAL_LABELS));
    }

    /**
     * The label names from {@code id2label}, or Hugging Face's default names {@code LABEL_0}, {@code LABEL_1} and so
     * on.
     */
    public static List<String> names(HubConfig config, int labels) {
        JsonNode names = config.json().path(LABELS);
        return IntStream.range(0, labels).mapToObj(label -> {
            JsonNode name = names.path(Integer.toString(label));
            return names.size() == labels && name.isString() ? name.stringValue() : "LABEL_" + label;
        }).toList();
    }

    public static Optional<Pooling> pooling(HubConfig config) {
        if (config.has(SentenceModules.KEY)) { return Optional.empty(); }
        if (!config.has(POOLING) && Pooling.isConfigurable(config) && scores(config)) {
            return Optional.of(Pooling.usual(config));
        }
        return config.text(POOLING).map(name -> Stream.of(Pooling.values()).filter(p -> key(p).equals(name)).findFirst()
                .orElseThrow(() -> config.wrong(POOLING, name, "last, first or mean")));
    }

    public static ScoreMeaning meaning(HubConfig config) {
        return config.text(KIND).map(kind -> switch (kind) {
            case "bins" -> ScoreMeaning.bins(config.json().path(BINS).path("lowest").asDouble(0),
                    config.json().path(BINS).path("width").asDouble(1));
            case "steps" -> ScoreMeaning.steps(config.text(SEPARATOR).filter(text -> !text.isEmpty())
                    .orElseThrow(() -> config.wrong(SEPARATOR, "nothing", "the text that ends a step")));
            default -> throw config.wrong(KIND, kind, "bins or steps");
        }).orElseGet(() -> {
            List<String> names = names(config, config.json().path(LABELS).size());
            return names.size() < 2 || names.contains("LABEL_0") ? ScoreMeaning.LABELS : ScoreMeaning.classes(names);
        });
    }

    /** Whether the model normalises the mean of its tokens. */
    public static boolean normalisesMean(HubConfig config) { return config.flag(NORMALISED_MEAN, false); }

    /** Whether the model has role embeddings for prompt and answer. */
    public static boolean roleEmbeddings(HubConfig config) { return config.json().path(ROLES).asBoolean(false); }

    public static OptionalInt padToken(HubConfig config) {
        boolean none = config.json().path(PAD).asInt(0) < 0; // the first LLaMA models use -1
        return none ? OptionalInt.empty() : config.tokenIds(PAD).stream().mapToInt(Integer::intValue).findFirst();
    }

    /** The saved normaliser, if there is one for this number of labels. */
    public static Optional<ScoreNormaliser> normaliser(HubConfig config, int labels) {
        JsonNode found = config.json().path(NORMALISER);
        try {
            if (!found.isObject()) {
                return ScoreFormat.normaliser(config, labels).filter(stored -> stored.labels() == labels);
            }
            return Optional.of(new ScoreNormaliser(found.path("count").asLong(), numbers(found, "mean"),
                    numbers(found, "std"))).filter(normaliser -> normaliser.labels() == labels);
        } catch (IllegalArgumentException e) {
            throw config.refused(e);
        }
    }

    private static List<Double> numbers(JsonNode found, String key) {
        return found.path(key).valueStream().map(node -> node.isNumber() ? node.doubleValue() : Double.NaN).toList();
    }

    /** A warning if transformers cannot open a reward model of this family with its trained head. */
    public static Optional<String> transformersWarning(HubConfig config) {
        String type = config.modelType();
        if (!WITHOUT_CLASS.contains(type) && !config.flag("is_encoder_decoder", false)) { return Optional.empty(); }
        return Optional.of("transformers "
                + (WITHOUT_CLASS.contains(type)
                        ? "has no class for a reward model of the family " + type
                        : "opens a reward model of the family " + type + " with a new random head")
                + ". Other programs can get its scores from hone serve");
    }

    /** The configuration to save with the model. */
    static ObjectNode saved(HubConfig config, int labels, Pooling pooling, OptionalInt padToken,
            ScoreMeaning meaning, Optional<ScoreNormaliser> normaliser, boolean roleEmbeddings) {
        ObjectNode json = MeanLayer.counted(config.json(), false);
        ScoreFormat.convert(config, json);
        String side = config.modelType().endsWith("_text") ? "Text" : ""; // the shorter name is the multimodal class
        json.putArray("architectures").add(Families.of(config).label() + side + SCORES);
        boolean named = json.path(LABELS).isObject() && json.get(LABELS).size() == labels;
        boolean classes = meaning.classes().size() == labels;
        if (classes || !named) {
            json.remove(List.of("num_labels", "_num_labels", PROBLEM));
            ObjectNode names = json.putObject(LABELS);
            ObjectNode ids = json.putObject("label2id");
            for (int label = 0; label < labels; label++) {
                String name = classes ? meaning.classes().get(label) : "LABEL_" + label;
                names.put(Integer.toString(label), name);
                ids.put(name, label);
            }
        }
        if (!json.hasNonNull(PROBLEM)) {
            json.put(PROBLEM, labels == 1 ? "regression" : "single_label_classification");
        }
        padToken.ifPresent(id -> json.put(PAD, id));
        json.remove(List.of(POOLING, NORMALISED_MEAN, NORMALISER, KIND, BINS, SEPARATOR, ROLES));
        if (roleEmbeddings) { json.put(ROLES, true); }
        if (!pooling.isStandard(config)) {
            json.put(POOLING, key(pooling));
        } else if (pooling != Pooling.usual(config)) {
            json.put("classifier_pooling", pooling == Pooling.MEAN ? "mean" : "cls");
        }
        if (meaning.kind() != ScoreMeaning.Kind.LABELS) { json.put(KIND, key(meaning.kind())); }
        if (meaning.kind() == ScoreMeaning.Kind.BINS && !meaning.equals(ScoreMeaning.BINS)) {
            json.putObject(BINS).put("lowest", meaning.lowest()).put("width", meaning.width());
        }
        if (meaning.kind() == ScoreMeaning.Kind.STEPS) { json.put(SEPARATOR, meaning.stepSeparator()); }
        normaliser.ifPresent(kept -> {
            ObjectNode moments = json.putObject(NORMALISER).put("count", kept.count());
            kept.means().forEach(moments.putArray("mean")::add);
            kept.deviations().forEach(moments.putArray("std")::add);
        });
        return json;
    }

    private static String key(Enum<?> choice) { return choice.name().toLowerCase(Locale.ROOT); }
}
