package dev.hone.model.backbone;

import module java.base;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.kernel.AttentionShape;

/**
 * Splits the tokens of rows across several ranks, as in DeepSpeed-Ulysses (arXiv 2309.14509). Each rank runs some of
 * the tokens through the layers. Attention needs all tokens but computes each head independently, so for attention each
 * rank receives all tokens of some heads.
 *
 * @param ranks the ranks that share the tokens
 * @param tokens T, of all rows
 */
record ContextParallel(Collective ranks, int tokens) {
    private long tokens(int rank) { return first(rank + 1) - first(rank); }

    private long first(int rank) { return (long) tokens * rank / ranks.size(); }

    private boolean alone() { return ranks.size() == 1; }

    /** This rank's tokens, [T, D] → [local T, D]. */
    Tensor local(Tape tape, Tensor all) {
        if (alone()) { return all; }
        long from = first(ranks.rank());
        long count = tokens(ranks.rank());
        return tape.record(all.narrow(0, from, count).copy(), all, gradient -> {
            Tensor whole = Tensors.zerosLike(all);
            whole.narrow(0, from, count).copyFrom(gradient);
            tape.addGradient(all, whole);
        });
    }

    /** Gathers all tokens on each rank, [local T, D] → [T, D]. Backward sums the partial gradients of all ranks. */
    Tensor all(Tape tape, Tensor local) {
        if (alone()) { return local; }
        long width = local.size(1);
        long[] counts = IntStream.range(0, ranks.size()).mapToLong(rank -> tokens(rank) * width).toArray();
        Tensor all = Tensors.empty(local.dtype(), local.device(), tokens, width);
        ranks.allGather(local.reshape(-1), all.reshape(-1), counts);
        return tape.record(all, local, gradient -> {
            Tensor sum = Tensors.zerosLike(local);
            ranks.beginReduceScatter(gradient.contiguous().reshape(-1), sum.reshape(-1), counts).await();
            tape.addGradient(local, sum);
        });
    }

    /** The attention shape of this rank's heads. */
    AttentionShape heads(AttentionShape all) {
        return alone() ? all : all.heads(firstKeyHead(all, ranks.rank()), keyHeads(all, ranks.rank()));
    }

    private int firstKeyHead(AttentionShape all, int rank) { return all.keyHeads() * rank / ranks.size(); }

    private int keyHeads(AttentionShape all, int rank) { return firstKeyHead(all, rank + 1) - firstKeyHead(all, rank); }

    /** @param local attention of this rank's heads over all tokens */
    Attending attending(Attending local, AttentionShape shape) {
        if (alone()) { return local; }
        int queries = shape.group() * shape.size();
        List<Integer> blocks = new ArrayList<>(shape.interleaved()
                ? List.of(queries + 2 * shape.size())
                : List.of(queries, shape.size(), shape.size()));
        if (shape.scores().sinks()) { blocks.add(shape.group()); }
        Exchange projected = new Exchange(blocks, shape);
        Exchange attended = new Exchange(List.of(queries), shape);
        return (tape, qkv, layer) -> {
            Tensor heads = tape.record(projected.toHeads(qkv), qkv,
                    gradient -> tape.addGradient(qkv, projected.toTokens(gradient)));
            Tensor result = local.attend(tape, heads, layer);
            tape.free(heads);
            return tape.record(attended.toTokens(result), result,
                    gradient -> tape.addGradient(result, attended.toHeads(gradient)));
        };
    }

    /**
     * Converts between some tokens of all heads and all tokens of some heads. {@code blocks} describes the layout of a
     * row: the number of columns per key head in each consecutive block.
     */
    private final class Exchange {
        private final List<Integer> blocks;
        private final AttentionShape shape;

        Exchange(List<Integer> blocks, AttentionShape shape) {
            this.blocks = blocks;
            this.shape = shape;
        }

        /** The number of columns of a rank's heads. */
        private long width(int rank) {
            return (long) keyHeads(shape, rank) * blocks.stream().mapToInt(columns -> columns).sum();
        }

        private long[] counts(IntToLongFunction of) { return IntStream.range(0, ranks.size()).mapToLong(of).toArray(); }

        /** The columns of a rank's heads in rows with all heads, one tensor per block. */
        private List<Tensor> columns(Tensor rows, int rank) {
            List<Tensor> columns = new ArrayList<>();
            long from = 0;
            for (long each : blocks) {
                columns.add(rows.narrow(1, from + firstKeyHead(shape, rank) * each, keyHeads(shape, rank) * each));
                from += shape.keyHeads() * each;
            }
            return columns;
        }

        /** [local T, all heads] → [T, local heads]. */
        Tensor toHeads(Tensor rows) {
            return Scope.tidy(() -> {
                long localTokens = tokens(ranks.rank());
                Tensor given = Tensors.cat(IntStream.range(0, ranks.size())
                        .mapToObj(rank -> Tensors.cat(columns(rows, rank), 1).reshape(-1)).toList(), 0);
                Tensor heads = Tensors.empty(rows.dtype(), rows.device(), tokens, width(ranks.rank()));
                ranks.allToAll(given, counts(rank -> localTokens * width(rank)), heads.reshape(-1),
                        counts(rank -> tokens(rank) * width(ranks.rank())));
                return heads;
            });
        }

        /** [T, local heads] → [local T, all heads]. */
        Tensor toTokens(Tensor heads) {
            return Scope.tidy(() -> {
                long localTokens = tokens(ranks.rank());
                long[] counts = counts(rank -> localTokens * width(rank));
                Tensor got = Tensors.empty(heads.dtype(), heads.device(), LongStream.of(counts).sum());
                ranks.allToAll(heads.contiguous().reshape(-1), counts(rank -> tokens(rank) * width(ranks.rank())), got,
                        counts);
                Tensor rows = Tensors.empty(heads.dtype(), heads.device(), localTokens, got.count() / localTokens);
                long from = 0;
                for (int rank = 0; rank < ranks.size(); rank++) {
                    Tensor part = got.narrow(0, from, counts[rank]).reshape(localTokens, width(rank));
                    long column = 0;
                    for (Tensor columns : columns(rows, rank)) {
                        columns.copyFrom(part.narrow(1, column, columns.size(1)));
                        column += columns.size(1);
                    }
                    from += counts[rank];
                }
                return rows;
            });
        }
    }
}
