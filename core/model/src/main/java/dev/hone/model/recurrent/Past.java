package dev.hone.model.recurrent;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.recurrent.Recurrence;

/** The rows and states that precede the rows of a pass. */
public interface Past {
    /**
     * The previous row of each row, [T, D]; zeros for the first row of a sequence.
     *
     * @param half the half of the layer that reads the rows: 0 or 1
     */
    Tensor before(Tensor x, int layer, int half);

    /** Computes the gradient of the rows from the gradient of {@link #before}. */
    Tensor after(Tensor gradient);

    /** Receives the rows that a half of a layer has read, so that a cache can save the last ones. */
    void remember(Tensor x, int layer, int half);

    /** Runs a recurrence over the rows, [n, T, D] → [T, D]. */
    Tensor recur(Tape tape, Recurrence recurrence, Tensor rows, int layer);

    /**
     * Packed sequences. Branches run through the recurrence as full sequences, which costs little compared with the
     * projections.
     *
     * @param previous [T] the index of each row's predecessor, arbitrary for a first row. Empty if each row directly
     *     follows its predecessor
     * @param inner [T, 1], 0 for the first row of a sequence and 1 for all others
     * @param initial the learned state of each layer before every sequence; empty for the recurrence's own
     */
    record Packed(int[] starts, Optional<Tensor> previous, Tensor inner, Optional<Branches> branches,
            Optional<Slots> slots, List<Parameter> initial) implements Past {
        public static Packed of(dev.hone.text.encode.Packed rows, DType dtype, Device device, Optional<Slots> slots,
                List<Parameter> initial) {
            int[] before = rows.predecessors();
            float[] inner = new float[before.length];
            for (int row = 0; row < before.length; row++) { inner[row] = before[row] < 0 ? 0 : 1; }
            int[] previous = Arrays.stream(before).map(row -> Math.max(0, row)).toArray();
            return new Packed(rows.starts(),
                    rows.isBranched() ? Optional.of(Tensors.indices(previous, device)) : Optional.empty(),
                    Scope.tidy(() -> Tensors.of(inner, inner.length, 1).to(dtype).to(device)),
                    rows.isBranched() ? Optional.of(Branches.of(rows, device)) : Optional.empty(), slots, initial);
        }

        @Override public Tensor before(Tensor x, int layer, int half) {
            long others = x.size(0) - 1;
            return previous.map(rows -> x.indexSelect(0, rows))
                    .orElseGet(() -> Tensors.cat(List.of(x.narrow(0, others, 1), x.narrow(0, 0, others)), 0))
                    .mul(inner);
        }

        @Override public Tensor after(Tensor gradient) {
            Tensor own = gradient.mul(inner);
            if (previous.isEmpty()) {
                return Tensors.cat(List.of(own.narrow(0, 1, own.size(0) - 1), own.narrow(0, 0, 1)), 0);
            }
            Tensor sum = Tensors.zeros(own.dtype().wide(), own.device(), own.shape()); // sums many branches
            sum.indexAddInPlace(0, previous.get(), own.to(sum.dtype()));
            return sum.to(own.dtype());
        }

        @Override public void remember(Tensor x, int layer, int half) {
            slots.ifPresent(to -> {
                int[] last = IntStream.range(0, to.count).map(n -> starts[n + 1] - 1).toArray();
                to.cache.fillRows(layer, half, to.first, x.indexSelect(0, Tensors.indices(last, x.device())));
            });
        }

        @Override public Tensor recur(Tape tape, Recurrence recurrence, Tensor rows, int layer) {
            Optional<Tensor> after = slots.map(any -> recurrence.fresh(rows, starts.length - 1));
            Optional<Parameter> learned = initial.isEmpty() ? Optional.empty() : Optional.of(initial.get(layer));
            Optional<Tensor> before = learned.map(state -> {
                Tensor each = recurrence.fresh(rows, starts.length - 1);
                each.copyFrom(state.value());
                return each;
            });
            Kernels.Result result = branches.map(all -> all.apply(recurrence, rows, before))
                    .orElseGet(() -> recurrence.apply(rows, starts, before, after));
            slots.ifPresent(to -> to.cache.fillStates(layer, to.first, after.orElseThrow().narrow(0, 0, to.count)));
            Optional<Parameter> trained = learned.filter(Parameter::trainable);
            if (trained.isEmpty() && !tape.requiresGrad(rows)) { return result.value(); }
            return tape.record(result.value(), gradient -> {
                List<Tensor> by = result.gradient().apply(gradient);
                tape.addGradient(rows, by.getFirst());
                trained.ifPresent(state -> state.accumulate(by.get(1).sum(0, false)));
            });
        }
    }

