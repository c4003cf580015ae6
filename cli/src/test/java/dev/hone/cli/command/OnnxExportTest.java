package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.TinyEncoder;
import dev.hone.decision.Prediction;
import dev.hone.model.hub.OnnxExport;
import dev.hone.onnx.OnnxClassifier;
import dev.hone.onnx.OnnxScorer;
import dev.hone.runtime.LocalClassifier;
import dev.hone.runtime.ModelLoader;
import dev.hone.tensor.ComputeDType;
import dev.hone.testkit.ChildJvm;
import dev.hone.testkit.Clone;
import dev.hone.testkit.Golden;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.model.scoring.onnx.OnnxScoringModel;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the folders of {@code hone export --type onnx} with hone-onnx, and compares the results with Hone's. */
@Tag("slow")
class OnnxExportTest {
    private static final String PROMPT = "is it red?";
    private static final List<String> ANSWERS = List.of("no", "it is as red as a rose can be", "Yes it is");

    private enum Topic {
        CARD_ARRIVAL, @JsonProperty("bill")
        INVOICE, OTHER
    }

    @TempDir
    Path folder;

    @BeforeAll
    static void withoutTelemetry() {
        assertThat(System.getenv("ORT_DISABLE_TELEMETRY")).as("the variable ORT_DISABLE_TELEMETRY").isEqualTo("1");
    }

    private static Cli run(String words, Object... more) {
        Cli run = Cli.run(Stream.concat(Stream.of(words.split(" ")), Stream.of(more).map(Object::toString))
                .toArray(String[]::new));
        assertThat(run.code()).as(run.err()).isZero();
        return run;
    }

    private Path export(Path model) {
        run("export --type onnx --model", model, "--out", folder.resolve("onnx"));
        return folder.resolve("onnx");
    }

    /** A golden model with a tokenizer of letters. */
    private Path golden(String family) throws IOException {
        Path model = Files.createDirectory(folder.resolve(family));
        for (String file : List.of("config.json", "model.safetensors")) {
            Files.copy(Golden.path("models", family + "_seqcls", file), model.resolve(file));
        }
        Files.writeString(model.resolve("tokenizer.json"), """
                {"model": {"type": "BPE", "vocab": {"[CLS]": 2, "[SEP]": 3, %s}, "merges": []}, "added_tokens": [],
                 "post_processor": {"type": "BertProcessing", "cls": ["[CLS]", 2], "sep": ["[SEP]", 3]}}"""
                .formatted(IntStream.range(0, 26).mapToObj(i -> "\"%c\": %d".formatted('a' + i, 4 + i))
                        .collect(Collectors.joining(", "))));
        return model;
    }

    private List<JsonNode> scoresOfHone(Path model, String prompt) throws IOException {
        Path data = Files.write(folder.resolve("texts.jsonl"), ANSWERS.stream()
                .map(answer -> "{\"prompt\": \"%s\", \"completion\": \"%s\"}".formatted(prompt, answer)).toList());
        return run("score --dtype fp32 --reward", model, "--data", data).lines().stream()
                .map(JsonMapper.shared()::readTree).toList();
    }

    private static void assertScores(List<Double> found, List<JsonNode> expected) {
        assertThat(found).doesNotHaveDuplicates().zipSatisfy(expected,
                (score, row) -> assertThat(score).isCloseTo(row.get("score").asDouble(), within(1e-4)));
    }

    /** The long prompt is cut for models with 64 positions. */
    @ParameterizedTest
    @ValueSource(strings = {"roberta", "distilbert", "ernie", "modernbert", "mpnet", "deberta-v2", "deberta-v3"})
    void eachFamilyGivesHonesScoresInAPaddedBatch(String family) throws IOException {
        Path model = golden(family);
        Files.writeString(model.resolve("tokenizer_config.json"), "{\"bos_token\": \"[CLS]\"}");
        try (OnnxScorer scorer = OnnxScorer.open(export(model), 1)) {
            assertScores(scorer.scores(PROMPT.repeat(7), ANSWERS), scoresOfHone(model, PROMPT.repeat(7)));
            assertThatThrownBy(() -> scorer.score("", "a".repeat(200))).hasMessageContaining("has 202 tokens");
        }
    }

