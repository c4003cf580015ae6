package dev.hone.tensor.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.natives.NativeKernels;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Compares the native attention with plain ops in float64, on random shapes, trees of sequences, and encoders. */
class NativeAttentionTest {
    private static final Attention.Call CALL = new Attention.Call(0, 0, Optional.empty(), true);
    private static final AttentionShape SHAPE = new AttentionShape(6, 2, 24, List.of(0));

    @BeforeAll
    static void requireKernels() { assumeTrue(NativeKernels.isLoaded(), NativeKernels.choice().text()); }

    private static Tensor random(long seed, long rows, long columns) {
        return RandomKey.of(seed).normal(1, DType.FLOAT32, Device.CPU, rows, columns);
    }

    private static Attention.Plan drawnPlan(long seed, DType dtype) {
        SplittableRandom random = new SplittableRandom(seed);
        int keyHeads = random.nextInt(1, 4);
        int size = random.nextInt(2, 72);
        AttentionShape shape = new AttentionShape(keyHeads * random.nextInt(1, seed % 5 == 0 ? 20 : 4), keyHeads, size,
                List.of(random.nextBoolean() ? 0 : random.nextInt(1, 30)), random.nextBoolean(),
                AttentionShape.Scores.of(size));
        boolean causal = seed % 3 != 2;
        int[] parents = new int[random.nextInt(1, 7)];
        int[] shared = new int[parents.length];
        int[] starts = new int[parents.length + 1];
        for (int n = 0; n < parents.length; n++) {
            int parent = causal ? random.nextInt(-1, n) : -1;
            parents[n] = parent;
            shared[n] = parent < 0 ? 0 : shared[parent] + 1 + random.nextInt(starts[parent + 1] - starts[parent]);
            starts[n + 1] = starts[n] + random.nextInt(1, 40);
        }
        Tensor cosines = random(seed, starts[parents.length], 1 + random.nextInt(size / 2)).clamp(-1, 1);
        Rotation rotation = new Rotation(cosines.to(dtype), cosines.square().neg().add(1).sqrt().to(dtype),
                random.nextBoolean());
        return new Attention.Plan(shape, dtype, starts, parents, shared, 0, causal, 0,
                seed % 4 == 3 ? Optional.empty() : Optional.of(rotation), Optional.empty());
    }

    /** Each sequence continues the previous one. */
    private static Attention.Plan chain(int... starts) {
        return new Attention.Plan(SHAPE, DType.FLOAT32, starts, IntStream.range(-1, starts.length - 2).toArray(),
                Arrays.copyOf(starts, starts.length - 1), 0, true, 0, Optional.empty(), Optional.empty());
    }

    /** The output and the gradient. */
    private static List<Tensor> results(Attention attention, Attention.Plan plan) {
        Kernels.Result result = attention.attend(random(1, plan.tokens(), plan.shape().width()).to(plan.dtype()), CALL);
        return List.of(result.value(),
                result.gradient().apply(random(2, plan.tokens(), result.value().size(1)).to(plan.dtype())).getFirst());
    }

    @Test
    void outputsAndGradientsAreThoseOfThePlainOps() {
        for (int seed = 0; seed < Integer.getInteger("hone.shapes", 40); seed++) {
            try (Scope scope = Scope.open()) {
                Attention.Plan plan = drawnPlan(seed, DType.FLOAT32);
                Attention.Plan exact = drawnPlan(seed, DType.FLOAT64);
                List<Tensor> expected = results(new ReferenceKernels(Device.CPU).attention(exact), exact);
                assertThat(NativeAttention.supports(plan)).isTrue();
                for (Attention attention : plan.causal()
                        ? List.of(new NativeAttention(plan), new CpuAttention(plan))
                        : List.of(new NativeAttention(plan))) {
                    List<Tensor> found = results(attention, plan);
                    for (int i = 0; i < 2; i++) {
                        Tensor error = found.get(i).to(DType.FLOAT64).sub(expected.get(i)).abs();
                        assertThat(error.div(expected.get(i).abs().add(1)).max().item())
                                .as("result %d of %s with seed %d", i, attention.getClass(), seed).isLessThan(2e-5);
                    }
                }
            }
        }
    }

    @Test
    void narrowRowsGetTheRoundedResultsOfFloat32() {
        for (int seed = 0; seed < 8; seed++) {
            try (Scope scope = Scope.open()) {
                Attention.Plan plan = drawnPlan(seed, DType.BFLOAT16);
                Attention attention = Kernels.of(Device.CPU).attention(plan);
                assertThat(attention).isInstanceOf(NativeAttention.class);
                List<Tensor> found = results(attention, plan);
                UnaryOperator<Tensor> rounded = rows -> rows.to(DType.BFLOAT16).to(DType.FLOAT32);
                Kernels.Result wide = attention.attend(rounded.apply(random(1, plan.tokens(), plan.shape().width())),
                        CALL);
                List<Tensor> expected = List.of(wide.value(), wide.gradient()
                        .apply(rounded.apply(random(2, plan.tokens(), wide.value().size(1)))).getFirst());
                for (int i = 0; i < 2; i++) {
                    assertThat(found.get(i).dtype()).isEqualTo(DType.BFLOAT16);
                    assertThat(found.get(i).to(DType.FLOAT32).toFloats())
                            .isEqualTo(rounded.apply(expected.get(i)).toFloats());
                }
            }
        }
    }

    @Test
    void threadsChangeNoBitAndSharingChangesNoOutput() {
        int threads = Engine.threads();
        try (Scope scope = Scope.open()) {
            Attention.Plan parts = chain(0, 13, 14, 50);
            Engine.threads(1);
            Tensor whole = results(new NativeAttention(chain(0, 50)), parts).getFirst();
            Tensor gradient = results(new NativeAttention(parts), parts).getLast();
            Engine.threads(2);
            List<Tensor> found = results(new NativeAttention(parts), parts);
            assertThat(found.getFirst().toFloats()).isEqualTo(whole.toFloats());
            assertThat(found.getLast().toFloats()).isEqualTo(gradient.toFloats());
        } finally {
            Engine.threads(threads);
        }
    }

    @Test
    void largeScoresStayFiniteAndANanIsNotHidden() {
        try (Scope scope = Scope.open()) {
            Attention attention = new NativeAttention(chain(0, 20));
            Tensor qkv = random(1, 20, SHAPE.width());
            assertThat(attention.attend(qkv.mul(1000), CALL).value().sum().item()).isFinite();
            Tensor key = qkv.narrow(0, 3, 1).narrow(1, SHAPE.keys().first(), 1);
            key.copyFrom(key.mul(Double.NaN));
            assertThat(attention.attend(qkv, CALL).value().select(0, 19).sum().item()).isNaN();
        }
    }

    @Test
    void longSequencesUseLibtorchAndWrongRowsAreRefused() {
        Kernels kernels = Kernels.of(Device.CPU);
        assertThat(kernels.attention(chain(0, 9, NativeAttention.MOST_KEYS))).isInstanceOf(NativeAttention.class);
        assertThat(kernels.attention(chain(0, 9, NativeAttention.MOST_KEYS + 1))).isInstanceOf(CpuAttention.class);
        try (Scope scope = Scope.open()) {
            for (Tensor qkv : List.of(random(1, 8, SHAPE.width()), random(1, 9, 16))) {
                assertThatThrownBy(() -> kernels.attention(chain(0, 9)).attend(qkv, CALL))
                        .isInstanceOf(IllegalArgumentException.class);
            }
        }
    }
}
