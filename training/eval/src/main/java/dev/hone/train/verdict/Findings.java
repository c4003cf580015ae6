package dev.hone.train.verdict;

import module java.base;
import dev.hone.train.report.RowKind;
import dev.hone.train.report.Advice;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.report.Verdict;
import dev.hone.train.verdict.CheckResult.Effect;

/**
 * The results of all checks, and the table that decides the outcome of a training, an evaluation and a pipeline.
 *
 * @param task the check of the deciding metric
 */
public record Findings(CheckResult task, List<CheckResult> others, RowKind rows) {
    private static final String ONLY_COPIES = "every held-out row is a copy of a trained one";

    private record Rule(Predicate<Findings> applies, Outcome outcome, Function<Findings, String> reason) {}

    /** The first rule that applies decides. */
    private static final List<Rule> RULES = List.of(
            new Rule(all -> all.has(Effect.RUIN), Outcome.WORSE, Findings::summary),
            new Rule(all -> all.has(Effect.UNMEASURED), Outcome.UNCHECKED, Findings::unmeasured),
            new Rule(all -> all.has(Effect.HARM) && !all.gained(), Outcome.WORSE, Findings::summary),
            new Rule(all -> all.gained() && all.checks().anyMatch(CheckResult::failed), Outcome.MIXED,
                    Findings::summary),
            new Rule(all -> all.rows != RowKind.HELD_OUT && (all.gained() || all.doubt().isPresent()),
                    Outcome.UNCHECKED, Findings::untested),
            new Rule(all -> all.gained() && all.objection().isPresent(), Outcome.UNCHECKED,
                    all -> all.changes() + ", but " + all.objection().orElseThrow()),
            new Rule(Findings::gained, Outcome.BETTER, Findings::summary),
            new Rule(all -> all.doubt().isPresent(), Outcome.UNCHECKED,
                    all -> all.changes() + "; " + all.doubt().orElseThrow()),
            new Rule(_ -> true, Outcome.SAME, Findings::summary));

    /** A comparison on held-out rows. */
    public static Findings of(CheckResult task) { return new Findings(task, List.of(), RowKind.HELD_OUT); }

    private Rule rule() { return RULES.stream().filter(rule -> rule.applies.test(this)).findFirst().orElseThrow(); }

    public Outcome outcome() { return rule().outcome; }

    public Verdict written(Advice advice) {
        return Verdict.of(outcome(), rule().reason.apply(this), checks().map(CheckResult::written).toList(), advice);
    }

    public Findings and(Stream<CheckResult> more) {
        return new Findings(task, Stream.concat(others.stream(), more).toList(), rows);
    }

    /** Another comparison decides the task. Gains over the initial model then count no more, but its failures do. */
    Findings decidedBy(CheckResult comparison) {
        return new Findings(comparison, checks().map(check -> check.is(CheckName.TASK) || check.effect() == Effect.GAIN
                ? check.withoutGain()
                : check).toList(), rows);
    }

    Findings without(Effect effect) {
        return new Findings(task, others.stream().filter(check -> check.effect() != effect).toList(), rows);
    }

    Stream<CheckResult> checks() { return Stream.concat(Stream.of(task), others.stream()); }

    boolean failed(CheckName name) { return checks().anyMatch(check -> check.failed() && check.is(name)); }

    private boolean has(Effect effect) { return checks().anyMatch(check -> check.effect() == effect); }

    public boolean gained() {
        return (has(Effect.GUESS) ? others.stream() : checks()).anyMatch(check -> check.effect() == Effect.GAIN);
    }

    /** Whether a blind rating would settle the outcome. */
    public boolean awaitsRating() { return gained() && has(Effect.UNCONFIRMED) && outcome() == Outcome.UNCHECKED; }

    private Optional<String> doubt() {
        return checks().flatMap(check -> check.doubt().stream()).reduce((_, later) -> later);
    }

    /** A gain that lacks evidence, or a large rise in refusals or copies on too few prompts for a decision. */
    private Optional<String> objection() {
        return checks().flatMap(check -> check.effect() == Effect.UNCONFIRMED
                ? Stream.of(check.claim())
                : check.doubt().filter(_ -> check.is(CheckName.SHORTCUT)).stream()).findFirst();
    }

    /** The change on the task, after any other gains and before the mentioned results. */
    private String changes() {
        return others.stream().filter(check -> check.effect() == Effect.GAIN && !check.failed())
                .map(check -> check.claim() + "; ").collect(Collectors.joining()) + task.claim()
                + others.stream().filter(check -> check.effect() == Effect.MENTIONED)
                        .map(check -> "; " + check.claim()).collect(Collectors.joining());
    }

    /** The changes and one failure, preferably a collapse or a shortcut. Without a failure, the older rows follow. */
    private String summary() {
        return changes() + others.stream().filter(CheckResult::failed)
                .min(Comparator.comparing((CheckResult check) -> !check.is(CheckName.COLLAPSE))
                        .thenComparing(check -> !check.is(CheckName.SHORTCUT)))
                .map(check -> (gained() ? ", but " : "; ") + check.claim())
                .or(() -> others.stream().filter(check -> check.is(CheckName.OLDER_ROWS)).findFirst()
                        .map(check -> "; " + check.claim()))
                .orElse("");
    }

    private String unmeasured() {
        return checks().filter(check -> check.effect() == Effect.UNMEASURED).toList().getLast().claim()
                + (rows == RowKind.COPIES ? "; " + ONLY_COPIES : "");
    }

    private String untested() {
        return changes() + "; " + (rows == RowKind.COPIES ? ONLY_COPIES + ", so " : "")
                + (rows == RowKind.FACTS ? "new questions" : "new rows") + " were not tested";
    }
}
