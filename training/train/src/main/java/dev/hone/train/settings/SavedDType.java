package dev.hone.train.settings;

import dev.hone.tensor.DType;

/** Data types of a saved model. */
public enum SavedDType {
    FP32(DType.FLOAT32), BF16(DType.BFLOAT16);

    private final DType dtype;

    SavedDType(DType dtype) { this.dtype = dtype; }

    public DType dtype() { return dtype; }
}
