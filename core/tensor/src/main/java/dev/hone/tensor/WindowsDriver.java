package dev.hone.tensor;

import module java.base;
import dev.hone.tensor.system.SystemFiles;

/**
 * Keeps libtorch within the memory of a GPU under WSL 2. libtorch frees its cache when an allocation fails.
 * Windows' driver returns main memory instead of failing, and the GPU then reads it slowly through PCIe.
 */
final class WindowsDriver {
    private static final String SETTING = "PYTORCH_ALLOC_CONF";
    /** Bytes for kernels and libraries, which allocate outside libtorch. */
    private static final long RESERVE = 256L << 20;
    private static final double LEAST_FRACTION = 0.001;

    private WindowsDriver() {}

    /** Limits the allocator to the free memory, unless the user has configured it. Call it before libtorch loads. */
    static void limitAllocator() {
        if (!isPresent() || System.getenv("PYTORCH_CUDA_ALLOC_CONF") != null) { return; }
        double fraction = LEAST_FRACTION; // one value serves all GPUs, so the emptiest one decides
        try {
            for (int gpu = 0; gpu < CudaDriver.devices(); gpu++) {
                fraction = Math.max(fraction,
                        (CudaDriver.memoryUnreserved(gpu) - RESERVE) / (double) CudaDriver.memory(gpu));
            }
        } catch (IllegalStateException unusable) {
            return; // the first use of the GPU reports it
        }
        CLibrary.setDefault(SETTING, String.format(Locale.ROOT, "per_process_memory_fraction:%.3f", fraction));
    }

    /** Containers under WSL 2 have its kernel, but not its variables. */
    private static boolean isPresent() {
        return System.getenv("WSL_DISTRO_NAME") != null
                || SystemFiles.text(Path.of("/proc/sys/kernel/osrelease")).toLowerCase(Locale.ROOT)
                        .contains("microsoft");
    }
}
