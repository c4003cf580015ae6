package dev.hone.reward.judge.grader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

class GradersTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String ITEM = "{\"answer\":\"Four {{item.b}}\",\"b\":\"x\",\"unit\":{\"names\":[\"m\",\"cm\"]},\"n\":4}";

    private static Grade grade(String grader, String answer) throws InterruptedException {
        return new Graders(Optional.empty()).read(JSON.readTree(grader))
                .grade(GraderInput.of(JSON.readTree(ITEM), answer));
    }

    private static String check(String operation, String input, String reference) {
        return "{\"type\":\"string_check\",\"name\":\"c\",\"operation\":\"" + operation + "\",\"input\":\"" + input
                + "\",\"reference\":\"" + reference + "\"}";
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            eq    | {{sample.output_text}}            | {{ item.answer }}          | Four {{item.b}}      | 1
            eq    | {{sample.output_text}}            | Four x                     | Four {{item.b}}      | 0
            ne    | {{sample.output_text}}            | a                          | b                    | 1
            like  | {{sample.output_text}}            | {{item.unit.names[1]}}     | 3 cm                 | 1
            like  | {{sample.output_text}}            | CM                         | 3 cm                 | 0
            ilike | {{sample.output_text}}            | CM                         | 3 cm                 | 1
            eq    | {{sample.output_json.a[0].b}}     | {{item.n}}                 | {"a":[{"b":4}]}      | 1
            eq    | {{sample.choices[0].message.role}} | assistant                 | x                    | 1""")
    void templatesAreFilledOnce(String operation, String input, String reference, String answer, double reward)
            throws InterruptedException {
        assertThat(grade(check(operation, input, reference), answer)).isEqualTo(Grade.of(reward));
    }

    @Test
    void theAnswersFaultIsToldFromTheRows() throws InterruptedException {
        assertThat(grade(check("eq", "{{sample.output_json.a}}", "1"), "no JSON").fault().orElseThrow())
                .isEqualTo(new Grade.Fault(Grade.Cause.ANSWER, "the answer has no sample.output_json.a"));
        assertThat(grade(check("eq", "a", "{{item.missing}}"), "").fault().orElseThrow().cause())
                .isEqualTo(Grade.Cause.ROW);
    }

    /** Values computed by hand from the formulas. */
    @ParameterizedTest
    @CsvSource({"fuzzy_match, kitten, sitting, 0.615385", "rouge_1, the cat sat, the cat ran, 0.666667",
            "rouge_3, a b c d, a b c e, 0.5", "rouge_l, a b c, a x c, 0.666667", "gleu, a b c d, a b c e, 0.6",
            "bleu, a b c d, a b c d, 1", "fuzzy_match, [1], [1], 1", "bleu, [1] a b c, [1] a b c, 1"})
    void similarity(String metric, String text, String reference, double value) throws InterruptedException {
        assertThat(grade("{\"type\":\"text_similarity\",\"evaluation_metric\":\"" + metric
                + "\",\"input\":\"{{sample.output_text}}\",\"reference\":\"" + reference + "\"}", text).reward())
                .isCloseTo(value, within(1e-5));
    }

    @Test
    void multiTakesMapsListsAndSingleGraders() throws InterruptedException {
        String right = check("eq", "{{sample.output_text}}", "a");
        for (String graders : List.of("{\"c\":" + right + "}", "[" + right + "]", right)) {
            Grade grade = grade("{\"type\":\"multi\",\"graders\":" + graders + ",\"calculate_output\":\"c / 2\"}", "a");
            assertThat(grade).isEqualTo(new Grade(0.5, Map.of("c", 1.0), Optional.empty()));
        }
        assertThat(grade("{\"type\":\"multi\",\"graders\":[" + right + "],\"calculate_output\":\"1 / c\"}", "b").fault()
                .orElseThrow().message()).isEqualTo("calculate_output gives Infinity");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"type":"python","source":"def grade(sample, item): return 1"}                | unsupported_grader | grader is Python code
            {"type":"score_model","model":"gpt-4o","input":[]}                            | unsupported_grader | needs a judge
            {"type":"shell"}                                                              | invalid_grader | grader.type is 'shell'
            {}                                                                            | invalid_grader | grader.type is missing
            {"type":"string_check","operation":"matches","input":"a","reference":"b"}     | invalid_grader | operation is 'matches'
            {"type":"string_check","operation":"eq","input":"{{ 1 + 1 }}","reference":""} | invalid_grader | has the placeholder {{1 + 1}}
            {"type":"string_check","operation":"eq","input":"{{sample.x}}","reference":""} | invalid_grader | has the placeholder {{sample.x}}
            {"type":"text_similarity","evaluation_metric":"cosine","input":"","reference":""} | unsupported_grader | 'cosine', expected one of fuzzy_match""")
    void whatIsNotDataIsRefused(String grader, String code, String words) {
        assertThatThrownBy(() -> new Graders(Optional.empty()).read(JSON.readTree(grader)))
                .isInstanceOf(GraderException.class).returns(code, refused -> ((GraderException) refused).code())
                .hasMessageContaining(words);
    }
}
