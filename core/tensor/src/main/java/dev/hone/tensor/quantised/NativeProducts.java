package dev.hone.tensor.quantised;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.natives.MatrixKernels;
import dev.hone.tensor.natives.MatrixKernels.Operands;

/** One product with a packed weight in the C kernels. Results are in float32 or the rows' type, in the open scope. */
final class NativeProducts {
    /** Rows that share the widening of the weights. A slice of them stays in the processor's second cache. */
    private static final int PANEL_ROWS = 384;
    /** Columns of the result that stay in the cache while their sums grow. */
    private static final int PANEL_COLUMNS = 256;
    /** Up to this number of rows, bfloat16 and float32 weights are widened in registers. */
    private static final int DIRECT_ROWS = 32;

    private final MatrixKernels kernels;
    private final List<PackedMatrix> parts;
    private final long inputs;
    private final long outputs;
    private final long[] widths;
    private final boolean holdsBfloat16;

    NativeProducts(MatrixKernels kernels, PackedWeight weight) {
        this.kernels = kernels;
        this.parts = weight.parts();
        this.inputs = weight.columns();
        this.outputs = weight.rows();
        this.holdsBfloat16 = weight.holdsBfloat16();
        this.widths = new long[parts.size()];
        for (int i = 0; i < widths.length; i++) { widths[i] = parts.get(i).rows(); }
    }

    /** As {@link PackedWeight#product}. */
    Tensor product(Tensor x, boolean rounds) {
        long rows = x.size(0);
        if (isNarrow(x) && rows > PackedWeight.FEW_ROWS) { return narrowPanels(x); }
        if (isNarrow(x) && rows > 0 && holdsBfloat16) { return narrowDirect(x); }
        Tensor y = Tensors.empty(DType.FLOAT32, Device.CPU, rows, outputs);
        if (rows == 0) { return y; }
        Encoding encoding = parts.getFirst().layout.encoding();
        boolean widensCheaply = encoding == Encoding.BFLOAT16 || encoding == Encoding.FLOAT32;
        long result = y.memory().address();
        if (encoding.isInteger() && rounds) {
            integers(padded(x, DType.FLOAT32), rows, result);
        } else if (!encoding.isInteger() && rows <= (widensCheaply ? DIRECT_ROWS : 1)) {
            long padded = padded(x, DType.FLOAT32);
            Operands[] operands = operands(_ -> padded, rows, result, Float.BYTES);
            ColumnShares.each(rows, widths, outputs,
                    share -> kernels.direct(operands[share.part()], share.from(), share.end(), false));
        } else {
            panels(x, result);
        }
        return y;
    }

    /** A result in float32, also for rows in bfloat16. */
    Tensor wideProduct(Tensor x) {
        Tensor y = Tensors.empty(DType.FLOAT32, Device.CPU, x.size(0), outputs);
        panels(x, y.memory().address());
        return y;
    }

    private Tensor narrowDirect(Tensor x) {
        long rows = x.size(0);
        long padded = padded(x, DType.BFLOAT16);
        Tensor y = Tensors.empty(DType.BFLOAT16, Device.CPU, rows, outputs);
        Operands[] operands = operands(_ -> padded, rows, y.memory().address(), Short.BYTES);
        ColumnShares.each(rows, widths, outputs,
                share -> kernels.narrowDirect(operands[share.part()], share.from(), share.end(), false));
        return y;
    }

    private boolean isNarrow(Tensor x) { return kernels.multipliesBfloat16() && x.dtype() == DType.BFLOAT16; }

    /** The address of contiguous rows of a type. */
    private static long address(Tensor x, DType type) {
        return (x.dtype() == type && x.isPlain() ? x : x.to(type).contiguous()).memory().address();
    }

    /** The address of the rows in a type, with zeros up to the padded number of columns. */
    static long padded(Tensor x, DType type) {
        long inputs = x.size(1);
        if (PackedLayout.padded(inputs) == inputs) { return address(x, type); }
        Tensor padded = Tensors.zeros(type, x.size(0), PackedLayout.padded(inputs));
        padded.narrow(1, 0, inputs).copyFrom(x);
        return padded.memory().address();
    }

    static long scratch(long bytes) { return Tensors.empty(DType.UINT8, Device.CPU, bytes).memory().address(); }

    /**
     * @param x gives the address of the rows for the index of a part
     * @param bytes of a number in the result
     */
    private Operands[] operands(IntToLongFunction x, long rows, long y, int bytes) {
        Operands[] operands = new Operands[widths.length];
        long column = 0;
        for (int i = 0; i < operands.length; column += widths[i++]) {
            operands[i] = new Operands(parts.get(i).structure.address(), parts.get(i).memory().address(),
                    x.applyAsLong(i), rows, y + column * bytes, outputs);
        }
        return operands;
    }

