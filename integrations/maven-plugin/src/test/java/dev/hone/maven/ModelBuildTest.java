package dev.hone.maven;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.cli.main.Main;
import dev.hone.eval.Evaluate;
import dev.hone.eval.GateException;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Trains a small model as a build does, and asks it as its test does. */
@Tag("slow")
class ModelBuildTest {
    @TempDir
    Path project;

    private Path sources;
    private Path questions;
    private final List<String> log = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    @BeforeEach
    void write() throws IOException {
        sources = Files.createDirectories(project.resolve("src/main/model"));
        Files.writeString(sources.resolve("bot.yaml"), """
                model: '%s'
                data: '%s'
                learning_rate: 0.02
                max_steps: 25
                per_device_train_batch_size: 4
                """.formatted(Golden.path("runs", "init"), sources.resolve("rows.jsonl")));
        rows("yes");
        questions = project.resolve("questions.jsonl");
        Files.writeString(questions, rows("yes", List.of("shop", "bar", "zoo", "park")));
    }

    private void rows(String answer) throws IOException {
        Files.writeString(sources.resolve("rows.jsonl"),
                rows(answer, List.of("mill", "lake", "tower", "bank", "pool", "gate")));
    }

    private static String rows(String answer, List<String> places) {
        return places.stream().map(place -> "{\"prompt\": \"Is the " + place + " open?\", \"completion\": \" " + answer
                + "\"}\n").collect(Collectors.joining());
    }

    private ModelBuild build() {
        return new ModelBuild(sources, project.resolve("target/hone"), project.resolve("target/classes/META-INF/hone"),
                "1", (arguments, folder) -> {
                    ByteArrayOutputStream told = new ByteArrayOutputStream();
                    PrintStream out = new PrintStream(told, true, StandardCharsets.UTF_8);
                    int code = Main.run(arguments, InputStream.nullInputStream(), out, out);
                    log.add(told.toString(StandardCharsets.UTF_8));
                    return code;
                }, log::add, warnings::add);
    }

    private void ask() {
        Evaluate.model(project.resolve("target/classes/META-INF/hone/bot").toString(), questions.toString(),
                project.resolve("target/evaluation").toString()).with("reward", "words(fact=answer)")
                .with("max_completion_length", 4).with("min_score", Map.of("words", "0.75")).run();
    }

    @Test
    void trainsWhatHasChangedAndWorseDataFails() throws Exception {
        assertThat(build().run()).as("%s", log).containsExactly("bot");
        Path model = project.resolve("target/classes/META-INF/hone/bot");
        assertThat(model.resolve("files.txt")).content().contains("config.json\n", "tokenizer.json\n");
        ask();

        assertThat(build().run()).isEmpty();
        assertThat(log).contains("model bot: nothing has changed since it was trained");

        rows("no");
        assertThat(build().run()).containsExactly("bot");
        assertThatThrownBy(this::ask).isInstanceOf(GateException.class).hasMessageContaining("words is ");
    }

    @Test
    void anAdapterGetsAWarningWhoseRemedyPacksTheWholeModel() throws Exception {
        Path settings = sources.resolve("bot.yaml");
        Files.writeString(settings,
                Files.readString(settings).replace("max_steps: 25", "max_steps: 1\ntrain_mode: lora\nverdict: false"));
        build().run();
        assertThat(warnings).singleElement().asString().contains("only an adapter", "add merge_adapter: true");

        Files.writeString(settings, "merge_adapter: true\n", StandardOpenOption.APPEND);
        build().run();
        assertThat(warnings).hasSize(1);
        assertThat(project.resolve("target/classes/META-INF/hone/bot/model.safetensors")).isNotEmptyFile();
    }

    @Test
    void aWorseModelFailsEveryBuildAndIsNotPacked() throws Exception {
        assertThat(build().run()).containsExactly("bot");
        Path verdict = project.resolve("target/hone/bot/verdict.json");
        String written = Files.readString(verdict);
        String worse = written.replaceFirst("(\"verdict\" : )\"\\w+\"", "$1\"worse\"");
        assertThat(worse).isNotEqualTo(written);
        Files.writeString(verdict, worse);
        for (int build = 0; build < 2; build++) {
            assertThatThrownBy(() -> build().run()).isInstanceOf(ModelBuild.FailedException.class)
                    .hasMessageContaining("the verdict of bot is worse");
            assertThat(project.resolve("target/classes/META-INF/hone/bot")).doesNotExist();
        }
    }

    @Test
    void aFailedTrainingIsTriedAgain() throws Exception {
        Files.writeString(sources.resolve("bot.yaml"), "model: missing\nlearning_rat: 1\n");
        assertThatThrownBy(() -> build().run()).isInstanceOf(ModelBuild.FailedException.class)
                .hasMessageContaining("the training of bot failed (exit code 2)");
        assertThatThrownBy(() -> build().run()).isInstanceOf(ModelBuild.FailedException.class);
        Files.delete(sources.resolve("bot.yaml"));
        assertThatThrownBy(() -> build().run()).hasMessageContaining("no YAML file in");
    }
}
