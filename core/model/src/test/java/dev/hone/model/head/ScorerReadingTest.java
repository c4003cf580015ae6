package dev.hone.model.head;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelException;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.encode.ScorerInput;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

class ScorerReadingTest {
    @TempDir
    private Path temporary;

    static List<Path> scorers() { return Golden.folders("scorers"); }

    static Path copy(Path model, Path parent) throws IOException {
        Path copy = parent.resolve("copy");
        try (Stream<Path> files = Files.walk(model)) {
            for (Path file : files.toList()) { Files.copy(file, copy.resolve(model.relativize(file))); }
        }
        return copy;
    }

    private static RewardModel load(Path folder) { return RewardModel.load(folder, DType.FLOAT32, Device.CPU); }

    private static Sample row(String answer, Message... prompt) {
        return Sample.labelled(new Passage.Dialogue(List.of(prompt)),
                new Passage.Dialogue(List.of(Message.assistant(answer))), Label.SCORE, 0);
    }

    private static ExampleEncoder encoder(RewardModel model, Path folder) {
        return model.encoder(Tokenizer.load(folder), ChatTemplate.ofModelFolder(folder), EncodeOptions.of(512));
    }

    private static double[] scores(RewardModel model, Path folder) {
        ExampleEncoder encoder = encoder(model, folder);
        return new RewardScorer(model, 512).score(Golden.json(folder.resolve("golden.json")).path("rows").valueStream()
                .map(row -> row(row.path("completion").asString(), Message.user(row.path("prompt").asString())))
                .map(row -> encoder.encode(row, DataKind.GRADED).sequence(0)).toList()).stream()
                .flatMapToDouble(Arrays::stream).toArray();
    }

