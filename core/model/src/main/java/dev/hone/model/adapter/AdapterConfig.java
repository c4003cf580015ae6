package dev.hone.model.adapter;

import module java.base;
import dev.hone.hub.Hub;
import dev.hone.hub.HubName;
import dev.hone.model.AdapterFolder;
import dev.hone.model.DerivedFolder;
import dev.hone.model.GgufFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.ModelSpec;
import dev.hone.model.TrainingRecord;
import dev.hone.model.adapter.LoraSpec.AllLinear;
import dev.hone.model.adapter.LoraSpec.Choice;
import dev.hone.model.adapter.LoraSpec.Gaussian;
import dev.hone.model.adapter.LoraSpec.KaimingUniform;
import dev.hone.model.adapter.LoraSpec.Names;
import dev.hone.model.adapter.LoraSpec.Pattern;
import dev.hone.model.adapter.LoraSpec.Pissa;
import dev.hone.model.adapter.LoraSpec.Ranks;
import dev.hone.model.adapter.LoraSpec.Targets;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.RewardModel;
import dev.hone.model.layer.Linear;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * PEFT's {@code adapter_config.json} in the format of version 0.21. Unsupported options cause an exception if they are
 * enabled.
 */
public record AdapterConfig(AdapterSpec spec, ObjectNode json) {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String LORA = """
            {"alora_invocation_tokens": null, "alpha_pattern": {}, "arrow_config": null, "auto_mapping": null,
             "base_model_name_or_path": null, "bias": "none", "corda_config": null, "ensure_weight_tying": false,
             "eva_config": null, "exclude_modules": null, "fan_in_fan_out": false, "inference_mode": true,
             "init_lora_weights": true, "kasa_config": null, "layer_replication": null, "layers_pattern": null,
             "layers_to_transform": null, "loftq_config": {}, "lora_alpha": 8, "lora_bias": false, "lora_dropout": 0.0,
             "lora_ga_config": null, "megatron_config": null, "megatron_core": "megatron.core", "modules_to_save": null,
             "monteclora_config": null, "peft_type": "LORA", "peft_version": "0.21.0", "qalora_group_size": 16, "r": 8,
             "rank_pattern": {}, "revision": null, "target_modules": null, "target_parameters": null, "task_type": null,
             "trainable_token_indices": null, "use_bdlora": null, "use_dora": false, "use_qalora": false,
             "use_rslora": false, "velora_config": null}""";
    /**
     * Unsupported keys that would change the computation. They are accepted if they are missing, null, false or empty.
     */
    private static final List<String> REFUSED = List.of("alora_invocation_tokens", "arrow_config",
            "kasa_config", "layer_replication", "layers_pattern", "lora_bias", "megatron_config",
            "monteclora_config", "use_bdlora", "use_qalora",
            "velora_config");
    static final String TIED = "ensure_weight_tying";
    static final String ROWS = "trainable_token_indices";
    private static final String TOKENS = "num_virtual_tokens";
    private static final String PROMPT_START = "prompt_tuning_init";
    private static final String PROMPT_TEXT = "prompt_tuning_init_text";
    private static final String TOKENIZER = "tokenizer_name_or_path";
    private static final String PROJECTION = "prefix_projection";
    private static final String PROJECTION_WIDTH = "encoder_hidden_size";

    /** PEFT's name for the adapter type. */
    static String type(AdapterSpec spec) {
        return switch (spec) {
            case LoraSpec lora -> "LORA";
            case PromptSpec prompt -> "PROMPT_TUNING";
            case PrefixSpec prefix -> "PREFIX_TUNING";
            case StateSpec _ -> "STATE_TUNING";
        };
    }

    static AdapterConfig of(Model model, AdapterSpec spec, TargetMatcher matcher, String base) {
        ObjectNode json = switch (spec) {
            case LoraSpec lora -> lora(model, lora, matcher);
            case StateSpec _ -> JSON.createObjectNode().put("peft_type", type(spec));
            case PromptSpec _,PrefixSpec _ -> virtual(AdapterBuilder.decoder(model, spec).spec(), spec);
        };
        nameBase(json, base);
        boolean reads = model.backbone().spec().architecture() instanceof ModelSpec.Architecture.EncoderDecoder;
        json.put("task_type", model instanceof RewardModel ? "SEQ_CLS" : reads ? "SEQ_2_SEQ_LM" : "CAUSAL_LM");
        put(json, "modules_to_save", new Names(matcher.saved()));
        return new AdapterConfig(spec, json);
    }

