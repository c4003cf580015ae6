package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * Causal {@link Attention} in which one thread computes each sequence, the longest first. Branches need the keys of
 * their parents, so they run after them in forward and before them in backward.
 */
record CpuAttention(Attention.Plan plan) implements Attention {
    @Override public Kernels.Result attend(Tensor rows, Call call) {
        Tensor qkv = rows.contiguous();
        AttentionShape shape = plan.shape();
        Tensor out = Tensors.empty(qkv.dtype(), qkv.device(), plan.tokens(), (long) shape.heads() * shape.size());
        List<SequenceAttention> sequences = sequences(call);
        List<List<SequenceAttention>> levels = levels(sequences);
        List<SequenceAttention> whole = levels.getFirst();
        boolean keepsWeights = call.keeps() && sequences.stream().mapToLong(SequenceAttention::scores).sum() <= KEPT;
        Consumer<SequenceAttention> forward = sequence -> {
            sequence.forward(part(qkv, sequence), part(out, sequence), keepsWeights);
            plan.slots().filter(slots -> sequence.index() < slots.count()).ifPresent(slots -> slots.cache()
                    .fill(call.layer(), slots.first() + sequence.index(), sequence.seen(sequence.tokens())));
            if (!call.keeps() && !sequence.isParent()) { sequence.close(); }
        };
        levels.forEach(level -> each(level, forward));
        sequences.forEach(call.keeps() ? SequenceAttention::adopt : SequenceAttention::close);
        return new Kernels.Result(out, gradient -> {
            Tensor by = gradient.contiguous();
            Tensor byQkv = Tensors.empty(by.dtype(), by.device(), plan.tokens(), shape.width());
            Consumer<SequenceAttention> backward = sequence -> sequence.backward(part(by, sequence),
                    part(byQkv, sequence));
            levels.reversed().forEach(level -> each(level, backward));
            List<Tensor> gradients = new ArrayList<>(List.of(byQkv));
            if (call.learned().isPresent()) {
                gradients.addAll(List.of(owed(whole, KeysValues::keys), owed(whole, KeysValues::values)));
            }
            sequences.forEach(SequenceAttention::close);
            return gradients;
        });
    }

    private List<SequenceAttention> sequences(Call call) {
        List<SequenceAttention> sequences = new ArrayList<>();
        for (int n = 0; n < plan.sequences(); n++) {
            Optional<SequenceAttention> parent = plan.isBranch(n)
                    ? Optional.of(sequences.get(plan.parents()[n]))
                    : Optional.empty();
            sequences.add(new SequenceAttention(plan, call, n, parent));
        }
        return sequences;
    }

    /** Groups the sequences by their number of ancestors, with the longest first in each group. */
    private List<List<SequenceAttention>> levels(List<SequenceAttention> sequences) {
        List<List<SequenceAttention>> levels = new ArrayList<>();
        levels.add(new ArrayList<>());
        int[] depth = new int[sequences.size()];
        for (int n = 0; n < depth.length; n++) {
            depth[n] = sequences.get(n).isBranch() ? depth[plan.parents()[n]] + 1 : 0;
            if (depth[n] == levels.size()) { levels.add(new ArrayList<>()); }
            levels.get(depth[n]).add(sequences.get(n));
        }
        levels.forEach(level -> level.sort(Comparator.comparingLong(SequenceAttention::scores).reversed()));
        return levels;
    }

    private Tensor part(Tensor packed, SequenceAttention sequence) {
        return packed.narrow(0, plan.starts()[sequence.index()], plan.length(sequence.index()));
    }

    /** Returns the gradient of the learned keys or values, summed over all sequences. */
    private static Tensor owed(List<SequenceAttention> sequences, Function<KeysValues, Tensor> which) {
        Tensor first = which.apply(sequences.getFirst().owed());
        Tensor sum = first.to(first.dtype().wide()).copy();
        sequences.stream().skip(1).forEach(sequence -> sum.addInPlace(which.apply(sequence.owed())));
        return sum;
    }

    private static void each(List<SequenceAttention> sequences, Consumer<SequenceAttention> body) {
        ParallelFor.each(sequences.size(), n -> {
            try (Scope scope = Scope.open()) {
                body.accept(sequences.get(n));
            }
        });
    }
}
