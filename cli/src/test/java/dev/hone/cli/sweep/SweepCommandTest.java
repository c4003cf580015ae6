package dev.hone.cli.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.cli.Runs;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.Main;
import dev.hone.config.YamlFile.Section;
import dev.hone.model.StoredManifest;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.stage.Stage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sweeps of toy size: bad trials end early, and the others come to what runs of their own would have come to. */
@Tag("slow")
class SweepCommandTest {
    @TempDir
    Path folder;

    @BeforeEach
    void data() throws IOException {
        Files.writeString(folder.resolve("rows.jsonl"), IntStream.range(0, 24)
                .mapToObj(i -> "{\"prompt\": \"Say %d: \", \"completion\": \"It is %d.\"}".formatted(i, i))
                .collect(Collectors.joining("\n")));
    }

    private Cli sweep(String more) {
        return Cli.run(("sweep sft --model " + Cli.MODEL + " --data " + folder.resolve("rows.jsonl") + " --out "
                + folder.resolve("out") + " --dtype fp32 --tensorboard false --chat_template none --eval_split 0.25"
                + " --max_steps 9 --eval_steps 4 " + more).split(" "));
    }

    private String model(int trial) { return "out/trial-" + trial + "/model"; }

    @Test
    void theBestGoOnAndEndAsIfNothingHadStoppedThem() throws IOException {
        Cli cli = sweep("--learning_rate 1e-5,1e-3,1e-2");
        assertThat(cli.code()).as(cli.err()).isZero();
        assertThat(cli.err()).contains("[trial 1 of 3, to 33 % of the run] learning_rate 1e-5", "[trial 3 of 3] ");
        List<String> table = cli.lines().stream().filter(line -> line.contains(" %")).toList();
        assertThat(table).hasSize(3);
        assertThat(table.getFirst()).contains("1e-2", "100 %");
        assertThat(table.getLast()).contains("1e-5", "33 %");
        assertThat(folder.resolve(model(3))).isDirectory();
        assertThat(folder.resolve(model(1))).doesNotExist();
        assertThat(folder.resolve("out/trial-1/checkpoint-3")).isDirectory();
        assertThat(folder.resolve("out/report.html")).content().contains("Sweep of hone sft",
                "<span>--learning_rate</span> <span>1e-2</span>",
                "3: learning_rate 1e-2");

        String again = cli.lines().stream().filter(line -> line.startsWith("again: ")).findFirst().orElseThrow();
        Cli alone = Cli.run(again.replaceFirst("again: +hone ", "").split(" "));
        assertThat(alone.code()).as(alone.err()).isZero();
        assertThat(Runs.weights(folder.resolve(model(3)))).isEqualTo(Runs.weights(folder.resolve("out/best/model")));
    }

    @Test
    void whatWasStoppedGoesOnWithWhatIsMissing() throws IOException {
        String trials = "--lr_scheduler_type linear,cosine --learning_rate 1e-3,1e-2 --reduction_factor 2";
        Cli whole = sweep(trials);
        assertThat(whole.code()).as(whole.err()).isZero();
        assertThat(sweep(trials).refusal()).contains("out: found a sweep", "--resume");
        assertThat(sweep("--learning_rate 1e-3,1e-2 --resume").refusal()).contains("a sweep with other settings");

        // as a process leaves it that was killed before it could note down what a trial came to last
        Path state = folder.resolve("out/sweep.json");
        String noted = Files.readString(state);
        Files.writeString(state, noted.replaceFirst("(\"results\" : \\[ [^,\\]]+), [^,\\]]+]", "$1 ]"));
        Cli resumed = sweep(trials + " --resume");
        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(resumed.err()).contains("[trial 2 of 4").doesNotContain("[trial 1 of 4", "[trial 3 of 4");
        assertThat(results(Files.readString(state))).isEqualTo(results(noted));
        assertThat(sweep("--learning_rate 1e-3,1e-2 --reduction_factor 1 --overwrite").code()).isZero();
        assertThat(folder.resolve("out/trial-4/checkpoint-9")).doesNotExist();
    }

