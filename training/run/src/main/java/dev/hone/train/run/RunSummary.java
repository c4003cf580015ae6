package dev.hone.train.run;

import module java.base;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.report.BeforeAfter;
import dev.hone.train.report.RunVerdict;

/**
 * The result of a run.
 *
 * @param end reason for the end of the run
 * @param steps number of optimizer steps
 * @param changed the headline of the verdict; for an unchecked run, the change of the key metrics
 * @param model folder of the saved model
 * @param report path of the HTML report
 * @param metrics last value of each training metric, and the evaluation metrics of the saved weights
 * @param samples completions before and after training
 */
public record RunSummary(RunLoop.End end, long steps, String changed, Path model, Path report,
        Map<String, Double> metrics, List<BeforeAfter> samples, RunVerdict verdict) {
    public RunSummary { samples = List.copyOf(samples); }

    /** A result without a check. */
    public RunSummary(RunLoop.End end, long steps, String changed, Path model, Path report, Map<String, Double> metrics,
            List<BeforeAfter> samples) {
        this(end, steps, changed, model, report, metrics, samples,
                RunVerdict.unchecked("this process has not compared the models"));
    }
}
