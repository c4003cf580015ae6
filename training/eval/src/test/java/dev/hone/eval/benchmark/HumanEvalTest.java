package dev.hone.eval.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.eval.benchmark.Item.Written;
import dev.hone.reward.Score;
import dev.hone.reward.code.CodeRunner;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** All reference solutions of HumanEval, from the file {@code HumanEval.jsonl.gz} that {@code hone.humaneval} names. */
@Tag("slow")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@EnabledIfSystemProperty(named = "hone.humaneval", matches = ".+")
class HumanEvalTest {
    private static final CodeRunner PYTHON = CodeRunner.of("python");

    enum Form {
        BODY, WHOLE_FUNCTION, FENCED_BODY, FENCED_WITH_USAGE, CONSTANT;

        String answer(JsonNode row) {
            String prompt = row.path("prompt").asString();
            String name = row.path("entry_point").asString();
            String body = row.path("canonical_solution").asString();
            String whole = prompt.substring(prompt.indexOf("def " + name + "(")) + body;
            return switch (this) {
                case BODY -> body;
                case WHOLE_FUNCTION -> whole;
                case FENCED_BODY -> "```python\n" + body + "\n```";
                case FENCED_WITH_USAGE ->
                    "Here it is:\n```python\n" + whole + "\n```\nUse it so:\n```python\nprint(" + name
                            + "(...))\n```";
                case CONSTANT -> "    return 0\n";
            };
        }
    }

    @AfterAll
    static void close() { PYTHON.close(); }

    private static List<Written> questions() throws IOException {
        try (InputStream in = new GZIPInputStream(
                Files.newInputStream(Path.of(System.getProperty("hone.humaneval"))))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .map(line -> (Written) Suite.HUMANEVAL.item(JsonMapper.shared().readTree(line), "")).toList();
        }
    }

    @ParameterizedTest
    @EnumSource
    void solutionsPassAndAConstantFails(Form form) throws IOException {
        List<Written> questions = questions();
        List<Map<String, Score>> scores = new ProgramTests(PYTHON).scores(Suite.HUMANEVAL, questions,
                questions.stream().map(question -> List.of(form.answer(question.row()))).toList());
        assertThat(scores).hasSize(164);
        assertThat(IntStream.range(0, scores.size())
                .filter(i -> !scores.get(i).equals(Map.of("pass@1", Score.of(form != Form.CONSTANT))))
                .mapToObj(i -> "HumanEval/" + i + ": " + scores.get(i))).isEmpty();
    }
}
