package dev.hone.train.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.RunFolder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Whether a trained model is better on new rows than its alternatives without training. It is stored as
 * {@code verdict.json}.
 *
 * @param headline the verdict and its main reason, without a full stop
 * @param findings names of the failed checks: {@code task}, {@code replaced}, {@code older_rows}, {@code chance},
 *         {@code alternative}, {@code forgetting}, {@code collapse}, {@code gaming}, {@code shortcut}, {@code group},
 *         {@code exploitable}, {@code drift}, {@code guideline} or {@code cost}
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
        /** The task improved on held-out rows, and no check failed. */
        BETTER,
        /** The task improved, but another check failed. */
        MIXED,
        /** The change is too small to matter. */
        SAME,
        WORSE,
        /** The rows are too few, only a learned reward shows the gain, or the models could not be compared. The headline has the reason. */
        UNCHECKED;

        @JsonValue
        @Override public String toString() { return name().toLowerCase(Locale.ROOT); }
    }

    /**
     * @param name of the check. A comparison with an alternative adds its name, as in {@code chance/commonest_class}.
     * @param text the result in words, without a full stop
     */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Check(String name, boolean failed, String text, Optional<Change> change) {
        /** Separates the name of a check from the name of its alternative. */
        public static final String OF = "/";

        /** The name without an alternative, as {@link RunVerdict#findings} has it. */
        public String kind() { return name.split(OF, 2)[0]; }

        private Optional<Alternative> comparison() {
            return change.filter(_ -> name.contains(OF)).map(each -> each.against(name.split(OF, 2)[1]));
        }
    }

    /**
     * The means of a metric for both models, on the same rows.
     *
     * @param low lower end of the 95 % interval of {@code after - before}
     * @param p probability of such a difference if the models are equally good
     */
    public record Change(String metric, int rows, double before, double after, double low, double high, double p) {
        Alternative against(String name) { return new Alternative(name, metric, rows, before, after, low, high); }
    }

    /**
     * A comparison of the model with a way to do the task without training, on the same held-out rows.
     *
     * @param name such as {@code initial_model}, {@code few_shot}, {@code nearest_row} or {@code word_counts}
     * @param value of the alternative
     * @param model value of the trained model
     * @param low lower end of the 95 % interval of {@code model - value}
     */
    public record Alternative(String name, String metric, int rows, double value, double model, double low,
            double high) {}

    /** @param expected the answer in the data; empty if the row has none */
    public record Answer(String prompt, String expected, String before, String after) {}

    public static RunVerdict unchecked(String reason) { return Verdict.unchecked(reason).published(); }

    /** The alternatives that the model was compared with, the strongest first. */
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public List<Alternative> alternatives() {
        return checks.stream().flatMap(check -> check.comparison().stream()).sorted(Comparator
                .comparingDouble(each -> Metric.of(each.metric()).sign() * (each.model() - each.value()))).toList();
    }

    /** The headline without the verdict at its beginning. */
    public String reason() { return headline.substring(headline.indexOf(':') + 1).strip(); }

    /** Reads the verdict of a run, an evaluation or a pipeline; empty if the folder has no readable one. */
    public static Optional<RunVerdict> read(Path folder) { return readFile(new RunFolder(folder).verdict()); }

    /** Reads the comparison of a run's model with its {@code verdict_first_model} and its {@code verdict_baseline}. */
    public static Optional<RunVerdict> readOfBaseline(Path folder) {
        return readFile(folder.resolve(Verdict.OF_BASELINE));
    }

    private static Optional<RunVerdict> readFile(Path file) {
        return CheckpointJson.readIfValid(file, RunVerdict.class);
    }

    /** The checks with the strongest alternative, the headline and the advice, for a terminal. */
    public List<String> lines() { return lines(checks.stream().filter(this::isMain)); }

    /** Of the alternatives, only the strongest one and failed checks count as main checks. */
    boolean isMain(Check check) {
        return check.failed || check.comparison().isEmpty()
                || check.comparison().equals(alternatives().stream().findFirst());
    }

    List<String> lines(Stream<Check> shown) {
        List<String> lines = new ArrayList<>();
        shown.filter(check -> !check.kind().equals("note")).forEach(check -> lines
                .add("  " + check.kind().replace('_', ' ') + (check.failed ? " (failed): " : ": ") + check.text));
        lines.add("verdict: " + verdict + ": " + reason());
        checkpoint.ifPresent(folder -> lines.add("last healthy checkpoint: " + folder));
        if (!advice.isEmpty()) { lines.add("next: " + advice); }
        return lines;
    }
}
