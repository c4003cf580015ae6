package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.model.StoredManifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class RunPlanCommandTest {
    @TempDir
    Path folder;

    private Cli run(String command) throws IOException {
        Path data = Files.write(folder.resolve("rows.jsonl"), IntStream.range(0, 60)
                .mapToObj("{\"prompt\": \"Say %d\", \"completion\": \"say(%<d)\"}"::formatted).toList());
        Path file = Files.writeString(folder.resolve("run.yaml"), "model: " + Cli.MODEL + "\ndata: " + data + "\n");
        Map<String, Path> paths = Map.of("MODEL", Cli.MODEL, "DATA", data, "FILE", file, "OUT", folder.resolve("run"));
        return Cli.run(
                Stream.of(command.split(" ")).map(word -> paths.containsKey(word) ? paths.get(word).toString() : word)
                        .toArray(String[]::new));
    }

    private static List<String> plan(String text) {
        return text.lines().filter(line -> line.contains("plan: ") && !line.contains("memory plan")).toList();
    }

    @Test
    void theTrainingPrintsTheSamePlanBeforeItOpensTheModel() throws IOException {
        String flags = "train --model MODEL --data DATA --out OUT --num_train_epochs 1 --verdict false --dtype fp32";
        Cli planned = run("plan " + flags);
        assertThat(planned.out()).contains("57 rows to train and 3 held out", "15 steps of 4 rows", "GB of memory",
                "expected time");
        assertThat(folder.resolve("run")).doesNotExist();
        Cli trained = run(flags);
        assertThat(plan(trained.err())).isEqualTo(plan(planned.out()));
        assertThat(trained.err()).containsSubsequence("expected time", "memory plan");
        assertThat(folder.resolve("run/checkpoint-15")).exists();
        assertThat(StoredManifest.read(folder.resolve("run")).origins())
                .containsEntry("learning_rate", "chosen by hone train");
    }

    /** The budget is below the least time of three steps on any machine. */
    @Test
    void aSingleMethodStoresItsBudgetAsSteps() throws IOException {
        Cli cli = run("sft FILE --out OUT --num_train_epochs 1000000 --time_budget 0.01s --stop_at 1 --verdict false");
        assertThat(cli.code()).as(cli.err()).isZero();
        assertThat(cli.err()).contains("time_budget 0.01s allows", "of 8,000,000 planned steps");
        assertThat(StoredManifest.read(folder.resolve("run")).number("max_steps")).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"plan sft FILE, 24 steps of 8 rows", "plan FILE, equivalent command: hone sft",
            "plan MODEL --data DATA --objective sft --max_steps 7, 7 steps",
            "plan launch --devices 2 sft FILE --device h100, on each of 2 devices; h100 has 80.0 GB",
            "plan grpo DATA --model MODEL --reward exact_match --device cpu, 60 prompts",
            "plan sft FILE --time_budget 1h, allows all 24 planned steps"})
    void readsATrainingCommandOrItsFile(String command, String expected) throws IOException {
        Cli cli = run(command);
        assertThat(cli.code()).as(cli.err()).isZero();
        assertThat(cli.out()).contains(expected, "policy: weights");
    }

    @ParameterizedTest
    @CsvSource({"plan sft FILE --betta 1, betta", "plan dpo FILE, chosen", "plan grpo FILE, reward",
            "plan sft FILE --objective dpo, objective", "plan sft --model MODEL, data"})
    void refusesWhatTheRunWouldRefuse(String command, String named) throws IOException {
        assertThat(run(command).refusal()).contains(named);
    }
}
