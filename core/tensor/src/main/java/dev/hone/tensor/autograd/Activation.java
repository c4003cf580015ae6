package dev.hone.tensor.autograd;

import module java.base;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.Kernels;
import org.bytedeco.pytorch.global.torch;

/** Activation functions, each with its gradient. */
public enum Activation {
    /** x·Φ(x) with the exact error function (arXiv 1606.08415), "gelu" in Hugging Face configurations. */
    GELU,
    /** GELU with the tanh approximation ("gelu_new"). */
    GELU_TANH,
    /** max(x, 0). */
    RELU,
    TANH,
    /** x·σ(x), also called swish (arXiv 1702.03118). */
    SILU,
    /** max(x, 0)², "relu2" in Hugging Face configurations (arXiv 2109.08668). */
    SQUARED_RELU,
    /** x·σ(1.702 x), "quick_gelu" in Hugging Face configurations. */
    QUICK_GELU;

    private static final double QUICK = 1.702;

    /** Applies the function; the result has the shape and type of x. */
    public Tensor apply(Tape tape, Tensor x) {
        return tape.record(value(x), x, gradient -> tape.addGradient(x, gradient(x, gradient)));
    }

    /** f(gate) · up for [gate | up] = x [T, 2F] → [T, F] (arXiv 2002.05202). */
    public Tensor gated(Tape tape, Tensor gateUp) {
        if (this == SILU) { return Ops.swiglu(tape, gateUp); }
        long width = gateUp.size(1) / 2;
        Tensor y = Scope.tidy(() -> value(gateUp.narrow(1, 0, width)).mul(gateUp.narrow(1, width, width)));
        return tape.record(y, gateUp, gradient -> {
            Tensor gate = gateUp.narrow(1, 0, width);
            Tensor byGate = gradient(gate, gradient.mul(gateUp.narrow(1, width, width)));
            tape.addGradient(gateUp, Tensors.cat(List.of(byGate, value(gate).mul(gradient)), 1));
        });
    }

    private Tensor value(Tensor x) {
        return switch (this) {
            case GELU -> Kernels.of(x.device()).gelu(x);
            case GELU_TANH -> Tensor.wrap(torch.gelu(x.raw(), "tanh"));
            case QUICK_GELU -> x.mul(x.mul(QUICK).sigmoid());
            case RELU -> x.clampMin(0);
            case TANH -> x.tanh();
            case SILU -> x.silu();
            case SQUARED_RELU -> x.clampMin(0).square();
        };
    }

    private Tensor gradient(Tensor x, Tensor gradient) {
        return switch (this) {
            case GELU -> Tensor.wrap(torch.gelu_backward(gradient.raw(), x.raw(), "none"));
            case GELU_TANH -> Tensor.wrap(torch.gelu_backward(gradient.raw(), x.raw(), "tanh"));
            case QUICK_GELU -> SILU.gradient(x.mul(QUICK), gradient);
            case RELU -> gradient.mul(x.gt(0).to(gradient.dtype()));
            case SQUARED_RELU -> gradient.mul(x.clampMin(0)).mul(2);
            case TANH -> gradient.sub(gradient.mul(x.tanh().square()));
            case SILU -> Tensor.wrap(torch.silu_backward(gradient.raw(), x.raw()));
        };
    }
}
