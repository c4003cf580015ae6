package dev.hone.train.memory;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.tensor.Device;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.ForecastSettings.DeviceKind;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GpuFitTest {
    private static final String LLAMA_7B = """
            {"model_type": "llama", "vocab_size": 32000, "hidden_size": 4096, "intermediate_size": 11008,
             "num_hidden_layers": 32, "num_attention_heads": 32}""";
    private static final String QWEN2_1_5B = """
            {"model_type": "qwen2", "vocab_size": 151936, "hidden_size": 1536, "intermediate_size": 8960,
             "num_hidden_layers": 28, "num_attention_heads": 12, "num_key_value_heads": 2,
             "tie_word_embeddings": true}""";

    @TempDir
    Path folder;

    private void require(String config, String command, int devices, double free, double host) throws IOException {
        Files.writeString(folder.resolve("config.json"), config);
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.addAll(List.of("--model", folder.toString(), "--data", "rows.jsonl", "--out", "unwritten"));
        RunPlan plan = RunPlan.of(Methods.settings(words.getFirst(), words.subList(1, words.size())));
        GpuFit.require(plan, Hardware.of(DeviceKind.A100_40, plan.settings().model(), devices), Device.cuda(0),
                (long) (free * 1e9), (long) 40e9, (long) (host * 1e9));
    }

    @Test
    void aRefusalNamesTheChangesThatFit() {
        assertThatThrownBy(() -> require(LLAMA_7B, "sft", 1, 40, 20))
                .hasMessageContainingAll("needs at least", "train_mode lora", "zero3")
                .hasMessageNotContainingAny("optim_offload", "adamw_8bit");
        assertThatThrownBy(() -> require(LLAMA_7B, "sft", 1, 40, 200)).hasMessageContaining("optim_offload true");
        assertThatThrownBy(() -> require(QWEN2_1_5B, "sft", 1, 25.7, 20)).hasMessageContaining("optim adamw_8bit");
        assertThatThrownBy(() -> require(LLAMA_7B, "sft --optim_offload true", 1, 40, 20))
                .hasMessageContainingAll("GB of main memory", "train_mode lora");
    }

    @ParameterizedTest
    @CsvSource({"sft --train_mode lora, 1", "sft --optim_offload true, 1", "sft --sharding zero3, 4",
            "sft --lisa_activated_layers 2, 1", "dpo --num_layers_unfrozen 2, 1",
            "grpo --train_mode lora --reward_model missing, 1"})
    void settingsThatSaveMemoryCount(String command, int devices) {
        assertThatCode(() -> require(LLAMA_7B, command, devices, 40, 200)).doesNotThrowAnyException();
    }
}
