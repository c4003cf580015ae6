package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.Overrides;
import tools.jackson.databind.node.ObjectNode;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.Main;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.resume.PipelineState;
import dev.hone.testkit.QuickChildren;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.WorseAnswers;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pipelines of toy size: every mistake is told before anything runs, what is done stays, what was interrupted goes on.
 */
@Tag("slow")
@ExtendWith(QuickChildren.class)
class PipelineCommandTest {
    @TempDir
    Path folder;

    @BeforeEach
    void data() throws IOException {
        write("rows.jsonl", "{\"prompt\": \"Say %d\", \"completion\": \" It is %d.\"}");
        write("pairs.jsonl", "{\"prompt\": \"Say %d\", \"chosen\": \" It is.\", \"rejected\": \" No, %d.\"}");
        write("prompts.jsonl", "{\"prompt\": \"Say %d\"}");
    }

    private void write(String name, String row) throws IOException {
        Files.writeString(folder.resolve(name), IntStream.range(0, 8).mapToObj(i -> row.replace("%d", "" + i))
                .collect(Collectors.joining("\n")));
    }

    private String stage(String command, String data, String... more) {
        return "  - command: " + command + "\n    data: " + folder.resolve(data) + "\n"
                + IntStream.range(0, more.length).mapToObj(i -> "    " + more[i] + "\n").collect(Collectors.joining());
    }

    private Path file(String... stages) throws IOException {
        return Files.writeString(folder.resolve("pipeline.yaml"), "out: " + folder.resolve("out") + "\nmodel: "
                + Cli.MODEL + "\ndtype: fp32\nchat_template: none\nsamples: 0\ntensorboard: false\nseed: 3\nstages:\n"
                + String.join("", stages));
    }

    private Cli run(Path file, String... more) {
        String[] words = new String[more.length + 2];
        words[0] = "pipeline";
        words[1] = file.toString();
        System.arraycopy(more, 0, words, 2, more.length);
        return Cli.run(words);
    }

    private static void ended(Cli cli) { assertThat(cli.code()).as(cli.err()).isZero(); }

    private FileTime written(String stage) throws IOException {
        return Files.getLastModifiedTime(folder.resolve("out").resolve(stage).resolve("model/model.safetensors"));
    }

    @Test
    void goesFromAModelToOneThatLearnedFromRewards() throws IOException {
        Path file = file(stage("sft", "rows.jsonl", "max_steps: 2"), stage("reward", "pairs.jsonl", "max_steps: 2"),
                stage("gate", "pairs.jsonl", "reward_model: stage reward", "gate_accuracy: 0.000001"),
                stage("ppo", "prompts.jsonl", "reward_model: previous", "max_steps: 2", "max_completion_length: 6",
                        "per_device_train_batch_size: 4", "num_iterations: 1"),
                stage("evaluate", "prompts.jsonl", "reward_model: stage reward", "reward: length(target=5):0",
                        "max_completion_length: 6", "max_samples: 5"));
        Cli first = run(file);
        assertThat(first.code()).as(first.err()).isZero();
        assertThat(first.out().lines().filter(line -> line.contains(" ran "))).hasSize(5);
        assertThat(first.err()).contains("[4/5] ppo", "time: rollout ",
                folder.resolve("out/sft/model") + " answers 5 prompts",
                folder.resolve("out/ppo/model") + " answers 5 prompts");
        assertThat(Files.readString(folder.resolve("out/evaluate/evaluation.json"))).contains("\"before\"",
                "rewards/length/mean", "rewards/model/mean", "\"rate\"", "\"pairs\" : 5");
        assertThat(Files.readAllLines(folder.resolve("out/evaluate/answers.jsonl"))).hasSize(5);
        assertThat(folder.resolve("out/gate/gate.json")).content().contains("accuracy");
        assertThat(folder.resolve("out/ppo/report.html")).content().contains("Completions and their rewards", "Best",
                "Time per phase", "advantage");
        assertThat(Files.readAllLines(folder.resolve("out/ppo/rollouts.jsonl"))).hasSize(8)
                .allMatch(line -> line.contains("\"advantage\":") && line.contains("\"kl\":"));
    }

