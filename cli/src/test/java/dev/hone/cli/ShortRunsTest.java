package dev.hone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One whole run of each main kind of method, in the quick set. */
@Tag("slow")
class ShortRunsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sft  | capitals.jsonl      | --packing false
            dpo  | capital-pairs.jsonl | --beta 0.1
            grpo | capitals.jsonl      | --reward regex(pattern=x) --num_generations 4 --max_completion_length 16
            """)
    void aRunChangesAndSavesTheModel(String method, String data, String flags, @TempDir Path out) throws IOException {
        List<String> words = new ArrayList<>(List.of("--data", Clone.path("examples/" + data).toString(), "--out",
                out.toString(), "--chat_template", "chatml", "--max_steps", "3", "--samples", "0"));
        words.addAll(List.of(flags.split(" ")));
        Cli run = Cli.model(method, words.toArray(String[]::new));
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(out.resolve("report.html")).exists();
        assertThat(Files.mismatch(out.resolve("model/model.safetensors"), Cli.MODEL.resolve("model.safetensors")))
                .isNotNegative();
    }
}
