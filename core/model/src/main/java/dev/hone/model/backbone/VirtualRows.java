package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Packed;

/**
 * Packed rows with learned rows before every sequence. A branch shares the learned rows of its parent.
 *
 * @param rows all T' rows, with positions that count from the first learned row
 * @param sources [T'] int64, the index of each row among the T given rows, or at least T for a learned row
 * @param given [T] int64, the indices of the given rows
 * @param learned [N·n] int64, the indices of the learned rows
 * @param numbers [N·n] int64, the index of each learned row within its sequence, from 0 to n-1
 */
public record VirtualRows(TokenBatch rows, Tensor sources, Tensor given, Tensor learned, Tensor numbers) {
    /** Puts {@code count} learned rows before every sequence, except for padding. */
    static VirtualRows of(TokenBatch given, int count, int vocabulary) {
        Packed packed = given.packed();
        int[] starts = new int[packed.sequences() + 1];
        int[] shared = packed.shared().clone();
        IntStream.Builder sources = IntStream.builder();
        for (int n = 0; n < packed.sequences(); n++) {
            int front = n < given.given() && !packed.isBranch(n) ? count : 0;
            IntStream.range(0, front).forEach(number -> sources.add(packed.tokens() + number));
            IntStream.range(packed.starts()[n], packed.starts()[n + 1]).forEach(sources::add);
            starts[n + 1] = starts[n] + front + packed.starts()[n + 1] - packed.starts()[n];
            shared[n] += packed.isBranch(n) ? count : 0;
        }
        int[] all = sources.build().toArray();
        int[] ids = IntStream.of(all).map(row -> row < packed.tokens() ? packed.ids()[row] : 0).toArray();
        Packed wide = new Packed(ids, starts, new float[ids.length], packed.parents(), shared);
        return place(TokenBatch.widened(wide, given.tiles(), given, vocabulary), all, packed.tokens());
    }

    private static VirtualRows place(TokenBatch rows, int[] sources, int tokens) {
        Device device = rows.ids().device();
        int[] places = IntStream.range(0, sources.length).filter(row -> sources[row] < tokens).toArray();
        int[] learned = IntStream.range(0, sources.length).filter(row -> sources[row] >= tokens).toArray();
        int[] numbers = IntStream.of(learned).map(row -> sources[row] - tokens).toArray();
        int[] padded = Arrays.copyOf(sources, rows.tokens());
        return new VirtualRows(rows, TokenBatch.index(padded, device), TokenBatch.index(places, device),
                TokenBatch.index(learned, device), TokenBatch.index(numbers, device));
    }

    /** Selects the given rows, [T', D] → [T, D]. */
    Tensor givenRows(Tape tape, Tensor hidden) { return Ops.rows(tape, hidden, given); }
}
