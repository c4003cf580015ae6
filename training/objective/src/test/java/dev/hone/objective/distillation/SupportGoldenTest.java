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

/** Divergences at a few tokens, and rewards of written ones, against TRL's IWOPDTrainer and ServerDistillationTrainer. */
@Tag("golden")
class SupportGoldenTest {
    private static JsonNode json() { return Golden.json(Golden.path("distill", "topk.json")).get("cases"); }

    static Stream<String> cases() { return json().propertyNames().stream(); }

    @ParameterizedTest
    @MethodSource("cases")
    void equalsTheReference(String name) {
        JsonNode expected = json().get(name);
        JsonNode options = expected.get("options");
        double temperature = options.get("temperature").asDouble();
        try (Fixture golden = Fixture.open(Golden.path("distill", "topk.safetensors")); Scope scope = Scope.open()) {
            int[] labels = golden.ints("labels");
            int[] read = IntStream.range(0, labels.length).filter(i -> labels[i] >= 0).toArray();
            Tensor leaf = golden.get("student_logits").leaf();
            Tensor student = picked(leaf, read).div(temperature).logSoftmax(-1);
            Tensor teacher = picked(golden.get("teacher_logits"), read).div(temperature).logSoftmax(-1);
            Tensor tokens = picked(golden.get("completion_ids").unsqueeze(2), read);
            Tensor loss = name.startsWith("beta")
                    ? new Gkd(options.get("beta").asDouble(), options.get("top_k").asInt(),
                            options.get("add_tail").asBoolean())
                            .compute(new TeacherInputs(student, teacher, ones(read), read.length, Optional.empty()))
                    : name.startsWith("importance")
                            ? rewarded(golden, options, read, student, teacher, tokens)
                            : known(golden, name, options, read, student, teacher, tokens);
            assertLoss(loss, expected);
            loss.backward();
            assertGradient(leaf, golden.get(name + ".grad_student_logits"));
        }
    }

    /** Events that a server names: its best tokens, some of which may be none, and the one that stands there. */
    private static Tensor known(Fixture golden, String name, JsonNode options, int[] read, Tensor student,
            Tensor teacher, Tensor tokens) {
        Support events;
        if (name.startsWith("given")) {
            Tensor said = picked(golden.get("teacher_topk_logps"), read);
            events = new Support(student.gather(1, picked(golden.get("teacher_topk_ids"), read)), said)
                    .without(said.lt(-1e30));
        } else {
            Tensor more = options.get("reverse_kl_top_1_mode").asString().equals("sampled")
                    ? tokens
                    : student.topK(1).indices();
            Tensor best = teacher.topK(1).indices();
            Tensor ids = options.get("beta").asDouble() == 1 ? more : Tensors.cat(List.of(best, more), 1);
            Tensor twice = ids.size(1) == 1 ? ids.lt(0) : Tensors.cat(List.of(best.lt(0), more.eq(best)), 1);
            events = new Support(student.gather(1, ids), teacher.gather(1, ids)).without(twice);
        }
        return (options.get("add_tail").asBoolean() ? events.withRest() : events.alone())
                .divergence(options.get("beta").asDouble()).mean();
    }

    private static Tensor rewarded(Fixture golden, JsonNode options, int[] read, Tensor student, Tensor teacher,
            Tensor tokens) {
        Opd opd = new Opd(options.get("gamma").asDouble());
        Tensor studentLogProbs = student.gather(1, tokens).squeeze(1);
        Tensor others = teacher.gather(1, tokens).squeeze(1);
        Tensor before = options.get("rollout_logps").asBoolean()
                ? picked(golden.get("rollout_logps").unsqueeze(2), read).squeeze(1)
                : studentLogProbs.detach();
        double[] gaps = others.sub(before).toDoubles();
        int width = (int) golden.get("labels").size(1);
        double[] returns = IntStream.range(0, (int) golden.get("labels").size(0)).mapToObj(
                row -> IntStream.range(0, read.length).filter(i -> read[i] / width == row).mapToDouble(i -> gaps[i])
                        .toArray())
                .flatMapToDouble(row -> Arrays.stream(opd.returns(row))).toArray();
        return opd.compute(new TeacherInputs(student, teacher, ones(read), read.length,
                Optional.of(new TeacherInputs.Written(studentLogProbs, others, ones(read),
                        Optional.of(Tensors.of(returns).to(DType.FLOAT32)), Optional.empty()))));
    }

    private static Tensor ones(int[] read) { return Tensors.full(1, DType.FLOAT32, read.length); }

    private static Tensor picked(Tensor perToken, int[] read) {
        return perToken.view(-1, perToken.size(2)).indexSelect(0, Tensors.indices(read));
    }
}
