package dev.hone.tensor.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.CudaModule;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.FastPath;
import dev.hone.tensor.HostKernels;
import dev.hone.tensor.Native;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.TokenStatistic;
import dev.hone.tensor.fused.FusedOps;
import org.bytedeco.pytorch.Dispatcher;
import org.bytedeco.pytorch.FunctionSchema;
import org.bytedeco.pytorch.IntOptional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** As much of the fused ops as can be seen without a CUDA device. */
@Tag("slow")
class CudaKernelsTest {
    private static final Kernels FAST = Kernels.with(Device.CPU, Set.of(FastPath.values()));

    @Test
    void aNormWithAWiderWeightComputesInTheWiderType() {
        try (Scope scope = Scope.open()) {
            Tensor x = RandomKey.of(1).normal(3, DType.BFLOAT16, Device.CPU, 5, 24);
            Tensor weight = RandomKey.of(2).normal(1, DType.FLOAT32, Device.CPU, 24);
            Tensor expected = FAST.rmsNorm(x.to(DType.FLOAT32), weight, 1e-5).value().to(DType.BFLOAT16);
            Tensor found = FAST.rmsNorm(x, weight, 1e-5).value();
            assertThat(found.dtype()).isEqualTo(DType.BFLOAT16);
            assertThat(found.toFloats()).containsExactly(expected.toFloats());
        }
    }

    @Test
    void onlyTheWantedStatisticsAreComputed() {
        try (Scope scope = Scope.open()) {
            Tensor scores = RandomKey.of(1).normal(3, DType.FLOAT32, Device.CPU, 3, 24);
            Tensor targets = Tensors.indices(new int[]{0, 7, 23});
            FusedCrossEntropy.Statistics all = Kernels.of(Device.CPU).statistics(scores, targets);
            FusedCrossEntropy.Statistics some = FAST.statistics(scores, targets, Set.of(TokenStatistic.ENTROPY));
            near(some.logProbs(), all.logProbs());
            near(some.entropy(), all.entropy());
            assertThat(some.collisions().toFloats()).containsOnly(Float.NaN);
            assertThat(some.correct().toFloats()).containsOnly(Float.NaN);
            near(FAST.statistics(scores, targets, TokenStatistic.ALL).collisions(), all.collisions());
        }
    }

    @Test
    void theFusedNormIsThatOfPlainOps() {
        try (Scope scope = Scope.open()) {
            Tensor x = RandomKey.of(1).normal(3, DType.FLOAT32, Device.CPU, 5, 24);
            Tensor weight = RandomKey.of(2).normal(1, DType.FLOAT32, Device.CPU, 24);
            Kernels.Result fused = FAST.rmsNorm(x, weight, 1e-5);
            Kernels.Result plain = new ReferenceKernels(Device.CPU).rmsNorm(x, weight, 1e-5);
            near(fused.value(), plain.value());
            List<Tensor> gradients = fused.gradient().apply(x);
            List<Tensor> expected = plain.gradient().apply(x);
            near(gradients.get(0), expected.get(0));
            near(gradients.get(1), expected.get(1));
        }
    }

    private static void withHostKernels(Runnable check) {
        try (Scope scope = Scope.open()) {
            ScopedValue.where(CudaModule.TRIED, HostKernels.launcher()).run(check);
        }
    }

    private static Tensor normal(long... shape) {
        return RandomKey.of(shape).normal(1, DType.FLOAT32, Device.CPU, shape);
    }

    @Test
    void kernelsOnLogitsAgreeWithPlainOpsAtEveryWidth() {
        Kernels plain = new ReferenceKernels(Device.CPU);
        double[] uniform = {0, 0.3, 0.7, Math.nextDown(1.0)};
        withHostKernels(() -> {
            for (int width : new int[]{1, 7, 17, 129, 2048, 50_257, 151_936}) {
                Tensor logits = normal(4, width).to(DType.BFLOAT16);
                Tensor allowed = logits.maskedFill(logits.lt(logits.max(1, true).sub(1)), Double.NEGATIVE_INFINITY);
                for (double temperature : new double[]{0, 0.7}) {
                    near(FAST.sample(allowed, logits, temperature, uniform),
                            plain.sample(allowed, logits, temperature, uniform));
                }
                Tensor targets = logits.argmax(1);
                near(all(FAST.statistics(logits, targets, Set.of())), all(plain.statistics(logits, targets)));
            }
            for (float wrong : new float[]{Float.NaN, Float.POSITIVE_INFINITY, Float.NEGATIVE_INFINITY}) {
                Tensor logits = Tensors.of(new float[]{Math.min(0, wrong), wrong}, 1, 2);
                assertThat(FAST.sample(logits, logits, 1, new double[]{0.5}).toDoubles()[2]).isNaN();
            }
        });
    }

