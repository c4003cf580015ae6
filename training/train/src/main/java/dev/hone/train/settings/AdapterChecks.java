package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigWriter;
import dev.hone.model.AdapterFolder;
import dev.hone.train.optim.LearningSettings;

/**
 * Checks the adapter settings against each other and against the rest of the run. It reports all errors together,
 * before data or weights are read.
 */
final class AdapterChecks {
    static final List<String> OF_CODES = List.of("quantisation", "double_quant", "quant_block_size");
    private static final List<String> OF_PROMPTS = List.of("prompt_tuning_init", "prompt_tuning_init_text");
    private static final List<String> OF_PREFIXES = List.of("prefix_projection", "encoder_hidden_size");
    private static final List<String> OF_ANY_ADAPTER = List.of("train_mode", "adapter", "merge_adapter");

    private final AdapterSettings adapter;
    private final Map<String, Object> given;
    private final Checks checks = new Checks();

    private AdapterChecks(AdapterSettings adapter) {
        this.adapter = adapter;
        this.given = ConfigWriter.toMap(adapter);
        Map<String, Object> usual = ConfigWriter.toMap(AdapterSettings.full());
        given.entrySet().removeIf(entry -> entry.getValue().equals(usual.get(entry.getKey())));
        AdapterSettings.OF_VISION.forEach(given::remove);
        if (adapter.trainMode() != TrainMode.QLORA) { given.remove("double_quant", false); } // only nf4 has scales
    }

    /** @throws dev.hone.config.ConfigException for each invalid setting, with the expected value and the reason */
    static void require(AdapterSettings adapter, ModelSettings model, LearningSettings learning) {
        AdapterChecks rules = new AdapterChecks(adapter);
        boolean saved = AdapterFolder.isAdapter(model.model());
        if (adapter.trainMode().adapts()) {
            rules.meaning();
            // An adapter on a hub, or from an earlier stage of a pipeline, is checked when its folder exists.
            adapter.former(model).filter(AdapterFolder::isAdapter).ifPresent(rules::requireSame);
            rules.values();
            rules.requireFitsRun(learning);
            rules.checks.require(!(saved && adapter.adapter().isPresent()), "adapter",
                    adapter.adapter().map(Object::toString).orElse(""), "no value if model is an adapter",
                    "The model " + model.model() + " is already an adapter, and the run continues to train it.");
        } else {
            full(rules, saved, model);
        }
        rules.checks.done();
    }

    private static void full(AdapterChecks rules, boolean saved, ModelSettings model) {
        rules.refuse(List.copyOf(rules.given.keySet()), "its default with train_mode full",
                "This setting needs an adapter: set train_mode lora, qlora, prompt_tuning or prefix_tuning.");
        rules.checks.require(!saved, "train_mode", "full", "the adapter's train_mode, because model is an adapter",
                "To train all weights, merge the adapter first: hone merge --model " + model.model()
                        + " --out DIR.");
    }

    private void refuse(List<String> keys, String expected, String advice) {
        given.forEach((key, value) -> checks.require(!keys.contains(key), key, value, expected, advice));
    }

    /** Refuses settings that do not apply to this type of adapter. */
    private void meaning() {
        if (adapter.trainMode() == TrainMode.STATE_TUNING) {
            refuse(given.keySet().stream().filter(key -> !OF_CODES.contains(key) && !OF_ANY_ADAPTER.contains(key))
                    .toList(), "its default with train_mode " + mode(), "This setting is for another train_mode.");
            checks.require(!adapter.mergeAdapter(), "merge_adapter", true, "false with train_mode " + mode(),
                    "States cannot be merged into the weights: use the adapter's folder as the model.");
        } else if (adapter.trainMode().virtual()) {
            virtual();
        } else {
            refuse(AdapterSettings.OF_VIRTUAL, "its default with train_mode " + mode(),
                    "This setting is for virtual tokens: set train_mode prompt_tuning or prefix_tuning.");
        }
        if (adapter.trainMode() != TrainMode.QLORA) {
            refuse(OF_CODES, "its default with train_mode " + mode(),
                    "This setting is for quantised weights: set train_mode qlora.");
        } else if (adapter.quantisation() != AdapterSettings.Codes.NF4) {
            refuse(List.of("double_quant", "quant_block_size"), "its default with quantisation "
                    + adapter.quantisation().name().toLowerCase(Locale.ROOT), "This setting applies only to nf4.");
        }
    }

    /** Whether a saved adapter determines a setting. */
    static boolean isOfAdapter(String key) {
        return Stream.of(OF_CODES, OF_ANY_ADAPTER, AdapterSettings.OF_VISION).noneMatch(keys -> keys.contains(key));
    }

    private void requireSame(Path former) {
        SavedAdapter saved = SavedAdapter.read(former);
        given.forEach((key, value) -> checks.require(!isOfAdapter(key) || saved.agrees(key, value), key, value,
                saved.value(key) + ", as in the saved adapter",
                "The run continues the adapter of " + former.resolve(AdapterFolder.CONFIG)
                        + ". Remove the setting, or merge the adapter with hone merge and train a new one."));
    }

