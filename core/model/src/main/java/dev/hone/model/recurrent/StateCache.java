package dev.hone.model.recurrent;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.DecodeCache;

/**
 * The states of recurrent layers, for sequences that are being continued. Each layer has a state [slots, …] in float32,
 * and the newest token's input rows for both halves of the layer, [slots, 2, D]. The cache also keeps a copy from the
 * end of the prompt, from which other samples can start.
 */
public final class StateCache extends DecodeCache {
    private final List<Kept> newest;
    private final List<Kept> prompts;

    private record Kept(Tensor states, Tensor rows) {
        static Kept make(int slots, long[] state, long width, DType dtype, Device device) {
            long[] shape = LongStream.concat(LongStream.of(slots), LongStream.of(state)).toArray();
            return new Kept(Scope.owned(() -> Tensors.zeros(DType.FLOAT32, device, shape)),
                    Scope.owned(() -> Tensors.zeros(dtype, device, slots, 2, width)));
        }

        void copy(int from, int to, int count, Kept target) {
            target.states.narrow(0, to, count).copyFrom(states.narrow(0, from, 1));
            target.rows.narrow(0, to, count).copyFrom(rows.narrow(0, from, 1));
        }

        /** Returns a copy with another number of slots, and closes this object. Slots that do not fit are dropped. */
        Kept resized(int slots) {
            Kept other = new Kept(resized(states, slots), resized(rows, slots));
            close();
            return other;
        }

        private static Tensor resized(Tensor old, int slots) {
            return Scope.owned(() -> {
                long[] shape = old.shape().clone();
                long kept = Math.min(slots, shape[0]);
                shape[0] = slots;
                Tensor other = Tensors.zeros(old.dtype(), old.device(), shape);
                other.narrow(0, 0, kept).copyFrom(old.narrow(0, 0, kept));
                return other;
            });
        }

        void close() {
            states.close();
            rows.close();
        }
    }

    /** @param state the shape of one sequence's state in one layer */
    public StateCache(int layers, int slots, int capacity, int before, long[] state, long width, DType dtype,
            Device device) {
        super(slots, capacity, before);
        Supplier<List<Kept>> all = () -> IntStream.range(0, layers)
                .mapToObj(layer -> Kept.make(slots, state, width, dtype, device)).toList();
        this.newest = new ArrayList<>(all.get());
        this.prompts = new ArrayList<>(all.get());
    }

    /** The bytes of one slot. They do not depend on the length of the sequence. */
    public static long slotBytes(int layers, long[] state, long width, DType dtype) {
        return 2L * layers
                * (LongStream.of(state).reduce(1, (a, b) -> a * b) * Float.BYTES + 2 * width * dtype.bytes());
    }

    /** A view of the states of some slots. */
    Tensor states(int layer, int first, int count) { return newest.get(layer).states.narrow(0, first, count); }

    /** A view of the newest rows that a half of a layer has read, [count, D]. */
    Tensor rows(int layer, int half, int first, int count) {
        return newest.get(layer).rows.narrow(0, first, count).select(1, half);
    }

    /** Saves the states at the end of prompts. */
    void fillStates(int layer, int first, Tensor after) {
        states(layer, first, (int) after.size(0)).copyFrom(after);
        prompts.get(layer).states.narrow(0, first, after.size(0)).copyFrom(after);
    }

    /** Saves the last rows of prompts, [N, D]. */
    void fillRows(int layer, int half, int first, Tensor last) {
        rows(layer, half, first, (int) last.size(0)).copyFrom(last);
        prompts.get(layer).rows.narrow(0, first, last.size(0)).select(1, half).copyFrom(last);
    }

    @Override protected void makeRoom(int longest) {}

    @Override protected void changeSlots(int slots) {
        newest.replaceAll(kept -> kept.resized(slots));
        prompts.replaceAll(kept -> kept.resized(slots));
    }

    @Override public boolean shortens() { return false; }

    /** Returns copies of the states and rows of each layer. */
    @Override protected List<Tensor> copyOut(int slot, int length) {
        return newest.stream().flatMap(kept -> Stream.of(kept.states, kept.rows))
                .map(all -> Scope.owned(() -> all.narrow(0, slot, 1).copy())).toList();
    }

    @Override protected void copyIn(int slot, List<Tensor> kept, int length) {
        try (Scope scope = Scope.open()) {
            for (int layer = 0; layer < newest.size(); layer++) {
                fillStates(layer, slot, kept.get(2 * layer));
                for (int half = 0; half < 2; half++) {
                    fillRows(layer, half, slot, kept.get(2 * layer + 1).select(1, half));
                }
            }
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
            for (int layer = 0; layer < newest.size(); layer++) {
                (all ? newest : prompts).get(layer).copy(from, to, count, newest.get(layer));
                prompts.get(layer).copy(from, to, count, prompts.get(layer));
            }
        }
    }

    @Override public boolean separate() { return true; }

    @Override public void close() { Stream.concat(newest.stream(), prompts.stream()).forEach(Kept::close); }
}