    static void nameBase(ObjectNode json, String base) {
        if (json.has("revision")) { json.putNull("revision"); }
        Optional<HubName> name = Hub.nameOf(Path.of(base));
        json.put("base_model_name_or_path", name.map(HubName::repository)
                .or(() -> GgufFolder.weights(Path.of(base)).or(() -> DerivedFolder.temporarySource(Path.of(base)))
                        .map(Path::toString))
                .orElse(base));
        name.ifPresent(known -> json.put("revision", known.revision()));
    }

    private static ObjectNode lora(Model model, LoraSpec spec, TargetMatcher matcher) {
        ObjectNode json = (ObjectNode) JSON.readTree(LORA);
        List<Linear> linears = model.modules().linears();
        json.put("fan_in_fan_out", linears.stream().filter(Linear::inOut)
                .anyMatch(linear -> linear.held().modules().stream().anyMatch(matcher::targets)));
        put(json, "target_modules", spec.targets().chosen() instanceof AllLinear
                ? new Names(linears.stream().flatMap(linear -> linear.held().modules().stream())
                        .filter(matcher::targets).toList())
                : spec.targets().chosen());
        put(json, "exclude_modules", spec.targets().excluded());
        if (!spec.targets().layers().isEmpty()) {
            spec.targets().layers().forEach(json.putArray("layers_to_transform")::add);
        }
        json.put(TIED, spec.tokens().tied());
        spec.tokens().rows().forEach((module, ids) -> {
            if (module.isEmpty()) {
                ids.forEach(json.putArray(ROWS)::add);
            } else {
                ids.forEach(json.withObject(ROWS).putArray(module)::add);
            }
        });
        json.put("lora_dropout", spec.dropout());
        json.put("use_dora", spec.dora());
        json.put("use_rslora", spec.ranks().rslora());
        if (spec.start() instanceof Gaussian) { json.put("init_lora_weights", "gaussian"); }
        Ranks ranks = spec.start() instanceof Pissa ? doubled(spec.ranks()) : spec.ranks();
        json.put("r", ranks.r());
        json.set("lora_alpha", number(ranks.alpha()));
        ranks.rankPattern().forEach(json.putObject("rank_pattern")::put);
        ObjectNode alphas = json.putObject("alpha_pattern");
        ranks.alphaPattern().forEach((name, alpha) -> alphas.set(name, number(alpha)));
        return json;
    }

    /**
     * PiSSA is saved together with its initial factors. This doubles the rank; alpha grows so that the scale stays the
     * same.
     */
    private static Ranks doubled(Ranks ranks) {
        double factor = ranks.rslora() ? Math.sqrt(2) : 2;
        Map<String, Integer> wider = new HashMap<>(ranks.rankPattern());
        wider.replaceAll((name, rank) -> 2 * rank);
        Map<String, Double> stronger = new HashMap<>(ranks.alphaPattern());
        stronger.replaceAll((name, alpha) -> factor * alpha);
        return new Ranks(2 * ranks.r(), factor * ranks.alpha(), ranks.rslora(), wider, stronger);
    }

    /** Writes whole numbers without a decimal point. */
    private static JsonNode number(double value) {
        return value == Math.rint(value) ? JSON.valueToTree((long) value) : JSON.valueToTree(value);
    }

    private static void put(ObjectNode json, String key, Choice choice) {
        switch (choice) {
            case Names(List<String> names) when names.isEmpty() -> json.putNull(key);
            case Names(List<String> names) -> names.forEach(json.putArray(key)::add);
            case Pattern(String regex) -> json.put(key, regex);
            case AllLinear() -> json.put(key, "all-linear");
        }
    }

