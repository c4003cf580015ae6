package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.model.HubConfig;
import dev.hone.testkit.Golden;
import dev.hone.text.tokenizer.HubTokenizer;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

@Tag("slow")
class NewCommandTest {
    @TempDir
    Path folder;

    @Test
    void aModelFromTextAndNumbersIsThereAndGrows() throws IOException {
        Path text = Files.writeString(folder.resolve("text.txt"), "the cat sat on the mat\n".repeat(40));
        Path small = folder.resolve("small");
        Cli made = Cli.run("new", "--out", small.toString(), "--tokenizer_data", text.toString(), "--vocab_size",
                "270", "--hidden_size", "32", "--num_hidden_layers", "1", "--num_attention_heads", "2");
        assertThat(made.code()).as(made.err()).isZero();
        assertThat(HubConfig.read(small).count("vocab_size")).isEqualTo(270);

        Path tools = folder.resolve("tools");
        Cli grown = Cli.run("new", "--out", tools.toString(), "--like", small.toString(), "--keep_weights",
                "--add_tokens", "<tool>,</tool>", "--pad_token", "<pad>");
        assertThat(grown.code()).as(grown.err()).isZero();
        Tokenizer tokenizer = HubTokenizer.load(tools);
        assertThat(tokenizer.encode("<tool>the</tool>")).startsWith(270).endsWith(271);
        assertThat(HubConfig.read(tools).count("vocab_size")).isEqualTo(273);
        assertThat(HubConfig.read(tools).tokenIds("pad_token_id")).containsExactly(272);
        Cli answer = Cli.run("generate", tools.toString(), "--prompt", "the cat", "--max_new_tokens",
                "3", "--quantisation", "int8");
        assertThat(answer.code()).as(answer.err()).isZero();
    }

    @Test
    void aTrieTokenizerTravelsWithItsModel() throws IOException {
        Path text = Files.writeString(folder.resolve("text.txt"), "the cat sat on the mat\n".repeat(40));
        Path small = folder.resolve("small");
        Cli made = Cli.run("new", "--out", small.toString(), "--tokenizer_data", text.toString(), "--tokenizer_type",
                "trie", "--vocab_size", "265", "--hidden_size", "32", "--num_hidden_layers", "1",
                "--num_attention_heads", "2");
        assertThat(made.code()).as(made.err()).isZero();
        assertThat(HubConfig.read(small).tokenIds("eos_token_id")).containsExactly(0);
        assertThat(small.resolve("tokenizer.json")).doesNotExist();

        Path tools = folder.resolve("tools");
        Cli grown = Cli.run("new", "--out", tools.toString(), "--like", small.toString(), "--keep_weights",
                "--add_tokens", "<tool>");
        assertThat(grown.code()).as(grown.err()).isZero();
        assertThat(Tokenizer.load(tools).encode("<tool>A")).containsExactly(265, 'A' + 1);
        Path rows = Files.writeString(folder.resolve("rows.jsonl"),
                "{\"prompt\": \"the cat\", \"completion\": \" sat\"}\n".repeat(8));
        Path run = folder.resolve("run");
        Cli trained = Cli.run("sft", "--model", tools.toString(), "--data", rows.toString(), "--out", run.toString(),
                "--max_steps", "2", "--train_mode", "lora");
        assertThat(trained.code()).as(trained.err()).isZero();
        assertThat(run.resolve("model/rwkv_vocab_v20230424.txt")).exists();
        Cli answer = Cli.run("generate", run.resolve("model").toString(), "--prompt", "the cat", "--max_new_tokens",
                "3");
        assertThat(answer.code()).as(answer.err()).isZero();
    }

    @Test
    void mistakesAreToldTogetherBeforeAnythingIsWritten() {
        Cli refused = Cli.run("new", "--out", folder.resolve("no").toString(), "--hidden_size", "32");
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("tokenizer_data");
        assertThat(folder.resolve("no")).doesNotExist();
        Cli untrained = Cli.run("new", "--out", folder.resolve("no").toString(), "--tokenizer_type", "trie", "--like",
                Cli.MODEL.toString());
        assertThat(untrained.refusal()).contains("tokenizer_type", "tokenizer_data");
    }

