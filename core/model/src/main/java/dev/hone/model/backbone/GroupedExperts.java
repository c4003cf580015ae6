package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.layer.Linear;
import dev.hone.tensor.DType;
import dev.hone.tensor.Native;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/**
 * Computes all experts of a layer with one product per projection. Rows are sorted by expert on the device, so that the
 * host never reads which experts the router has chosen. Experts without rows get a gradient of zeros.
 *
 * @param experts of the same shape, without adapters
 */
record GroupedExperts(List<Mlp.Dense> experts) {
    /** Rows of matrices must begin at multiples of 16 bytes. */
    private static final int ALIGNMENT = 8;

    /** Returns whether grouped products support these experts: no adapter, and a bias only on dense matrices. */
    static boolean supports(List<Mlp.Dense> experts) {
        return experts.stream().flatMap(Mlp.Dense::linears)
                .allMatch(linear -> linear.adapter().isEmpty()
                        && (linear.bias().isEmpty() || linear.dense().isPresent()) && !linear.inOut()
                        && linear.inputs() % ALIGNMENT == 0 && linear.outputs() % ALIGNMENT == 0);
    }

    /**
     * The rows that the experts process, sorted by expert.
     *
     * @param order [T·k] index of each sorted row among all choices
     * @param rows [T·k] index of each sorted row in the batch
     * @param experts [T·k] the expert of each sorted row
     * @param ends [E] int32, the index after the last row of each expert
     */
    private record Route(Tensor order, Tensor rows, Tensor experts, Tensor ends) {
        static Route of(Tensor chosen, int experts) {
            long tokens = chosen.size(0);
            long each = chosen.size(1);
            Tensor.Sorted sorted = chosen.reshape(-1).sort(0, false);
            Tensor tokenOf = Tensors.range(tokens, chosen.device()).unsqueeze(1).expand(tokens, each).reshape(-1);
            return new Route(sorted.indices(), tokenOf.indexSelect(0, sorted.indices()), sorted.values(),
                    Native.bucketOf(Tensors.range(1, experts + 1L, 1, chosen.device()), sorted.values()));
        }

        /** Returns sorted rows [T·k, D] in the order of the choices, [T, k, D]. */
        Tensor unsorted(Tensor sorted, Tensor chosen) {
            Tensor all = Tensors.empty(sorted.dtype(), sorted.device(), sorted.shape());
            all.indexCopyInPlace(0, order, sorted);
            return all.view(chosen.size(0), chosen.size(1), -1);
        }
    }

    /**
     * The weighted sum of the chosen experts' outputs.
     *
     * @param x [T, D]
     * @param weights [T, k] of the chosen experts
     * @param chosen [T, k] int64
     * @return [T, D]
     */
    Tensor apply(Tape tape, Tensor x, Tensor weights, Tensor chosen) {
        Route route = Route.of(chosen, experts.size());
        Tape inner = tape.inner();
        Tensor input = inner.track(x.indexSelect(0, route.rows));
        Mlp.Dense first = experts.getFirst();
        Tensor hidden = affine(inner, input, Mlp.Dense::in, route);
        Tensor output = affine(inner, first.activate(inner, hidden), Mlp.Dense::out, route);
        Tensor sum = Scope.tidy(() -> route.unsorted(output, chosen).mul(weights.unsqueeze(2)).sum(1, false));
        return tape.record(sum, gradient -> {
            Tensor routedGradient = gradient.indexSelect(0, route.rows);
            Tensor byWeights = Tensors.empty(weights.dtype(), weights.device(), weights.shape());
            byWeights.view(-1).indexCopyInPlace(0, route.order, routedGradient.mul(output).sum(-1, false));
            tape.addGradient(weights, byWeights);
            inner.backward(output, routedGradient.mul(weights.reshape(-1).indexSelect(0, route.order).unsqueeze(1)));
            tape.addGradient(x, route.unsorted(inner.gradient(input), chosen).sum(1, false));
        });
    }

    /** As {@link #product}, plus the bias of each row's expert. */
    private Tensor affine(Tape tape, Tensor x, Function<Mlp.Dense, Linear> which, Route route) {
        Tensor y = product(tape, x, which, route.ends);
        List<Parameter> biases = experts.stream().map(which).flatMap(linear -> linear.bias().stream()).toList();
        if (biases.isEmpty()) { return y; }
        return Ops.recomputed(tape, List.of(y), biases, given -> {
            DType dtype = given.getFirst().dtype();
            Tensor all = Tensors.stack(given.subList(1, given.size()), 0).to(dtype.wide()); // backward sums many rows
            return given.getFirst().add(all.indexSelect(0, route.experts).to(dtype));
        });
    }

    /** Multiplies each row by the matrix of its expert. */
    private Tensor product(Tape tape, Tensor x, Function<Mlp.Dense, Linear> which, Tensor ends) {
        List<Linear> linears = experts.stream().map(which).toList();
        Tensor y = Scope.tidy(() -> Native.groupedProduct(x, matrices(linears, x.dtype()).transpose(1, 2), ends));
        return tape.record(y, gradient -> {
            if (linears.stream().flatMap(each -> each.dense().stream()).anyMatch(Parameter::trainable)) {
                accumulate(linears, Native.groupedProduct(gradient.t(), x, ends), ends);
            }
            if (tape.requiresGrad(x)) {
                tape.addGradient(x, Native.groupedProduct(gradient, matrices(linears, x.dtype()), ends));
            }
        });
    }

    /** The matrices of all experts, [E, O, I]. Quantised ones without a dense copy are dequantised for each call. */
    private static Tensor matrices(List<Linear> linears, DType dtype) {
        List<Tensor> dense = linears.stream()
                .flatMap(each -> each.dense().map(Parameter::value).or(each::denseCopy).stream())
                .filter(matrix -> matrix.dtype() == dtype).toList();
        return dense.size() == linears.size()
                ? Tensors.joined(dense)
                : Scope.tidy(() -> Tensors.stack(linears.stream().map(linear -> linear.merged(dtype)).toList(), 0));
    }

    /** @param gradient [E, O, I]; libtorch does not define the part of an expert without rows */
    private static void accumulate(List<Linear> linears, Tensor gradient, Tensor ends) {
        Tensor before = Tensors.cat(List.of(Tensors.zeros(ends.dtype(), ends.device(), 1),
                ends.narrow(0, 0, ends.count() - 1)), 0);
        Tensor defined = gradient.maskedFill(ends.eq(before).view(-1, 1, 1), 0);
        for (int expert = 0; expert < linears.size(); expert++) {
            Tensor expertGradient = defined.select(0, expert);
            linears.get(expert).dense().filter(Parameter::trainable)
                    .ifPresent(weight -> weight.accumulate(expertGradient));
        }
    }
}
