package dev.hone.tensor.autograd;

import module java.base;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.kernel.Kernels;
import org.jspecify.annotations.Nullable;

/**
 * Records a forward pass for automatic differentiation. Each op computes its result and adds a backward step, which
 * turns the gradient of the result into gradients of its inputs and parameters. {@link #backward} runs the steps in
 * reverse order and frees each result as soon as it is no longer needed. Gradients are written by hand next to the
 * forward formulas, which needs fewer passes over memory and stores less than a general autograd. Ops without a
 * hand-written gradient use {@link dev.hone.tensor.kernel.Kernels.Result#of}.
 *
 * <p>An {@linkplain #inference() inference} tape runs the same ops without recording.
 */
public final class Tape {
    private final boolean recording;
    private final boolean training;
    private final RandomKey randomness;
    private final Collective context;
    private boolean drops;
    private OptionalDouble residualDropout = OptionalDouble.empty();
    private final ArrayList<Runnable> steps = new ArrayList<>();
    private final Map<Tensor, Slot> slots = new IdentityHashMap<>();
    private final Set<Parameter> declared = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The gradient of one tracked tensor. Several slots may share one gradient. */
    private static final class Slot {
        @Nullable
        Gradient gradient;
    }

    private static final class Gradient {
        final Tensor sum;
        int holders = 1;

        Gradient(Tensor sum) { this.sum = sum; }

        void drop() { if (--holders == 0) { sum.close(); } }
    }

    private Tape(boolean recording, boolean training, RandomKey randomness) {
        this(recording, training, randomness, Collective.ALONE);
    }

    private Tape(boolean recording, boolean training, RandomKey randomness, Collective context) {
        this.recording = recording;
        this.training = training;
        this.drops = training;
        this.randomness = randomness;
        this.context = context;
    }

    /** A recording tape that applies dropout and noise from a random source. */
    public static Tape training(RandomKey randomness) { return new Tape(true, true, randomness); }

    /** A recording tape without dropout and noise. */
    public static Tape gradients() { return new Tape(true, false, RandomKey.of(0)); }

    /**
     * A tape that does not record, but applies the same dropout and noise as a training pass with the same random
     * source.
     */
    public static Tape rehearsal(RandomKey randomness) { return new Tape(false, true, randomness); }

    /** A tape that does not record, without dropout and noise. */
    public static Tape inference() { return new Tape(false, false, RandomKey.of(0)); }

    /** A tape that does not record and shares this tape's random source. For layers below all trainable parameters. */
    public Tape noGrad() { return like(this, false, randomness); }

    /** A separate tape with the same settings, for ops whose gradient the caller computes. */
    public Tape inner() { return like(this, recording, randomness); }

    /**
     * A copy of this tape for context parallelism. Ops on whole rows give each rank a part of the gradient; the sum
     * over the ranks equals the gradient on a single rank.
     */
    public Tape across(Collective context) { return new Tape(recording, training, randomness, context); }

    /** The ranks that process the rows of this pass together. */
    public Collective context() { return context; }

    private static Tape like(Tape other, boolean recording, RandomKey randomness) {
        Tape tape = new Tape(recording, other.training, randomness, other.context);
        tape.drops = other.drops;
        tape.residualDropout = other.residualDropout;
        return tape;
    }

    /** Whether noise is applied. */
    public boolean isTraining() { return training; }

    /** Whether dropout is applied, both in the model and in its adapter. */
    public boolean drops() { return drops; }

    /** Disables dropout for all later ops. */
    public void disableDropout() { drops = false; }

    /** The probability that replaces the model's residual dropout in this pass. */
    public OptionalDouble residualDropout() { return residualDropout; }

    public void residualDropout(OptionalDouble probability) { residualDropout = probability; }

    public boolean isRecording() { return recording; }

    public RandomKey randomness() { return randomness; }

    /** Whether the gradient of a tensor is tracked. */
    public boolean requiresGrad(Tensor tensor) { return slots.containsKey(tensor); }

    /** Tracks the gradient of an input. Read it with {@link #gradient} after backward. */
    public Tensor track(Tensor input) {
        if (recording) { slots.putIfAbsent(input, new Slot()); }
        return input;
    }

    /**
     * Adds the backward step of an op.
     *
     * @param output the op's result
     * @param backward receives the gradient of the result in a new scope, and calls {@link #addGradient} and
     *     {@link Parameter#accumulate}
     * @return the result
     */
    public Tensor record(Tensor output, Consumer<Tensor> backward) {
        if (recording) {
            slots.put(output, new Slot());
            steps.add(() -> undo(output, backward));
        }
        return output;
    }

    /**
     * As {@link #record(Tensor, Consumer)}, for an op with one input and no parameters. Records only if the input's
     * gradient is tracked.
     */
    public Tensor record(Tensor output, Tensor input, Consumer<Tensor> backward) {
        return requiresGrad(input) ? record(output, backward) : output;
    }

