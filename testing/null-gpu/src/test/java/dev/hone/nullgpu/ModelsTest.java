package dev.hone.nullgpu;

import static dev.hone.nullgpu.NullDevice.GPU;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.backbone.GpuCheck;
import dev.hone.model.family.Families;
import dev.hone.model.head.RewardModel;
import dev.hone.nullgpu.NullDevice.Counter;
import dev.hone.tensor.DType;
import dev.hone.tensor.DecodeGraphs;
import dev.hone.tensor.FastPath;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.AdamPart;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.kernel.KvCache;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Packed;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** All golden models, the decode graphs and the fused ops, with libtorch's real checks. */
@ExtendWith(NullDevice.class)
class ModelsTest {
    /** In an encoder-decoder, token 0 begins the answer. */
    private static final List<int[]> PROMPTS = List.of(new int[]{5, 6, 0}, new int[]{8, 0});
    private static final int[] NEXT = {3, 4};

    static Stream<Path> models() {
        return Stream.of("models", "mixed_models", "encoder_decoder").flatMap(name -> Golden.folders(name).stream());
    }

    private static TokenBatch rows(int vocabulary) {
        return TokenBatch.of(new Packed(new int[]{5, 0, 7, 8, 9, 0, 11}, new int[]{0, 4, 7},
                new float[]{0, 0, 1, 1, 0, 0, 1}), vocabulary, GPU);
    }

    @ParameterizedTest
    @MethodSource("models")
    void everyGoldenModelTrainsAndDecodes(Path folder) {
        HubConfig config = HubConfig.read(folder);
        assumeTrue(Families.decoders().contains(config.modelType())
                || Families.encoders().contains(config.modelType()), "not a supported family");
        for (DType dtype : List.of(DType.BFLOAT16, DType.FLOAT32)) {
            if (config.texts("architectures").stream().anyMatch(name -> name.endsWith("Classification"))) {
                score(folder, dtype);
            } else {
                trainAndDecode(folder, dtype);
            }
        }
    }

    private static void score(Path folder, DType dtype) {
        try (RewardModel model = RewardModel.load(folder, dtype, GPU); Scope scope = Scope.open()) {
            Tape tape = Tape.gradients();
            Tensor hidden = model.backbone().hidden(tape, rows(model.backbone().vocabulary()),
                    ForwardOptions.PLAIN);
            tape.backward(hidden, Tensors.zerosLike(hidden));
            assertThat(model.backbone().parameters()).anyMatch(parameter -> parameter.gradient().isPresent());
        }
    }

    private static void trainAndDecode(Path folder, DType dtype) {
        try (Decoder model = Decoder.load(folder, dtype, GPU);
                DecodeCache cache = model.cache(2, 12);
                Scope scope = Scope.open()) {
            Tape tape = Tape.gradients();
            TokenBatch rows = rows(model.vocabulary());
            Tensor logProbs = model.head().logProbs(tape, model.hidden(tape, rows), rows);
            tape.backward(logProbs, Tensors.zerosLike(logProbs));
            assertThat(model.head().weight().gradient()).isPresent();
            model.prefill(PROMPTS, cache);
            for (int step = 0; step < 3; step++) {
                assertThat(model.decodeLogits(NEXT, cache).shape()).containsExactly(2, model.vocabulary());
            }
            if (cache instanceof KvCache keysValues) { assertThat(keysValues.graphs().failure()).isEmpty(); }
        }
    }

    @Test
    void libtorchAcceptsEveryFastPath() { assertThat(GpuCheck.repeat(GPU)).isEmpty(); }

