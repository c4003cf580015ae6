package dev.hone.train.report;

import module java.base;
import dev.hone.train.report.RunVerdict.Check;
import dev.hone.train.report.Verdict.Status;

/** Infers the values of a verdict that has only sentences: an old file, or a {@link RunVerdict} of a program. */
final class LegacyVerdict {
    private LegacyVerdict() {}

    static Verdict values(RunVerdict old) {
        List<Verdict.Check> checks = old.checks().stream().map(check -> new Verdict.Check(check.kind(),
                Stream.of(check.name().split(Check.OF, 2)).skip(1).findFirst(), status(check, old), true,
                check.change().isEmpty() ? check.text() : check.text().replaceFirst(" \\(95 % interval[^()]*\\)$", ""),
                check.change())).toList();
        return new Verdict(old.verdict(), old.reason(), checks, Advice.of(old.advice()), old.answers(),
                old.checkpoint(), List.of());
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
