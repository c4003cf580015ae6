package dev.hone.objective.distillation;

import static dev.hone.objective.GoldenLosses.assertGradient;
import static dev.hone.objective.GoldenLosses.assertLoss;

import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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

/** Loss and gradient of TRL's GKDTrainer, for every case that divides by tokens. */
@Tag("golden")
class GkdGoldenTest {
    private static JsonNode json() { return Golden.json(Golden.path("distill", "jsd.json")).get("cases"); }

    static Stream<String> cases() {
        return json().propertyNames().stream().filter(name -> !name.equals("mean") && !name.equals("nothing_to_learn"));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void equalsTheReference(String name) {
        JsonNode expected = json().get(name);
        JsonNode options = expected.get("options");
        try (Fixture golden = Fixture.open(Golden.path("distill", "jsd.safetensors")); Scope scope = Scope.open()) {
            int[] labels = golden.ints("labels");
            int width = (int) golden.get("labels").size(1);
            boolean shifted = options.path("shifted").asBoolean(false);
            int[] rows = IntStream.range(0, labels.length).filter(i -> shifted
                    ? i % width < width - 1 && labels[i + 1] >= 0
                    : !options.get("labels").asBoolean() || labels[i] >= 0).toArray();
            double divisor = name.equals("sum")
                    ? 1
                    : options.path("num_items_in_batch")
                            .asDouble(options.get("labels").asBoolean() ? rows.length : labels.length / (double) width);
            double temperature = options.get("temperature").asDouble();
            Tensor leaf = flat(golden.get("student_logits")).leaf();
            Tensor loss = new Gkd(options.get("beta").asDouble(), 0, true).compute(new TeacherInputs(
                    chosen(leaf, rows, temperature), chosen(flat(golden.get("teacher_logits")), rows, temperature),
                    Tensors.full(1, DType.FLOAT32, rows.length), divisor, Optional.empty()));
            assertLoss(loss, expected);
            loss.backward();
            assertGradient(leaf, golden.get(name + ".grad_student_logits"));
        }
    }

    /** TRL's DistillationTrainer goes from hidden states to the loss at once, with the caps and scales of the models. */
    @ParameterizedTest
    @MethodSource("chunked")
    void equalsTheLossOfHiddenStates(String name) {
        JsonNode expected = Golden.json(Golden.path("distill", "chunked.json")).get("cases").get(name);
        JsonNode options = expected.get("options");
        try (Fixture golden = Fixture.open(Golden.path("distill", "chunked.safetensors"));
                Scope scope = Scope.open()) {
            int[] mask = golden.ints("completion_mask");
            int[] read = IntStream.range(0, mask.length).filter(i -> mask[i] != 0).toArray();
            Tensor leaf = golden.get("student_hidden").leaf();
            Tensor loss = new Gkd(options.get("beta").asDouble(), 0, true).compute(new TeacherInputs(
                    chosen(scores(golden, "student", leaf, options), read, options.get("temperature").asDouble()),
                    chosen(scores(golden, "teacher", golden.get("teacher_hidden"), options), read,
                            options.get("temperature").asDouble()),
                    Tensors.full(1, DType.FLOAT32, read.length),
                    options.get("num_items_in_batch").asDouble(read.length), Optional.empty()));
            assertLoss(loss, expected);
            loss.backward();
            assertGradient(leaf, golden.get(name + ".grad_student_hidden"));
        }
    }

    static Stream<String> chunked() {
        return Golden.json(Golden.path("distill", "chunked.json")).get("cases").propertyNames().stream();
    }

    private static Tensor scores(Fixture golden, String model, Tensor hidden, JsonNode options) {
        Tensor plain = flat(hidden).matmul(golden.get(model + "_head").transpose(0, 1));
        Tensor all = (options.get("bias").asBoolean() ? plain.add(golden.get(model + "_bias")) : plain)
                .mul(options.get(model + "_logit_scale").asDouble());
        double cap = options.get(model + "_final_logit_softcapping").asDouble(0);
        return cap == 0 ? all : all.div(cap).tanh().mul(cap);
    }

    private static Tensor flat(Tensor logits) { return logits.view(-1, logits.size(2)); }

    private static Tensor chosen(Tensor logits, int[] rows, double temperature) {
        return logits.indexSelect(0, Tensors.indices(rows)).div(temperature).logSoftmax(-1);
    }
}
