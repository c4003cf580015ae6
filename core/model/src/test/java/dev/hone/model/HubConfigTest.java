package dev.hone.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.family.Families;
import dev.hone.model.head.ScoreConfig;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class HubConfigTest {
    @ParameterizedTest
    @CsvSource({"rope_theta, 0", "rope_theta, -1", "rope_theta, 1e999", "rms_norm_eps, -1", "rms_norm_eps, 0",
            "attention_dropout, 1", "initializer_range, -0.1", "partial_rotary_factor, 1.5",
            "partial_rotary_factor, 0.01"})
    void numbersWithWhichNothingCanBeComputedAreRefused(String key, String value) throws IOException {
        ObjectNode json = (ObjectNode) new JsonMapper()
                .readTree(Files.readString(Golden.path("models", "llama").resolve("config.json")));
        json.remove("rope_parameters");
        json.remove("rope_scaling");
        json.remove(key);
        String changed = json.toString().replaceFirst("\\{", "{\"" + key + "\": " + value + ",");
        assertThatThrownBy(() -> Families.of(HubConfig.parse(changed)).spec().apply(HubConfig.parse(changed)))
                .isInstanceOf(ModelException.class).hasMessageContaining(key + " is").hasMessageContaining("expected");
    }

    @Test
    void anUnknownFamilyIsRefusedWithoutAdvisingASimilarOne() throws IOException {
        ObjectNode json = (ObjectNode) new JsonMapper()
                .readTree(Files.readString(Golden.path("models", "gemma2").resolve("config.json")));
        json.put("model_type", "gemma9").put("memory_layers", 4);
        HubConfig config = HubConfig.parse(json.toString());
        assertThatThrownBy(() -> Families.of(config)).isInstanceOf(ModelException.class)
                .hasMessageContainingAll("model_type is gemma9", "one of bert",
                        "Add a model family")
                .hasMessageNotContaining("\"model_type\"");
    }

    @Test
    void anEndTokenBelowZeroIsRefusedAndAPaddingTokenBelowZeroIsNone() {
        HubConfig config = HubConfig.parse("{\"eos_token_id\": -1, \"pad_token_id\": -1}");
        assertThatThrownBy(() -> config.tokenIds("eos_token_id")).isInstanceOf(ModelException.class)
                .hasMessageContaining("eos_token_id is -1").hasMessageContaining("0 or more");
        assertThat(ScoreConfig.padToken(config)).isEmpty();
    }
}