    private static ObjectNode virtual(ModelSpec model, AdapterSpec spec) {
        ObjectNode json = JSON.createObjectNode();
        json.putNull("auto_mapping").put("inference_mode", true).put("num_layers", model.size().layers())
                .put("num_transformer_submodules", 1).put(TOKENS, spec.virtualTokens()).put("peft_type", type(spec))
                .put("peft_version", "0.21.0").putNull("revision");
        if (spec instanceof PrefixSpec prefix) {
            int width = model.widestHeads().keyHeads() * model.widestHeads().size();
            return json.put("token_dim", width).put("num_attention_heads", model.widestHeads().keyHeads())
                    .put(PROJECTION, prefix.projection().isPresent())
                    .put(PROJECTION_WIDTH, prefix.projection().orElse(width)).putNull("init_weights");
        }
        json.put("token_dim", model.size().hidden()).put("num_attention_heads", model.attention().heads())
                .putNull(PROMPT_TEXT).putNull(TOKENIZER).putNull("tokenizer_kwargs");
        return switch (((PromptSpec) spec).start()) {
            case PromptSpec.Random() -> json.put(PROMPT_START, "RANDOM");
            case PromptSpec.SampledVocabulary() -> json.put(PROMPT_START, "SAMPLE_VOCAB");
            case PromptSpec.Text(String text, String tokenizer) -> json.put(PROMPT_START, "TEXT").put(PROMPT_TEXT, text)
                    .put(TOKENIZER, tokenizer);
        };
    }

    /** Reads the configuration of a saved adapter. */
    public static AdapterConfig read(Path folder) {
        Path file = folder.resolve(AdapterFolder.CONFIG);
        if (!Files.isRegularFile(file)) {
            throw new ModelException("no " + AdapterFolder.CONFIG + " in " + folder + ": expected an adapter in PEFT"
                    + " format. Give the folder that contains this file and " + AdapterFolder.WEIGHTS);
        }
        HubConfig config = HubConfig.readFile(file);
        List<String> saved = config.texts("modules_to_save").stream().distinct().toList();
        JsonNode type = config.json().path("peft_type");
        return new AdapterConfig(switch (type.asString("")) {
            case "LORA" -> lora(config, saved);
            case "PROMPT_TUNING" -> new PromptSpec(virtualTokens(config), promptStart(config), saved);
            case "PREFIX_TUNING" -> new PrefixSpec(virtualTokens(config), config.flag(PROJECTION, false)
                    ? OptionalInt.of(required(config, PROJECTION_WIDTH, "the hidden size of the projection"))
                    : OptionalInt.empty(), saved);
            case "STATE_TUNING" -> new StateSpec(saved);
            default -> throw config.wrong("peft_type", type, "LORA, PROMPT_TUNING or PREFIX_TUNING");
        }, config.json());
    }

    /** Restores the dropout of the training, which PEFT's file cannot hold if experts have factors. */
    AdapterConfig withTrainedDropout(Path folder) {
        if (!(spec instanceof LoraSpec lora) || lora.dropout() != 0 || !TrainingRecord.isIn(folder)) { return this; }
        return new AdapterConfig(lora.withDropout(TrainingRecord.read(folder).settings().number("lora_dropout", 0)),
                json);
    }

    private static int required(HubConfig config, String key, String expected) {
        return config.optionalCount(key).orElseThrow(() -> config.wrong(key, "missing", expected));
    }

    private static int virtualTokens(HubConfig config) {
        config.optionalCount("num_transformer_submodules").filter(count -> count != 1).ifPresent(count -> {
            throw config.wrong("num_transformer_submodules", count, "1: models with an encoder and a decoder are not"
                    + " supported");
        });
        return required(config, TOKENS, "at least 1");
    }

    private static PromptSpec.Start promptStart(HubConfig config) {
        String start = config.text(PROMPT_START).orElse("RANDOM");
        return switch (start) {
            case "RANDOM" -> new PromptSpec.Random();
            case "SAMPLE_VOCAB" -> new PromptSpec.SampledVocabulary();
            case "TEXT" -> new PromptSpec.Text(config.text(PROMPT_TEXT).orElse(""), config.text(TOKENIZER).orElse(""));
            default -> throw config.wrong(PROMPT_START, start, "TEXT, RANDOM or SAMPLE_VOCAB");
        };
    }

