package dev.hone.model.mixer;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.recurrent.CausalConvolution;
import dev.hone.tensor.recurrent.Chunks;
import dev.hone.tensor.recurrent.GatedRecurrence;
import dev.hone.tensor.recurrent.Recurrence;
import dev.hone.text.encode.Packed;

/** The history of packed sequences from their first token. It may fill the slots of a cache. */
public final class PackedHistory implements History {
    private final int[] starts;
    private final Optional<Slots> slots;
    /** By the rows of their window. */
    private final Map<Long, CausalConvolution> convolutions = new HashMap<>();
    private final Map<State, Parameter> initial = new HashMap<>();
    private Optional<Chunks> chunks = Optional.empty();
    private Optional<Branches> branches = Optional.empty();
    /** [T] int64: 1 + the predecessor of each row; 0 for the first row of a sequence. */
    private Optional<Tensor> previous = Optional.empty();

    /**
     * Prepares the indices that the states need, once for all layers. The open scope owns them.
     *
     * @param learned the initial value of each state that an adapter can learn; empty without such an adapter
     */
    public PackedHistory(Packed rows, List<State> states, List<Parameter> learned, Optional<Slots> slots,
            Device device) {
        this.starts = rows.starts();
        this.slots = slots;
        int[] before = rows.predecessors();
        for (State state : states) {
            switch (state.kind) {
                case WINDOW -> convolutions.computeIfAbsent(state.shape[0],
                        window -> CausalConvolution.of(before, window.intValue() + 1, device));
                case CHUNKED -> chunks = chunks.or(() -> Optional.of(Chunks.of(before, rows.starts(), device)));
                case ROW -> previous = previous.or(
                        () -> Optional.of(Tensors.indices(IntStream.of(before).map(row -> row + 1).toArray(), device)));
                case SEQUENTIAL -> {
                    if (rows.isBranched() && branches.isEmpty()) { branches = Optional.of(Branches.of(rows, device)); }
                    if (!learned.isEmpty()) { initial.put(state, learned.get(initial.size())); }
                }
            }
        }
    }

    private int[] lastRows() { return IntStream.of(starts).skip(1).map(end -> end - 1).toArray(); }

    @Override public Kernels.Result convolve(Tensor x, Tensor weight, State window) {
        CausalConvolution convolution = Objects.requireNonNull(convolutions.get(window.shape[0]));
        slots.ifPresent(to -> to.fill(window, convolution.windows(x, lastRows())));
        return convolution.apply(x, weight);
    }

    @Override public Kernels.Result previous(Tensor x, State row) {
        slots.ifPresent(to -> to.fill(row, x.indexSelect(0, Tensors.indices(lastRows(), x.device()))));
        Tensor index = previous.orElseThrow();
        Tensor rows = Scope.tidy(() -> Tensors.cat(List.of(Tensors.zeros(x.dtype(), x.device(), 1, x.size(1)), x), 0)
                .indexSelect(0, index));
        return new Kernels.Result(rows, gradient -> {
            DType wide = gradient.dtype().wide(); // a row can precede many branches
            Tensor sum = Tensors.zeros(wide, gradient.device(), gradient.size(0) + 1, gradient.size(1));
            sum.indexAddInPlace(0, index, gradient.to(wide));
            return List.of(sum.narrow(0, 1, gradient.size(0)).to(gradient.dtype()));
        });
    }

    @Override public Tensor recur(GatedRecurrence recurrence, GatedRecurrence.Inputs inputs, State matrices) {
        return recurrence.apply(inputs, chunks.orElseThrow(), Optional.empty(),
                slots.map(to -> after -> to.fill(matrices, after)));
    }

    /** Branches run through the recurrence as full sequences, which costs little compared with the projections. */
    @Override public Tensor recur(Tape tape, Recurrence recurrence, Tensor rows, State memory) {
        Optional<Tensor> after = slots.map(any -> recurrence.fresh(rows, starts.length - 1));
        Optional<Parameter> learned = Optional.ofNullable(initial.get(memory));
        Optional<Tensor> before = learned.map(state -> {
            Tensor each = recurrence.fresh(rows, starts.length - 1);
            each.copyFrom(state.value());
            return each;
        });
        Kernels.Result result = branches.map(all -> all.apply(recurrence, rows, before))
                .orElseGet(() -> recurrence.apply(rows, starts, before, after));
        slots.ifPresent(to -> to.fill(memory, after.orElseThrow()));
        Optional<Parameter> trained = learned.filter(Parameter::trainable);
        if (trained.isEmpty() && !tape.requiresGrad(rows)) { return result.value(); }
        return tape.record(result.value(), gradient -> {
            List<Tensor> by = result.gradient().apply(gradient);
            tape.addGradient(rows, by.getFirst());
            trained.ifPresent(state -> state.accumulate(by.get(1).sum(0, false)));
        });
    }

    /**
     * Branched sequences, written out as full sequences.
     *
     * @param reading the index of the row at each position of the full sequences
     * @param places [T] the position of each row in the full sequences
     */
    private record Branches(int[] starts, Tensor reading, Tensor places) {
        static Branches of(Packed rows, Device device) {
            int[] starts = new int[rows.sequences() + 1];
            int[] places = new int[rows.tokens()];
            List<int[]> reading = new ArrayList<>();
            for (int n = 0; n < rows.sequences(); n++) {
                int first = rows.starts()[n];
                int end = rows.starts()[n + 1];
                IntStream before = rows.parents()[n] < 0
                        ? IntStream.empty()
                        : Arrays.stream(reading.get(rows.parents()[n]), 0, rows.shared()[n]);
                reading.add(IntStream.concat(before, IntStream.range(first, end)).toArray());
                starts[n + 1] = starts[n] + reading.getLast().length;
                for (int row = first; row < end; row++) { places[row] = starts[n + 1] - end + row; }
            }
            return new Branches(starts,
                    Tensors.indices(reading.stream().flatMapToInt(Arrays::stream).toArray(), device),
                    Tensors.indices(places, device));
        }

        Kernels.Result apply(Recurrence recurrence, Tensor rows, Optional<Tensor> before) {
            Kernels.Result result = recurrence.apply(rows.indexSelect(1, reading), starts, before, Optional.empty());
            return new Kernels.Result(result.value().indexSelect(0, places), gradient -> {
                Tensor whole = Tensors.zeros(rows.dtype(), rows.device(), reading.count(), rows.size(2));
                whole.indexCopyInPlace(0, places, gradient);
                Tensor sum = Tensors.zeros(rows.dtype().wide(), rows.device(), rows.shape());
                List<Tensor> by = result.gradient().apply(whole);
                sum.indexAddInPlace(1, reading, by.getFirst().to(sum.dtype()));
                return Stream.concat(Stream.of(sum.to(rows.dtype())), by.stream().skip(1)).toList();
            });
        }
    }
}
