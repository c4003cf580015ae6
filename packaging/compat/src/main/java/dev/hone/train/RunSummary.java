package dev.hone.train;

import module java.base;
import dev.hone.train.loop.RunLoop;

/** @deprecated Use {@link dev.hone.train.run.RunSummary}. */
@Deprecated
public record RunSummary(RunLoop.End end, long steps, Path model, Path report, Map<String, Double> metrics,
        List<BeforeAfter> samples) {
    static RunSummary of(dev.hone.train.run.RunSummary run) {
        return new RunSummary(run.end(), run.steps(), run.model(), run.report(), run.metrics(), run.samples().stream()
                .map(sample -> new BeforeAfter(sample.prompt(), sample.before(), sample.after())).toList());
    }
}
