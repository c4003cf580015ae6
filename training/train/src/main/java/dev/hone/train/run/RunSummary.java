package dev.hone.train.run;

import module java.base;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.report.BeforeAfter;

/**
 * The result of a run.
 *
 * @param end reason for the end of the run
 * @param steps number of optimizer steps
 * @param changed the change of the key metrics in one sentence
 * @param model folder of the saved model
 * @param report path of the HTML report
 * @param metrics last value of each training metric, and the evaluation metrics of the saved weights
 * @param samples completions before and after training
 */
public record RunSummary(RunLoop.End end, long steps, String changed, Path model, Path report,
        Map<String, Double> metrics, List<BeforeAfter> samples) {
    public RunSummary { samples = List.copyOf(samples); }
}
