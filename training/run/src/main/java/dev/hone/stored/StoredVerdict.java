package dev.hone.stored;

import module java.base;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.report.Advice;
import dev.hone.train.report.Metric;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.RunVerdict.Check;
import dev.hone.train.report.Verdict;
import dev.hone.train.report.Verdict.Status;

/** Reads verdicts of all versions. Early files have only sentences, from which the values are inferred. */
public final class StoredVerdict {
    private StoredVerdict() {}

    /** Findings that did not keep a model from being the result of its pipeline. */
    private record Excused(List<String> inherited) {
        Excused { inherited = inherited == null ? List.of() : inherited; }
    }

    /** The verdict of a run, an evaluation or a pipeline; empty if the folder has no readable one. */
    public static Optional<Verdict> read(Path folder) {
        return Verdict.read(folder).map(StoredVerdict::withTodaysReason)
                .or(() -> RunVerdict.read(folder).map(StoredVerdict::values));
    }

    /** The comparison of a run's model with its {@code verdict_first_model} and its {@code verdict_baseline}. */
    public static Optional<Verdict> readOfBaseline(Path folder) {
        return Verdict.readOfBaseline(folder).map(StoredVerdict::withTodaysReason)
                .or(() -> RunVerdict.readOfBaseline(folder).map(StoredVerdict::values));
    }

    /** Whether the training in a folder has brought a gain and no new finding. */
    public static boolean improves(Path folder) {
        return RunVerdict.read(folder).filter(stored -> stored.verdict() == RunVerdict.Outcome.BETTER).isPresent()
                || CheckpointJson.readIfValid(new RunFolder(folder).verdict(), Excused.class)
                        .filter(stored -> !stored.inherited.isEmpty()).isPresent();
    }

    /** The end of its reason marks an unfinished verdict. */
    private static Verdict withTodaysReason(Verdict stored) {
        return new Verdict(stored.verdict(),
                stored.reason().replaceFirst("(?<=--resume true) when the machine is idle$", ""),
                stored.checks().stream().map(StoredVerdict::withTodaysKind).toList(), stored.next(), stored.answers(),
                stored.checkpoint());
    }

    /** A second judge's failure was a doubt about gaming. */
    private static Verdict.Check withTodaysKind(Verdict.Check stored) {
        return stored.claim().startsWith("verdict_judge failed")
                ? Verdict.Check.of("judge", stored.status(), stored.claim())
                : stored;
    }

    private static Verdict values(RunVerdict old) {
        List<Verdict.Check> checks = old.checks().stream().map(check -> new Verdict.Check(check.kind(),
                Stream.of(check.name().split(Check.OF, 2)).skip(1).findFirst(), status(check, old), true,
                check.change().isEmpty() ? check.text() : check.text().replaceFirst(" \\(95 % interval[^()]*\\)$", ""),
                check.change())).toList();
        return new Verdict(old.verdict(), old.reason(), checks, Advice.of(old.advice()), old.answers(),
                old.checkpoint());
    }

    private static Status status(Check check, RunVerdict old) {
        if (check.failed()) { return Status.FAILED; }
        if (check.change().isPresent()) {
            RunVerdict.Change change = check.change().get();
            boolean gain = Metric.of(change.metric()).sign() < 0 ? change.high() < 0 : change.low() > 0;
            boolean passed = switch (check.kind()) {
                case "task" -> !check.equals(old.checks().getFirst())
                        || gain && old.verdict() != RunVerdict.Outcome.UNCHECKED;
                case "forgetting" -> change.high() >= 0;
                default -> gain || !check.name().contains(Check.OF);
            };
            return passed ? Status.PASSED : Status.DOUBTFUL;
        }
        return switch (check.kind()) {
            case "answers" -> Status.REMARK;
            case "collapse" -> check.text().contains("no sign in") ? Status.PASSED : Status.DOUBTFUL;
            case "exploitable" -> check.text().contains("wins of") && !old.findings().contains(check.kind())
                    ? Status.PASSED
                    : Status.REMARK;
            default -> Status.DOUBTFUL;
        };
    }
}
