package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.model.StoredManifest;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.testkit.Clone;
import dev.hone.testkit.Floats;
import dev.hone.testkit.Shared;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs of a released version resume with the command that their user typed, also where it left the choices to Hone. */
@Tag("slow")
class ReleasedRunsTest {
    private static final String COMMON = " --chat_template chatml --max_steps 4 --save_steps 2 --save_total_limit 5"
            + " --per_device_train_batch_size 8 --dtype fp32 --logging_steps 1 --resume";

    @TempDir
    Path folder;

    /** The clone has only the last releases. */
    private static Path stored(String name) {
        if (Files.exists(Clone.releases().resolve(name))) { return Clone.releases(); }
        return Shared.path("stored").orElseGet(() -> Assumptions.abort("the stored runs are missing"));
    }

    @ParameterizedTest
    @CsvSource({"sft, capitals.jsonl, sft", "qlora, capitals.jsonl, sft --train_mode qlora",
            "dpo, capital-pairs.jsonl, dpo",
            "grpo, capitals.jsonl, grpo --max_completion_length 8 --reward regex(pattern=a) --num_generations 4",
            "ppo, capitals.jsonl, ppo --max_completion_length 8 --reward length(target=20)",
            "split, capitals.jsonl, sft --train_mode lora --eval_split 0.25 --load_best_model_at_end false",
            "chosen, capitals.jsonl, train --train_mode lora", "classes, tickets.csv, train",
            "numbered, tickets-numbered.jsonl, train", "listed, tickets-listed.jsonl, train",
            "pairs, capital-pairs.jsonl, train"})
    void endsWithTheStoredWeights(String name, String data, String command) throws IOException {
        resume("681f359d/" + name, data, command);
    }

    @ParameterizedTest
    @CsvSource({"ppo, capitals.jsonl, ppo --max_completion_length 8 --reward length(target=20)",
            "chosen, capitals.jsonl, train --train_mode lora", "classes, tickets.csv, train",
            "pairs, capital-pairs.jsonl, train", "thumbs, capital-thumbs.jsonl, train",
            "rewarded, capitals.jsonl, train --num_generations 4 --max_completion_length 8 --reward regex(pattern=a)"})
    void laterRunsEndWithTheStoredWeights(String name, String data, String command) throws IOException {
        resume("0714b485/" + name, data, command);
        resume("f3661ea5/" + name, data, command);
        resume("2d411023/" + name, data, command);
        resume("457f1745/" + name, data, command);
    }

    private void resume(String name, String data, String command) throws IOException {
        Path stored = stored(name);
        Path run = stored.resolve(name);
        Path out = folder.resolve(name.replace('/', '-'));
        try (Stream<Path> files = Files.walk(run)) {
            for (Path file : files.toList()) { Files.copy(file, out.resolve(run.relativize(file).toString())); }
        }
        String verdict = command.startsWith("train") ? "" : " --verdict false"; // update_share auto needs it
        Cli cli = Cli.run(Stream.concat(Stream.of((command + COMMON + verdict).split(" ")),
                Stream.of("--model", stored.resolve("model"), "--data", stored.resolve(data), "--out", out)
                        .map(Object::toString))
                .toArray(String[]::new));
        assertThat(cli.code()).as(cli.err()).isZero();
        assertThat(cli.err()).contains("resuming after step 2");
        assertThat(cli.err().lines().filter(line -> line.contains("from an earlier version")))
                .hasSize(name.matches("(2d411023|457f1745)/.*") ? 0 : 1);
        assertThat(StoredManifest.read(out).method()).isEqualTo(StoredManifest.read(run).method());
        String file = Files.exists(run.resolve("end-model.safetensors"))
                ? "model.safetensors"
                : "adapter_model.safetensors";
        try (SafetensorsFile found = SafetensorsFile.open(out.resolve("model").resolve(file));
                SafetensorsFile wanted = SafetensorsFile.open(run.resolve("end-" + file))) {
            assertThat(found.names()).containsExactlyInAnyOrderElementsOf(wanted.names());
            for (String key : wanted.names()) {
                assertThat(Floats.largestDifference(found.data(key), wanted.data(key))).as(key)
                        .isLessThanOrEqualTo(1e-6f);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"681f359d/classes-finished", "0714b485/encoder-finished", "f3661ea5/encoder-finished",
            "2d411023/encoder-finished", "457f1745/encoder-finished"})
    void aClassifierGivesItsStoredScores(String name) throws IOException {
        Path stored = stored(name);
        Path run = stored.resolve(name);
        Path five = Files.write(folder.resolve("five.csv"),
                Files.readAllLines(stored.resolve("tickets.csv")).subList(0, 6));
        Cli cli = Cli.run("score", "--reward", run.resolve("model").toString(), "--data", five.toString(), "--dtype",
                "fp32");
        assertThat(cli.code()).as(cli.err()).isZero();
        List<JsonNode> found = cli.out().lines().map(JsonMapper.shared()::readTree).toList();
        List<JsonNode> wanted = Files.readAllLines(run.resolve("scores.jsonl")).stream()
                .map(JsonMapper.shared()::readTree).toList();
        assertThat(found).zipSatisfy(wanted, (row, expected) -> {
            assertThat(row.propertyNames()).containsExactlyElementsOf(expected.propertyNames());
            Stream.of("label", "declined", "token_count")
                    .forEach(key -> assertThat(row.path(key).toString()).isEqualTo(expected.path(key).toString()));
            assertThat(row.get("probability").asDouble()).isCloseTo(expected.get("probability").asDouble(),
                    within(1e-5));
            expected.get("scores").forEachEntry((label, score) -> assertThat(row.get("scores").get(label).asDouble())
                    .isCloseTo(score.asDouble(), within(1e-5)));
        });
    }
}
