package dev.hone.cli.main;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.config.ConfigReader;
import dev.hone.objective.registry.Objectives;
import dev.hone.serve.JavaProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class MainTest {
    static Stream<Command> commands() { return Main.COMMANDS.all().stream(); }

    @Test
    void helpListsEveryCommandWithItsSummary() {
        Cli plain = Cli.run();
        assertThat(plain.code()).isZero();
        assertThat(plain.err()).isEmpty();
        assertThat(Cli.run("--help")).isEqualTo(plain);
        assertThat(Cli.run("help")).isEqualTo(plain);
        String all = Cli.run("help", "--all").out();
        commands().forEach(command -> assertThat(all).contains("  " + command.manual().name() + " ",
                command.manual().summary()));
        assertThat(all).contains("Exit codes", "HONE_JAVA_HOME");
    }

    @Test
    @Tag("slow")
    void aRunOfTheBoardMarksItsOwnFailure(@TempDir Path folder) throws IOException {
        ProcessBuilder run = JavaProcess.builder(Main.class.getName(), List.of("data", folder + "/missing.jsonl"),
                folder.resolve("log"));
        run.environment().put("HONE_FAILURE_MARK", folder + "/.failed");

        assertThat(run.start().onExit().join().exitValue()).isEqualTo(2);
        assertThat(folder.resolve(".failed")).exists();
    }

    @Test
    void helpFitsOneScreen() {
        List<String> lines = Cli.run("help").lines();
        assertThat(lines).hasSizeLessThan(24).allMatch(line -> line.length() <= 80);
        assertThat(lines.stream().filter(line -> line.matches("  \\w+  +.*")).map(line -> line.strip().split(" ")[0]))
                .contains("train", "chat", "serve").allMatch(name -> Main.COMMANDS.find(name).isPresent());
    }

    @Test
    void helpOfTrainHasTheMainSettingsAndMarksTheChosenOnes() {
        Cli help = Cli.run("help", "train");
        assertThat(help.lines()).hasSizeLessThan(70);
        assertThat(help.out()).contains("--model", "--time_budget", "--all").doesNotContain("--adam_beta1");
        for (Cli each : List.of(help, Cli.run("train", "--help", "--all"))) {
            assertThat(each.out().replaceAll("\\s+", " ").split(" --num_train_epochs ")[1].split(" --")[0])
                    .endsWith("(chosen by Hone)");
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("commands")
    void helpOfACommandTellsPurposeExamplesAndEverySetting(Command command) {
        String name = command.manual().name();
        Cli help = Cli.run(name, "--help");
        assertThat(help.code()).isZero();
        assertThat(help.err()).isEmpty();
        assertThat(Cli.run("help", name)).isEqualTo(help);
        assertThat(Cli.run(name, "some", "words", "-h")).isEqualTo(help);
        assertThat(help.out()).contains(command.manual().summary(), "Usage: hone " + name, "Examples:");
        String all = Cli.run("help", name, "--all").out();
        ConfigReader.of(command.settings()).keys().forEach(key -> assertThat(all).contains("  --" + key));
        assertThat(help.out().lines()).allSatisfy(line -> assertThat(line.length()).isLessThan(140));
    }

    /** A method without its entry under {@code methods} in manuals.yaml would show the names of the places. */
    @ParameterizedTest
    @MethodSource("commands")
    void everyPlaceInTheHelpIsFilled(Command command) {
        assertThat(command.manual().toString()).doesNotContain("{use}", "{data}", "{row}", "{flags}", "{name}");
    }

    @Test
    void everyMethodHasItsCommand() {
        assertThat(commands().map(command -> command.manual().name()))
                .containsAll(Objectives.commands().stream().map(Objectives.Entry::name).toList());
    }

    /** An example that does not work is worse than none: each must be read without a mistake. */
    @ParameterizedTest
    @MethodSource("commands")
    void theExamplesOfACommandAreRead(Command command) {
        assertThat(command.manual().examples()).isNotEmpty();
        for (String example : command.manual().examples()) {
            List<String> words = words(example.replaceAll(" > .*", ""));
            assertThat(words.subList(0, 2)).containsExactly("hone", command.manual().name());
            Optional<Command> planned = command.name().equals("plan")
                    ? Main.COMMANDS.find(words.get(2))
                    : Optional.empty();
            List<String> rest = command.arguments(words.subList(planned.isPresent() ? 3 : 2, words.size()));
            Command runs = rest.contains("--url")
                    ? command.meant(rest, Main.COMMANDS, "hone", note -> {})
                    : planned.orElse(command);
            assertThat(ConfigReader.of(runs.settings()).parse(rest, runs.bare(rest))).isNotNull();
        }
    }

    /** As a shell splits them. */
    private static List<String> words(String line) {
        List<String> words = new ArrayList<>();
        Matcher matcher = Pattern.compile("'([^']*)'|(\\S+)").matcher(line);
        while (matcher.find()) { words.add(matcher.group(1) == null ? matcher.group(2) : matcher.group(1)); }
        return words;
    }

    @Test
    void anUnknownCommandGetsTheNearestName() {
        Cli wrong = Cli.run("scroe", "--model", "m");
        assertThat(wrong.code()).isEqualTo(2);
        assertThat(wrong.out()).isEmpty();
        assertThat(wrong.err()).contains("no command 'scroe'", "Did you mean score?", "generate, episodes, chat")
                .doesNotContain("\tat ", "    at ");
        assertThat(Cli.run("help", "docter").refusal()).contains("Did you mean doctor?");
    }

    @Test
    void allMistakesOfACallAreToldAtOnce() {
        Cli wrong = Cli.run("score", "--modle", "m", "--max_length", "-3", "--dtype", "int4", "--data", "x");
        assertThat(wrong.code()).isEqualTo(2);
        assertThat(wrong.out()).isEmpty();
        assertThat(wrong.err()).contains("modle", "max_length", "found \"-3\"", "dtype", "int4", "fp32 or fp64")
                .doesNotContain("Exception", "    at ");
    }

    @Test
    void versionPrintsTheVersionOfTheBuild() {
        Cli version = Cli.run("--version");
        assertThat(version.code()).isZero();
        assertThat(version.out()).matches("hone \\d+\\.\\d+.*\\R").doesNotContain("${");
        assertThat(Cli.run("version")).isEqualTo(version);
    }
}
