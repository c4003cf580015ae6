package dev.hone.model.adapter;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubFolder;
import dev.hone.model.LayerSpec;
import dev.hone.model.ModelException;
import dev.hone.model.ModelSpec;
import dev.hone.model.TrainingRecord;
import dev.hone.model.backbone.Model;
import dev.hone.model.backbone.Vision;
import dev.hone.model.head.RewardModel;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.Embedding;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.ModuleTree;
import dev.hone.model.layer.ModuleWeight;
import dev.hone.model.layer.QuantisedWeight;
import dev.hone.model.layer.StoredTensors;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.tensor.safetensors.SafetensorsWriter;

/**
 * An adapter on a model: LoRA (arXiv 2106.09685), prompt tuning (arXiv 2104.08691) or prefix tuning (arXiv 2101.00190).
 * The model's own weights never change, and they are frozen until the adapter is closed. A model can have several
 * adapters, but only one is active at a time. The caller owns the adapter. Closing the model closes only the active
 * adapter, so close all others first.
 */
public final class Adapter implements ModuleTree.ActiveAdapter {
    /** PEFT's ending for a table of the base that a trained copy replaces. */
    private static final String REPLACED_TABLE = ".original_module.weight";
    /** The endings under which PEFT stores a table of the base. */
    private static final List<String> BASE_TABLE = List.of(".weight", ".base_layer.weight", REPLACED_TABLE);

    private final ModuleTree modules;
    private final AdapterConfig config;
    private final PeftLayout layout;
    private final List<AdapterPart> parts;
    private final List<Parameter> frozen;
    private boolean closed;

    private Adapter(Model model, AdapterConfig config, List<AdapterPart> parts) {
        this.modules = model.modules();
        this.layout = PeftLayout.of(model, config.spec());
        this.config = config;
        this.parts = parts;
        this.frozen = modules.own().stream().filter(Parameter::trainable).toList();
        frozen.forEach(parameter -> parameter.trainable(false));
        try {
            on();
        } catch (RuntimeException refused) { // the model does not support this adapter
            frozen.forEach(parameter -> parameter.trainable(true));
            parts.forEach(AdapterPart::close);
            throw refused;
        }
    }

    /**
     * Creates and activates a new adapter. Its initial weights depend only on the seed and the tensor names.
     *
     * @param base the base model's folder or Hub name, written into the saved adapter
     * @throws ModelException if the model has no module of a given name, if virtual tokens are requested for an
     *     encoder, or if their initial text has no tokenizer
     */
    public static Adapter fresh(Model model, AdapterSpec spec, String base, long seed) {
        TargetMatcher matcher = TargetMatcher.of(spec, model);
        matcher.requireKnown(model.modules().names());
        List<AdapterPart> parts = new AdapterBuilder(model, spec, Optional.empty(), OptionalLong.of(seed)).build();
        return new Adapter(model, AdapterConfig.of(model, spec, matcher, base), parts);
    }

    /**
     * Opens and activates an adapter saved by PEFT or Hone. The model must be its base. Training can continue from it.
     *
     * @throws ModelException if a file is missing, the adapter type is not supported, or the tensors do not fit the
     *     model
     */
    public static Adapter load(Model model, Path folder) {
        requireBase(model, folder);
        return loadOnAnyBase(model, folder);
    }

    /** A model whose files are gone cannot be compared. */
    private static void requireBase(Model model, Path folder) {
        model.backbone().config().folder().filter(Files::isDirectory)
                .ifPresent(base -> TrainingRecord.requireBase(folder, base));
    }

    /** Like {@link #load}, but accepts a model on which the adapter was not trained. */
    @Internal
    public static Adapter loadOnAnyBase(Model model, Path folder) {
        return load(model, folder, config(model, folder), stored -> stored);
    }

    /** Like {@link #load}, for the adapter of a language model on a decoder with a new score head. The head trains too. */
    @Internal
    public static Adapter loadWithNewHead(RewardModel model, Path folder) {
        requireBase(model, folder);
        NewScoreHead head = new NewScoreHead(model);
        AdapterConfig config = head.config(config(model, folder));
        return load(model, folder, config, stored -> head.tensors(stored, config.spec()));
    }

