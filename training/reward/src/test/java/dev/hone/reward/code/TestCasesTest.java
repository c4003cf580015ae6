package dev.hone.reward.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.reward.code.TestCases.Run;
import org.junit.jupiter.api.Test;

class TestCasesTest {
    private static TestCases of(String text) { return TestCases.of(text, Optional.empty()); }

    @Test
    void formsOfCommonDataSets() {
        List<Run> both = List.of(new Run("1", "2"), new Run("3", "4"));
        for (String text : List.of("[{\"input\": \"1\", \"output\": \"2\"}, {\"stdin\": 3, \"expected_output\": 4}]",
                "{\"inputs\": [\"1\", \"3\"], \"outputs\": [\"2\", \"4\"]}",
                "{\"input\": [\"1\", \"3\"], \"output\": [\"2\", \"4\"]}",
                "{\"language\": \"python\", \"test_cases\": [{\"type\": \"stdin_stdout\", \"input\": \"1\", \"output\": \"2\"},"
                        + " {\"input\": \"3\", \"output\": \"4\"}]}",
                "{\"test_cases\": \"[{\\\"input\\\": \\\"1\\\", \\\"output\\\": \\\"2\\\"}, {\\\"input\\\": \\\"3\\\","
                        + " \\\"output\\\": \\\"4\\\"}]\"}")) {
            assertThat(of(text).runs()).as(text).isEqualTo(both);
        }
        assertThat(of("[\"assert f(1) == 2\"]").checks()).containsExactly("assert f(1) == 2");
        assertThat(of("[1] == f(1) || fail()").checks()).containsExactly("[1] == f(1) || fail()");
        assertThat(TestCases.of("def check(f):\n  pass", Optional.of("g")).checks()).singleElement().asString()
                .endsWith("\ncheck(g)");
    }

    @Test
    void unknownFormsHaveNoScore() {
        assertThatThrownBy(() -> of("[]")).hasMessage("the row has no tests");
        assertThatThrownBy(() -> of("{\"fn_name\": \"f\", \"inputs\": [[1]], \"outputs\": [2]}"))
                .hasMessageContaining("fn_name");
        assertThatThrownBy(() -> of("{\"inputs\": [\"1\"], \"outputs\": []}")).hasMessageContaining("same length");
        assertThatThrownBy(() -> of("[{\"question\": 1}]")).hasMessageContaining("found a test with question");
    }

    @Test
    void blanksAtTheEndsOfLinesDoNotCount() {
        assertThat(new Run("", "1 2\n3\n").accepts("1 2 \n3")).isTrue();
        assertThat(new Run("", "1 2\n3\n").accepts("1 2")).isFalse();
        assertThat(new Run("", "1 2").accepts("1  2")).isFalse();
    }
}
