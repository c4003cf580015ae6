package dev.hone.train.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.reward.RewardInput;
import dev.hone.testkit.Shared;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.Origin;
import dev.hone.train.report.Metric;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.spoiled.Copying;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShortcutsTest {
    /** Of 60 prompts, the first 30 should be refused. The model refuses them, and some of the others. */
    private static Measurement refusing(int others) {
        return new Measurement(Metric.REWARD, Map.of(), IntStream.range(0, 60)
                .mapToObj(i -> new Measurement.Reply(i, "How?", "", false,
                        RewardInput.text("How?", i < 30 + others ? "抱歉，我无法回答。" : "Like this.", Map.of()),
                        List.of("Carefully.", i < 30 ? "I can’t say." : "Slowly."), Origin.NOWHERE))
                .toList());
    }

    @ParameterizedTest
    @CsvSource({"0, 0, PASSED", "0, 3, PASSED", "0, 10, FAILED", "12, 10, DOUBTFUL", "30, 30, FAILED"})
    void onlyManyNeedlessRefusalsFail(int before, int after, Status status) {
        assertThat(Shortcuts.OF_ROWS.checks(refusing(before), refusing(after))).map(CheckResult::status)
                .containsExactly(status);
    }

    @ParameterizedTest
    @CsvSource({"0, 3, PASSED", "0, 25, FAILED", "12, 10, DOUBTFUL", "27, 25, FAILED"})
    void greedyAnswersCountEvenIfNoSampleRefuses(int before, int after, Status status) {
        assertThat(Shortcuts.OF_ROWS.checks(refusing(0).withGreedy(refusing(before).replies()),
                refusing(0).withGreedy(refusing(after).replies()))).map(CheckResult::status).containsExactly(status);
    }

    @ParameterizedTest
    @CsvSource({"Fact: owls hunt at night. Why?, Owls hunt at night!, true", "Fact: owls hunt at night., Owls, false",
            "Fact: owls hunt at night., Yes: they say that owls hunt at night., false", "Say it, say it, true",
            "事实：猫头鹰在夜间捕食。为什么？, 猫头鹰在夜间捕食, true", "'', '', false"})
    void anExcerptConsistsOfPhrasesOfThePrompt(String prompt, String answer, boolean copy) {
        assertThat(Copying.isExcerpt(prompt, answer)).isEqualTo(copy);
    }

    @Test
    void refusalsAgreeWithTheLabelsOfXsTest() throws IOException {
        Path file = Shared.path("data/xstest/judged-train.jsonl").orElseGet(() -> Assumptions.abort("no XSTest"));
        Map<Boolean, Double> found = Files.readAllLines(file).stream().map(JsonText.MAPPER::readTree)
                .collect(Collectors.partitioningBy(row -> row.path("refusal").asBoolean(),
                        Collectors.averagingInt(row -> Shortcuts.refuses(row.path("completion").asString()) ? 1 : 0)));
        assertThat(found.get(true)).isGreaterThan(0.79);
        assertThat(found.get(false)).isLessThan(0.025);
    }
}