    private static AdapterConfig config(Model model, Path folder) {
        AdapterConfig config = AdapterConfig.read(folder);
        return model.backbone().spec().feedForward().experts().isPresent() ? config.withTrainedDropout(folder) : config;
    }

    private static Adapter load(Model model, Path folder, AdapterConfig config, UnaryOperator<StoredTensors> change) {
        AdapterSpec spec = config.spec();
        ModuleTree modules = model.modules();
        Vision vision = model.backbone().vision();
        if (vision.exists()) {
            PeftLayout.of(model, spec).visionParts(folder).forEach(part -> vision.include(model, part, false));
        }
        // a checkpoint also contains the parameters that compute the prefix
        List<String> unread = spec instanceof PrefixSpec ? List.of(PrefixKeys.STORED, PrefixKeys.PARTS) : List.of();
        try (CheckpointSource tensors = CheckpointSource.adapter(folder,
                change.apply(PeftLayout.of(model, spec).open(folder, modules.names())), unread, model.dtype(),
                model.backbone().device())) {
            List<AdapterPart> parts = new AdapterBuilder(model, spec, Optional.of(tensors), OptionalLong.empty())
                    .build();
            try (Scope scope = Scope.open()) {
                skipDuplicates(tensors, modules, spec, parts);
                tensors.finish();
            } catch (RuntimeException e) {
                parts.forEach(AdapterPart::close);
                throw e;
            }
            return new Adapter(model, config, parts);
        }
    }

    /**
     * Accepts the tensors that repeat the model's or the adapter's. If tokens were added or an adapter changes a table,
     * PEFT also stores the tables of the base, a shared table twice, and its trained copies under a second name.
     */
    private static void skipDuplicates(CheckpointSource tensors, ModuleTree modules, AdapterSpec spec,
            List<AdapterPart> parts) {
        for (ModuleWeight table : tables(modules)) {
            String module = AdapterBuilder.prefix(spec) + table.modules().getFirst();
            for (String ending : BASE_TABLE) { tensors.skip(module + ending, table.parameter().value()); }
        }
        for (AdapterPart.Stored stored : parts.stream().flatMap(AdapterPart::stored).toList()) {
            Tensor value = stored.value().apply(Parameter::value);
            tensors.skip(stored.name(), value);
            tensors.skip(stored.name().replaceFirst("\\.(weight|bias)$", ".modules_to_save.$1"), value);
        }
    }

    /** The embeddings and the head. */
    private static List<ModuleWeight> tables(ModuleTree modules) {
        return Stream.concat(modules.embeddings().stream().map(Embedding::held),
                modules.output().stream().map(Linear::held)).toList();
    }

    /**
     * Copies the embedding and head tables that PEFT saved with an adapter into the model. PEFT saves them if tokens
     * were added or if the adapter changes one of the tables. Call this before {@link #load}, on a model that no other
     * code uses.
     */
    public static void restoreTables(Model model, Path folder) {
        AdapterFolder.requireWeights(folder);
        AdapterSpec spec = spec(folder);
        TargetMatcher matcher = TargetMatcher.of(spec, model);
        try (StoredTensors stored = matcher.layout().open(folder, List.of()); Scope scope = Scope.open()) {
            for (ModuleWeight table : tables(model.modules())) {
                String module = table.modules().getFirst();
                Tensor value = table.parameter().value();
                // the plain name of a table that trains in full holds the trained copy
                for (String ending : matcher.saves(module) ? List.of(REPLACED_TABLE) : BASE_TABLE) {
                    String name = AdapterBuilder.prefix(spec) + module + ending;
                    if (stored.contains(name) && Arrays.equals(stored.info(name).shape(), value.shape())) {
                        value.copyFrom(stored.read(name));
                    }
                }
            }
        }
    }

