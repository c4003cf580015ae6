package dev.hone.train.report;

import module java.base;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.hone.config.io.AtomicFiles;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.report.RunVerdict.Answer;
import dev.hone.train.report.RunVerdict.Change;
import dev.hone.train.report.RunVerdict.Outcome;
import tools.jackson.databind.node.ObjectNode;

/**
 * The values of a verdict. The terminal, the pages and the public {@link RunVerdict} are written from them.
 * {@code verdict.json} has the keys of both records.
 *
 * @param checkpoint after a collapse, the folder with the last healthy weights
 */
public record Verdict(Outcome verdict, String reason, List<Check> checks, Advice next, List<Answer> answers,
        Optional<String> checkpoint) {
    static final String OF_BASELINE = "verdict-baseline.json";
    private static final String RESUME = ". Repeat the command with --resume true";

    public Verdict {
        Stream.of(verdict, reason, next).forEach(Objects::requireNonNull);
        checks = List.copyOf(checks);
        answers = List.copyOf(answers);
    }

    /** The result of a check. */
    public enum Status {
        PASSED,
        FAILED,
        /** The check has not failed, but it gives no assurance either. */
        DOUBTFUL,
        /** A figure without a rule. */
        REMARK;

        public static Status failedIf(boolean failed) { return failed ? FAILED : PASSED; }

        @JsonValue
        @Override public String toString() { return name().toLowerCase(Locale.ROOT); }
    }

    /**
     * @param kind such as {@code chance}
     * @param alternative present if the check compares the model with one, such as {@code commonest_class}
     * @param counts false if a later stage of a pipeline has cleared a failure
     * @param claim the result as a clause
     */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Check(String kind, Optional<String> alternative, Status status, boolean counts, String claim,
            Optional<Change> change) {
        public static Check of(String kind, Status status, String claim) {
            return new Check(kind, Optional.empty(), status, true, claim, Optional.empty());
        }

        public boolean failed() { return status == Status.FAILED; }

        /** This check as a part of a pipeline's verdict. */
        public Check inStage(String stage, boolean counted) {
            return new Check(kind, alternative, status, counted, "in " + stage + ", " + claim, change);
        }

        String sentence() { return failed() && !counts ? "failed, but does not count: " + claim : claim; }

        Optional<String> interval() {
            return change.filter(each -> Metric.of(each.metric()) != Metric.PROMPTS_WON)
                    .map(each -> Metric.of(each.metric()).interval(each.low(), each.high()));
        }

        private RunVerdict.Check published() {
            return new RunVerdict.Check(kind + alternative.map(RunVerdict.Check.OF::concat).orElse(""),
                    failed() && counts, sentence() + interval().map(" (%s)"::formatted).orElse(""), change);
        }

    }

    public static Verdict of(Outcome outcome, String reason, List<Check> checks, Advice next) {
        return new Verdict(outcome, reason, checks, next, List.of(), Optional.empty());
    }

    public static Verdict unchecked(String reason) { return of(Outcome.UNCHECKED, reason, List.of(), Advice.NONE); }

    /** The verdict of a check that was interrupted, or that lacked time, memory or a service. A resumed run completes it. */
    public static Verdict unfinished(String cause) { return unchecked(cause + RESUME); }

    /** It replaces an earlier verdict, although the command fails. */
    public static Verdict ofFailedJudge(RuntimeException failure) {
        return unchecked("the judge failed: " + String.valueOf(failure.getMessage()).lines().findFirst().orElse(""));
    }

    /** The reason marks such a verdict. */
    public boolean isUnfinished() {
        return verdict == Outcome.UNCHECKED
                && reason.endsWith(RESUME);
    }

    public Verdict with(List<Answer> shown, Optional<String> healthy) {
        return new Verdict(verdict, reason, checks, next, shown, healthy);
    }

    public String headline() { return verdict.name().charAt(0) + verdict.toString().substring(1) + ": " + reason; }

    /** The kinds of the failed checks that count. */
    public List<String> findings() {
        return checks.stream().filter(check -> check.failed() && check.counts()).map(Check::kind).distinct().toList();
    }

    /** The alternatives that the model was compared with, the strongest first. */
    public List<RunVerdict.Alternative> alternatives() { return published().alternatives(); }

    /** The form that programs get. */
    public RunVerdict published() {
        return new RunVerdict(verdict, headline(), findings(), checks.stream().map(Check::published).toList(), answers,
                next.text(), checkpoint);
    }

    /** Reads a verdict in today's format. For folders of any version, use {@code StoredVerdict}. */
    public static Optional<Verdict> read(Path folder) {
        return CheckpointJson.readIfValid(new RunFolder(folder).verdict(), Verdict.class);
    }

    /** Reads the comparison of a run's model with its {@code verdict_first_model} and its {@code verdict_baseline}. */
    public static Optional<Verdict> readOfBaseline(Path folder) {
        return CheckpointJson.readIfValid(folder.resolve(OF_BASELINE), Verdict.class);
    }

    public void write(Path folder) { writeFile(new RunFolder(folder).verdict()); }

    public void writeOfBaseline(Path folder) { writeFile(folder.resolve(OF_BASELINE)); }

    public static void removeOfBaseline(Path folder) { RunFiles.remove(folder.resolve(OF_BASELINE)); }

    private void writeFile(Path file) {
        ObjectNode json = CheckpointJson.MAPPER.valueToTree(published());
        for (int i = 0; i < checks.size(); i++) {
            json.withObject("/checks/" + i).setAll(CheckpointJson.MAPPER.<ObjectNode>valueToTree(checks.get(i)));
        }
        AtomicFiles.replace(file, CheckpointJson.bytes(json.put("reason", reason).putPOJO("next", next)));
    }

    /** Leaves out the alternatives, except for the strongest one and for failed checks. */
    List<Check> mainChecks() {
        RunVerdict published = published();
        return checks.stream().filter(check -> check.failed() || published.isMain(check.published())).toList();
    }

    /** The main checks, the outcome and the advice, for a terminal. */
    public List<String> lines() { return published().lines(mainChecks().stream().map(Check::published)); }

    /** The {@link #lines} without the checks, except for the steps of a pipeline. */
    public List<String> shortLines() {
        return published().lines(checks.stream().filter(check -> check.kind().equals("step")).map(Check::published));
    }

    /** A page that begins with a headline, the advice, the checks and the alternatives. */
    public ReportPage page(String title, String headline) { return addChecks(header(title, headline)); }

    public ReportPage header(String title, String headline) {
        String healthy = checkpoint.map(" The last healthy checkpoint is %s."::formatted).orElse("");
        return new ReportPage(title, headline).verdict(verdict.toString(), (next.text() + healthy).strip());
    }

    public ReportPage addChecks(ReportPage page) {
        VerdictView view = VerdictView.of(this);
        return page.section("half", "Checks", view.checksMarkup())
                .bars("The model beside its alternatives", "rivals", view.measure(), view.bars());
    }

    /** Adds the answers of both compared models to a page. */
    public ReportPage addAnswers(ReportPage page) {
        return page.answers("Before and after", RunReport.cards(answers));
    }
}
