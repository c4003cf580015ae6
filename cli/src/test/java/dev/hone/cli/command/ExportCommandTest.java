package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.model.GgufFolder;
import dev.hone.rollout.GenerationDefaults;
import dev.hone.tensor.gguf.GgufFile;
import dev.hone.testkit.Golden;
import dev.hone.text.tokenizer.Tokenizer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ExportCommandTest {
    private static final Path BASE = Golden.path("runs", "init");

    @TempDir
    Path folder;

    @BeforeEach
    void ownCache() { System.setProperty("HF_HOME", folder.resolve("hf").toString()); }

    @AfterEach
    void commonCache() { System.clearProperty("HF_HOME"); }

    private static String answer(Path model) {
        Cli run = Cli.run("generate", "--model", model.toString(), "--prompt", "Hi", "--chat_template", "none",
                "--max_new_tokens", "12", "--temperature", "0");
        assertThat(run.code()).as(run.err()).isZero();
        return run.out();
    }

    @Test
    void anAdapterIsMergedAndTheFileAnswersAsBothDo() throws IOException {
        Path adapter = Files.createDirectories(folder.resolve("adapter"));
        Path trained = Golden.path("runs", "sft_lora_adamw", "final_adapter");
        Files.copy(trained.resolve("adapter_model.safetensors"), adapter.resolve("adapter_model.safetensors"));
        Files.writeString(adapter.resolve("adapter_config.json"),
                Files.readString(trained.resolve("adapter_config.json")).replace("runs/init", BASE.toString()));
        Path file = folder.resolve("whole.gguf");
        Cli run = Cli.run("export", "--model", adapter.toString(), "--out", file.toString(), "--type", "f16");
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(answer(file)).isEqualTo(answer(adapter));
        assertThat(folder.resolve("whole.gguf.Modelfile")).content().startsWith("FROM ./whole.gguf\nPARAMETER")
                .contains("PARAMETER temperature 0.0\nPARAMETER top_k 1\n");
        assertThat(folder.toFile().list((_, name) -> !name.startsWith("."))).containsExactlyInAnyOrder("adapter", "hf",
                "whole.gguf",
                "whole.gguf.Modelfile");
    }

    @Test
    void generationSettingsGoThroughATrainedModelAndItsFile() throws IOException {
        Path base = folder.resolve("base");
        Cli.run("new", "--out", base.toString(), "--tokenizer", Golden.path("slow_tokenizers", "llama").toString(),
                "--hidden_size", "32", "--num_hidden_layers", "1", "--num_attention_heads", "2");
        int kept = Tokenizer.load(base).encode("z")[1];
        Files.writeString(base.resolve("generation_config.json"), "{\"do_sample\": true, \"temperature\": 0.7, "
                + "\"suppress_tokens\": " + IntStream.range(0, 400).filter(id -> id != kept).boxed().toList() + "}");
        Path data = Files.writeString(folder.resolve("a.jsonl"), "{\"prompt\": \"a\", \"completion\": \" b\"}\n");
        Cli.run("sft", "--model", base.toString(), "--data", data.toString(), "--out", folder.resolve("run").toString(),
                "--max_steps", "1", "--train_mode", "lora", "--chat_template", "chatml", "--samples", "0");
        Path file = folder.resolve("z.gguf");
        Cli.run("export", "--model", folder.resolve("run/model").toString(), "--out", file.toString(),
                "--ollama_template", "false");
        assertThat(answer(file)).contains("z".repeat(12)).isEqualTo(answer(folder.resolve("run/model")));
        assertThat(GenerationDefaults.read(GgufFolder.of(file)).sampling())
                .isEqualTo(GenerationDefaults.read(base).sampling());
        assertThat(folder.resolve("z.gguf.Modelfile")).content().doesNotContain("TEMPLATE")
                .contains("PARAMETER top_k 50\n");
    }

    @Test
    void aFileTrainsWithAnAdapterThatNamesIt() throws IOException {
        Path file = folder.resolve("new/base.gguf");
        assertThat(Cli.run("export", "--model", BASE.toString(), "--out", file.toString()).code()).isZero();
        assertThat(Cli.run("export", "--model", BASE.toString(), "--out", folder.toString()).refusal())
                .contains("is a folder, expected the name of a file");
        Path data = Files.writeString(folder.resolve("a.jsonl"), "{\"prompt\": \"a\", \"completion\": \" b\"}\n");
        Path run = folder.resolve("run");
        Cli trained = Cli.run("sft", "--model", file.toString(), "--data", data.toString(), "--out", run.toString(),
                "--max_steps", "1", "--train_mode", "qlora", "--chat_template", "none");
        assertThat(trained.code()).as(trained.err()).isZero();
        assertThat(run.resolve("model/adapter_config.json")).content().contains(file.toRealPath().toString());
        assertThat(answer(run.resolve("model"))).isNotEmpty();
        assertThat(Cli.run("evaluate", "--model", file.toString(), "--data", data.toString(), "--reward", "exact_match",
                "--max_completion_length", "2", "--out", folder.resolve("check").toString()).err())
                .contains("base.gguf answers");
    }

    /** The weights are large, so that rounding them to 4 bits changes the log-probs. */
    @Test
    void aQloraRunLeavesWithItsBaseItsPromptItsToolsAndItsTokens() throws IOException {
        Path base = folder.resolve("base");
        Cli.run("new", "--out", base.toString(), "--tokenizer", BASE.toString(), "--add_tokens", "<colour>",
                "--hidden_size", "64", "--num_hidden_layers", "1", "--num_attention_heads", "2", "--config",
                "initializer_range=0.2");
        Path data = Files.writeString(folder.resolve("a.jsonl"), """
                {"messages": [{"role": "user", "content": "Snow?"}, {"role": "assistant", "content": "<colour>White"}]}
                """);
        Cli.run("sft", "--model", base.toString(), "--data", data.toString(), "--out", folder.resolve("run").toString(),
                "--max_steps", "2", "--learning_rate", "2e-2", "--train_mode", "qlora", "--chat_template",
                "chatml-tools", "--system_prompt", "Name the colour.", "--samples", "0");
        Path file = folder.resolve("colour.gguf");
        Cli run = Cli.run("export", "--model", folder.resolve("run/model").toString(), "--out", file.toString(),
                "--type", "f16");
        assertThat(run.err()).contains("differ from the run's by 0.0").doesNotContain("warning");
        assertThat(folder.resolve("colour.gguf.Modelfile")).content()
                .contains("SYSTEM \"\"\"Name the colour.\"\"\"", "range $.Tools", "{{ if .ToolCalls }}<tool_call>");
        try (GgufFile read = GgufFile.open(file)) {
            int id = read.metadata().path("tokenizer.ggml.tokens").valueStream().map(token -> token.asString()).toList()
                    .indexOf("<colour>");
            assertThat(read.metadata().path("tokenizer.ggml.token_type").path(id).asInt()).as("user-defined")
                    .isEqualTo(4);
        }
    }

    /** The model has large random weights, so that rounding them to 4 bits changes its choices. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theFileIsComparedWithTheModelOnTheHeldOutRowsOfItsRun(boolean labels) throws IOException {
        Path base = folder.resolve("base");
        Cli.run("new", "--out", base.toString(), "--tokenizer", BASE.toString(), "--hidden_size", "256",
                "--num_hidden_layers", "1", "--num_attention_heads", "2", "--config",
                "initializer_range=0.1,tie_word_embeddings=false");
        String row = labels ? "%d?, %s" : "%d?, %s, no";
        Path data = Files.write(folder.resolve("a.csv"),
                Stream.concat(Stream.of(labels ? "prompt,completion" : "prompt,chosen,rejected"),
                        IntStream.range(0, 40).mapToObj(i -> row.formatted(i, i % 2 == 0 ? "even" : "odd"))).toList());
        Cli.run(labels ? "sft" : "dpo", "--model", base.toString(), "--data", data.toString(), "--out",
                folder.resolve("run").toString(),
                "--max_steps", "1", "--chat_template", "none", "--eval_split", "0.3", "--verdict_time", "0.001",
                "--dtype", "fp32");
        Path file = Files.writeString(folder.resolve("earlier"), "");
        Path out = folder.resolve("m.gguf");
        BiFunction<String, String, Cli> export = (type, rows) -> Cli.run("export", "--model",
                folder.resolve("run/model").toString(), "--out", out.toString(), "--type", type, "--check_rows", rows);
        assertThat(export.apply("f16", "0").err()).doesNotContain("held-out");
        Files.copy(out, file, StandardCopyOption.REPLACE_EXISTING);
        assertThat(export.apply("q4_k", "8").refusal()).contains("8 held-out rows", "often answers differently",
                "--type q8_0", "--check_rows 0", labels ? "right answers: model" : "chooses the model's next token");
        assertThat(out).as("the earlier export").hasSameBinaryContentAs(file);
        if (labels) { return; }
        assertThat(export.apply("f16", "8").err()).contains("next token").doesNotContain("answers differently");
        assertThat(export.apply("q4_k", "0").code()).isZero();
        assertThat(Files.size(out)).isLessThan(Files.size(file));
        Files.writeString(folder.resolve("run/held-out.json"), "{");
        assertThat(export.apply("f16", "8").err()).contains("were not checked", "held-out.json is damaged");
    }

    @Test
    void withoutATypeAFileThatAnswersDifferentlyGetsMoreBits() throws IOException {
        Path base = folder.resolve("base");
        Cli.run("new", "--out", base.toString(), "--tokenizer", BASE.toString(), "--hidden_size", "32",
                "--num_hidden_layers", "1", "--num_attention_heads", "2", "--save_dtype", "fp32", "--config",
                "tie_word_embeddings=false");
        addOutliersToTheHead(base.resolve("model.safetensors"));
        Path data = Files.write(folder.resolve("a.csv"), Stream.concat(Stream.of("prompt,chosen,rejected"),
                IntStream.range(0, 40).mapToObj("%d?, yes, no"::formatted)).toList());
        Cli.run("dpo", "--model", base.toString(), "--data", data.toString(), "--out", folder.resolve("run").toString(),
                "--max_steps", "1", "--learning_rate", "1e-9", "--chat_template", "none", "--eval_split", "0.3",
                "--verdict_time", "0.001", "--dtype", "fp32");
        Path file = folder.resolve("m.gguf");
        Cli run = Cli.run("export", "--model", folder.resolve("run/model").toString(), "--out", file.toString());
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.err()).contains("with q8_0, the file often answers differently", "so Hone writes f16");
        try (GgufFile read = GgufFile.open(file)) {
            assertThat(read.metadata().path("general.file_type").asInt()).as("F16").isOne();
        }
    }

    /** An equal, large weight in each row of 32 changes no probability. But 8 bits then round the others to zero. */
    private static void addOutliersToTheHead(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
        int header = (int) bytes.getLong(0);
        JsonNode range = JsonMapper.shared().readTree(bytes.array(), Long.BYTES, header)
                .at("/lm_head.weight/data_offsets");
        for (int at = range.get(0).asInt(); at < range.get(1).asInt(); at += 32 * Float.BYTES) {
            bytes.putFloat(Long.BYTES + header + at, 32);
        }
        Files.write(file, bytes.array());
    }

    @Test
    void whatLlamaCppDoesNotComputeIsRefusedBeforeAnythingIsWritten() throws IOException {
        refused("bloom", "model_type is bloom, expected a family that Hone exports as GGUF: llama, mistral");
        refused("mistral_sliding", "cannot express windows[0] 6 (in the file it is 0)");
        refused("llama_rope_dynamic", "cannot express ropes[0] RopeSpec[");
    }

    /** llama.cpp lets Phi 3 look back to the start whatever the file says. */
    @Test
    void aWindowThatLlamaCppPassesOverIsRefused() {
        Path model = folder.resolve("windowed");
        Cli made = Cli.run("new", "--out", model.toString(), "--tokenizer", BASE.toString(), "--family", "phi3",
                "--hidden_size", "32", "--num_hidden_layers", "1", "--num_attention_heads", "2", "--config",
                "max_position_embeddings=64,sliding_window=16");
        assertThat(made.code()).as(made.err()).isZero();
        Cli refused = Cli.run("export", "--model", model.toString(), "--out", folder.resolve("w.gguf").toString());
        assertThat(refused.refusal()).contains("attends to the last 16 tokens of 64 (sliding_window)");
        assertThat(folder.resolve("w.gguf")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"llama", "llama_rope_linear", "llama_rope_llama3", "qwen2_tied", "qwen3", "gemma2",
            "phi3", "phi3_longrope"})
    void everyArchitectureComesBack(String name) throws IOException {
        Cli run = export(name);
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.err()).containsPattern("differ from the model's by 0\\.0[01]");
    }

    /** With the tokenizer that is made for it. */
    @Test
    void aFreshModelWithLayersOfTwoKinds() throws IOException {
        Path text = Files.writeString(folder.resolve("a.txt"), "one 1 two 2 three 3 and 1 2 3 again\n".repeat(9));
        Path model = folder.resolve("fresh");
        Cli made = Cli.run("new", "--out", model.toString(), "--family", "gemma3_text", "--tokenizer_data",
                text.toString(), "--vocab_size", "280", "--hidden_size", "32", "--num_hidden_layers", "6",
                "--num_attention_heads", "2", "--config", "head_dim=16,query_pre_attn_scalar=16,sliding_window=8");
        assertThat(made.code()).as(made.err()).isZero();
        Cli run = Cli.run("export", "--model", model.toString(), "--out", folder.resolve("fresh.gguf").toString());
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(answer(folder.resolve("fresh.gguf"))).isNotEmpty();
    }

    private void refused(String name, String why) throws IOException {
        Cli run = export(name);
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains(why);
        assertThat(folder.resolve(name + ".gguf")).doesNotExist();
    }

    /** With a tokenizer that knows letters, digits and the space. */
    private Cli export(String name) throws IOException {
        Path model = Files.createDirectories(folder.resolve(name));
        for (String file : List.of("config.json", "model.safetensors")) {
            Files.copy(Golden.path("models", name, file), model.resolve(file));
        }
        AtomicInteger id = new AtomicInteger();
        String vocabulary = IntStream.concat(IntStream.rangeClosed('0', 'z').filter(Character::isLetterOrDigit),
                IntStream.of('\u0120')).mapToObj(letter -> "\"%c\": %d".formatted(letter, id.getAndIncrement()))
                .collect(Collectors.joining(", "));
        Files.writeString(model.resolve("tokenizer.json"), """
                {"model": {"type": "BPE", "vocab": {%s}, "merges": []}, "added_tokens": [],
                 "pre_tokenizer": {"type": "ByteLevel", "add_prefix_space": false, "trim_offsets": true}}"""
                .formatted(vocabulary));
        return Cli.run("export", "--model", model.toString(), "--out", folder.resolve(name + ".gguf").toString(),
                "--type", "f16");
    }
}
