package dev.hone.text.data.file;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class PythonTextTest {
    private static String read(String text) { return PythonText.read(text).map(JsonNode::toString).orElse("none"); }

    @Test
    void valuesAsPythonPrintsThem() {
        assertThat(read(
                "[{'role': 'user', 'content': \"It's me\"}, {'role': 'assistant', 'content': 'Say \"hi\"', 'x': None}]"))
                .isEqualTo(
                        "[{\"role\":\"user\",\"content\":\"It's me\"},{\"role\":\"assistant\",\"content\":\"Say \\\"hi\\\"\",\"x\":null}]");
        assertThat(read("('a', 1, -2.5, True, False, nan)")).isEqualTo("[\"a\",1,-2.5,true,false,null]");
        assertThat(read("['a\\n\\t\\\\b \\'c\\' \\xe9 \\u6f22 \\U0001f600 \\d']"))
                .isEqualTo("[\"a\\n\\t\\\\b 'c' é 漢 😀 \\\\d\"]");
        assertThat(read("[]")).isEqualTo("[]");
    }

    @Test
    void arraysAsNumPyPrintsThem() {
        assertThat(read("[{'role': 'user'}\n {'role': 'assistant'}]"))
                .isEqualTo("[{\"role\":\"user\"},{\"role\":\"assistant\"}]");
        assertThat(read("{'turns': array(['a', 'b'], dtype=object), 'n': array([1, 2])}"))
                .isEqualTo("{\"turns\":[\"a\",\"b\"],\"n\":[1,2]}");
    }

    @Test
    void otherTextIsNone() {
        for (String text : List.of("", "[", "['a'", "[a b]", "{'a' 1}", "{'a': 1 'b': 2}", "{1: 2}", "['a'] and more",
                "[... ]", "[".repeat(200))) {
            assertThat(PythonText.read(text)).as(text).isEmpty();
        }
    }
}
