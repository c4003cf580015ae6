package dev.hone.tensor.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.natives.NativeKernels;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Attention by the kernels of this device beside the plain ops, and these beside the definition. */
@Tag("slow")
class AttentionTest {
    private static final Kernels HERE = Kernels.of(Device.CPU);
    private static final Kernels PLAIN = new ReferenceKernels(Device.CPU);

    private static Tensor random(long seed, DType dtype, long... shape) {
        return RandomKey.of(seed).normal(1, DType.FLOAT32, Device.CPU, shape).to(dtype);
    }

    /** Of all columns of a head, and of half of them where heads are interleaved. */
    private static Rotation rotation(int rows, AttentionShape shape, DType dtype) {
        Tensor angles = random(9, DType.FLOAT64, rows, shape.size() / (shape.interleaved() ? 4 : 2));
        Tensor cosines = angles.clamp(-1, 1);
        return new Rotation(cosines.to(dtype), cosines.square().neg().add(1).sqrt().to(dtype), false);
    }

    private static void near(Tensor found, Tensor expected, double tolerance) {
        Tensor wide = expected.to(DType.FLOAT64);
        assertThat(found.shape()).isEqualTo(expected.shape());
        assertThat(found.to(DType.FLOAT64).sub(wide).abs().div(wide.abs().add(1)).max().item()).isLessThan(tolerance);
    }

    /** Sequences of several lengths, two of which continue the first. */
    private static Attention.Plan plan(AttentionShape shape, DType dtype, int learned,
            Optional<Attention.Slots> slots) {
        int[] starts = {0, 70, 71, 103, 420, 425, 490};
        return new Attention.Plan(shape, dtype, starts, new int[]{-1, -1, -1, -1, 0, 0}, new int[]{0, 0, 0, 0, 33, 70},
                learned, true, 0, Optional.of(rotation(490, shape, dtype)), slots);
    }

    @ParameterizedTest
    @CsvSource({"FLOAT32, 4, 2, 16, false, 0, 0, 2e-5", "FLOAT32, 3, 3, 8, false, 0, 5, 2e-5",
            "FLOAT32, 4, 1, 16, false, 50, 3, 2e-5", "FLOAT32, 2, 2, 16, false, 300, 0, 2e-5",
            "FLOAT32, 3, 3, 12, true, 0, 5, 2e-5", "FLOAT32, 4, 2, 48, true, 50, 0, 2e-5",
            "BFLOAT16, 4, 2, 32, false, 0, 0, 0.05", "BFLOAT16, 2, 1, 16, false, 40, 7, 0.05",
            "BFLOAT16, 2, 2, 32, true, 0, 0, 0.05"})
    void rowsAndGradientsAreThoseOfThePlainOps(DType dtype, int heads, int keyHeads, int size, boolean interleaved,
            int window, int learned, double tolerance) {
        AttentionShape shape = new AttentionShape(heads, keyHeads, size, List.of(window), interleaved,
                AttentionShape.Scores.of(size));
        try (Scope scope = Scope.open()) {
            Tensor qkv = random(1, dtype, 490, shape.width());
            Tensor by = random(2, dtype, 490, (long) heads * size);
            Optional<KeysValues> prefix = learned == 0
                    ? Optional.empty()
                    : Optional.of(new KeysValues(random(3, dtype, keyHeads, learned, size),
                            random(4, dtype, keyHeads, learned, size)));
            Attention.Call call = new Attention.Call(0, 7, prefix, true);
            Attention.Plan exact = plan(shape, DType.FLOAT64, learned, Optional.empty());
            Kernels.Result expected = PLAIN.attention(exact).attend(qkv.to(DType.FLOAT64), new Attention.Call(0, 7,
                    prefix.map(prefixKeys -> prefixKeys.each(values -> values.to(DType.FLOAT64))), true));
            Kernels.Result found = HERE.attention(plan(shape, dtype, learned, Optional.empty())).attend(qkv, call);
            near(found.value(), expected.value(), tolerance);
            List<Tensor> gradients = found.gradient().apply(by);
            List<Tensor> exactly = expected.gradient().apply(by.to(DType.FLOAT64));
            assertThat(gradients).hasSameSizeAs(exactly).hasSize(learned == 0 ? 1 : 3);
            for (int i = 0; i < gradients.size(); i++) { near(gradients.get(i), exactly.get(i), 5 * tolerance); }
        }
    }