    @Test
    void aSweepOfAnOldVersionIsAcceptedOnce() throws IOException {
        String trials = "--learning_rate 1e-3,1e-2 --reduction_factor 1";
        assertThat(sweep(trials).code()).isZero();
        Path state = folder.resolve("out/sweep.json");
        String current = Files.readString(state);
        String other = current.replaceAll("\\p{XDigit}{64}", "other");
        Map.of(other, "other settings", current.replace("\"format\" : 2", "\"format\" : 3"), "newer Hone",
                current.substring(0, 50), "sweep.json").forEach((text, cause) -> {
                    AtomicFiles.replace(state, text.getBytes(StandardCharsets.UTF_8));
                    assertThat(sweep(trials + " --resume").refusal()).contains(cause);
                    assertThat(state).hasContent(text);
                });

        Files.writeString(state, other.replace("\"format\" : 2,", ""));
        Path manifest = folder.resolve("out/trial-1").resolve(StoredManifest.FILE);
        Files.writeString(manifest, Files.readString(manifest).replaceFirst("\"max_skipped_steps\"[^,]*,", ""));
        assertThat(sweep(trials + " --resume --max_skipped_steps 77").refusal()).contains("other settings");
        String rows = Files.readString(folder.resolve("rows.jsonl"));
        Files.writeString(folder.resolve("rows.jsonl"), rows.replace("Say", "Tell"));
        assertThat(sweep(trials + " --resume").refusal()).contains("other settings");
        Files.writeString(folder.resolve("rows.jsonl"), rows);
        assertThat(sweep(trials + " --resume").code()).isZero();
        assertThat(state).hasContent(current);
    }

    private static List<String> results(String state) {
        return Pattern.compile("\"results\" : \\[[^]]*]").matcher(state).results().map(MatchResult::group).toList();
    }

    @Test
    void settingsThatChangeTheHeldOutTokensAreRefused() {
        assertThat(sweep("--max_length 64,8").refusal()).contains("max_length", "easiest tokens", "--metric");
        assertThat(sweep("--completion_only_loss true,false").refusal()).contains("completion_only_loss");
        assertThat(folder.resolve("out/trial-1")).doesNotExist();
    }

    @Test
    void aTrialThatFailsIsToldAndTheOthersGoOn() {
        Cli cli = sweep("--max_length 64,2 --metric eval_loss --reduction_factor 1");
        assertThat(cli.code()).as(cli.err()).isZero();
        assertThat(cli.err()).contains("trial 2 failed; the other trials continue");
        assertThat(cli.out()).contains("failed: ", "best:   eval_loss ", "with max_length 64");
    }

    @Test
    void aFileNamesTheMethodAndMistakesOfAllTrialsAreToldBeforeAnythingRuns() throws IOException {
        Path file = Files.writeString(folder.resolve("sweep.yaml"), """
                command: sft
                model: %s
                data: %s
                out: %s
                learning_rate: [1e-3, x]
                max_stebs: 3
                n_trials: 2
                """.formatted(Cli.MODEL, folder.resolve("rows.jsonl"), folder.resolve("out")));
        Cli wrong = Cli.run("sweep", file.toString());
        assertThat(wrong.code()).isEqualTo(2);
        assertThat(wrong.err()).contains("max_stebs", "sweep.yaml:6", "learning_rate: found \"x\"");
        Files.writeString(file, Files.readString(file).replace("x]", "1e-2]").replace("max_stebs", "max_steps"));
        assertThat(Cli.run("sweep", file.toString()).refusal()).contains("eval_split", "memorises them best");
        assertThat(folder.resolve("out")).doesNotExist();
        Cli cli = Cli.run("sweep", file.toString(), "--eval_split", "0.2", "--chat_template", "none", "--metric",
                "eval_accurcy");
        assertThat(cli.code()).isEqualTo(2);
        assertThat(cli.err()).contains("found eval_accurcy", "eval_loss, ");
    }

    /** The loss of a larger beta is smaller with the same answers. */
    @Test
    void whereTheLossItselfIsSweptAnAccuracyDecides() throws IOException {
        Path pairs = Files.writeString(folder.resolve("pairs.jsonl"), IntStream.range(0, 8)
                .mapToObj(i -> "{\"prompt\": \"Say %d\", \"chosen\": \" Yes.\", \"rejected\": \" No.\"}".formatted(i))
                .collect(Collectors.joining("\n")));
        Cli cli = Cli.model("sweep", "dpo", "--data", pairs.toString());
        assertThat(cli.code()).isEqualTo(2);
        cli = Cli.run("sweep", "dpo", "--model", Cli.MODEL.toString(), "--data", pairs.toString(), "--beta", "0.1,0.5",
                "--out", folder.resolve("out").toString(), "--eval_split", "0.5", "--max_steps", "2",
                "--chat_template", "none", "--dtype", "fp32");
        assertThat(cli.code()).as(cli.err()).isZero();
        assertThat(cli.out()).contains("best:   eval_rewards/accuracies ");
    }
}
