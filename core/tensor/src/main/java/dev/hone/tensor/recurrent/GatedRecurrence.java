package dev.hone.tensor.recurrent;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.Kernels;
import org.bytedeco.pytorch.global.torch;

/**
 * A matrix S [K, V] for each head, with one decay α for the whole head: {@code S ← α·S + k·uᵀ}, then {@code o = Sᵀq}.
 * In Mamba-2 (arXiv 2405.21060), {@code u = β·v}. In the gated delta rule (arXiv 2412.06464), {@code u = β·(v − α·Sᵀk)}.
 *
 * <p>Sequences are computed in {@link Chunks}: matrix products within all chunks at once, and a loop over the chunks of
 * a sequence. Decoding updates the states in place.
 *
 * @param keyHeads Hk; consecutive heads share the query and key of one of them
 * @param heads H
 * @param keySize K
 * @param valueSize V
 * @param delta whether to use the delta rule
 */
public record GatedRecurrence(int keyHeads, int heads, int keySize, int valueSize, boolean delta) {
    /**
     * The values of some tokens, in float32 or wider.
     *
     * @param queries [T, Hk, K]
     * @param keys [T, Hk, K]
     * @param values [T, H, V]
     * @param logDecays [T, H], log α
     * @param rates [T, H], β
     */
    public record Inputs(Tensor queries, Tensor keys, Tensor values, Tensor logDecays, Tensor rates) {}

    /** The shape of one sequence's state. */
    public long[] state() { return new long[]{heads, keySize, valueSize}; }

    /**
     * Processes packed sequences with ops that libtorch can differentiate.
     *
     * @param before [1, H, K, V] the state before the only sequence; empty for new sequences
     * @param after receives the final states, [N, H, K, V]
     * @return [T, H, V]
     */
    public Tensor apply(Inputs inputs, Chunks chunks, Optional<Tensor> before, Optional<Consumer<Tensor>> after) {
        Tensor queries = chunks.gather(inputs.queries); // [n, Hk, C, K]
        Tensor keys = chunks.gather(inputs.keys);
        Tensor rates = chunks.gather(inputs.rates.unsqueeze(2)); // [n, H, C, 1]
        Tensor sums = chunks.gather(inputs.logDecays.unsqueeze(2)).cumsum(2);
        Tensor total = sums.narrow(2, chunks.size() - 1, 1);
        Tensor fromStart = sums.exp();
        Tensor between = Scope.tidy(() -> decays(sums)); // [n, H, C, C]
        Tensor updates = Scope.tidy(() -> chunks.gather(inputs.values).mul(rates));
        Tensor allKeys = byHead(keys);
        List<Tensor> erased = List.of();
        if (delta) {
            Tensor inverse = Scope
                    .tidy(() -> inverse(byHead(keys.matmul(keys.transpose(2, 3))).mul(between).mul(rates)));
            updates = inverse.matmul(updates);
            erased = chunks.byLevel(Scope.tidy(
                    () -> inverse.mul(rates.mul(fromStart).transpose(2, 3)).matmul(allKeys)));
        }
        Scan scan = new Scan(chunks.byLevel(byHead(queries)), chunks.byLevel(allKeys), chunks.byLevel(updates), erased,
                chunks.byLevel(total.sub(sums).exp()), chunks.byLevel(total.exp()));
        Scanned scanned = scan.run(chunks, before.map(state -> state.to(sums.dtype())), after);
        return Scope.tidy(() -> chunks.scatter(byHead(queries.matmul(keys.transpose(2, 3))).mul(between)
                .matmul(scanned.updates).add(scanned.read.mul(fromStart))));
    }

    /** Repeats each key head for the heads that share it, [n, Hk, C, K] → [n, H, C, K]. */
    private Tensor byHead(Tensor shared) {
        if (heads == keyHeads) { return shared; }
        return shared.unsqueeze(2).expand(shared.size(0), keyHeads, heads / keyHeads, shared.size(2), shared.size(3))
                .reshape(shared.size(0), heads, shared.size(2), shared.size(3));
    }

