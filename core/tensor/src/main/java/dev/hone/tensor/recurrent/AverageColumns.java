package dev.hone.tensor.recurrent;

import static dev.hone.tensor.kernel.Vectors.FLOATS;
import static dev.hone.tensor.kernel.Vectors.LANES;

import module java.base;
import module jdk.incubator.vector;
import dev.hone.tensor.kernel.Vectors;
import dev.hone.tensor.kernel.Vectors.Reader;
import dev.hone.tensor.kernel.Vectors.Writer;

/**
 * A block of columns of an {@link AverageRecurrence}. The state consists of the sums, the weights and the exponents.
 */
final class AverageColumns extends VectorColumns {
    private final int start;
    private final int width;
    /** Gradients of sums and weights from later tokens, scaled by a separate exponent. */
    private final float[] owed;

    AverageColumns(Rows rows, int part) {
        int block = new AverageRecurrence().block(rows.width());
        super(rows, part, block);
        this.start = part * block;
        this.width = rows.width();
        this.owed = new float[states()];
        begin(owed);
    }

    @Override int states() { return 3 * padded; }

    @Override void begin(float[] states) { Arrays.fill(states, 2 * padded, 3 * padded, AverageRecurrence.NONE); }

    private long place(int sequence, int row) { return (sequence * 3L + row) * width + start; }

    @Override void load(Reader from, int sequence, float[] states) {
        for (int row = 0; row < 3; row++) { from.row(place(sequence, row), states, row * padded, count); }
    }

    @Override void store(float[] states, Writer to, int sequence) {
        for (int row = 0; row < 3; row++) { to.row(place(sequence, row), states, row * padded, count); }
    }

    private static FloatVector at(float[] values, int index) { return FloatVector.fromArray(FLOATS, values, index); }

    @Override void step(float[] states, int from, int to, float[] out) {
        for (int j = 0; j < padded; j += LANES) {
            FloatVector sum = at(states, from + j);
            FloatVector weight = at(states, from + padded + j);
            FloatVector most = at(states, from + 2 * padded + j);
            FloatVector k = at(token[2], j);
            FloatVector v = at(token[3], j);
            FloatVector now = k.add(at(token[0], j));
            FloatVector top = Vectors.larger(most, now);
            FloatVector old = Vectors.exp(most.sub(top));
            FloatVector current = Vectors.exp(now.sub(top));
            old.mul(sum).add(current.mul(v)).div(old.mul(weight).add(current)).intoArray(out, j);
            FloatVector kept = most.sub(at(rate, j));
            FloatVector next = Vectors.larger(kept, k);
            old = Vectors.exp(kept.sub(next));
            current = Vectors.exp(k.sub(next));
            old.mul(sum).add(current.mul(v)).intoArray(states, to + j);
            old.mul(weight).add(current).intoArray(states, to + padded + j);
            next.intoArray(states, to + 2 * padded + j);
        }
    }

    @Override void back(float[] states, int from, int to, float[] byOut, float[][] by) {
        for (int j = 0; j < padded; j += LANES) {
            FloatVector sum = at(states, from + j);
            FloatVector weight = at(states, from + padded + j);
            FloatVector most = at(states, from + 2 * padded + j);
            FloatVector k = at(token[2], j);
            FloatVector v = at(token[3], j);
            FloatVector speed = at(rate, j);
            // gradient through the next state; no exponent here is above 0, because the divisor contained each term
            FloatVector bySum = at(owed, j);
            FloatVector byWeight = at(owed, padded + j);
            FloatVector height = at(owed, 2 * padded + j);
            FloatVector added = Vectors.exp(k.add(height));
            FloatVector byK = added.mul(bySum.mul(v).add(byWeight));
            FloatVector byV = added.mul(bySum);
            FloatVector kept = Vectors.exp(most.sub(speed).add(height));
            kept.mul(bySum.mul(sum).add(byWeight.mul(weight))).mul(speed).neg().intoArray(by[1], j);
            // gradient through the output
            FloatVector now = k.add(at(token[0], j));
            FloatVector top = Vectors.larger(most, now);
            FloatVector old = Vectors.exp(most.sub(top));
            FloatVector current = Vectors.exp(now.sub(top));
            FloatVector all = old.mul(weight).add(current);
            FloatVector given = old.mul(sum).add(current.mul(v)).div(all);
            FloatVector share = at(byOut, j).div(all);
            FloatVector byNow = current.mul(share).mul(v.sub(given));
            byNow.intoArray(by[0], j);
            byK.add(byNow).intoArray(by[2], j);
            byV.add(current.mul(share)).intoArray(by[3], j);
            FloatVector before = height.sub(speed);
            FloatVector next = Vectors.larger(before, top.neg());
            FloatVector later = Vectors.exp(before.sub(next));
            FloatVector here = Vectors.exp(top.neg().sub(next)).mul(share);
            later.mul(bySum).add(here).intoArray(owed, j);
            later.mul(byWeight).sub(here.mul(given)).intoArray(owed, padded + j);
            next.intoArray(owed, 2 * padded + j);
        }
    }
}
