package dev.hone.rollout.chat;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.text.template.ChatTemplate;
import org.junit.jupiter.api.Test;

class UnwrittenToolsTest {
    private static final List<Message> QUESTION = List.of(Message.user("Is it warm?"));
    private static final List<?> TOOLS = List.of(Map.of("type", "function", "function", Map.of("name", "soil",
            "description", "Measures the soil.", "parameters", Map.of("type", "object", "properties", Map.of()))));

    @Test
    void findsTemplatesThatIgnoreTools() {
        ChatTemplate qwen = ChatTemplate.ofModelFolder(Golden.path("chat", "qwen25_style")).orElseThrow();
        assertThat(UnwrittenTools.writes(qwen, QUESTION, TOOLS)).isTrue();
        assertThat(UnwrittenTools.writes(ChatTemplate.named("chatml"), QUESTION, TOOLS)).isFalse();
        ChatTemplate mentions = ChatTemplate.parse("{% if tools is defined %}{% endif %}{{ messages[0].content }}");
        assertThat(UnwrittenTools.writes(mentions, QUESTION, TOOLS)).isFalse();
    }
}
