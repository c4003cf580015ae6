package dev.hone.text.template;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.text.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

class ReplyFormatTest {
    private static final String JSON_CALL = "<tool_call>{{ c.function | tojson }}</tool_call>";
    private static final String BARE_CALL = "{{ {'name': c.function.name, 'parameters': c.function.arguments} | tojson }}";
    private static final String XML_CALL = "<tool_call>\n<function={{ c.function.name }}>\n{% for k, v in c.function.arguments"
            + " | items %}<parameter={{ k }}>\n{{ v }}\n</parameter>\n{% endfor %}</function>\n</tool_call>";
    private static final String SHIP = "<tool_call>{\"name\": \"ship\", \"arguments\": {\"what\": \"box\"}}</tool_call>";
    private static final Message.Call BOX = new Message.Call("", "ship", Map.of("what", "box"));
    private static final String CHANNELS = "{% for m in messages %}<|start|>{{ m.role }}{% if m.tool_calls %}"
            + " to=functions.{{ m.tool_calls[0].function.name }}<|channel|>commentary json<|message|>"
            + "{{ m.tool_calls[0].function.arguments | tojson }}<|call|>{% else %}"
            + "{{ '<|channel|>final' if m.role == 'assistant' }}<|message|>{{ m.content }}<|end|>{% endif %}{% endfor %}"
            + "{{ '<|start|>assistant' if add_generation_prompt }}";

    private static ChatTemplate template(String call) {
        return ChatTemplate.parse("{% for m in messages %}{{ m.role }}:\n{{ m.content }}"
                + "{% for c in m.tool_calls or [] %}" + call + "{% endfor %}</s>{% endfor %}"
                + "{{ 'assistant:\n' if add_generation_prompt }}");
    }

    private static ReplyFormat format(ChatTemplate template, String schemaOfWhat) {
        return template.replyFormat()
                .withTools(List.of(JsonMapper.shared().readValue("{\"name\": \"ship\", \"parameters\":"
                        + " {\"$defs\": {\"word\": {\"type\": \"string\"}}, \"properties\": {\"what\": " + schemaOfWhat
                        + "}}}",
                        Object.class)));
    }

    private static ReplyFormat format(String call) { return format(template(call), "{\"type\": \"string\"}"); }

    @ParameterizedTest
    @ValueSource(strings = {JSON_CALL, XML_CALL, BARE_CALL})
    void aCallThatIsCutAnywhereIsNeverAnAnswer(String call) {
        String whole = template(call).render(List.of(Message.assistant("").withToolCalls(List.of(BOX))),
                ChatTemplate.Options.WHOLE).text().replace("assistant:\n", "").replace("</s>", "");
        ReplyFormat format = format(call);
        assertThat(format.read("", whole).calls()).containsExactly(BOX);
        for (int length = "<tool_call>".length(); length < whole.length(); length++) {
            ReplyParts parts = format.read("", whole.substring(0, length));
            assertThat(parts.answer()).as(whole.substring(0, length)).isEmpty();
            assertThat(parts.calls()).isEqualTo(parts.isMalformed() ? List.of() : List.of(BOX));
        }
    }

    @Test
    void aReplyThatEndsInsideItsReasoningIsMalformed() {
        for (ReplyParts parts : List.of(format(JSON_CALL).read("", "<think>\nI send it.\n" + SHIP),
                format(JSON_CALL).read("assistant:\n<think>\n", "It is 4"), ReplyFormat.DEFAULT.read("<think>", ""))) {
            assertThat(parts.problem()).get().asString().contains("</think>");
            assertThat(parts.answer()).isEmpty();
            assertThat(parts.calls()).isEmpty();
        }
    }

    @Test
    void thePromptDecidesWhetherAClosingTagEndsReasoning() {
        assertThat(ReplyFormat.DEFAULT.read("<think>\n", "Hm</think>\n4").text()).isEqualTo("4");
        assertThat(ReplyFormat.DEFAULT.read("<think></think>", "Write </think> last").text())
                .isEqualTo("Write </think> last");
        assertThat(ReplyFormat.DEFAULT.read("Hm</think>\n4").text()).as("unknown prompt").isEqualTo("4");
        assertThat(ReplyFormat.DEFAULT.read("<think>", "<think>a</think><think>b</think>4"))
                .isEqualTo(new ReplyParts("a\nb", "4", List.of(), Optional.empty()));
    }

