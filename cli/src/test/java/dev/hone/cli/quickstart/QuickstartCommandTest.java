package dev.hone.cli.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.config.ConfigReader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A quickstart of one step a stage: all of them are done and told; how well it learns is not to be seen at this size.
 */
@Tag("slow")
class QuickstartCommandTest {
    private static final List<String> POLICIES = List.of("sft", "grpo", "dpo", "rlhf");

    @TempDir
    Path folder;

    /** The data and the stages as the command writes them, with fewer rows. */
    private void prepare() throws IOException {
        new QuickstartFiles(folder, ConfigReader.record(QuickstartCommand.Amounts.class, Map.of()))
                .write(7, () -> 0.01, false);
        assertThat(folder.resolve("quickstart.yaml")).content().contains("max_steps: 2\n").doesNotContain("steps}");
        for (String name : List.of("held-out", "held-out-preferences")) {
            Path rows = folder.resolve("data").resolve(name + ".jsonl");
            List<String> all = Files.readAllLines(rows);
            assertThat(all).hasSize(300);
            Files.write(rows, all.subList(0, 16));
        }
        for (String name : List.of("questions", "preferences", "corrections")) {
            Path rows = folder.resolve("data").resolve(name + ".jsonl");
            Files.write(rows, Files.readAllLines(rows).subList(0, 160));
        }
    }

    @Test
    void talksThenGoesTheWholeWayAndDoesNothingTwice() throws IOException {
        prepare();
        Cli first = Cli.run("quickstart", "--out", folder.toString(), "--size", "0.01");

        assertThat(first.code()).as(first.err()).isZero();
        assertThat(first.out()).as("the shipped model speaks before anything is trained")
                .contains("you  Who are you?", "Pip  I am Pip")
                .contains("correct answers", "300 held-out pairs");
        assertThat(first.err()).contains("Demonstrations (hone sft)", "A rule as reward (hone grpo)",
                "Preferences (hone dpo)", "A reward model (hone reward)", "RLHF");
        for (String policy : POLICIES) {
            assertThat(folder.resolve(policy).resolve("model/config.json")).isNotEmptyFile();
            assertThat(first.out()).containsPattern("(?m)^" + policy + " .* % .* % .* s$");
        }
        assertThat(Files.readString(folder.resolve("report.html"))).contains("Correct answers went from 0 to",
                "The same questions after each stage");

        Cli second = Cli.run("quickstart", "--out", folder.toString(), "--size", "0.01");
        assertThat(second.code()).as(second.err()).isZero();
        assertThat(second.err()).contains("(hone sft): 480 questions", ": already done").doesNotContain("step 1/");

        Cli next = Cli.run((second.out().lines().toList().getLast().replace("  ./hone ", "") + " --write_only")
                .split(" "));
        assertThat(next.code()).as(next.err()).isZero();
        assertThat(folder.resolve("one-command/pipeline.yaml")).content().contains("command: grpo");
    }

    @Test
    void reportsThatItShortensItself() {
        List<String> notes = new ArrayList<>();
        assertThat(Quickstart.size(1.2, notes::add)).isOne();
        assertThat(Quickstart.size(0.1, notes::add)).isEqualTo(0.25);
        assertThat(notes).singleElement().asString().contains("a quarter of the steps", "--size 1");
    }

    @Test
    void leavesTheFolderOfAnOlderVersionAlone() throws IOException {
        Path documents = folder.resolve("hone-quickstart/data/documents.jsonl");
        Files.createDirectories(documents.getParent());
        Files.writeString(documents, "{}");
        Cli cli = Cli.run("quickstart", "--out", folder.resolve("hone-quickstart").toString(), "--overwrite");
        assertThat(cli.code()).isEqualTo(2);
        assertThat(cli.err()).contains("the quickstart of an older version of Hone", "--out "
                + folder.resolve("hone-quickstart-2"));
        assertThat(folder.resolve("hone-quickstart")).isDirectoryNotContaining(file -> !file.endsWith("data"));
    }

    @Test
    void takesTheAmountsOfAnOlderVersion() throws IOException {
        QuickstartCommand.Amounts amounts = ConfigReader.record(QuickstartCommand.Amounts.class,
                Map.of("instructions", 30, "pairs", 40, "epochs", 2.0, "reward_steps", 9));
        QuickstartFiles files = new QuickstartFiles(folder, amounts);
        files.write(7, () -> 1, false);
        assertThat(Files.readAllLines(folder.resolve("data/demonstrations.jsonl"))).hasSize(30);
        assertThat(Files.readAllLines(folder.resolve("data/preferences.jsonl"))).hasSize(40);
        assertThat(files.stages()).content().contains("--seed 7 --instructions 30 --epochs 2.0 --pairs 40"
                + " --reward_steps 9 does", "num_train_epochs: 2\n", "max_steps: 9", "max_steps: 60")
                .doesNotContain("steps}", "{passes}");
        assertThat(amounts.ofStart()).isFalse();
        assertThat(ConfigReader.record(QuickstartCommand.Amounts.class, Map.of("width", 64)).ofStart()).isTrue();
    }

    @Test
    void saysWhatToDoWhereItCannotWrite() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "no folder");
        Cli cli = Cli.run("quickstart", "--out", file.resolve("inside").toString());
        assertThat(cli.code()).isEqualTo(2);
        assertThat(cli.err()).contains("cannot be written", "--out").doesNotContain("\tat ");
    }
}
