package dev.hone.tensor;

import module java.base;
import dev.hone.config.io.FileLocks;
import dev.hone.tensor.system.JavaCppUsers;
import dev.hone.tensor.system.JvmOptions;
import dev.hone.tensor.system.Platform;
import org.bytedeco.javacpp.ClassProperties;
import org.bytedeco.javacpp.Loader;
import org.bytedeco.openblas.global.openblas;
import org.bytedeco.pytorch.global.torch;

/**
 * Initialises libtorch once per process: system properties that must be set before the binding loads, the BLAS library
 * and the number of threads. Every class here that uses the binding calls {@link #start()} first. Other code calls this
 * class only to choose the number of threads.
 */
public final class Engine {
    private static final Pattern CUDA = Pattern.compile("cu|nv|nccl|myelin");
    private static final Pattern CUDA_AND_TORCH = Pattern.compile(CUDA + "|c10_cuda|torch_cuda");
    private static final String NO_POINTER_GC = "org.bytedeco.javacpp.nopointergc";
    private static final String BLAS = "org.bytedeco.openblas.load";

    static {
        setProperties();
    }

    private static final Build BUILD = unpacking(Build::choose);
    private static final Optional<EngineException> FAILURE = unpacking(Engine::load);

    private Engine() {}

    /**
     * The build of libtorch to load. The GPU build needs a driver, a GPU and all CUDA libraries.
     *
     * @param unpacks whether JavaCPP must unpack CUDA libraries from jars
     * @param missing CUDA libraries that could not be opened
     * @param older folders with an older CUDA
     * @param libraries the CUDA libraries from the user's folders, as text
     */
    record Build(boolean gpu, boolean unpacks, List<String> missing, List<Path> older, String libraries) {
        static Build choose() {
            boolean gpu = Gpu.shipped() && Gpu.driven();
            if (!gpu || !Loader.getPlatform().startsWith("linux")) {
                return new Build(gpu, gpu, List.of(), List.of(), "");
            }
            CudaLibraries libraries = CudaLibraries.search(CudaLibraries.roots(System.getenv()));
            List<String> missing = libraries.open();
            return new Build(missing.isEmpty(), libraries.usesJars(), missing, libraries.older(),
                    new TreeMap<>(libraries.found()).values().toString());
        }
    }

    /**
     * Runs a step that may unpack libraries into JavaCPP's cache, in one process at a time. Ranks start together, and a
     * process crashes if it loads a library that another one is still writing.
     */
    private static <T> T unpacking(Supplier<T> step) {
        Optional<FileChannel> lock = lockCache();
        try {
            return step.get();
        } finally {
            lock.ifPresent(Engine::unlock);
        }
    }

    /** Empty if the cache is read-only or has no locks, or if another class loader of this JVM has the lock. */
    private static Optional<FileChannel> lockCache() {
        FileChannel channel = null;
        try {
            channel = FileChannel.open(cache().resolve(".hone-lock"), StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE);
            FileLocks.lock(channel);
            return Optional.of(channel);
        } catch (IOException | UncheckedIOException | OverlappingFileLockException unavailable) {
            if (channel != null) { unlock(channel); }
            return Optional.empty();
        }
    }

    private static void unlock(FileChannel channel) {
        try {
            channel.close();
        } catch (IOException ignored) {
            // The lock ends with the process at the latest.
        }
    }

    /** If another library reads these properties too, the user decides. */
    private static void setProperties() {
        // Otherwise every native handle is registered with a collector thread: 2.4 µs per small op instead of 0.9.
        Map<String, String> wanted = new TreeMap<>(Map.of(NO_POINTER_GC, "true"));
        // OpenBLAS has a separate thread pool that competes with libtorch's OpenMP threads.
        if (mklShipped()) { wanted.put(BLAS, "mkl_rt"); }
        wanted.keySet().removeIf(name -> System.getProperty(name) != null);
        if (wanted.isEmpty()) { return; }
        JavaCppUsers.find(Loader.class.getClassLoader()).ifPresentOrElse(
                library -> System.getLogger("dev.hone").log(System.Logger.Level.WARNING, library
                        + " also uses JavaCPP, so Hone keeps JavaCPP's defaults and is slower. If that library allows"
                        + " it, start Java with"
                        + wanted.entrySet().stream().map(each -> " -D" + each).collect(Collectors.joining())),
                () -> wanted.forEach(System::setProperty));
    }

    static Build build() { return BUILD; }

    /**
     * Loads libtorch if necessary. The first start unpacks about 360 MB of native libraries into JavaCPP's cache.
     *
     * @throws EngineException if libtorch cannot be loaded on this machine
     */
    public static void start() { FAILURE.ifPresent(failure -> {
        throw failure;
    }); }

