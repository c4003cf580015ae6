package dev.hone.serve.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.serve.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrainingFileTest {
    private static final String ANSWER = "{\"role\":\"assistant\",\"content\":\"Hello\"}";

    @TempDir
    Path folder;

    private TrainingFile read(Method method, String... lines) throws IOException {
        return TrainingFile.convert(Files.write(folder.resolve("in"), List.of(lines)), folder.resolve("out"), method);
    }

    private String written() throws IOException { return Files.readString(folder.resolve("out")).strip(); }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {}                                                             | messages is missing
            {"messages":[]}                                                | messages is empty, expected a list of messages
            {"messages":"Hi"}                                              | messages is of the type string, expected a list of messages
            {"messages":[{"content":"Hi"}]}                                | messages[0] has no role
            {"messages":[{"role":"asistant","content":"Hi"}]}              | messages[0].role is "asistant", expected system, developer, user, assistant or tool
            {"messages":[{"role":"user","content":null}]}                  | messages[0].content is null, expected a text
            {"messages":[{"role":"user","content":3}]}                     | messages[0].content is of the type number, expected a text
            {"messages":[{"role":"user","content":"Hi"}]}                  | messages has no assistant message to learn
            {"messages":[{"role":"assistant","content":"Hi","weight":0}]}  | messages has no assistant message to learn: each has the weight 0
            {"messages":[{"role":"assistant","content":"Hi","weight":2}]}  | messages[0].weight is 2, expected 0 or 1
            {"messages":[{"role":"user","content":"Hi","weight":1}]}       | messages[0].weight is set on a message of the role user, expected it on assistant messages only
            {"messages":[{"role":"user","content":[{"type":"image_url","image_url":{"url":"x"}}]}]} | messages[0].content[0] is of the type "image_url", expected text: this server trains on text only
            {"messages":[{"role":"assistant","tool_calls":[{"function":{"name":"f","arguments":"{x"}}]}]} | messages[0].tool_calls[0].function.arguments is not valid JSON: "{x"
            {"messages":[{"role":"assistant","content":"Hi"}],"tools":[{"name":"f"}]} | tools is [{"name":"f"}], expected a list of {"type": "function", "function": {"name": …}}""")
    void aBrokenRowIsNamedWithItsLineAndField(String row, String words) throws IOException {
        TrainingFile file = read(Method.SUPERVISED, "{\"messages\":[" + ANSWER + "]}", "", row);
        assertThat(file.mistakes()).containsExactly("Line 3: " + words);
        assertThat(file.summary("a.jsonl")).isEqualTo("1 row of a.jsonl cannot be used. Line 3: " + words + ".");
    }

    @Test
    void allMistakesAreCountedAndTheFirstOnesShown() throws IOException {
        TrainingFile file = read(Method.SUPERVISED, Collections.nCopies(12, "{\"messages\":1}").toArray(String[]::new));
        assertThat(file.summary("a")).startsWith("12 rows of a cannot be used. Line 1: ").endsWith(" 2 more follow.");
    }

    @Test
    void olderFormsBecomeToolCallsAndLinesKeepTheirPlace() throws IOException {
        TrainingFile file = read(Method.SUPERVISED, "",
                "{\"messages\":[{\"role\":\"developer\",\"content\":[{\"type\":\"text\","
                        + "\"text\":\"Be \"},{\"type\":\"text\",\"text\":\"brief\"}]},{\"role\":\"assistant\",\"content\":null,"
                        + "\"function_call\":{\"name\":\"f\",\"arguments\":\"{\\\"x\\\": 1}\"}},{\"role\":\"function\",\"name\":\"f\","
                        + "\"content\":\"2\"},{\"role\":\"assistant\",\"content\":\"2\",\"refusal\":null}],\"functions\":[{\"name\":"
                        + "\"f\"}],\"source\":7}");
        assertThat(file.mistakes()).isEmpty();
        assertThat(file.ignored()).containsOnly(Map.entry("source", 1), Map.entry("messages[].refusal", 1));
        assertThat(Files.readAllLines(folder.resolve("out")).getFirst()).isEmpty();
        assertThat(Json.MAPPER.readTree(written())).isEqualTo(Json.MAPPER.readTree(
                """
                        {"messages":[{"role":"system","content":"Be \\nbrief"},
                          {"role":"assistant","content":"","tool_calls":[{"type":"function","function":{"name":"f","arguments":{"x":1}}}]},
                          {"role":"tool","content":"2","name":"f"},{"role":"assistant","content":"2"}],
                         "tools":[{"type":"function","function":{"name":"f"}}]}"""));
    }

    @Test
    void pairsAndQuestionsAreTranslated() throws IOException {
        read(Method.DPO, "{\"input\":{\"messages\":[{\"role\":\"user\",\"content\":\"Hi\"}],\"tools\":[]},"
                + "\"preferred_completion\":[" + ANSWER + "],\"non_preferred_output\":[" + ANSWER + "]}");
        assertThat(written()).isEqualTo("{\"prompt\":[{\"role\":\"user\",\"content\":\"Hi\"}],\"chosen\":[" + ANSWER
                + "],\"rejected\":[" + ANSWER + "]}");
        read(Method.REINFORCEMENT,
                "{\"messages\":[{\"role\":\"user\",\"content\":\"2 + 2?\"}],\"answer\":\"4\",\"u\":{\"n\":1}}");
        assertThat(written()).isEqualTo("{\"prompt\":[{\"role\":\"user\",\"content\":\"2 + 2?\"}],"
                + "\"item\":\"{\\\"answer\\\":\\\"4\\\",\\\"u\\\":{\\\"n\\\":1}}\"}");
        assertThat(read(Method.REINFORCEMENT, "{\"messages\":[" + ANSWER + "]}").mistakes())
                .containsExactly(
                        "Line 1: the last message is the assistant's, expected the user's: the model writes the answer");
        assertThat(read(Method.DPO, "{\"messages\":[" + ANSWER + "]}").mistakes())
                .containsExactly("Line 1: input is nothing, expected an object with messages");
    }
}
