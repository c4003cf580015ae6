package dev.hone.model.mixer;

import module java.base;
import dev.hone.tensor.DType;

/** A tensor of constant size that a module keeps of each sequence. The object itself is its key in a {@link History}. */
public final class State {
    /** What the tensor holds. */
    enum Kind {
        /** The last input rows of a convolution, [W − 1, C]. */
        WINDOW,
        /** The matrices of a recurrence that runs in chunks. */
        CHUNKED,
        /** The last input row, [D]. */
        ROW,
        /** The state of a recurrence that runs token by token. An adapter can learn its initial value. */
        SEQUENTIAL
    }

    final Kind kind;
    final long[] shape;

    State(Kind kind, long... shape) {
        this.kind = kind;
        this.shape = shape;
    }

    long count() { return LongStream.of(shape).reduce(1, (a, b) -> a * b); }

    /** @param computed the type that the model computes in */
    DType dtype(DType computed) { return kind == Kind.ROW ? computed : DType.FLOAT32; }

    /** The bytes in a slot of a {@link StateCache}, which has two copies. */
    public long bytes(DType computed) { return 2 * count() * dtype(computed).bytes(); }
}