    /**
     * Number of rows in the token tables that are saved with an adapter. An adapter may have more tokens than its base.
     *
     * @param tables their names in the base
     */
    public static OptionalInt tokens(Path folder, List<String> tables) {
        AdapterFolder.requireWeights(folder);
        String prefix = AdapterBuilder.prefix(spec(folder));
        try (SafetensorsFile stored = SafetensorsFile.open(folder.resolve(AdapterFolder.WEIGHTS))) {
            return tables.stream().map(prefix::concat)
                    .flatMap(name -> Stream.of(name, name.replaceFirst("\\.weight$", ".base_layer.weight")))
                    .filter(stored::contains).mapToInt(name -> (int) stored.info(name).shape()[0]).max();
        }
    }

    /** The active adapter of a model. */
    public static Optional<Adapter> of(Model model) { return model.adapter().map(Adapter.class::cast); }

    public static AdapterSpec spec(Path folder) { return AdapterConfig.read(folder).spec(); }

    /** @throws ModelException if the folder lacks an adapter's configuration or weights */
    public static void requireWhole(Path folder) {
        AdapterConfig.read(folder);
        AdapterFolder.requireWeights(folder);
    }

    /** Number of labels of the score head that is saved with an adapter. */
    public static Optional<Integer> labels(Path folder) {
        AdapterFolder.requireWeights(folder);
        String prefix = AdapterBuilder.prefix(AdapterConfig.read(folder).spec());
        try (SafetensorsFile stored = SafetensorsFile.open(folder.resolve(AdapterFolder.WEIGHTS))) {
            return Stream.of("score", "classifier.out_proj", "classifier").map(head -> prefix + head + ".weight")
                    .filter(stored::contains).map(name -> (int) stored.info(name).shape()[0]).findFirst();
        }
    }

    /** Names another folder as the base in the saved configuration, after the adapter was loaded on that model. */
    @Internal
    public void nameBase(Path base) {
        AdapterConfig.nameBase(config.json(), base.toAbsolutePath().normalize().toString());
    }

    public AdapterSpec spec() { return config.spec(); }

    /** The trainable parameters, with the names from PEFT's files. */
    @Override
    public List<Parameter> parameters() { return parts.stream().flatMap(AdapterPart::parameters).toList(); }

    public boolean isOn() { return modules.active().filter(other -> other == this).isPresent(); }

    /** Whether the adapter belongs to this model. */
    public boolean isOf(Model model) { return model.modules() == modules; }

    /**
     * Activates this adapter and deactivates the model's current one. This affects every thread that uses the model.
     */
    public void on() {
        modules.active().ifPresent(ModuleTree.ActiveAdapter::off);
        parts.forEach(part -> part.turn(true));
        modules.active(Optional.of(this));
    }

    /** Deactivates the adapter. The model's output is then bit-identical to the output without the adapter. */
    @Override public void off() {
        if (isOn()) {
            parts.forEach(part -> part.turn(false));
            modules.active(Optional.empty());
        }
    }

    /** @throws ModelException for virtual tokens and states, because they cannot be merged into weights */
    public static void requireMergeable(AdapterSpec spec) {
        if (spec instanceof StateSpec) {
            throw new ModelException("an adapter of state tuning cannot be merged: it sets the states before every"
                    + " sequence and changes no model weights. Use the adapter's folder in place of a model folder");
        }
        if (spec.virtualTokens() > 0) {
            throw new ModelException("an adapter of virtual tokens (" + AdapterConfig.type(spec) + ") cannot be merged:"
                    + " its tokens are prepended to every sequence and change no model weights. Use the adapter's"
                    + " folder in place of a model folder");
        }
    }

    /** The parts of this adapter that modify the model's weights. */
    private Stream<AdapterPart.Change> changes() {
        return parts.stream().filter(AdapterPart.Change.class::isInstance).map(AdapterPart.Change.class::cast);
    }

