package dev.hone.train.settings;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.config.ConfigWriter;
import dev.hone.config.Internal;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.AdapterFolder;
import dev.hone.model.adapter.AdapterSpec;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.adapter.PrefixSpec;
import dev.hone.model.adapter.PromptSpec;
import dev.hone.model.adapter.StateSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.layer.Quantisation;

/**
 * Chooses between training all weights and training an adapter on frozen weights. Names and defaults are the same as in
 * TRL and PEFT.
 */
@SettingGroup("Adapter")
public record AdapterSettings(
        @Setting(value = "full", doc = "Weights to train: full = all; lora = a LoRA adapter; qlora = the same on"
                + " quantised weights; prompt_tuning = tokens before every sequence; prefix_tuning = their keys and"
                + " values in each layer; state_tuning = the initial states of RWKV.")
        TrainMode trainMode,
        @Setting(value = "16", min = 1, doc = "Rank of the adapter matrices.")
        int loraR,
        @Setting(value = "32", above = 0, doc = "The adapter's output is multiplied by lora_alpha / lora_r.")
        double loraAlpha,
        @Setting(value = "0.05", min = 0, below = 1, needs = "DROPOUT", doc = "Dropout on the adapter's input.")
        double loraDropout,
        @Setting(value = "all-linear", doc = "Modules with an adapter: name endings (q_proj,v_proj), re: with a"
                + " regular expression for complete names, or all-linear for all projections except the head and expert"
                + " routers.")
        List<String> loraTargetModules,
        @Setting(doc = "Modules to leave out: name endings, or re: with a regular expression.")
        List<String> loraExcludeModules,
        @Setting(doc = "Layers with an adapter, counted from 0; empty = all.")
        List<Integer> loraLayersToTransform,
        @Setting(doc = "Modules to train completely, by name ending. The score head of a reward model is always"
                + " trained.")
        List<String> loraModulesToSave,
        @Setting(value = "false", doc = "Scale by lora_alpha / √lora_r (arXiv 2312.03732).")
        boolean useRslora,
        @Setting(value = "false", doc = "Train the magnitude of each weight row separately (DoRA, arXiv"
                + " 2402.09353).")
        boolean useDora,
        @Setting(value = "true", doc = "Initial weights: true or gaussian (the model's output does not change"
                + " at first), pissa (largest singular vectors, arXiv 2404.02948) or pissa_niter_N (the same,"
                + " approximated in N iterations).")
        String initLoraWeights,
        @Setting(doc = "Ranks by a regular expression for the end of a module's name, such as v_proj: 8.")
        Map<String, String> loraRankPattern,
        @Setting(doc = "lora_alpha of individual modules, in the same form.")
        Map<String, String> loraAlphaPattern,
        @Setting(value = "20", min = 1, doc = "Tokens that prompt_tuning or prefix_tuning learns.")
        int numVirtualTokens,
        @Setting(value = "random", doc = "Initial embeddings of prompt_tuning: random has standard deviation 1;"
                + " sample_vocab copies random tokens.")
        PromptStart promptTuningInit,
        @Setting(doc = "Initial text for prompt_tuning_init text; its tokens are repeated or cut to"
                + " num_virtual_tokens.")
        Optional<String> promptTuningInitText,
        @Setting(value = "false", doc = "Compute the keys and values of prefix_tuning with a two-layer network, which"
                + " is not saved.")
        boolean prefixProjection,
        @Setting(value = "0", min = 0, doc = "Hidden size of this network; 0 = total size of the key heads.")
        int encoderHiddenSize,
        @Setting(names = Setting.Names.MODEL, doc = "Saved adapter to continue from, with its type and settings.")
        Optional<Path> adapter,
        @Setting(value = "nf4", aliases = "bnb_4bit_quant_type", doc = "Format of the frozen weights with"
                + " qlora: nf4 (4 bits), int8, or stored (the blocks of a GGUF file; CPU only).")
        Codes quantisation,
        @Setting(value = "true", aliases = {
                "bnb_4bit_use_double_quant",
                "use_bnb_nested_quant"}, doc = "Quantise the scales of nf4 as well.")
        boolean doubleQuant,
        @Setting(value = "64", min = 32, max = 4096, doc = "Weights per nf4 scale; a power of two.")
        int quantBlockSize,
        @Setting(value = "false", aliases = "save_merged", doc = "Merge the adapter and save a complete model.")
        boolean mergeAdapter,
        @Setting(value = "true", doc = "Do not train the vision tower of a model that sees. With false, it trains like"
                + " the text layers: completely, or with an adapter.")
        boolean freezeVisionTower,
        @Setting(value = "true", doc = "The same for the projector between the tower and the text layers.")
        boolean freezeMultiModalProjector) {
    /** These settings apply with and without an adapter. */
    static final List<String> OF_VISION = List.of("freeze_vision_tower", "freeze_multi_modal_projector");

    /** Formats of frozen matrices. */
    public enum Codes {
        NF4, INT8, STORED
    }

    /** Initial embeddings of prompt tuning. */
    public enum PromptStart {
        RANDOM, SAMPLE_VOCAB, TEXT
    }

    private static final String REGEX = "re:";
    /** Settings that apply only to prompt tuning and prefix tuning. */
    static final List<String> OF_VIRTUAL = List.of("num_virtual_tokens", "prompt_tuning_init",
            "prompt_tuning_init_text", "prefix_projection", "encoder_hidden_size");
    private static final String ALL_LINEAR = "all-linear";

    public AdapterSettings {
        loraTargetModules = List.copyOf(loraTargetModules);
        loraExcludeModules = List.copyOf(loraExcludeModules);
        loraLayersToTransform = List.copyOf(loraLayersToTransform);
        loraModulesToSave = List.copyOf(loraModulesToSave);
        loraRankPattern = Map.copyOf(loraRankPattern);
        loraAlphaPattern = Map.copyOf(loraAlphaPattern);
    }

    /** The settings for training all weights. */
    public static AdapterSettings full() { return ConfigReader.record(AdapterSettings.class, Map.of()); }

    /**
     * The specification of a new adapter. {@link AdapterChecks} must have validated the settings.
     *
     * @param base the model to adapt
     * @param text folder of the tokenizer
     */
    public AdapterSpec spec(Model base, Path text) {
        return switch (trainMode) {
            case FULL -> throw new IllegalStateException("no adapter with train_mode full");
            case LORA, QLORA -> lora();
            case PROMPT_TUNING -> new PromptSpec(numVirtualTokens, switch (promptTuningInit) {
                case RANDOM -> new PromptSpec.Random();
                case SAMPLE_VOCAB -> new PromptSpec.SampledVocabulary();
                case TEXT -> new PromptSpec.Text(promptTuningInitText.orElseThrow(), text.toString());
            }, List.of());
            case STATE_TUNING -> new StateSpec(List.of());
            case PREFIX_TUNING -> new PrefixSpec(numVirtualTokens, prefixProjection
                    ? OptionalInt.of(encoderHiddenSize > 0 ? encoderHiddenSize : keyWidth(base))
                    : OptionalInt.empty(), List.of());
        };
    }

    private static int keyWidth(Model base) {
        return base.backbone() instanceof Decoder decoder
                ? decoder.spec().attention().keyHeads() * decoder.spec().attention().headSize()
                : base.backbone().width();
    }

    private LoraSpec lora() {
        LoraSpec.Targets targets = new LoraSpec.Targets(choice(loraTargetModules), choice(loraExcludeModules),
                loraLayersToTransform);
        LoraSpec.Ranks ranks = new LoraSpec.Ranks(loraR, loraAlpha, useRslora,
                numbers(loraRankPattern, Integer::valueOf), numbers(loraAlphaPattern, Double::valueOf));
        return new LoraSpec(targets, ranks, loraDropout, useDora, start(), loraModulesToSave, LoraSpec.Tokens.NONE);
    }

    private static LoraSpec.Choice choice(List<String> words) {
        if (words.equals(List.of(ALL_LINEAR))) { return new LoraSpec.AllLinear(); }
        return isRegex(words)
                ? new LoraSpec.Pattern(words.getFirst().substring(REGEX.length()))
                : new LoraSpec.Names(words);
    }

    static boolean isRegex(List<String> words) { return words.size() == 1 && words.getFirst().startsWith(REGEX); }

    private static <V> Map<String, V> numbers(Map<String, String> texts, Function<String, V> number) {
        Map<String, V> numbers = new LinkedHashMap<>();
        texts.forEach((name, text) -> numbers.put(name, number.apply(text.strip())));
        return numbers;
    }

    private LoraSpec.Start start() {
        String niter = "pissa_niter_";
        return switch (initLoraWeights) {
            case "true" -> new LoraSpec.KaimingUniform();
            case "gaussian" -> new LoraSpec.Gaussian();
            case "pissa" -> new LoraSpec.Pissa(OptionalInt.empty());
            default -> new LoraSpec.Pissa(OptionalInt.of(Integer.parseInt(initLoraWeights.substring(niter.length()))));
        };
    }

    /** The adapter to continue from: the {@code adapter} setting, or the model folder if it contains an adapter. */
    @Internal
    public Optional<Path> former(ModelSettings model) {
        return adapter.or(() -> Optional.of(model.model()).filter(AdapterFolder::isAdapter));
    }

    /** The format of the frozen matrices. */
    public Quantisation codes() {
        if (trainMode != TrainMode.QLORA) { return Quantisation.NONE; }
        return switch (quantisation) {
            case INT8 -> Quantisation.INT8;
            case STORED -> Quantisation.STORED;
            case NF4 -> new Quantisation(Quantisation.Kind.NF4, quantBlockSize, doubleQuant);
        };
    }

    /** The settings that determine the result of a run, by key; empty if all weights train. */
    public Map<String, Object> identity() {
        Map<String, Object> identity = new LinkedHashMap<>(ConfigWriter.toMap(this));
        OF_VISION.forEach(key -> identity.remove(key, true));
        if (!trainMode.adapts()) {
            identity.keySet().retainAll(OF_VISION);
            return identity;
        }
        identity.keySet().removeAll(List.of("adapter", "merge_adapter")); // the adapter's files are compared by content
        identity.keySet().removeIf(key -> !key.equals("train_mode") && trainMode.virtual() != OF_VIRTUAL.contains(key));
        return identity;
    }
}
