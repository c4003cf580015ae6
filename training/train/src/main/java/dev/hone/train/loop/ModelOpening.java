package dev.hone.train.loop;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.AdapterSpec;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.adapter.NewTokens;
import dev.hone.model.adapter.PrefixSpec;
import dev.hone.model.adapter.PromptSpec;
import dev.hone.model.adapter.StateSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.backbone.Vision;
import dev.hone.model.family.Families;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.Pooling;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.ScoreConfig;
import dev.hone.model.head.ScoreMeaning;
import dev.hone.model.head.ScorerLoader;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.Quantisation;
import dev.hone.model.layer.QuantisedFormat;
import dev.hone.tensor.CLibrary;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.encode.Example;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.checkpoint.FolderDigests;
import dev.hone.train.optim.Optimizer;
import dev.hone.train.settings.AdapterSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.TrainMode;

/**
 * Opens the models of a run according to {@code train_mode}: trained or frozen, dense or quantised, with or without an
 * adapter. Closing a model closes its adapter.
 *
 * @param frozenForGood whether frozen layers of the policy stay frozen for the whole run
 */
public record ModelOpening(ModelSettings model, AdapterSettings adapter, long seed, boolean frozenForGood) {
    public static ModelOpening of(JobSettings settings) {
        return new ModelOpening(settings.model(), settings.adapter(), settings.training().seed(),
                settings.learning().numLayersUnfrozen() >= 0);
    }

    /** The adapter to continue from: the {@code adapter} setting, or the model folder if it contains an adapter. */
    public Optional<Path> former() { return adapter.former(model); }

    /** @throws ModelException if the adapter to continue from is incomplete or does not match {@code train_mode} */
    public void requireFormer() {
        former().ifPresent(folder -> {
            Adapter.requireWhole(folder);
            List<TrainMode> fitting = switch (Adapter.spec(folder)) {
                case LoraSpec lora -> List.of(TrainMode.LORA, TrainMode.QLORA);
                case PromptSpec prompt -> List.of(TrainMode.PROMPT_TUNING);
                case PrefixSpec prefix -> List.of(TrainMode.PREFIX_TUNING);
                case StateSpec _ -> List.of(TrainMode.STATE_TUNING);
            };
            if (adapter.trainMode().adapts() && !fitting.contains(adapter.trainMode())) {
                throw new ModelException("train_mode is " + adapter.trainMode().key()
                        + ", but the adapter to continue from, " + folder + ", has another type: expected "
                        + String.join(" or ", fitting.stream().map(TrainMode::key).toList()));
            }
        });
    }

    /** The folder with the base weights for a new adapter. */
    public Path weights() { return AdapterFolder.weights(model.model()); }

    /**
     * Identifies the output of a reference in caches: its data type, its quantisation and the digests of its folders.
     *
     * @param other separate reference model; empty for the initial policy
     */
    public String referenceForm(DType dtype, Optional<Path> other, FolderDigests digests) {
        String format = other.map(this::quantisation).filter(codes -> !codes.equals(adapter.codes()))
                .map(codes -> " " + codes).orElseGet(this::form);
        return dtype + format + " " + sources(other).stream().map(digests::of).toList();
    }

    /** The folders whose files determine the output of a reference; {@code other} as for {@link #referenceForm}. */
    public List<Path> sources(Optional<Path> other) {
        Optional<Path> saved = other.isPresent() ? other.filter(AdapterFolder::isAdapter) : former();
        return Stream.concat(Stream.of(other.map(AdapterFolder::weights).orElseGet(this::weights)), saved.stream())
                .toList();
    }

    /** The quantisation of QLoRA, which changes the output of a frozen model; empty for other modes. */
    public String form() { return adapter.trainMode() == TrainMode.QLORA ? " " + adapter.codes() : ""; }

    /**
     * Digests of the base weights and the adapter, which must be unchanged on resume. Empty if all weights are trained.
     */
    public Map<String, Object> content(FolderDigests weights) {
        Map<String, Object> content = new LinkedHashMap<>();
        if (adapter.trainMode().adapts()) {
            content.put("weights of the base", weights.of(weights()));
            former().ifPresent(folder -> content.put("adapter to continue from", weights.of(folder)));
        }
        return content;
    }

    /**
     * Whether the initial policy has the same output as its default reference. New virtual tokens (prompt and prefix
     * tuning) change the output.
     */
    public boolean startsAsReference() { return !adapter.trainMode().virtual() || former().isPresent(); }

    /**
     * Opens the policy.
     *
     * @throws ModelException if its vocabulary lacks tokens of the tokenizer
     */
    public Decoder policy(DType dtype, Device device, Tokenizer tokenizer) {
        return policy(dtype, device, tokenizer, List.of());
    }

