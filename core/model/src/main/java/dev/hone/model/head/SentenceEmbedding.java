package dev.hone.model.head;

import module java.base;
import dev.hone.config.io.Closeables;
import dev.hone.model.ModelException;
import dev.hone.model.family.StoredNames;
import dev.hone.model.head.SentenceModules.Dense;
import dev.hone.model.head.SentenceModules.Mode;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.Kernels;

/**
 * Computes {@link SentenceModules}, in float32 or wider.
 *
 * @param linears one for each dense module
 * @param width E, of an embedding
 */
record SentenceEmbedding(SentenceModules modules, List<Linear> linears, long width) implements AutoCloseable {
    private static final double LEAST_SQUARED_LENGTH = 1e-24;

    /** @param hidden D */
    static SentenceEmbedding make(SentenceModules modules, long hidden, Function<Dense, Linear> weights) {
        List<Dense> layers = modules.steps().stream().filter(Dense.class::isInstance).map(Dense.class::cast).toList();
        long width = hidden * modules.pooling().size();
        for (Dense dense : layers) {
            if (dense.inputs() != width) {
                throw new ModelException("the module " + dense.path() + " has in_features " + dense.inputs()
                        + ", expected " + width
                        + ", the width of its input: use the modules that belong to this model");
            }
            width = dense.outputs();
        }
        List<Linear> linears = new ArrayList<>();
        SentenceEmbedding embedding = new SentenceEmbedding(modules, linears, width);
        Closeables.closeOnFailure(embedding::close, () -> layers.forEach(dense -> linears.add(weights.apply(dense))));
        return embedding;
    }

    static Linear linear(Dense dense, ParameterSource source) {
        return Linear.make(source::make, Linear.Shape.of(dense.name(), dense.outputs(), dense.inputs(), dense.bias()),
                ParameterSource.Start.normal(1 / Math.sqrt(dense.inputs())));
    }

    /** Reads a dense module from its own folder in a sentence model. */
    static Linear linear(Dense dense, Path model, DType dtype, Device device) {
        try (CheckpointSource source = CheckpointSource.open(model.resolve(dense.path()),
                new StoredNames(dense.root(), List.of(), List.of(), Map.of()), dtype, device, Quantisation.NONE)) {
            Linear linear = linear(dense, source);
            source.finish();
            return linear;
        }
    }

    /**
     * The embeddings of sequences, [N, E].
     *
     * @param hidden [T, D]
     * @param starts [N+1]
     * @param skipped the first tokens of each sequence, which are not pooled. Its last token always is
     */
    Tensor ofSequences(Tape tape, Tensor hidden, int[] starts, int skipped) {
        List<Tensor> texts = new ArrayList<>();
        for (int n = 0; n + 1 < starts.length; n++) {
            int first = Math.min(starts[n] + skipped, starts[n + 1] - 1);
            texts.add(hidden.narrow(0, first, starts[n + 1] - first));
        }
        // Autograd gets the texts separately: its gradient of each slice would have the size of the whole batch.
        Function<List<Tensor>, Tensor> pooling = given -> Tensors.cat(IntStream.range(0, given.size())
                .mapToObj(n -> pool(given.get(n), starts[n + 1] - starts[n])).toList(), 0);
        if (!tape.requiresGrad(hidden)) { return steps(tape, Scope.tidy(() -> pooling.apply(texts))); }
        Kernels.Result pooled = Kernels.Result.of(false, texts, pooling);
        return steps(tape, tape.record(pooled.value(), gradient -> {
            Tensor whole = Tensors.zerosLike(hidden);
            List<Tensor> parts = pooled.gradient().apply(gradient);
            for (int n = 0; n < parts.size(); n++) {
                long count = parts.get(n).size(0);
                whole.narrow(0, starts[n + 1] - count, count).copyFrom(parts.get(n));
            }
            tape.addGradient(hidden, whole);
        }));
    }

    /** The embedding of each token as a sequence of its own, [T, E]. */
    Tensor ofTokens(Tape tape, Tensor hidden) {
        return steps(tape, Ops.composed(tape, List.of(hidden), given -> Tensors
                .cat(Collections.nCopies(modules.pooling().size(), given.getFirst().to(hidden.dtype().wide())), 1)));
    }

    /** @param tokens the last rows of a sequence of this length */
    private Tensor pool(Tensor tokens, int length) {
        Tensor wide = tokens.to(tokens.dtype().wide());
        return Tensors.cat(modules.pooling().stream().map(mode -> pool(mode, wide, length)).toList(), 1);
    }

    private static Tensor pool(Mode mode, Tensor tokens, int length) {
        long count = tokens.size(0);
        return switch (mode) {
            case CLS -> tokens.narrow(0, 0, 1);
            case LASTTOKEN -> tokens.narrow(0, count - 1, 1);
            case MAX -> tokens.max(0, true);
            case MEAN -> tokens.mean(0, true);
            case MEAN_SQRT_LEN_TOKENS -> tokens.sum(0, true).div(Math.sqrt((double) count));
            case WEIGHTEDMEAN -> {
                Tensor weights = Tensors.range(count).to(tokens.dtype()).add(length - count + 1.0);
                yield tokens.mul(weights.div(weights.sum()).unsqueeze(1).to(tokens.device())).sum(0, true);
            }
        };
    }

    private Tensor steps(Tape tape, Tensor pooled) {
        Tensor x = pooled;
        Iterator<Linear> next = linears.iterator();
        for (SentenceModules.Step step : modules.steps()) {
            if (step instanceof Dense dense) {
                x = next.next().widened(tape, x);
                if (dense.activation().isPresent()) { x = dense.activation().get().apply(tape, x); }
            } else {
                x = Ops.composed(tape, List.of(x), given -> given.getFirst()
                        .mul(given.getFirst().square().sum(1, true).clampMin(LEAST_SQUARED_LENGTH).rsqrt()));
            }
        }
        return x;
    }

    Stream<Parameter> parameters() { return linears.stream().flatMap(Linear::parameters); }

    @Override public void close() { parameters().forEach(Parameter::close); }
}