    private static LoraSpec lora(HubConfig config, List<String> saved) {
        ObjectNode json = config.json();
        if (!json.path("bias").asString("none").equals("none")) {
            throw config.wrong("bias", json.path("bias"), "none: train the modules fully (modules_to_save) instead");
        }
        REFUSED.stream().filter(key -> isOn(json.path(key))).findFirst().ifPresent(key -> {
            throw config.wrong(key, json.path(key), "none: it is not supported");
        });
        if (!config.texts(PeftLayout.PARAMETERS).stream().allMatch(PeftLayout::isExperts)) {
            throw config.wrong(PeftLayout.PARAMETERS, json.path(PeftLayout.PARAMETERS),
                    "none or the projections of experts: others are not supported");
        }
        Ranks ranks = new Ranks(required(config, "r", "a rank"), config.number("lora_alpha", 8),
                config.flag("use_rslora", false),
                map(config, "rank_pattern", JsonNode::isIntegralNumber, JsonNode::intValue),
                map(config, "alpha_pattern", JsonNode::isNumber, JsonNode::doubleValue));
        return new LoraSpec(
                new Targets(choice(config, "target_modules"), choice(config, "exclude_modules"), layers(config)), ranks,
                config.number("lora_dropout", 0), config.flag("use_dora", false), start(config), saved,
                new LoraSpec.Tokens(config.flag(TIED, false), tokens(config)));
    }

    /** Token ids by module. A plain list applies to the input embedding. */
    private static Map<String, List<Integer>> tokens(HubConfig config) {
        JsonNode value = config.json().path(ROWS);
        Map<String, List<Integer>> tokens = new TreeMap<>();
        if (value.isArray()) { tokens.put("", ids(config, value)); }
        value.propertyStream().forEach(entry -> tokens.put(entry.getKey(), ids(config, entry.getValue())));
        return tokens;
    }

    private static List<Integer> ids(HubConfig config, JsonNode list) {
        return list.valueStream().map(id -> {
            if (!id.isIntegralNumber() || !id.canConvertToInt() || id.intValue() < 0) {
                throw config.wrong(ROWS, list, "a list of token ids, or a map from module names to such lists");
            }
            return id.intValue();
        }).toList();
    }

    private static boolean isOn(JsonNode value) {
        return !(value.isMissingNode() || value.isNull() || value.isContainer() && value.isEmpty()
                || value.isBoolean() && !value.booleanValue());
    }

    private static Choice choice(HubConfig config, String key) {
        JsonNode value = config.json().path(key);
        if (!value.isString()) { return new Names(config.texts(key)); }
        String text = value.stringValue();
        return text.equalsIgnoreCase("all-linear") ? new AllLinear() : new Pattern(text);
    }

    private static List<Integer> layers(HubConfig config) {
        JsonNode value = config.json().path("layers_to_transform");
        return (value.isNumber() ? Stream.of(value) : value.valueStream()).map(layer -> {
            if (!layer.isIntegralNumber()) {
                throw config.wrong("layers_to_transform", value, "a layer index, or a list of them");
            }
            return layer.intValue();
        }).toList();
    }

    /**
     * The initialisation of a saved adapter. It only matters for PiSSA, whose initial factors may be recomputed from
     * the base.
     */
    private static LoraSpec.Start start(HubConfig config) {
        JsonNode value = config.json().path("init_lora_weights");
        String name = value.asString("true");
        return switch (name) {
            case "pissa" -> new Pissa(OptionalInt.empty());
            case "gaussian" -> new Gaussian();
            case "true", "false", "eva", "orthogonal" -> new KaimingUniform();
            default -> {
                if (name.matches("pissa_niter_[1-9]\\d{0,3}")) {
                    yield new Pissa(OptionalInt.of(Integer.parseInt(name.substring("pissa_niter_".length()))));
                }
                throw config.wrong("init_lora_weights", value,
                        "true, gaussian or pissa: other initialisations modify the base model");
            }
        };
    }

    private static <V> Map<String, V> map(HubConfig config, String key, Predicate<JsonNode> fits,
            Function<JsonNode, V> value) {
        return config.json().path(key).propertyStream().collect(Collectors.toMap(Map.Entry::getKey, entry -> {
            if (!fits.test(entry.getValue())) {
                throw config.wrong(key + "." + entry.getKey(), entry.getValue(), "a number");
            }
            return value.apply(entry.getValue());
        }));
    }
}
