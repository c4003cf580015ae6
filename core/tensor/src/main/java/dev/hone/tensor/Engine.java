package dev.hone.tensor;

import module java.base;
import org.bytedeco.javacpp.Loader;
import org.bytedeco.pytorch.global.torch;

/**
 * Initialises libtorch once per process: system properties that must be set before the binding loads, the BLAS library
 * and the number of threads. Every class here that uses the binding calls {@link #start()} first. Other code calls this
 * class only to choose the number of threads.
 */
public final class Engine {
    private static final Pattern CUDA = Pattern.compile("cu|nv|nccl|myelin|c10_cuda|torch_cuda");
    private static final Optional<EngineException> FAILURE = load();

    private Engine() {}

    /**
     * Loads libtorch if necessary. The first start unpacks about 360 MB of native libraries into JavaCPP's cache.
     *
     * @throws EngineException if libtorch cannot be loaded on this machine
     */
    public static void start() { FAILURE.ifPresent(failure -> {
        throw failure;
    }); }

    private static Optional<EngineException> load() {
        // Otherwise every native handle is registered with a collector thread: 2.4 µs per small op instead of 0.9.
        System.setProperty("org.bytedeco.javacpp.nopointergc", "true");
        if (mklShipped() && System.getProperty("org.bytedeco.openblas.load") == null) {
            // OpenBLAS has a separate thread pool that competes with libtorch's OpenMP threads.
            System.setProperty("org.bytedeco.openblas.load", "mkl_rt");
        }
        CLibrary.setDefault("GOMP_SPINCOUNT", "20000");
        // MKL uses Intel's OpenMP in addition to libtorch's. By default its threads spin for 0.2 s after each product.
        CLibrary.setDefault("KMP_BLOCKTIME", "0");
        if (!Gpu.shipped()) { skipCudaLibraries(); }
        try {
            Loader.load(torch.class);
        } catch (LinkageError failure) {
            Path cache = cache();
            boolean shipped = Engine.class.getResource("/org/bytedeco/pytorch/" + Loader.getPlatform() + "/"
                    + System.mapLibraryName("jnitorch")) != null;
            return Optional.of(EngineException.of(failure, shipped, cache, cache.toFile().getUsableSpace()));
        }
        torch.set_num_threads(usable(Math.max(1, Integer.getInteger("hone.threads", Machine.cores()))));
        torch.globalContext().setAllowBF16ReductionCuBLAS(false); // else partial sums of bf16 products are bf16
        torch.globalContext().setSDPUseCuDNN(false); // it plans again for each shape
        return Optional.empty();
    }

    /**
     * Marks the CUDA libraries that the binding lists as missing. Otherwise JavaCPP searches every JAR for each of them
     * under dozens of names, which takes longer than loading libtorch.
     */
    private static void skipCudaLibraries() {
        try {
            Field field = Loader.class.getDeclaredField("foundLibraries");
            field.setAccessible(true);
            @SuppressWarnings("unchecked")
            Map<String, URL[]> found = (Map<String, URL[]>) field.get(null);
            Loader.loadProperties(torch.class, Loader.loadProperties(), true).get("platform.preload").stream()
                    .filter(name -> CUDA.matcher(name).lookingAt())
                    .forEach(name -> found.putIfAbsent(name, new URL[0]));
        } catch (ReflectiveOperationException | RuntimeException changed) {
            // another version of JavaCPP searches for them, which only takes time
        }
    }

    static boolean mklShipped() {
        String resource = "/org/bytedeco/mkl/" + Loader.getPlatform() + "/";
        return Engine.class.getResource(resource + "libmkl_rt.so.2") != null
                || Engine.class.getResource(resource + "libmkl_rt.so") != null;
    }

    /** Maximum number of threads per op. */
    public static int threads() {
        start();
        return torch.get_num_threads();
    }

    /**
     * Limits the number of threads to the processors. More threads block each other, and several thousand crash the
     * process.
     */
    private static int usable(int wanted) {
        return Math.min(wanted, Math.max(2, Runtime.getRuntime().availableProcessors()));
    }

    /**
     * Sets the maximum number of threads per op, at most the number of processors. More threads than physical cores
     * make every op slower.
     */
    public static void threads(int count) {
        start();
        if (count < 1) { throw new IllegalArgumentException("threads " + count + ": expected at least 1"); }
        torch.set_num_threads(usable(count));
    }

    /** Versions and libraries, for {@code hone doctor} and the run manifest. */
    public static EngineInfo info() {
        start();
        return new EngineInfo(
                Optional.ofNullable(torch.class.getPackage().getImplementationVersion()).orElse("unknown"),
                Loader.getPlatform(), mklShipped() ? "MKL" : "OpenBLAS", threads(), cudaDevices());
    }

    /** The folder for the unpacked native libraries. */
    public static Path cache() {
        try {
            return Loader.getCacheDir().toPath();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a folder for unpacking the native libraries: set the system"
                    + " property org.bytedeco.javacpp.cachedir to a writable folder", e);
        }
    }

    /** Number of CUDA devices that libtorch detects; 0 on a build without CUDA. */
    public static int cudaDevices() {
        start();
        return torch.hasCUDA() ? (int) torch.getNumGPUs() : 0;
    }

    /**
     * Information about the loaded engine.
     *
     * @param libtorch its version
     * @param platform the platform of the native libraries, as named by JavaCPP
     * @param blas the library for fp32 matrix products
     * @param threads threads per op
     * @param cudaDevices number of detected CUDA devices
     */
    public record EngineInfo(String libtorch, String platform, String blas, int threads, int cudaDevices) {}
}
