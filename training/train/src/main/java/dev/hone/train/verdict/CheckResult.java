package dev.hone.train.verdict;

import module java.base;
import dev.hone.train.report.RunVerdict;

/**
 * The result of a check.
 *
 * @param claim the result as a clause, which can become part of the headline
 * @param difference the numbers behind it
 * @param alternative present if the check compares the model with an alternative
 */
public record CheckResult(CheckName name, boolean failed, String claim, Optional<Difference> difference,
        Optional<Alternative> alternative) {
    static CheckResult failure(CheckName name, String claim) {
        return new CheckResult(name, true, claim, Optional.empty(), Optional.empty());
    }

    public static CheckResult remark(CheckName name, String claim) {
        return new CheckResult(name, false, claim, Optional.empty(), Optional.empty());
    }

    static CheckResult of(CheckName name, boolean failed, String claim, Difference difference) {
        return new CheckResult(name, failed, claim, Optional.of(difference), Optional.empty());
    }

    /** The form that is stored and shown. */
    RunVerdict.Check written() {
        return new RunVerdict.Check(name.key() + alternative.map(each -> RunVerdict.Check.OF + each.key()).orElse(""),
                failed, claim + difference.map(each -> " (" + each.interval() + ")").orElse(""),
                difference.map(Difference::change));
    }
}
