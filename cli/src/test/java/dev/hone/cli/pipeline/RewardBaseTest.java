package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.RewardModel;
import dev.hone.model.hub.ModelFolder;
import dev.hone.pipeline.io.Results;
import dev.hone.stored.StoredJob;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Encoders as the start of the reward model, in whole runs. */
@Tag("slow")
class RewardBaseTest {
    @TempDir
    Path folder;

    /** A cased RoBERTa with random weights and the labels of entailment. */
    private Path classifier() {
        Path source = Golden.path("scorers", "roberta_pair");
        Path saved = folder.resolve("classifier");
        ObjectNode config = HubConfig.read(source).json().without("label2id");
        config.putObject("id2label").put("0", "contradiction").put("1", "entailment").put("2", "neutral");
        try (RewardModel model = RewardModel.random(HubConfig.of(config, "the test"),
                HeadOptions.reward(1).withLabels(3),
                DType.FLOAT32, Device.CPU)) {
            ModelFolder.save(model, saved, ModelFolder.Format.of(DType.FLOAT32));
        }
        AtomicFiles.replace(saved.resolve("config.json"), JsonMapper.shared().writeValueAsBytes(config));
        HubFolder.copyCompanions(source, saved);
        return saved;
    }

    @Test
    void aStoredJobWithoutTheNameOfItsEncoderKeepsThatEncoder() throws IOException {
        Files.writeString(folder.resolve(StoredJob.FILE),
                "{\"format\": 1, \"settings\": {}, \"chosen\": {\"encoder\": true}}");

        assertThat(StoredJob.read(folder, StoredJob.Call.NONE, JsonNode.class).orElseThrow().at("/chosen/encoderName")
                .asString())
                .isEqualTo("cross-encoder/ms-marco-MiniLM-L6-v2");
    }

    @Test
    void aClassifierWithSeveralLabelsGetsANewHeadAndNoGuessedInput() throws IOException {
        String log = TinyRlhf.in(folder).finish(folder.resolve("run"), "--reward_base " + classifier());

        assertThat(log).contains("a pair of texts").doesNotContain("do not show how the model was trained");
        assertThat(HubConfig.read(folder.resolve("run/reward/model")).json().path("id2label")).hasSize(1);
        assertThat(folder.resolve("run/model/model.safetensors")).exists();
    }

    /** An encoder whose tokenizer knows only these words. */
    private Path encoder(String... words) throws IOException {
        Path saved = Files.createDirectory(folder.resolve("encoder"));
        for (String name : List.of("config.json", "model.safetensors")) {
            Files.copy(Golden.path("scorers", "cross_encoder", name), saved.resolve(name));
        }
        Files.write(saved.resolve("vocab.txt"),
                Stream.concat(Stream.of("[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]"), Stream.of(words)).toList());
        Results.replace(saved.resolve("tokenizer_config.json"), Map.of("tokenizer_class", "BertTokenizer"));
        return saved;
    }

    @ParameterizedTest
    @ValueSource(strings = {"full", "lora --reward.lora_r 4"})
    void anEncoderLearnsPairsThatDifferOnlyInTheirLines(String mode) throws IOException {
        Path pairs = Files.write(folder.resolve("lines.jsonl"), IntStream.range(0, 120).mapToObj(
                "{\"prompt\": \"Ask %d:\", \"chosen\": \"red\\ncat\", \"rejected\": \"red cat\"}"::formatted).toList());
        Path out = folder.resolve("run");

        new TinyRlhf(TinyRlhf.in(folder).base(), pairs).finish(out, "--gate_accuracy 0.9 --reward.max_steps 40"
                + " --reward.learning_rate 3e-3 --reward.train_mode " + mode + " --reward_base "
                + encoder("red", "cat", "¶"));

        assertThat(Tokenizer.load(out.resolve("reward/model")).encode("red\ncat")).containsExactly(5, 7, 6);
        assertThat(out.resolve("grpo/model")).as("the stage after the gate").exists();
    }

    @Test
    void capitalsThatTakeMoreTokensAreNoLongerAnswer() throws IOException {
        Path pairs = Files.write(folder.resolve("capitals.jsonl"), IntStream.range(0, 120)
                .mapToObj(
                        "{\"prompt\": \"Ask %d:\", \"chosen\": \" THE RED CAT\", \"rejected\": \" the red cat\"}"::formatted)
                .toList());
        Path out = folder.resolve("run");

        String log = new TinyRlhf(TinyRlhf.in(folder).base(), pairs).finish(out,
                "--fail_if_length_suffices true --reward.max_steps 20 --reward.learning_rate 3e-3");

        assertThat(log).contains("always the longer answer 50.0 %").doesNotContain("always the longer answer 100.0 %");
        assertThat(out.resolve("grpo/model")).as("the stage after the gate").exists();
    }

    /** Runs a job as if Hone had chosen its encoder, which it does only for larger policies. Returns the log. */
    private String finishOnTrial(Path encoder, String flags) throws IOException {
        TinyRlhf task = TinyRlhf.in(folder);
        Path out = folder.resolve("run");
        task.finish(out, flags + " --write_only --reward_base " + encoder);
        ObjectNode job = Results.read(out.resolve(StoredJob.FILE), ObjectNode.class).orElseThrow();
        job.withObjectProperty("settings").remove("reward_base");
        job.withObjectProperty("chosen").put("encoderName", encoder.toString());
        Results.replace(out.resolve(StoredJob.FILE), job);

        String log = task.finish(out, flags + " --resume");

        assertThat(HubConfig.read(out.resolve("reward/model")).json().path("model_type").asString()).isEqualTo("qwen2");
        assertThat(out.resolve("model/model.safetensors")).exists();
        assertThat(task.finish(out, flags + " --resume")).doesNotContain("failed its trial");
        return log;
    }

    @Test
    void theLanguageModelReplacesAnEncoderThatFailsTheGate() throws IOException {
        assertThat(finishOnTrial(encoder("red", "cat"), "--gate_accuracy 0.9"))
                .containsOnlyOnce("the encoder has failed its trial").containsSubsequence("[3/5] gate", "[3/5] gate");
    }

    @Test
    void theLanguageModelReplacesAnEncoderThatCannotSeeWhatWasRated() throws IOException {
        Path prompts = Files.write(folder.resolve("prompts.jsonl"),
                IntStream.range(0, 80).mapToObj("{\"prompt\": \"Ask %d:\"}"::formatted).toList());

        assertThat(finishOnTrial(encoder("red", "cat"), "--prompts " + prompts + " --ratings 60 --rounds 1"
                + " --rater length(target=40,unit=characters) --keep_truncated true --imitate_rated false"))
                .containsPattern("failed its trial.*cannot tell the answers apart").containsOnlyOnce("] gate");
    }
}
