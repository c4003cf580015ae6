package dev.hone.tensor;

import module java.base;
import dev.hone.config.Checks;
import org.bytedeco.pytorch.global.torch;

/**
 * A device for tensors.
 *
 * @param kind CPU, CUDA or META
 * @param index number among devices of the same kind; 0 for CPU and META
 */
public record Device(Kind kind, int index) {
    public enum Kind {
        CPU,
        CUDA,
        /** Tensors without data. */
        META
    }

    public static final Device CPU = new Device(Kind.CPU, 0);

    /**
     * A device for tensors with shape and type but without data. Ops compute only shapes, use no memory and reject CPU
     * tensors; reading a value fails. Tests use it to find code that would synchronise with a GPU or forget to move a
     * tensor, without needing a GPU.
     */
    public static final Device META = new Device(Kind.META, 0);

    private static final System.Logger LOG = System.getLogger("dev.hone");
    private static final AtomicBoolean CPU_NOTED = new AtomicBoolean();
    /** Less free memory is not enough for libtorch's kernels and a small model. */
    private static final long LEAST_MEMORY = 1L << 30;
    private static final Set<Device> USED = ConcurrentHashMap.newKeySet();

    public static Device cuda(int index) { return new Device(Kind.CUDA, index); }

    /**
     * The first CUDA device, or the CPU if there is none. Logs a warning if this machine has a GPU that cannot be used.
     */
    public static Device best() {
        if (Engine.cudaDevices() > 0) { return usable(cuda(0)); }
        if (!CPU_NOTED.getAndSet(true)) {
            Gpu.here().problem()
                    .ifPresent(problem -> LOG.log(System.Logger.Level.WARNING, "computing on the CPU: " + problem));
        }
        return CPU;
    }

    /**
     * The device of this machine that a setting names: {@code auto}, {@code cpu}, {@code cuda} or {@code cuda:1}.
     *
     * @throws dev.hone.config.ConfigException if the machine does not have it, with the cause
     */
    public static Device here(String setting) {
        if (setting.equals("auto")) { return best(); }
        Device device = parse(setting);
        if (!device.isCpu()) { return usable(device.among(Gpu.here())); }
        if (!CPU_NOTED.getAndSet(true) && Gpu.count() > 0) {
            LOG.log(System.Logger.Level.WARNING, "computing on the CPU, because device is cpu. This machine has a GPU:"
                    + " set device to auto to use it");
        }
        return device;
    }

    /** Returns this CUDA device if the machine has it. */
    Device among(Gpu gpu) {
        if (index < gpu.devices()) { return this; }
        Gpu.Problem none = gpu.problem().orElse(new Gpu.Problem("this machine has no NVIDIA GPU", "See hone doctor"));
        String expected = gpu.devices() == 0
                ? "auto or cpu, because " + none.cause()
                : gpu.devices() == 1
                        ? "cuda:0, the only GPU that is visible"
                        : "a GPU from cuda:0 to cuda:" + (gpu.devices() - 1);
        new Checks().require(false, "device", toString(), expected, gpu.devices() == 0
                ? none.advice() + "."
                : "nvidia-smi lists all GPUs; CUDA_VISIBLE_DEVICES may hide some.").done();
        return this;
    }

    /** Checks the age and the free memory of a GPU before this process uses it. */
    private static Device usable(Device gpu) {
        if (!USED.contains(gpu)) {
            Gpu.tooOld(gpu.index).ifPresent(age -> new Checks().require(false, "device", gpu.toString(),
                    "another device, because " + age.cause(), age.advice() + ".").done());
            gpu.requireMemory(Machine.memoryAvailable(gpu), Machine.memory(gpu));
        }
        USED.add(gpu);
        if (gpu.index > 0) { torch.setDeviceIndex((byte) gpu.index); } // else page-locked memory uses the first GPU too
        return gpu;
    }

    void requireMemory(long free, long all) {
        new Checks().require(free >= LEAST_MEMORY, "device", toString(), String.format(Locale.ROOT,
                "a GPU with free memory: %.1f of %.1f GiB are free", free / (double) (1 << 30),
                all / (double) (1 << 30)),
                "Another process is using its memory: nvidia-smi shows which. Stop it, or choose another"
                        + " device.")
                .done();
    }

    /**
     * Parses {@code cpu}, {@code cuda} or {@code cuda:1}.
     *
     * @throws IllegalArgumentException for any other text
     */
    public static Device parse(String text) {
        if (text.equals("cpu")) { return CPU; }
        if (text.matches("cuda(:\\d{1,3})?")) {
            return cuda(text.length() > 4 ? Integer.parseInt(text.substring(5)) : 0);
        }
        throw new IllegalArgumentException("device " + text + ": expected cpu, cuda or cuda:N");
    }

    public boolean isCpu() { return kind == Kind.CPU; }

    @Override public String toString() {
        return switch (kind) {
            case CPU -> "cpu";
            case CUDA -> "cuda:" + index;
            case META -> "meta";
        };
    }
}
