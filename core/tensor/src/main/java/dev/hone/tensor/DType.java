package dev.hone.tensor;

import module java.base;

/** Element types for computing and storage. */
public enum DType {
    FLOAT32("F32", 4, true),
    FLOAT64("F64", 8, true),
    BFLOAT16("BF16", 2, true),
    FLOAT16("F16", 2, true),
    INT64("I64", 8, false),
    INT32("I32", 4, false),
    INT16("I16", 2, false),
    INT8("I8", 1, false),
    UINT8("U8", 1, false),
    BOOL("BOOL", 1, false);

    private final String safetensorsName;
    private final int bytes;
    private final boolean floating;

    DType(String safetensorsName, int bytes, boolean floating) {
        this.safetensorsName = safetensorsName;
        this.bytes = bytes;
        this.floating = floating;
    }

    /** The name in a safetensors header. */
    public String safetensorsName() { return safetensorsName; }

    /** Bytes per element. */
    public int bytes() { return bytes; }

    /** Whether the type supports gradients. */
    public boolean floating() { return floating; }

    /** The type for sums of such values: float32 or wider. */
    public DType wide() { return this == FLOAT64 ? FLOAT64 : FLOAT32; }

    /** The type with a safetensors name; empty if it is not supported. */
    public static Optional<DType> ofSafetensors(String name) {
        for (DType type : values()) { if (type.safetensorsName.equals(name)) { return Optional.of(type); } }
        return Optional.empty();
    }
}
