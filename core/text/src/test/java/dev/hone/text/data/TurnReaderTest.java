package dev.hone.text.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.Origin;
import dev.hone.text.data.file.Row;
import org.junit.jupiter.api.Test;

class TurnReaderTest {
    private static List<Message> read(String turns) {
        Row row = new Row(JsonText.MAPPER.createObjectNode(), Origin.NOWHERE);
        return new TurnReader(row).read(JsonText.MAPPER.readTree(turns.replace('\'', '"')), "messages");
    }

    private static Object call(String id, String name, Map<String, ?> arguments) {
        return Map.of("id", id, "type", "function", "function", Map.of("name", name, "arguments", arguments));
    }

    @Test
    void callsOfShareGptAndTheirResultsBelongTogether() {
        assertThat(read("""
                [{'from': 'human', 'value': 'Weather?'},
                 {'from': 'function_call', 'value': [{'name': 'f', 'arguments': {'city': 'Rome'}}, {'name': 'g'}]},
                 {'from': 'observation', 'value': {'degrees': 21}}, {'from': 'observation', 'value': 'dry'},
                 {'from': 'gpt', 'value': 'Warm.'}]
                """)).containsExactly(Message.user("Weather?"),
                new Message(Role.ASSISTANT, "", Map.of("tool_calls",
                        List.of(call("call00001", "f", Map.of("city", "Rome")), call("call00002", "g", Map.of())))),
                new Message(Role.TOOL, "{\"degrees\":21}", Map.of("tool_call_id", "call00001", "name", "f")),
                new Message(Role.TOOL, "dry", Map.of("tool_call_id", "call00002", "name", "g")),
                Message.assistant("Warm."));
    }

    @Test
    void argumentsInJsonTextAreObjects() {
        String arguments = "\"{\\\"city\\\": \\\"Rome\\\"}\"";
        Message call = read("[{'role': 'assistant', 'content': null, 'tool_calls': [{'id': 'x', 'type': 'function',"
                + " 'function': {'name': 'f', 'arguments': " + arguments + "}}]}]").getFirst();
        assertThat(call.extras().get("tool_calls")).isEqualTo(List.of(call("x", "f", Map.of("city", "Rome"))));
        Message first = read("[{'role': 'assistant', 'content': null, 'function_call': {'name': 'f', 'arguments': "
                + arguments + "}}]").getFirst();
        assertThat(first.extras().get("tool_calls")).isEqualTo(List.of(call("call00001", "f", Map.of("city", "Rome"))));
    }

    @Test
    void repliesOfWeightZeroAreContext() {
        for (String mark : List.of("'weight': 0", "'weight': '0'", "'weight': false", "'train': false", "'loss': 0")) {
            assertThat(read("[{'role': 'assistant', 'content': 'Lyon', " + mark + "}]").getFirst().isTrained()).as(mark)
                    .isFalse();
        }
        for (String mark : List.of("'weight': 1", "'weight': null", "'train': true", "'loss': 0.7")) {
            assertThat(read("[{'role': 'assistant', 'content': 'Paris', " + mark + "}]").getFirst().isTrained())
                    .as(mark)
                    .isTrue();
        }
        assertThatThrownBy(() -> read("[{'role': 'assistant', 'content': 'Paris', 'weight': 0.5}]"))
                .isInstanceOf(DataException.class).hasMessageContaining("messages[0].weight: found the number 0.5");
    }
}
