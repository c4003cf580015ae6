package dev.hone.train.settings;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.AdapterFolder;
import dev.hone.model.hub.DTypeChoice;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;

/** The model, its device and the data type of the computation. */
@SettingGroup("Model")
public record ModelSettings(
        @Setting(names = Setting.Names.MODEL, required = true, aliases = "model_name_or_path", doc = "Model folder in"
                + " Hugging Face format, GGUF file, or adapter folder that names its base model.")
        Path model,
        @Setting(value = "auto", aliases = "torch_dtype", doc = "Number type: auto = the fastest safe one; bf16"
                + " and fp16 (for older GPUs) also keep trained weights in float32; fp64 is slow, for comparing runs.")
        ComputeDType dtype,
        @Setting(value = "auto", doc = "Device: auto, cpu, cuda or cuda:N.")
        String device,
        @Setting(value = "0", min = 0, doc = "CPU threads per operation, at most one per processor; 0 = the"
                + " number of physical cores.")
        int threads) {
    public ModelSettings { if (!device.equals("auto")) { Device.parse(device); } }

    /**
     * Folder with tokenizer, chat template and generation defaults: the model's folder, or the base model's folder for
     * an adapter.
     */
    public Path text() { return AdapterFolder.text(model); }

    /**
     * The device on this machine.
     *
     * @throws ConfigException if the machine or this build does not have the device
     */
    public Device place() { return Device.here(device); }

    /** Another model on the same device, with the same number type. */
    public ModelSettings withModel(Path other) { return new ModelSettings(other, dtype, device, threads); }

    /** Assigns a CUDA device to each rank of a host, unless the settings name a device. */
    ModelSettings on(int rank, int devices) {
        return devices > 1 && Set.of("auto", "cuda").contains(device)
                ? new ModelSettings(model, dtype, "cuda:" + rank % devices, threads)
                : this;
    }

    /** The data type for the model on the device. */
    public DType computed() { return computed(model); }

    /** The data type for another model on the same device. */
    public DType computed(Path folder) { return DTypeChoice.type(dtype, folder, place()); }
}
