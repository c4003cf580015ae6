package dev.hone.model.mixer;

import module java.base;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.Kernels;

/**
 * Rows and their difference from the previous rows. A layer reads a mix of each row and the previous one (arXiv
 * 2305.13048, section 3.1.1).
 *
 * @param x [T, D]
 * @param change [T, D], the previous row minus the row itself
 */
record Shifted(Tensor x, Tensor change) {
    static Shifted of(Tape tape, Tensor x, History history, State row) {
        Kernels.Result previous = history.previous(x, row);
        try (Tensor before = previous.value()) {
            return new Shifted(x, tape.record(before.sub(x), x,
                    gradient -> tape.addGradient(x, previous.gradient().apply(gradient).getFirst().sub(gradient))));
        }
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
