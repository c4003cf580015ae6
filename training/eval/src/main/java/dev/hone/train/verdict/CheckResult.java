package dev.hone.train.verdict;

import module java.base;
import dev.hone.train.report.Verdict;
import dev.hone.train.report.Verdict.Status;

/**
 * The result of a check, with its effect on the outcome.
 *
 * @param written the form that is stored and shown
 * @param doubt why these rows show neither a gain nor its absence
 */
public record CheckResult(Verdict.Check written, Effect effect, Optional<Difference> difference,
        Optional<String> doubt) {
    /** The effect of a result on the outcome. */
    public enum Effect {
        NONE,
        /** The headline has the claim, although it decides nothing. */
        MENTIONED,
        GAIN,
        /** A guess may be as good as the model, so a gain on the task does not count. */
        GUESS,
        /** Only a reward that the training has optimised shows the gain. */
        UNCONFIRMED,
        HARM,
        /** Harm that outweighs any gain. */
        RUIN,
        /** The models could not be compared. */
        UNMEASURED
    }

    /** A stored check, without an effect. */
    public static CheckResult of(Verdict.Check check) {
        return new CheckResult(check, Effect.NONE, Optional.empty(), Optional.empty());
    }

    /** @param claim the result as a clause, which can become part of the headline */
    public static CheckResult of(CheckName name, Status status, String claim) {
        return of(Verdict.Check.of(name.key(), status, claim));
    }

    public static CheckResult doubtful(CheckName name, String claim) { return of(name, Status.DOUBTFUL, claim); }

    public static CheckResult unmeasured(CheckName name, String reason) {
        return doubtful(name, reason).with(Effect.UNMEASURED);
    }

    /** A check that does harm if it fails. */
    static CheckResult harmIf(boolean failed, CheckName name, String claim) {
        return of(name, Status.failedIf(failed), claim).withIf(failed, Effect.HARM);
    }

    public boolean is(CheckName name) { return written.kind().equals(name.key()); }

    public Status status() { return written.status(); }

    public String claim() { return written.claim(); }

    public boolean failed() { return written.failed() && written.counts(); }

    Optional<Alternative> alternative() {
        return written.alternative().map(key -> Alternative.valueOf(key.toUpperCase(Locale.ROOT)));
    }

    public CheckResult with(Difference numbers) { return with(written.alternative(), numbers); }

    CheckResult against(Alternative other, Difference lead) { return with(Optional.of(other.key()), lead); }

    private CheckResult with(Optional<String> other, Difference numbers) {
        return new CheckResult(
                new Verdict.Check(written.kind(), other, status(), true, claim(), Optional.of(numbers.change())),
                effect, Optional.of(numbers), doubt);
    }

    public CheckResult with(Effect value) { return new CheckResult(written, value, difference, doubt); }

    public CheckResult withIf(boolean applies, Effect value) { return applies ? with(value) : this; }

    /** The same result, which neither gives a gain nor leaves one open. */
    CheckResult withoutGain() {
        return new CheckResult(written, effect == Effect.GAIN ? Effect.NONE : effect, difference, Optional.empty());
    }

    public CheckResult undecided(String reason) {
        return new CheckResult(written, effect, difference, Optional.of(reason));
    }

    /** The same result without stored figures, for a measure that is no {@link Metric}. */
    public CheckResult withoutFigures() {
        return new CheckResult(Verdict.Check.of(written.kind(), status(), claim()), effect, difference, doubt);
    }

    /** The same figures as another check, without an effect. */
    public CheckResult as(CheckName name, String claim) {
        return of(new Verdict.Check(name.key(), Optional.empty(), status(), true, claim, written.change()));
    }
}