    /** One head, one token at a time, as the definition has it. */
    @ParameterizedTest
    @CsvSource({"0, true", "3, true", "0, false"})
    void thePlainOpsAreTheDefinition(int window, boolean causal) {
        AttentionShape shape = new AttentionShape(1, 1, 4, List.of(window));
        int[] starts = {0, 9, 14};
        int[] shared = {0, causal ? 6 : 0};
        try (Scope scope = Scope.open()) {
            Tensor qkv = random(5, DType.FLOAT64, 14, 12);
            Attention.Plan plan = new Attention.Plan(shape, DType.FLOAT64, starts, new int[]{-1, causal ? 0 : -1},
                    shared,
                    0, causal, 0, Optional.empty(), Optional.empty());
            Tensor found = PLAIN.attention(plan).attend(qkv, new Attention.Call(0, 0, Optional.empty(), false)).value();
            for (int row = 0; row < 14; row++) {
                int queryRow = row;
                int sequence = row < 9 ? 0 : 1;
                int[] all = IntStream.concat(IntStream.range(0, shared[sequence]),
                        IntStream.range(starts[sequence], causal ? queryRow + 1 : starts[sequence + 1])).toArray();
                int[] seen = window == 0 ? all : Arrays.copyOfRange(all, Math.max(0, all.length - window), all.length);
                Tensor keys = qkv.indexSelect(0, Tensors.indices(seen));
                Tensor weights = keys.narrow(1, 4, 4).matmul(qkv.narrow(0, row, 1).narrow(1, 0, 4).t()).mul(0.5)
                        .softmax(0);
                near(found.narrow(0, row, 1), weights.t().matmul(keys.narrow(1, 8, 4)), 1e-12);
            }
        }
    }

    @Test
    void interleavedColumnsAreTheSameHeads() {
        int[] heads = {0, 1, 4, 6, 2, 3, 5, 7}; // of 4 queries, 2 keys and 2 values
        try (Scope scope = Scope.open()) {
            Tensor qkv = random(5, DType.FLOAT32, 490, 8, 16);
            Tensor interleaved = qkv.indexSelect(1, Tensors.indices(heads));
            Attention.Call call = new Attention.Call(0, 0, Optional.empty(), false);
            for (Kernels kernels : List.of(HERE, PLAIN)) {
                AttentionShape shape = new AttentionShape(4, 2, 16, List.of(0));
                Attention.Plan plan = plan(shape, DType.FLOAT32, 0, Optional.empty());
                Attention.Plan other = new Attention.Plan(
                        new AttentionShape(4, 2, 16, List.of(0), true, AttentionShape.Scores.of(16)), plan.dtype(),
                        plan.starts(), plan.parents(), plan.shared(), 0, true, 0, plan.rotation(), Optional.empty());
                assertThat(kernels.attention(other).attend(interleaved.view(490, -1), call).value().toFloats())
                        .containsExactly(kernels.attention(plan).attend(qkv.view(490, -1), call).value().toFloats());
            }
        }
    }

    private static KvCache filled(Kernels kernels, AttentionShape shape, DType dtype, int[] lengths) {
        KvCache cache = kernels.cache(shape, lengths.length + 2, 200, 0, dtype);
        int[] starts = new int[lengths.length + 1];
        Arrays.setAll(starts, n -> Arrays.stream(lengths, 0, n).sum());
        int rows = starts[lengths.length];
        int[] nobody = new int[lengths.length];
        Arrays.fill(nobody, -1);
        int first = cache.beginPrefill(lengths);
        Attention attention = kernels
                .attention(new Attention.Plan(shape, dtype, starts, nobody, new int[lengths.length],
                        0, true, 0, Optional.of(rotation(rows, shape, dtype)),
                        Optional.of(new Attention.Slots(cache, first, lengths.length))));
        for (int layer = 0; layer < shape.windows().size(); layer++) {
            attention.attend(random(20 + layer, dtype, rows, shape.width()),
                    new Attention.Call(layer, 0, Optional.empty(), false));
        }
        cache.advance();
        return cache;
    }

