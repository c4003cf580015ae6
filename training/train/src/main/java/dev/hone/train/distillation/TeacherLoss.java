package dev.hone.train.distillation;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.LossInputs;
import dev.hone.objective.Objective;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.LossScale;
import dev.hone.tensor.kernel.FusedCrossEntropy;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.text.encode.Example;
import dev.hone.train.loop.TokenLoss;

/**
 * A loss on whole distributions. It compares a few rows of scores at a time and overwrites them with their gradient.
 */
record TeacherLoss<S extends LossInputs>(Teacher<S> teacher, Objective<S> objective) implements TokenLoss {
    /**
     * Maximum number of scores per backward pass; libtorch stores about ten numbers for each. CPUs use fewer, so that
     * they fit into the caches.
     */
    private static final long TOGETHER = 4L << 20;

    @Override public LossDivisors divisors(List<Example> rows) {
        LossDivisors usual = TokenLoss.super.divisors(rows);
        return new LossDivisors(teacher.compared(rows).orElse(rows.size()), usual.tokens());
    }

    @Override public Chunks over(List<Example> microbatch, TokenBatch rows, LossDivisors step) {
        return new Compared<>(teacher.read(microbatch, rows, step), objective);
    }

    private record Compared<S extends LossInputs>(Teacher.Opinion<S> opinion,
            Objective<S> objective) implements Chunks {
        @Override public long together(long first, long most) { return opinion.together(first, most); }

        @Override public Value of(FusedCrossEntropy scores, long first, boolean trains) {
            Tensor all = scores.scores();
            Tensor sum = Tensors.zeros(DType.FLOAT32, all.device());
            long most = Math.max(1, Math.min(TOGETHER, Kernels.of(all.device()).piece()) / all.size(1));
            long next;
            for (long from = 0; from < all.size(0); from = next) {
                long count = opinion.together(first + from, Math.min(most, all.size(0) - from));
                next = from + count;
                try (Scope scope = Scope.open()) {
                    Tensor part = all.narrow(0, from, count);
                    Tensor leaf = part.to(DType.FLOAT32).leaf();
                    Tensor value = objective.compute(opinion.inputs(leaf, first + from));
                    sum.addInPlace(value.detach());
                    if (trains) {
                        LossScale.backward(value);
                        part.copyFrom(leaf.grad());
                    }
                }
            }
            return new Value(sum, all);
        }
    }
}
