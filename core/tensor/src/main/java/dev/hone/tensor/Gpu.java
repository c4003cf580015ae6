package dev.hone.tensor;

import module java.base;
import org.bytedeco.javacpp.Loader;
import org.bytedeco.pytorch.global.torch;

/**
 * The state of GPU support on this machine.
 *
 * @param natives whether the class path contains libtorch for GPUs
 * @param loaded whether libtorch for GPUs was loaded
 * @param missing CUDA libraries that could not be opened
 * @param driver the CUDA version of the driver, 13010 for 13.1; empty without a driver
 * @param found number of GPUs that the driver detects
 * @param devices number of GPUs that libtorch can use
 */
public record Gpu(boolean natives, boolean loaded, List<String> missing, OptionalInt driver, int found, int devices) {
    /** The minimum CUDA version of the driver for the native libraries, which are compiled with CUDA 13.1. */
    private static final int DRIVER = 13000;
    private static final List<String> LIBRARIES = List.of("libcudart.so.13", "libcublas.so.13", "libcublasLt.so.13",
            "libcudnn.so.9", "libcufft.so.12", "libcurand.so.10", "libcusparse.so.12", "libcusolver.so.12",
            "libnvrtc.so.13", "libnccl.so.2");

    /** The reason why no GPU is used, and a fix. */
    public record Problem(String cause, String advice) {
        @Override public String toString() { return cause + ". " + advice; }
    }

    /** Checks this machine. Loads libtorch. */
    public static Gpu here() {
        int devices = Engine.cudaDevices();
        boolean natives = shipped();
        OptionalInt driver = CudaDriver.version();
        return new Gpu(natives || torch.hasCUDA(), torch.hasCUDA(),
                natives && Loader.getPlatform().startsWith("linux")
                        ? LIBRARIES.stream().filter(Gpu::isMissing).toList()
                        : List.of(),
                driver, driver.isPresent() ? CudaDriver.devices() : 0, devices);
    }

    /** Whether the class path has libtorch for GPUs. */
    static boolean shipped() {
        String folder = "/org/bytedeco/pytorch/" + Loader.getPlatform() + "-gpu/";
        return Gpu.class.getResource(folder + "libtorch_cuda.so") != null
                || Gpu.class.getResource(folder + "torch_cuda.dll") != null;
    }

    private static boolean isMissing(String library) {
        try (Arena arena = Arena.ofConfined()) {
            SymbolLookup.libraryLookup(library, arena);
            return false;
        } catch (IllegalArgumentException absent) {
            return true;
        }
    }

    /** Empty if a GPU can be used, or if the machine has no GPU and no native libraries for it. */
    public Optional<Problem> problem() {
        if (devices > 0) { return Optional.empty(); }
        if (!natives) {
            return found == 0
                    ? Optional.empty()
                    : Optional.of(new Problem(
                            "this machine has " + gpus(found) + ", but the CPU build of libtorch is loaded",
                            "Build with the CUDA libraries (HONE_BUILD_OPTS=-Pcuda ./hone doctor), or add the"
                                    + " dependency dev.hone:hone-natives-cuda"));
        }
        if (driver.isEmpty()) {
            return Optional.of(new Problem(
                    "the CUDA libraries are installed, but there is no NVIDIA driver (libcuda.so.1)",
                    "Install the driver 580 or newer; in a container start it with --gpus all"));
        }
        if (driver.getAsInt() < DRIVER) {
            return Optional.of(new Problem("the NVIDIA driver is for CUDA " + cuda(driver.getAsInt())
                    + ", expected " + cuda(DRIVER) + " or newer", "Install the driver 580 or newer"));
        }
        if (found == 0) {
            return Optional.of(new Problem("the NVIDIA driver sees no GPU",
                    "Check that nvidia-smi lists one, and that CUDA_VISIBLE_DEVICES does not hide it"));
        }
        if (!missing.isEmpty()) {
            return Optional.of(new Problem("CUDA libraries are missing: " + String.join(", ", missing),
                    "Add the dependency dev.hone:hone-natives-cuda, or name their folder in LD_LIBRARY_PATH"));
        }
        return Optional.of(new Problem("libtorch sees none of the " + gpus(found) + " of this machine",
                "Start again with HONE_JAVA_OPTS=-Dorg.bytedeco.javacpp.logger.debug=true and look for"
                        + " \"Failed to load\""));
    }

    private static String gpus(int count) { return count + (count == 1 ? " NVIDIA GPU" : " NVIDIA GPUs"); }

    /** The number of GPUs that the driver detects. Does not load libtorch. */
    public static int count() { return CudaDriver.devices(); }

    /** A unique identifier of a GPU, the same in all processes. */
    public static String identifier(Device gpu) { return CudaDriver.identifier(gpu.index()); }

    /** Formats a CUDA version: 13010 becomes 13.1. */
    public static String cuda(int version) { return version / 1000 + "." + version % 1000 / 10; }
}