    /**
     * Calls {@code complete} during backward as soon as the gradients of these parameters are complete. All ops that
     * read the parameters must come after this point of the tape. Parameters that were registered at an earlier point
     * are skipped.
     */
    public void before(List<Parameter> parameters, Consumer<List<Parameter>> complete) {
        if (!recording) { return; }
        List<Parameter> first = parameters.stream().filter(declared::add).toList();
        if (!first.isEmpty()) { steps.add(() -> complete.accept(first)); }
    }

    /** Runs a step in backward after the gradients of all later ops are complete. */
    public void last(Runnable step) {
        if (recording) { steps.add(step); }
    }

    /**
     * Frees a result early if no backward step reads its value. Its gradient is still computed. No effect on a tape
     * that does not record.
     */
    public void free(Tensor result) { if (recording && requiresGrad(result)) { result.close(); } }

    /** Adds to the gradient of an input of the current backward step. Ignored if the tensor is not tracked. */
    public void addGradient(Tensor input, Tensor gradient) {
        Slot slot = slots.get(input);
        if (slot == null) { return; }
        Gradient sum = slot.gradient;
        if (sum == null) {
            slot.gradient = new Gradient(Scope.release(gradient));
        } else if (sum.holders == 1) {
            sum.sum.addInPlace(gradient);
        } else {
            slot.gradient = new Gradient(Scope.release(sum.sum.add(gradient)));
            sum.drop();
        }
    }

    /** x + y of the same shape, for residual connections. Both inputs share the result's gradient without a copy. */
    public Tensor add(Tensor x, Tensor y) {
        Tensor sum = Kernels.of(x.device()).add(x, y);
        if (!requiresGrad(x) && !requiresGrad(y)) { return sum; }
        Slot slot = new Slot();
        slots.put(sum, slot);
        steps.add(() -> undo(sum, gradient -> {
            share(slot, x);
            share(slot, y);
        }));
        return sum;
    }

    private void share(Slot from, Tensor input) {
        Gradient gradient = from.gradient;
        Slot slot = slots.get(input);
        if (slot == null || gradient == null) { return; }
        if (slot.gradient == null) {
            gradient.holders++;
            slot.gradient = gradient;
        } else {
            addGradient(input, gradient.sum);
        }
    }

    /** Sets the gradient of one result and {@linkplain #run() runs} backward. */
    public void backward(Tensor output, Tensor gradient) {
        addGradient(output, gradient.copy());
        run();
    }

    /**
     * Runs all backward steps in reverse order, from the gradients {@linkplain #addGradient added} to results. Frees
     * results and their gradients on the way. The gradients of {@linkplain #track tracked} inputs remain.
     */
    public void run() {
        try {
            while (!steps.isEmpty()) { steps.removeLast().run(); }
        } catch (RuntimeException failure) { // the caller may try again with less memory
            slots.values().stream().map(slot -> slot.gradient).filter(Objects::nonNull).forEach(Gradient::drop);
            slots.clear();
            throw failure;
        }
    }

    private void undo(Tensor output, Consumer<Tensor> backward) {
        Slot slot = slots.remove(output);
        if (slot != null && slot.gradient != null) {
            Gradient gradient = slot.gradient;
            try (Scope scope = Scope.open()) {
                backward.accept(gradient.sum);
            } finally {
                gradient.drop();
            }
        }
        output.close();
    }

    /**
     * Removes and returns the gradient of a {@linkplain #track tracked} input, owned by the open scope. Zeros if the
     * result does not depend on the input.
     */
    public Tensor gradient(Tensor input) {
        Slot slot = slots.remove(input);
        if (slot == null) {
            throw new IllegalStateException(
                    "no gradient was requested for " + input + ": track it before the forward pass");
        }
        return slot.gradient == null ? Tensors.zerosLike(input) : Scope.adopt(slot.gradient.sum);
    }

    /**
     * Activation checkpointing: intermediate results are not stored, and backward runs the ops again. Costs one more
     * forward pass and saves the memory of the activations.
     *
     * @param input the only tracked input
     * @param piece the ops; must record on the tape that they receive
     */
    public Tensor checkpoint(Tensor input, Piece piece) {
        return checkpoint(input, ActivationMemory.RESIDENT, piece);
    }

    /**
     * As {@link #checkpoint(Tensor, Piece)}, with the input moved to other memory until backward. The input is closed,
     * so no other op may read it.
     */
    public Tensor checkpoint(Tensor input, ActivationMemory memory, Piece piece) {
        RandomKey before = randomness.copy();
        Tape noGrad = noGrad();
        Tensor output = Scope.tidy(() -> piece.run(noGrad, input));
        if (!recording) { return output; }
        Device device = input.device();
        Optional<Tensor> away = memory.keep(input);
        away.ifPresent(kept -> input.close());
        return record(output, gradient -> {
            Tape again = like(this, true, before);
            Tensor near = away.map(kept -> kept.to(device)).orElse(input);
            boolean wanted = requiresGrad(input);
            if (wanted) { again.track(near); }
            Tensor result = piece.run(again, near);
            again.backward(result, gradient);
            if (wanted) { addGradient(input, again.gradient(near)); }
            away.ifPresent(Tensor::close);
        });
    }

    /** Ops with one input and one output. */
    @FunctionalInterface
    public interface Piece {
        Tensor run(Tape tape, Tensor input);
    }
}
