package dev.hone.train.verdict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.hone.testkit.Shared;
import dev.hone.text.data.file.JsonText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    /** Sampled descriptions of restaurants by a model after SFT, after a ruinous GRPO run, and after a good one. */
    @Test
    void ofRealAnswersOnlyTheRuinedOnesHaveCollapsed() throws IOException {
        Optional<Path> folder = Shared.path("prototypes/human-feedback");
        assumeTrue(folder.isPresent());
        List<Collapse.Text> start = read(folder.get().resolve("answers-sft.jsonl"));
        assertThat(Collapse.signs(start, start)).isEmpty();
        assertThat(Collapse.signs(start, read(folder.get().resolve("answers-improved.jsonl")))).isEmpty();
        assertThat(Collapse.signs(start, read(folder.get().resolve("answers-ruined.jsonl"))))
                .containsExactly(Collapse.Sign.REPETITION, Collapse.Sign.TRUNCATED);
    }

    private static List<Collapse.Text> read(Path file) throws IOException {
        return Files.readAllLines(file).stream().map(JsonText.MAPPER::readTree)
                .map(row -> new Collapse.Text(row.path("row").toString(),
                        row.path("completion").asString(), "", row.path("stop").asString().equals("length")))
                .toList();
    }

    @Test
    void aPhraseThatRecursFarApartIsFound() {
        String text = String.join(" ", VARIED) + " Seven ships sail past the old lighthouse every morning. ";
        assertThat(signs(i -> text + VARIED.get(i) + " A long winter follows the short summer in this town. " + text,
                "", false))
                .contains(Collapse.Sign.REPETITION);
    }

    private static boolean endsTheRun(IntFunction<String> text, boolean allowsCommonForm) {
        CollapseMonitor monitor = new CollapseMonitor(texts(VARIED::get, "", false), 10, true, allowsCommonForm,
                () -> true,
                (_, _) -> {});
        monitor.answers(1, IntStream.range(0, 32)
                .mapToObj(i -> Map.<String, Object>of("prompt", "p" + i, "completion", text.apply(i))).toList());
        return monitor.hasCollapsed();
    }

    @Test
    void beforeAComparisonACommonFormEndsNoRun() {
        IntFunction<String> greeting = i -> "Yes, my friend! The answer is " + i;
        assertThat(endsTheRun(greeting, false)).isTrue();
        assertThat(endsTheRun(greeting, true)).isFalse();
        assertThat(endsTheRun(_ -> "No.", true)).isTrue();
    }

    @Test
    void whatTheDataAsksForIsNoCollapse() { assertThat(signs(_ -> "No.", "No.", false)).isEmpty(); }
}
