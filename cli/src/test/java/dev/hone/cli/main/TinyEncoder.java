package dev.hone.cli.main;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.RewardModel;
import dev.hone.model.hub.ModelFolder;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;

/** A BERT with random weights and a tokenizer. Its configuration names no score head. */
public final class TinyEncoder {
    private TinyEncoder() {}

    public static Path write(Path folder) {
        HubConfig config = HubConfig.read(Golden.path("models", "bert_seqcls"));
        try (RewardModel model = RewardModel.random(
                HubConfig.of(config.json().put("vocab_size", 512).put("initializer_range", 0.02), "the test"),
                HeadOptions.reward(1), DType.FLOAT32, Device.CPU)) {
            ModelFolder.save(model, folder, ModelFolder.Format.of(DType.FLOAT32));
        }
        HubFolder.write(folder.resolve("config.json"), HubConfig.read(folder).json().without("architectures"));
        HubFolder.copyCompanions(Golden.path("tokenizers", "bert_wordpiece"), folder);
        return folder;
    }
}
