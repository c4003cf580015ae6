package dev.hone.text.template;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.tokenizer.Vocabulary;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a template gets: messages in the form that it reads, the right tokens, and tools. */
class MessageFormTest {
    private static final List<Map<String, String>> PARTS = List.of(Map.of("type", "text", "text", "a"),
            Map.of("type", "text", "text", "b"));

    private static String render(String source, Message... messages) {
        return ChatTemplate.parse("{% for m in messages %}" + source + "{% endfor %}")
                .render(List.of(messages), ChatTemplate.Options.WHOLE).text();
    }

    @ParameterizedTest
    @ValueSource(strings = {"reasoning_content", "thinking", "reasoning"})
    void reasoningHasAllItsNames(String name) {
        assertThat(render("{{ m.reasoning_content }} {{ m.thinking }} {{ m.reasoning is defined }}",
                new Message(Role.ASSISTANT, "x", Map.of(name, "why")))).isEqualTo("why why "
                        + (name.equals("reasoning")
                                ? "True"
                                : "False"));
    }

    @Test
    void contentInPartsIsJoinedForTemplatesThatWriteTexts() {
        Message message = new Message(Role.USER, "ab", Map.of("content", PARTS));
        assertThat(render("<{{ m.content }}>", message)).isEqualTo("<a\nb>");
        assertThat(render("<{{ m.content + '!' }}>", message)).isEqualTo("<a\nb!>");
        assertThat(render("{% for p in m.content %}<{{ p.text }}>{% endfor %}", message)).isEqualTo("<a><b>");
        assertThat(render("{{ m.content if m.content is string else m.content|map(attribute='text')|join('-') }}",
                message)).isEqualTo("a-b");
        // the text was changed since the parts were read
        assertThat(render("{{ m.content }}", new Message(Role.USER, "new", Map.of("content", PARTS)))).isEqualTo("new");
    }

    @Test
    void textsBecomePartsForTemplatesThatReadNothingElse() {
        ChatTemplate pictures = ChatTemplate
                .parse("{% for m in messages %}{% for p in m.content %}<{{ p.text }}>{% endfor %}{% endfor %}");
        List<Message> talk = List.of(Message.user("a"), Message.assistant("b"));
        assertThat(ConversationRenderer.ofTexts(pictures).render(talk, false).text()).isEqualTo("<a><b>");
        assertThat(ConversationRenderer.of(pictures).render(talk, false).text()).isEqualTo("<><>");
    }

    @Test
    void nullsAreLeftOut() {
        Map<String, Object> message = new LinkedHashMap<>(Map.of("role", "assistant"));
        message.put("content", null);
        assertThat(ChatTemplate.parse("{{ messages[0].content is defined }}")
                .renderMaps(List.of(message), ChatTemplate.Options.WHOLE).text()).isEqualTo("False");
    }

    @Test
    void conversationsWithToolsHaveTheirOwnTemplate(@TempDir Path folder) throws IOException {
        ChatTemplate.Options tools = new ChatTemplate.Options(false, false, List.of(Map.of("name", "f")), Map.of());
        Files.writeString(folder.resolve("tokenizer_config.json"), """
                {"eos_token": "</s>", "chat_template": [{"name": "default", "template": "plain"},
                 {"name": "tool_use", "template": "listed {{ tools|length }}{{ eos_token }}"}]}""");
        ChatTemplate listed = ChatTemplate.ofModelFolder(folder).orElseThrow();
        assertThat(listed.render(List.of(Message.user("x")), tools).text()).isEqualTo("listed 1</s>");
        assertThat(listed.render(List.of(Message.user("x")), ChatTemplate.Options.WHOLE).text()).isEqualTo("plain");
        assertThat(listed.writesTools()).isTrue();
        Files.createDirectory(folder.resolve("additional_chat_templates"));
        Files.writeString(folder.resolve("additional_chat_templates/tool_use.jinja"),
                "{% generation %}file{% endgeneration %}");
        ConversationRenderer renderer = ConversationRenderer.of(ChatTemplate.ofModelFolder(folder).orElseThrow());
        assertThat(renderer.marksGeneration()).isFalse();
        assertThat(renderer.withTools(tools.tools()).marksGeneration()).isTrue();
        assertThat(renderer.withTools(tools.tools()).render(List.of(Message.user("x")), false).text())
                .isEqualTo("file");
    }

    @Test
    void aTemplateFromAFileHasTheTokensOfTheModel(@TempDir Path folder) throws IOException {
        Files.copy(Golden.path("runs", "init").resolve("tokenizer.json"), folder.resolve("tokenizer.json"));
        Files.writeString(folder.resolve("config.json"), "{\"bos_token_id\": 503, \"eos_token_id\": 505}");
        Vocabulary vocabulary = Vocabulary.read(folder);
        assertThat(vocabulary.bos()).hasValue(503);
        String end = vocabulary.token(vocabulary.eos().orElseThrow()).orElseThrow();
        Path template = Files.writeString(folder.resolve("own.jinja"), "[{{ bos_token }}{{ eos_token }}]");
        Files.writeString(folder.resolve("tokenizer_config.json"), "{\"bos_token\": null}");
        // the vocabulary has a begin token from config.json, which the tokenizer does not use
        assertThat(ChatTemplate.of(folder, vocabulary, template.toString()).orElseThrow().renderVariables(Map.of())
                .text()).isEqualTo("[" + end + "]");
        Files.writeString(folder.resolve("tokenizer_config.json"), "{\"bos_token\": \"<b>\", \"eos_token\": \"<e>\"}");
        assertThat(ChatTemplate.of(folder, vocabulary, template.toString()).orElseThrow().renderVariables(Map.of())
                .text()).isEqualTo("[<b><e>]");
    }
}
