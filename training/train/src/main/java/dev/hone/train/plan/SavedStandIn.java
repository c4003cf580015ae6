package dev.hone.train.plan;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.TrainingRecord;
import dev.hone.model.adapter.AdapterConfig;
import dev.hone.model.head.ScoreConfig;
import dev.hone.reward.judge.ModelReward;
import dev.hone.train.settings.AdapterSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.ScoreSettings;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Describes the model that a run will save, so that a later run can be chosen and planned before this model exists. */
public final class SavedStandIn {
    private SavedStandIn() {}

    /**
     * @param job has local folders, which can be stand-ins too
     * @param scratch receives the configuration of an adapter or of a new head, without tensors
     * @return {@code scratch} if the run saves one of these, and otherwise a whole model of the same shape
     */
    public static Path of(JobSettings job, Path scratch) {
        Path base = AdapterFolder.weights(job.model().model());
        boolean scores = job.find(ScoreSettings.class).isPresent();
        if (!job.adapter().trainMode().adapts() || job.adapter().mergeAdapter()) {
            return scores && ModelReward.labels(base).size() > 1 ? withNewHead(base, scratch) : base;
        }
        ObjectNode config = job.formerAdapter().map(former -> AdapterConfig.read(former).json())
                .orElseGet(() -> config(job.adapter()));
        HubFolder.create(scratch);
        HubFolder.write(scratch.resolve(AdapterFolder.CONFIG), config.put("task_type", scores ? "SEQ_CLS" : "CAUSAL_LM")
                .put("base_model_name_or_path", base.toAbsolutePath().normalize().toString()));
        if (!job.text().equals(AdapterFolder.text(base))) { HubFolder.copyCompanions(job.text(), scratch); }
        if (scores) { HubFolder.write(scratch.resolve("config.json"), ScoreConfig.withOneScore(HubConfig.read(base))); }
        TrainingRecord.of(job.adapterRecord(), Optional.empty()).write(scratch);
        return scratch;
    }

    /** The labels of a classifier do not survive the training. */
    private static Path withNewHead(Path classifier, Path scratch) {
        HubFolder.create(scratch);
        HubFolder.copyCompanions(classifier, scratch);
        HubFolder.write(scratch.resolve("config.json"), ScoreConfig.withOneScore(HubConfig.read(classifier)));
        return scratch;
    }

    /** Only the keys that determine the adapter's type and size. Its {@link TrainingRecord} has all settings. */
    private static ObjectNode config(AdapterSettings adapter) {
        ObjectNode config = JsonMapper.shared().createObjectNode();
        if (!adapter.trainMode().ranked()) {
            return config.put("peft_type", adapter.trainMode().name())
                    .put("num_virtual_tokens", adapter.numVirtualTokens());
        }
        int factor = adapter.initLoraWeights().startsWith("pissa") ? 2 : 1; // it is saved with its initial factors
        adapter.loraLayersToTransform().forEach(config.putArray("layers_to_transform")::add);
        adapter.loraModulesToSave().forEach(config.putArray("modules_to_save")::add);
        return config.put("peft_type", "LORA").put("r", factor * adapter.loraR())
                .put("lora_alpha", factor * adapter.loraAlpha()).put("lora_dropout", adapter.loraDropout());
    }
}