    @ParameterizedTest
    @CsvSource({"FLOAT32, 4, 2, 16, false, 1e-5", "FLOAT32, 3, 3, 64, false, 1e-5", "FLOAT32, 4, 1, 32, false, 1e-5",
            "FLOAT32, 3, 3, 64, true, 1e-5", "FLOAT32, 4, 2, 16, true, 1e-5", "BFLOAT16, 2, 1, 32, false, 0.05",
            "BFLOAT16, 2, 2, 64, false, 0.05", "BFLOAT16, 6, 2, 32, false, 0.05", "BFLOAT16, 2, 2, 64, true, 0.05",
            "FLOAT32, 2, 1, 6, false, 1e-5"})
    void aStepIsThatOfThePlainOps(DType dtype, int heads, int keyHeads, int size, boolean interleaved,
            double tolerance) {
        AttentionShape shape = new AttentionShape(heads, keyHeads, size, List.of(70, 0), interleaved,
                AttentionShape.Scores.of(size));
        int[] lengths = {1, 63, 64, 65, 130};
        try (Scope scope = Scope.open();
                KvCache one = filled(HERE, shape, dtype, lengths);
                KvCache other = filled(PLAIN, shape, dtype, lengths)) {
            int batch = one.batch();
            assertThat(batch).isGreaterThan(lengths.length);
            Tensor qkv = random(6, dtype, batch, shape.width());
            Optional<Rotation> rotation = Optional.of(rotation(batch, shape, dtype));
            DecodeAttention found = HERE.decodeAttention(one, 0, batch, rotation,
                    Tensors.indices(one.newest(), one.device()));
            DecodeAttention expected = PLAIN.decodeAttention(other, 0, batch, rotation,
                    Tensors.indices(other.newest(), other.device()));
            for (int layer = 0; layer < 2; layer++) {
                near(found.attend(qkv, layer).narrow(0, 0, 5), expected.attend(qkv, layer).narrow(0, 0, 5), tolerance);
                for (int slot = 0; slot < lengths.length; slot++) {
                    KeysValues kept = other.seen(layer, slot, lengths[slot] + 1);
                    near(one.seen(layer, slot, lengths[slot] + 1).keys(), kept.keys(), tolerance);
                    near(one.seen(layer, slot, lengths[slot] + 1).values(), kept.values(), 1e-9);
                }
            }
        }
    }

    @Test
    void whatARowGetsDoesNotDependOnTheRowsBesideIt() {
        assumeTrue(NativeKernels.isLoaded(), NativeKernels.choice().text());
        AttentionShape shape = new AttentionShape(4, 2, 32, List.of(70));
        try (Scope scope = Scope.open();
                KvCache many = filled(HERE, shape, DType.BFLOAT16, new int[]{40, 150, 3, 77, 5});
                KvCache alone = filled(HERE, shape, DType.BFLOAT16, new int[]{40})) {
            Tensor qkv = random(6, DType.BFLOAT16, many.batch(), shape.width());
            Rotation rotation = rotation(many.batch(), shape, DType.BFLOAT16);
            alone.remove(0);
            try (DecodeCache.Parked first = many.park(0)) {
                alone.resume(first, first.length());
            }
            Tensor all = HERE.decodeAttention(many, 0, many.batch(), Optional.of(rotation),
                    Tensors.indices(many.newest(), many.device())).attend(qkv, 0);
            Tensor one = HERE
                    .decodeAttention(alone, 0, 1, Optional.of(rotation.rows(0, 1)),
                            Tensors.indices(alone.newest(), alone.device()))
                    .attend(qkv.narrow(0, 0, 1), 0);
            assertThat(one.toFloats()).containsExactly(all.narrow(0, 0, 1).toFloats());
        }
    }

    @ParameterizedTest
    @CsvSource({"FLOAT32", "BFLOAT16"})
    void threadsShareASingleRowWithoutChangingIt(DType dtype) {
        AttentionShape shape = new AttentionShape(12, 6, 32, List.of(0));
        int threads = Engine.threads();
        try (Scope scope = Scope.open(); KvCache cache = filled(HERE, shape, dtype, new int[]{150})) {
            Tensor qkv = random(6, dtype, 1, shape.width());
            DecodeAttention attention = HERE.decodeAttention(cache, 0, 1, Optional.of(rotation(1, shape, dtype)),
                    Tensors.indices(cache.newest(), cache.device()));
            Engine.threads(1);
            float[] expected = attention.attend(qkv, 0).toFloats();
            Engine.threads(2);
            for (int i = 0; i < 50; i++) { assertThat(attention.attend(qkv, 0).toFloats()).containsExactly(expected); }
        } finally {
            Engine.threads(threads);
        }
    }
}
