package dev.hone.model.adapter;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.layer.Linear;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Decompositions;
import dev.hone.tensor.autograd.Decompositions.Singular;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.quantised.PackedFactors;

/**
 * Low-rank factors of a projection (LoRA, arXiv 2106.09685). Each part adds s·B·A to one of the projection's matrices.
 * The A matrices of all parts share one parameter, so one product computes A·x for all of them.
 *
 * @param a [R, I], R the sum of the ranks
 */
record LoraFactors(Parameter a, List<Part> parts) {
    /** Moves parameter values to the CPU and widens them to at least float32, for merging. */
    static Function<Parameter, Tensor> wide(Function<Parameter, Tensor> weights) {
        return parameter -> wide(weights.apply(parameter));
    }

    static Tensor wide(Tensor tensor) { return tensor.here().to(tensor.dtype().wide()).to(Device.CPU); }

    /**
     * The factors of one matrix.
     *
     * @param start first output column of the matrix within the projection
     * @param first first row in A
     * @param rank number of rows in A
     * @param b [outputs, rank]
     */
    record Part(String module, long start, long outputs, long first, long rank, double scale, Parameter b) {
        Tensor columns(Tensor rows) { return rows.narrow(1, start, outputs); }

        Tensor inner(Tensor rows) { return rows.narrow(1, first, rank); }

        Tensor product(Tensor a, Tensor b) { return b.matmul(a.narrow(0, first, rank)).mul(scale); }

        private Singular decompose(Tensor matrix, OptionalInt iterations, long seed) {
            long most = Math.min(matrix.size(0), matrix.size(1));
            if (rank > most) {
                throw new ModelException("rank " + rank + " for " + module + ": pissa expects at most " + most + ", the"
                        + " smaller size of its matrix. Lower lora_r, or give the module its own rank (rank_pattern)");
            }
            if (iterations.isEmpty()) { return Decompositions.singular(matrix); }
            Tensor start = RandomKey.of(seed, module.hashCode()).normal(1, DType.FLOAT32, Device.CPU, matrix.size(1),
                    rank);
            return Decompositions.largest(matrix, start, iterations.getAsInt());
        }
    }

    /**
     * Initialises the factors with PiSSA (arXiv 2404.02948, equations 2 and 3): s·B·A is the part of the projection's
     * matrix with the largest singular values.
     *
     * @return a frozen copy of the initial factors, with the scale −s
     */
    LoraFactors startPrincipal(Linear linear, OptionalInt iterations, long seed) {
        for (Part part : parts) {
            try (Scope scope = Scope.open()) {
                Tensor stored = linear.held().weight().whole(Parameter::value, a.value().dtype()).here()
                        .to(DType.FLOAT32)
                        .to(Device.CPU);
                Tensor matrix = (linear.inOut() ? stored.t() : stored).narrow(0, part.start, part.outputs);
                Singular largest = part.decompose(matrix, iterations, seed);
                Tensor roots = largest.s().narrow(0, 0, part.rank).div(part.scale).sqrt(); // [rank]
                a.value().narrow(0, part.first, part.rank)
                        .copyFrom(largest.vt().narrow(0, 0, part.rank).mul(roots.unsqueeze(1)));
                part.b.value().copyFrom(largest.u().narrow(1, 0, part.rank).mul(roots));
            }
        }
        LoraFactors start = copy(-1);
        start.parameters().forEach(parameter -> parameter.trainable(false));
        return start;
    }

    /** Copies the factors and multiplies their scales. The caller owns the new parameters. */
    LoraFactors copy(double factor) {
        return new LoraFactors(copy(a), parts.stream().map(part -> new Part(part.module, part.start, part.outputs,
                part.first, part.rank, factor * part.scale, copy(part.b))).toList());
    }

    private static Parameter copy(Parameter parameter) {
        try (Scope scope = Scope.open()) {
            return new Parameter(parameter.slices(), parameter.value().copy());
        }
    }

    /** As {@link PackedFactors#of}. */
    Optional<PackedFactors> packed() {
        try (Scope scope = Scope.open()) {
            return PackedFactors.of(parts.stream().map(part -> new PackedFactors.Part(part.start,
                    a.value().narrow(0, part.first, part.rank).mul(part.scale), part.b.value())).toList());
        }
    }

    /** s·A·x of every part, [T, R]. */
    Tensor down(Tensor x) {
        Tensor inner = x.matmul(Linear.as(a, x.dtype()).t());
        scale(inner);
        return inner;
    }

    private void scale(Tensor inner) {
        if (parts.stream().allMatch(part -> part.scale() == parts.getFirst().scale())) {
            inner.mulInPlace(parts.getFirst().scale());
        } else {
            parts.forEach(part -> part.inner(inner).mulInPlace(part.scale()));
        }
    }

    /**
     * Adds B·inner to the columns of each part. The scope closes all views of {@code y}, because an open view would
     * keep its memory.
     */
    void addTo(Tensor y, Tensor inner) {
        try (Scope scope = Scope.open()) {
            for (Part part : parts) {
                part.columns(y).addMatmulInPlace(part.inner(inner), Linear.as(part.b(), y.dtype()).t());
            }
        }
    }

    /**
     * Computes the gradient of A·x, [T, R], from the output's gradient, and accumulates the gradients of the B
     * matrices.
     *
     * @param inner the result of {@link #down}
     */
    Tensor back(Tensor gradient, Tensor inner) {
        List<Tensor> byInner = parts.stream().map(part -> {
            Tensor partGradient = part.columns(gradient);
            if (part.b().trainable()) { part.b().accumulate(partGradient.t().matmul(part.inner(inner))); }
            return partGradient.matmul(Linear.as(part.b(), gradient.dtype()));
        }).toList();
        Tensor whole = byInner.size() == 1 ? byInner.getFirst() : Tensors.cat(byInner, 1);
        scale(whole);
        return whole;
    }

    /** Accumulates the gradient of A. */
    void gather(Tensor byInner, Tensor x) {
        if (a.trainable()) { a.accumulate(byInner.t().matmul(x)); }
    }

    Tensor inputGradient(Tensor byInner) { return byInner.matmul(Linear.as(a, byInner.dtype())); }

    void addInputGradient(Tensor byX, Tensor byInner) { byX.addMatmulInPlace(byInner, Linear.as(a, byX.dtype())); }

    Stream<Parameter> parameters() { return Stream.concat(Stream.of(a), parts.stream().map(Part::b)); }
}
