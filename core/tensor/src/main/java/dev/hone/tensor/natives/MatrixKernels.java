package dev.hone.tensor.natives;

import module java.base;

/**
 * The functions of {@code products.c} in one library. Arguments are addresses and counts. The functions check no bounds,
 * so their callers must.
 */
public final class MatrixKernels {
    /** The maximum number of rows in a call of {@link #integers}. */
    public static final int MOST_INTEGER_ROWS = 64;
    /** The columns of one call of {@link #arrange}. */
    public static final int DEPTH = 256;
    /** The first column of a call is a multiple of this. */
    public static final int WIDTH = 32;
    /** {@link #arrange} pads the number of rows to a multiple of this, or of half of it. */
    public static final int ROW_BLOCK = 12;
    /** All functions take up to 11 integers. The calling convention lets them ignore further ones. */
    private static final MethodHandle CALL = Linker.nativeLinker().downcallHandle(
            FunctionDescriptor.ofVoid(Collections.nCopies(11, ValueLayout.JAVA_LONG).toArray(MemoryLayout[]::new)));

    private final MemorySegment arrange;
    private final MemorySegment panels;
    private final MemorySegment direct;
    private final MemorySegment round;
    private final MemorySegment integers;
    private final Optional<MemorySegment> narrowDirect;

    public MatrixKernels(SymbolLookup library) {
        this.arrange = library.findOrThrow("hone_arrange");
        this.panels = library.findOrThrow("hone_panels");
        this.direct = library.findOrThrow("hone_direct");
        this.round = library.findOrThrow("hone_round");
        this.integers = library.findOrThrow("hone_integers");
        this.narrowDirect = library.find("hone_narrow_direct");
    }

    /**
     * The operands of a product.
     *
     * @param layout the structure {@code Matrix}
     * @param x the rows, in the form that the function reads
     * @param y the result, whose rows are {@code stride} numbers apart
     */
    public record Operands(long layout, long weights, long x, long rows, long y, long stride) {}

    /** Whether {@link #panels} can multiply rows in bfloat16, and {@link #narrowDirect} exists. */
    public boolean multipliesBfloat16() { return narrowDirect.isPresent(); }

    /**
     * Copies {@link #DEPTH} columns from {@code first} on into the order of {@link #panels}.
     *
     * @param size bytes of a number
     * @param to has room for all columns, padded to a multiple of 16, of the padded rows
     */
    public void arrange(long x, long stride, long count, long columns, long size, long to, long first) {
        call(arrange, x, stride, count, columns, size, to, first);
    }

    /**
     * Computes a range of the result's columns in float32, from arranged rows.
     *
     * @param backward whether to multiply by the matrix instead of its transpose
     * @param narrow whether the rows are in bfloat16, to which the weights are then rounded
     * @param adds whether to add to the result
     */
    public void panels(Operands operands, long from, long end, boolean backward, boolean narrow, boolean adds) {
        call(panels, operands, from, end, backward, narrow, adds);
    }

    /** As {@link #panels}, for a few padded rows in float32 and floating-point weights. */
    public void direct(Operands operands, long from, long end, boolean adds) {
        call(direct, operands, from, end, adds, false, false);
    }

    /** As {@link #direct}, but rows, weights and result are in bfloat16. */
    public void narrowDirect(Operands operands, long from, long end, boolean adds) {
        call(narrowDirect.orElseThrow(), operands, from, end, adds, false, false);
    }

    /**
     * Rounds padded rows in float32 to integers up to {@code most}, with one factor for {@code step} columns.
     *
     * @param to has 2·step + 8 bytes for each step of each row
     */
    public void round(long x, long count, long columns, long step, long most, long to) {
        call(round, x, count, columns, step, most, to, 0);
    }

    /** As {@link #panels}, for rounded rows and integer weights. */
    public void integers(Operands operands, long from, long end) {
        call(integers, operands, from, end, false, false, false);
    }

    /** The meaning of the three flags depends on the function. */
    private static void call(MemorySegment function, Operands operands, long from, long end, boolean first,
            boolean second, boolean third) {
        try {
            CALL.invokeExact(function, operands.layout, operands.weights, operands.x, operands.rows, operands.y,
                    operands.stride, from, end, first ? 1L : 0L, second ? 1L : 0L, third ? 1L : 0L);
        } catch (Throwable e) {
            throw NativeKernels.failed(e);
        }
    }

    /** Also calls the functions of {@link AttentionKernels}, because linking another form would lengthen the start. */
    static void call(MemorySegment function, long a, long b, long c, long d, long e, long f, long g) {
        try {
            CALL.invokeExact(function, a, b, c, d, e, f, g, 0L, 0L, 0L, 0L);
        } catch (Throwable failure) {
            throw NativeKernels.failed(failure);
        }
    }
}
