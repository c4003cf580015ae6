package dev.hone.objective.policy;

import static dev.hone.objective.GoldenLosses.assertGradient;
import static dev.hone.objective.GoldenLosses.assertLoss;

import module java.base;
import dev.hone.objective.CompletionInputs;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.distillation.Sdft;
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

/** Loss and gradient of TRL's SDPOTrainer. */
@Tag("golden")
class SdpoGoldenTest {
    private static JsonNode json() {
        return Golden.json(Golden.path("distill", "self_distillation.json")).get("cases");
    }

    /** Those with a ratio for each token. */
    static Stream<String> cases() {
        return json().propertyNames().stream()
                .filter(name -> name.startsWith("sdpo") && !json().get(name).get("options")
                        .path("importance_sampling_level").asString("token").equals("sequence"));
    }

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
            int[] read = IntStream.range(0, mask.length).filter(i -> mask[i] != 0).toArray();
            Tensor rows = Tensors.indices(IntStream.of(read).map(i -> i / length).toArray());
            Tensor tokens = picked(golden.get("completion_ids"), read);
            Tensor leaf = golden.get("student_logits").leaf();
            Tensor student = answers(leaf, length, read);
            Tensor teacher = answers(golden.get("teacher_logits"), length, read);
            Tensor studentLogProbs = written(student, tokens);
            Tensor known = options.get("self_distillation_mask").asBoolean()
                    ? golden.get("self_distillation_mask").to(DType.FLOAT32).indexSelect(0, rows)
                    : studentLogProbs.detach().mul(0).add(1);
            Tensor ones = studentLogProbs.detach().mul(0).add(1);
            Sdpo objective = new Sdpo(options.get("distillation_weight").asDouble(),
                    Sdft.Mode.valueOf(options.get("distillation_mode").asString().toUpperCase(Locale.ROOT)),
                    options.get("distillation_alpha").asDouble(), options.get("distillation_topk").asInt(1),
                    options.get("distillation_add_tail").asBoolean(),
                    options.get("distillation_is_clip").asDouble(2),
                    GrpoLoss.valueOf(options.get("loss_type").asString().toUpperCase(Locale.ROOT)),
                    options.get("epsilon").asDouble(), Optional.of(options.get("epsilon_high").asDouble()));
            Tensor loss = objective.compute(new RolloutInputs(
                    new CompletionInputs(studentLogProbs, Optional.empty(), ones, rows, count, Optional.empty()),
                    picked(golden.get("old_logps"), read), golden.get("advantages").indexSelect(0, rows), ones,
                    Optional.empty(), List.of(), new LossDivisors(count, read.length), length, List.of(count),
                    Optional.of(
                            new RolloutInputs.Taught(written(teacher, tokens), known, objective.comparesAll()
                                    ? Optional.of(objective.distance(student, teacher))
                                    : Optional.empty()))));
            assertLoss(loss, expected);
            loss.backward();
            assertGradient(leaf, golden.get(name + ".grad_student_logits"));
        }
    }

    /** [R, V] log-probs of completions of this length at the end of the rows; each token is predicted one place before. */
    private static Tensor answers(Tensor logits, int length, int[] read) {
        Tensor completion = logits.narrow(1, logits.size(1) - length - 1, length).contiguous();
        return completion.view(-1, completion.size(2)).indexSelect(0, Tensors.indices(read)).logSoftmax(-1);
    }

    private static Tensor written(Tensor logProbs, Tensor tokens) {
        return logProbs.gather(1, tokens.unsqueeze(1)).squeeze(1);
    }

    private static Tensor picked(Tensor perToken, int[] read) {
        return perToken.reshape(-1).indexSelect(0, Tensors.indices(read));
    }
}