    private static Tensor all(FusedCrossEntropy.Statistics of) {
        return Tensors.cat(List.of(of.logProbs(), of.meanLogProbs(), of.entropy(), of.correct(), of.collisions(),
                of.meanScores(), of.normaliser()), 0);
    }

    @Test
    void headNormsAddTheirConstantAndSumTheGradientsOfTheirWeights() {
        withHostKernels(() -> {
            Tensor weights = normal(2, 136);
            List<Tensor> inputs = List.of(normal(5, 4 * 136), weights.select(0, 0), weights.select(0, 1));
            Kernels.Result plain = Kernels.Result.of(true, inputs, given -> {
                Tensor heads = given.getFirst().view(5, 4, 136);
                return Tensors.cat(List.of(Native.rmsNorm(heads.narrow(1, 0, 2), given.get(1).add(1), 0.1),
                        Native.rmsNorm(heads.narrow(1, 2, 1), given.get(2).add(1), 0.1), heads.narrow(1, 3, 1)), 1)
                        .view(5, -1);
            });
            same(FAST.fusedHeadNorms(inputs.getFirst(), new AttentionShape(2, 1, 136, List.of(0)),
                    new FusedOps.HeadNorms(inputs.get(1), inputs.get(2), 1, 0.1, true)).orElseThrow(), plain);
        });
    }

    @Test
    void aPartOfEachHeadIsRotatedAfterLearnedKeys() {
        withHostKernels(() -> {
            Attention.Plan plan = new Attention.Plan(new AttentionShape(4, 2, 24, List.of(0)), DType.FLOAT32,
                    new int[]{0, 5}, new int[]{-1}, new int[1], 3, true, 0,
                    Optional.of(new Rotation(normal(5, 8), normal(40).view(5, 8), false)), Optional.empty());
            Attention.Call call = new Attention.Call(0, 0,
                    Optional.of(new KeysValues(normal(2, 3, 24), normal(2, 3, 24))), true);
            same(FAST.attention(plan).attend(normal(5, 192), call),
                    new ReferenceKernels(Device.CPU).attention(plan).attend(normal(5, 192), call));
        });
    }

    private static void same(Kernels.Result found, Kernels.Result expected) {
        near(found.value(), expected.value());
        Tensor by = normal(found.value().count()).view(found.value().shape());
        assertThat(found.gradient().apply(by)).zipSatisfy(expected.gradient().apply(by), CudaKernelsTest::near);
    }

    @Test
    void aWindowMovesTheStartsOfLongerRows() {
        try (Scope scope = Scope.open()) {
            CudaKernels.KeyRanges all = new CudaKernels.KeyRanges(
                    new Native.Lengths(Tensors.indices(new int[]{0, 128, 256}), 64), Tensors.indices(new int[]{3, 60}));
            assertThat(all.within(64)).isSameAs(all);
            assertThat(all.within(5).keys().starts().toLongs()).containsExactly(0, 183, 256);
            assertThat(all.within(5).used().toLongs()).containsExactly(3, 5);
        }
    }

    private static void near(Tensor found, Tensor expected) {
        assertThat(found.shape()).isEqualTo(expected.shape());
        assertThat(found.sub(expected).abs().max().item()).isLessThan(2e-5);
    }

    @Test
    void flashAttentionTakesItsArgumentsInTheOrderInWhichTheyAreGiven() {
        Engine.start();
        List<String> order = List.of("query", "key", "value", "cum_seq_q", "cum_seq_k", "max_q", "max_k", "dropout_p",
                "is_causal", "return_debug_mask", "scale", "window_size_left", "window_size_right", "seqused_k",
                "alibi_slopes");
        FunctionSchema schema = Dispatcher.singleton().findSchemaOrThrow("aten::_flash_attention_forward", "").schema();
        for (int i = 0; i < order.size(); i++) {
            try (IntOptional place = schema.argumentIndexWithName(order.get(i))) {
                assertThat(place.get()).as(order.get(i)).isEqualTo(i);
            }
        }
    }
}
