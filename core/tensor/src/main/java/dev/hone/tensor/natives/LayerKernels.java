package dev.hone.tensor.natives;

import module java.base;

/**
 * The functions of {@code kernels.c} for rows, by default in float32. They take addresses, and widths that are multiples of
 * {@link NativeKernels#lanes}. They check no bounds, so their callers must.
 */
public final class LayerKernels {
    /** The queries whose scores {@link #attend} holds at once. */
    private static final int QUERIES = 8;
    /** All functions take up to 9 integers and a float. The calling convention lets them ignore further ones. */
    private static final MethodHandle CALL = Linker.nativeLinker().downcallHandle(FunctionDescriptor
            .ofVoid(Collections.nCopies(9, ValueLayout.JAVA_LONG).toArray(MemoryLayout[]::new))
            .appendArgumentLayouts(ValueLayout.JAVA_FLOAT));
    private static final MemorySegment SWIGLU = find("swiglu");
    private static final MemorySegment NARROW_SWIGLU = find("narrow_swiglu");
    private static final MemorySegment NARROW_SWIGLU_GRADIENT = find("narrow_swiglu_gradient");
    private static final MemorySegment ADD = find("add");
    private static final MemorySegment GELU = find("gelu");
    private static final MemorySegment RMS_NORM = find("rms_norm");
    private static final MemorySegment NARROW_RMS_NORM = find("narrow_rms_norm");
    private static final MemorySegment LAYER_NORM = find("layer_norm");
    private static final MemorySegment ATTEND = find("attend");

    private LayerKernels() {}

    static MemorySegment find(String name) {
        return NativeKernels.choice().library().orElseThrow().findOrThrow("hone_" + name);
    }

    /** y = silu(gate) · up for x = [gate | up]. The width is that of y. */
    public static void swiglu(long x, long y, long rows, long width) { call(SWIGLU, x, y, rows, width, 0, 0, 0); }

    /** As {@link #swiglu}, for rows in bfloat16. */
    public static void narrowSwiglu(long x, long y, long rows, long width) {
        call(NARROW_SWIGLU, x, y, rows, width, 0, 0, 0);
    }

    /** Computes the gradient of x in {@link #narrowSwiglu} from that of y. */
    public static void narrowSwigluGradient(long x, long byX, long rows, long width, long byY) {
        call(NARROW_SWIGLU_GRADIENT, x, byX, rows, width, byY, 0, 0);
    }

    /** y = x + other, whose rows are {@code stride} numbers apart. y may be x. */
    public static void add(long x, long y, long rows, long width, long other, long stride) {
        call(ADD, x, y, rows, width, other, stride, 0);
    }

    /** y = x·Φ(x). */
    public static void gelu(long x, long y, long rows, long width) { call(GELU, x, y, rows, width, 0, 0, 0); }

    /** @param inverses receives 1/√(mean x² + ε) of each row */
    public static void rmsNorm(long x, long y, long rows, long width, long weight, long inverses, float epsilon) {
        call(RMS_NORM, x, y, rows, width, weight, inverses, epsilon);
    }

    /** As {@link #rmsNorm}, for rows and a weight in bfloat16. */
    public static void narrowRmsNorm(long x, long y, long rows, long width, long weight, long inverses, float epsilon) {
        call(NARROW_RMS_NORM, x, y, rows, width, weight, inverses, epsilon);
    }

    /** @param bias 0 for none */
    public static void layerNorm(long x, long y, long rows, long width, long weight, long bias, float epsilon) {
        call(LAYER_NORM, x, y, rows, width, weight, bias, epsilon);
    }

    private static void call(MemorySegment function, long x, long y, long rows, long width, long first, long second,
            float number) {
        call(function, x, y, rows, width, first, second, 0, 0, 0, number);
    }

    /** Calls a kernel. It ignores the arguments that it does not declare. */
    static void call(MemorySegment function, long a, long b, long c, long d, long e, long f, long g, long h, long i,
            float number) {
        try {
            CALL.invokeExact(function, a, b, c, d, e, f, g, h, i, number);
        } catch (Throwable failure) {
            throw NativeKernels.failed(failure);
        }
    }

    /**
     * One head of a sequence.
     *
     * @param stride the numbers from the query, key or value of a token to that of the next token
     */
    public record Head(long queries, long keys, long values, long stride, long tokens, long size) {}

    /** The numbers that {@link #attend} needs as scratch memory. */
    public static long scratch(long tokens, long size) {
        return (tokens + NativeKernels.lanes()) * (size + QUERIES);
    }

    /** Attention in which each token attends to its whole sequence. The rows of out are {@code stride} numbers apart. */
    public static void attend(Head head, float scale, long out, long stride, long scratch) {
        call(ATTEND, head.queries, head.keys, head.values, head.stride, head.tokens, head.size, out, stride, scratch,
                scale);
    }
}
