package dev.hone.train.choice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import module java.base;
import dev.hone.model.HubFolder;
import dev.hone.model.hub.WeightScale;
import dev.hone.model.layer.StoredTensors;
import dev.hone.tensor.DType;
import dev.hone.tensor.safetensors.SafetensorsWriter;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.run.Launcher;
import dev.hone.train.run.TrainingJob;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LearningRateTest {
    @TempDir
    Path folder;

    /** The same outputs from matrices that are ten times as large: each norm undoes the factor. */
    private Path scaled(RecipeRuns runs) {
        Path model = runs.withTokenizer(RecipeRuns.POLICY);
        try (StoredTensors stored = StoredTensors.ofModel(RecipeRuns.POLICY)) {
            SafetensorsWriter.write(model.resolve("model.safetensors"), stored.names().stream().map(name -> HubFolder
                    .entry(name, DType.FLOAT32, stored.info(name).shape(), () -> stored.read(name)
                            .mul(name.endsWith("bias") ? 1 : name.contains("norm") ? 0.1 : 10)))
                    .toList());
        }
        return model;
    }

    private record Learned(double rate, double[] losses) {
        /** The steps after which the loss has lost a third. */
        double steps() {
            return IntStream.range(0, losses.length).filter(step -> losses[step] < losses[0] * 2 / 3).findFirst()
                    .orElseThrow();
        }
    }

    private Learned train(RecipeRuns runs, Path model, String out, Map<String, Object> more) {
        Map<String, Object> values = new HashMap<>(Map.of("model", model, "data", runs.data("gkd").toString(), "out",
                folder.resolve(out), "chat_template", "none", "dtype", "fp32", "verdict", false, "logging_steps", 1));
        values.putAll(more);
        TrainingChoice choice = Launcher.choose(values, Launcher.Program.NONE, _ -> {});
        Launcher.of(choice, values, "")
                .run(new TrainingJob.RunContext(List.of(), new PrintStream(runs.told(), true), () -> false));
        return new Learned((Double) choice.settings().get("learning_rate"), runs.history(out).curve("loss").ys());
    }

    @Test
    void aModelWithLargerMatricesLearnsAboutAsFast() {
        RecipeRuns runs = RecipeRuns.in(folder);
        Path larger = scaled(runs);
        assertThat(WeightScale.of(larger).orElseThrow()).isCloseTo(10 * WeightScale.of(RecipeRuns.POLICY).orElseThrow(),
                withinPercentage(1e-6));

        for (String mode : List.of("full", "lora")) {
            Learned usual = train(runs, RecipeRuns.POLICY, "usual-" + mode,
                    Map.of("train_mode", mode, "max_steps", 80));
            Learned large = train(runs, larger, "large-" + mode, Map.of("train_mode", mode, "max_steps", 80));

            assertThat(large.losses()[0]).isCloseTo(usual.losses()[0], withinPercentage(0.1));
            assertThat(large.steps() / usual.steps()).as(mode).isBetween(0.5, 2.0);
        }
    }

    @Test
    void aResumedRunKeepsItsRate() throws IOException {
        RecipeRuns runs = RecipeRuns.in(folder);
        double rate = train(runs, RecipeRuns.POLICY, "run", Map.of("max_steps", 3)).rate();

        assertThat(Launcher.choose(Map.of("model", scaled(runs), "data", runs.data("gkd").toString(), "out",
                folder.resolve("run"), "resume", true), Launcher.Program.NONE, _ -> {}).settings())
                .containsEntry("learning_rate", rate);
    }

    @Test
    void aFolderWithoutWeightsHasNoScale() throws IOException {
        Files.copy(RecipeRuns.POLICY.resolve("config.json"), folder.resolve("config.json"));
        assertThat(WeightScale.of(folder)).isEmpty();
    }
}
