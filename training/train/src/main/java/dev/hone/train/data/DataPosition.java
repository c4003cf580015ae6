package dev.hone.train.data;

/**
 * The place in the data at which a step begins. It is counted in rows, so it holds for any size of the later steps.
 *
 * @param step counted from 0
 * @param epoch completed passes over the data
 * @param row rows of the current epoch that earlier steps have read
 */
public record DataPosition(long step, long epoch, int row) {
    public static final DataPosition START = new DataPosition(0, 0, 0);
}
