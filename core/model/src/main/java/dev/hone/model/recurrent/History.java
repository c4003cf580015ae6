package dev.hone.model.recurrent;

import module java.base;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.recurrent.CausalConvolution;
import dev.hone.tensor.recurrent.Chunks;
import dev.hone.tensor.recurrent.GatedRecurrence;
import dev.hone.text.encode.Packed;

/** What a {@link StateMixer} knows of the tokens before the rows of a pass. Layers are counted among such mixers. */
public sealed interface History {
    /**
     * Convolves rows [T, C] with a weight [C, 1, W].
     *
     * @return the result, with the gradients of both
     */
    Kernels.Result convolve(Tensor x, Tensor weight, int layer);

    /** Runs a recurrence over the rows, in ops that libtorch can differentiate; [T, H, V]. */
    Tensor recur(GatedRecurrence recurrence, GatedRecurrence.Inputs inputs, int layer);

    /**
     * Slots of the caches.
     *
     * @param windows the last input rows of each layer's convolution
     * @param matrices the state of each layer's recurrence, if the mixers have one
     */
    record Slots(StateCache windows, Optional<StateCache> matrices, int first, int count) {
        Tensor windows(int layer) { return windows.states(layer, first, count); }

        Tensor matrices(int layer) { return matrices.orElseThrow().states(layer, first, count); }

        void fillWindows(int layer, Tensor rows) { windows.fillStates(layer, first, rows); }

        /** @param states of the slots, followed by those of padding */
        void fillMatrices(int layer, Tensor states) {
            matrices.orElseThrow().fillStates(layer, first, states.narrow(0, 0, count));
        }
    }

    /** Packed sequences from their first token, which may fill slots. The open scope owns the tensors. */
    static History packed(Packed rows, int taps, Device device, Optional<Slots> slots) {
        int[] predecessors = rows.predecessors();
        return new Whole(rows.starts(), CausalConvolution.of(predecessors, taps, device),
                Chunks.of(predecessors, rows.starts(), device), slots);
    }

    /** Several more tokens of the sequence in one slot. The open scope owns the tensors. */
    static History extending(int tokens, int taps, Device device, Slots slot) {
        return new Extension(CausalConvolution.of(IntStream.range(-1, tokens + taps - 2).toArray(), taps, device),
                Chunks.of(IntStream.range(-1, tokens - 1).toArray(), new int[]{0, tokens}, device), slot);
    }

    /** See {@link #packed}. */
    record Whole(int[] starts, CausalConvolution convolution, Chunks chunks, Optional<Slots> slots) implements History {
        @Override public Kernels.Result convolve(Tensor x, Tensor weight, int layer) {
            if (slots.isPresent()) {
                int[] last = IntStream.range(0, slots.get().count).map(n -> starts[n + 1] - 1).toArray();
                slots.get().fillWindows(layer, convolution.windows(x, last));
            }
            return convolution.apply(x, weight);
        }

        @Override public Tensor recur(GatedRecurrence recurrence, GatedRecurrence.Inputs inputs, int layer) {
            return recurrence.apply(inputs, chunks, Optional.empty(),
                    slots.map(own -> states -> own.fillMatrices(layer, states)));
        }
    }

    /** @param convolution of the cached rows, followed by the new ones */
    record Extension(CausalConvolution convolution, Chunks chunks, Slots slot) implements History {
        @Override public Kernels.Result convolve(Tensor x, Tensor weight, int layer) {
            Tensor cached = slot.windows(layer).squeeze(0);
            Tensor all = Tensors.cat(List.of(cached.to(x.dtype()), x), 0);
            slot.fillWindows(layer, all.narrow(0, x.size(0), cached.size(0)).unsqueeze(0));
            return withoutGradient(convolution.apply(all, weight).value().narrow(0, cached.size(0), x.size(0)));
        }

        @Override public Tensor recur(GatedRecurrence recurrence, GatedRecurrence.Inputs inputs, int layer) {
            return recurrence.apply(inputs, chunks, Optional.of(slot.matrices(layer)),
                    Optional.of(states -> slot.fillMatrices(layer, states)));
        }
    }

    /** One new token in each of several slots. */
    record Step(Slots slots) implements History {
        @Override public Kernels.Result convolve(Tensor x, Tensor weight, int layer) {
            return withoutGradient(CausalConvolution.step(x, weight, slots.windows(layer)));
        }

        @Override public Tensor recur(GatedRecurrence recurrence, GatedRecurrence.Inputs inputs, int layer) {
            return recurrence.step(inputs, slots.matrices(layer));
        }
    }

    private static Kernels.Result withoutGradient(Tensor value) {
        return new Kernels.Result(value, gradient -> {
            throw new IllegalStateException("cannot backpropagate through a cached step: expected whole sequences");
        });
    }
}
