package dev.hone.train.optim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.hub.Models;
import dev.hone.objective.policy.Sft;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.ActivationMemory;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;
import dev.hone.train.data.Batch;
import dev.hone.train.loop.MemoryFallback;
import dev.hone.train.loop.TokenStep;
import dev.hone.train.loop.Trainer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class StepInBackwardTest {
    private static Optimizer optimizer(OptimizerKind kind, Decoder model) {
        return OptimizerTest.settings(kind, 0.1).optimizer(ParameterGroups.of(model.parameters()));
    }

    private static Batch batch(Decoder model, long step, int microbatches) {
        int[] ids = IntStream.range(0, 30).map(i -> (int) ((i * 7 + step * 5 + 3) % model.vocabulary())).toArray();
        float[] weight = new float[30];
        Arrays.fill(weight, 1, 30, 1);
        Example row = new Example(new Packed(ids, new int[]{0, 12, 30}, weight));
        return new Batch(java.util.Collections.nCopies(microbatches, List.of(row)), 0, List.of("row"), Map.of());
    }

    private static Trainer.Plan plan(double norm) {
        return new Trainer.Plan(step -> 1, 1e-2, norm, 1, 3, GradientSum.NONE);
    }

    private static long held(Decoder model) {
        return model.parameters().stream().map(Parameter::gradient).flatMap(Optional::stream)
                .mapToLong(gradient -> gradient.count() * gradient.dtype().bytes()).sum();
    }

    /** What a run came to, and the most bytes of gradients that it held where a layer's became complete. */
    private record Run(List<float[]> weights, double norm, long peak) {}

    private static Run run(String name, OptimizerKind kind, int checkpointed, boolean inBackward) {
        DType dtype = kind == OptimizerKind.LION ? DType.BFLOAT16 : DType.FLOAT32;
        try (Decoder model = Models.decoder(Golden.path("models", name), dtype, Device.CPU);
                Optimizer optimizer = optimizer(kind, model)) {
            StepInBackward steps = new StepInBackward(optimizer);
            List<Long> bytes = new ArrayList<>();
            ForwardOptions options = new ForwardOptions((tape, x, rows) -> x, checkpointed, ActivationMemory.RESIDENT,
                    false, complete -> {
                        bytes.add(held(model));
                        if (inBackward) { steps.accept(complete); }
                    }, true, Optional.empty());
            TokenStep trainStep = new TokenStep(model, new Sft(Sft.LossType.NLL, 0), options);
            Trainer trainer = new Trainer(model.parameters(), trainStep, List.of(), optimizer, plan(0),
                    inBackward ? Optional.of(steps) : Optional.empty(), Optional.empty(), Optional.empty(),
                    new MemoryFallback(false, _ -> {}));
            double norm = 0;
            for (int step = 0; step < 4; step++) {
                norm = trainer.step(batch(model, step, 1)).report().gradientNorm();
                assertThat(held(model)).isZero();
            }
            return new Run(model.parameters().stream().map(Parameter::value).map(Tensor::toFloats).toList(), norm,
                    bytes.stream().mapToLong(Long::longValue).max().orElse(0));
        }
    }

    @ParameterizedTest
    @CsvSource({"llama, SGD, 0", "llama, ADAMW, 0", "llama, MUON, 1", "qwen2_tied, ADAMW, 0", "qwen2_tied, SGD, 2",
            "gpt2, ADAMW, 1", "llama_sharded, LION, 0", "qwen3, ADAFACTOR, 0", "llama, SCHEDULE_FREE_ADAMW, 0"})
    void equalsTheStepAfterBackwardWithFewerGradientsAtATime(String model, OptimizerKind kind, int checkpointed) {
        Run after = run(model, kind, checkpointed, false);
        Run inside = run(model, kind, checkpointed, true);
        for (int i = 0; i < after.weights.size(); i++) {
            assertThat(inside.weights.get(i)).isEqualTo(after.weights.get(i));
        }
        assertThat(inside.norm).isCloseTo(after.norm, within(1e-5 * after.norm));
        assertThat(inside.peak).isLessThan(after.peak * 4 / 5);
    }

    @Test
    void aGradientThatIsNotFiniteStepsNothingFurtherDown() {
        try (Decoder model = Models.decoder(Golden.path("models", "llama"), DType.FLOAT32, Device.CPU);
                Optimizer optimizer = optimizer(OptimizerKind.SGD, model)) {
            model.head().weight().value().fill(Double.NaN);
            List<float[]> before = model.parameters().stream().map(Parameter::value).map(Tensor::toFloats).toList();
            StepInBackward steps = new StepInBackward(optimizer);
            TokenStep trainStep = new TokenStep(model, new Sft(Sft.LossType.NLL, 0),
                    new ForwardOptions((tape, x, rows) -> x, 0, ActivationMemory.RESIDENT, false, steps, true,
                            Optional.empty()));
            Trainer trainer = new Trainer(model.parameters(), trainStep, List.of(), optimizer, plan(0),
                    Optional.of(steps), Optional.empty(), Optional.empty(), new MemoryFallback(false, _ -> {}));
            assertThat(trainer.step(batch(model, 0, 1)).skipped()).isPresent();
            for (int i = 0; i < before.size(); i++) {
                assertThat(model.parameters().get(i).value().toFloats()).isEqualTo(before.get(i));
            }
        }
    }

    @Test
    void evaluatesWhatIsSavedAndGoesOnWithWhatTrains() {
        try (Decoder model = Models.decoder(Golden.path("models", "llama"), DType.FLOAT32, Device.CPU);
                Optimizer optimizer = optimizer(OptimizerKind.SCHEDULE_FREE_ADAMW, model)) {
            Trainer trainer = new Trainer(model.parameters(),
                    new TokenStep(model, new Sft(Sft.LossType.NLL, 0), ForwardOptions.PLAIN), List.of(), optimizer,
                    plan(1), Optional.empty(), Optional.empty(), Optional.empty(), new MemoryFallback(false, _ -> {}));
            trainer.step(batch(model, 0, 1));
            trainer.step(batch(model, 1, 1));
            Parameter head = model.head().weight();
            float[] training = head.value().toFloats();
            float[] evaluated = trainer.evaluating(() -> head.value().toFloats());
            assertThat(evaluated).isEqualTo(optimizer.weights(head).toFloats()).isNotEqualTo(training);
            assertThat(head.value().toFloats()).isEqualTo(training);
        }
    }

    @Test
    void refusesWhatNeedsAllGradients() {
        try (Decoder model = Models.decoder(Golden.path("models", "llama"), DType.FLOAT32, Device.CPU);
                Optimizer optimizer = optimizer(OptimizerKind.SGD, model)) {
            StepInBackward steps = new StepInBackward(optimizer);
            TokenStep trainStep = new TokenStep(model, new Sft(Sft.LossType.NLL, 0), ForwardOptions.PLAIN);
            assertThatThrownBy(() -> new Trainer(model.parameters(), trainStep, List.of(), optimizer, plan(1),
                    Optional.of(steps), Optional.empty(), Optional.empty(), new MemoryFallback(false, _ -> {})))
                    .hasMessageContaining("max_grad_norm");
            Trainer trainer = new Trainer(model.parameters(), trainStep, List.of(), optimizer, plan(0),
                    Optional.of(steps), Optional.empty(), Optional.empty(), new MemoryFallback(false, _ -> {}));
            assertThatThrownBy(() -> trainer.step(batch(model, 0, 2))).hasMessageContaining("2 micro-batches");
        }
    }
}
