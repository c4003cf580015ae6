package dev.hone.model.adapter;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.Embedding;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.ModuleWeight;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Part;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.model.layer.WeightStorage;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;

/** Creates the parts of an adapter for the modules that its specification selects. */
final class AdapterBuilder {
    private final Model model;
    private final AdapterSpec spec;
    private final TargetMatcher matcher;
    private final String prefix;
    private final Optional<CheckpointSource> stored;
    private final OptionalLong seed;
    private final List<AdapterPart> parts = new ArrayList<>();
    private final List<Parameter> made = new ArrayList<>();

    /** @param seed for the initial weights of a new adapter; empty if {@code stored} has the weights */
    AdapterBuilder(Model model, AdapterSpec spec, Optional<CheckpointSource> stored, OptionalLong seed) {
        this.model = model;
        this.spec = spec;
        this.prefix = prefix(spec);
        this.matcher = TargetMatcher.of(spec, model);
        this.stored = stored;
        this.seed = seed;
    }

    /** PEFT's prefix for module names. */
    static String prefix(AdapterSpec spec) {
        return spec instanceof LoraSpec ? "base_model.model." : "base_model.";
    }

    /** The model's decoder; throws an exception for encoders, which do not support virtual tokens. */
    static Decoder decoder(Model model, AdapterSpec spec) {
        if (model.backbone() instanceof Decoder decoder) { return decoder; }
        throw new ModelException("virtual tokens (" + AdapterConfig.type(spec) + ") cannot be used with an encoder"
                + " (model_type " + model.backbone().config().modelType() + "): expected a causal decoder. An encoder's"
                + " output is read at its first token, which the virtual tokens would displace. Train a LoRA adapter"
                + " instead");
    }

    /** Creates all parts. If one fails, closes the parts created before it. */
    List<AdapterPart> build() {
        try (Scope scope = Scope.open()) {
            switch (spec) {
                case LoraSpec lora -> {
                    model.modules().embeddings().forEach(embedding -> addRows(lora, embedding));
                    model.modules().linears().forEach(linear -> addLowRank(lora, linear));
                    addTokens(lora.tokens());
                }
                case PromptSpec prompt -> parts.add(PromptRows.make(decoder(model, spec), prompt, this));
                case PrefixSpec keys -> parts.add(PrefixKeys.make(decoder(model, spec), keys, this));
                case StateSpec _ -> parts.add(InitialStates.make(model.backbone(), this));
            }
            List<ModuleWeight> shared = spec instanceof LoraSpec lora && lora.tokens().tied() ? addShared() : List.of();
            model.modules().helds().stream().filter(held -> !shared.contains(held)).forEach(this::addCopy);
            return List.copyOf(parts);
        } catch (RuntimeException e) {
            parts.forEach(AdapterPart::close);
            made.forEach(Parameter::close);
            throw e;
        }
    }

    OptionalLong seed() { return seed; }

    boolean isStored(String name) { return stored.flatMap(source -> source.shape(name)).isPresent(); }

    /** Creates a parameter in float32 or wider. */
    Parameter makeWide(String name, Start start, long... shape) {
        return make(model.dtype().wide(), List.of(new Part(name, shape)), start);
    }

    private Parameter make(String name, Start start, long... shape) {
        return make(model.dtype(), List.of(new Part(name, shape)), start);
    }

    private Parameter make(DType type, List<Part> wanted, Start start) {
        Parameter parameter = stored.map(source -> source.make(wanted, type)).orElseGet(() -> ParameterSource
                .random(seed.orElseThrow(), type, model.backbone().device()).make(wanted, start));
        made.add(parameter);
        return parameter;
    }

    private void addRows(LoraSpec spec, Embedding embedding) {
        String module = embedding.held().modules().getFirst();
        if (!matcher.targets(module)) { return; }
        if (spec.dora() || spec.start() instanceof LoraSpec.Pissa) {
            throw new ModelException((spec.dora() ? "use_dora" : "pissa") + " for the embedding " + module + ":"
                    + " expected projections only. Leave the embedding out of target_modules, or train it fully"
                    + " (modules_to_save)");
        }
        Tensor table = embedding.held().parameter().value();
        int rank = rank(spec, module, Math.max(table.size(0), table.size(1)));
        parts.add(new LoraEmbedding(embedding,
                make(prefix + module + ".lora_embedding_A", Start.constant(0), rank, table.size(0)),
                make(prefix + module + ".lora_embedding_B", Start.normal(1), table.size(1), rank),
                spec.ranks().scale(ranked(spec, module))));
    }