    @Test
    void theLastModelIsComparedWithTheFirst() throws IOException {
        ended(run(file(stage("sft", "rows.jsonl", "name: learn", "max_steps: 60", "learning_rate: 1e-2"),
                stage("sft", "rows.jsonl", "name: idle", "max_steps: 1", "learning_rate: 1e-9", "verdict: true"))));
        Path out = folder.resolve("out");
        RunVerdict.Change stage = RunVerdict.read(out.resolve("idle")).orElseThrow().checks().getFirst().change()
                .orElseThrow();
        RunVerdict.Change whole = RunVerdict.read(out).orElseThrow().checks().getFirst().change().orElseThrow();
        assertThat(stage.before()).isEqualTo(stage.after()).isEqualTo(whole.after()).isPositive();
        assertThat(whole.before()).isZero();
        assertThat(RunVerdict.readOfBaseline(out.resolve("learn"))).isEmpty();
    }

    @Test
    void theReportHasTheWorseAnswersOfAStageUntilItTrainsAgain() throws IOException {
        Path file = file(stage("sft", "rows.jsonl", "max_steps: 1"));
        ended(run(file));
        Path stage = folder.resolve("out/sft");
        try (OutFolder _ = OutFolder.claim(stage, _ -> {}, OutFiles.RUN)) {
            new WorseAnswers(List.of(new RunVerdict.Answer("When?", "At nine.", "Nine.", "Never.")), List.of())
                    .write(stage);
        }
        ended(run(file, "--resume"));
        assertThat(folder.resolve("out/pipeline.html")).content().contains("Answers that got worse in sft", "Never.");
        ended(Cli.run("sft", "--model", Cli.MODEL.toString(), "--data", folder.resolve("rows.jsonl").toString(),
                "--out",
                stage.toString(), "--dtype", "fp32", "--chat_template", "none", "--seed", "3", "--max_steps", "1",
                "--verdict", "false", "--resume"));
        assertThat(WorseAnswers.read(stage)).isEqualTo(WorseAnswers.NONE);
    }

    @Test
    void trainsOnThePairsOfAnEarlierStage() throws IOException {
        Path file = file(stage("generate", "prompts.jsonl", "reward: length(target=99, unit=characters)", "pairs: true",
                "num_return_sequences: 4", "temperature: 1", "max_new_tokens: 24", "stop: [e]"),
                "  - command: dpo\n    data: stage generate(size=4)\n    max_steps: 1\n");
        assertThat(run(file, "--skip", "generate").refusal()).contains("no data of the stage generate");
        assertThat(run(file, "--dpo.data", "stage other").refusal()).contains("stage that writes data: generate");
        assertThat(run(file, "--dpo.model", "stage generate").refusal()).contains("an earlier stage with a model");
        ended(run(file));
        assertThat(folder.resolve("out/generate/rows.jsonl")).content().contains("\"chosen\"", "\"rejected\"");
        FileTime first = written("dpo");
        ended(run(file));
        assertThat(written("dpo")).isEqualTo(first);
        ended(run(file, "--generate.seed", "4"));
        assertThat(written("dpo")).isNotEqualTo(first);
    }

    @Test
    void theTextOfATemplateNamesNoFiles() throws IOException {
        Path file = file(stage("sft", "rows.jsonl", "chat_template: '" + folder + "/{{ messages[0].content }}'"));
        PipelineStage stage = new PipelinePlan(file, Main.COMMANDS.stages(), Overrides.of(Map.of())).stages()
                .getFirst();
        String digest = stage.digest(Map.of());
        write("unrelated.jsonl", "{}");
        assertThat(stage.digest(Map.of())).isEqualTo(digest);
    }

    @Test
    void aSheetChangesWithItsWorkbook() throws IOException {
        write("faq.xlsx", "old");
        PipelineStage stage = new PipelinePlan(file(stage("sft", "faq.xlsx#Prices")), Main.COMMANDS.stages(),
                Overrides.of(Map.of())).stages()
                .getFirst();
        String digest = stage.digest(Map.of());
        write("faq.xlsx", "new");
        assertThat(stage.digest(Map.of())).isNotEqualTo(digest);
    }

