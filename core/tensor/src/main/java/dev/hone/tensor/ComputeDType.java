package dev.hone.tensor;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.config.io.Notice;

/** The {@code dtype} setting: a fixed number type, or the fastest one for the device. */
public enum ComputeDType {
    AUTO, BF16, FP16, FP32, FP64;

    public DType on(Device device) {
        return switch (settled(device)) {
            case BF16 -> DType.BFLOAT16;
            case FP16 -> DType.FLOAT16;
            case FP64 -> DType.FLOAT64;
            case FP32, AUTO -> DType.FLOAT32;
        };
    }

    /** The setting for a floating-point type. */
    @Internal
    public static ComputeDType of(DType dtype) {
        return Stream.of(BF16, FP16, FP32, FP64).filter(each -> each.on(Device.CPU) == dtype).findFirst().orElseThrow();
    }

    /** Resolves {@link #AUTO} to the type for a device that is safe for every model. */
    public ComputeDType settled(Device device) { return this == AUTO ? settled(Capability.of(device)) : this; }

    ComputeDType settled(Capability device) { return this != AUTO ? this : device.bf16() ? BF16 : FP32; }

    /**
     * A line for the start of a command: the type that AUTO selected and the reason, or a warning that the requested
     * type is slow.
     */
    public Optional<Notice> notice(Device device) { return notice(Capability.of(device)); }

    /** The {@link #notice} as a line of text. */
    public Optional<String> note(Device device) { return notice(device).map(Notice::line); }

    Optional<Notice> notice(Capability device) {
        return switch (this) {
            case AUTO -> Optional.of(Notice.info("computing in " + settled(device) + ": " + device.reason()));
            case BF16 -> Optional.of(Notice.warning("dtype", "computing in bf16 is slow here: " + device.reason()
                    + "; fp32 is faster, and --dtype auto selects it")).filter(slow -> !device.bf16());
            case FP16 -> Optional
                    .of(Notice.warning("dtype",
                            "fp16 can overflow and is meant for GPUs without bf16; --dtype auto selects "
                                    + AUTO.settled(device) + " here"))
                    .filter(needless -> !device.onlyFp16());
            case FP32, FP64 -> Optional.empty();
        };
    }

    /** The name in settings. */
    @Override public String toString() { return name().toLowerCase(Locale.ROOT); }
}
