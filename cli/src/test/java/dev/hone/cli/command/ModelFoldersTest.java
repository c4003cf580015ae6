package dev.hone.cli.command;

import static dev.hone.cli.command.TinyBases.hone;
import static dev.hone.cli.command.TinyBases.words;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.AdapterFolder;
import dev.hone.model.GgufFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.TrainingRecord;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Vision;
import dev.hone.model.hub.ModelProbe;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.pipeline.io.WeightSettings;
import dev.hone.serve.Json;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.report.RunHistory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What a run writes into its model folders, and what the commands make of it. */
@Tag("slow")
class ModelFoldersTest {
    private static final String QLORA = "--train_mode qlora --quant_block_size 32";

    @TempDir
    private static Path bases;
    @TempDir
    private Path folder;
    private Path rows;
    private Path model;
    private Path checkpoint;

    @BeforeEach
    void writeRows() throws IOException {
        rows = Files.writeString(folder.resolve("rows.jsonl"),
                "{\"prompt\": \"Sky?\", \"completion\": \"<b>blue</b>\"}\n");
        model = folder.resolve("run/model");
        checkpoint = folder.resolve("run/checkpoint-2");
    }

    private static Path base(String family) throws IOException {
        return new TinyBases(bases).base(family, false, "fp32");
    }

    private List<String> sft(Path start, String out, Object... more) {
        return List.of(
                words("sft --dtype fp32 --max_steps 2 --eval_steps 2 --learning_rate 1e-2 --samples 0 --model", start,
                        "--data", rows, "--eval_data", rows, "--out", folder.resolve(out), List.of(words(more))));
    }

    private double[] losses(String run) {
        return RunHistory.read(folder.resolve(run).resolve("metrics.jsonl")).curve("eval_loss").ys();
    }

    private double loss(Path opened, String flags) {
        JsonNode row = Json.MAPPER.readTree(hone("score --dtype fp32 --model", opened, "--data", rows, flags).out());
        return -row.path("logprob").doubleValue() / row.path("token_count").doubleValue();
    }

    private void assertSameFiles() {
        for (String name : AtomicFiles.names(model)) {
            if (!name.equals(TrainingRecord.FILE)) {
                assertThat(checkpoint.resolve(name)).hasSameBinaryContentAs(model.resolve(name));
            }
        }
        assertThat(TrainingRecord.read(checkpoint).settings().json())
                .isEqualTo(TrainingRecord.read(model).settings().json());
    }

    @ParameterizedTest
    @CsvSource({"llama,fp8,full", "gpt_oss,fp32,full", "gpt_oss,fp32,lora"})
    void aCheckpointHasTheFilesOfTheModel(String family, String format, String mode) throws IOException {
        hone(sft(new TinyBases(bases).base(family, false, format), "run", "--chat_template alpaca --train_mode", mode));
        assertSameFiles();
        assertThat(checkpoint.resolve("chat_template.jinja")).content().contains("Instruction");
        assertThat(HubConfig.read(checkpoint).has("quantization_config")).isFalse();
    }

