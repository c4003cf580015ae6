package dev.hone.cli.sweep;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.checkpoint.OutFolder;

/** {@code hone sweep}: finds the best settings of a training run. */
public final class SweepCommand extends Command {
    /** Names follow transformers' hyperparameter_search. */
    @SettingGroup("Sweep")
    public record Settings(
            @Setting(value = "0", min = 0, doc = "Number of trials; 0 = all combinations if only lists are"
                    + " given, 10 if there is a range.")
            int nTrials,
            @Setting(value = "3", min = 1, doc = "Factor N of successive halving (arXiv 1502.07943): after each"
                    + " part of the run, the best 1/N of the trials continue, and the next part is N times as long. 1 = all"
                    + " trials run to the end.")
            int reductionFactor,
            @Setting(doc = "Metric that selects the best trial, by its name in metrics.jsonl. Empty = the"
                    + " reward, otherwise eval_loss; a held-out accuracy if the swept settings change the loss itself.")
            String metric,
            @Setting(doc = "Whether the best trial has the smallest or the largest value of the metric."
                    + " Default: detected from the metric's name.")
            Optional<Direction> direction,
            @Setting(value = "42", doc = "Seed of the values from ranges and of the order of combinations.")
            long sweepSeed) {}

    enum Direction {
        MINIMIZE, MAXIMIZE;

        private static final Pattern LESS = Pattern
                .compile(".*(loss|error|perplexity|entropy|kl|length|norm|seconds).*");

        static Direction of(String metric) { return LESS.matcher(metric).matches() ? MINIMIZE : MAXIMIZE; }
    }

    public SweepCommand() { super("sweep", List.of(Settings.class)); }

    /** All arguments belong to the method as well; {@link SweepPlan} reads them. */
    @Override public List<String> arguments(List<String> words) { return List.of(); }

    @Override public int run(Call call, Terminal terminal) {
        SweepPlan plan = SweepPlan.read(call, terminal);
        plan.stages().forEach(PipelineStage::requireFolders);
        try (OutFolder _ = OutFolder.claim(plan.run().out(), terminal::note, OutFiles.SWEEP)) {
            return new Sweep(plan, terminal, call.words()).run();
        }
    }
}