    @Test
    void textAroundCallsIsKept() {
        assertThat(format(JSON_CALL).read("", "First.\n" + SHIP + " Then. " + SHIP + "\nDone."))
                .isEqualTo(new ReplyParts("", "First.\nThen.\nDone.", List.of(BOX, BOX), Optional.empty()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"<code>ship(what=\"box\")</code>", "[TOOL_CALLS]ship[ARGS]{}", "<|python_tag|>ship.call()",
            "{\"name\": \"ship\", \"arguments\": {}}"})
    void theCallsOfOtherFamiliesAreText(String reply) {
        assertThat(format(JSON_CALL).read("", reply)).isEqualTo(new ReplyParts("", reply, List.of(), Optional.empty()));
    }

    @Test
    void onlyOfferedToolsCanBeCalled() {
        ReplyParts parts = format(JSON_CALL).read("", SHIP.replace("ship", "sink"));
        assertThat(parts.calls()).isEmpty();
        assertThat(parts.problem()).contains("there is no tool sink, expected one of [ship]");
        assertThat(template(JSON_CALL).replyFormat().read("", SHIP).answer()).as("without tools").isEqualTo(SHIP);
    }

    @Test
    void semicolonsSeparateBareCallsOnlyOutsideOfStrings() {
        String call = "{\"name\": \"ship\", \"parameters\": {\"what\": \"cd src; ls\"}}";
        Message.Call read = new Message.Call("", "ship", Map.of("what", "cd src; ls"));
        assertThat(format(BARE_CALL).read("", "<|python_tag|>" + call + "; " + call).calls()).containsExactly(read,
                read);
    }

    @Test
    void aTemplateThatOnlyDescribesCallsGetsTheirFormat() {
        ReplyFormat format = format(ChatTemplate.parse("Call tools in <code></code>.{{ messages[0].content }}"), "{}");
        assertThat(format.read("", "<code>ship(what='box')</code>").calls()).containsExactly(BOX);
        assertThat(format.read("", "Use <code>close()</code>.").answer()).isEqualTo("Use <code>close()</code>.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"type": "boolean"}                                   | True        | true
            {"type": "string"}                                    | True        | "True"
            {"type": ["string", "null"]}                          | None        | null
            {"type": ["string", "null"]}                          | 12          | "12"
            {"anyOf": [{"type": "string"}, {"type": "integer"}]}  | 12          | 12
            {"anyOf": [{"type": "string"}, {"type": "integer"}]}  | 1.5         | "1.5"
            {"enum": ["1", "2"]}                                  | 1           | "1"
            {"$ref": "#/$defs/word"}                              | [1]         | "[1]"
            {"type": "array"}                                     | ['a', None] | ["a",null]
            {"type": "integer"}                                   | many        | "many"
            {}                                                    | 007         | "007"
            """)
    void theSchemaGivesValuesWithoutQuotesTheirType(String schema, String written, String json) {
        ReplyParts parts = format(template(XML_CALL), schema).read("",
                "<tool_call>\n<function=ship>\n<parameter=what>\n" + written
                        + "\n</parameter>\n</function>\n</tool_call>");
        assertThat(JsonMapper.shared().writeValueAsString(parts.calls().getFirst().arguments().get("what")))
                .isEqualTo(json);
    }

    @Test
    void channelsAreReadInEveryOrderOfTheirHeader() {
        ReplyFormat format = format(ChatTemplate.parse(CHANNELS), "{}");
        String prompt = "<|start|>user<|message|>Hi<|end|><|start|>assistant";
        String thought = "<|channel|>analysis<|message|>Hm<|end|><|start|>assistant";
        assertThat(format.read(prompt, thought + "<|channel|>final<|message|>4"))
                .isEqualTo(new ReplyParts("Hm", "4", List.of(), Optional.empty()));
        assertThat(format.read(prompt,
                thought + "<|channel|>commentary to=functions.ship <|constrain|>json<|message|>{\"what\":\"box\"}"))
                .isEqualTo(new ReplyParts("Hm", "", List.of(BOX), Optional.empty()));
        assertThat(format.read(prompt, thought + "<|channel|>fin").isMalformed()).isTrue();
        assertThat(format.answerOpening(prompt)).isEqualTo("<|channel|>final<|message|>");
    }

    @Test
    void messagesHaveTypedCalls() {
        Map<String, Object> arguments = Map.of("what", Optional.empty());
        Message message = Message.assistant("").withToolCalls(List.of(new Message.Call("a", "ship", arguments)));
        assertThat(JsonMapper.shared().writeValueAsString(message.toMap())).isEqualTo("""
                {"role":"assistant","content":"","tool_calls":[{"id":"a","type":"function",\
                "function":{"name":"ship","arguments":{"what":null}}}]}""");
        assertThat(message.withArgumentsAsText(JsonMapper.shared()::writeValueAsString).toolCalls())
                .isEqualTo(message.toolCalls());
        assertThat(message.withToolCalls(List.of())).isEqualTo(Message.assistant(""));
    }

    @Test
    void reasoningThatWasCutOffCanBeClosed() {
        assertThat(ReplyFormat.DEFAULT.reasoningEnd("", "<think>Well")).contains("\n</think>\n\n");
        assertThat(ReplyFormat.DEFAULT.reasoningEnd("<think>\n", "Well")).contains("\n</think>\n\n");
        assertThat(ReplyFormat.DEFAULT.reasoningEnd("<think>\n", "Well</think>Yes")).isEmpty();
        ReplyFormat channels = ChatTemplate.parse("""
                {%- for m in messages %}<|start|>{{ m.role }}
                {%- if m.thinking %} to=self<|message|>{{ m.thinking }}<|eom|><|start|>assistant{% endif %}
                {{- ' to=user<|message|>' + m.content }}<|eot|>{% endfor %}
                {%- if add_generation_prompt %}<|start|>assistant{% endif %}""").replyFormat();
        assertThat(channels.reasoningEnd("<|start|>assistant", " to=self<|message|>Well"))
                .contains("<|eom|><|start|>assistant to=user<|message|>");
        assertThat(channels.reasoningEnd("<|start|>assistant", " to=user<|message|>Yes")).isEmpty();
    }
}