    private static Optional<EngineException> load() {
        // A waiting thread must soon sleep, so that a thread without a core can have its core. This count is libgomp's own
        // for a machine with more threads than cores. docs/performance.md has the figures.
        CLibrary.setDefault("GOMP_SPINCOUNT", "100");
        // MKL uses Intel's OpenMP in addition to libtorch's. By default its threads spin for 0.2 s after each product.
        CLibrary.setDefault("KMP_BLOCKTIME", "0");
        CLibrary.setDefault("OPENBLAS_THREAD_TIMEOUT", "16"); // its threads spin for 2^16 cycles instead of 2^28
        if (!BUILD.gpu() && Gpu.shipped()) { System.setProperty("org.bytedeco.javacpp.platform.extension", ""); }
        if (BUILD.gpu()) { WindowsDriver.limitAllocator(); }
        Map<String, URL[]> found = foundLibraries();
        Optional<LibraryPlaces> places = BUILD.gpu() ? Optional.empty() : places();
        Map<String, URL[]> known = places.map(LibraryPlaces::read).orElse(Map.of());
        known.forEach(found::putIfAbsent);
        if (known.isEmpty()) { directSearch(found); }
        try {
            Loader.load(torch.class);
            if (known.isEmpty()) { places.ifPresent(each -> each.write(found)); }
            forgetPlaces(found);
            if (BUILD.gpu()) { CudaLibraries.openLinearAlgebra(); }
        } catch (LinkageError failure) {
            Path cache = cache();
            boolean shipped = Engine.class.getResource("/org/bytedeco/pytorch/" + Loader.getPlatform() + "/"
                    + System.mapLibraryName("jnitorch")) != null;
            return Optional.of(EngineException.of(failure, Platform.HERE, shipped, cache,
                    cache.toFile().getUsableSpace()));
        }
        JvmOptions.warn();
        setThreads(usable(Math.max(1, Integer.getInteger("hone.threads", Machine.cores()))));
        torch.globalContext().setAllowBF16ReductionCuBLAS(false); // else partial sums of bf16 products are bf16
        torch.globalContext().setAllowFP16ReductionCuBLAS(false);
        torch.globalContext().setSDPUseCuDNN(false); // it plans again for each shape
        return Optional.empty();
    }

    /**
     * Fills JavaCPP's table of found libraries in advance. CUDA libraries that are open or not needed get no entry,
     * because JavaCPP would search every JAR for each of them under dozens of names, which takes longer than loading
     * libtorch. The GPU build's files get no CPU file as a fallback, because a mix of both builds aborts the JVM.
     */
    private static void directSearch(Map<String, URL[]> found) {
        try {
            ClassProperties properties = Loader.loadProperties(torch.class, Loader.loadProperties(), true);
            Pattern skipped = BUILD.gpu() ? CUDA : CUDA_AND_TORCH;
            properties.get("platform.preload").stream()
                    .filter(name -> !(BUILD.gpu() && BUILD.unpacks()) && skipped.matcher(name).lookingAt())
                    .forEach(name -> found.putIfAbsent(name, new URL[0]));
            if (!BUILD.gpu()) { return; }
            for (String name : List.of("c10", "torch_cpu", "torch", "jnitorch")) {
                found.putIfAbsent(name, Stream.of(Loader.findLibrary(torch.class, properties, name))
                        .filter(file -> file.getPath().contains("-gpu/")).toArray(URL[]::new));
            }
        } catch (RuntimeException changed) {
            // another version of JavaCPP searches by itself
        }
    }

    /**
     * Keeps JavaCPP away from the files of the loaded libraries. Otherwise the first use of each class of the binding
     * renews their links in the cache, outside the lock. If two processes collide there, one of them unpacks a library
     * again, and a third can crash while it loads that file.
     */
    private static void forgetPlaces(Map<String, URL[]> found) { found.replaceAll((_, _) -> new URL[0]); }

    /** JavaCPP's table of the places of libraries. Another version of JavaCPP may have none, and searches by itself. */
    @SuppressWarnings("unchecked")
    private static Map<String, URL[]> foundLibraries() {
        try {
            Field field = Loader.class.getDeclaredField("foundLibraries");
            field.setAccessible(true);
            return (Map<String, URL[]>) field.get(null);
        } catch (ReflectiveOperationException | RuntimeException changed) {
            return new HashMap<>();
        }
    }

    /** Empty without a cache folder. The class path does not have the jars of another class loader, so libtorch's counts too. */
    private static Optional<LibraryPlaces> places() {
        Stream<String> options = System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("org.bytedeco.") || name.equals("java.class.path")).sorted()
                .map(name -> name + "=" + System.getProperty(name));
        String setup = options.toList() + " " + version() + " " + torch.class.getResource("torch.class");
        try {
            return Optional.of(new LibraryPlaces(cache(), setup));
        } catch (UncheckedIOException noFolder) {
            return Optional.empty();
        }
    }

    private static boolean usesMkl() { return mklShipped() && System.getProperty(BLAS, "").startsWith("mkl"); }

    private static boolean mklShipped() {
        String resource = "/org/bytedeco/mkl/" + Loader.Detector.getPlatform() + "/";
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
        setThreads(usable(count));
    }

    /** OpenBLAS, which is used without MKL, has its own threads. */
    private static void setThreads(int count) {
        torch.set_num_threads(count);
        if (!usesMkl()) { openblas.blas_set_num_threads(count); }
    }

    /** Versions and libraries, for {@code hone doctor} and the run manifest. */
    public static EngineInfo info() {
        start();
        return new EngineInfo(version(), Loader.getPlatform(), usesMkl() ? "MKL" : "OpenBLAS", threads());
    }

    /** The version of libtorch and its binding. */
    static String version() {
        return Optional.ofNullable(torch.class.getPackage().getImplementationVersion()).orElse("unknown");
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
     */
    public record EngineInfo(String libtorch, String platform, String blas, int threads) {}
}
