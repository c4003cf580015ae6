package dev.hone.model.hub;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.family.Families;
import dev.hone.tensor.Capability;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;

/**
 * The number type in which a model computes on a device.
 *
 * @param dtype never {@code auto}
 * @param notice the reason for an automatic choice, or a warning about the requested type
 */
public record DTypeChoice(ComputeDType dtype, Optional<Notice> notice) {
    /**
     * Resolves {@code auto}. A GPU without bf16 gets fp16, unless the model can overflow in it.
     *
     * @param folder of a model or an adapter
     */
    public static DTypeChoice of(ComputeDType asked, Path folder, Device device) {
        if (asked != ComputeDType.AUTO || !Capability.of(device).onlyFp16()) {
            return new DTypeChoice(asked.settled(device), asked.notice(device));
        }
        String reason = Capability.of(device).reason();
        return Families.fitsFp16(HubConfig.read(AdapterFolder.weights(folder)))
                ? because(ComputeDType.FP16, reason)
                : because(ComputeDType.FP32, reason + "; this model family can overflow in fp16");
    }

    public static DTypeChoice because(ComputeDType dtype, String reason) {
        return new DTypeChoice(dtype, Optional.of(Notice.info("computing in " + dtype + ": " + reason)));
    }

    /** The type of {@link #of}. Only {@code auto} asks the device. */
    public static DType type(ComputeDType asked, Path folder, Device device) {
        return (asked == ComputeDType.AUTO ? of(asked, folder, device).dtype() : asked).on(device);
    }
}
