package dev.hone.text.encode;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.TestTurns;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.Origin;
import dev.hone.text.data.file.Row;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.text.template.PromptedReply;
import dev.hone.text.tokenizer.HubTokenizer;
import dev.hone.text.tokenizer.HubTokenizerTest;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Every golden chat template with its tokenizer, from messages to weights. */
@Tag("golden")
class ChatEncodingTest {
    static List<Path> templates() { return Golden.folders("chat"); }

    @ParameterizedTest
    @MethodSource("templates")
    void conversationsAreEncodedAsInPython(Path folder) {
        JsonNode golden = Golden.json(folder.resolve("golden.json"));
        Tokenizer tokenizer = HubTokenizer.load(Golden.root().resolve(golden.get("tokenizer").asString()));
        ChatTemplate template = ChatTemplate.ofModelFolder(folder).orElseThrow();
        int seen = 0;
        for (JsonNode conversation : golden.get("conversations")) {
            if (isWhole(conversation)) {
                seen++;
                check(conversation, tokenizer, template);
            }
        }
        assertThat(seen).isPositive();
    }

    /**
     * A conversation to train on: rendered to its end, with a reply in it that says or calls something; others are
     * refused as data.
     */
    private static boolean isWhole(JsonNode conversation) {
        JsonNode options = conversation.get("kwargs");
        boolean replies = conversation.get("messages").valueStream()
                .anyMatch(message -> "assistant".equals(message.path("role").asString(""))
                        && (!message.path("content").asString("").isBlank() || message.has("tool_calls")));
        return replies && conversation.hasNonNull("text") && !options.path("add_generation_prompt").asBoolean(false)
                && !options.has("continue_final_message");
    }

    private static void check(JsonNode conversation, Tokenizer tokenizer, ChatTemplate template) {
        String name = conversation.get("name").asString();
        Sample row = row(conversation);
        List<Message> messages = row.messages();
        ConversationRenderer renderer = renderer(template, conversation.get("kwargs"));
        Supplier<Encoded> encode = () -> new ExampleEncoder(tokenizer, Optional.of(renderer),
                EncodeOptions.of(LossMode.ASSISTANT_ONLY, 100_000)).encode(row);
        Encoded encoded = new ExampleEncoder(tokenizer, Optional.of(renderer),
                EncodeOptions.of(LossMode.ASSISTANT_ONLY, 100_000),
                Optional.of(ScorerInput.PLAIN), _ -> {}).encode(row); // as the template writes it
        for (int reply : PromptedReply.trained(messages).reversed().stream().limit(1).toList()) {
            int[] prompt = tokenizer.encode(((Passage.Dialogue) row.prompt()).renderer(renderer)
                    .render(messages.subList(0, reply), true).text());
            if (PlainTokens.startsWith(encoded.ids(), prompt)) {
                assertThat(encode.get()).as(name).usingRecursiveComparison().isEqualTo(encoded);
            } else { // Python's tokens lack a part of the prompt
                assertThat(encode.get().ids()).as(name).startsWith(prompt);
            }
        }
        assertThat(encoded.ids()).as(name).isEqualTo(HubTokenizerTest.ints(conversation.get("input_ids")));
        if (conversation.hasNonNull("assistant_masks")) {
            int[] mask = HubTokenizerTest.ints(conversation.get("assistant_masks"));
            for (int i = 1; i < mask.length; i++) {
                assertThat(encoded.weight()[i]).as("%s, token %d", name, i).isEqualTo(mask[i]);
            }
        }
        int eos = tokenizer.vocabulary().eos().orElse(-1);
        for (int i = 1; i < encoded.length(); i++) {
            boolean lost = encoded.weight()[i - 1] > 0 && encoded.ids()[i] == eos && encoded.weight()[i] == 0;
            assertThat(lost).as("%s: the end token at %d is trained on", name, i).isFalse();
        }
        boolean says = messages.stream()
                .anyMatch(message -> message.role() == Role.ASSISTANT && !message.content().isBlank());
        assertThat(encoded.trainedTokens() > 0 || !says).as(name).isTrue();
    }

    /** Its turns with its tools; a reply may be empty, which a row of a file may not end with. */
    private static Sample row(JsonNode conversation) {
        Row row = Row.of(conversation, Origin.line(Path.of("golden.json"), 1));
        JsonNode tools = conversation.at("/kwargs/tools");
        return Sample.dialogue(TestTurns.read(row, "messages"),
                tools.isArray() ? tools.valueStream().map(JsonText::plain).toList() : List.of());
    }

    private static ConversationRenderer renderer(ChatTemplate template, JsonNode options) {
        Map<String, Object> variables = new LinkedHashMap<>();
        options.properties().forEach(option -> {
            if (!option.getKey().equals("tools") && !option.getKey().equals("add_generation_prompt")) {
                variables.put(option.getKey(), JsonText.plain(option.getValue()));
            }
        });
        return ConversationRenderer.of(template).withVariables(variables);
    }
}
