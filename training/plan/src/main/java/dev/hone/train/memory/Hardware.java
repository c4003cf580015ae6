package dev.hone.train.memory;

import module java.base;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.train.settings.ForecastSettings.DeviceKind;
import dev.hone.train.settings.ForecastSettings;
import dev.hone.train.settings.ModelSettings;

/**
 * The equal devices for which a run is forecast.
 *
 * @param name of a device, for messages
 * @param onHost whether the models are in the memory of the process, and not on a GPU
 * @param memory bytes of a device
 * @param stepMemory bytes to which a run fits its micro-batches and its recomputed layers
 * @param computed the number type of the computation
 * @param link bytes per second in an all-reduce
 * @param speed measures a device; a forecast of memory does not call it
 * @param mainMemory bytes of a host
 */
public record Hardware(String name, boolean onHost, double memory, double stepMemory, DType computed, int devices,
        double link, Supplier<ForecastSpeed> speed, double mainMemory) {
    /** The gigabytes in the name of a GPU are gibibytes. */
    private static final double GIBIBYTES = (1L << 30) / 1e9;

    /** Devices in a host with the main memory of this machine. */
    public Hardware(String name, boolean onHost, double memory, double stepMemory, DType computed, int devices,
            double link, Supplier<ForecastSpeed> speed) {
        this(name, onHost, memory, stepMemory, computed, devices, link, speed, Machine.memory(Device.CPU));
    }

    /** The devices of this machine. All their memory counts, so that other processes change no choice. */
    public static Hardware local(ModelSettings model, int devices) {
        Device device = model.place();
        double memory = Machine.memory(device) / (device.isCpu() ? (double) devices : 1);
        DeviceKind similar = device.isCpu() ? DeviceKind.CPU : DeviceKind.RTX4090;
        return new Hardware(device.isCpu() ? "this machine" : "this GPU", device.isCpu(), memory,
                MemoryPlan.GPU_SHARE * memory, model.computed(), devices, similar.link().bytesPerSecond(),
                () -> ForecastSpeed.measure(model, devices));
    }

    /** Devices of a kind; {@code cpu} means this machine's processor. */
    public static Hardware of(DeviceKind kind, ModelSettings model, int devices) {
        if (kind == DeviceKind.CPU) {
            return local(new ModelSettings(model.model(), model.dtype(), "cpu", model.threads()), devices);
        }
        DType computed = model.dtype() == ComputeDType.AUTO ? DType.BFLOAT16 : model.dtype().on(Device.CPU);
        return gpus(kind, computed, devices, kind.link().bytesPerSecond(), ForecastSpeed.published(kind, computed));
    }

    /** The devices that the flags of {@code hone plan} describe. On a CPU, only the flags decide the micro-batches. */
    static Hardware of(ForecastSettings settings, ForecastSpeed speed) {
        return settings.device() == DeviceKind.CPU
                ? new Hardware("this machine", true, Machine.memoryAvailable(), Double.POSITIVE_INFINITY,
                        settings.computed(), settings.devices(), settings.link(), () -> speed)
                : gpus(settings.device(), settings.computed(), settings.devices(), settings.link(), speed);
    }

    private static Hardware gpus(DeviceKind kind, DType computed, int devices, double link, ForecastSpeed speed) {
        return new Hardware(kind.name().toLowerCase(Locale.ROOT).replace('_', '-'), false, kind.memory(),
                MemoryPlan.GPU_SHARE * GIBIBYTES * kind.memory(), computed, devices, link, () -> speed);
    }

    /** The same devices for a run that takes as little memory as it can. */
    public Hardware thrifty() {
        return new Hardware(name, onHost, memory, 0, computed, devices, link, speed, mainMemory);
    }

    /** The same devices in a host with this number of bytes. */
    public Hardware withMainMemory(double bytes) {
        double factor = onHost ? bytes / mainMemory : 1;
        return new Hardware(name, onHost, factor * memory, factor * stepMemory, computed, devices, link, speed, bytes);
    }

    /**
     * An engine fills a GPU with its cache, but it also works with less.
     *
     * @param used the bytes of the models
     * @param copies further bytes that the cache must leave free, such as copies of the weights
     */
    EngineLimits engineLimits(double used, double copies) {
        long free = Math.max(0, (long) (memory - used));
        EngineLimits least = EngineLimits.of(device(), free);
        return onHost || stepMemory == 0 ? least : least.filling(free, (long) copies);
    }

    Device device() { return onHost ? Device.CPU : Device.parse("cuda"); }
}