    /** The decay from each token of a chunk to itself and to each later one; 0 for earlier ones. */
    private static Tensor decays(Tensor sums) {
        Tensor index = Tensors.range(sums.size(2), sums.device());
        Tensor later = index.unsqueeze(0).gt(index.unsqueeze(1));
        // a lower limit, because processors are slow with subnormal numbers
        return sums.sub(sums.transpose(2, 3)).maskedFill(later, 0).clampMin(-40).exp()
                .mul(later.not().to(sums.dtype()));
    }

    /** (I + L)⁻¹, where L is the part of each matrix below its diagonal. */
    private static Tensor inverse(Tensor matrices) {
        if (matrices.device().equals(Device.META)) { return matrices; } // has shapes, but no solver
        Tensor index = Tensors.range(matrices.size(2), matrices.device());
        Tensor identity = index.unsqueeze(0).eq(index.unsqueeze(1)).to(matrices.dtype()).expand(matrices.shape());
        return Tensor.wrap(torch.linalg_solve_triangular(matrices.raw(), identity.raw(), false, true, true));
    }

    /**
     * The results of the loop over chunks, both [n, H, C, V].
     *
     * @param updates u of each token
     * @param read Sᵀq with the state before the chunk
     */
    private record Scanned(Tensor updates, Tensor read) {}

    /**
     * The inputs of the loop over chunks, by level.
     *
     * @param updates u of each token, if the state before the chunk were 0
     * @param erased multiplies that state to give what u lacks; empty without the delta rule
     * @param toEnd the decay from each token to the end of its chunk
     * @param whole the decay over each chunk
     */
    private record Scan(List<Tensor> queries, List<Tensor> keys, List<Tensor> updates, List<Tensor> erased,
            List<Tensor> toEnd, List<Tensor> whole) {
        Scanned run(Chunks chunks, Optional<Tensor> before, Optional<Consumer<Tensor>> after) {
            List<Tensor> previous = chunks.byLevel(chunks.previous());
            List<Tensor> written = new ArrayList<>();
            List<Tensor> read = new ArrayList<>();
            List<Tensor> states = new ArrayList<>();
            for (int level = 0; level < previous.size(); level++) {
                Optional<Tensor> state = level == 0
                        ? before
                        : Optional.of(states.getLast().indexSelect(0, previous.get(level)));
                Tensor update = updates.get(level);
                if (state.isPresent() && !erased.isEmpty()) {
                    update = update.sub(erased.get(level).matmul(state.get()));
                }
                written.add(update);
                read.add(state.isPresent() ? queries.get(level).matmul(state.get()) : Tensors.zerosLike(update));
                if (level + 1 < previous.size() || after.isPresent()) {
                    Tensor added = keys.get(level).transpose(2, 3).matmul(update.mul(toEnd.get(level)));
                    states.add(state.isPresent() ? added.add(state.get().mul(whole.get(level))) : added);
                }
            }
            after.ifPresent(receiver -> receiver.accept(Tensors.cat(states, 0).indexSelect(0, chunks.last())));
            return new Scanned(Tensors.cat(written, 0), Tensors.cat(read, 0));
        }
    }

    /**
     * Processes one token of each sequence.
     *
     * @param states [N, H, K, V] float32, updated in place
     * @return [N, H, V]
     */
    public Tensor step(Inputs inputs, Tensor states) {
        if (inputs.values.dtype() == DType.FLOAT32 && Kernels.of(states.device()).vectorised(states)) {
            return GatedStep.apply(this, inputs, states);
        }
        long rows = states.size(0);
        Tensor keys = byHead(inputs.keys.to(DType.FLOAT32).unsqueeze(2)); // [N, H, 1, K]
        Tensor values = inputs.values.to(DType.FLOAT32).unsqueeze(2);
        states.mulInPlace(inputs.logDecays.exp().to(DType.FLOAT32).view(rows, heads, 1, 1));
        Tensor update = (delta ? values.sub(keys.matmul(states)) : values)
                .mul(inputs.rates.to(DType.FLOAT32).reshape(rows, heads, 1, 1));
        states.addProductInPlace(keys.transpose(2, 3), update, 1);
        return byHead(inputs.queries.to(DType.FLOAT32).unsqueeze(2)).matmul(states).squeeze(2);
    }
}
