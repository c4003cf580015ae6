package dev.hone.train.data;

/**
 * The division of epochs into steps.
 *
 * @param rows of an epoch
 * @param leastRows fewer remaining rows join the step before them
 */
public record EpochSteps(int rows, int rowsPerStep, int leastRows) {
    public long perEpoch() { return from(0); }

    /** The steps from a row to the end of its epoch. */
    private long from(int row) {
        int left = rows - row;
        return Math.max(1, left / rowsPerStep + (left % rowsPerStep >= leastRows ? 1 : 0));
    }

    /** The position of a step in a run that continues from {@code start}. */
    public DataPosition position(DataPosition start, long step) {
        long later = step - start.step();
        long beyond = later - from(start.row());
        return beyond < 0
                ? new DataPosition(step, start.epoch(), Math.toIntExact(start.row() + later * rowsPerStep))
                : new DataPosition(step, start.epoch() + 1 + beyond / perEpoch(),
                        Math.toIntExact(beyond % perEpoch() * rowsPerStep));
    }

    /** The row after the last one of the step that begins at a row. */
    int end(int row) { return from(row) == 1 ? rows : row + rowsPerStep; }

    /** The steps that a run has taken to a position, minus those that steps of this size would take. */
    public long surplus(DataPosition start) {
        return start.step() + from(start.row()) - (start.epoch() + 1) * perEpoch();
    }

    /** A position after some rows of an epoch; the start of the next epoch if too few remain for a step. */
    public DataPosition after(long step, long epoch, long read) {
        return rows - read < leastRows
                ? new DataPosition(step, epoch + 1, 0)
                : new DataPosition(step, epoch, Math.toIntExact(read));
    }
}
