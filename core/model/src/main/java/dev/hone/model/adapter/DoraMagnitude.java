package dev.hone.model.adapter;

import module java.base;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.WeightStorage;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;

/**
 * DoRA's magnitudes (arXiv 2402.09353): scales each row of W + s·B·A to a trainable norm. The backward pass treats the
 * current norm as a constant (section 4.3 of the paper). The norm is computed as ‖w‖² + 2·b·(A·w) + b·(A·Aᵀ)·b with b =
 * s·B's row, so the full matrix is never materialised.
 *
 * @param magnitudes [outputs] of each part, in float32 or wider because factors close to 1 must not be rounded
 * @param squares ‖w‖² of each row of W, [O]; this record takes ownership
 */
record DoraMagnitude(List<Parameter> magnitudes, Tensor squares) implements AutoCloseable {
    DoraMagnitude {
        magnitudes = List.copyOf(magnitudes);
        squares = Scope.release(squares);
    }

    /** The values for the backward pass: rows z [T, O], their factors m / ‖w + s·b·A‖ [O], and 1 / ‖w + s·b·A‖ [O]. */
    record Stretch(Tensor z, Tensor factors, Tensor inverses) {}

    /**
     * ‖w‖² of each row of a projection, [O], after dequantisation if the projection is quantised.
     *
     * @param dtype the compute type of dequantised weights
     */
    static Tensor squares(Linear linear, DType dtype) {
        WeightStorage weight = linear.held().weight();
        return Scope.tidy(() -> Tensors.cat(IntStream.range(0, weight.slices().size())
                .mapToObj(i -> Scope.tidy(() -> squares(weight.part(i, dtype), linear.inOut()))).toList(), 0));
    }

    private static Tensor squares(Tensor stored, boolean inOut) {
        return stored.to(stored.dtype().wide()).square().sum(inOut ? 0 : 1, false);
    }

    /** Computes the scaling factors for the output [T, O] of W + s·B·A. */
    Stretch stretch(Linear linear, LoraFactors factors, Tensor z) {
        DType dtype = z.dtype();
        DType wide = squares.dtype();
        Tensor norms = Scope.tidy(() -> {
            Tensor seen = linear.product(Linear.as(factors.a(), dtype)).to(wide); // A·Wᵀ [R, O]
            Tensor a = factors.a().value().to(wide);
            Tensor all = squares.copy();
            for (LoraFactors.Part part : factors.parts()) {
                Tensor factorA = part.inner(a.t()); // [I, rank]
                Tensor b = part.b().value().to(wide).mul(part.scale()); // [outputs, rank]
                Tensor cross = seen.narrow(0, part.first(), part.rank()).narrow(1, part.start(), part.outputs()).t();
                Tensor change = cross.mul(2).add(b.matmul(factorA.t().matmul(factorA))).mul(b).sum(1, false);
                all.narrow(0, part.start(), part.outputs()).addInPlace(change);
            }
            return all.clampMin(0).sqrt();
        });
        Tensor inverses = Scope.tidy(() -> Tensors.zerosLike(norms).add(1).div(norms));
        Tensor m = Scope.tidy(() -> {
            Tensor all = Tensors.zerosLike(squares).add(1);
            each(factors, (part, magnitude) -> all.narrow(0, part.start(), part.outputs())
                    .copyFrom(magnitude.value().mul(inverses.narrow(0, part.start(), part.outputs()))));
            return all.to(dtype);
        });
        return new Stretch(z, m, inverses);
    }

    /** Computes the gradient of z from the gradient of m ∘ z, and accumulates the gradients of the magnitudes. */
    Tensor back(LoraFactors factors, Stretch stretch, Tensor gradient) {
        each(factors, (part, magnitude) -> {
            Tensor sums = part.columns(gradient).mul(part.columns(stretch.z())).to(magnitude.value().dtype()).sum(0,
                    false);
            magnitude.accumulate(sums.mul(stretch.inverses().narrow(0, part.start(), part.outputs())));
        });
        return gradient.mul(stretch.factors());
    }

    /** Scales the rows of a merged matrix [O, I] to their magnitudes. */
    void scale(Tensor whole, LoraFactors factors, Function<Parameter, Tensor> weights) {
        each(factors, (part, magnitude) -> {
            Tensor rows = whole.narrow(0, part.start(), part.outputs());
            Tensor norms = rows.square().sum(1, true).sqrt();
            rows.mulInPlace(weights.apply(magnitude).to(whole.dtype()).unsqueeze(1).div(norms));
        });
    }

    private void each(LoraFactors factors, BiConsumer<LoraFactors.Part, Parameter> body) {
        IntStream.range(0, magnitudes.size()).forEach(i -> body.accept(factors.parts().get(i), magnitudes.get(i)));
    }

    Stream<Parameter> parameters() { return magnitudes.stream(); }

    @Override public void close() {
        magnitudes.forEach(Parameter::close);
        squares.close();
    }
}
