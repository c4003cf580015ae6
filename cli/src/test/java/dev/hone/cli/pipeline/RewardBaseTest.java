package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.hone.config.io.AtomicFiles;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.RewardModel;
import dev.hone.model.hub.ModelFolder;
import dev.hone.stored.StoredJob;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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
}
