package dev.hone.reward.metric;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.model.ModelException;
import dev.hone.testkit.Golden;
import dev.hone.testkit.Shared;
import dev.hone.testkit.UsedJson;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Against the package bert-score with {@code -Dhone.models=true}, which takes a minute: the models are looked for in the
 * cache of the hub and never fetched.
 */
@Tag("golden")
class BertScoreTest {
    private static BertScore.Settings settings(Path model, List<Double> baseline) {
        return new BertScore.Settings(model, "answer", 0, baseline, "cpu");
    }

    private static Optional<Path> cached(String name) throws IOException {
        Path snapshots = Path.of(System.getProperty("user.home"), ".cache/huggingface/hub",
                "models--" + name.replace("/", "--"), "snapshots");
        if (!Files.isDirectory(snapshots)) { return Optional.empty(); }
        try (Stream<Path> each = Files.list(snapshots)) {
            return each.filter(folder -> Files.exists(folder.resolve("model.safetensors"))).findFirst();
        }
    }

    @EnabledIfSystemProperty(named = "hone.models", matches = "true")
    @ParameterizedTest
    @CsvSource({"FacebookAI/roberta-base,roberta-base", "distilbert/distilbert-base-uncased,distilbert-base-uncased"})
    void valuesOfThePackage(String name, String key) throws IOException {
        Optional<Path> model = cached(name);
        Optional<Path> folder = Shared.path("golden/evaluation");
        assumeTrue(model.isPresent() && folder.isPresent(), "no sample files or model");
        UsedJson golden = UsedJson.read(folder.orElseThrow().resolve("bertscore.json"));
        UsedJson expected = golden.get("models").get(key);
        Map<String, UsedJson> cases = new HashMap<>();
        UsedJson.read(folder.orElseThrow().resolve("text.json")).get("cases")
                .forEach(each -> cases.put(each.get("id").stringValue(), each));
        List<UsedJson> rows = golden.get("ids").valueStream().map(id -> cases.get(id.stringValue())).toList();
        List<String> answers = rows.stream().map(row -> row.get("hypothesis").stringValue()).toList();
        List<List<String>> references = rows.stream()
                .map(row -> row.get("references").valueStream().map(UsedJson::stringValue).toList()).toList();
        try (BertScore metric = settings(model.orElseThrow(), List.of()).open()) {
            int[] ids = expected.get("first_hypothesis_ids").ints();
            assertThat(metric.ids(answers.getFirst())).containsExactly(ids);
            near(metric.similarities(answers, references), expected.get("plain"));
        }
        List<Double> baseline = expected.get("baseline").valueStream().map(UsedJson::doubleValue).toList();
        try (BertScore metric = settings(model.orElseThrow(), baseline).open()) {
            near(metric.similarities(answers, references), expected.get("rescaled"));
        }
        expected.requireUsed(Map.of("\\.models\\..*\\.(layer|idf\\..*|without_prefix_space\\..*)",
                "the default layer; weights by rarity, which Hone lacks; values that a fault of the package gives with transformers 5"));
    }

    private static void near(List<BertScore.Similarity> found, UsedJson expected) {
        assertThat(found).hasSize(expected.get("f").size());
        for (int i = 0; i < found.size(); i++) {
            assertThat(found.get(i).precision()).isCloseTo(expected.get("precision").get(i).doubleValue(),
                    within(1e-5));
            assertThat(found.get(i).recall()).isCloseTo(expected.get("recall").get(i).doubleValue(), within(1e-5));
            assertThat(found.get(i).f()).isCloseTo(expected.get("f").get(i).doubleValue(), within(1e-5));
        }
        assertThat(found.stream().mapToDouble(BertScore.Similarity::f).average().orElseThrow())
                .isCloseTo(expected.get("mean_f").doubleValue(), within(1e-5));
    }

    @Test
    void equalTextsAreNearest(@TempDir Path encoder) throws IOException {
        for (String file : List.of("config.json", "model.safetensors")) {
            Files.copy(Golden.path("models", "bert_seqcls", file), encoder.resolve(file));
        }
        Files.write(encoder.resolve("vocab.txt"),
                List.of("[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]", "a", "boat", "no", "harbour", "here"));
        try (BertScore metric = settings(encoder, List.of()).open()) {
            List<BertScore.Similarity> found = metric.similarities(List.of("a boat", "a boat", ""),
                    List.of(List.of("a boat"), List.of("no harbour here"), List.of("a boat")));
            assertThat(found.get(0).f()).isCloseTo(1, within(1e-5));
            assertThat(found.get(1).f()).isLessThan(0.999);
            assertThat(found.get(2)).isEqualTo(BertScore.Similarity.NONE);
        }
    }

    @Test
    void refusesOtherModelsAndBaselines() {
        assertThatThrownBy(() -> settings(Golden.path("models", "llama"), List.of()).open())
                .isInstanceOf(ModelException.class).hasMessageContaining("expected a text encoder");
        assertThatThrownBy(() -> settings(Path.of("x"), List.of(0.8))).isInstanceOf(ConfigException.class)
                .hasMessageContaining("three numbers");
    }
}