    /**
     * Branched sequences, written out as full sequences.
     *
     * @param reading the index of the row at each position of the full sequences
     * @param own [T] the position of each row in the full sequences
     */
    record Branches(int[] starts, Tensor reading, Tensor own) {
        static Branches of(dev.hone.text.encode.Packed rows, Device device) {
            int[] starts = new int[rows.sequences() + 1];
            int[] own = new int[rows.tokens()];
            List<int[]> reading = new ArrayList<>();
            for (int n = 0; n < rows.sequences(); n++) {
                int first = rows.starts()[n];
                int end = rows.starts()[n + 1];
                IntStream before = rows.parents()[n] < 0
                        ? IntStream.empty()
                        : Arrays.stream(reading.get(rows.parents()[n]), 0, rows.shared()[n]);
                reading.add(IntStream.concat(before, IntStream.range(first, end)).toArray());
                starts[n + 1] = starts[n] + reading.getLast().length;
                for (int row = first; row < end; row++) { own[row] = starts[n + 1] - end + row; }
            }
            return new Branches(starts,
                    Tensors.indices(reading.stream().flatMapToInt(Arrays::stream).toArray(), device),
                    Tensors.indices(own, device));
        }

        Kernels.Result apply(Recurrence recurrence, Tensor rows, Optional<Tensor> before) {
            Kernels.Result result = recurrence.apply(rows.indexSelect(1, reading), starts, before, Optional.empty());
            return new Kernels.Result(result.value().indexSelect(0, own), gradient -> {
                Tensor whole = Tensors.zeros(rows.dtype(), rows.device(), reading.count(), rows.size(2));
                whole.indexCopyInPlace(0, own, gradient);
                Tensor sum = Tensors.zeros(rows.dtype().wide(), rows.device(), rows.shape());
                List<Tensor> by = result.gradient().apply(whole);
                sum.indexAddInPlace(1, reading, by.getFirst().to(sum.dtype()));
                return Stream.concat(Stream.of(sum.to(rows.dtype())), by.stream().skip(1)).toList();
            });
        }
    }

    /** Cache slots for the final states of the first {@code count} sequences. */
    record Slots(StateCache cache, int first, int count) {}

    /** Several new tokens in one slot. */
    record Longer(StateCache cache, int slot) implements Past {
        @Override public Tensor before(Tensor x, int layer, int half) {
            Tensor last = cache.rows(layer, half, slot, 1);
            return x.size(0) == 1 ? last.copy() : Tensors.cat(List.of(last, x.narrow(0, 0, x.size(0) - 1)), 0);
        }

        @Override public Tensor after(Tensor gradient) {
            throw new IllegalStateException("cannot backpropagate through a cached step: expected whole sequences");
        }

        @Override public void remember(Tensor x, int layer, int half) {
            cache.fillRows(layer, half, slot, x.narrow(0, x.size(0) - 1, 1));
        }

        @Override public Tensor recur(Tape tape, Recurrence recurrence, Tensor rows, int layer) {
            Tensor states = cache.states(layer, slot, 1).copy();
            Tensor result = recurrence.apply(rows, new int[]{0, (int) rows.size(1)}, Optional.of(states),
                    Optional.of(states)).value();
            cache.fillStates(layer, slot, states);
            return result;
        }
    }

    /** One new token in each of several slots. */
    record Newest(StateCache cache, int first, int count) implements Past {
        @Override
        public Tensor before(Tensor x, int layer, int half) { return cache.rows(layer, half, first, count); }

        @Override public Tensor after(Tensor gradient) {
            throw new IllegalStateException("cannot backpropagate through a cached step: expected whole sequences");
        }

        @Override
        public void remember(Tensor x, int layer, int half) { cache.rows(layer, half, first, count).copyFrom(x); }

        @Override public Tensor recur(Tape tape, Recurrence recurrence, Tensor rows, int layer) {
            int[] starts = IntStream.rangeClosed(0, count).toArray();
            Optional<Tensor> states = Optional.of(cache.states(layer, first, count));
            return recurrence.apply(rows, starts, states, states).value();
        }
    }
}