    /** Prints the host time of a step, for docs/performance.md. */
    @Test
    void aStepOf28LayersIsOneReplay() {
        int[] tokens = new int[64];
        HubConfig config = HubConfig.parse(new SparseModel("qwen2", 512, 128, 64, 28, 2, 1).config(false).toString());
        try (Decoder model = Decoder.random(config, 1, DType.BFLOAT16, GPU);
                DecodeCache cache = model.cache(tokens.length, 1024);
                Scope scope = Scope.open()) {
            model.prefill(Collections.nCopies(tokens.length, new int[]{1}), cache);
            Runnable step = () -> Scope.tidy(() -> model.decodeLogits(tokens, cache)).close();
            assertThat(Counter.LAUNCHES.during(step)).isGreaterThan(28 * 10);
            step.run();
            assertThat(Counter.REPLAYS.during(step)).isEqualTo(1);
            assertThat(Counter.UPLOADS.during(step)).isEqualTo(1);
            assertThat(Counter.LAUNCHES.during(step)).as("the copy of the result").isEqualTo(1);
            long[] nanos = new long[1000];
            for (int i = 0; i < nanos.length; i++) {
                long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
                step.run();
                nanos[i] = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
            }
            Arrays.sort(nanos);
            System.out.printf(Locale.ROOT, "host time of a decode step: median %.3f ms, mean with captures %.3f ms%n",
                    nanos[nanos.length / 2] / 1e6, LongStream.of(nanos).average().orElseThrow() / 1e6);
        }
    }

    @Test
    void aGraphExpiresWithTheTensorsThatItReads() {
        try (Decoder model = Decoder.load(NullDevice.MODEL, DType.BFLOAT16, GPU);
                DecodeCache cache = model.cache(2, 100);
                Scope scope = Scope.open()) {
            model.prefill(PROMPTS, cache);
            LongSupplier replays = () -> Counter.REPLAYS.during(() -> model.decodeLogits(NEXT, cache));
            Runnable renewed = () -> assertThat(LongStream.generate(replays).limit(3)).containsExactly(0L, 1L, 1L);
            renewed.run();
            cache.resize(3, 100);
            renewed.run();
            try (DecodeCache longer = model.cache(1, 600)) {
                model.prefill(List.of(new int[600]), longer); // replaces the rotary table
            }
            renewed.run();
            assertThat(model.decode(NEXT, cache).shape()).containsExactly(2, model.width());
        }
    }

    @Test
    void aStepThatWaitsIsComputedWithoutAGraphAndLaterCapturesWork() {
        try (DecodeGraphs waiting = new DecodeGraphs(GPU);
                DecodeGraphs right = new DecodeGraphs(GPU);
                Scope scope = Scope.open()) {
            for (int step = 0; step < 3; step++) {
                assertThat(waiting.run("shape", NEXT, input -> input.add(input.sum().item())).count()).isEqualTo(2);
            }
            assertThat(waiting.failure()).isPresent();
            right.run("shape", NEXT, Tensor::neg);
            assertThat(Counter.REPLAYS.during(() -> right.run("shape", NEXT, Tensor::neg))).isEqualTo(1);
        }
    }

    @Test
    void normsAreFusedEvenIfTheWeightIsWider() {
        try (Scope scope = Scope.open()) {
            Kernels fast = Kernels.with(GPU, Set.of(FastPath.FUSED_NORMS));
            Tensor x = Tensors.zeros(DType.BFLOAT16, GPU, 4, 64);
            Tensor wide = Tensors.zeros(DType.FLOAT32, GPU, 64);
            Tensor narrow = wide.to(DType.BFLOAT16);
            assertThat(Counter.LAUNCHES.during(() -> fast.rmsNorm(x, wide, 1e-6))).isEqualTo(3); // two conversions
            assertThat(Counter.LAUNCHES.during(() -> fast.layerNorm(List.of(x, narrow, narrow), 1e-6)))
                    .isEqualTo(1);
        }
    }

    @Test
    void smallParametersShareAnOptimizerStep() {
        try (Scope scope = Scope.open()) {
            Function<DType, Tensor> zeros = dtype -> Tensors.zeros(dtype, GPU, 16, 64);
            List<AdamPart> parts = Stream.generate(() -> new AdamPart(zeros.apply(DType.FLOAT32),
                    zeros.apply(DType.BFLOAT16), zeros.apply(DType.FLOAT32), zeros.apply(DType.FLOAT32),
                    Optional.empty(), 1, Optional.of(zeros.apply(DType.BFLOAT16)), 0)).limit(100).toList();
            assertThat(Counter.LAUNCHES.during(() -> Kernels.with(GPU, Set.of(FastPath.FUSED_ADAM)).adamW(parts,
                    new AdamPart.Rule(1e-3, 0.9, 0.99, 1e-8, true), 0.5))).isBetween(3L, 15L);
        }
    }
}
