package dev.hone.config;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.Samples.TrainingRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ForeignFileTest {
    private static final List<ForeignTool> TOOLS = List.of(ForeignTool.of("""
            _name: Alpha
            _marks: [base]
            _defaults: {all: {steps: 5}, sft: {rate: 1e-3}}
            kind: {one: {command: sft}, two: {command: dpo}}
            base: {else: {model: "{}"}}
            steps number_of_steps: {else: {max_steps: "{}"}}
            rate: {else: {learning_rate: "{}"}}
            sets:
              rows: {prefix: "{path}"}
            sets.kind: {plain: {}, else: "Write plain rows."}
            pictures: {else: "There are none here."}
            quick: {note: "It is always quick."}
            """), ForeignTool.of("""
            _name: Beta
            _marks: [other]
            _defaults: {all: {}}
            length other: {else: {max_steps: "{}"}}
            """));

    @TempDir
    Path folder;

    private Path file(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }

    @Test
    void writesEachSettingWithItsOrigin() throws IOException {
        ForeignFile file = ForeignFile.read(file("their.yaml", "kind: one\nbase: m\nsets: [{path: a}]\nquick: 1\n"), "",
                TOOLS);
        ForeignFile.Converted made = file.convert(Samples.reader());
        assertThat(List.of(file.tool(), file.command())).containsExactly("Alpha", "sft");
        assertThat(made.missing()).isEmpty();
        assertThat(made.notes()).containsExactly("quick: It is always quick.");
        assertThat(made.yaml().replaceAll(" +", " ")).contains("model: m # line 2, base\n",
                "max_steps: 5 # default of Alpha, steps\n", "learning_rate: 0.001 # default of Alpha, rate\n");
        TrainingRun run = Samples.reader().read(file("mine.yaml", made.yaml())).get(TrainingRun.class);
        assertThat(run.maxSteps()).isEqualTo(5);
        assertThat(run.prefix()).isEqualTo("a");
    }

    /** A value that does not fit, another tool's key, a section that has no equal, and one behind an alias. */
    @Test
    void allMistakesAreFoundWithTheirLines() throws IOException {
        Path file = file("their.yaml", """
                common: &common {path: a, kind: odd}
                base: m
                number_of_steps: many
                other: 3
                sets:
                - *common
                pictures: {size: 3}
                """);
        List<Problem> missing = ForeignFile.read(file, "", TOOLS).convert(Samples.reader()).missing();
        assertThat(missing).extracting(problem -> problem.key() + problem.where().substring(file.toString().length()))
                .containsExactlyInAnyOrder("common:1", "max_steps:3", "other:4", "sets.kind:1", "pictures:7");
    }

    @Test
    void findsDataSetsByTheNamesOfTheToolsOwnList() throws IOException {
        Files.createDirectory(folder.resolve("data"));
        file("data/dataset_info.json", """
                {"here": {"file_name": "a.json"}, "there": {"hf_hub_url": "org/b", "split": "test"}}""");
        ForeignTool tool = ForeignTool.of("""
                _name: Gamma
                _marks: [base]
                _defaults: {all: {}}
                base: {else: {model: "{}"}}
                dataset: {else: {data: "{*}"}}
                """);
        Path file = file("their.yaml", "base: m\ndataset: here, there, other\n");
        ForeignFile.Converted made = ForeignFile.read(file, "", List.of(tool)).convert(Samples.reader());
        assertThat(made.yaml()).contains("- " + folder.resolve("data/a.json") + "\n- org/b:test\n- other\n");
    }

    @Test
    void readsTheFlagsOfAScript() throws IOException {
        Path file = file("run.sh", """
                BASE=m
                # --rate 9
                launcher --rate 7 \\
                  --module alpha.train_sft --base $BASE \\
                  --steps 3 --quick
                echo --steps 4
                """);
        ForeignFile.Converted made = ForeignFile.read(file, "alpha", TOOLS).convert(Samples.reader());
        assertThat(made.yaml().replaceAll(" +", " ")).contains("model: m # line 4", "max_steps: 3 # line 5",
                "learning_rate: 0.001 # default");
        assertThat(made.missing()).extracting(Problem::key).containsExactly("trainer");
    }

    @Test
    void aReaderNamesTheToolInsteadOfEachKey() {
        ConfigReader reader = Samples.reader().with(Dialect.NONE.withRelatives(TOOLS));
        assertThat(ConfigReaderTest.problems(() -> reader.bind(Map.of("base", "m", "rate", 1), "a.yaml")))
                .extracting(Problem::text).singleElement().asString()
                .contains("2 keys of Alpha", "hone config import a.yaml");
        assertThat(ConfigReaderTest.onlyProblem(() -> reader.parse(List.of("--model", "m", "--length", "3"))).text())
                .contains("Beta's length is called max_steps in Hone.");
    }
}