    private void integers(long x, long rows, long y) {
        long columns = PackedLayout.padded(inputs);
        long room = Math.min(rows, MatrixKernels.MOST_INTEGER_ROWS) * columns * 5 / 2; // for steps of 16
        long scratch = scratch(room * parts.size());
        long[] rounded = new long[parts.size()];
        for (long first = 0, count; first < rows; first += count) {
            count = chunk(rows - first, MatrixKernels.MOST_INTEGER_ROWS, 8);
            for (int i = 0; i < rounded.length; i++) {
                PackedLayout layout = parts.get(i).layout;
                PackedLayout leader = parts.getFirst().layout;
                boolean shares = i > 0 && layout.step() == leader.step() && layout.mostInput() == leader.mostInput();
                rounded[i] = shares ? scratch : scratch + i * room;
                if (!shares) {
                    kernels.round(x + first * columns * Float.BYTES, count, columns, layout.step(), layout.mostInput(),
                            rounded[i]);
                }
            }
            Operands[] operands = operands(part -> rounded[part], count, y + first * outputs * Float.BYTES,
                    Float.BYTES);
            ColumnShares.each(rows, widths, outputs,
                    share -> kernels.integers(operands[share.part()], share.from(), share.end()));
        }
    }

    /** The size of the first of some nearly equal chunks, which consist of whole blocks. */
    private static long chunk(long rows, int most, int block) {
        return Math.min(rows, Math.ceilDiv(rows, Math.ceilDiv(rows, most) * block) * block);
    }

    private void panels(Tensor x, long y) {
        boolean narrow = isNarrow(x);
        DType type = narrow ? DType.BFLOAT16 : DType.FLOAT32;
        long address = address(x, type);
        long rows = x.size(0);
        long arranged = arrangingScratch(rows, inputs, type);
        for (long first = 0, count; first < rows; first += count) {
            count = chunk(rows - first, PANEL_ROWS * (narrow ? 2 : 1), MatrixKernels.ROW_BLOCK);
            arrange(address + first * inputs * type.bytes(), inputs, count, inputs, type, arranged);
            Operands[] operands = operands(_ -> arranged, count, y + first * outputs * Float.BYTES, Float.BYTES);
            ColumnShares.each(rows, widths, PANEL_COLUMNS,
                    share -> kernels.panels(operands[share.part()], share.from(), share.end(), false, narrow, false));
        }
    }

    /** Sums each share in the cache. At the speed of bfloat16, a whole result in float32 would cost too much time. */
    private Tensor narrowPanels(Tensor x) {
        long rows = x.size(0);
        long address = address(x, DType.BFLOAT16);
        long arranged = arrangingScratch(rows, inputs, DType.BFLOAT16);
        Tensor y = Tensors.empty(DType.BFLOAT16, Device.CPU, rows, outputs);
        for (long first = 0, count; first < rows; first += count) {
            count = chunk(rows - first, 2 * PANEL_ROWS, MatrixKernels.ROW_BLOCK);
            arrange(address + first * inputs * Short.BYTES, inputs, count, inputs, DType.BFLOAT16, arranged);
            Tensor target = y.narrow(0, first, count);
            ColumnShares.each(rows, widths, PANEL_COLUMNS / 2, share -> narrowShare(share, arranged, target));
        }
        return y;
    }

    private void narrowShare(ColumnShares.Share share, long arranged, Tensor y) {
        try (Scope scope = Scope.open()) {
            PackedMatrix part = parts.get(share.part());
            long width = share.end() - share.from();
            Tensor sums = Tensors.empty(DType.FLOAT32, Device.CPU, y.size(0), width);
            kernels.panels(new Operands(part.structure.address(), part.memory().address(), arranged, y.size(0),
                    sums.memory().address() - share.from() * Float.BYTES, width), share.from(), share.end(), false,
                    true, false);
            y.narrow(1, Arrays.stream(widths, 0, share.part()).sum() + share.from(), width).copyFrom(sums);
        }
    }

    /** As {@link PackedWeight#inputGradient}. */
    Tensor gradient(Tensor gradient) {
        boolean narrow = isNarrow(gradient);
        DType type = narrow ? DType.BFLOAT16 : DType.FLOAT32;
        long address = address(gradient, type);
        long rows = gradient.size(0);
        Tensor result = Tensors.empty(DType.FLOAT32, Device.CPU, rows, inputs);
        long arranged = arrangingScratch(rows, Arrays.stream(widths).max().orElseThrow(), type);
        for (long first = 0, count; first < rows; first += count) {
            count = chunk(rows - first, PANEL_ROWS * (narrow ? 2 : 1), MatrixKernels.ROW_BLOCK);
            long column = 0;
            for (PackedMatrix part : parts) {
                arrange(address + (first * outputs + column) * type.bytes(), outputs, count, part.rows(), type,
                        arranged);
                Operands operands = new Operands(part.structure.address(), part.memory().address(), arranged, count,
                        result.memory().address() + first * inputs * Float.BYTES, inputs);
                boolean adds = column > 0;
                ColumnShares.each(rows, new long[]{inputs}, PANEL_COLUMNS,
                        share -> kernels.panels(operands, share.from(), share.end(), true, narrow, adds));
                column += part.rows();
            }
        }
        return result;
    }

    private static long arrangingScratch(long rows, long columns, DType type) {
        return scratch(Math.min((rows + MatrixKernels.ROW_BLOCK) * type.bytes(), PANEL_ROWS * Float.BYTES)
                * PackedLayout.padded(columns));
    }

    private void arrange(long x, long stride, long rows, long columns, DType type, long to) {
        ParallelFor.each(Math.toIntExact(Math.ceilDiv(columns, MatrixKernels.DEPTH)),
                slice -> kernels.arrange(x, stride, rows, columns, type.bytes(), to,
                        (long) slice * MatrixKernels.DEPTH));
    }
}