    private void addTokens(LoraSpec.Tokens tokens) {
        List<Embedding> tables = model.modules().embeddings();
        Optional<Linear> tied = model.modules().tied();
        for (int i = 0; i < tables.size(); i++) {
            Embedding table = tables.get(i);
            String module = table.held().modules().getFirst();
            addTokens(table.held(), Optional.of(table),
                    tied.filter(head -> head.held().parameter() == table.held().parameter()),
                    tokens.of(module, matcher.layout().path(module), i == 0));
        }
        model.modules().output().filter(head -> tied.isEmpty() && model instanceof Decoder).ifPresent(
                head -> addTokens(head.held(), Optional.empty(), Optional.of(head),
                        tokens.of(head.held().modules().getFirst(), "", false)));
    }

    private void addTokens(ModuleWeight held, Optional<Embedding> input, Optional<Linear> output, int[] ids) {
        if (ids.length == 0) { return; }
        String module = held.modules().getFirst();
        Tensor table = held.parameter().value();
        if (matcher.saves(module) || matcher.targets(module)) {
            throw new ModelException(
                    "trainable_token_indices cannot be combined with target_modules or modules_to_save for " + module
                            + ": choose one of them");
        }
        int largest = IntStream.of(ids).max().orElseThrow();
        if (largest >= table.size(0)) {
            throw new ModelException("trainable_token_indices names token " + largest + ", but " + module + " has "
                    + table.size(0) + " rows: use the base model that the adapter was trained on, with its added tokens"
                    + " (hone new --keep_weights --add_tokens)");
        }
        Parameter rows = make(prefix + module + ".token_adapter.trainable_tokens_delta", Start.constant(0), ids.length,
                table.size(1));
        if (seed.isPresent()) { rows.value().copyFrom(table.indexSelect(0, TokenBatch.index(ids, table.device()))); }
        parts.add(new TokenRows(held, input, output, ids, rows));
    }

    /**
     * Adds one trainable copy for embedding and head if they share a table and at least one of them is in
     * {@code modules_to_save}.
     */
    private List<ModuleWeight> addShared() {
        Optional<ModuleWeight> head = model.modules().tied().map(Linear::held);
        Optional<ModuleWeight> table = model.modules().embeddings().stream().map(Embedding::held)
                .filter(each -> head.filter(headWeight -> headWeight.parameter() == each.parameter()).isPresent())
                .findFirst();
        if (table.isEmpty() || Stream.of(table.get(), head.orElseThrow())
                .noneMatch(held -> matcher.saves(held.modules().getFirst()))) {
            return List.of();
        }
        ModuleWeight held = table.get();
        Part part = new Part(prefix + held.names().getFirst(), held.parameter().value().shape());
        parts.add(new AdapterPart.SharedCopy(held, head.get(), prefix + head.get().names().getFirst(), seed.isPresent()
                ? ParameterSource.assemble(List.of(part), Scope.tidy(() -> held.parameter().value().here().copy()))
                : make(model.dtype(), List.of(part), Start.constant(0))));
        return List.of(held, head.get());
    }

    /**
     * Limits the rank to the longer side of the matrix. A larger rank adds no capacity and could exhaust the memory.
     */
    private int rank(LoraSpec spec, String module, long side) {
        int rank = spec.ranks().rank(ranked(spec, module));
        if (rank > side) {
            throw new ModelException("the adapter's rank (lora_r) is " + rank + " for " + module + ", expected at most "
                    + side + ", the longer side of its matrix. Choose a smaller rank: 8 to 64 is usual");
        }
        return rank;
    }

    /** In a saved adapter, {@code target_modules} does not apply to stacked experts and towers. */
    private boolean hasFactors(String module) {
        return stored.isPresent() && matcher.layout().isKnownByTensors(module)
                ? isStored(prefix + module + ".lora_A.weight")
                : matcher.targets(module);
    }

    /** The name under which {@code rank_pattern} and {@code alpha_pattern} know a module. */
    private String ranked(LoraSpec spec, String module) {
        return spec.ranks().names(module) ? module : matcher.layout().path(module);
    }

