package dev.hone.model.layer;

import module java.base;
import dev.hone.model.RopeSpec;
import dev.hone.model.TokenBatch;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.Rotation;

/** Cosines and sines of rotary positions. The table grows when a longer sequence arrives. */
public final class RopeTable implements AutoCloseable {
    private final RopeSpec spec;
    private final DType dtype;
    private final Device device;
    private Optional<Rotation> table = Optional.empty();

    public RopeTable(RopeSpec spec, DType dtype, Device device) {
        this.spec = spec;
        this.dtype = dtype;
        this.device = device;
    }

    /**
     * The angles of packed rows.
     *
     * @throws IllegalArgumentException for branched rows, if the angles depend on the length of the sequence
     */
    public Rotation of(TokenBatch rows) {
        if (rows.images().positions().length > 0) { return alongAxes(rows.images(), rows.longest()); }
        if (!spec.dependsOnLength(rows.longest())) { return at(rows.positions(), rows.longest()); }
        rows.requireSeparate("the angles of this model's rotary positions depend on the length of the whole sequence");
        int[] positions = new int[rows.tokens()];
        int[] lengths = new int[rows.tokens()];
        for (int n = 0; n < rows.sequences(); n++) {
            int start = rows.starts()[n] - rows.before();
            int end = rows.starts()[n + 1];
            for (int row = rows.starts()[n]; row < end; row++) { positions[row] = row - start; }
            Arrays.fill(lengths, rows.starts()[n], end, end - start);
        }
        return each(positions, lengths);
    }

    /** The angles of rows with three positions, all below {@code end}. */
    private Rotation alongAxes(TokenBatch.ImageLayout layout, int end) {
        int[] axes = IntStream.range(0, spec.columns() / 2)
                .map(pair -> pair < layout.axes().size() ? layout.axes().get(pair) : 0).toArray();
        Tensor positions = TokenBatch.index(layout.positions(), device).view(-1, 3)
                .indexSelect(1, TokenBatch.index(axes, device));
        Rotation known = known(end);
        return new Rotation(known.cosines().gather(0, positions), known.sines().gather(0, positions), spec.adjacent());
    }

    /**
     * The angles of the newest token of each sequence, one row per sequence.
     *
     * @param there the positions on the device, int64
     */
    public Rotation newest(int[] positions, Tensor there) {
        int longest = IntStream.of(positions).max().orElse(0) + 1;
        if (!spec.dependsOnLength(longest)) { return at(there, longest); }
        return each(positions, IntStream.of(positions).map(position -> position + 1).toArray());
    }

    /** Extends the table to sequences of this length. Afterwards, several threads can read it at the same time. */
    public void reserve(int length) { known(length); }

    /** The angles of the first positions. */
    public Rotation upTo(int end) { return known(end).rows(0, end); }

    private Rotation known(int end) {
        return table.filter(angles -> angles.cosines().size(0) >= end).orElseGet(() -> grow(Math.max(end, 256)));
    }

    /** The angles of int64 positions, all below {@code end}. */
    private Rotation at(Tensor positions, int end) {
        Rotation known = known(end);
        return new Rotation(known.cosines().indexSelect(0, positions), known.sines().indexSelect(0, positions),
                spec.adjacent());
    }

    private Rotation grow(int positions) {
        int rows = Integer.highestOneBit(positions - 1) * 2;
        close();
        Rotation angles = each(IntStream.range(0, rows).toArray(), new int[rows]);
        Rotation grown = new Rotation(Scope.release(angles.cosines()), Scope.release(angles.sines()), spec.adjacent());
        table = Optional.of(grown);
        return grown;
    }

    private Tensor tensor(float[] values, int rows) {
        return Scope.tidy(() -> Tensors.of(values, rows, spec.columns() / 2).to(dtype).to(device));
    }

    /** The angles of rows at these positions, in sequences of these lengths. */
    private Rotation each(int[] positions, int[] lengths) {
        int half = spec.columns() / 2;
        float[] cosines = new float[positions.length * half];
        float[] sines = new float[positions.length * half];
        double[] frequencies = {};
        for (int row = 0; row < positions.length; row++) {
            if (row == 0 || lengths[row] != lengths[row - 1]) { frequencies = spec.frequencies(lengths[row]); }
            for (int i = 0; i < half; i++) {
                // float32 angles, as in the training of the checkpoints
                float angle = (float) positions[row] * (float) frequencies[i];
                cosines[row * half + i] = (float) (Math.cos(angle) * spec.length());
                sines[row * half + i] = (float) (Math.sin(angle) * spec.length());
            }
        }
        return new Rotation(tensor(cosines, positions.length), tensor(sines, positions.length), spec.adjacent());
    }

    @Override public void close() {
        table.ifPresent(angles -> {
            angles.cosines().close();
            angles.sines().close();
        });
    }
}
