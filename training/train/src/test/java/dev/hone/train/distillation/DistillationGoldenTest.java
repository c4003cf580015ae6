package dev.hone.train.distillation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.hub.Models;
import dev.hone.objective.TeacherInputs;
import dev.hone.objective.distillation.Gkd;
import dev.hone.objective.distillation.Sdft;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.TestDevice;
import dev.hone.tensor.safetensors.Fixture;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.train.data.Batch;
import dev.hone.train.loop.StepReport;
import dev.hone.train.loop.TokenStep;
import dev.hone.train.loop.TrainStep;
import dev.hone.train.loop.Trainer;
import dev.hone.train.loop.TrainerGoldenTest;
import dev.hone.train.offline.FollowingCopy;
import dev.hone.train.offline.ReferenceModel;
import dev.hone.train.optim.Optimizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Whole runs of TRL's GKD, Distillation and SDFT trainers, replayed from their batches, whoever wrote the answers. */
@Tag("golden")
class DistillationGoldenTest {
    private static final Path RUNS = Golden.path("distill", "runs");

    private static Decoder model(JsonNode folder) {
        return Models.decoder(Golden.path(folder.asString()), DType.FLOAT32, TestDevice.HERE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"gkd_dataset", "gkd_dataset_sgd", "gkd_on_policy", "distillation_default"})
    void replaysATeacherStepByStep(String name) {
        JsonNode golden = Golden.json(RUNS.resolve(name).resolve("golden.json"));
        JsonNode options = golden.get("options");
        try (Decoder student = model(options.get("student"));
                ReferenceModel teacher = ReferenceModel.of(model(options.get("teacher")));
                Fixture batches = Fixture.open(RUNS.resolve(name).resolve("batches.safetensors"))) {
            TeacherLoss<TeacherInputs> loss = new TeacherLoss<>(new TeacherModel(teacher, Optional.empty()),
                    new Gkd(options.get("beta").asDouble(), 0, true));
            replay(name, student, new TokenStep(student, loss, ForwardOptions.PLAIN), step -> name.startsWith("gkd")
                    ? TrainerGoldenTest.batch(batches, step, golden.get("gradient_accumulation_steps").asInt())
                    : new Batch(List.of(answers(batches, step, "input_ids").keySet().stream().toList()), 0, List.of(),
                            Map.of()));
        }
    }

    /** The teacher is the model as it was, or a mean over what it was, and reads a hint. */
    @ParameterizedTest
    @ValueSource(strings = {"sdft_default", "sdft_ema"})
    void replaysSelfDistillationStepByStep(String name) {
        JsonNode options = Golden.json(RUNS.resolve(name).resolve("golden.json")).get("options");
        Sdft sdft = new Sdft(Sdft.Mode.valueOf(options.get("distillation_mode").asString().toUpperCase(Locale.ROOT)),
                options.get("distillation_alpha").asDouble(), options.path("distillation_topk").asInt(1), false,
                options.get("distillation_is_clip").asDouble());
        try (Decoder student = model(options.get("student"));
                Fixture batches = Fixture.open(RUNS.resolve(name).resolve("batches.safetensors"))) {
            Map<IntBuffer, int[]> longer = new HashMap<>();
            try (FollowingCopy teacher = new FollowingCopy("teacher", model(options.get("student")), student,
                    options.path("teacher_update_rate").asDouble(0), 1, false)) {
                TokenStep steps = new TokenStep(student, new TeacherLoss<>(new TeacherModel(
                        ReferenceModel.itself(teacher.decoder()), Optional.of(new TeacherPrompts(longer))), sdft),
                        ForwardOptions.PLAIN);
                replay(name, student, followed(steps, teacher), step -> {
                    Map<Example, int[]> rows = answers(batches, step, "teacher_input_ids");
                    rows.forEach((row, read) -> longer.put(IntBuffer.wrap(AnswerWriter.prompt(row)),
                            Arrays.copyOf(read, read.length - AnswerWriter.answer(row).length)));
                    return new Batch(List.of(List.copyOf(rows.keySet())), 0, List.of(), Map.of());
                });
            }
        }
    }

    private static TrainStep followed(TrainStep step, FollowingCopy teacher) {
        return new TrainStep() {
            @Override public Result train(Batch batch, long seed, long done) { return step.train(batch, seed, done); }

            @Override public Result evaluate(Batch batch) { return step.evaluate(batch); }

            @Override public void stepped(long steps) { teacher.stepped(steps); }
        };
    }

    static void replay(String name, Decoder student, TrainStep steps, IntFunction<Batch> batches) {
        JsonNode golden = Golden.json(RUNS.resolve(name).resolve("golden.json"));
        JsonNode options = golden.get("options");
        try (Optimizer optimizer = TrainerGoldenTest.optimizer(options, student.parameters())) {
            Trainer trainer = TrainerGoldenTest.trainer(student.parameters(), steps, optimizer, options);
            for (int step = 0; step < options.get("max_steps").asInt(); step++) {
                StepReport report = trainer.step(batches.apply(step)).report();
                JsonNode expected = golden.get("history").get(step);
                assertThat(report.loss()).as("loss of step %d", step + 1).isCloseTo(expected.get("loss").asDouble(),
                        within(2e-5));
                double norm = expected.get("grad_norm").asDouble();
                assertThat(report.gradientNorm()).as("norm of step %d", step + 1).isCloseTo(norm, within(1e-3 * norm));
            }
            double tolerance = options.get("optim").asString().equals("sgd") ? 1e-6 : 1e-4;
            TrainerGoldenTest.weights(student.parameters(), RUNS.resolve(name), tolerance);
        }
    }

    /** Rows of a prompt and an answer, each with what the teacher reads. */
    private static Map<Example, int[]> answers(Fixture batches, int step, String teacher) {
        String of = "step" + step + ".micro0.";
        List<int[]> prompts = unpadded(batches, of + "prompt_ids", of + "prompt_mask");
        List<int[]> answers = unpadded(batches, of + "completion_ids", of + "completion_mask");
        boolean others = batches.names().contains(of + teacher);
        List<int[]> read = others ? unpadded(batches, of + teacher, of + "teacher_attention_mask") : prompts;
        boolean before = batches.names().contains(of + "old_per_token_logps");
        float[] old;
        try (Scope scope = Scope.open()) {
            old = before ? batches.get(of + "old_per_token_logps").toFloats() : new float[0];
        }
        Map<Example, int[]> rows = new LinkedHashMap<>();
        for (int i = 0; i < prompts.size(); i++) {
            Example row = new Example(Example.of(prompts.get(i), List.of(answers.get(i))).packed());
            int from = i * old.length / prompts.size();
            rows.put(before
                    ? row.with(Column.BEHAVIOUR, Arrays.copyOfRange(old, from, from + answers.get(i).length))
                    : row, read.get(i));
        }
        return rows;
    }

    private static List<int[]> unpadded(Fixture batches, String ids, String mask) {
        int[] all = batches.ints(ids);
        int[] kept = batches.ints(mask);
        int width;
        try (Scope scope = Scope.open()) {
            width = (int) batches.get(ids).size(1);
        }
        return IntStream.range(0, all.length / width).mapToObj(row -> IntStream.range(row * width, (row + 1) * width)
                .filter(i -> kept[i] != 0).map(i -> all[i]).toArray()).toList();
    }
}
