package dev.hone.tensor.quantised;

import static dev.hone.tensor.natives.KernelBuffers.sum;
import static dev.hone.tensor.quantised.PackedLayout.TILE;

import module java.base;
import dev.hone.tensor.natives.KernelBuffers;
import dev.hone.tensor.natives.MatrixKernels;
import dev.hone.tensor.natives.MatrixKernels.Operands;
import dev.hone.tensor.quantised.PackedLayout.Offsets;
import dev.hone.tensor.quantised.PackedLayout.Scales;

/** Compares the functions of {@code products.c} with sums in float64 of the weights that {@link TileReader} reads. */
public final class ProductReference {
    private static final double EXACT = 3e-6;
    /** Inputs are rounded to 16 bits, or with uneven levels to 14. */
    private static final double ROUNDED = 1e-4;
    private static final double ROUNDED_LEVELS = 1e-3;

    private final MatrixKernels kernels;
    private final KernelBuffers buffers;
    private final PackedLayout layout;
    private final MemorySegment structure;
    private final MemorySegment packed;
    private final float[][] weights;
    private final int outputs;
    private final int inputs;

    private ProductReference(MatrixKernels kernels, KernelBuffers buffers, PackedLayout layout) {
        this.kernels = kernels;
        this.buffers = buffers;
        this.layout = layout;
        this.outputs = layout.rows();
        this.inputs = layout.columns();
        this.structure = buffers.allocate(layout.structure().byteSize()).copyFrom(layout.structure());
        int[] words = new int[layout.tiles() * layout.tileBytes() / Integer.BYTES];
        Arrays.setAll(words, i -> word(i * Integer.BYTES % layout.tileBytes()));
        this.packed = buffers.allocate(4L * words.length).copyFrom(MemorySegment.ofArray(words));
        this.weights = new float[layout.tiles() * TILE][layout.paddedColumns()];
        read();
    }

    /** Covers each encoding and each kind of scales and offsets, with sizes that fill no whole tile or block. */
    public static void check(MatrixKernels kernels, KernelBuffers buffers) {
        float[] none = {};
        for (PackedLayout layout : List.of(
                new PackedLayout(Encoding.INT4, 19, 96, 32, 8, Scales.FLOAT16, Offsets.NONE, none),
                new PackedLayout(Encoding.INT4, 7, 512, 32, 0, Scales.BYTE, Offsets.ADDED, none),
                new PackedLayout(Encoding.INT4, 17, 192, 128, 0, Scales.BFLOAT16, Offsets.ZERO_POINTS, none),
                new PackedLayout(Encoding.TABLE4, 21, 128, 64, 0, Scales.FLOAT32, Offsets.NONE, CodeBook.NF4.levels()),
                new PackedLayout(Encoding.INT6, 17, 256, 16, 32, Scales.BYTE, Offsets.NONE, none),
                PackedLayout.symmetric(Encoding.INT8, 35, 96, 32, Scales.FLOAT16),
                PackedLayout.symmetric(Encoding.INT8, 9, 45, 48, Scales.FLOAT32),
                PackedLayout.symmetric(Encoding.FLOAT8, 19, 77, 32, Scales.FLOAT32),
                PackedLayout.symmetric(Encoding.FLOAT16, 33, 48, 48, Scales.NONE),
                PackedLayout.symmetric(Encoding.BFLOAT16, 17, 275, 288, Scales.NONE),
                PackedLayout.symmetric(Encoding.FLOAT32, 259, 13, 16, Scales.NONE))) {
            try {
                ProductReference matrix = new ProductReference(kernels, buffers, layout);
                for (int rows : new int[]{1, 2, 3, 4, 5, 7, 11, 16}) { matrix.products(rows); }
                if (layout.encoding() == Encoding.BFLOAT16 && kernels.multipliesBfloat16()) {
                    for (int rows : new int[]{1, 3, 5, 8, 11, 15}) { matrix.narrowProducts(rows); }
                }
            } catch (AssertionError wrong) {
                throw new AssertionError(layout.toString(), wrong);
            }
        }
    }

