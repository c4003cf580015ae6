package dev.hone.train.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.hone.config.Internal;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.checkpoint.RunFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import tools.jackson.core.JacksonException;

/**
 * Says whether a trained model is better than the model that it started from. It is stored as {@code verdict.json}.
 *
 * @param headline the verdict and its main reason, without a full stop
 * @param findings names of the failed checks: {@code task}, {@code chance}, {@code forgetting}, {@code collapse},
 *         {@code gaming} or {@code cost}
 * @param checks all checks, including remarks
 * @param advice one thing to try next; can be empty
 * @param checkpoint after a collapse, the folder with the last healthy weights
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record RunVerdict(Outcome verdict, String headline, List<String> findings, List<Check> checks,
        List<Answer> answers, String advice, Optional<String> checkpoint) {
    public RunVerdict {
        Objects.requireNonNull(verdict);
        Objects.requireNonNull(headline);
        Objects.requireNonNull(advice);
        findings = List.copyOf(findings);
        checks = List.copyOf(checks);
        answers = List.copyOf(answers);
    }

    /** The conclusion from all checks. */
    public enum Outcome {
        /** The task improved, and no check failed. */
        BETTER,
        /** The task improved, but another check failed. */
        MIXED,
        /** The change is within chance, or too small to matter. */
        SAME,
        WORSE,
        /** The models could not be compared. The headline has the reason. */
        UNCHECKED;

        @JsonValue
        @Override public String toString() { return name().toLowerCase(Locale.ROOT); }
    }

    /** @param text the result in words, without a full stop */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Check(String name, boolean failed, String text, Optional<Change> change) {
        public Check(String name, boolean failed, String text) { this(name, failed, text, Optional.empty()); }
    }

    /**
     * The means of a metric for both models, on the same rows.
     *
     * @param low lower end of the 95 % interval of {@code after - before}
     * @param p probability of such a difference if the models are equally good
     */
    public record Change(String metric, int rows, double before, double after, double low, double high, double p) {}

    /** @param expected the answer in the data; empty if the row has none */
    public record Answer(String prompt, String expected, String before, String after) {}

    /** Derives the headline and the findings. */
    @Internal
    public static RunVerdict of(Outcome outcome, String reason, List<Check> checks, String advice) {
        return new RunVerdict(outcome, outcome.name().charAt(0) + outcome.toString().substring(1) + ": " + reason,
                checks.stream().filter(Check::failed).map(Check::name).distinct().toList(), checks, List.of(), advice,
                Optional.empty());
    }

    public static RunVerdict unchecked(String reason) { return of(Outcome.UNCHECKED, reason, List.of(), ""); }

    @Internal
    public RunVerdict with(List<Answer> shown, Optional<String> healthy) {
        return new RunVerdict(verdict, headline, findings, checks, shown, advice, healthy);
    }

    /** Reads the verdict of a run, an evaluation or a pipeline; empty if the folder has no readable one. */
    public static Optional<RunVerdict> read(Path folder) {
        try {
            return Optional.ofNullable(CheckpointJson.MAPPER
                    .readValue(Files.readAllBytes(new RunFolder(folder).verdict()), RunVerdict.class));
        } catch (IOException | JacksonException unreadable) {
            return Optional.empty();
        }
    }

    @Internal
    public void write(Path folder) { RunFiles.replace(new RunFolder(folder).verdict(), CheckpointJson.bytes(this)); }

    /** The checks, the headline and the advice, for a terminal. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        checks.forEach(
                check -> lines.add("  " + check.name() + (check.failed() ? " (failed): " : ": ") + check.text()));
        lines.add("verdict: " + verdict + headline.substring(Math.max(0, headline.indexOf(':'))));
        checkpoint.ifPresent(folder -> lines.add("last healthy checkpoint: " + folder));
        if (!advice.isEmpty()) { lines.add("next: " + advice); }
        return lines;
    }

    /** Adds the checks, the advice and the answers to a page. */
    @Internal
    public ReportPage addTo(ReportPage page) {
        Map<String, String> facts = new LinkedHashMap<>();
        for (Check check : checks) {
            facts.merge(check.name() + (check.failed() ? " (failed)" : ""), check.text(), (a, b) -> a + "; " + b);
        }
        checkpoint.ifPresent(folder -> facts.put("last healthy checkpoint", folder));
        if (!advice.isEmpty()) { facts.put("next", advice); }
        List<ReportPage.Answers> cards = new ArrayList<>();
        for (Answer answer : answers) {
            Map<String, String> texts = new LinkedHashMap<>();
            if (!answer.expected().isEmpty()) { texts.put("Expected", answer.expected()); }
            texts.put("Before", answer.before());
            texts.put("After", answer.after());
            cards.add(new ReportPage.Answers(answer.prompt(), texts));
        }
        return page.facts("Verdict", facts).answers("Before and after", cards);
    }
}
