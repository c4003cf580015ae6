package dev.hone.tensor.natives;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import module java.base;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Machine;
import jdk.incubator.vector.FloatVector;

/**
 * The library that is built from {@code kernels.c}. It is optional: each function has a slower counterpart in Java. The
 * functions check no bounds, so their callers must.
 *
 * <p>The system property {@code hone.kernels=java} switches the library off.
 */
public final class NativeKernels {
    private static final String FOLDER = "dev/hone/natives/linux-x86_64/";
    private static final int WIDE_LANES = 16;
    private static final int LANES = 8;
    private static final Choice CHOICE = Machine.vectors()
            ? choose(System.getProperty("hone.kernels", "native"), Machine.instructions(),
                    FloatVector.SPECIES_PREFERRED.length(),
                    NativeKernels.class.getClassLoader())
            : Choice.java("the JVM runs without the module jdk.incubator.vector");

    private NativeKernels() {}

    /**
     * The kernels of this process.
     *
     * @param text the instruction set of the library, or the reason why there is none
     */
    public record Choice(Optional<SymbolLookup> library, String text) {
        static Choice java(String reason) { return new Choice(Optional.empty(), reason); }
    }

    public static Choice choice() { return CHOICE; }

    public static boolean isLoaded() { return CHOICE.library.isPresent(); }

    /** @param lanes floats in a vector of the JVM, which determine the layout of the weights */
    public static Choice choose(String wanted, Set<String> instructions, int lanes, ClassLoader resources) {
        if (!wanted.equals("native")) { return Choice.java("hone.kernels is " + wanted + ", not native"); }
        boolean wide = lanes == WIDE_LANES && instructions.contains("avx512bw");
        if (!instructions.containsAll(List.of("avx2", "fma")) || lanes != LANES && !wide) {
            return Choice.java("the native kernels need Linux, and AVX2 in the processor and the JVM");
        }
        String variant = !wide ? "avx2" : instructions.contains("avx512_vnni") ? "avx512vnni" : "avx512";
        try (InputStream bytes = resources.getResourceAsStream(FOLDER + "libhone-" + variant + ".so")) {
            return bytes == null
                    ? Choice.java("this build has no native kernels for " + variant + ", which need a C compiler")
                    : new Choice(Optional.of(load(bytes)), variant);
        } catch (IOException | RuntimeException failure) {
            return Choice.java("the native kernels could not be loaded: " + failure.getMessage());
        }
    }

    /** Loads a copy from the folder of libtorch's files, because the system's temporary folder may not allow it. */
    private static SymbolLookup load(InputStream bytes) throws IOException {
        Path cache = Engine.cache();
        Path file = Files.createTempFile(
                Files.isWritable(cache) ? cache : Path.of(System.getProperty("java.io.tmpdir")),
                "hone-kernels", ".so");
        try {
            Files.write(file, bytes.readAllBytes());
            SymbolLookup library = SymbolLookup.libraryLookup(file, Arena.global());
            Stream.of("round", "codes", "dense", "score", "mix", "exp")
                    .forEach(name -> library.findOrThrow("hone_" + name));
            return library;
        } finally {
            Files.delete(file);
        }
    }

    /** @param arguments a letter for each: l for a long or an address, f for a float, a for an array */
    private static MethodHandle link(String name, String arguments) {
        MemoryLayout[] layouts = arguments.chars()
                .mapToObj(letter -> letter == 'a' ? ADDRESS : letter == 'f' ? JAVA_FLOAT : JAVA_LONG)
                .toArray(MemoryLayout[]::new);
        Linker.Option[] options = arguments.contains("a")
                ? new Linker.Option[]{Linker.Option.critical(true)}
                : new Linker.Option[0];
        return Linker.nativeLinker().downcallHandle(CHOICE.library.orElseThrow().findOrThrow("hone_" + name),
                FunctionDescriptor.ofVoid(layouts), options);
    }