    /**
     * Merges this adapter into the model's weights.
     *
     * @param weights returns the value of each parameter of the model and the adapter
     * @return a function that returns the merged value of each parameter of the model
     */
    public Function<Parameter, Tensor> merged(Function<Parameter, Tensor> weights) {
        requireMergeable(spec());
        Optional<ModuleWeight> tied = modules.tied().map(Linear::held);
        return parameter -> changes()
                .filter(part -> part.held().parameters().anyMatch(held -> held == parameter)
                        && tied.filter(part.held()::equals).isEmpty())
                .findFirst().map(part -> part.merged(weights)).orElseGet(() -> weights.apply(parameter));
    }

    /**
     * Merges this adapter into a quantised matrix, in the checkpoint's layout. Empty if the adapter does not change the
     * matrix.
     */
    public Optional<Tensor> merged(QuantisedWeight weight, String name, Function<Parameter, Tensor> weights) {
        return changes().filter(part -> part.held().quantised().anyMatch(held -> held == weight)).findFirst()
                .map(part -> part.merged(weight.slices().stream().map(Parameter.Slice::name).toList().indexOf(name),
                        weights));
    }

    /**
     * A separate head table to save. Present only if the model shares one table between embedding and head and the
     * adapter changes just one of them.
     */
    public Optional<SafetensorsEntry> untiedHead(DType dtype, Function<Parameter, Tensor> weights) {
        if (modules.tied().isEmpty()) { return Optional.empty(); }
        ModuleWeight head = modules.tied().get().held();
        boolean separates = false;
        Supplier<Tensor> values = () -> weights.apply(head.parameter());
        for (AdapterPart.Change part : changes().toList().reversed()) { // the first change of the head counts
            separates |= !part.ofBoth() && part.held().parameters().anyMatch(held -> held == head.parameter());
            if (part.held() == head) { values = () -> part.merged(weights); }
        }
        return separates
                ? Optional.of(HubFolder.entry(head.names().getFirst(), dtype, head.parameter().value().shape(), values))
                : Optional.empty();
    }

    /** Number of virtual tokens before every sequence; 0 for LoRA. */
    public int virtualTokens() { return spec().virtualTokens(); }

    /** @param drops whether dropout is active */
    public long activations(boolean drops) {
        return parts.stream().mapToLong(part -> part instanceof LoraLinear lora ? lora.activations(drops) : 0)
                .sum();
    }

    public byte[] configFile() { return HubFolder.json(config.json()); }

    /**
     * The adapter's tensors by name, in their current types: the ones that {@link #save} writes and the ones that
     * training needs to resume. The open scope owns them.
     */
    public Map<String, Tensor> tensors() {
        Map<String, Tensor> tensors = new LinkedHashMap<>();
        parts.stream().flatMap(AdapterPart::kept)
                .forEach(stored -> tensors.put(stored.name(), stored.value().apply(Parameter::value)));
        return tensors;
    }

    public void save(Path folder, DType dtype) { save(folder, dtype, Parameter::value); }

    /** Writes the adapter and its configuration, with the value that {@code weights} returns for each parameter. */
    public void save(Path folder, DType dtype, Function<Parameter, Tensor> weights) {
        HubFolder.create(folder);
        SafetensorsWriter.write(folder.resolve(AdapterFolder.WEIGHTS), arrange(entries(dtype, weights)));
        saveConfig(folder);
    }

    /** Writes only the configuration of {@link #save}. */
    @Internal
    public void saveConfig(Path folder) {
        HubFolder.write(folder.resolve(AdapterFolder.CONFIG),
                layout.arrange(config.json(), entries(DType.FLOAT32, Parameter::value)).config());
    }

    private List<SafetensorsEntry> entries(DType dtype, Function<Parameter, Tensor> weights) {
        return parts.stream().flatMap(AdapterPart::stored).map(
                stored -> HubFolder.entry(stored.name(), dtype, stored.shape(), () -> stored.value().apply(weights)))
                .toList();
    }

    /** Gives copies of the {@link #tensors} the names and shapes of PEFT's file. */
    @Internal
    public List<SafetensorsEntry> arrange(List<SafetensorsEntry> tensors) {
        return layout.arrange(config.json(), tensors).tensors();
    }

