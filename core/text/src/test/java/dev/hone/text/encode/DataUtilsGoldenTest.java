package dev.hone.text.encode;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.AnswerChoice;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.RowSamples;
import dev.hone.text.data.Sample;
import dev.hone.text.data.Schema;
import dev.hone.text.data.Shape;
import dev.hone.text.data.TestTurns;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.Origin;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.guess.RowSchemas;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** TRL's functions on dataset formats. */
@Tag("golden")
class DataUtilsGoldenTest {
    private static final String APPLY = "apply_chat_template_";

    static List<JsonNode> cases(String function) {
        return Golden.json(Golden.path("chat", "data_utils.json")).get(function).valueStream().toList();
    }

    static List<JsonNode> extractPrompt() { return cases("extract_prompt"); }

    static List<JsonNode> convertToChatml() { return cases("maybe_convert_to_chatml"); }

    static List<JsonNode> unpair() { return cases("unpair_preference_dataset"); }

    static Stream<Map.Entry<String, JsonNode>> applyChatTemplate() {
        return Golden.json(Golden.path("chat", "data_utils.json")).properties().stream()
                .filter(entry -> entry.getKey().startsWith(APPLY))
                .flatMap(entry -> entry.getValue().valueStream()
                        .map(one -> Map.entry(entry.getKey().substring(APPLY.length()), one)));
    }

    private static Row row(JsonNode fields) { return new Row((ObjectNode) fields, Origin.line(Path.of("golden"), 1)); }

    private static Sample sample(DataKind kind, JsonNode fields) {
        Row row = row(fields);
        Schema schema = RowSchemas.of(row, kind);
        return RowSamples.of(row, schema).getFirst();
    }

    /** A passage as the golden file writes it. */
    private static Object plain(JsonNode value) {
        return value.isString()
                ? value.stringValue()
                : TestTurns.read(row(JsonText.MAPPER.createObjectNode().set("x", value)), "x");
    }

    private static Object plain(Passage passage) {
        return passage instanceof Passage.Dialogue dialogue ? dialogue.messages() : passage.text();
    }

    @ParameterizedTest
    @MethodSource("extractPrompt")
    void thePromptIsSplitOff(JsonNode golden) {
        Sample pair = sample(DataKind.PREFERENCES, golden.get("in"));
        assertThat(plain(pair.prompt())).isEqualTo(plain(golden.get("out").get("prompt")));
        assertThat(plain(pair.answers().get(0))).isEqualTo(plain(golden.get("out").get("chosen")));
        assertThat(plain(pair.answers().get(1))).isEqualTo(plain(golden.get("out").get("rejected")));
    }

    @ParameterizedTest
    @MethodSource("convertToChatml")
    void turnsUnderOtherNamesAreTheSameTurns(JsonNode golden) {
        List<List<Message>> found = new ArrayList<>();
        List<List<Message>> expected = new ArrayList<>();
        golden.get("in").properties()
                .forEach(column -> found.add(TestTurns.read(row(golden.get("in")), column.getKey())));
        golden.get("out").properties()
                .forEach(column -> expected.add(TestTurns.read(row(golden.get("out")), column.getKey())));
        assertThat(found).isEqualTo(expected).isNotEmpty();
    }

    @ParameterizedTest
    @MethodSource("unpair")
    void pairsAreTakenApart(JsonNode golden) {
        JsonNode in = golden.get("in");
        List<Sample> pairs = new ArrayList<>();
        for (int i = 0; i < in.get("prompt").size(); i++) {
            pairs.add(Sample.pair(Passage.user(in.get("prompt").get(i).stringValue()),
                    Passage.assistant(in.get("chosen").get(i).stringValue()),
                    Passage.assistant(in.get("rejected").get(i).stringValue())));
        }
        Dataset unpaired = AnswerChoice
                .judged(ExampleEncoderTest.dataset(Shape.PREFERENCE, pairs.toArray(Sample[]::new)));
        JsonNode out = golden.get("out");
        assertThat(unpaired.size()).isEqualTo(out.get("label").size());
        for (int i = 0; i < unpaired.size(); i++) {
            assertThat(unpaired.samples().get(i))
                    .isEqualTo(Sample.labelled(Passage.user(out.get("prompt").get(i).stringValue()),
                            Passage.assistant(out.get("completion").get(i).stringValue()), Label.DESIRABLE,
                            (out.get("label").get(i).booleanValue()) ? 1 : 0));
        }
    }

    /**
     * A prompt that ends with a reply begun is left out: TRL has the policy close that turn and open another, Hone lets
     * the template do both as part of the prompt.
     */
    @ParameterizedTest
    @MethodSource("applyChatTemplate")
    void theTemplateWritesPromptsAndAnswers(Map.Entry<String, JsonNode> named) {
        JsonNode in = named.getValue().get("in");
        JsonNode out = named.getValue().get("out");
        ConversationRenderer renderer = ConversationRenderer
                .of(ChatTemplate.ofModelFolder(Golden.path("chat", named.getKey())).orElseThrow());
        List<Message> prompt = in.has("prompt") ? TestTurns.read(row(in), "prompt") : List.of();
        List<String> sides = Stream.of("completion", "chosen", "rejected").filter(in::has).toList();
        if (sides.isEmpty()) {
            List<Message> messages = in.has("messages") ? TestTurns.read(row(in), "messages") : prompt;
            assertThat(renderer.render(messages, in.has("prompt")).text())
                    .isEqualTo(out.get(in.has("messages") ? "text" : "prompt").stringValue());
            return;
        }
        if (!prompt.isEmpty() && prompt.getLast().role() == Role.ASSISTANT) { return; }
        List<List<Message>> answers = sides.stream().map(side -> TestTurns.read(row(in), side)).toList();
        PartsEncoder.Rendered texts = PartsEncoder.Rendered.of(prompt, answers, renderer, true);
        for (int i = 0; i < sides.size(); i++) {
            assertThat(texts.wholes().get(i))
                    .isEqualTo(out.path("prompt").asString("") + out.get(sides.get(i)).stringValue());
        }
        if (in.has("prompt")) { assertThat(texts.prompt()).isEqualTo(out.get("prompt").stringValue()); }
    }
}
