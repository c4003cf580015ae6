package dev.hone.train.report;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.stored.StoredVerdict;
import dev.hone.testkit.Clone;
import dev.hone.testkit.Shared;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.report.Verdict.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VerdictTest {
    @TempDir
    Path folder;

    @Test
    void aFailedCheckThatDoesNotCountKeepsItsMark() {
        Verdict.Check gaming = new Verdict.Check("gaming", Optional.empty(), Status.FAILED, true, "5 % remains",
                Optional.of(new RunVerdict.Change("reward", 40, 1, 1.1, 0.05, 0.15, 0.01)));
        Verdict.of(Outcome.BETTER, "a gain", List.of(gaming.inStage("rl", false)), Advice.NONE).write(folder);

        Verdict verdict = Verdict.read(folder).orElseThrow();
        assertThat(verdict.findings()).isEmpty();
        assertThat(verdict.page("Pipeline", verdict.headline()).html())
                .contains("<li class=\"failed\">", "does not count: in rl, 5 % remains")
                .doesNotContain("<li class=\"passed\">");
        assertThat(RunVerdict.read(folder).orElseThrow().lines()).isEqualTo(verdict.lines());
    }

    @Test
    void marksAndAdviceComeFromValues() {
        Verdict.of(Outcome.SAME, "a: b", List.of(Verdict.Check.of("collapse", Status.DOUBTFUL, "no sign in 2 answers")),
                Advice.of("Train again").with("learning_rate", 2e-5).with("lora_r", 8)).write(folder);

        VerdictView view = VerdictView.of(Verdict.read(folder).orElseThrow());
        assertThat(view.checks()).map(VerdictView.Line::mark).containsExactly(Status.DOUBTFUL);
        assertThat(view.advice()).isEqualTo("Train again: learning_rate 2e-5, lora_r 8");
    }

    @Test
    void storedVerdictsKeepAllTheirSentences() throws IOException {
        try (Stream<Path> files = Files.walk(Shared.path("stored").orElseGet(Clone::releases))) {
            assertThat(files.filter(file -> file.endsWith("verdict.json")).map(Path::getParent)).hasSizeGreaterThan(3)
                    .allSatisfy(run -> {
                        Verdict verdict = StoredVerdict.read(run).orElseThrow();
                        RunVerdict stored = RunVerdict.read(run).orElseThrow();
                        assertThat(verdict.published()).usingRecursiveComparison().ignoringFields("headline")
                                .isEqualTo(stored);
                        assertThat(verdict.headline())
                                .isEqualTo(stored.headline().replaceFirst("^Undecided", "Unchecked"));
                        verdict.checks().stream().limit(1).forEach(check -> assertThat(verdict.page("Run", "").html())
                                .contains(ReportPage.escape(check.claim())));
                    });
        }
    }

    @Test
    void theIntervalOfAShareEndsAtAHundredPoints() {
        assertThat(Metric.REFUSALS.interval(-1.2, 1.03)).endsWith("-100 to +100 points");
    }
}
