package dev.hone.reward.answer;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.reward.answer.AnswerGrader.Grade;
import dev.hone.testkit.Shared;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class AnswerGraderTest {
    private static final AnswerGrader GRADER = new AnswerGrader(1e-6, 0);

    /** Each line has a grade, a reference and a completion; ⏎ is a line break. */
    @Test
    void gradesAnswersInManyForms() throws IOException {
        List<String> wrong = new ArrayList<>();
        try (InputStream pairs = Objects.requireNonNull(AnswerGraderTest.class.getResourceAsStream("pairs.tsv"))) {
            for (String line : new String(pairs.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
                String[] parts = line.split("\t", -1);
                Grade grade = GRADER.grade(parts[2].replace('⏎', '\n'), parts[1].replace('⏎', '\n'));
                if (grade != Grade.valueOf(parts[0])) { wrong.add(grade + " for " + line); }
            }
        }
        assertThat(wrong).isEmpty();
    }

    /** Solutions of GSM8K against their own result and that of the next question. */
    @Test
    void gradesPublishedSolutions() throws IOException {
        Optional<Path> file = Shared.path("data/gsm8k/test.jsonl");
        Assumptions.assumeTrue(file.isPresent());
        JsonMapper json = new JsonMapper();
        List<String> solutions = Files.readAllLines(file.get()).stream().map(json::readTree)
                .map((JsonNode row) -> row.get("answer").asString()).toList();
        for (int i = 1; i < solutions.size(); i++) {
            String solution = solutions.get(i);
            String result = solution.substring(solution.indexOf("####") + 4).strip();
            String other = solutions.get(i - 1).substring(solutions.get(i - 1).indexOf("####") + 4).strip();
            for (String text : List.of(solution, "So the answer is $" + result + ".",
                    "Thus \\boxed{" + result + "} in all.",
                    "That makes " + result + " eggs!")) {
                assertThat(GRADER.grade(text, solution)).as(text).isEqualTo(Grade.RIGHT);
                assertThat(GRADER.grade(text, other)).as("%s for %s", text, other)
                        .isEqualTo(result.replace(",", "").equals(other.replace(",", "")) ? Grade.RIGHT : Grade.WRONG);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"0.5|0|42.4|RIGHT", "0.5|0|42.6|WRONG", "0|0.01|42.4|RIGHT",
            "0|0|42.0000001|WRONG"})
    void tolerancesAreAbsoluteAndRelative(double tolerance, double relative, String answer, Grade grade) {
        assertThat(new AnswerGrader(tolerance, relative).grade(answer, "42")).isEqualTo(grade);
    }

    static Stream<String> hostile() {
        int many = 10_000;
        return Stream.of("9".repeat(100_000), "\\boxed{9^{9^{9^9}}}",
                "\\boxed{" + "(".repeat(many) + "42" + ")".repeat(many) + "}",
                "(".repeat(many), "\\boxed{".repeat(many), "The answer ".repeat(many), "answer (".repeat(many),
                "1e999999999",
                "\\boxed{(x+1)^{9999999}}", "\\frac".repeat(many), "1,".repeat(many), "\\text{".repeat(many),
                "\\boxed{" + "\\text{".repeat(900) + "}".repeat(901), "\n".repeat(100_000),
                "\\boxed{" + "2^".repeat(400) + "2}",
                "\\boxed{" + "[".repeat(900) + "1,2" + "]".repeat(900) + "}", "±".repeat(400),
                "word 1 -\n".repeat(many));
    }

    @Tag("slow")
    @ParameterizedTest(name = "[{index}]")
    @MethodSource("hostile")
    @Timeout(60)
    void hostileAnswersEndSoon(String answer) {
        assertThat(GRADER.grade(answer, "42")).isIn(Grade.WRONG, Grade.UNKNOWN_ANSWER);
        assertThat(GRADER.grade("42", answer)).isIn(Grade.WRONG, Grade.UNKNOWN_REFERENCE);
    }
}
