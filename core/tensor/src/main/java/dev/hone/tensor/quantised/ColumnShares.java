package dev.hone.tensor.quantised;

import module java.base;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.natives.MatrixKernels;

/** Splits the columns of a product's result among threads. */
final class ColumnShares {
    private ColumnShares() {}

    /** A range of the columns that one matrix of a weight gives. */
    record Share(int part, long from, long end) {}

    /**
     * Threads take one share after the other. The first shares are large, so that memory is read sequentially. The last
     * ones are small, so that all threads finish at the same time.
     *
     * @param widths the columns of each part
     * @param most the maximum columns of a share
     */
    static List<Share> of(long[] widths, long most, int threads) {
        long left = 0;
        for (long width : widths) { left += width; }
        long pieces = ParallelFor.isInBriefPass() ? threads : 2L * threads; // each share begins with cache misses
        List<Share> shares = new ArrayList<>();
        for (int part = 0; part < widths.length; part++) {
            for (long from = 0, end; from < widths[part]; left -= end - from, from = end) {
                long wanted = Math.clamp(threads == 1 ? left : left / pieces, 1, most);
                end = Math.min(widths[part], from + Math.ceilDiv(wanted, MatrixKernels.WIDTH) * MatrixKernels.WIDTH);
                shares.add(new Share(part, from, end));
            }
        }
        return shares;
    }

    /** Runs the shares of a product on the threads that suit its number of rows. */
    static void each(long rows, long[] widths, long most, Consumer<Share> work) {
        List<Share> shares = of(widths, most, ParallelFor.threads());
        ParallelFor.forRows(rows, shares.size(), index -> work.accept(shares.get(index)));
    }
}
