package dev.hone.train.verdict;

import module java.base;
import dev.hone.train.report.Verdict;
import dev.hone.train.report.Verdict.Status;

/**
 * The result of a check.
 *
 * @param claim the result as a clause, which can become part of the headline
 * @param alternative present if the check compares the model with an alternative
 * @param doubt why these rows show neither a gain nor its absence
 */
public record CheckResult(CheckName name, Status status, Effect effect, String claim, Optional<Difference> difference,
        Optional<Alternative> alternative, Optional<String> doubt) {
    /** The effect of a result on the outcome. */
    public enum Effect {
        NONE,
        GAIN,
        /** A guess may be as good as the model, so a gain on the task does not count. */
        GUESS,
        HARM,
        /** Harm that outweighs any gain. */
        RUIN,
        /** The models could not be compared. */
        UNMEASURED
    }

    public static CheckResult of(CheckName name, Status status, String claim) {
        return new CheckResult(name, status, Effect.NONE, claim, Optional.empty(), Optional.empty(), Optional.empty());
    }

    static CheckResult doubtful(CheckName name, String claim) { return of(name, Status.DOUBTFUL, claim); }

    CheckResult with(Difference numbers) {
        return new CheckResult(name, status, effect, claim, Optional.of(numbers), alternative, doubt);
    }

    CheckResult with(Effect value) {
        return new CheckResult(name, status, value, claim, difference, alternative, doubt);
    }

    CheckResult withIf(boolean applies, Effect value) { return applies ? with(value) : this; }

    /** The same result, which neither gives a gain nor leaves one open. */
    CheckResult withoutGain() {
        return new CheckResult(name, status, effect == Effect.GAIN ? Effect.NONE : effect, claim, difference,
                alternative,
                Optional.empty());
    }

    CheckResult against(Alternative other, Difference lead) {
        return new CheckResult(name, status, effect, claim, Optional.of(lead), Optional.of(other), doubt);
    }

    CheckResult undecided(String reason) {
        return new CheckResult(name, status, effect, claim, difference, alternative, Optional.of(reason));
    }

    boolean failed() { return status == Status.FAILED; }

    /** The form that is stored and shown. */
    Verdict.Check written() {
        return new Verdict.Check(name.key(), alternative.map(Alternative::key), status, true, claim,
                difference.map(Difference::change));
    }
}
