package dev.hone.model.mixer;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.DecodeCache;

/**
 * The {@linkplain State states} of sequences that are being continued, each [slots, …]. The cache also keeps a copy from
 * the end of the prompt, from which other samples can start.
 */
public final class StateCache extends DecodeCache {
    private final List<Tensor> newest = new ArrayList<>();
    private final List<Tensor> prompts = new ArrayList<>();

    public StateCache(List<State> states, int slots, int capacity, int before, DType dtype, Device device) {
        super(slots, capacity, before);
        for (State state : states) {
            long[] shape = LongStream.concat(LongStream.of(slots), LongStream.of(state.shape)).toArray();
            newest.add(Scope.owned(() -> Tensors.zeros(state.dtype(dtype), device, shape)));
            prompts.add(Scope.owned(() -> Tensors.zeros(state.dtype(dtype), device, shape)));
        }
    }

    /** A view of one state of some slots. */
    Tensor view(int state, int first, int count) { return newest.get(state).narrow(0, first, count); }

    /** Saves a state at the end of prompts. */
    void fill(int state, int first, Tensor values) {
        newest.get(state).narrow(0, first, values.size(0)).copyFrom(values);
        prompts.get(state).narrow(0, first, values.size(0)).copyFrom(values);
    }

    @Override protected void makeRoom(int longest) {}

    @Override protected void changeSlots(int slots) {
        newest.replaceAll(old -> resized(old, slots));
        prompts.replaceAll(old -> resized(old, slots));
    }

    /** Returns a copy with another number of slots, and closes the old tensor. Slots that do not fit are dropped. */
    private static Tensor resized(Tensor old, int slots) {
        try (old; Scope scope = Scope.open()) {
            long[] shape = old.shape().clone();
            long kept = Math.min(slots, shape[0]);
            shape[0] = slots;
            Tensor other = Tensors.zeros(old.dtype(), old.device(), shape);
            other.narrow(0, 0, kept).copyFrom(old.narrow(0, 0, kept));
            return Scope.release(other);
        }
    }

    @Override public boolean shortens() { return false; }

    @Override protected List<Tensor> copyOut(int slot, int length) {
        return newest.stream().map(all -> Scope.owned(() -> all.narrow(0, slot, 1).copy())).toList();
    }

    @Override protected void copyIn(int slot, List<Tensor> kept, int length) {
        try (Scope scope = Scope.open()) {
            for (int state = 0; state < newest.size(); state++) { fill(state, slot, kept.get(state)); }
        }
    }

    @Override protected void copy(int from, int to, int count, int length) {
        boolean all = length == length(from) + before();
        if (!all && length != prompt(from)) {
            throw new IllegalArgumentException("cannot copy the first " + (length - before()) + " tokens of slot "
                    + from + ": its state is stored only after its prompt of " + (prompt(from) - before()) + " tokens"
                    + " and after all " + length(from) + " tokens");
        }
        try (Scope scope = Scope.open()) {
            for (int state = 0; state < newest.size(); state++) {
                view(state, to, count).copyFrom((all ? newest : prompts).get(state).narrow(0, from, 1));
                prompts.get(state).narrow(0, to, count).copyFrom(prompts.get(state).narrow(0, from, 1));
            }
        }
    }

    @Override public boolean separate() { return true; }

    @Override public void close() { Stream.concat(newest.stream(), prompts.stream()).forEach(Tensor::close); }
}
