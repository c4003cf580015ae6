package dev.hone.cli.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

class TestAnswersTest {
    private static TestAnswers answers(String input, String sft, String result) {
        SequencedMap<String, List<TestAnswers.Answer>> byModel = new LinkedHashMap<>();
        for (var each : List.of(Map.entry("input", input), Map.entry("sft", sft), Map.entry("result", result))) {
            String marks = each.getValue();
            byModel.put(each.getKey(), IntStream.range(0, marks.length()).mapToObj(row -> new TestAnswers.Answer(
                    "prompt " + row + "\n", " " + each.getKey() + " " + row, marks.charAt(row) == '+')).toList());
        }
        return new TestAnswers(byModel);
    }

    @Test
    void theResultIsComparedWithTheModelBeforeIt() {
        TestAnswers answers = answers("-----", "++---", "+-+++");
        assertThat(answers.table()).extracting(row -> row.get("good answers")).containsExactly("0 %", "40 %", "80 %");
        assertThat(answers.lines().getFirst())
                .startsWith("result against sft: +40 points on 5 prompts (95 % interval -");
    }

    @Test
    void theExampleCanAlsoBeALoss() {
        assertThat(answers("-----", "++---", "+-+++").lines()).endsWith(
                "The first prompt with only one good answer: prompt 1", "  sft (good): sft 1",
                "  result (bad): result 1");
    }

    @Test
    void equalMarksGiveNoExample() {
        assertThat(answers("--", "+-", "+-").lines()).singleElement().asString().contains("+0 points");
    }
}