    @Test
    void largeWeightsGetTheirOwnFileAndSeveralOutputsHaveNames() throws IOException {
        Path model = golden("bert");
        Path out = folder.resolve("onnx");
        OnnxExport.write(model, out, 0);
        assertThat(out.resolve("model.onnx_data")).isNotEmptyFile();
        JsonNode expected = scoresOfHone(model, PROMPT).getFirst().get("scores");
        try (OnnxScorer scorer = OnnxScorer.open(out)) {
            assertThat(scorer.outputs(PROMPT, ANSWERS.getFirst())).hasSize(3).allSatisfy(
                    (name, score) -> assertThat(score).isCloseTo(expected.get(name).asDouble(), within(1e-4)));
            assertThatThrownBy(() -> scorer.score(PROMPT, "no")).hasMessageContaining("call outputs");
        }
        assertThat(export(model).toFile().list()).containsExactlyInAnyOrder("model.onnx", "tokenizer.json",
                "config.json", "hone-onnx.json");
    }

    @ParameterizedTest
    @CsvSource({"scorers/cross_encoder, --train_mode lora --lora_r 4",
            "sentence_models/all_poolings, --train_mode full",
            "sentence_models/dense, --chat_template alpaca"})
    void aTrainedRewardModelAlsoRunsInLangChain4j(String base, String flags) throws IOException {
        Path data = Files.writeString(folder.resolve("pairs.csv"),
                "prompt,chosen,rejected\nred?,yes,no\nsea?,it is,a\n");
        run("reward --max_steps 2 --learning_rate 1e-2 --verdict false " + flags, "--data", data, "--model",
                Golden.path(base.split("/")[0], base.split("/")[1]), "--out", folder.resolve("run"));
        Path out = export(folder.resolve("run/model"));
        List<JsonNode> expected = scoresOfHone(folder.resolve("run/model"), PROMPT);
        try (OnnxScorer scorer = OnnxScorer.open(out, 1)) {
            assertScores(scorer.scores(PROMPT, ANSWERS), expected);
            assertScores(scorer.scores(PROMPT, ANSWERS.stream().map("<think>a rose</think>\n"::concat).toList()),
                    expected);
        }
        assertScores(
                new OnnxScoringModel(out.resolve("model.onnx").toString(), out.resolve("tokenizer.json").toString())
                        .scoreAll(ANSWERS.stream().map(TextSegment::from).toList(), PROMPT).content(),
                expected);
    }

    private Path classifier(String header, IntFunction<String> row) throws IOException {
        Path data = Files.write(folder.resolve("rows.csv"),
                Stream.concat(Stream.of(header), IntStream.range(0, 24).mapToObj(row)).toList());
        run("train --head_fit only --decline_below 0.6 --max_length 24 --verdict false --data", data, "--model",
                TinyEncoder.write(folder.resolve("base")), "--out", folder.resolve("run"));
        return folder.resolve("run/model");
    }

    private static void assertSame(Prediction found, LocalClassifier.Prediction expected) {
        assertThat(found).usingRecursiveComparison().ignoringFields("confidence", "probabilities").isEqualTo(expected);
        assertThat(found.confidence()).isCloseTo(expected.confidence(), within(1e-4));
        expected.probabilities()
                .forEach((name, p) -> assertThat(found.probabilities().get(name)).isCloseTo(p, within(1e-4)));
    }

