package dev.hone.tensor.recurrent;

import static dev.hone.tensor.kernel.Vectors.FLOATS;
import static dev.hone.tensor.kernel.Vectors.LANES;
import static dev.hone.tensor.kernel.Vectors.ORDER;

import module java.base;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import jdk.incubator.vector.FloatVector;

/**
 * One token of a {@link GatedRecurrence} with the Vector API. The states of a batch exceed the processor's cache, so
 * each is read in storage order. The second pass of the delta rule finds it in the cache.
 */
record GatedStep(GatedRecurrence shape, MemorySegment states, float[] queries, float[] keys, float[] values,
        float[] logDecays, float[] rates) {
    static Tensor apply(GatedRecurrence shape, GatedRecurrence.Inputs inputs, Tensor states) {
        GatedStep step = new GatedStep(shape, states.memory(), inputs.queries().toFloats(), inputs.keys().toFloats(),
                inputs.values().toFloats(), inputs.logDecays().toFloats(), inputs.rates().toFloats());
        ParallelFor.brief(step.rates.length, step::head);
        return Tensors.of(step.values, states.size(0), shape.heads(), shape.valueSize());
    }

    /** Replaces the values of a head with its output. Heads are counted through all sequences. */
    private void head(int head) {
        int width = shape.valueSize();
        int key = head / (shape.heads() / shape.keyHeads()) * shape.keySize();
        long first = (long) head * shape.keySize() * width;
        float decay = (float) StrictMath.exp(logDecays[head]);
        float[] update = new float[width];
        if (shape.delta()) { read(first, key, update); }
        for (int column = 0; column < width; column++) {
            update[column] = (values[head * width + column] - update[column] * decay) * rates[head];
        }
        float[] output = new float[width];
        write(first, key, decay, update, output);
        System.arraycopy(output, 0, values, head * width, width);
    }

    /** Adds Sᵀk to {@code held}. */
    private void read(long first, int key, float[] held) {
        int whole = FLOATS.loopBound(held.length);
        for (int row = 0; row < shape.keySize(); row++) {
            long start = first + (long) row * held.length;
            float weight = keys[key + row];
            for (int column = 0; column < whole; column += LANES) {
                FloatVector.fromMemorySegment(FLOATS, states, (start + column) * Float.BYTES, ORDER).mul(weight)
                        .add(FloatVector.fromArray(FLOATS, held, column)).intoArray(held, column);
            }
            for (int column = whole; column < held.length; column++) {
                held[column] += states.getAtIndex(ValueLayout.JAVA_FLOAT, start + column) * weight;
            }
        }
    }

    /** Sets S to α·S + k·uᵀ, and adds the new Sᵀq to {@code output}. */
    private void write(long first, int key, float decay, float[] update, float[] output) {
        int whole = FLOATS.loopBound(output.length);
        for (int row = 0; row < shape.keySize(); row++) {
            long start = first + (long) row * output.length;
            float weight = keys[key + row];
            float query = queries[key + row];
            for (int column = 0; column < whole; column += LANES) {
                long at = (start + column) * Float.BYTES;
                FloatVector next = FloatVector.fromMemorySegment(FLOATS, states, at, ORDER).mul(decay)
                        .add(FloatVector.fromArray(FLOATS, update, column).mul(weight));
                next.intoMemorySegment(states, at, ORDER);
                next.mul(query).add(FloatVector.fromArray(FLOATS, output, column)).intoArray(output, column);
            }
            for (int column = whole; column < output.length; column++) {
                float next = states.getAtIndex(ValueLayout.JAVA_FLOAT, start + column) * decay
                        + update[column] * weight;
                states.setAtIndex(ValueLayout.JAVA_FLOAT, start + column, next);
                output[column] += next * query;
            }
        }
    }
}
