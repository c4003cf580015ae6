package dev.hone.tensor.recurrent;

import module java.base;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.Kernels;

/** Computes a {@link Recurrence} with tensor ops on any device, in any type: one token of all sequences at a time. */
record PlainRecurrence(Recurrence recurrence, int[] starts) {
    Kernels.Result apply(Tensor rows, Optional<Tensor> before, Optional<Tensor> after) {
        int sequences = starts.length - 1;
        int longest = IntStream.range(0, sequences).map(this::length).max().orElse(0);
        Tensor states = before.map(Tensor::copy).orElseGet(() -> recurrence.fresh(rows, sequences));
        long[] shape = states.shape();
        List<Piece> pieces = new ArrayList<>();
        List<Kernels.Result> results = new ArrayList<>();
        Tensor out = Tensors.zeros(rows.dtype(), rows.device(), rows.size(1), rows.size(2));
        for (int from = 0; from < longest; from += Recurrence.PIECE) {
            Piece piece = new Piece(from, Math.min(longest, from + Recurrence.PIECE), shape, rows);
            Kernels.Result result = Kernels.Result.of(false, List.of(piece.rows(rows), states),
                    inputs -> piece.run(inputs.get(0), inputs.get(1)));
            out.indexCopyInPlace(0, piece.places, piece.output(result.value()).to(rows.dtype()));
            states = piece.states(result.value());
            pieces.add(piece);
            results.add(result);
        }
        Tensor last = states;
        after.ifPresent(kept -> kept.copyFrom(last));
        return new Kernels.Result(out, gradient -> {
            Tensor by = Tensors.zerosLike(rows);
            Tensor byStates = Tensors.zeros(last.dtype(), last.device(), shape);
            for (int n = pieces.size() - 1; n >= 0; n--) {
                Piece piece = pieces.get(n);
                Tensor pieceGradient = gradient.indexSelect(0, piece.places).to(last.dtype());
                List<Tensor> parts = results.get(n).gradient()
                        .apply(Tensors.cat(List.of(pieceGradient.reshape(-1), byStates.reshape(-1)), 0));
                by.indexCopyInPlace(1, piece.places, parts.get(0));
                byStates = parts.get(1);
            }
            return before.isPresent() ? List.of(by, byStates) : List.of(by);
        });
    }

    private int length(int sequence) { return starts[sequence + 1] - starts[sequence]; }

    /** A range of token positions, for all sequences that are long enough. */
    private final class Piece {
        private final List<int[]> reading = new ArrayList<>();
        private final long[] shape;
        private final long width;
        private final Tensor places;

        Piece(int from, int end, long[] shape, Tensor rows) {
            this.shape = shape;
            this.width = rows.size(2);
            List<Integer> all = new ArrayList<>();
            for (int token = from; token < end; token++) {
                int at = token;
                int[] sequences = IntStream.range(0, starts.length - 1).filter(n -> length(n) > at).toArray();
                reading.add(sequences);
                for (int sequence : sequences) { all.add(starts[sequence] + token); }
            }
            this.places = Tensors.indices(all.stream().mapToInt(Integer::intValue).toArray(), rows.device());
        }

        Tensor rows(Tensor all) { return all.indexSelect(1, places); }

        /** The outputs and the final states, flattened and concatenated. */
        Tensor run(Tensor rows, Tensor before) {
            Tensor states = before;
            List<Tensor> parts = new ArrayList<>();
            long at = 0;
            for (int[] sequences : reading) {
                Tensor stepRows = rows.narrow(1, at, sequences.length);
                at += sequences.length;
                if (sequences.length == shape[0]) {
                    Recurrence.Step step = recurrence.step(stepRows, states);
                    parts.add(step.output().reshape(-1));
                    states = step.states();
                } else {
                    Tensor index = Tensors.indices(sequences, rows.device());
                    Recurrence.Step step = recurrence.step(stepRows, states.indexSelect(0, index));
                    parts.add(step.output().reshape(-1));
                    Tensor all = states;
                    states = Tensor.wrap(all.raw().index_copy(0, index.raw(), step.states().raw()));
                }
            }
            parts.add(states.reshape(-1));
            return Tensors.cat(parts, 0);
        }

        Tensor output(Tensor joined) { return joined.narrow(0, 0, places.count() * width).view(-1, width); }

        Tensor states(Tensor joined) {
            long first = places.count() * width;
            return Scope.tidy(() -> joined.narrow(0, first, joined.count() - first).view(shape).copy());
        }
    }
}