    /**
     * Like {@link #policy(DType, Device, Tokenizer)}. With LoRA, tokens in the data that the model has never learned
     * are trained, too.
     *
     * @param rows training data
     */
    public Decoder policy(DType dtype, Device device, Tokenizer tokenizer, List<Example> rows) {
        return adapted(trainable(() -> frozen(weights(), dtype, device)), tokenizer, rows);
    }

    /** Opens a model to train. Without an adapter, the matrices of a quantised folder must become dense. */
    private <M> M trainable(Supplier<M> open) {
        return adapter.trainMode().adapts() ? open.get() : CheckpointSource.dequantising(open);
    }

    /** A message for the user if full training converts the weights of a quantised folder. */
    public Optional<String> conversion() {
        return QuantisedFormat.of(weights()).filter(format -> !adapter.trainMode().adapts())
                .map(format -> "the model is quantised (" + format.method() + "): full training converts it to dense"
                        + " weights, and saves these. With --train_mode lora it stays quantised");
    }

    /**
     * Opens a model with the initial weights of the policy. The models share all weights that stay frozen in memory, so
     * the copy must be closed first.
     *
     * @param rows the policy's training data, so that the copy has parameters for the same new tokens
     */
    public Decoder copy(Decoder policy, Tokenizer tokenizer, List<Example> rows) {
        boolean changesBase = Adapter.of(policy).map(Adapter::spec)
                .filter(spec -> spec instanceof LoraSpec lora && lora.start() instanceof LoraSpec.Pissa).isPresent();
        boolean shares = policy.adapter().isPresent() ? !changesBase : frozenForGood;
        return shares
                ? adapted(trainable(() -> Decoder.sharing(weights(), policy)), tokenizer, rows)
                : policy(policy.dtype(), policy.device(), tokenizer, rows);
    }

    private Decoder adapted(Decoder base, Tokenizer tokenizer, List<Example> rows) {
        return fitting(withAdapter(base, weights(), former(), spec -> spec instanceof LoraSpec lora
                ? NewTokens.with(lora, base, rows.stream().flatMapToInt(row -> IntStream.of(row.packed().ids())))
                : spec), tokenizer);
    }

    public static Decoder fitting(Decoder decoder, Tokenizer tokenizer) {
        return Resources.opening(open -> {
            open.add(decoder).requireFits(tokenizer.vocabulary());
            return decoder;
        });
    }

    /** Opens a frozen decoder, with its adapter if the folder contains one. */
    public Decoder frozen(Path folder, DType dtype, Device device) {
        if (!adapter.codes().equals(Quantisation.NONE)) {
            CLibrary.returnLargeBlocks(8 << 20); // memory is scarce, and matrices become dense one at a time
        }
        return Models.decoder(folder, dtype, device, quantisation(folder));
    }

    /** The quantisation of the policy, unless the folder has another QLoRA adapter, which keeps that of its training. */
    private Quantisation quantisation(Path folder) {
        Quantisation trained = WeightFormat.trained(folder);
        return trained.equals(Quantisation.NONE) || former().equals(Optional.of(folder)) ? adapter.codes() : trained;
    }

    /**
     * Opens a reference for a policy with selected trained layers. If the reference is the initial policy and the lower
     * layers stay frozen, both models share the frozen layers in memory.
     */
    public Decoder reference(Path folder, Decoder policy) {
        boolean same = folder.toAbsolutePath().normalize().equals(model.model().toAbsolutePath().normalize());
        return same && frozenForGood && policy.adapter().isEmpty() && !AdapterFolder.isAdapter(folder)
                ? Decoder.sharing(folder, policy)
                : frozen(folder, policy.dtype(), policy.device());
    }

    /** Opens a model that scores completions. The adapter of a language model continues with a new head. */
    public RewardModel scorer(HeadOptions options, DType dtype, Device device) {
        former().filter(folder -> !AdapterFolder.scores(folder)
                && Families.isEncoder(HubConfig.read(weights()))).ifPresent(folder -> {
                    throw new ModelException(folder + " is the adapter of an encoder and has no score head: expected a"
                            + " complete model, or the adapter of a reward model. Merge it with PEFT first, and give"
                            + " the result as the model");
                });
        return scorer(new ScorerLoader(weights(), dtype, device, adapter.codes()), former(), options);
    }

    /**
     * Opens a critic. If the policy trains an adapter, the critic gets a separate one: the adapter of the given reward
     * model, or a new one.
     */
    public RewardModel critic(Path folder, HeadOptions options, DType dtype, Device device) {
        return critic(folder, options, new ScorerLoader(AdapterFolder.weights(folder), dtype, device, adapter.codes()));
    }

    /** Opens a critic that shares the frozen base of the policy, so it must be closed first. */
    public RewardModel critic(Path folder, HeadOptions options, Decoder policy) {
        return critic(folder, options, new ScorerLoader(weights(), policy));
    }

