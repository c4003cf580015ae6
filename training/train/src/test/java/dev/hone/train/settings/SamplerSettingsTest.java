package dev.hone.train.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import org.junit.jupiter.api.Test;

class SamplerSettingsTest {
    private static Optional<String> token(String samplers, String variable, boolean plain) {
        return ConfigReader.record(SamplerSettings.class, Map.of("samplers", List.of(samplers.split(" ")),
                "sampler_token_env", variable, "sampler_plain_http", plain)).token();
    }

    @Test
    void aKeyTravelsWithoutEncryptionOnlyOnThisMachineOrByChoice() {
        assertThatThrownBy(() -> token("https://one.example http://two.example:8000", "HONE_UNSET_KEY", false))
                .isInstanceOf(ConfigException.class).hasMessageContainingAll("two.example", "sampler_plain_http");
        assertThat(token("http://two.example:8000", "", false)).isEmpty();
        // the address is accepted, so the key is looked up
        assertThatThrownBy(() -> token("https://one.example http://127.0.0.1:8000", "HONE_UNSET_KEY", false))
                .hasMessageContaining("HONE_UNSET_KEY");
        assertThatThrownBy(() -> token("http://two.example:8000", "HONE_UNSET_KEY", true))
                .hasMessageContaining("HONE_UNSET_KEY");
    }
}
