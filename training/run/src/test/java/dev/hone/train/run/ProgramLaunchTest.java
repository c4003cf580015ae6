package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.Config;
import dev.hone.model.StoredManifest;
import dev.hone.objective.registry.Objectives;
import dev.hone.testkit.CheckpointFiles;
import dev.hone.testkit.Golden;
import dev.hone.train.checkpoint.EarlierRun;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramLaunchTest {
    @TempDir
    Path folder;

    private Map<String, Object> values(String columns) throws IOException {
        Path rows = Files.write(folder.resolve("rows.jsonl"),
                IntStream.range(0, 8).mapToObj(row -> "{\"prompt\": \"Say " + row + "\"" + columns + "}").toList());
        return new HashMap<>(Map.of("model", Golden.path("runs", "init"), "data", List.of(rows), "out",
                folder.resolve("run"), "max_steps", 1, "verdict", false));
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource(delimiter = '|', textBlock = """
            sft  | , "completion": " yes"
            dpo  | , "chosen": " yes", "rejected": " no"
            grpo | , "answer": "yes"
            """)
    void theRunUsesTheRowsOfItsChoiceAndStoresItsMethod(String method, String columns) throws IOException {
        Map<String, Object> values = values(columns);
        if (method.equals("grpo")) { values.putAll(Map.of("reward", "regex(pattern=e)", "max_completion_length", 2)); }
        TrainingChoice choice = Launcher.choose(values, Launcher.Program.NONE, _ -> {});
        Files.writeString(folder.resolve("rows.jsonl"), "a second reading would fail");
        RunSummary summary = Launcher.of(choice, values, "").run(
                new TrainingJob.RunContext(List.of(), new PrintStream(OutputStream.nullOutputStream()), () -> false));
        assertThat(summary.steps()).isEqualTo(1);
        assertThat(StoredManifest.read(folder.resolve("run")).method()).contains(method);
    }

    @Test
    void answersForChatsGetAMissingTemplate() throws IOException {
        Map<String, Object> values = values(", \"completion\": \"yes\"");
        Path model = Files.createDirectory(folder.resolve("base"));
        for (String file : List.of("config.json", "tokenizer.json")) {
            Files.copy(Golden.path("runs", "init").resolve(file), model.resolve(file));
        }
        values.put("model", model);
        assertThat(Launcher.choose(values, Launcher.Program.CHATS, _ -> {}).settings()).containsEntry("chat_template",
                "chatml");
        assertThat(Launcher.choose(values, Launcher.Program.NONE, _ -> {}).settings())
                .doesNotContainKey("chat_template");
    }

    @Test
    void theInputsFollowFromTheDeclarations() {
        Config config = Methods.reader(Objectives.find("ppo-lag").orElseThrow()).bind(Map.of("model", "m", "data", "d",
                "out", "o", "ptx_data", List.of("a", "b"), "cost_model", "c", "answer_schema", "s"), "");
        assertThat(config.inputs()).containsOnlyKeys("model", "data", "ptx_data", "cost_model", "answer_schema")
                .containsEntry("ptx_data", List.of("a", "b"));
    }

    @Test
    void aLaunchReadsTheEarlierRunOnceAndSkipsDamagedFiles() throws IOException {
        Path changed = checkpoint(3);
        Files.writeString(changed, Files.readString(changed).replace("PROMPT", "ROW"));
        Files.writeString(checkpoint(4), "{cut");
        assertThat(RunRules.of(EarlierRun.in(folder)).split().name()).isEqualTo("DRAW");
        checkpoint(2);
        Files.createDirectory(folder.resolve("checkpoint-6"));
        EarlierRun earlier = EarlierRun.in(folder);
        assertThat(RunRules.of(earlier).split().name()).isEqualTo("PROMPT");
        assertThat(earlier.classifier()).isEmpty();
        assertThat(earlier.during(() -> EarlierRun.in(folder))).isSameAs(earlier);
    }

    /** Returns the run.json of a checkpoint without tensors. */
    private Path checkpoint(int step) throws IOException {
        return CheckpointFiles.writeRun(Files.createDirectory(folder.resolve("checkpoint-" + step)).resolve("run.json"),
                "{\"data\": {\"eval_split_by\": \"PROMPT\"}}".getBytes(StandardCharsets.UTF_8));
    }
}