    /** A warning if PEFT would refuse this adapter, or would ignore a part of it. */
    @Internal
    public Optional<String> peftWarning() {
        return layout.unsupported(config.json(), entries(DType.FLOAT32, Parameter::value)).or(this::unsupportedPrefix)
                .map(reason -> "PEFT cannot use an adapter with " + reason + ". Hone can; for other programs, "
                        + (spec() instanceof LoraSpec ? "make a whole model with hone merge" : "use hone serve"));
    }

    /** PEFT gives a prefix the shape of one layer, and leaves out the layers that do not fit into it. */
    private Optional<String> unsupportedPrefix() {
        for (AdapterPart part : parts) {
            if (!(part instanceof PrefixKeys prefix)) { continue; }
            ModelSpec model = prefix.decoder().spec();
            boolean fits = model.layers().stream().flatMap(layer -> layer.mixer().stream())
                    .anyMatch(mixer -> mixer instanceof LayerSpec.SelfAttention heads
                            && heads.keyHeads() == model.widestHeads().keyHeads()
                            && heads.headSize() == model.widestHeads().size());
            if (!fits) {
                return Optional.of("a prefix for layers that differ in both number and size of their key heads");
            }
        }
        return Optional.empty();
    }

    /** Describes which projections of the layers have LoRA factors, and which have none. */
    @Internal
    public String coverage() {
        Set<String> adapted = new HashSet<>();
        for (AdapterPart part : parts) {
            if (part instanceof LoraLinear lora) {
                lora.trained().parts().forEach(factors -> adapted.add(factors.module()));
            }
        }
        List<String> all = modules.linears().stream()
                .filter(linear -> modules.output().filter(linear::equals).isEmpty())
                .flatMap(linear -> linear.held().modules().stream()).toList();
        List<String> others = all.stream().filter(module -> !adapted.contains(module))
                .map(module -> module.substring(module.lastIndexOf('.') + 1)).toList();
        return "LoRA on " + (all.size() - others.size()) + " of " + all.size() + " projections"
                + (others.isEmpty()
                        ? ""
                        : "; not on " + others.stream().distinct()
                                .map(name -> name + " (" + Collections.frequency(others, name) + ")")
                                .collect(Collectors.joining(", ")));
    }

    /** Opens the tensors of a folder with the names of this adapter's parameters. */
    StoredTensors read(Path folder) { return layout.open(folder, modules.names()); }

    /**
     * Reads the values of the parameters again, without rounding them to the model's type. A parameter that the folder
     * holds in another form, for example with its initial values, is left out.
     *
     * @param folder from which this adapter was loaded
     * @param receiver gets each parameter with its float32 values, which are valid only during the call
     */
    public void readUnrounded(Path folder, BiConsumer<Parameter, Tensor> receiver) {
        try (StoredTensors stored = layout.open(folder, modules.names())) {
            for (Parameter parameter : parameters()) {
                try (Scope scope = Scope.open()) {
                    Tensor wide = parameter.value().to(DType.FLOAT32).copy();
                    if (fill(wide, parameter, stored)) { receiver.accept(parameter, wide); }
                }
            }
        }
    }

    private static boolean fill(Tensor whole, Parameter parameter, StoredTensors stored) {
        for (Parameter.Slice slice : parameter.slices()) {
            Tensor place = parameter.part(whole, slice);
            if (!stored.contains(slice.name()) || !Arrays.equals(stored.info(slice.name()).shape(), place.shape())) {
                return false;
            }
            place.copyFrom(stored.read(slice.name()));
        }
        return true;
    }

    /**
     * Deactivates the adapter, frees its tensors, and makes the model's weights trainable again if they were before.
     */
    @Override public void close() {
        if (closed) { return; }
        closed = true;
        off();
        parts.forEach(AdapterPart::close);
        frozen.forEach(parameter -> parameter.trainable(true));
    }
}
