package dev.hone.serve.openai;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.text.template.ChatTemplate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TemplateOptionsTest {
    private static final ChatTemplate TEMPLATE = ChatTemplate.parse("""
            {%- if reasoning_effort not in ['low', 'medium', 'xhigh'] %}{{ raise_exception('odd effort') }}{% endif -%}
            {%- if enable_thinking is false %}{{ raise_exception('it always thinks') }}{% endif -%}
            {%- if messages[0].content == '' %}{{ raise_exception('no question') }}{% endif -%}
            {{ reasoning_effort }}""");

    private static ChatRequest request(String question, Map<String, Object> variables) {
        ChatRequest plain = ChatRequest.of(question);
        return new ChatRequest(plain.messages(), List.of(), plain.choice(), Optional.empty(), false, variables,
                plain.options());
    }

    private static String render(ChatRequest chat) {
        return TEMPLATE.render(chat.messages(), new ChatTemplate.Options(true, false, List.of(), chat.variables()))
                .text();
    }

    private static String explained(ChatRequest chat) {
        return TemplateOptions.explained(chat, TemplateOptionsTest::render, TemplateOptionsTest::render);
    }

    @ParameterizedTest
    @CsvSource({"minimal, low", "medium, medium", "high, xhigh", "max, xhigh"})
    void theNearestAcceptedEffortIsUsed(String asked, String used) {
        assertThat(TemplateOptions.withNearestEffort(request("Why?", Map.of("reasoning_effort", asked)),
                TemplateOptionsTest::explained)).isEqualTo(used);
    }

    @Test
    void aRefusalNamesTheCauseAndTheField() {
        assertThatThrownBy(() -> TemplateOptions.withNearestEffort(request("Why?", Map.of("reasoning_effort", "huge")),
                TemplateOptionsTest::explained)).hasMessageContainingAll("reasoning_effort=huge", "odd effort",
                        "one of low, medium, xhigh", "output_config.effort");
        assertThatThrownBy(() -> explained(request("Why?", Map.of())))
                .hasMessageContaining("requests without reasoning_effort");
        assertThatThrownBy(
                () -> explained(request("Why?", Map.of("reasoning_effort", "low", "enable_thinking", false))))
                .hasMessageContainingAll("enable_thinking=false", "it always thinks",
                        "chat_template_kwargs.enable_thinking");
        assertThatThrownBy(() -> explained(request("", Map.of("reasoning_effort", "low"))))
                .hasMessageContaining("no question").hasMessageNotContaining("reasoning_effort");
    }
}
