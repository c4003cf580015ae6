package dev.hone.tensor;

import module java.base;
import org.bytedeco.pytorch.DeviceOptional;
import org.bytedeco.pytorch.MemoryFormatOptional;
import org.bytedeco.pytorch.ScalarTypeOptional;
import org.bytedeco.pytorch.TensorOptions;
import org.bytedeco.pytorch.global.torch.ScalarType;

/**
 * Maps types and devices to the binding's objects. They hold native memory, so frequently used ones are created once.
 */
public final class Types {
    static final ScalarTypeOptional SAME_TYPE = new ScalarTypeOptional();
    static final MemoryFormatOptional ANY_FORMAT = new MemoryFormatOptional();
    private static final Map<ScalarType, DType> OURS = Arrays.stream(DType.values())
            .collect(Collectors.toMap(dtype -> of(dtype), dtype -> dtype));
    private static final Map<Device, org.bytedeco.pytorch.Device> DEVICES = new ConcurrentHashMap<>();
    private static final Map<Map.Entry<DType, Device>, TensorOptions> OPTIONS = new ConcurrentHashMap<>();

    private Types() {}

    public static ScalarType of(DType dtype) {
        return switch (dtype) {
            case FLOAT32 -> ScalarType.Float;
            case FLOAT64 -> ScalarType.Double;
            case BFLOAT16 -> ScalarType.BFloat16;
            case FLOAT16 -> ScalarType.Half;
            case INT64 -> ScalarType.Long;
            case INT32 -> ScalarType.Int;
            case INT16 -> ScalarType.Short;
            case INT8 -> ScalarType.Char;
            case UINT8 -> ScalarType.Byte;
            case BOOL -> ScalarType.Bool;
        };
    }

    public static DType of(ScalarType type) {
        DType dtype = OURS.get(type.intern());
        if (dtype == null) { throw new IllegalStateException("libtorch type " + type + " is not supported by Hone"); }
        return dtype;
    }

    /** Shared; callers must not close it. */
    static org.bytedeco.pytorch.Device device(Device device) {
        return DEVICES.computeIfAbsent(device, key -> {
            if (key.equals(Device.META)) { MetaOps.use(); }
            return new org.bytedeco.pytorch.Device(key.toString());
        });
    }

    /** Options to create tensors. Shared; callers must not close them. */
    static TensorOptions options(DType dtype, Device device) {
        return OPTIONS.computeIfAbsent(Map.entry(dtype, device), key -> {
            try (ScalarTypeOptional type = new ScalarTypeOptional(of(dtype));
                    DeviceOptional place = new DeviceOptional(device(device))) {
                return new TensorOptions().dtype(type).device(place);
            }
        });
    }
}
