package dev.hone.train.verdict;

import dev.hone.train.report.RunHistory;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.settings.JobSettings;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Supplier;

/** Compares two measurements. {@link ServiceLoader} finds the implementation in the module {@code eval}. */
public interface VerdictJudge {
    /**
     * What is known about a run.
     *
     * @param known results of checks that need no comparison
     * @param flags the settings that {@code hone train} would choose, if the run had others; it reads the data again
     */
    record Evidence(Measurement before, Measurement after, boolean specialist, List<RunVerdict.Check> known,
            JobSettings settings, RunHistory history, Supplier<Optional<String>> flags) {}

    RunVerdict judge(Evidence evidence);

    /** The exception of a failed evaluation gate. */
    RuntimeException refusal(String message);

    static Optional<VerdictJudge> find() { return ServiceLoader.load(VerdictJudge.class).findFirst(); }
}