    private void addLowRank(LoraSpec spec, Linear linear) {
        List<String> names = linear.held().modules();
        List<Integer> chosen = IntStream.range(0, names.size()).filter(i -> hasFactors(names.get(i))).boxed()
                .toList();
        if (chosen.isEmpty()) { return; }
        long side = Math.max(linear.inputs(), linear.outputs());
        Parameter a = make(model.dtype(), chosen.stream().map(names::get)
                .map(module -> new Part(prefix + module + ".lora_A.weight", rank(spec, module, side), linear.inputs()))
                .toList(), switch (spec.start()) {
                    case LoraSpec.KaimingUniform() -> Start.uniform(1 / Math.sqrt(linear.inputs()));
                    case LoraSpec.Gaussian() -> Start.normal(1);
                    case LoraSpec.Pissa pissa -> Start.constant(0);
                });
        List<LoraFactors.Part> each = IntStream.range(0, chosen.size())
                .mapToObj(i -> part(spec, linear, chosen.get(i), a.slices().get(i))).toList();
        LoraFactors factors = new LoraFactors(a, each);
        if (seed.isPresent() && spec.start() instanceof LoraSpec.Gaussian) {
            a.slices().forEach(slice -> a.view(slice).mulInPlace(1.0 / slice.rows()));
        }
        parts.add(new LoraLinear(linear, factors,
                spec.start() instanceof LoraSpec.Pissa pissa
                        ? Optional.of(initial(linear, factors, pissa.iterations()))
                        : Optional.empty(),
                spec.dora() ? Optional.of(magnitudes(linear, each)) : Optional.empty(), spec.dropout()));
    }

    private LoraFactors.Part part(LoraSpec spec, Linear linear, int which, Parameter.Slice rowsOfA) {
        ModuleWeight held = linear.held();
        boolean only = held.names().size() == 1;
        Parameter.Slice columns = held.weight().slices().get(which);
        String module = held.modules().get(which);
        long outputs = only ? linear.outputs() : columns.rows();
        return new LoraFactors.Part(module, only ? 0 : columns.start(), outputs, rowsOfA.start(), rowsOfA.rows(),
                spec.ranks().scale(ranked(spec, module)),
                make(prefix + module + ".lora_B.weight", Start.constant(0), outputs, rowsOfA.rows()));
    }

    /**
     * The initial PiSSA factors. Some saved adapters do not contain them; they are then recomputed from the base, as in
     * PEFT.
     */
    private LoraFactors initial(Linear linear, LoraFactors factors, OptionalInt iterations) {
        if (seed.isPresent()) { return factors.startPrincipal(linear, iterations, seed.getAsLong()); }
        if (linear.held().quantised().findAny().isPresent()) {
            throw new ModelException("init_lora_weights is pissa, but the saved adapter lacks its initial weights. They"
                    + " cannot be recomputed, because the base model is quantised: open it without quantisation, or"
                    + " save the adapter with PEFT's path_initial_model_for_weight_conversion, which stores the initial"
                    + " weights");
        }
        if (iterations.isPresent()) {
            throw new ModelException("init_lora_weights is pissa_niter_" + iterations.getAsInt() + " in a saved"
                    + " adapter: its initial weights were random and are not in the file. Save the adapter with PEFT's"
                    + " path_initial_model_for_weight_conversion, which converts it for the original base model");
        }
        LoraFactors scratch = factors.copy(1);
        try {
            return scratch.startPrincipal(linear, iterations, 0);
        } finally {
            scratch.parameters().forEach(Parameter::close);
        }
    }

    private DoraMagnitude magnitudes(Linear linear, List<LoraFactors.Part> each) {
        Tensor squares = DoraMagnitude.squares(linear, model.dtype());
        return new DoraMagnitude(each.stream().map(part -> {
            Parameter length = make(squares.dtype(),
                    List.of(new Part(prefix + part.module() + ".lora_magnitude_vector", part.outputs())),
                    Start.constant(0));
            if (seed.isPresent()) { length.value().copyFrom(squares.narrow(0, part.start(), part.outputs()).sqrt()); }
            return length;
        }).toList(), squares);
    }

    private void addCopy(ModuleWeight held) {
        List<String> names = held.modules();
        long saved = names.stream().filter(matcher::saves).count();
        if (saved == 0) { return; }
        if (saved < names.size()) {
            throw new ModelException("modules_to_save names some of " + String.join(", ", names) + ", which this model"
                    + " fuses into one matrix: name all of them, or give them adapters (target_modules)");
        }
        WeightStorage storage = held.weight();
        List<Part> wanted = IntStream.range(0, names.size()).mapToObj(i -> {
            long[] shape = storage.shape();
            shape[0] = storage.slices().get(i).rows();
            return new Part(prefix + held.names().get(i), shape);
        }).toList();
        parts.add(new AdapterPart.Copy(held, seed.isPresent()
                ? ParameterSource.assemble(wanted,
                        Scope.tidy(() -> storage.whole(Parameter::value, model.dtype()).copy()))
                : make(model.dtype(), wanted, Start.constant(0))));
    }
}
