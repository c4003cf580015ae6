package dev.hone.model.hub;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.Quantisation;
import dev.hone.model.layer.StoredTensors;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;

/** Compares the size of a model with the free memory of a GPU before its weights are read. */
public final class GpuWeights {
    /** Memory that is in use even on an idle GPU, for the context of this process and for a desktop. */
    private static final long IDLE = 2L << 30;

    private GpuWeights() {}

    /** Counts the parameters of a model, or of an adapter's base model. */
    public static ParameterCount count(Path folder) {
        return ParameterCount.of(HubConfig.read(AdapterFolder.weights(folder)));
    }

    /** Whether a folder holds a whole model instead of an adapter. */
    public static boolean isWhole(Path folder) {
        return !AdapterFolder.isAdapter(folder) && Files.isRegularFile(folder.resolve("config.json"));
    }

    /** Whether a model on a GPU has exactly the numbers of its files, so that reading them in float32 adds nothing. */
    public static boolean areExact(Path folder, DType dtype, Device device) {
        if (device.kind() != Device.Kind.CUDA || !isWhole(folder)) { return false; }
        try (StoredTensors stored = StoredTensors.ofModel(folder)) {
            return stored.names().stream().allMatch(name -> stored.info(name).dtype() == dtype);
        }
    }

    /** The bytes of frozen weights, without the scales of a quantisation. */
    public static double bytes(ParameterCount model, DType dtype, Quantisation quantisation) {
        double each = switch (quantisation.kind()) {
            case NONE -> dtype.bytes();
            case INT8 -> 1;
            case NF4, STORED -> 0.5;
        };
        return (model.parameters() - model.projected()) * (double) dtype.bytes()
                + model.projected() * model.frozenBytes(each);
    }

    /** The most exact format in which a model takes at most these bytes: that of its training, int8 or NF4. */
    public static Optional<WeightFormat> fitting(Path folder, DType dtype, double room) {
        ParameterCount model = count(folder);
        if (bytes(model, dtype, WeightFormat.trained(folder)) <= room) { return Optional.of(WeightFormat.AUTO); }
        return Stream.of(WeightFormat.INT8, WeightFormat.NF4)
                .filter(format -> bytes(model, dtype, format.of(folder, Device.CPU)) <= room).findFirst();
    }

    /** @throws ModelException if the device is a GPU and the weights do not fit */
    static void require(Path folder, DType dtype, Device device, Quantisation quantisation) {
        if (device.kind() != Device.Kind.CUDA || CheckpointSource.isLeaving()) { return; }
        ParameterCount model = count(folder).scoring(); // not every model has a language-model head
        boolean dense = quantisation.kind() == Quantisation.Kind.NONE && model.codes().count() == 0;
        double needed = bytes(model, dtype, quantisation);
        long free = Machine.memoryAvailable(device);
        if (needed > free) {
            throw refusal("the weights in " + folder + " need", needed, device, free, Machine.memory(device),
                    "Use " + (dense ? "quantised weights, " : "") + "a smaller model, or device cpu");
        }
    }

    /**
     * The error for something that does not fit a GPU.
     *
     * @param subject begins the message, up to the size
     * @param remedy a sentence without its full stop
     */
    public static ModelException refusal(String subject, double needed, Device gpu, long free, long all,
            String remedy) {
        String taken = needed <= all && all - free > IDLE
                ? "Other models or processes hold the rest: nvidia-smi lists the processes. Stop them, or choose"
                        + " another device. Otherwise: "
                : "";
        return new ModelException(String.format(Locale.ROOT, "%s %.1f GB on %s, where %.1f of %.1f GB are free. %s%s",
                subject, needed / 1e9, gpu, free / 1e9, all / 1e9, taken, remedy));
    }
}