    /** Random bits for a place in a tile. Floating-point numbers stay finite, and scales have similar sizes. */
    private int word(int at) {
        int bits = buffers.random.nextInt();
        int moderate = bits & 0x80ff80ff | 0x3f003f00;
        if (at >= layout.scalesAt()) { return moderate; }
        return switch (layout.encoding()) {
            case FLOAT8, FLOAT16 -> bits & 0xbfbfbfbf;
            case BFLOAT16, FLOAT32 -> moderate;
            default -> bits;
        };
    }

    private void read() {
        TileReader reader = new TileReader(layout, packed);
        for (int tile = 0; tile < layout.tiles(); tile++) {
            for (int first = 0; first < inputs; first += TileReader.DEPTH) {
                int count = reader.widen(tile, first) * TILE;
                for (int i = 0; i < count; i++) { weights[tile * TILE + i % TILE][first + i / TILE] = reader.panel[i]; }
            }
        }
    }

    private void products(int rows) {
        int width = layout.paddedColumns();
        float[] x = buffers.numbers(rows * width);
        for (int row = 0; row < rows; row++) { Arrays.fill(x, row * width + inputs, (row + 1) * width, 0); }
        double[] expected = new double[rows * outputs];
        Arrays.setAll(expected, n -> sum(inputs, i -> x[n / outputs * width + i] * weights[n % outputs][i]));
        MemorySegment y = buffers.allocate(4L * expected.length);
        kernels.panels(operands(arranged(x, rows, inputs), rows, y), 0, outputs, false, false, false);
        buffers.compare("panels", y, EXACT, n -> expected[n]);
        y.fill((byte) -1);
        if (layout.encoding().isInteger()) {
            long rounded = buffers.allocate(x.length / layout.step() * (2L * layout.step() + 8)).address();
            kernels.round(buffers.address(x), rows, width, layout.step(), layout.mostInput(), rounded);
            kernels.integers(operands(rounded, rows, y), 0, outputs);
            buffers.compare("round, integers", y, layout.levels().length > 0 ? ROUNDED_LEVELS : ROUNDED,
                    n -> expected[n]);
        } else {
            kernels.direct(operands(buffers.address(x), rows, y), 0, outputs, false);
            buffers.compare("direct", y, EXACT, n -> expected[n]);
        }
        float[] gradient = buffers.numbers(rows * outputs);
        MemorySegment sums = buffers.allocate(4L * rows * inputs);
        Operands backward = operands(arranged(gradient, rows, outputs), rows, sums);
        kernels.panels(backward, 0, inputs, true, false, false);
        kernels.panels(backward, 0, inputs, true, false, true);
        buffers.compare("arrange, panels backward", sums, EXACT,
                n -> 2 * sum(outputs, o -> gradient[n / inputs * outputs + o] * weights[o][n % inputs]));
    }

    private void narrowProducts(int rows) {
        int width = layout.paddedColumns();
        float[] x = buffers.narrowNumbers(rows * width);
        float[] before = buffers.narrowNumbers(rows * outputs);
        for (int i = 0; i < before.length; i++) { before[i] *= 32; } // as large as the products
        for (boolean adds : new boolean[]{false, true}) {
            MemorySegment y = buffers.narrow(before);
            kernels.narrowDirect(new Operands(structure.address(), packed.address(), buffers.narrow(x).address(), rows,
                    y.address(), outputs), 0, outputs, adds);
            buffers.compareNarrow("narrow_direct", y, n -> (adds ? before[n] : 0)
                    + sum(width, i -> x[n / outputs * width + i] * weights[n % outputs][i]));
        }
    }

    private Operands operands(long x, int rows, MemorySegment y) {
        return new Operands(structure.address(), packed.address(), x, rows, y.address(), y.byteSize() / 4 / rows);
    }

    private long arranged(float[] x, int rows, int columns) {
        long to = buffers.allocate(4L * (rows + MatrixKernels.ROW_BLOCK) * PackedLayout.padded(columns)).address();
        for (int first = 0; first < columns; first += MatrixKernels.DEPTH) {
            kernels.arrange(buffers.address(x), x.length / rows, rows, columns, Float.BYTES, to, first);
        }
        return to;
    }
}