    @Test
    void theColumnOfTheTextsCanBeNamed(@TempDir Path temporary) throws IOException {
        Path rows = Files.writeString(temporary.resolve("rows.csv"),
                "Nummer;Inhalt\n1;the boat is late\n2;the net is wet\n");
        Cli made = Cli.run("new", "--out", temporary.resolve("model").toString(), "--tokenizer_data", rows.toString(),
                "--dataset_text_field", "Inhalt", "--vocab_size", "261", "--hidden_size", "32", "--num_hidden_layers",
                "1",
                "--num_attention_heads", "2");
        assertThat(made.code()).as(made.err()).isZero();
    }

    @Test
    void aModelGetsTheTokensOfAnotherVocabularyAndSingleDigits() throws IOException {
        Path text = Files.writeString(folder.resolve("text.txt"), "Zwetschge Zwetschge\n".repeat(40));
        Path other = folder.resolve("other");
        Cli.run("new", "--out", other.toString(), "--tokenizer_data", text.toString(), "--vocab_size", "280",
                "--hidden_size", "8", "--num_hidden_layers", "1", "--num_attention_heads", "2");
        Path merged = folder.resolve("merged");
        String[] words = {"new", "--out", merged.toString(), "--like", Cli.MODEL.toString(), "--keep_weights",
                "--per_digit_tokens", "--add_tokens", "<tool>", "--merge_tokenizer", ""};
        words[words.length - 1] = Golden.path("tokenizers", "bert_wordpiece").toString();
        Cli refused = Cli.run(words);
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("WordPiece", "expected byte-level BPE");
        assertThat(merged).doesNotExist();

        words[words.length - 1] = other.toString();
        Cli made = Cli.run(words);
        assertThat(made.code()).as(made.err()).isZero();
        Tokenizer tokenizer = Tokenizer.load(merged);
        int size = HubConfig.read(merged).count("vocab_size");
        assertThat(made.err()).contains(size - 513 + " new tokens from");
        assertThat(tokenizer.encode("<tool>")).containsExactly(size - 1);
        assertThat(tokenizer.encode("Zwetschge").length)
                .isLessThan(Tokenizer.load(Cli.MODEL).encode("Zwetschge").length);
        assertThat(tokenizer.encode("2024")).hasSize(4);
        assertThat(Cli.run("generate", merged.toString(), "--prompt", "Zwetschge", "--max_new_tokens", "2").code())
                .isZero();
    }

    @Test
    void aNewRwkvModelLearnsItsInitialStates() throws IOException {
        Path base = folder.resolve("base");
        Cli made = Cli.run("new", "--out", base.toString(), "--like", Golden.path("models", "rwkv7").toString(),
                "--tokenizer", Cli.MODEL.toString(), "--config", "initializer_range=0.5");
        assertThat(made.code()).as(made.err()).isZero();
        Path rows = Files.writeString(folder.resolve("rows.jsonl"),
                "{\"prompt\": \"a\", \"completion\": \" the the\"}\n");
        Path run = folder.resolve("run");
        String[] words = {"sft", "--model", base.toString(), "--data", rows.toString(), "--out", run.toString(),
                "--dtype",
                "fp32", "--max_steps", "30", "--train_mode", "state_tuning", "--learning_rate", "0.3", "--samples", "0",
                "--gradient_checkpointing", "on", "--stop_at", "15"};
        Cli.run(words);
        words[words.length - 2] = "--resume";
        words[words.length - 1] = "true";
        Cli trained = Cli.run(words);
        assertThat(trained.code()).as(trained.err()).isZero();
        double[] logProbs = Stream.of(base, run.resolve("model")).mapToDouble(model -> JsonMapper.shared()
                .readTree(Cli.run("score", "--model", model.toString(), "--data", rows.toString()).out()).get("logprob")
                .asDouble())
                .toArray();
        assertThat(logProbs[1]).isGreaterThan(logProbs[0] + 1);
        assertThat(
                Cli.run("merge", "--model", run.resolve("model").toString(), "--out", folder.resolve("no").toString())
                        .refusal())
                .contains("state tuning cannot be merged");
    }
}
