package dev.hone.train.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.GpuWeights;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EarlierModelTest {
    private static final Path BASE = Golden.path("runs", "init");

    @ParameterizedTest
    @CsvSource({"NONE, 0, true, false", "NONE, 1e9, true, false", "NF4, 1e9, false, false", "NF4, 0, true, true"})
    void theBaseOfAnAdapterOpensWithAnyFreeMemory(WeightFormat format, double room, boolean shared, boolean rounded) {
        Quantisation codes = format.of(BASE, Device.CPU);
        try (Decoder policy = Decoder.load(BASE, DType.FLOAT32, Device.CPU, codes)) {
            Adapter.fresh(policy, LoraSpec.allLinear(2, 2), BASE.toString(), 0);
            try (EarlierModel first = EarlierModel.open(BASE, new Models.Resident(policy, BASE, codes), room)
                    .orElseThrow()) {
                assertThat(first.decoder().adapter()).isEmpty();
                assertThat(first.decoder().borrowed().containsAll(first.decoder().parameters())).isEqualTo(shared);
                assertThat(first.rounded()).isEqualTo(rounded).isEqualTo(!first.decoder().quantised().isEmpty());
            }
        }
    }

    @Test
    void afterFullTrainingTheFirstModelIsQuantisedToFit() {
        double room = GpuWeights.bytes(GpuWeights.count(BASE), DType.FLOAT32, Quantisation.INT8);
        try (Decoder policy = Decoder.load(BASE, DType.FLOAT32, Device.CPU);
                EarlierModel first = EarlierModel.open(BASE, new Models.Resident(policy, BASE, Quantisation.NONE), room)
                        .orElseThrow()) {
            assertThat(first.rounded()).isTrue();
            assertThat(first.decoder().borrowed()).isEmpty();
            assertThat(first.decoder().quantised()).isNotEmpty();
            assertThat(EarlierModel.open(BASE, new Models.Resident(policy, BASE, Quantisation.NONE), 0)).isEmpty();
        }
    }
}
