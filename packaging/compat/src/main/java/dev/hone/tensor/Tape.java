package dev.hone.tensor;

/** @deprecated Use {@link dev.hone.tensor.autograd.Tape}. */
@Deprecated
public record Tape(dev.hone.tensor.autograd.Tape current) {
    public static Tape inference() { return new Tape(dev.hone.tensor.autograd.Tape.inference()); }

    public static Tape training(RandomKey randomness) {
        return new Tape(dev.hone.tensor.autograd.Tape.training(randomness));
    }

    public void give(Tensor input, Tensor gradient) { current.addGradient(input, gradient); }

    public void run() { current.run(); }
}
