package dev.hone.config;

import static dev.hone.config.ConfigReaderTest.onlyProblem;
import static dev.hone.config.ConfigReaderTest.problems;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.Samples.TrainingRun;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several files, and blocks in them, merged in order. */
class BlocksTest {
    @TempDir
    Path folder;

    private String file;
    private String other;

    @BeforeEach
    void files() throws IOException {
        file = Files.writeString(folder.resolve("runs.yaml"), """
                model: m
                seed: 1
                defaults:
                  seed: 2
                  max_steps: 10
                  prefix: a
                lora:
                  max_steps: 20
                  template_options: {a: 1}
                broken:
                  sede: 3
                  max_steps: -1
                """).toString();
        other = Files.writeString(folder.resolve("other.yaml"), "seed: 5\nlora:\n  prefix: b\n").toString();
    }

    private static Config read(String... words) { return Samples.reader().parse(List.of(words)); }

    @Test
    void theLastBlockWins() {
        Config config = read("--config", file, "defaults", "lora", "--seed", "9");
        TrainingRun run = config.get(TrainingRun.class);
        assertThat(run.maxSteps()).isEqualTo(20);
        assertThat(run.prefix()).isEqualTo("a");
        assertThat(run.seed()).isEqualTo(9);
        assertThat(run.templateOptions()).isEqualTo(Map.of("a", "1"));
        assertThat(read("--config", file, "lora", "defaults").get(TrainingRun.class).maxSteps()).isEqualTo(10);
        assertThat(config.origins()).containsEntry("max_steps", file + ":8").containsEntry("prefix", file + ":6")
                .containsEntry("model", file + ":1").containsEntry("seed", "flag --seed").doesNotContainKey("packing");
    }

    /** What stands at the top comes first, whichever file it is in; a block may stand in several. */
    @Test
    void filesMergeInTheirOrder() {
        assertThat(read(file, other, "--config", "defaults").get(TrainingRun.class).seed()).isEqualTo(2);
        TrainingRun run = read("--config", file, other, "lora").get(TrainingRun.class);
        assertThat(List.of(run.seed(), run.prefix(), run.maxSteps())).isEqualTo(List.of(5L, "b", 20));
        assertThat(read("--config", other, file, "lora").get(TrainingRun.class).seed()).isEqualTo(1);
    }

    @Test
    void mistakesStandWhereTheBlockHasThem() {
        assertThat(problems(() -> read("--config", file, "defaults", "broken"))).extracting(Problem::where)
                .containsExactlyInAnyOrder(file + ":11", file + ":12");
        assertThat(onlyProblem(() -> read("--config", file, "lorra")).text())
                .contains("found \"lorra\"", "defaults, lora, broken", "Did you mean lora?");
        assertThat(problems(() -> read(file))).extracting(Problem::advice)
                .anyMatch(advice -> advice.contains("choose this block with --config FILE defaults"));
    }

    @Test
    void anEntryOfAListMaySaySomething() {
        record Files(
                @Setting(names = Setting.Names.DATASET, doc = "Files.")
                List<String> data) {}
        ConfigReader reader = ConfigReader.of(Files.class);
        assertThat(reader.parse(List.of("--data", "a.jsonl,b.jsonl(share=0.2,size=3)", "c.jsonl(x=1, y=2)"))
                .get(Files.class).data())
                .containsExactly("a.jsonl", "b.jsonl(share=0.2,size=3)", "c.jsonl(x=1, y=2)");
        Files read = reader.bind(Map.of("data", List.of("a.jsonl", Map.of("path", "org/b", "share", 0.2))), "")
                .get(Files.class);
        assertThat(read.data()).containsExactly("a.jsonl", "org/b(share=0.2)");
        assertThat(ConfigReader.renamed(read, (names, text) -> text.equals("org/b")
                ? List.of("/cache/b/one/1.parquet", "/cache/b/one/2.parquet")
                : List.of(text)).data()).containsExactly("a.jsonl", "/cache/b/one/{1.parquet,2.parquet}(share=0.2)");
        assertThat(onlyProblem(() -> reader.bind(Map.of("data", List.of(Map.of("file", "a"))), "")).text())
                .contains("a section with the keys file", "Add path:");
    }
}
