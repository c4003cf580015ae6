package dev.hone.tensor.recurrent;

import static dev.hone.tensor.kernel.Vectors.FLOATS;
import static dev.hone.tensor.kernel.Vectors.LANES;

import module java.base;
import module jdk.incubator.vector;
import dev.hone.tensor.kernel.Vectors.Reader;
import dev.hone.tensor.kernel.Vectors.Writer;

/**
 * One head of a {@link MatrixRecurrence}. Rows of the state belong to keys and lanes to values, so the forward pass
 * needs no sums across lanes.
 */
final class MatrixColumns extends VectorColumns {
    private final boolean delta;
    private final int head;
    private final int heads;
    private final float[] none;
    /** a·S for the current token. */
    private final float[] seen;
    /** Gradient of the state from later tokens. */
    private final float[] owed;
    private final float[] bySeen;
    /** Gradients of r, w, k, b and a per lane, before the sum across lanes. */
    private final float[][] sums;

    MatrixColumns(MatrixRecurrence recurrence, Rows rows, int head) {
        super(rows, head, recurrence.size());
        this.delta = recurrence.delta();
        this.head = head;
        this.heads = rows.width() / recurrence.size();
        this.none = new float[padded];
        this.seen = new float[padded];
        this.bySeen = new float[padded];
        this.owed = new float[states()];
        this.sums = new float[5][count * LANES];
    }

    @Override int states() { return count * padded; }

    @Override void begin(float[] states) {}

    private long place(int sequence, int row) { return (((long) sequence * heads + head) * count + row) * count; }

    @Override void load(Reader from, int sequence, float[] states) {
        for (int i = 0; i < count; i++) { from.row(place(sequence, i), states, i * padded, count); }
    }

    @Override void store(float[] states, Writer to, int sequence) {
        for (int i = 0; i < count; i++) { to.row(place(sequence, i), states, i * padded, count); }
    }

    @Override void storeGradient(Writer to, int sequence) { store(owed, to, sequence); }

    private static FloatVector at(float[] values, int index) { return FloatVector.fromArray(FLOATS, values, index); }

    private void see(float[] states, int from) {
        if (!delta) { return; }
        float[] a = token[4];
        for (int j = 0; j < padded; j += LANES) {
            FloatVector sum = FloatVector.zero(FLOATS);
            for (int i = 0; i < count; i++) { sum = sum.add(at(states, from + i * padded + j).mul(a[i])); }
            sum.intoArray(seen, j);
        }
    }

    @Override void step(float[] states, int from, int to, float[] out) {
        see(states, from);
        float[] early = delta ? none : token[0];
        float[] late = delta ? token[0] : none;
        float[] k = token[2];
        float[] b = delta ? token[5] : none;
        for (int j = 0; j < padded; j += LANES) {
            FloatVector value = at(token[3], j);
            FloatVector read = at(seen, j);
            FloatVector sum = FloatVector.zero(FLOATS);
            for (int i = 0; i < count; i++) {
                FloatVector old = at(states, from + i * padded + j);
                FloatVector next = old.mul(decay[i]).add(value.mul(k[i])).add(read.mul(b[i]));
                next.intoArray(states, to + i * padded + j);
                sum = sum.add(old.mul(early[i])).add(next.mul(late[i]));
            }
            sum.intoArray(out, j);
        }
    }

    @Override void back(float[] states, int from, int to, float[] byOut, float[][] by) {
        see(states, from);
        backState(states, from, delta ? to : from, byOut, by[3]);
        add(sums[0], by[0]);
        add(sums[1], by[1]);
        add(sums[2], by[2]);
        for (int i = 0; i < count; i++) { by[1][i] *= -decay[i] * rate[i]; }
        if (delta) {
            add(sums[3], by[5]);
            backSeen(states, from);
            add(sums[4], by[4]);
        }
    }

    /**
     * Computes the gradients through the state. This is a separate method because the compiler would not inline a
     * larger one, and vectors would then be allocated as objects.
     *
     * @param read the state from which the output was computed
     */
    private void backState(float[] states, int from, int read, float[] byOut, float[] byValue) {
        float[] early = delta ? none : token[0];
        float[] late = delta ? token[0] : none;
        float[] k = token[2];
        float[] v = token[3];
        float[] b = delta ? token[5] : none;
        Arrays.fill(byValue, 0);
        Arrays.fill(bySeen, 0);
        for (int i = 0; i < count; i++) {
            FloatVector byR = FloatVector.zero(FLOATS);
            FloatVector byW = FloatVector.zero(FLOATS);
            FloatVector byK = FloatVector.zero(FLOATS);
            FloatVector byB = FloatVector.zero(FLOATS);
            for (int j = 0; j < padded; j += LANES) {
                int place = i * padded + j;
                FloatVector gradient = at(byOut, j);
                FloatVector byState = at(owed, place).add(gradient.mul(late[i]));
                byR = byR.add(at(states, read + place).mul(gradient));
                byW = byW.add(at(states, from + place).mul(byState));
                byK = byK.add(at(v, j).mul(byState));
                byB = byB.add(at(seen, j).mul(byState));
                at(byValue, j).add(byState.mul(k[i])).intoArray(byValue, j);
                at(bySeen, j).add(byState.mul(b[i])).intoArray(bySeen, j);
                byState.mul(decay[i]).add(gradient.mul(early[i])).intoArray(owed, place);
            }
            byR.intoArray(sums[0], i * LANES);
            byW.intoArray(sums[1], i * LANES);
            byK.intoArray(sums[2], i * LANES);
            byB.intoArray(sums[3], i * LANES);
        }
    }

    private void backSeen(float[] states, int from) {
        float[] a = token[4];
        for (int i = 0; i < count; i++) {
            FloatVector byA = FloatVector.zero(FLOATS);
            for (int j = 0; j < padded; j += LANES) {
                int place = i * padded + j;
                FloatVector gradient = at(bySeen, j);
                byA = byA.add(at(states, from + place).mul(gradient));
                at(owed, place).add(gradient.mul(a[i])).intoArray(owed, place);
            }
            byA.intoArray(sums[4], i * LANES);
        }
    }

    /** Adds the lanes in a fixed order, so that a resumed run gives the same result as an uninterrupted one. */
    private void add(float[] lanes, float[] into) {
        for (int i = 0; i < count; i++) {
            float sum = 0;
            for (int lane = 0; lane < LANES; lane++) { sum += lanes[i * LANES + lane]; }
            into[i] = sum;
        }
    }
}
