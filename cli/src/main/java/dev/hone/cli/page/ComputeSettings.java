package dev.hone.cli.page;

import module java.base;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.Device;
import dev.hone.train.settings.ModelSettings;

/** Where the models of a page compute. */
@SettingGroup("Computation")
record ComputeSettings(
        @Setting(value = "auto", doc = "Number type of the computation; auto = the fastest one for the device.")
        ComputeDType dtype,
        @Setting(value = "auto", doc = "Device: auto, cpu, cuda or cuda:N.")
        String device,
        @Setting(value = "0", min = 0, doc = "CPU threads per operation; 0 = the number of physical cores.")
        int threads) {
    ComputeSettings { if (!device.equals("auto")) { Device.parse(device); } }

    ModelSettings of(Path model) { return new ModelSettings(model, dtype, device, threads); }

    /** The values that differ from the defaults, for a training command. */
    Map<String, String> flags() {
        Map<String, String> flags = new HashMap<>(Map.of("dtype", dtype.name().toLowerCase(Locale.ROOT), "device",
                device, "threads", String.valueOf(threads)));
        flags.values().removeAll(List.of("auto", "0"));
        return flags;
    }
}
