package dev.hone.tensor.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import jdk.incubator.vector.FloatVector;
import org.junit.jupiter.api.Test;

class VectorLinesTest {
    /** Lines and the native kernels have their own copies of the formula. */
    @Test
    void theExponentialsOfALineHaveTheBitsOfTheVectorFormula() {
        Random random = new Random(3);
        float[] line = new float[64 * Vectors.LANES];
        for (int i = 0; i < line.length; i++) { line[i] = random.nextFloat(-100, 100); }
        line[0] = Float.NEGATIVE_INFINITY;
        line[1] = Float.NaN;
        line[2] = -87.3f;
        float[] expected = new float[line.length];
        for (int i = 0; i < line.length; i += Vectors.LANES) {
            Vectors.exp(FloatVector.fromArray(Vectors.FLOATS, line, i)).intoArray(expected, i);
        }
        float[] found = new float[line.length];
        VectorLines.expInJava(line, 0, found, 0, line.length, 0, 1);
        assertThat(found).isEqualTo(expected);
        Arrays.fill(found, 0);
        Lines.here().exponentials(line, found, 0, line.length - 3, 0, 1);
        Arrays.fill(expected, line.length - 3, line.length, 0);
        assertThat(found).isEqualTo(expected);
    }
}