    @Tag("golden")
    @ParameterizedTest
    @MethodSource("scorers")
    void scoresAgreeWithTheAuthorsCodeAlsoAfterSaving(Path folder) {
        JsonNode golden = Golden.json(folder.resolve("golden.json"));
        double[] expected = golden.path("scores").valueStream().mapToDouble(JsonNode::asDouble).toArray();
        List<String> lines = new ArrayList<>();
        try (RewardModel model = load(folder)) {
            model.report(ChatTemplate.ofModelFolder(folder), lines::add);
            assertThat(scores(model, folder)).containsExactly(expected, within(1e-4));
            ModelFolder.save(model, temporary, ModelFolder.Format.of(DType.FLOAT32));
        }
        assertThat(lines.removeFirst()).startsWith("scorer input: ");
        assertThat(lines).hasSize(golden.path("guessed").asBoolean(false) ? 1 : 0)
                .allMatch(line -> line.contains("scorer_input"));
        try (RewardModel saved = load(temporary)) {
            assertThat(scores(saved, folder)).containsExactly(expected, within(1e-4));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            chat; system_prompts; true; <s>system:s</s>user:Q</s>assistant:a</s>
            chat; system_prompts; false; <s>user:Q</s>assistant:a</s>
            chat; begin_token; never; system:s</s>user:Q</s>assistant:a</s>
            chat; end_token; never; <s>system:s</s>user:Q</s>assistant:a
            chat; prefix; p:; <s>system:s</s>user:p:Q</s>assistant:a</s>
            chat; lower_case; true; <s>system:s</s>user:q</s>assistant:a</s>
            chat; format; text; <s>sQa</s>
            chat; frame; [{prompt}|{answer}]; [sQ|a]
            chat; end_token; openrlhf; <s>system:s</s>user:Q</s>assistant:a</s>
            cross_encoder_chat; format; text; sQa
            roberta_pair; format; pair; <s>sQ</s></s>a</s>
            roberta_pair; format; text; <s>sQa</s>""")
    void theSettingChangesTheTokens(String name, String key, String value, String withoutBlanks) {
        Path folder = Golden.path("scorers", name);
        ScorerReading reading = ScorerReading.of(folder, "", Map.of(key, value));
        assertThat(reading.guess()).isEmpty();
        try (RewardModel model = load(folder).reading(reading)) {
            int[] ids = encoder(model, folder).encode(row("a", Message.system("s"), Message.user("Q")), DataKind.GRADED)
                    .sequence(0).ids();
            assertThat(Tokenizer.load(folder).decode(ids)).isEqualToIgnoringWhitespace(withoutBlanks);
        }
    }

    @Test
    void aTemplateThatRefusesSystemMessagesNamesTheSetting() throws IOException {
        Path folder = copy(Golden.path("scorers", "chat"), temporary);
        Files.writeString(folder.resolve("chat_template.jinja"), "{% for m in messages %}{% if m.role == 'system' %}"
                + "{{ raise_exception('no such role') }}{% endif %}{{ m.role }}:{{ m.content }}</s>{% endfor %}");
        Sample row = row("a", Message.system("s"), Message.user("Q"));
        try (RewardModel model = load(folder)) {
            assertThatThrownBy(() -> encoder(model, folder).encode(row, DataKind.GRADED))
                    .hasMessageContainingAll("no such role", "system_prompts=false");
        }
        try (RewardModel model = load(folder)
                .reading(ScorerReading.of(folder, "", Map.of("system_prompts", "false")))) {
            assertThat(encoder(model, folder).encode(row, DataKind.GRADED).sequences()).hasSize(1);
        }
    }

    @ParameterizedTest
    @CsvSource({"LlamaRewardModel, false", "MeanForSequenceClassification, false", "Judge, false", "code.Own, true"})
    void warnsOnceOfACustomClassWithStandardTensors(String name, boolean mapped) throws IOException {
        Path folder = copy(Golden.path("scorers", "chat"), temporary);
        var config = HubConfig.read(folder).json();
        if (mapped) {
            config.putObject("auto_map").put("AutoModelForSequenceClassification", name);
        } else {
            config.putArray("architectures").add(name);
        }
        Files.writeString(folder.resolve("config.json"), config.toString());
        try (RewardModel loaded = load(folder);
                RewardModel started = new ScorerLoader(folder, DType.FLOAT32, Device.CPU, Quantisation.NONE)
                        .start(HeadOptions.reward(1), Optional.empty())) {
            for (RewardModel model : List.of(loaded, started)) {
                List<String> lines = new ArrayList<>();
                model.report(ChatTemplate.ofModelFolder(folder), lines::add);
                assertThat(scores(model, folder)).hasSizeGreaterThan(1);
                assertThat(lines).hasSize(2).last().asString().contains(name, "scorer_input");
            }
        }
    }

    @Test
    void earlierModelsScoreAtAnAppendedEndToken() {
        Path folder = Golden.path("scorers", "gpt2");
        try (RewardModel model = load(folder)) {
            double[] published = scores(model, folder);
            ModelFolder.save(model, temporary, ModelFolder.Format.of(DType.FLOAT32));
            HubFolder.write(temporary.resolve("config.json"),
                    HubConfig.read(temporary).json().without(ScorerInput.KEY));
            double[] ended = scores(model.reading(ScorerReading.of(folder, "", Map.of("end_token", "always"))), folder);
            try (RewardModel earlier = load(temporary)) {
                assertThat(ended).isNotEqualTo(published).containsExactly(scores(earlier, folder), within(1e-6));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"formt, pair, format", "format, pairs, 'template, pair, text'", "unpooled_tokens, -1, a number",
            "frame, {answer}{prompt}, and then", "begin_token, openrlhf, 'always, never'"})
    void refusesAnInvalidSetting(String key, String value, String expected) {
        assertThatThrownBy(() -> ScorerReading.of(Golden.path("scorers", "gpt2"), "", Map.of(key, value)))
                .isInstanceOf(ConfigException.class).hasMessageContainingAll("scorer_input", expected);
    }

    @Test
    void refusesAHeadForTokensByItsClass() throws IOException {
        Path folder = copy(Golden.path("scorers", "cross_encoder"), temporary);
        Path config = folder.resolve("config.json");
        Files.writeString(config, Files.readString(config).replace("BertForSequence", "BertForToken"));
        Path weights = folder.resolve("model.safetensors");
        Files.writeString(weights, Files.readString(weights, StandardCharsets.ISO_8859_1).replace("pooler.", "absent."),
                StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> load(folder)).hasMessageContainingAll("BertForTokenClassification", "not supported");
    }

    @ParameterizedTest
    @ValueSource(strings = {"LlamaForRewardModelWithGating", "LlamaRewardModel"})
    void refusesAnUnsupportedHeadByItsClass(String name) throws IOException {
        Path folder = copy(Golden.path("scorers", "safe_rlhf"), temporary);
        Path config = folder.resolve("config.json");
        Files.writeString(config, Files.readString(config).replace("LlamaForScore", name));
        assertThatThrownBy(() -> load(folder)).isInstanceOf(ModelException.class)
                .hasMessageContainingAll(name, "not supported");
        assertThatThrownBy(() -> new ScorerLoader(folder, DType.FLOAT32, Device.CPU, Quantisation.NONE)
                .start(HeadOptions.reward(1), Optional.empty()))
                .isInstanceOf(ModelException.class).hasMessageContainingAll(name, "not supported");
    }
}
