package dev.hone.model.head;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Encoded;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** The saved folder of a classifier that pools the mean, and the outputs of a model for other classes. */
class MeanLayerTest {
    private static final List<Encoded> ROWS = Stream
            .of(new int[]{2, 17, 40, 9, 3}, new int[]{2, 55, 3}, new int[]{2, 8, 8, 70, 21, 33, 3})
            .map(ids -> new Encoded(ids, new float[ids.length])).toList();

    @TempDir
    private Path folder;

    private static RewardModel start(Path model, String... classes) {
        return new ScorerLoader(model, DType.FLOAT32, Device.CPU, Quantisation.NONE)
                .start(new HeadOptions(classes.length, Optional.of(Pooling.MEAN), OptionalInt.empty(),
                        Optional.of(ScoreMeaning.classes(List.of(classes))), 1, false), Optional.empty());
    }

    private static double[] scores(RewardModel model) {
        try (model) {
            return new RewardScorer(model, 64).score(ROWS).stream().flatMapToDouble(Arrays::stream).toArray();
        }
    }

    private double[] saved(RewardModel model) {
        model.normaliseMean();
        ModelFolder.save(model, folder, ModelFolder.Format.of(DType.FLOAT32));
        return scores(model);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bert", "roberta", "distilbert", "ernie", "modernbert", "mpnet", "deberta-v2",
            "deberta-v3"})
    void aProgramThatIgnoresHonesKeysGetsTheSameScores(String family) {
        double[] trained = saved(start(Golden.path("models", family + "_seqcls"), "a", "b", "c", "d"));
        assertThat(scores(RewardModel.load(folder, DType.FLOAT32, Device.CPU))).containsExactly(trained, within(1e-6));

        ObjectNode plain = HubConfig.read(folder).json();
        plain.remove(plain.propertyNames().stream().filter(key -> key.startsWith("score_")).toList());
        HubFolder.write(folder.resolve("config.json"), plain);
        double size = Arrays.stream(trained).map(Math::abs).max().orElseThrow();
        assertThat(scores(RewardModel.load(folder, DType.FLOAT32, Device.CPU))).containsExactly(trained,
                within(size / 200));
    }

    @Test
    void furtherTrainingKeepsTheOutputOfEachClassAndAddsNoSecondLayer() {
        double[] first = saved(start(Golden.path("models", "bert_seqcls"), "a", "b"));
        try (RewardModel again = start(folder, "B", "new", "a")) {
            double[] scores = new RewardScorer(again, 64).score(ROWS).getFirst();
            assertThat(new double[]{scores[2], scores[0]}).containsExactly(Arrays.copyOf(first, 2), within(1e-6));
            ModelFolder.save(again, folder.resolve("again"), ModelFolder.Format.of(DType.FLOAT32));
        }
        assertThat(HubConfig.read(folder.resolve("again")).count("num_hidden_layers"))
                .isEqualTo(HubConfig.read(folder).count("num_hidden_layers"));
    }

    @Test
    void anEncoderKeepsThePoolingOfSentenceTransformers() throws IOException {
        HubFolder.write(folder.resolve("config.json"),
                HubConfig.read(Golden.path("models", "bert_seqcls")).json().without("architectures"));
        assertThat(Pooling.pretrained(HubConfig.read(folder))).isEqualTo(Pooling.MEAN);
        Files.writeString(Files.createDirectory(folder.resolve("1_Pooling")).resolve("config.json"),
                "{\"pooling_mode_cls_token\": true}");
        assertThat(Pooling.pretrained(HubConfig.read(folder))).isEqualTo(Pooling.FIRST);
    }
}