    private RewardModel critic(Path folder, HeadOptions options, ScorerLoader loader) {
        Optional<Path> saved = Optional.of(folder).filter(AdapterFolder::isAdapter).filter(AdapterFolder::scores);
        if (saved.isPresent() && !adapter.trainMode().adapts()) {
            throw new ModelException("the critic's initial model " + folder
                    + " is an adapter, but train_mode is full: expected a complete model. Merge it first: hone merge"
                    + " --model " + folder
                    + " --out DIR");
        }
        Path weights = loader.folder();
        requireMeaning(folder, saved.map(each -> AdapterFolder.scoring(each, weights))
                .orElseGet(() -> HubConfig.read(weights)), options);
        return scorer(loader, saved, options);
    }

    /** Requires that an existing score head has the number and meaning of scores that the options request. */
    private static void requireMeaning(Path folder, HubConfig config, HeadOptions options) {
        if (!ScoreConfig.scores(config)) { return; }
        int labels = ScoreConfig.labels(config);
        ScoreMeaning meaning = ScoreConfig.meaning(config);
        if (labels != options.labels() || labels > 1 && !meaning.equals(options.meaning().orElse(meaning))) {
            throw new ModelException("the critic's initial model " + folder + " predicts "
                    + (labels == 1 ? "one number" : meaning.describe(labels)) + ", expected "
                    + (options.labels() == 1
                            ? "one number"
                            : options.meaning().orElse(meaning).describe(options.labels()))
                    + ": set value_bins and value_range to match that model, or start from a model without a score"
                    + " head");
        }
    }

    /** @param saved the adapter to continue from; it keeps its pooling unless the options set another */
    private RewardModel scorer(ScorerLoader loader, Optional<Path> saved, HeadOptions options) {
        Path weights = loader.folder();
        Optional<HubConfig> former = saved.map(folder -> AdapterFolder.scoring(folder, weights));
        Optional<Pooling> pooling = options.pooling().or(() -> former.flatMap(ScoreConfig::pooling));
        HeadOptions head = new HeadOptions(options.labels(), pooling, options.padToken(), options.meaning(),
                options.seed(), options.roleEmbeddings() || former.filter(ScoreConfig::roleEmbeddings).isPresent());
        return withAdapter(trainable(() -> loader.start(head, former.filter(ScoreConfig::scores))), weights, saved,
                spec -> spec);
    }

    /** @param fitted adjusts the specification of a new adapter */
    private <M extends Model> M withAdapter(M base, Path weights, Optional<Path> saved,
            UnaryOperator<AdapterSpec> fitted) {
        return Resources.opening(open -> {
            open.add(base);
            unfrozen().keySet().forEach(part -> base.backbone().vision().include(base, part, true));
            if (adapter.trainMode().adapts()) {
                saved.ifPresentOrElse(folder -> continued(base, folder).nameBase(weights), () -> Adapter.fresh(base,
                        fitted.apply(adapter.spec(base, model.text().toAbsolutePath().normalize())),
                        weights.toAbsolutePath().normalize().toString(), seed));
                unfrozen().forEach((part, key) -> requireAdapted(base, part, key));
            }
            return base;
        });
    }

    private static Adapter continued(Model base, Path folder) {
        return base instanceof RewardModel scorer && !AdapterFolder.scores(folder)
                ? Adapter.loadWithNewHead(scorer, folder)
                : Adapter.load(base, folder);
    }

    /** The parts of a model that sees which train, each with its setting. */
    private Map<Vision.Part, String> unfrozen() {
        Map<Vision.Part, String> parts = new EnumMap<>(Vision.Part.class);
        if (!adapter.freezeVisionTower()) { parts.put(Vision.Part.TOWER, "freeze_vision_tower"); }
        if (!adapter.freezeMultiModalProjector()) { parts.put(Vision.Part.PROJECTOR, "freeze_multi_modal_projector"); }
        return parts;
    }

    private static void requireAdapted(Model model, Vision.Part part, String key) {
        List<String> modules = model.backbone().vision().parameters(part).stream()
                .flatMap(parameter -> parameter.slices().stream())
                .map(slice -> slice.name().replaceFirst("(weight|bias)$", "")).toList();
        if (model.trainableParameters().stream().noneMatch(each -> modules.stream().anyMatch(each.name()::contains))) {
            throw new ModelException(key + " is false, but the adapter changes no module of this part: name its modules"
                    + " in lora_target_modules or lora_modules_to_save, or choose train_mode full");
        }
    }

    /** Gives the optimizer the saved adapter weights in float32 if the model rounds them. */
    public void masters(Model base, Optimizer optimizer) {
        if (base.dtype() == DType.FLOAT32 || former().isEmpty() || base.adapter().isEmpty()) { return; }
        Adapter.of(base).orElseThrow().readUnrounded(former().get(), (parameter, values) -> {
            if (parameter.value().dtype() != DType.FLOAT32) { optimizer.assign(parameter, values); }
        });
    }
}