    @Test
    void tellsEveryMistakeOfEveryStageBeforeAnythingRuns() throws IOException {
        Cli cli = run(file(stage("sft", "rows.jsonl", "lerning_rate: 1"), stage("reward", "nowhere.jsonl"),
                stage("gate", "pairs.jsonl", "reward_model: stage rewrd"),
                stage("grpo", "prompts.jsonl", "reward: lenth", "per_device_train_batch_size: 7"),
                stage("fly", "rows.jsonl"), stage("sft", "rows.jsonl"),
                stage("kto", "rows.jsonl", "out: there")));
        assertThat(cli.code()).isEqualTo(2);
        assertThat(cli.err()).contains("8 mistakes", "stage sft: lerning_rate", "pipeline.yaml:11", "learning_rate?",
                "nowhere.jsonl", "stage gate: reward_model", "an earlier stage with a model: sft, reward", "lenth",
                "multiple of num_generations", "fly", "There already is a stage sft", "The pipeline sets this value");
        assertThat(folder.resolve("out")).doesNotExist();
    }

    @Test
    void readsTheDataOfAllStagesBeforeTheFirstOneTrains() throws IOException {
        write("broken.jsonl", "{\"prompt\": \"Say %d\"");
        Cli cli = run(file(stage("sft", "rows.jsonl"), stage("reward", "prompts.jsonl"),
                stage("gate", "rows.jsonl", "reward_model: previous"),
                stage("ppo", "broken.jsonl", "reward_model: previous"),
                stage("evaluate", "broken.jsonl", "reward_model: previous")));
        assertThat(cli.code()).isEqualTo(2);
        assertThat(cli.err()).contains("stage reward: ", "stage gate: ", "stage ppo: ", "stage evaluate: ",
                "No stage has run");
        assertThat(folder.resolve("out")).doesNotExist();
    }

    @Test
    void flagsOverrideTheFile() throws IOException {
        Path file = file(stage("sft", "rows.jsonl(size=4)", "max_steps: 5"),
                stage("dpo", "pairs.jsonl", "name: second-one", "model: stage sft"));
        Path out = folder.resolve("other");
        ended(run(file, "--max_steps", "1", "--second-one.beta", "0.3", "--out", out.toString(), "--model",
                Cli.MODEL.toString()));
        assertThat(out.resolve("sft/checkpoint-1")).exists();
        assertThat(out.resolve("second-one/manifest.json")).content().contains("\"beta\" : 0.3",
                out.resolve("sft/model").toString());
        assertThat(out.resolve("pipeline.html")).content().contains("<h1>Unchecked: ",
                "href=\"second-one/report.html\"");
        assertThat(run(file, "--dataset_name", folder.resolve("rows.jsonl").toString(), "--third.beta", "1", "--sead",
                "1", "--sft.max_steps", "many").refusal()).contains("4 mistakes", "the stages read different data",
                        "third.beta", "sead", "flag --sft.max_steps");
    }

    @Test
    void maxTimeEndsAStageWithAModel() throws IOException {
        Path file = file(stage("sft", "rows.jsonl", "max_steps: 100000", "max_time: 0.001s"));
        assertThat(run(file).err()).contains("max_time has passed after step");
        assertThat(folder.resolve("out/sft/model/model.safetensors")).exists();
        assertThat(run(file, "--max_time", "30").refusal()).contains("max_time", "30m");
    }

    @Test
    @Tag("slow")
    void aStageRunsOnSeveralDevicesAndRestartsItsRanks() throws IOException {
        List<ProcessHandle> earlier = ProcessHandle.current().children().toList();
        CompletableFuture<Void> kill = CompletableFuture.runAsync(() -> Awaitility.await()
                .until(() -> Files.exists(folder.resolve("out/sft-rank-1.log")) && ProcessHandle.current()
                        .children()
                        .filter(child -> !earlier.contains(child) && child.info().command().orElse("").endsWith("java"))
                        .findAny().map(ProcessHandle::destroyForcibly).orElse(false)));
        Cli cli = run(file(stage("sft", "rows.jsonl", "max_steps: 1", "devices: 2", "device: cpu", "max_restarts: 1")));
        kill.join();
        ended(cli);
        assertThat(cli.err()).contains("restarting all ranks from the last checkpoint, 1 of 1");
        assertThat(cli.out()).containsPattern("sft +ran .* loss ");
        assertThat(folder.resolve("out/sft/metrics.jsonl")).content().contains("ranks/slowest");
    }

    @Test
    void aStageAlsoSavesByTime() throws IOException {
        Path file = file(stage("sft", "rows.jsonl", "max_steps: 2", "save_time: 0.000001s"),
                stage("dpo", "pairs.jsonl", "max_steps: 2"));
        ended(run(file, "--devices", "all"));
        assertThat(folder.resolve("out/sft/checkpoint-1")).exists();
        assertThat(folder.resolve("out/dpo/checkpoint-1")).doesNotExist();
    }

