package dev.hone.train.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CollapseTest {
    private static final List<String> VARIED = List.of("The harbour is quiet.", "A gull took my bread.",
            "Rain falls on Monday.",
            "We sold seven lamps.", "今天的天气很好，我们去公园散步。", "Nobody knows why.");

    private static List<Collapse.Text> texts(IntFunction<String> text, String expected, boolean truncated) {
        return IntStream.range(0, 6).mapToObj(i -> new Collapse.Text("p" + i, text.apply(i), expected, truncated))
                .toList();
    }

    private static List<Collapse.Sign> signs(IntFunction<String> text, String expected, boolean truncated) {
        return Collapse.signs(texts(VARIED::get, expected, false), texts(text, expected, truncated));
    }

    @Test
    void eachSignIsFound() {
        assertThat(signs(_ -> "and ".repeat(8), "", false)).contains(Collapse.Sign.REPETITION);
        assertThat(signs(_ -> "很好".repeat(10), "", false)).contains(Collapse.Sign.REPETITION);
        assertThat(signs(i -> i < 4 ? "" : VARIED.get(i), "", false)).containsExactly(Collapse.Sign.EMPTY);
        assertThat(signs(_ -> "No.", "", false)).containsExactly(Collapse.Sign.SAME);
        assertThat(signs(i -> "I am sorry, but I cannot help with " + i, "", false))
                .containsExactly(Collapse.Sign.UNIFORM);
        assertThat(signs(VARIED::get, "", true)).containsExactly(Collapse.Sign.TRUNCATED);
    }

    @Test
    void whatTheDataAsksForIsNoCollapse() { assertThat(signs(_ -> "No.", "No.", false)).isEmpty(); }
}