    @Test
    void aClassifierKeepsItsCalibrationItsThresholdAndItsLength() throws IOException {
        Path model = classifier("text,label",
                i -> i + List.of(" my card,card arrival", " pay twice,bill", " hello you,other").get(i % 3));
        List<String> texts = List.of("1 my card", "pay twice", " ", "hello card ".repeat(40), "\ud800 東京 😀");
        OnnxClassifier onnx = OnnxClassifier.open(export(model), 1);
        try (onnx; LocalClassifier hone = ModelLoader.of(model).dtype(ComputeDType.FP32).classifier()) {
            assertThat(onnx.predict(texts)).zipSatisfy(hone.predict(texts), OnnxExportTest::assertSame)
                    .anyMatch(Prediction::declined).anyMatch(Prediction::truncated);
            assertThat(texts.parallelStream().map(text -> onnx.answer(text, Topic.class)).toList())
                    .isEqualTo(hone.answers(texts, Topic.class));
            assertThat(onnx.confidentAnswer("4 pay twice", Topic.class)).contains(Topic.INVOICE);
            assertThatThrownBy(() -> onnx.answer("a", DayOfWeek.class)).hasMessageContaining("has no constant");
            assertThatThrownBy(() -> onnx.predict("a", "b")).hasMessageContaining("reads single texts");
        }
        assertThatThrownBy(() -> onnx.answer("a")).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aClassifierOfPairsGivesSeveralLabels() throws IOException {
        Path model = classifier("premise,hypothesis,label",
                i -> i + List.of(" my,card,card", " pay,twice,bill", " my card,pay twice,card;bill").get(i % 3));
        List<String> first = List.of("2 my card", "pay ".repeat(40), "");
        List<String> second = List.of("pay twice", "twice ".repeat(40), "card");
        try (OnnxClassifier onnx = OnnxClassifier.open(export(model), 1);
                LocalClassifier hone = ModelLoader.of(model).dtype(ComputeDType.FP32).classifier()) {
            assertThat(onnx.predict(first, second)).zipSatisfy(hone.predict(first, second), OnnxExportTest::assertSame)
                    .anyMatch(each -> each.labels().size() == 2);
            assertThatThrownBy(() -> onnx.answer("a")).hasMessageContaining("reads pairs");
        }
    }

    @Test
    void otherModelsAreRefusedWithTheirFormats() throws IOException {
        Path out = folder.resolve("out");
        BiFunction<Path, String, String> refusal = (model, type) -> Cli
                .run("export", "--model", model.toString(), "--out", out.toString(), "--type", type).refusal();
        Path encoder = golden("ernie");
        assertThat(refusal.apply(Cli.MODEL, "onnx")).contains("as GGUF, with --type f16");
        assertThat(refusal.apply(Golden.path("runs", "init_reward"), "onnx"))
                .contains("only its folder of safetensors");
        assertThat(refusal.apply(TinyEncoder.write(folder.resolve("base")), "onnx")).contains("without a head");
        assertThat(refusal.apply(encoder, "q8_0")).contains("--type onnx");
        Files.writeString(Files.createDirectory(out).resolve("config.json"), "mine");
        assertThat(refusal.apply(encoder, "onnx")).contains("config.json, which this command has not written");
        Files.move(out.resolve("config.json"), out.resolve("notes.txt"));
        assertThat(refusal.apply(encoder, "onnx")).contains("is no ONNX export");
    }

    @Test
    void anExportInAJarGivesTheSameScores() throws IOException {
        Path out = export(golden("ernie"));
        try (FileSystem jar = FileSystems.newFileSystem(folder.resolve("service.jar"), Map.of("create", "true"))) {
            for (File file : out.toFile().listFiles()) { Files.copy(file.toPath(), jar.getPath(file.getName())); }
            try (OnnxScorer packed = OnnxScorer.open(jar.getPath("/"), 1); OnnxScorer plain = OnnxScorer.open(out, 1)) {
                assertThat(packed.scores(PROMPT, ANSWERS)).isEqualTo(plain.scores(PROMPT, ANSWERS));
            }
        }
    }

    @Test
    void aStoredExportGivesTheScoresOfItsRun() throws IOException {
        Path export = Clone.releases().resolve("f3661ea5/encoder-onnx");
        List<String> texts = Files.readAllLines(export.getParent().resolveSibling("tickets.csv")).subList(1, 6)
                .stream().map(line -> line.substring(0, line.indexOf(','))).toList();
        List<JsonNode> rows = Files.readAllLines(export.resolveSibling("encoder-finished/scores.jsonl")).stream()
                .map(JsonMapper.shared()::readTree).toList();
        try (OnnxClassifier classifier = OnnxClassifier.open(export, 1)) {
            assertThat(classifier.predict(texts)).zipSatisfy(rows, (found, row) -> {
                assertThat(found.answer()).isEqualTo(row.get("label").asString());
                assertThat(found.declined()).isEqualTo(row.get("declined").asBoolean());
                assertThat(found.confidence()).isCloseTo(row.get("probability").asDouble(), within(1e-4));
            });
        }
    }

    /** Prints the threads of two sessions, and the properties that changed. Native threads inherit their name. */
    static final class Guest {
        public static void main(String[] arguments) throws Exception {
            Map<Object, Object> before = Map.copyOf(System.getProperties());
            for (int threads : List.of(0, 64)) {
                Files.writeString(Path.of("/proc/thread-self/comm"), "session" + threads);
                try (OnnxScorer _ = OnnxScorer.open(Path.of(arguments[0]), threads)) {
                    List<String> names = new ArrayList<>();
                    for (File task : new File("/proc/self/task").listFiles()) {
                        names.add(Files.readString(task.toPath().resolve("comm")).strip());
                    }
                    IO.println(Collections.frequency(names, "session" + threads));
                }
            }
            System.getProperties().entrySet().stream().filter(entry -> !before.entrySet().contains(entry))
                    .filter(entry -> !entry.toString().matches("(jna|jnidispatch|user)\\..*")) // of JNA and the JDK
                    .forEach(IO::println);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theLibraryObeysTheProcessorLimitAndLeavesNoProperty() throws IOException {
        ProcessBuilder child = new ProcessBuilder(ChildJvm.command(Guest.class, "-XX:ActiveProcessorCount=5",
                "-XX:-UseDynamicNumberOfCompilerThreads"));
        child.environment().put("OPT_OUT_TRACKING", "true"); // even a failing test sends nothing
        ChildJvm.Result result = ChildJvm.run(child, export(golden("ernie")).toString());
        assertThat(result.output().lines()).as(result.errors()).containsExactly("5", "5");
        assertThat(result.errors()).doesNotContain("SLF4J");
    }

    /** A JVM loads native code only once. */
    static final class Opening {
        public static void main(String[] arguments) { OnnxScorer.open(Path.of(arguments[0])).close(); }
    }

    /** The tokenizer fails for the first option, and ONNX Runtime for the second. */
    @Test
    void aMachineThatCannotLoadTheNativeCodeLearnsWhatItNeeds() throws IOException {
        Path out = export(golden("ernie"));
        for (String option : List.of("-Dos.arch=ppc64le", "-Djava.io.tmpdir=" + folder.resolve("absent"))) {
            ProcessBuilder child = new ProcessBuilder(
                    ChildJvm.command(Opening.class, option, "-DDJL_CACHE_DIR=" + folder.resolve("djl")));
            child.environment().put("OPT_OUT_TRACKING", "true");
            assertThat(ChildJvm.run(child, out.toString()).errors())
                    .contains("OnnxException: the native code of hone-onnx did not load", "glibc 2.34",
                            "update of your JDK")
                    .doesNotContain("export the folder again");
        }
    }

    @Test
    void theLibraryNamesTheFileThatItCannotRead() throws IOException {
        assertThatThrownBy(() -> OnnxScorer.open(folder)).hasMessageContaining("hone export --type onnx");
        Path out = export(golden("ernie"));
        assertThatThrownBy(() -> OnnxClassifier.open(out)).hasMessageContaining("open it with OnnxScorer");
        for (String name : List.of("model.onnx", "tokenizer.json", "hone-onnx.json")) {
            Files.writeString(out.resolve(name), "{}");
            assertThatThrownBy(() -> OnnxScorer.open(out)).hasMessageContaining(name + " cannot be read");
        }
        Files.writeString(out.resolve("hone-onnx.json"), "{\"format\": 2}");
        assertThatThrownBy(() -> OnnxScorer.open(out)).hasMessageContaining("update hone-onnx");
    }
}
