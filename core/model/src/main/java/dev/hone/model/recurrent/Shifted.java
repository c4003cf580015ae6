package dev.hone.model.recurrent;

import module java.base;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/**
 * Rows and their difference from the previous rows. A layer reads a mix of each row and the previous one (arXiv
 * 2305.13048, section 3.1.1).
 *
 * @param x [T, D]
 * @param change [T, D], the previous row minus the row itself
 */
record Shifted(Tensor x, Tensor change) {
    static Shifted of(Tape tape, Tensor x, Past past, int layer, int half) {
        Tensor change = Scope.tidy(() -> past.before(x, layer, half).sub(x));
        past.remember(x, layer, half);
        return new Shifted(x,
                tape.record(change, x, gradient -> tape.addGradient(x, past.after(gradient).sub(gradient))));
    }

    /**
     * Mixes each row with the previous one: x + change · s, [T, D]. Here s is the share of the previous row.
     *
     * @param other whether {@code share} is s; otherwise it is 1 - s
     */
    Tensor mixed(Tape tape, Parameter share, boolean other) {
        Tensor y = between(x, change, share.value(), other);
        if (!tape.requiresGrad(x) && !share.trainable()) { return y; }
        return tape.record(y, gradient -> {
            if (tape.requiresGrad(x)) {
                tape.addGradient(x, gradient.copy());
                tape.addGradient(change, gradient.mul(ofOther(share.value(), other)));
            }
            if (share.trainable()) {
                Tensor sum = gradient.mul(change).sum(0, false).view(share.value().shape());
                share.accumulate(other ? sum : sum.neg());
            }
        });
    }

    /** As {@link #mixed}, in plain ops. */
    static Tensor between(Tensor x, Tensor change, Tensor share, boolean other) {
        return Scope.tidy(() -> x.add(change.mul(ofOther(share, other))));
    }

    private static Tensor ofOther(Tensor share, boolean other) {
        Tensor flat = share.view(-1);
        return other ? flat : flat.neg().add(1);
    }
}