    /** Refuses settings that do not apply to prompt tuning or prefix tuning. */
    private void virtual() {
        List<String> known = Stream.of(AdapterSettings.OF_VIRTUAL, OF_CODES, OF_ANY_ADAPTER).flatMap(List::stream)
                .toList();
        refuse(given.keySet().stream().filter(key -> !known.contains(key)).toList(),
                "its default with train_mode " + mode(), "This setting is for LoRA: set train_mode lora, or remove"
                        + " it.");
        boolean prompts = adapter.trainMode() == TrainMode.PROMPT_TUNING;
        refuse(prompts ? OF_PREFIXES : OF_PROMPTS, "its default with train_mode " + mode(),
                "This setting is for train_mode "
                        + (prompts ? TrainMode.PREFIX_TUNING : TrainMode.PROMPT_TUNING).key() + ".");
        boolean text = adapter.promptTuningInit() == AdapterSettings.PromptStart.TEXT;
        checks.require(!adapter.mergeAdapter(), "merge_adapter", true, "false with train_mode " + mode(),
                "Virtual tokens cannot be merged into the weights: use the adapter's folder as the model.")
                .require(!text || adapter.promptTuningInitText().filter(words -> !words.isBlank()).isPresent(),
                        "prompt_tuning_init_text", "nothing", "a text with prompt_tuning_init text")
                .require(text || adapter.promptTuningInitText().isEmpty(), "prompt_tuning_init_text",
                        adapter.promptTuningInitText().orElse(""), "no value with prompt_tuning_init "
                                + adapter.promptTuningInit().name().toLowerCase(Locale.ROOT),
                        "To initialise from this text, set prompt_tuning_init text.")
                .require(adapter.prefixProjection() || adapter.encoderHiddenSize() == 0, "encoder_hidden_size",
                        adapter.encoderHiddenSize(), "0 without prefix_projection",
                        "This setting is the hidden size of the prefix projection.");
    }

    private void values() {
        choice("lora_target_modules", adapter.loraTargetModules(), true);
        choice("lora_exclude_modules", adapter.loraExcludeModules(), false);
        checks.require(adapter.loraLayersToTransform().stream().allMatch(layer -> layer >= 0),
                "lora_layers_to_transform", adapter.loraLayersToTransform(), "layer numbers, counted from 0")
                .require(
                        adapter.loraLayersToTransform().isEmpty()
                                || !AdapterSettings.isRegex(adapter.loraTargetModules()),
                        "lora_layers_to_transform", adapter.loraLayersToTransform(),
                        "no value with a regular expression in lora_target_modules",
                        "Select the layers in the expression.");
        pattern("lora_rank_pattern", adapter.loraRankPattern(), "[1-9]\\d{0,5}", "a whole number from 1");
        pattern("lora_alpha_pattern", adapter.loraAlphaPattern(), "(?=.*[1-9])\\d{1,9}(\\.\\d{1,9})?",
                "a number above 0");
        boolean pissa = adapter.initLoraWeights().startsWith("pissa");
        checks.require(adapter.initLoraWeights().matches("true|gaussian|pissa|pissa_niter_[1-9]\\d{0,3}"),
                "init_lora_weights", adapter.initLoraWeights(), "true, gaussian, pissa or pissa_niter_N")
                .require(!(pissa && adapter.useDora()), "use_dora", true, "false with init_lora_weights pissa",
                        "Both methods change the magnitude of the weight rows.")
                .require(Integer.bitCount(adapter.quantBlockSize()) == 1, "quant_block_size", adapter.quantBlockSize(),
                        "a power of two");
    }

    private void choice(String key, List<String> words, boolean allowsAll) {
        boolean all = words.contains("all-linear");
        boolean regex = words.stream().anyMatch(word -> word.startsWith("re:"));
        checks.require(!allowsAll || !words.isEmpty(), key, "nothing",
                "names of modules, re: and an expression, or all-linear")
                .require(!all || allowsAll, key, words, "names of modules, or re: and an expression")
                .require(!(all || regex) || words.size() == 1, key, words,
                        "all-linear or one expression alone, or names of modules",
                        "Commas separate names: write an expression with commas in a YAML file, as a list with one"
                                + " entry.");
        if (regex && words.size() == 1) { compile(key, words.getFirst().substring("re:".length())); }
    }

    private void pattern(String key, Map<String, String> patterns, String number, String expected) {
        patterns.forEach((name, value) -> {
            compile(key, name);
            checks.require(value.strip().matches(number), key + "." + name, value, expected);
        });
    }

    private void compile(String key, String regex) {
        try {
            Pattern.compile(regex);
        } catch (PatternSyntaxException e) {
            checks.require(false, key, regex, "a regular expression: " + e.getDescription());
        }
    }

    /** Refuses settings of the run that have no effect or another meaning with an adapter. */
    private void requireFitsRun(LearningSettings learning) {
        String frozen = "With an adapter the model's own layers are frozen. To adapt only some layers, set"
                + " lora_layers_to_transform.";
        checks.require(learning.numLayersUnfrozen() == -1, "num_layers_unfrozen", learning.numLayersUnfrozen(),
                "-1 with train_mode " + mode(), frozen)
                .require(learning.lisaActivatedLayers() == 0, "lisa_activated_layers", learning.lisaActivatedLayers(),
                        "0 with train_mode " + mode(), frozen)
                .require(learning.layerwiseLrDecay() == 1, "layerwise_lr_decay", learning.layerwiseLrDecay(),
                        "1 with train_mode " + mode(),
                        "The decay protects the pretrained lower layers. With an adapter they are frozen, and the"
                                + " adapter is new in every layer. Remove the decay, or set train_mode full.");
    }

    private String mode() { return adapter.trainMode().key(); }
}