    private static IllegalStateException failed(Throwable cause) {
        return new IllegalStateException("a native kernel could not be called", cause);
    }

    /**
     * Rows of a product, as addresses.
     *
     * @param x float32 [count, inputs]
     * @param y float32 [count, outputs]
     */
    public record Rows(long x, long y, long count, long inputs, long outputs) {}

    /**
     * Products with 8-bit or 4-bit weights in the layout of {@code CodedVectorMatrix}, as addresses.
     *
     * @param leasts 0 without offsets
     * @param levels int16 [16], the values of 4-bit codes; 0 for 8-bit codes
     * @param unit factor of all scales
     * @param group 8, 16, 32 or 64; at least 32 with levels
     */
    public record Codes(long codes, long scales, long leasts, long levels, float unit, long group) {
        /** The maximum number of rows in a call. */
        public static final int MOST_ROWS = 64;
        private static final MethodHandle ROUND = link("round", "llllfll");
        private static final MethodHandle CODES = link("codes", "llllflllllllll");

        /**
         * Rounds each group of each row to integers up to {@code most}.
         *
         * @param rounded receives int16 [groups, rows, group]
         * @param factors receives float32 [groups, rows, 2]: the scale and the sum of each group
         */
        public void round(Rows rows, float most, long rounded, long factors) {
            try {
                ROUND.invokeExact(rows.x, rows.count, rows.inputs, group, most, rounded, factors);
            } catch (Throwable e) {
                throw failed(e);
            }
        }

        /** Multiplies rounded rows by a range of tiles. */
        public void multiply(Rows rows, long rounded, long factors, long tile, long end) {
            try {
                CODES.invokeExact(codes, scales, leasts, levels, unit, rows.inputs, rows.outputs, group, rounded,
                        factors, rows.count, rows.y, tile, end);
            } catch (Throwable e) {
                throw failed(e);
            }
        }
    }

    /** Products with the weights at an address, in the layout of {@code VectorMatrix}. */
    public record Dense(long weights, boolean narrow) {
        private static final MethodHandle DENSE = link("dense", "lllllllll");

        /** Multiplies rows by a range of tiles. */
        public void multiply(Rows rows, long tile, long end) {
            try {
                DENSE.invokeExact(weights, narrow ? 1L : 0L, rows.inputs, rows.outputs, rows.x, rows.count, rows.y,
                        tile, end);
            } catch (Throwable e) {
                throw failed(e);
            }
        }
    }

    /** As {@code VectorLines.expInJava}. */
    public static final class Exponentials {
        private static final MethodHandle EXP = link("exp", "alallff");

        private Exponentials() {}

        public static void write(float[] scores, long from, float[] into, long to, long count, float shift,
                float factor) {
            try {
                EXP.invokeExact(MemorySegment.ofArray(scores), from, MemorySegment.ofArray(into), to, count, shift,
                        factor);
            } catch (Throwable e) {
                throw failed(e);
            }
        }
    }

    /**
     * The products of {@code StepTiles} in float32. Both prefetch the tile at the address {@code next}, which need not
     * be valid.
     */
    public record Tiles(long size, long group, long room) {
        private static final MethodHandle SCORE = link("score", "lllalalll");
        private static final MethodHandle MIX = link("mix", "lllalallll");

        public void score(long keys, long tokens, float[] queries, float[] scores, long at, long next) {
            try {
                SCORE.invokeExact(keys, size, tokens, MemorySegment.ofArray(queries), group,
                        MemorySegment.ofArray(scores), at, room, next);
            } catch (Throwable e) {
                throw failed(e);
            }
        }

        public void mix(long values, long tokens, float[] scores, long from, float[] results, long into, long next) {
            try {
                MIX.invokeExact(values, size, tokens, MemorySegment.ofArray(scores), group,
                        MemorySegment.ofArray(results), from, room, into, next);
            } catch (Throwable e) {
                throw failed(e);
            }
        }
    }
}
