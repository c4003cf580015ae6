package dev.hone.train.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.Critic;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CriticSettingsTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aHeadThatStartsAtZeroHasOnlyAZeroOutputLayer(int layers) {
        CriticSettings settings = ConfigReader.record(CriticSettings.class,
                Map.of("critic", "shared", "value_head_init", "zero", "value_head_layers", layers));
        try (Scope scope = Scope.open();
                Decoder policy = Decoder.load(Golden.path("runs", "init"), DType.FLOAT32, Device.CPU);
                Critic critic = settings.shared("critic", policy, 1, 3)) {
            assertThat(critic.head().scores(Tape.inference(), Tensors.full(9, DType.FLOAT32, 1, policy.width())).item())
                    .isZero();
            assertThat(critic.parameters().getFirst().value().abs().sum().item() > 0).isEqualTo(layers == 2);
        }
    }

    @Test
    void aSeparateCriticHasNoSuchHead() {
        assertThatThrownBy(() -> ConfigReader.record(CriticSettings.class,
                Map.of("value_head_init", "zero", "value_head_layers", 2, "value_head_dropout", 0.1)))
                .hasMessageContainingAll("value_head_init", "value_head_layers", "value_head_dropout", "critic shared");
    }
}
