package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.RunVerdict.Outcome;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PipelineVerdictTest {
    @ParameterizedTest
    @CsvSource({"chance, MIXED", "cost, MIXED", "collapse, MIXED", "forgetting, MIXED", "task, MIXED",
            "gaming, BETTER"})
    void anEvaluationCannotClearEveryFinding(String finding, Outcome expected) {
        RunVerdict verdict = PipelineVerdict.combine(Map.of(
                "train",
                RunVerdict.of(Outcome.SAME, "no gain", List.of(new RunVerdict.Check(finding, true, "planted")), ""),
                "evaluate", RunVerdict.of(Outcome.BETTER, "a gain", List.of(), "")), List.of("evaluate"),
                Map.of("train", PipelineVerdict.UNTIL_COMPARED));
        assertThat(verdict.verdict()).isEqualTo(expected);
        assertThat(verdict.findings()).isEqualTo(expected == Outcome.BETTER ? List.of() : List.of(finding));
        assertThat(verdict.lines()).anyMatch(line -> line.endsWith("in train, planted"));
    }
}
