package dev.hone.objective.distillation;

import static dev.hone.objective.GoldenLosses.assertGradient;
import static dev.hone.objective.GoldenLosses.assertLoss;

import module java.base;
import dev.hone.objective.TeacherInputs;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.safetensors.Fixture;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Loss and gradient of TRL's SDFTTrainer in all its modes; the teacher reads a longer prompt. */
@Tag("golden")
class SdftGoldenTest {
    private static JsonNode json() {
        return Golden.json(Golden.path("distill", "self_distillation.json")).get("cases");
    }

    static Stream<String> cases() { return json().propertyNames().stream().filter(name -> name.startsWith("sdft")); }

    @ParameterizedTest
    @MethodSource("cases")
    void equalsTheReference(String name) {
        JsonNode expected = json().get(name);
        JsonNode options = expected.get("options");
        try (Fixture golden = Fixture.open(Golden.path("distill", "self_distillation.safetensors"));
                Scope scope = Scope.open()) {
            int[] mask = golden.ints("completion_mask");
            int count = (int) golden.get("completion_mask").size(0);
            int length = (int) golden.get("completion_mask").size(1);
            int skipped = options.get("num_loss_tokens_to_skip").asInt();
            int[] read = IntStream.range(0, mask.length).filter(i -> mask[i] != 0 && i % length >= skipped).toArray();
            double[] lengths = new double[count];
            IntStream.of(read).forEach(i -> lengths[i / length]++);
            Tensor shares = Tensors.of(IntStream.of(read).mapToDouble(i -> 1 / lengths[i / length] / count).toArray())
                    .to(DType.FLOAT32);
            double temperature = options.get("temperature").asDouble();
            Tensor leaf = golden.get("student_logits").leaf();
            Tensor student = answers(leaf, length, read, temperature);
            Tensor teacher = answers(golden.get("teacher_logits"), length, read, temperature);
            Tensor tokens = picked(golden.get("completion_ids"), read).unsqueeze(1);
            Tensor loss = sdft(options).compute(new TeacherInputs(student, teacher,
                    Tensors.full(1, DType.FLOAT32, read.length), read.length,
                    Optional.of(new TeacherInputs.Written(student.gather(1, tokens).squeeze(1),
                            teacher.gather(1, tokens).squeeze(1), shares, Optional.empty(),
                            options.get("distillation_is_clip").isNull()
                                    ? Optional.empty()
                                    : Optional.of(picked(golden.get("old_logps"), read))))));
            assertLoss(loss, expected);
            loss.backward();
            assertGradient(leaf, golden.get(name + ".grad_student_logits"));
        }
    }

    private static Sdft sdft(JsonNode options) {
        return new Sdft(Sdft.Mode.valueOf(options.get("distillation_mode").asString().toUpperCase(Locale.ROOT)),
                options.get("distillation_alpha").asDouble(), options.get("distillation_topk").asInt(1),
                options.get("distillation_add_tail").asBoolean(), options.get("distillation_is_clip").asDouble(1));
    }

    /** Log-probs of completions of this length at the end of the rows; each token is predicted one place before. */
    private static Tensor answers(Tensor logits, int length, int[] read, double temperature) {
        Tensor completion = logits.narrow(1, logits.size(1) - length - 1, length).contiguous();
        return completion.view(-1, completion.size(2)).indexSelect(0, Tensors.indices(read)).div(temperature)
                .logSoftmax(-1);
    }

    private static Tensor picked(Tensor perToken, int[] read) {
        return perToken.reshape(-1).indexSelect(0, Tensors.indices(read));
    }
}
