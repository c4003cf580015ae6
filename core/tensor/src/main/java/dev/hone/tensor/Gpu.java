package dev.hone.tensor;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.tensor.system.SystemFiles;
import org.bytedeco.javacpp.Loader;
import org.bytedeco.pytorch.Context;

/**
 * The state of GPU support on this machine.
 *
 * @param natives whether the class path contains libtorch for GPUs
 * @param loaded whether libtorch for GPUs was loaded
 * @param missing CUDA libraries that could not be opened
 * @param driver the CUDA version of the driver, 13010 for 13.1; empty without a driver
 * @param found number of GPUs that the driver detects; without a driver, the NVIDIA GPUs on the PCI bus
 * @param devices number of GPUs that libtorch can use
 * @param older folders with libraries of CUDA 12 or older, which do not fit
 */
public record Gpu(boolean natives, boolean loaded, List<String> missing, OptionalInt driver, int found, int devices,
        List<Path> older) {
    /** The minimum CUDA version of the driver for the native libraries, which are compiled with CUDA 13.1. */
    private static final int DRIVER = 13000;
    /** The script {@code hone} sets this property to the folder with the jars of an unpacked archive. */
    private static final String ARCHIVE = "hone.lib";
    private static final String COMPARE = "hone.gpu.compare";
    private static final Path DRIVER_FILE = Path.of("/proc/driver/nvidia/version");
    /** CUDA 13 has no kernels below compute capability 7.5. */
    private static final int OLDEST = 75;
    private static final int HOPPER = 9;
    private static final Map<Device, Boolean> GROUPED = new ConcurrentHashMap<>();

    /** The reason why no GPU is used, and a fix. */
    public record Problem(String cause, String advice) {
        @Override public String toString() { return cause + ". " + advice; }
    }

    /** Checks this machine. Loads libtorch. */
    public static Gpu here() {
        int devices = Engine.cudaDevices();
        OptionalInt driver = CudaDriver.version();
        Engine.Build build = Engine.build();
        boolean loaded = Context.hasCUDART(); // hasCUDA also needs a working device
        return new Gpu(shipped() || loaded, loaded, build.missing(), driver,
                driver.isPresent() ? CudaDriver.devices() : onBus(Path.of("/sys/bus/pci/devices")), devices,
                build.older());
    }

    /** Counts NVIDIA's display controllers in Linux's folder of PCI devices. */
    static int onBus(Path devices) {
        return (int) AtomicFiles.childrenIfReadable(devices).stream()
                .filter(device -> SystemFiles.text(device.resolve("vendor")).startsWith("0x10de")
                        && SystemFiles.text(device.resolve("class")).startsWith("0x03"))
                .count();
    }

    /** Whether the class path has libtorch for GPUs. */
    static boolean shipped() {
        String folder = "/org/bytedeco/pytorch/" + Loader.getPlatform() + "-gpu/";
        return Gpu.class.getResource(folder + "libtorch_cuda.so") != null
                || Gpu.class.getResource(folder + "torch_cuda.dll") != null;
    }

    /** Whether the driver and the first GPU are new enough. Does not load libtorch. */
    static boolean driven() {
        return CudaDriver.version().orElse(0) >= DRIVER && count() > 0 && tooOld(0).isEmpty();
    }

    /** The problem of a GPU for which libtorch has no kernels. */
    static Optional<Problem> tooOld(int index) {
        if (index >= count()) { return Optional.empty(); }
        return tooOld(CudaDriver.name(index), CudaDriver.computeCapability(index));
    }

    static Optional<Problem> tooOld(String name, CudaDriver.Version capability) {
        if (10 * capability.major() + capability.minor() >= OLDEST) { return Optional.empty(); }
        return Optional.of(new Problem(
                "the GPU " + name + " has compute capability " + capability + ", and CUDA 13 needs 7.5 or newer",
                "Use a T4, an RTX 20 or a newer GPU; if this machine has one, name it in CUDA_VISIBLE_DEVICES"));
    }

    /** Whether a GPU is in exclusive-process mode. A process that has used it then blocks it until that process ends. */
    public static boolean isExclusive() { return IntStream.range(0, count()).anyMatch(CudaDriver::isExclusive); }

    /** Empty if a GPU can be used, or if the machine has no GPU and no native libraries for it. */
    public Optional<Problem> problem() {
        if (devices > 0 || !natives && found == 0 && driver.isEmpty()) { return Optional.empty(); }
        if (driver.isEmpty()) {
            return Optional.of(new Problem(
                    (found > 0 ? "this machine has " + gpus(found) : "libtorch for GPUs is installed")
                            + ", but there is no NVIDIA driver (libcuda.so.1)",
                    "Install the driver 580 or newer; in a container start it with --gpus all"));
        }
        Optional<Problem> age = tooOld(0); // no driver or download would help
        if (age.isPresent()) { return age; }
        if (driver.getAsInt() < DRIVER) {
            return Optional.of(new Problem("the NVIDIA driver is for CUDA " + cuda(driver.getAsInt())
                    + ", expected " + cuda(DRIVER) + " or newer", "Install the driver 580 or newer"));
        }
        if (found == 0) {
            return Optional.of(new Problem("the NVIDIA driver sees no GPU",
                    "Check that nvidia-smi lists one, and that CUDA_VISIBLE_DEVICES does not hide it"));
        }
        if (!natives) {
            return Optional.of(new Problem("this machine has " + gpus(found) + ", but libtorch for GPUs is not"
                    + " installed", addition(Optional.ofNullable(System.getProperty(ARCHIVE)))));
        }
        if (!missing.isEmpty()) { return Optional.of(missingLibraries()); }
        if (!loaded) {
            return Optional.of(new Problem(
                    "libtorch for GPUs did not load: a CUDA library is too old or of another kind",
                    "Install the libraries of CUDA 13.1 or newer and name their folder in " + CudaLibraries.SETTING));
        }
        return Optional.of(new Problem("libtorch sees none of the " + gpus(found) + " of this machine",
                "Check that nvidia-smi lists them without an error, and restart the machine after a driver update"));
    }

    /** @param archive the folder with the jars of an unpacked archive */
    static String addition(Optional<String> archive) {
        return archive.map(folder -> "Add it to the archive (458 MB): mvn dependency:copy -DoutputDirectory=" + folder
                + " -Dartifact=org.bytedeco:pytorch:" + Engine.version() + ":jar:linux-x86_64-gpu")
                .orElse("Add the dependency dev.hone:hone-natives-cuda (type pom); in a clone, run"
                        + " HONE_BUILD_OPTS=-Pcuda ./hone doctor");
    }

    private Problem missingLibraries() {
        String others = older.isEmpty()
                ? ""
                : " (the libraries in " + older.stream().map(Path::toString).collect(Collectors.joining(", "))
                        + " are for CUDA 12 or older)";
        return new Problem("libraries of CUDA 13 are missing or damaged: " + String.join(", ", missing) + others,
                "Run pip install " + CudaLibraries.wheels(missing) + " in " + (older.isEmpty() ? "an" : "a new,")
                        + " active virtual environment, or name their folder in " + CudaLibraries.SETTING
                        + ", or add the dependency dev.hone:hone-natives-cuda");
    }

    private static String gpus(int count) { return count + (count == 1 ? " NVIDIA GPU" : " NVIDIA GPUs"); }

    /** The number of GPUs that the driver detects. Does not load libtorch. */
    public static int count() { return CudaDriver.devices(); }

    /** Returns the unused blocks of a GPU to the driver. libtorch cannot do that when a capture needs them. */
    public static void releaseMemory(Device device) {
        if (device.kind() == Device.Kind.CUDA) { CudaDriver.emptyCache(); }
    }

    /** The product name, the compute capability and the memory of a GPU. */
    public static String describe(Device gpu) {
        return String.format(Locale.ROOT, "%s, compute capability %s, %.1f GiB", CudaDriver.name(gpu.index()),
                CudaDriver.computeCapability(gpu.index()), CudaDriver.memory(gpu.index()) / (double) (1L << 30));
    }

    /** The version of NVIDIA's kernel module, such as 580.82.07; empty if the system does not show it. */
    public static Optional<String> driverRelease() {
        return Pattern.compile("\\b\\d{3}\\.\\d+(\\.\\d+)?\\b").matcher(SystemFiles.text(DRIVER_FILE)).results()
                .findFirst()
                .map(MatchResult::group);
    }

    /** The source of the CUDA libraries in use: Maven artifacts, or the user's files. */
    public static String librarySource() {
        return Engine.build().unpacks() ? "from Maven artifacts" : "from pip or a toolkit";
    }

    /** Bytes of a GPU that all processes have reserved, with libtorch's cache. Any thread can call it during a run. */
    public static long memoryReserved(Device gpu) {
        synchronized (CudaGraph.CAPTURE) {
            return CudaDriver.memory(gpu.index()) - CudaDriver.memoryUnreserved(gpu.index());
        }
    }

    /** A unique identifier of a GPU, the same in all processes. */
    public static String identifier(Device gpu) { return CudaDriver.identifier(gpu.index()); }

    /** Identifies a GPU together with its driver and libraries. Any of them can change the results of an op. */
    public static String installation(Device gpu) {
        return String.join("\n", identifier(gpu), Capability.of(gpu).kernels(), cuda(CudaDriver.version().orElse(0)),
                SystemFiles.text(DRIVER_FILE), Engine.version(), Engine.build().libraries());
    }

    /** Whether a device multiplies groups of rows in bfloat16 without the host, as compute capability 9.0 does. */
    public static boolean hasGroupedProducts(Device device) {
        return device.kind() == Device.Kind.CUDA && GROUPED.computeIfAbsent(device,
                gpu -> CudaDriver.computeCapability(gpu.index()).major() == HOPPER);
    }

    /**
     * Whether Hone checks the numbers that a GPU returns. {@code -Dhone.gpu.compare=false} turns this off, for tests with
     * a simulated GPU that computes nothing.
     */
    public static boolean compares() { return !"false".equals(System.getProperty(COMPARE)); }

    /** As {@link #compares()}; true for devices other than GPUs. */
    public static boolean compares(Device device) { return device.kind() != Device.Kind.CUDA || compares(); }

    /** Formats a CUDA version: 13010 becomes 13.1. */
    public static String cuda(int version) { return version / 1000 + "." + version % 1000 / 10; }
}
