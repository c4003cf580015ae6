package dev.hone.model.mixer;

import module java.base;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.recurrent.CausalConvolution;
import dev.hone.tensor.recurrent.Chunks;
import dev.hone.tensor.recurrent.GatedRecurrence;
import dev.hone.tensor.recurrent.Recurrence;

/** What modules with a {@link State} know of the tokens before the rows of a pass. */
public sealed interface History permits PackedHistory, History.Extension, History.Step {
    /** Convolves rows [T, C] with a weight [C, 1, W]. The result has the gradients of both. */
    Kernels.Result convolve(Tensor x, Tensor weight, State window);

    /** The row before each row, [T, D]; zeros before a sequence. Its gradient does not read the value. */
    Kernels.Result previous(Tensor x, State row);

    /** Runs a recurrence in chunks, in ops that libtorch can differentiate; [T, H, V]. */
    Tensor recur(GatedRecurrence recurrence, GatedRecurrence.Inputs inputs, State matrices);

    /** Runs a recurrence token by token, [n, T, D] → [T, D]. */
    Tensor recur(Tape tape, Recurrence recurrence, Tensor rows, State memory);

    /**
     * Adjacent slots of a cache.
     *
     * @param states all states of the model, in the order of the cache
     */
    record Slots(List<State> states, StateCache cache, int first, int count) {
        Tensor view(State state) { return cache.view(states.indexOf(state), first, count); }

        /** @param values of the slots, followed by those of padding */
        void fill(State state, Tensor values) {
            cache.fill(states.indexOf(state), first, values.narrow(0, 0, count));
        }
    }

    /** Several more tokens of the sequence in one slot. */
    record Extension(Slots slot, int tokens, Device device) implements History {
        @Override public Kernels.Result convolve(Tensor x, Tensor weight, State window) {
            int cached = (int) window.shape[0];
            Tensor all = Tensors.cat(List.of(slot.view(window).squeeze(0).to(x.dtype()), x), 0);
            slot.fill(window, all.narrow(0, tokens, cached).unsqueeze(0));
            CausalConvolution convolution = CausalConvolution.of(predecessors(cached + tokens), cached + 1, device);
            return withoutGradient(convolution.apply(all, weight).value().narrow(0, cached, tokens));
        }

        @Override public Kernels.Result previous(Tensor x, State row) {
            Tensor all = Tensors.cat(List.of(slot.view(row), x), 0);
            slot.fill(row, all.narrow(0, tokens, 1));
            return withoutGradient(all.narrow(0, 0, tokens));
        }

        @Override public Tensor recur(GatedRecurrence recurrence, GatedRecurrence.Inputs inputs, State matrices) {
            return recurrence.apply(inputs, Chunks.of(predecessors(tokens), new int[]{0, tokens}, device),
                    Optional.of(slot.view(matrices)), Optional.of(after -> slot.fill(matrices, after)));
        }

        @Override public Tensor recur(Tape tape, Recurrence recurrence, Tensor rows, State memory) {
            Tensor states = slot.view(memory).copy();
            Tensor result = recurrence.apply(rows, new int[]{0, tokens}, Optional.of(states), Optional.of(states))
                    .value();
            slot.fill(memory, states);
            return result;
        }

        private static int[] predecessors(int rows) { return IntStream.range(-1, rows - 1).toArray(); }
    }

    /** One new token in each of several slots. */
    record Step(Slots slots) implements History {
        @Override public Kernels.Result convolve(Tensor x, Tensor weight, State window) {
            return withoutGradient(CausalConvolution.step(x, weight, slots.view(window)));
        }

        @Override public Kernels.Result previous(Tensor x, State row) {
            Tensor last = slots.view(row).copy();
            slots.view(row).copyFrom(x);
            return withoutGradient(last);
        }

        @Override public Tensor recur(GatedRecurrence recurrence, GatedRecurrence.Inputs inputs, State matrices) {
            return recurrence.step(inputs, slots.view(matrices));
        }

        @Override public Tensor recur(Tape tape, Recurrence recurrence, Tensor rows, State memory) {
            Optional<Tensor> states = Optional.of(slots.view(memory));
            return recurrence.apply(rows, IntStream.rangeClosed(0, slots.count).toArray(), states, states).value();
        }
    }

    private static Kernels.Result withoutGradient(Tensor value) {
        return new Kernels.Result(value, gradient -> {
            throw new IllegalStateException("cannot backpropagate through a cached step: expected whole sequences");
        });
    }
}
