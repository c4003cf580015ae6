package dev.hone.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.hone.train.report.Advice;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.report.Verdict;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PipelineVerdictTest {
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
