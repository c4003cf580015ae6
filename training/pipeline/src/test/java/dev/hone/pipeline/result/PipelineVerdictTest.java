package dev.hone.pipeline.result;

import static org.assertj.core.api.Assertions.assertThat;

import dev.hone.train.report.Advice;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.report.Verdict;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PipelineVerdictTest {
    @ParameterizedTest
    @CsvSource({"UNCHECKED, sft: Add rows.", "SAME, sft: Add rows.", "BETTER, ''"})
    void aResultThatIsNotBetterHasAdviceWithoutAFailedCheck(Outcome outcome, String advice) {
        Verdict stage = Verdict.of(outcome, "planted", List.of(), Advice.of("Add rows."));
        assertThat(PipelineVerdict.combine(Map.of("sft", stage), List.of("sft"), Map.of()).next().text())
                .isEqualTo(advice);
    }

    @ParameterizedTest
    @CsvSource({"chance, commonest_answer, PASSED, BETTER", "chance, , PASSED, MIXED", "collapse, , PASSED, BETTER",
            "collapse, , DOUBTFUL, MIXED", "cost, , PASSED, MIXED"})
    void theResultClearsTheChecksThatItPasses(String kind, String guess, Verdict.Status collapse, Outcome expected) {
        Verdict early = Verdict.of(Outcome.MIXED, "a gain", List.of(new Verdict.Check(kind, Optional.ofNullable(guess),
                Verdict.Status.FAILED, true, "planted", Optional.empty())), Advice.of("Go on").with("max_steps", 8));
        Verdict last = Verdict.of(Outcome.BETTER, "a gain", List.of(Verdict.Check.of("collapse", collapse, "")),
                Advice.NONE);
        Verdict verdict = PipelineVerdict.combine(Map.of("sft", early, "grpo", last), List.of("grpo"),
                Map.of("sft", PipelineVerdict.uncleared(early, last)));
        assertThat(verdict.verdict()).isEqualTo(expected);
        assertThat(verdict.next().text()).isEqualTo(expected == Outcome.BETTER ? "" : "sft: Go on: --sft.max_steps 8");
    }

    @ParameterizedTest
    @CsvSource({"chance, MIXED", "cost, MIXED", "collapse, MIXED", "forgetting, MIXED", "task, MIXED",
            "gaming, BETTER"})
    void anEvaluationCannotClearEveryFinding(String finding, Outcome expected) {
        Verdict.Check failed = Verdict.Check.of(finding, Verdict.Status.FAILED, "planted");
        Verdict verdict = PipelineVerdict.combine(
                Map.of("train", Verdict.of(Outcome.SAME, "no gain", List.of(failed), Advice.NONE), "evaluate",
                        Verdict.of(Outcome.BETTER, "a gain", List.of(), Advice.NONE)),
                List.of("evaluate"),
                Map.of("train", PipelineVerdict.UNTIL_COMPARED));
        assertThat(verdict.verdict()).isEqualTo(expected);
        assertThat(verdict.findings()).isEqualTo(expected == Outcome.BETTER ? List.of() : List.of(finding));
        assertThat(verdict.lines()).anyMatch(line -> line.endsWith("in train, planted"));
    }
}
