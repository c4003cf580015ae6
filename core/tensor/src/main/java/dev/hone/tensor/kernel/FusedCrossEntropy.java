package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.TokenStatistic;

/**
 * Log-probs, entropy and other statistics of logits for one target token per row, and the gradient of the logits. On
 * the CPU, the logits are read twice and overwritten once (the idea of Liger's fused cross-entropy, arXiv 2410.10989).
 * A GPU does the same with two kernels; float64 uses plain ops.
 */
public final class FusedCrossEntropy {
    /** The logit of a token outside the support. Its probability is 0 in every type, and no statistic becomes NaN. */
    private static final double OUTSIDE = -1e30;

    private final Tensor scores;
    private final Tensor targets;
    private final Tensor normaliser;
    private final Readings readings;

    /**
     * The statistics of each row: [R], float32 (float64 for float64 logits), in nats.
     *
     * @param logProbs log π(target)
     * @param meanLogProbs mean of log π over the vocabulary
     * @param entropy entropy of the distribution
     * @param correct 1 if the target is the first of the most probable tokens, otherwise 0
     * @param collisions log Σ π², the log-probability that two samples are the same token
     * @param meanScores mean logit over the vocabulary
     * @param wholeLogProbs log π(target) over the whole vocabulary; only present if the other statistics are computed
     *     {@linkplain #within within a support}, for which means over the vocabulary have no meaning
     */
    public record Readings(Tensor logProbs, Tensor meanLogProbs, Tensor entropy, Tensor correct, Tensor collisions,
            Tensor meanScores, Optional<Tensor> wholeLogProbs) {
        /** Returns the statistics of zero rows. */
        public static Readings none(Tensor empty) {
            return new Readings(empty, empty, empty, empty, empty, empty, Optional.empty());
        }

        /** Returns all components in their order. */
        public List<Tensor> all() {
            return Stream.concat(Stream.of(logProbs, meanLogProbs, entropy, correct, collisions, meanScores),
                    wholeLogProbs.stream()).toList();
        }

        /** Concatenates the statistics of several chunks. */
        public static Readings joined(List<Readings> chunks) {
            return of(IntStream.range(0, chunks.getFirst().all().size())
                    .mapToObj(i -> Tensors.cat(chunks.stream().map(chunk -> chunk.all().get(i)).toList(), 0)).toList());
        }

        /** Creates the statistics from the list that {@link #all} returns. */
        public static Readings of(List<Tensor> parts) {
            return new Readings(parts.get(0), parts.get(1), parts.get(2), parts.get(3), parts.get(4), parts.get(5),
                    parts.stream().skip(6).findFirst());
        }
    }

    /**
     * Defines the tokens of the vocabulary that count in each row of logits. Several threads can call it at the same
     * time.
     */
    @FunctionalInterface
    public interface Support {
        /**
         * Marks the tokens that count in one row.
         *
         * @param row index of the row, from 0
         * @param counts [V], initially false; set to true for each token that counts, including the target
         */
        void mark(long row, boolean[] counts);

        /**
         * The ids of the tokens that count in one row, for devices on which the restriction is built; empty if all count.
         * Sets that hold ids should return them instead of marking a whole vocabulary.
         */
        default Optional<int[]> ids(long row, int vocabulary) {
            boolean[] counts = new boolean[vocabulary];
            mark(row, counts);
            int[] ids = IntStream.range(0, vocabulary).filter(id -> counts[id]).toArray();
            return ids.length == vocabulary ? Optional.empty() : Optional.of(ids);
        }

        /** The support of the rows from {@code first} on. */
        default Support from(long first) {
            return new Support() {
                @Override
                public void mark(long row, boolean[] counts) { Support.this.mark(first + row, counts); }

                @Override
                public Optional<int[]> ids(long row, int vocabulary) {
                    return Support.this.ids(first + row, vocabulary);
                }
            };
        }
    }

    /** The statistics that are always computed, with log Σ exp of each row. */
    public record Statistics(Tensor logProbs, Tensor meanLogProbs, Tensor entropy, Tensor correct, Tensor collisions,
            Tensor meanScores, Tensor normaliser) {}

    /**
     * Computes the statistics.
     *
     * @param scores logits [R, V]; {@link #gradient} overwrites them
     * @param targets [R] int64
     * @param wanted the optional statistics that the caller reads; the others may be NaN
     */
    public FusedCrossEntropy(Tensor scores, Tensor targets, Set<TokenStatistic> wanted) {
        this(scores, targets, wanted, Optional.empty());
    }

    private FusedCrossEntropy(Tensor scores, Tensor targets, Set<TokenStatistic> wanted,
            Optional<Tensor> wholeLogProbs) {
        this.scores = scores;
        this.targets = targets;
        Statistics all = Kernels.of(scores.device()).statistics(scores, targets, wanted);
        this.normaliser = all.normaliser;
        this.readings = new Readings(all.logProbs, all.meanLogProbs, all.entropy, all.correct, all.collisions,
                all.meanScores, wholeLogProbs);
    }

    /**
     * Computes the statistics over the tokens of a support. All other tokens have probability 0 and gradient 0.
     *
     * @param scores logits [R, V]; may be overwritten
     * @param targets [R] int64
     */
    public static FusedCrossEntropy within(Tensor scores, Tensor targets, Support support, Set<TokenStatistic> wanted) {
        Tensor whole = new FusedCrossEntropy(scores, targets, Set.of()).readings().logProbs();
        Tensor restricted = Kernels.of(scores.device()).restricted(scores, support, OUTSIDE);
        return new FusedCrossEntropy(restricted, targets, wanted, Optional.of(whole));
    }

    /** Returns the logits [R, V]; {@link #gradient} may have overwritten them. */
    public Tensor scores() { return scores; }

    Tensor targets() { return targets; }

    Tensor normaliser() { return normaliser; }

    public Readings readings() { return readings; }

    /** Returns the tensors that {@link #gradient} needs. */
    public List<Tensor> owned() { return List.of(scores, targets, normaliser); }

    /** {@link #gradient(Tensor, Tensor, Optional)} for a loss without an entropy term. */
    public Tensor gradient(Tensor byLogProbs, Tensor byMeanLogProbs) {
        return gradient(byLogProbs, byMeanLogProbs, Optional.empty());
    }

    /**
     * Returns the gradient of the logits, [R, V] in their type. It overwrites the logits if that saves memory.
     *
     * <p>The loss is Σ a·log π(target) + b·mean log π + c·H, and its gradient is a·(onehot − p) + b·(1/V − p) −
     * c·p·(log p + H). If c is present, this method reads the entropies of {@link #readings}, which must still be open.
     *
     * @param byLogProbs a, [R]
     * @param byMeanLogProbs b, [R]
     * @param byEntropy c, [R]
     */
    public Tensor gradient(Tensor byLogProbs, Tensor byMeanLogProbs, Optional<Tensor> byEntropy) {
        return Kernels.of(scores.device()).scoresGradient(this, byLogProbs, byMeanLogProbs, byEntropy);
    }
}
