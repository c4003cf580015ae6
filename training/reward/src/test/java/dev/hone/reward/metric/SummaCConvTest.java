package dev.hone.reward.metric;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.model.ModelException;
import dev.hone.reward.References;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.registry.Rule;
import dev.hone.tensor.pickle.TorchFileException;
import dev.hone.testkit.Golden;
import dev.hone.testkit.UsedJson;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code testing/fixtures/metric_fixtures.py} writes the weights and their scores with the package summac. */
@Tag("golden")
class SummaCConvTest {
    private static final Path WEIGHTS = Golden.path("summac_conv", "percentile.bin");

    private static SummaCConv open(Path weights, String more) {
        return (SummaCConv) Rule.of("summac_conv(\"%s\", weights=\"%s\", device=cpu%s)"
                .formatted(Golden.path("summac_conv", "nli"), weights, more));
    }

    @Test
    void scoresOfThePackage() {
        UsedJson golden = UsedJson.read(Golden.path("summac_conv", "golden.json"));
        List<RewardInput> rows = golden.get("rows").valueStream().map(
                row -> RewardInput.text(row.get("document").stringValue(), row.get("summary").stringValue(), Map.of()))
                .toList();
        for (UsedJson each : golden.get("cases")) {
            String settings = Stream.of("bins", "labels", "aggregate")
                    .map(key -> ", " + key + "=" + each.get(key).stringValue()).collect(Collectors.joining());
            try (SummaCConv metric = open(Golden.path("summac_conv", each.get("weights").stringValue()), settings)) {
                assertThat(metric.scoreAll(rows).stream().mapToDouble(Score::total).toArray()).as(settings)
                        .containsExactly(each.get("scores").doubles(), within(1e-6));
            }
        }
        golden.requireUsed(Map.of());
    }

    @Test
    void theDocumentCanBeAColumn() {
        String text = "The boat is here.";
        try (SummaCConv metric = open(WEIGHTS, ", fact=document")) {
            assertThat(metric.scoreAll(List.of(RewardInput.text("", text, Map.of("document", text)),
                    RewardInput.text(text, text, Map.of()))))
                    .containsExactly(Score.of(metric.score(text, text)), References.missing("document"));
        }
    }

    @Test
    void aBinIncludesItsLowerEdge() {
        assertThat(DoubleStream.of(0, 0.49, 0.5, 1).mapToInt(value -> SummaCConv.bin(new double[]{0, 0.5, 1}, value)))
                .containsExactly(0, 0, 1, 1);
    }

    @Test
    void unsuitableWeightsAreRefused() {
        assertThatThrownBy(() -> open(Path.of("absent.bin"), "")).isInstanceOf(TorchFileException.class)
                .hasMessageContainingAll("no such file", "absent.bin");
        assertThatThrownBy(() -> open(Golden.path("torch_save", "protocol2.pt"), ""))
                .isInstanceOf(ModelException.class).hasMessageContaining("no tensor mlp.weight");
        assertThatThrownBy(() -> open(WEIGHTS, ", bins=even50")).isInstanceOf(ModelException.class)
                .hasMessageContainingAll("[1, 23]", "expected [1, 50]", "bins=even50");
    }

    @Test
    void wrongSettingsAreRefused() {
        assertThatThrownBy(() -> open(WEIGHTS, ", bins=even0, labels=ce")).isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("even0", "ecn");
        assertThatThrownBy(() -> Rule.of("summac_conv(model)")).isInstanceOf(ConfigException.class)
                .hasMessageContaining("weights");
    }
}
