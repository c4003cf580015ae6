package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.cli.Heartbeat;
import dev.hone.cli.Terminal;
import dev.hone.pipeline.Pipeline;
import dev.hone.pipeline.PipelinePlan;
import dev.hone.pipeline.PipelineRun;
import dev.hone.pipeline.PipelineSettings;
import dev.hone.pipeline.PipelineStage;
import dev.hone.pipeline.PipelineState;
import dev.hone.pipeline.stage.Stage;
import dev.hone.train.report.Interrupts;

/** Prints the progress of a pipeline, the table of its stages, and its verdict. */
public record PipelineOutput(Terminal terminal) implements Pipeline.Listener {
    @Override public PrintStream begins(PipelineStage stage, String title, String how) {
        terminal.note("\n" + title + how);
        return terminal.err();
    }

    @Override
    public Stage.Outcome onRanks(Supplier<Stage.Outcome> work) { return Heartbeat.pausedDuring(terminal, work); }

    /** Runs a pipeline until its end or Ctrl-C, and returns the exit code. */
    public int run(PipelineSettings settings, PipelinePlan plan, List<String> words) {
        Pipeline pipeline = new Pipeline(settings, plan, words, terminal::note);
        return run(stop -> pipeline.run(this, stop, PipelineRun::save));
    }

    int run(Function<BooleanSupplier, PipelineRun> pipeline) {
        try (Interrupts interrupts = terminal.listen()) {
            PipelineRun run = pipeline.apply(interrupts::requested);
            terminal.result("");
            terminal.table(run.table(), true);
            run.timeLine().ifPresent(terminal::result);
            terminal.result("all metrics: " + run.out().resolve(PipelineState.FILE));
            if (run.stopped().isPresent()) {
                terminal.note("stopped in the stage " + run.stopped().get().name()
                        + "; run the same command with --resume to continue");
                return interrupts.exitCode().orElse(1);
            }
            run.verdict().lines().forEach(terminal::result);
            run.origin().ifPresent(origin -> terminal.result("model:       " + run.model() + " (" + origin + ")"));
            terminal.result("report:      " + run.report());
            run.requireComplete();
            return interrupts.exitCode().orElse(0);
        }
    }
}
