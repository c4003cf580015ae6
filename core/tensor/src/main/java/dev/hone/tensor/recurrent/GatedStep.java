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
 * One token of a {@link GatedRecurrence} with the Vector API. Each column of a state changes independently of the
 * others, so a few columns are read, updated and multiplied by the query while they are in the processor's cache.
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
        int column = 0;
        for (; column + LANES <= width; column += LANES) {
            if (shape.delta()) { erase(first + column, key, head * width + column, decay); }
            write(first + column, key, head * width + column, decay, rates[head]);
        }
        for (; column < width; column++) { one(first + column, key, head * width + column, decay, rates[head]); }
    }

    /** Subtracts from some values what the decayed state holds for the key. */
    private void erase(long first, int key, int value, float decay) {
        long step = (long) shape.valueSize() * Float.BYTES;
        long at = first * Float.BYTES;
        FloatVector held = FloatVector.zero(FLOATS);
        for (int i = 0; i < shape.keySize(); i++, at += step) {
            held = held.add(FloatVector.fromMemorySegment(FLOATS, states, at, ORDER).mul(keys[key + i]));
        }
        FloatVector.fromArray(FLOATS, values, value).sub(held.mul(decay)).intoArray(values, value);
    }

    private void write(long first, int key, int value, float decay, float rate) {
        long step = (long) shape.valueSize() * Float.BYTES;
        long at = first * Float.BYTES;
        FloatVector update = FloatVector.fromArray(FLOATS, values, value).mul(rate);
        FloatVector output = FloatVector.zero(FLOATS);
        for (int i = 0; i < shape.keySize(); i++, at += step) {
            FloatVector next = FloatVector.fromMemorySegment(FLOATS, states, at, ORDER).mul(decay)
                    .add(update.mul(keys[key + i]));
            next.intoMemorySegment(states, at, ORDER);
            output = output.add(next.mul(queries[key + i]));
        }
        output.intoArray(values, value);
    }

    /** A column after the last whole vector. */
    private void one(long first, int key, int value, float decay, float rate) {
        long step = shape.valueSize();
        float held = 0;
        for (int i = 0; shape.delta() && i < shape.keySize(); i++) {
            held += states.getAtIndex(ValueLayout.JAVA_FLOAT, first + i * step) * keys[key + i];
        }
        float update = (values[value] - held * decay) * rate;
        float output = 0;
        for (int i = 0; i < shape.keySize(); i++) {
            float next = states.getAtIndex(ValueLayout.JAVA_FLOAT, first + i * step) * decay + update * keys[key + i];
            states.setAtIndex(ValueLayout.JAVA_FLOAT, first + i * step, next);
            output += next * queries[key + i];
        }
        values[value] = output;
    }
}