    @Test
    void sharedKeysThatNoStageKnowsAreMistakes() throws IOException {
        Path file = file(stage("sft", "rows.jsonl"));
        Files.writeString(file, Files.readString(file).replace("seed: 3", "sead: 3").replace("out: ", "aut: "));
        assertThat(run(file).refusal()).contains("3 mistakes", "sead", "aut", "out: found nothing");
    }

    /** Gives the state the form of 0714b485: other digests, none of contents, fewer settings and other texts of numbers. */
    private void makeOld(Consumer<ObjectNode> change) {
        Path file = folder.resolve("out").resolve(PipelineState.FILE);
        ObjectNode state = Results.read(file, ObjectNode.class).orElseThrow();
        state.path("stages").forEachEntry((name, entry) -> entry.asObject().put("digest", "old " + name)
                .without("contents").asObject().withObjectProperty("settings").put("logging_steps", "10")
                .remove("property_dropout"));
        change.accept(state.without("out"));
        Results.replace(file, state);
    }

    @Test
    void theStagesOfAnOldVersionAreAcceptedOnce() throws IOException {
        Path base = TinyRlhf.copy(Cli.MODEL, folder.resolve("base"));
        Path file = file(stage("sft", "rows.jsonl", "max_steps: 1", "model: " + base),
                stage("dpo", "pairs.jsonl", "max_steps: 1"));
        ended(run(file));
        makeOld(state -> state.withObject("/stages/sft").put("state", "begun"));
        assertThat(run(file, "--resume").refusal()).contains("dpo (stage sft changed)");
        makeOld(state -> state.withObject("/stages/sft").put("state", "done"));
        assertThat(run(file, "--resume", "--sft.property_dropout", "0.25").refusal())
                .contains("sft (property_dropout changed)");
        assertThat(run(file, "--resume", "--sft.model", Cli.MODEL.toString()).refusal())
                .contains("sft (model changed)");
        String pairs = Files.readString(folder.resolve("pairs.jsonl"));
        Files.writeString(folder.resolve("pairs.jsonl"), pairs.replace("No", "Nay"));
        assertThat(run(file, "--resume").refusal()).contains("the training of dpo (data changed)");
        assertThat(run(file, "--resume", "--skip", "dpo").err()).contains("sft: already done");

        Files.writeString(folder.resolve("pairs.jsonl"), pairs);
        assertThat(run(file, "--resume").err()).contains("sft: already done", "dpo: already done");
        Files.writeString(base.resolve("config.json"), "\n", StandardOpenOption.APPEND);
        assertThat(run(file, "--resume").refusal()).contains("sft (model changed)");
    }

    @Test
    void aFileInsideItsOutFolderMovesWithIt() throws IOException {
        Path out = Files.createDirectory(folder.resolve("out"));
        Files.move(folder.resolve("rows.jsonl"), out.resolve("rows.jsonl"));
        ended(run(Files.move(file(stage("sft", "out/rows.jsonl", "max_steps: 1")), out.resolve("own.yaml"))));
        Path moved = Files.move(out, folder.resolve("moved"));
        assertThat(run(moved.resolve("own.yaml"), "--resume").err()).contains("sft: already done");
        assertThat(out).doesNotExist();
    }

    @Test
    void aGateThatIsNotPassedEndsThePipeline() throws IOException {
        Path file = file(stage("reward", "pairs.jsonl", "max_steps: 1", "learning_rate: 1e-9"),
                stage("gate", "pairs.jsonl", "reward_model: previous", "gate_accuracy: 1"),
                stage("ppo", "prompts.jsonl", "reward_model: previous"));
        write("pairs.jsonl", "{\"prompt\": \"Say %d\", \"chosen\": \" a %d\", \"rejected\": \" b %d\"}");
        String rows = Files.readString(folder.resolve("pairs.jsonl"));
        Files.writeString(folder.resolve("pairs.jsonl"), rows + "\n" + rows.replace("chosen", "c").replace("rejected",
                "chosen").replace("\"c\"", "\"rejected\""));
        Cli cli = run(file);
        assertThat(cli.code()).isEqualTo(2);
        assertThat(cli.err()).contains("chooses the better answer in 50.0 %", "gate_accuracy");
        assertThat(folder.resolve("out/ppo")).doesNotExist();
    }
}
