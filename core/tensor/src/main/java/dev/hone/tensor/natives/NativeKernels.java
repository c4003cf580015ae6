package dev.hone.tensor.natives;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import module java.base;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Machine;
import dev.hone.tensor.system.Platform;
import dev.hone.tensor.system.Processor;
import jdk.incubator.vector.FloatVector;

/**
 * The library that is built from {@code src/main/c}. It needs no JVM option and is optional: without it, attention
 * uses libtorch's ops, and packed matrices are multiplied in Java. The functions check no bounds, so their callers must.
 *
 * <p>The system property {@code hone.kernels=java} switches the library off, and the name of a variant selects it.
 */
public final class NativeKernels {
    private static final String FOLDER = "dev/hone/natives/" + Platform.HERE.name() + "/";
    private static final int WIDE_LANES = 16;
    private static final int LANES = 8;
    private static final int NEON_LANES = 4;
    private static final String NEON = "neon";
    /** The variant for tests, which has 16 lanes on any processor. */
    private static final String EMULATED = "emulated";
    private static final String WANTED = System.getProperty("hone.kernels", "native");
    private static final Choice CHOICE = choose(WANTED, Machine.instructions(),
            lanes(), NativeKernels.class.getClassLoader());
    private static final Optional<MatrixKernels> MATRICES = CHOICE.library.map(MatrixKernels::new);
    /** Replaces the kernels of matrix products within a call, so that tests can compare all variants. */
    public static final ScopedValue<Optional<MatrixKernels>> TRIED = ScopedValue.newInstance();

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

    /** The products with packed matrices; empty without the library. */
    public static Optional<MatrixKernels> matrices() { return TRIED.orElse(MATRICES); }

    /** The floats in a vector. If Hone uses the Vector API, the options of the JVM limit both kinds of kernels. */
    public static int lanes() {
        if (EMULATED.equals(WANTED)) { return WIDE_LANES; }
        if (Machine.vectors()) { return VectorApi.LANES; }
        if (Machine.instructions().contains(Processor.NEON)) { return NEON_LANES; }
        return Machine.instructions().contains("avx512bw") && !WANTED.equals("avx2") ? WIDE_LANES : LANES;
    }

    private static int lanesOf(String variant) {
        return switch (variant) {
            case NEON -> NEON_LANES;
            case "avx2" -> LANES;
            default -> WIDE_LANES;
        };
    }

    /** A JVM without the module {@code jdk.incubator.vector} cannot load this class. */
    private static final class VectorApi {
        static final int LANES = FloatVector.SPECIES_PREFERRED.length();
    }

    /** The variants of the library that a processor can run, the fastest last. */
    public static List<String> variants(Set<String> instructions) {
        if (instructions.contains(Processor.NEON)) { return List.of(NEON); }
        if (!instructions.containsAll(List.of("avx2", "fma"))) { return List.of(); }
        long more = Stream.of("avx512bw", "avx512_vnni", "avx512_bf16").takeWhile(instructions::contains).count();
        return List.of("avx2", "avx512", "avx512vnni", "avx512bf16").subList(0, 1 + (int) more);
    }

    /**
     * @param wanted {@code native} for the fastest variant, or the name of a variant
     * @param lanes floats in a vector
     */
    public static Choice choose(String wanted, Set<String> instructions, int lanes, ClassLoader resources) {
        List<String> fitting = variants(instructions).stream()
                .filter(variant -> lanes == lanesOf(variant)).toList();
        if (fitting.contains(wanted) || wanted.equals(EMULATED)) { return open(wanted, resources); }
        if (!wanted.equals("native")) { return Choice.java("hone.kernels is " + wanted + ", not native"); }
        if (fitting.isEmpty()) {
            return Choice
                    .java("the native kernels need Apple silicon, or Linux with AVX2 in the processor and the JVM");
        }
        // an older compiler cannot build the newest variants
        return fitting.reversed().stream().map(variant -> open(variant, resources))
                .filter(choice -> choice.library.isPresent())
                .findFirst().orElseGet(() -> open(fitting.getLast(), resources));
    }

    /** Loads a variant, which the processor must be able to run, and checks one of its products. */
    public static Choice open(String variant, ClassLoader resources) {
        String name = System.mapLibraryName("hone-" + variant);
        try (InputStream bytes = resources.getResourceAsStream(FOLDER + name)) {
            if (bytes == null) {
                return Choice.java("this build has no native kernels for " + variant + ", which need a C compiler");
            }
            SymbolLookup library = load(bytes, name);
            return ProductCheck.passes(new MatrixKernels(library))
                    ? new Choice(Optional.of(library), variant)
                    : Choice.java("a product of the native kernels for " + variant + " differs from that in Java");
        } catch (IOException | RuntimeException failure) {
            return Choice.java("the native kernels could not be loaded: " + failure.getMessage());
        }
    }

    /** Loads a copy from the folder of libtorch's files, because the system's temporary folder may not allow it. */
    private static SymbolLookup load(InputStream bytes, String name) throws IOException {
        Path cache = Engine.cache();
        Path file = Files.createTempFile(
                Files.isWritable(cache) ? cache : Path.of(System.getProperty("java.io.tmpdir")),
                null, name);
        try {
            Files.write(file, bytes.readAllBytes());
            return SymbolLookup.libraryLookup(file, Arena.global());
        } finally {
            Files.delete(file);
        }
    }

    static MemorySegment find(String name) { return CHOICE.library.orElseThrow().findOrThrow("hone_" + name); }

    static IllegalStateException failed(Throwable cause) {
        return new IllegalStateException("a native kernel could not be called", cause);
    }

    /**
     * The products of {@code StepTiles}. Both prefetch the tile at the address {@code next}, which need not be valid.
     *
     * @param narrow whether the tiles are in bfloat16, otherwise in float32
     */
    public record Tiles(long size, long group, long room, boolean narrow) {
        /** Both functions have this form. The calling convention lets {@code score} ignore the last argument. */
        private static final MethodHandle CALL = Linker.nativeLinker().downcallHandle(
                FunctionDescriptor.ofVoid(JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG, ADDRESS, JAVA_LONG,
                        JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                Linker.Option.critical(true));
        private static final MemorySegment SCORE = find("score");
        private static final MemorySegment MIX = find("mix");

        public void score(long keys, long tokens, float[] queries, float[] scores, long at, long next) {
            call(SCORE, keys, tokens, queries, scores, at, next, 0);
        }

        public void mix(long values, long tokens, float[] scores, long from, float[] results, long into, long next) {
            call(MIX, values, tokens, scores, results, from, next, into);
        }

        private void call(MemorySegment function, long tile, long tokens, float[] in, float[] out, long at, long next,
                long into) {
            try {
                CALL.invokeExact(function, tile, size, tokens, MemorySegment.ofArray(in), group,
                        MemorySegment.ofArray(out), at, room, next, narrow ? 1L : 0L, into);
            } catch (Throwable e) {
                throw failed(e);
            }
        }
    }
}
