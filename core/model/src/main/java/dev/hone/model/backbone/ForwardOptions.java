package dev.hone.model.backbone;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.model.TokenBatch;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.ActivationMemory;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/**
 * Options of a training forward pass.
 *
 * @param checkpointedLayers the number of lower layers that save only their input and run again in backward
 * @param memory the memory that holds these inputs until backward
 * @param recomputedInner whether the other layers recompute the inside of their feed-forward in backward
 * @param complete receives parameters during backward as soon as their gradients are complete: first the final norm and
 *     an untied head, then each layer from top to bottom. The gradients of all other parameters (embeddings, a tied
 *     head, a score head) are complete when backward ends
 * @param dropout whether the dropout of the model and its adapter applies in training
 * @param routerLoss the auxiliary loss of a mixture of experts
 * @param read the rows of the hidden states that the caller {@linkplain #reading reads}; empty = all
 */
public record ForwardOptions(EmbeddingChange embedded, int checkpointedLayers, ActivationMemory memory,
        boolean recomputedInner, Consumer<List<Parameter>> complete, boolean dropout,
        Optional<RouterLoss> routerLoss, int[] read) {
    public static final ForwardOptions PLAIN = new ForwardOptions((tape, x, rows) -> x, 0);

    private static final ScopedValue<Boolean> RECOMPUTES_ALL = ScopedValue.newInstance();

    /** Runs passes in which backward recomputes all layers, whatever their options are. */
    @Internal
    public static <T> T recomputingAll(Supplier<T> passes) {
        return ScopedValue.where(RECOMPUTES_ALL, true).call(passes::get);
    }

    /** Changes the embedded tokens of a training pass, for example by noise. */
    @FunctionalInterface
    public interface EmbeddingChange {
        /** @param embedded [T, D]; the result has the same shape */
        Tensor change(Tape tape, Tensor embedded, TokenBatch rows);
    }

    public ForwardOptions(EmbeddingChange embedded, int checkpointedLayers) {
        this(embedded, checkpointedLayers, ActivationMemory.RESIDENT, false, parameters -> {}, true, Optional.empty());
    }

    public ForwardOptions(EmbeddingChange embedded, int checkpointedLayers, ActivationMemory memory,
            boolean recomputedInner, Consumer<List<Parameter>> complete, boolean dropout,
            Optional<RouterLoss> routerLoss) {
        this(embedded, checkpointedLayers, memory, recomputedInner, complete, dropout, routerLoss, new int[0]);
    }

    /**
     * Declares that the caller reads only some rows of the hidden states. For the other rows, the last layer may stop
     * after its attention. The hidden states keep their shape; unread rows have arbitrary finite values.
     *
     * @param rows in any order, with or without repetitions; none = all rows
     */
    public ForwardOptions reading(int... rows) {
        return new ForwardOptions(embedded, checkpointedLayers, memory, recomputedInner, complete, dropout, routerLoss,
                rows);
    }

    public ForwardOptions with(RouterLoss loss) {
        return new ForwardOptions(embedded, checkpointedLayers, memory, recomputedInner, complete, dropout,
                Optional.of(loss), read);
    }

    /** Adds a change of the embedded tokens after the existing one. */
    public ForwardOptions with(EmbeddingChange next) {
        return new ForwardOptions((tape, x, rows) -> next.change(tape, embedded.change(tape, x, rows), rows),
                checkpointedLayers, memory, recomputedInner, complete, dropout, routerLoss, read);
    }

    /** Recomputes all layers in backward. */
    ForwardOptions recomputed() {
        return new ForwardOptions(embedded, Integer.MAX_VALUE, memory, recomputedInner, complete, dropout, routerLoss,
                read);
    }

    public ForwardOptions disableDropout() {
        return new ForwardOptions(embedded, checkpointedLayers, memory, recomputedInner, complete, false, routerLoss,
                read);
    }

    /**
     * Runs one layer and saves the activations that these options and the tape require. Layers below all trainable
     * parameters save no activations, because backward never reaches them.
     */
    Tensor layer(Tape tape, int index, Supplier<Stream<Parameter>> parameters, Tensor x, Tape.Piece layer) {
        if (!tape.isRecording()) { return Scope.tidy(() -> layer.run(tape, x)); }
        List<Parameter> training = training(parameters.get());
        if (training.isEmpty() && !tape.requiresGrad(x)) {
            Tensor result = Scope.tidy(() -> layer.run(tape.noGrad(), x));
            x.close();
            return result;
        }
        tape.before(training, complete);
        return index < checkpointedLayers || RECOMPUTES_ALL.isBound()
                ? tape.checkpoint(x, memory, layer)
                : layer.run(tape, x);
    }

    /** Marks the first use of these parameters. When backward returns to this point, their gradients are complete. */
    void before(Tape tape, Stream<Parameter> parameters) {
        if (tape.isRecording()) { tape.before(training(parameters), complete); }
    }

    private static List<Parameter> training(Stream<Parameter> parameters) {
        return parameters.filter(Parameter::trainable).toList();
    }
}
