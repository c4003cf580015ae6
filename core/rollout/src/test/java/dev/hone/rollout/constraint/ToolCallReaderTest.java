package dev.hone.rollout.constraint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.testkit.Shared;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class ToolCallReaderTest {
    private static final JsonNode PARAMETERS = JsonMapper.shared().readTree("""
            {"type":"object","properties":{"city":{"type":"string"},"days":{"type":"integer"}}}""");
    private static final ToolCallReader READER = new ToolCallReader(Map.of("weather", PARAMETERS));
    private static final ToolCall CALL = new ToolCall("weather", Map.of("city", "12", "days", 3));
    private static final List<String> ENDS = List.of("<|im_end|>", "<|eot_id|>", "<|observation|>", "<|eot|>",
            "<|tool_response>", "<turn|>", "</s>", "<｜end▁of▁sentence｜>");

    @ParameterizedTest
    @ValueSource(strings = {
            "<tool_call>\n{\"name\": \"weather\", \"arguments\": {\"city\": \"12\", \"days\": 3}}\n</tool_call>",
            "<tool_call>\n<function=weather>\n<parameter=city>\n12\n</parameter>\n<parameter=days>\n3\n</parameter>\n</function>\n</tool_call>",
            "<tool_call>weather\n<arg_key>city</arg_key>\n<arg_value>12</arg_value>\n<arg_key>days</arg_key>\n<arg_value>3</arg_value>\n</tool_call>",
            "{\"name\": \"weather\", \"parameters\": {\"city\": \"12\", \"days\": 3}}",
            "<|python_tag|>weather.call(city=\"12\", days=3)",
            "<|python_tag|>{\"name\": \"weather\", \"parameters\": {\"city\": \"12\", \"days\": 3}}",
            "[TOOL_CALLS] [{\"name\": \"weather\", \"arguments\": {\"city\": \"12\", \"days\": 3}, \"id\": \"abcdefghi\"}]",
            "[TOOL_CALLS]weather[ARGS]{\"city\": \"12\", \"days\": 3}",
            "<code>weather(city=\"12\", days=3)</code>",
            "<|tool_call_start|>[weather(city='12', days=3)]<|tool_call_end|>",
            "<|tool_call>call:weather{city:<|\"|>12<|\"|>,days:3}<tool_call|>",
            "<｜tool▁calls▁begin｜><｜tool▁call▁begin｜>function<｜tool▁sep｜>weather\n```json\n{\"city\": \"12\", \"days\": 3}\n```<｜tool▁call▁end｜><｜tool▁calls▁end｜>",
            "<｜tool▁calls▁begin｜><｜tool▁call▁begin｜>weather<｜tool▁sep｜>{\"city\": \"12\", \"days\": 3}<｜tool▁call▁end｜><｜tool▁calls▁end｜>"})
    void readsEachForm(String text) {
        ToolCallReader.Reply reply = READER.read(text);
        assertThat(reply.calls()).singleElement().returns("weather", ToolCall::name)
                .extracting(call -> JsonMapper.shared().writeValueAsString(call.arguments()))
                .isEqualTo("{\"city\":\"12\",\"days\":3}");
        assertThat(reply.text()).isEmpty();
        for (int length = 0; length <= text.length(); length++) {
            assertThat(READER.certain(text.substring(0, length), true)).as(text.substring(0, length)).isZero();
        }
    }

    @Test
    void readsSeveralCallsBehindText() {
        String one = "<tool_call>\n{\"name\": \"weather\", \"arguments\": {\"city\": \"12\"}}\n</tool_call>";
        ToolCallReader.Reply reply = READER.read("I look.\n" + one + "\n" + one);
        assertThat(reply.text()).isEqualTo("I look.");
        assertThat(reply.calls()).hasSize(2);
        assertThat(READER.read("[TOOL_CALLS]weather[ARGS]{}[TOOL_CALLS]weather[ARGS]{}").calls()).hasSize(2);
        assertThat(READER.read("<code>weather(city=\"a\")\nweather(city='it\\'s', days=None)</code>").calls())
                .hasSize(2);
    }

    /** The program that asked sees what the model wrote, and can tell it so. */
    @ParameterizedTest
    @ValueSource(strings = {"<tool_call>\n{\"name\": \"weather\", \"arguments\": {\"city\": \n</tool_call>",
            "{\"name\": \"other\", \"parameters\": {}}",
            "{\"answer\": 3}", "[1, 2]", "<code>print(\"a\" + 3)</code>", "<tool_call>weather is nice</tool_call>",
            "<tool_call>{\"name\": \"weather\", \"arguments\": 3}</tool_call>", "Use a < b", "", "[TOOL_CALLS]",
            "Call <code>weather()</code> first.", "<|python_tag|>import os"})
    void whatIsNoCallStaysText(String text) {
        assertThat(READER.read(text)).isEqualTo(new ToolCallReader.Reply(text, List.of()));
    }

    @Test
    void textBeforeACallIsCertainEarly() {
        assertThat(READER.certain("It is warm", true)).isEqualTo(10);
        assertThat(READER.certain("It is <b", true)).isEqualTo(8);
        assertThat(READER.certain("It is <tool", true)).isEqualTo(5);
        assertThat(READER.certain("It is \n<tool_call>{\"name\"", true)).isEqualTo(5);
    }

    /** What published templates write of a call is read back as that call. */
    @Test
    void readsWhatPublishedTemplatesWrite() {
        Optional<Path> file = Shared.path("golden/templates/cases.json");
        assumeTrue(file.isPresent());
        JsonNode cases = JsonMapper.shared().readTree(file.get().toFile());
        JsonNode tool = cases.at("/dialogues/tool/tools/0/function");
        ToolCallReader reader = new ToolCallReader(Map.of(tool.get("name").stringValue(), tool.get("parameters")));
        int read = 0;
        for (Map.Entry<String, JsonNode> template : cases.get("templates").properties()) {
            JsonNode rendered = template.getValue().at("/cases/tool");
            JsonNode span = Stream.of("carried_over", "own_spans", "spans").map(rendered::path)
                    .filter(spans -> spans.isArray() && !spans.isEmpty()).findFirst().map(spans -> spans.get(0))
                    .orElse(null);
            if (span == null) { continue; }
            String text = rendered.get("text").stringValue();
            String reply = text.substring(text.offsetByCodePoints(0, span.get(0).asInt()),
                    text.offsetByCodePoints(0, span.get(1).asInt()));
            for (String end : ENDS) { reply = reply.contains(end) ? reply.substring(0, reply.indexOf(end)) : reply; }
            if (!reply.contains("soil_temperature")) { continue; } // writes no calls
            assertThat(reader.read(reply).calls()).as(template.getKey() + ": " + reply).singleElement()
                    .extracting(call -> JsonMapper.shared().writeValueAsString(call.arguments()))
                    .isEqualTo("{\"bed\":\"Südbeet & Hecke\",\"depth\":12}");
            read++;
        }
        assertThat(read).isGreaterThan(40);
    }
}
