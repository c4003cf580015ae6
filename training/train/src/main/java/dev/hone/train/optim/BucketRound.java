package dev.hone.train.optim;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;

/**
 * The part of a large bucket that travels at one time. Every owner has a share in it, so all links between the ranks
 * are busy, and no rank needs a copy of the whole bucket.
 *
 * @param pieces sorted by owner
 * @param counts elements of each owner
 */
record BucketRound(List<Piece> pieces, long[] counts) {
    /** Consecutive elements of a parameter. */
    record Piece(Parameter parameter, long start, long count) {
        /** A view of these elements in a contiguous tensor with the parameter's size. */
        Tensor of(Tensor whole) { return whole.view(-1).narrow(0, start, count); }
    }

    /**
     * @param bucket sorted by owner
     * @param share the most elements of one owner in a round
     */
    static List<BucketRound> of(List<Parameter> bucket, ToIntFunction<Parameter> owners, int ranks, long share) {
        List<BucketRound> rounds = new ArrayList<>();
        long[] placed = new long[ranks];
        for (Parameter parameter : bucket) {
            int owner = owners.applyAsInt(parameter);
            for (long start = 0; start < parameter.value().count();) {
                int index = Math.toIntExact(placed[owner] / share);
                if (index == rounds.size()) { rounds.add(new BucketRound(new ArrayList<>(), new long[ranks])); }
                BucketRound round = rounds.get(index);
                long count = Math.min(parameter.value().count() - start, share - round.counts[owner]);
                round.pieces.add(new Piece(parameter, start, count));
                round.counts[owner] += count;
                placed[owner] += count;
                start += count;
            }
        }
        return rounds;
    }

    /** Copies consecutive parts of a flat tensor into views. */
    static void scatter(Tensor flat, List<Tensor> views) {
        long from = 0;
        for (Tensor view : views) {
            view.copyFrom(flat.narrow(0, from, view.count()));
            from += view.count();
        }
    }
}
