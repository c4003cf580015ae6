package dev.hone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Models that are not built as most are, or have dropout, learn by every kind of method from the command line. */
@Tag("slow")
class ArchitecturesTest {
    @TempDir
    Path folder;

    private static String run(String... words) {
        Cli cli = Cli.run(words);
        assertThat(cli.code()).as(words[0] + ": " + cli.err()).isZero();
        return cli.out();
    }

    private String train(String command, Path model, Path data, String... more) {
        Path out = folder.resolve(command + "-" + String.join("-", more).hashCode());
        run(Stream.concat(Stream.of(command, "--model", model.toString(), "--data", data.toString(), "--out",
                out.toString(), "--max_steps", "2", "--batch_size", "2", "--samples", "0", "--tensorboard", "false"),
                Stream.of(more)).toArray(String[]::new));
        return out.resolve("model").toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"gpt2", "t5", "rwkv", "rwkv7"})
    void learnsByEveryKindOfMethod(String family) throws IOException {
        StringBuilder pairs = new StringBuilder();
        for (int i = 0; i < 8; i++) {
            pairs.append(
                    "{\"prompt\": \"Say %d\", \"chosen\": \"It is %d.\", \"rejected\": \"No.\"}%n".formatted(i, i));
        }
        Path data = Files.writeString(folder.resolve("pairs.jsonl"), pairs);
        Path rows = Files.writeString(folder.resolve("rows.jsonl"),
                pairs.toString().replace("chosen", "completion").replaceAll(", \"rejected[^}]*", ""));
        Path model = folder.resolve("new");
        run("new", "--out", model.toString(), "--family", family, "--tokenizer_data", rows.toString(), "--vocab_size",
                "270", "--hidden_size", "32", "--num_hidden_layers", "2", "--num_attention_heads", "2");
        train("sft", model, rows);
        String adapter = train("sft", model, rows, "--train_mode", "lora");
        run("merge", "--model", adapter, "--out", folder.resolve("merged").toString());
        assertThat(run("generate", folder.resolve("merged").toString(), "--prompt", "Say 3", "--temperature", "0",
                "--max_new_tokens", "5")).isEqualTo(
                        run("generate", adapter, "--prompt", "Say 3", "--temperature", "0", "--max_new_tokens", "5"));
        train("dpo", model, data);
        if (family.equals("t5")) { train("orpo", model, data); } // its loss on the prompt needs a decoder there
        train("reward", model, data);
        for (String method : List.of("grpo", "ppo")) {
            train(method, model, rows, "--reward", "length(target=200,unit=characters)", "--max_completion_length", "6",
                    "--num_generations", "2");
        }
    }
}
