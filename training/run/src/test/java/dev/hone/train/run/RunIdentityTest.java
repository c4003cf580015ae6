package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

@Tag("slow")
class RunIdentityTest {
    /** A run of a version that did not know the setting, or that called it by a name which is an alias now. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"beta | | 0.1 |", "beta | | 0.3 | beta: found 0.3, expected 0.1",
            "warmup_steps | | 0 |", "lora_alpha | | 32 |", "lora_alpha | | 8 | lora_alpha: found 8.0, expected 32.0",
            "quantisation | bnb_4bit_quant_type | int8 |", "seed | seed | 7 |"})
    void aMissingSettingCountsAsItsDefault(String key, String stored, String value, String difference) {
        JobSettings now = Methods.settings("dpo", List.of("--model", "m", "--data", "d", "--out", "o", "--train_mode",
                "qlora", "--" + key, value));
        RunIdentity identity = RunIdentity.of(now, Map.of("training rows", "3 rows (sha256 a)"), 8, 100);
        ObjectNode json = (ObjectNode) CheckpointJson.MAPPER.readTree(identity.json());
        for (String part : List.of("settings", "data")) {
            ObjectNode settings = (ObjectNode) json.get(part);
            Optional.ofNullable(settings.remove(key)).filter(had -> stored != null)
                    .ifPresent(had -> settings.set(stored, had));
        }
        RunIdentity former = CheckpointJson.read(CheckpointJson.bytes(json), RunIdentity.class, Path.of("run.json"));
        assertThat(identity.differences(former.inTermsOf(now)))
                .isEqualTo(difference == null ? List.of() : List.of(difference));
    }
}