    @Test
    void aCheckpointHasTheFrozenTower() {
        hone(sft(Golden.path("vision", "qwen2_5_vl"), "run"));
        try (Decoder opened = Models.decoder(checkpoint, DType.FLOAT32, Device.CPU)) {
            opened.vision().load();
            assertThat(opened.vision().parameters(Vision.Part.TOWER)).isNotEmpty();
        }
        assertThat(checkpoint.resolve("config.json")).hasSameBinaryContentAs(model.resolve("config.json"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aQloraAdapterOpensAsItWasTrained(boolean ofEarlierVersion) throws IOException {
        hone(sft(base("llama"), "run", QLORA, "--system_prompt Rhyme."));
        if (ofEarlierVersion) {
            Files.delete(model.resolve(TrainingRecord.FILE));
            ChatTemplate.named("chatml").save(model);
        } else {
            model = Files.move(model, folder.resolve("moved"));
        }
        double trained = losses("run")[1];
        assertThat(loss(model, "")).isCloseTo(trained, within(1e-3));
        assertThat(loss(model, "--quantisation none")).isNotCloseTo(trained, within(0.01));
        hone("merge --model", model, "--out", folder.resolve("merged"));
        assertThat(loss(folder.resolve("merged"), "")).isCloseTo(trained, within(0.005));
        hone("export --type f16 --check_rows 0 --model", model, "--out", folder.resolve("model.gguf"));
        assertThat(loss(folder.resolve("model.gguf"), "")).isCloseTo(trained, within(0.005));
        assertThat(hone("doctor --model", model).out()).contains("quantisation nf4", "Rhyme.",
                ofEarlierVersion ? "not compared" : "as at the end");
        assertThat(hone(sft(model, "second", "--train_mode lora")).err()).contains("was trained with quantisation nf4");
    }

    @Test
    void aGgufFileStaysQuantisedIfItOnlyAnswers() throws IOException {
        Path file = GgufFolder.of(new TinyBases(bases).base("llama", false, "gguf"));
        for (WeightFormat format : List.of(WeightFormat.AUTO, WeightFormat.NONE)) {
            try (Decoder opened = Models.decoder(file, DType.FLOAT32, Device.CPU, format)) {
                assertThat(opened.quantised().isEmpty()).isEqualTo(format == WeightFormat.NONE);
            }
        }
        assertThat(ConfigReader.record(WeightSettings.class, Map.of()).quantisation()).isEqualTo(WeightFormat.AUTO);
    }

    @Test
    void anEvaluationQuantisesItsModel() throws IOException {
        for (String format : List.of("none", "nf4")) {
            hone("evaluate --dtype fp32 --reward exact_match --max_completion_length 40 --model", base("llama"),
                    "--data", rows,
                    "--out", folder.resolve(format), "--quantisation", format);
        }
        assertThat(folder.resolve("nf4/answers.jsonl")).content()
                .isNotEqualTo(Files.readString(folder.resolve("none/answers.jsonl")));
    }

    @Test
    void theSettingsOfAnAdapterContinueItWithItsTemplate() throws IOException {
        String lora = "--train_mode lora --lora_r 4 --lora_alpha 6 --init_lora_weights pissa --lora_target_modules v_proj,q_proj";
        assertThat(hone(sft(base("llama"), "run", lora, "--chat_template alpaca")).err())
                .contains("LoRA on 4 of 14 projections; not on k_proj (2)");
        hone(sft(base("llama"), "second", lora, "--adapter", model));
        assertThat(losses("second")[0]).isCloseTo(losses("run")[1], within(1e-4));
        assertThat(folder.resolve("second/model/chat_template.jinja")).content().contains("Instruction");
        assertThat(hone(sft(folder.resolve("second/model"), "third", lora.replace("_r 4", "_r 16"))).err())
                .contains("lora_r 16 has no effect");
        assertThat(Cli.run(words(sft(model, "other", "--train_mode lora --lora_r 5 --use_dora true"))).refusal())
                .contains("lora_r", "use_dora", "as in the saved adapter");
    }

    @Test
    void aChangedBaseIsRefusedAndAMissingOneIsNamed() throws IOException {
        Path base = new TinyBases(folder).base("llama", false, "fp32");
        hone(sft(base, "run", "--train_mode lora"));
        HubFolder.remove(base);
        assertThat(Cli.run(words("score --model", model, "--data", rows)).refusal()).contains(base.toString());
        hone("new --seed 7 --like", base("llama"), "--out", base);
        Path out = folder.resolve("merged");
        String training = "sft --max_steps 1 --verdict false --train_mode lora --data " + rows + " --out "
                + folder.resolve("next");
        assertThat(List.of(words("merge --model", model, "--out", out), words("score --model", model, "--data", rows),
                words("export --type f16 --model", model, "--out", folder.resolve("a.gguf")),
                words(training, "--model", model), words(training, "--model", base, "--adapter", model)))
                .allSatisfy(
                        command -> assertThat(Cli.run(command).refusal()).contains("have changed", "--base " + base));
        try (Decoder other = Models.decoder(base, DType.FLOAT32, Device.CPU)) {
            assertThatThrownBy(() -> Adapter.load(other, model)).hasMessageContaining("have changed");
        }
        assertThat(out).doesNotExist();
        assertThat(hone("merge --model", model, "--base", base, "--out", out).err()).contains("not the trained model");
        assertThat(ModelProbe.read(folder.resolve("merged"))).isEmpty();
        Cli doctor = Cli.run(words("doctor --model", model));
        assertThat(doctor.code()).isOne();
        assertThat(doctor.out()).contains("have changed");
    }

    @Test
    void mergeNoticesThatAnAdapterIsNotTheTrainedOne() throws IOException {
        hone(sft(base("llama"), "run", "--train_mode lora"));
        Path config = model.resolve(AdapterFolder.CONFIG);
        HubFolder.write(config, HubConfig.readFile(config).json().put("lora_alpha", 16));
        assertThat(Cli.run(words("merge --model", model, "--out", folder.resolve("merged"))).refusal())
                .contains("not the trained one");
        for (String damaged : List.of("{", "{\"format\": 99}", "{\"format\": 1, \"probe\": {\"readings\": [null]}}")) {
            Files.writeString(model.resolve(TrainingRecord.FILE), damaged);
            assertThat(Cli.run(words("merge --model", model, "--out", folder.resolve("other"))).refusal())
                    .contains(TrainingRecord.FILE);
        }
    }

    @Test
    void expertsHaveNoDropoutInPeftsFileButKeepItInHone() throws IOException {
        assertThat(hone(sft(base("qwen3_moe"), "run", "--train_mode lora")).err()).doesNotContain("PEFT");
        assertThat(HubConfig.readFile(model.resolve(AdapterFolder.CONFIG)).number("lora_dropout", -1)).isZero();
        assertSameFiles();
        try (Decoder opened = Models.decoder(model, DType.FLOAT32, Device.CPU)) {
            assertThat(((LoraSpec) Adapter.of(opened).orElseThrow().spec()).dropout()).isEqualTo(0.05);
        }
    }

    @ParameterizedTest
    @CsvSource({"gemma4_moe,--use_dora true", "qwen3_moe,--lora_target_modules experts.0.down_proj"})
    void aRunWarnsOfAnAdapterThatPeftCannotUse(String family, String flags) throws IOException {
        assertThat(hone(sft(base(family), "run", "--train_mode lora", flags)).err()).contains("PEFT cannot",
                "hone merge");
    }

    @ParameterizedTest
    @CsvSource({"t5,new random head", "qwen3_5_moe,has no class"})
    void aRunWarnsOfARewardModelThatTransformersCannotOpen(String family, String warning) throws IOException {
        Files.writeString(rows, "{\"prompt\": \"Sky?\", \"chosen\": \"blue\", \"rejected\": \"green\"}\n");
        assertThat(hone("reward --dtype fp32 --max_steps 1 --samples 0 --model", base(family), "--data", rows, "--out",
                folder.resolve("run")).err()).contains(warning);
        assertThat(hone("doctor --model", model).out()).contains("as at the end of the run");
    }

    @Test
    void answersShowAddedTokensButNoSpecialOnes() throws IOException {
        Path base = folder.resolve("base");
        hone("new --add_tokens <b>,</b>,<end_of_turn> --add_special_tokens <stop> --like", base("llama"), "--out",
                base);
        Tokenizer tokenizer = Tokenizer.load(base);
        assertThat(tokenizer.encode("<b><stop><end_of_turn></b>")).hasSize(4);
        assertThat(tokenizer.decodeWithoutSpecialTokens(tokenizer.encode("<b><stop><end_of_turn></b>")))
                .isEqualTo("<b></b>");
        hone("sft --dtype fp32 --max_steps 25 --learning_rate 2e-2 --samples 0 --model", base, "--data", rows, "--out",
                folder.resolve("run"));
        hone("export --type f16 --check_rows 0 --model", model, "--out", folder.resolve("model.gguf"));
        for (Path opened : List.of(model, folder.resolve("model.gguf"))) {
            assertThat(hone("generate --prompt Sky? --temperature 0 --model", opened).out().strip())
                    .isEqualTo("<b>blue</b>");
        }
    }

    @Test
    void aRunWarnsOfAPrefixThatPeftShapesDifferently() throws IOException {
        assertThat(hone(sft(base("gemma4_moe"), "run", "--train_mode prefix_tuning")).err()).contains("PEFT cannot",
                "key heads");
        assertThat(hone(sft(base("llama"), "other", "--train_mode prefix_tuning")).err()).doesNotContain("PEFT");
    }
}
