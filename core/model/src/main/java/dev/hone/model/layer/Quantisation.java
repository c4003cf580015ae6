package dev.hone.model.layer;

import dev.hone.model.ModelException;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.quantised.Int8Matrix;
import dev.hone.tensor.quantised.Nf4Matrix;
import dev.hone.tensor.quantised.QuantisedMatrix;

/**
 * The storage format of the frozen matrices in a model's layers. Embeddings, norms, biases and heads are not rounded,
 * because they are small, are read row by row, or determine the next token directly.
 *
 * @param block the number of values that share a scale, for NF4
 * @param nested whether scales are quantised too, for NF4
 */
public record Quantisation(Kind kind, int block, boolean nested) {
    /** The format of the values. */
    public enum Kind {
        /** Dense, without quantisation. */
        NONE,
        /** 4-bit NormalFloat (QLoRA, arXiv 2305.14314). */
        NF4,
        /** 8 bits, with a scale for each row. */
        INT8,
        /** The format that a GGUF file uses. */
        STORED
    }

    /** Dense weights. */
    public static final Quantisation NONE = new Quantisation(Kind.NONE, 0, false);
    /** The settings of QLoRA: blocks of 64 and double quantisation, 4.127 bits per value on a GPU and 4.5 on a CPU. */
    public static final Quantisation NF4 = new Quantisation(Kind.NF4, 64, true);
    /** 8 bits per value and 4 bytes per row. */
    public static final Quantisation INT8 = new Quantisation(Kind.INT8, 0, false);

    /** The blocks of a GGUF file, on the CPU. Tensors that are not stored in blocks are dense. */
    public static final Quantisation STORED = new Quantisation(Kind.STORED, 0, false);

    /** @throws ModelException for a block size that NF4 does not support */
    public Quantisation {
        if (kind == Kind.NF4 && (block < 32 || block > 4096 || Integer.bitCount(block) != 1)) {
            throw new ModelException("NF4 in blocks of " + block + ": expected a power of two from 32 to 4096. QLoRA's"
                    + " is 64");
        }
    }

    /** Creates a quantised copy of a matrix [rows, columns]. */
    QuantisedMatrix quantise(Tensor values, Device device) {
        return switch (kind) {
            case NONE, STORED -> throw new IllegalStateException(kind + " is not a quantisation method");
            case NF4 -> Nf4Matrix.quantise(values, block, nested, device);
            case INT8 -> Int8Matrix.quantise(values, device);
        };
    }
}
