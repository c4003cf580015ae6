package dev.hone.model.head;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.family.Families;
import dev.hone.model.family.HeadPlan;
import dev.hone.model.family.StoredNames;
import dev.hone.model.layer.StoredTensors;
import dev.hone.tensor.Scope;
import dev.hone.text.template.ScorerFolder;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The ways in which libraries store a score head. Hone reads all of them as transformers' head {@code score}, and saves
 * them under that name.
 */
enum ScoreFormat {
    TRANSFORMERS,
    /** {@code score_head} with a bias, and the tensors of a normaliser. */
    SAFE_RLHF,
    /** A head of one row, whose name is in {@code value_head_prefix}. */
    OPEN_RLHF;

    private static final String BIAS = "score_bias";
    private static final String PREFIX = "value_head_prefix";
    private static final Set<String> OPEN_RLHF_CLASSES = Set.of("RewardModel", "CriticModel",
            "LLMForSequenceRegression");
    /** Words in the names of classes that score texts. */
    private static final Pattern SCORING = Pattern
            .compile("Reward|Classif|Scor|Critic|Regress|Value|[Rr]ank|Preference|RM");
    /** The head on the embeddings of a sentence model. */
    private static final HeadPlan ON_EMBEDDINGS = new HeadPlan(Optional.empty(), HeadPlan.SCORE.output(), true, 0);

    static ScoreFormat of(HubConfig config) {
        List<String> classes = config.texts("architectures");
        if (classes.stream().anyMatch(ScorerFolder::isSafeRlhf)) { return SAFE_RLHF; }
        return config.has(PREFIX) || classes.stream().anyMatch(OPEN_RLHF_CLASSES::contains) ? OPEN_RLHF : TRANSFORMERS;
    }

    /** @throws ModelException if the model's class scores texts with its own code */
    static void requireSupported(HubConfig config) {
        if (of(config) != TRANSFORMERS) { return; }
        for (String name : config.texts("architectures")) {
            boolean standard = name.endsWith("ForSequenceClassification")
                    && !config.has("auto_map.AutoModelForSequenceClassification");
            if (!standard && !name.endsWith("ForCausalLM") && SCORING.matcher(name).find()) {
                throw new ModelException("the class " + name + config.folder().map(place -> " in " + place).orElse("")
                        + " has a head that is not supported: expected transformers' …ForSequenceClassification,"
                        + " Safe-RLHF's …ForScore, or a reward model of OpenRLHF. Choose such a model, or run this one"
                        + " with its own code behind the reward http(url=…)");
            }
        }
    }

    /** A warning if a model with standard tensors has its own class, whose code may use them differently. */
    static Optional<String> customClassWarning(HubConfig config) {
        if (of(config) != TRANSFORMERS) { return Optional.empty(); }
        String standard = "(?i)" + Pattern.quote(Families.of(config).label())
                + "(Text)?(ForSequenceClassification|For(Causal|Masked)LM|(LMHead)?Model)";
        return config.texts("architectures").stream().filter(name -> !name.matches(standard)).findFirst()
                .or(config.json().at("/auto_map/AutoModelForSequenceClassification")::stringValueOpt)
                .map(name -> "Hone does not run the code of the class " + name
                        + config.folder().map(place -> " in " + place).orElse("") + ". It uses the tensors as a"
                        + " standard score head. Compare the scores with the model card. If they differ, set"
                        + " scorer_input, or run the model with its own code behind the reward http(url=…)");
    }

    /** Whether the head has a bias that transformers' head lacks. Safe-RLHF's first models call the key {@code bias}. */
    static boolean addsBias(HubConfig config) {
        return config.flag(BIAS, of(config) == SAFE_RLHF && config.flag("bias", true));
    }

    static HeadPlan head(HubConfig config, Optional<SentenceModules> modules) {
        if (modules.isPresent()) { return ON_EMBEDDINGS; }
        HeadPlan plan = Families.of(config).head().apply(config);
        return addsBias(config) ? new HeadPlan(plan.dense(), plan.output(), true, plan.dropout()) : plan;
    }

    /** The family's names of tensors, with those of the stored head and its normaliser. */
    static StoredNames names(HubConfig config, Optional<SentenceModules> modules) {
        StoredNames names = Families.of(config).names().stored();
        if (modules.isPresent()) { // they replace BERT's pooler
            return new StoredNames(names.root(),
                    Stream.concat(names.foreign().stream(), Stream.of("pooler.", names.root() + "pooler.")).toList(),
                    names.ignored(), names.older(), names.kept(), names.experts());
        }
        if (of(config) == TRANSFORMERS) { return names; }
        String head = of(config) == SAFE_RLHF ? "score_head" : config.text(PREFIX).orElse("value_head");
        Map<String, String> spellings = new HashMap<>(names.older());
        for (String part : List.of(".weight", ".bias")) { spellings.put(HeadPlan.SCORE.output() + part, head + part); }
        return new StoredNames(names.root(),
                Stream.concat(names.foreign().stream(), Stream.of("normalizer.", "mean", "std")).toList(),
                names.ignored(), spellings, names.kept(), names.experts());
    }

    /** The normaliser that the other library applies. Safe-RLHF only scales a cost, because its sign has a meaning. */
    static Optional<ScoreNormaliser> normaliser(HubConfig config, int labels) {
        if (of(config) == OPEN_RLHF && config.flag("normalize_reward", false)) {
            return Optional.of(new ScoreNormaliser(0, numbers(config, "", "mean", labels, 0),
                    numbers(config, "", "std", labels, 1)));
        }
        if (of(config) != SAFE_RLHF || !config.flag("do_normalize", false)) { return Optional.empty(); }
        String type = config.text("score_type").orElse("reward");
        if (type.equals("critic")) { return Optional.empty(); }
        return Optional.of(new ScoreNormaliser(0,
                type.equals("cost")
                        ? Collections.nCopies(labels, 0.0)
                        : numbers(config, "normalizer.", "mean", labels, 0),
                numbers(config, "normalizer.", "var", labels, 1).stream().map(Math::sqrt).toList()));
    }

    /** A stored tensor has priority over the key in the configuration, because loading overwrites the buffer. */
    private static List<Double> numbers(HubConfig config, String module, String key, int labels, double otherwise) {
        Optional<Path> folder = config.folder().filter(place -> !AdapterFolder.isAdapter(place));
        if (folder.isPresent()) {
            try (StoredTensors stored = StoredTensors.ofModel(folder.get()); Scope scope = Scope.open()) {
                if (stored.contains(module + key)) {
                    return Arrays.stream(stored.read(module + key).toDoubles()).boxed().toList();
                }
            }
        }
        JsonNode value = config.json().path(key);
        return value.isArray()
                ? value.valueStream().map(each -> each.asDouble(Double.NaN)).toList()
                : Collections.nCopies(labels, value.isNumber() ? value.doubleValue() : otherwise);
    }

    /** Removes the other library's keys from a configuration that will be saved. */
    static void convert(HubConfig config, ObjectNode saved) {
        if (of(config) == TRANSFORMERS) { return; }
        saved.remove(List.of(PREFIX, "normalize_reward", "do_normalize", "normalizer_type", "mean", "std", "var",
                "score_dim"));
        if (addsBias(config)) { saved.put(BIAS, true); }
    }
}
