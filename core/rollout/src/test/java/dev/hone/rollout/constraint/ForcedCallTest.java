package dev.hone.rollout.constraint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.template.ChatTemplate;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class ForcedCallTest {
    private static final Map<String, JsonNode> TOOLS = Map.of("f", JsonMapper.shared().readTree("""
            {"type":"object","properties":{"x":{"type":"integer"}},"required":["x"]}"""));

    private static String template(String call) {
        return "{% for m in messages %}<{{ m.role }}>{{ m.content }}{% for c in m.tool_calls or [] %}" + call
                + "{% endfor %}</s>{% endfor %}{% if add_generation_prompt %}<assistant>{% endif %}";
    }

    @Test
    void beginsAsTheTemplateWritesACall() {
        ForcedCall call = ForcedCall.of(TOOLS, Optional.of(ChatTemplate.parse(template(
                "<tool_call>\n{\"name\": \"{{ c.function.name }}\", \"arguments\": {{ c.function.arguments | tojson }}}"))));
        assertThat(call.begin()).isEqualTo("<tool_call>\n");
        Automaton automaton = new Automaton(call.grammar());
        assertThat(automaton.matches("{\"name\": \"f\", \"arguments\": {\"x\": 3}}\n"))
                .as("one token can end with the line").isTrue();
        assertThat(JsonSchemaTest.fits(automaton, "{\"name\": \"f\", \"arguments\": {\"x\": 3}}")).isTrue();
        assertThat(JsonSchemaTest.fits(automaton, "{\"name\": \"g\", \"arguments\": {\"x\": 3}}")).isFalse();
        assertThat(JsonSchemaTest.fits(automaton, "{\"name\": \"f\", \"arguments\": {}}")).isFalse();
    }

    @Test
    void namesTheArgumentsAsTheTemplateDoes() {
        ForcedCall call = ForcedCall.of(TOOLS, Optional.of(ChatTemplate.parse(template(
                "{\"name\": \"{{ c.function.name }}\", \"parameters\": {{ c.function.arguments | tojson }}}"))));
        assertThat(call.begin()).isEmpty();
        assertThat(JsonSchemaTest.fits(new Automaton(call.grammar()), "{\"name\": \"f\", \"parameters\": {\"x\":3}}"))
                .isTrue();
    }

    @Test
    void isPlainJsonWhereTheTemplateWritesOtherCallsOrNone() {
        for (Optional<ChatTemplate> template : List.of(Optional.<ChatTemplate>empty(),
                Optional.of(ChatTemplate.parse(template(""))),
                Optional.of(ChatTemplate
                        .parse(template("<function={{ c.function.name }}>{{ c.function.arguments | tojson }}"))))) {
            ForcedCall call = ForcedCall.of(TOOLS, template);
            assertThat(call.begin()).isEmpty();
            assertThat(
                    JsonSchemaTest.fits(new Automaton(call.grammar()), "{\"name\": \"f\", \"arguments\": {\"x\": 3}}"))
                    .isTrue();
        }
    }

    @Test
    void aWrongSchemaIsNamed() {
        assertThatThrownBy(() -> ForcedCall.of(Map.of("f", JsonMapper.shared().readTree("{\"type\":\"thing\"}")),
                Optional.empty()))
                .hasMessageContaining("the parameters of f: #/type");
    }
}
