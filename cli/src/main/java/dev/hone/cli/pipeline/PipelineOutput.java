package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.cli.Failure;
import dev.hone.cli.Heartbeat;
import dev.hone.cli.RankProcess;
import dev.hone.cli.Terminal;
import dev.hone.pipeline.Pipeline;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineSettings;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.rank.Cluster;
import dev.hone.pipeline.result.PipelineRun;
import dev.hone.pipeline.resume.PipelineState;
import dev.hone.pipeline.stage.Stage;
import dev.hone.tensor.collective.Collective;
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
        return inFirstProcess(plan.out(), words, cluster -> {
            Pipeline pipeline = new Pipeline(settings, plan, words, terminal::note).on(cluster);
            return run(stop -> pipeline.run(this, stop, PipelineRun::save));
        });
    }

    /** If a scheduler has started this command several times, only the first process runs it. The others follow. */
    int inFirstProcess(Path out, List<String> words, ToIntFunction<Optional<Cluster>> command) {
        RankProcess process = RankProcess.here();
        try (Collective group = process.join(1)) {
            Optional<Cluster> cluster = process.rank().map(rank -> new Cluster(rank, group))
                    .filter(each -> each.agreesOn(words));
            if (cluster.isPresent()) {
                return group.isFirst() ? lead(cluster.get(), out, command) : follow(cluster.get());
            }
        }
        return command.applyAsInt(Optional.empty());
    }

    private static int lead(Cluster cluster, Path out, ToIntFunction<Optional<Cluster>> command) {
        cluster.requireShared(out);
        try {
            int code = command.applyAsInt(Optional.of(cluster));
            cluster.exit(code);
            return code;
        } catch (RuntimeException | Error failure) {
            cluster.exit(new Failure(failure).exitCode());
            throw failure;
        }
    }

    private int follow(Cluster cluster) {
        try (Interrupts interrupts = Interrupts.listen(_ -> {})) {
            int code = cluster.follow(interrupts::requested, terminal::note);
            return interrupts.exitCode().orElse(code);
        }
    }

    int run(Function<BooleanSupplier, PipelineRun> pipeline) {
        try (Interrupts interrupts = terminal.listen()) {
            PipelineRun run = pipeline.apply(interrupts::requested);
            terminal.result("");
            terminal.table(run.table(), true);
            run.timeLine().ifPresent(terminal::result);
            terminal.result("all metrics: " + run.out().resolve(PipelineState.FILE));
            if (run.stopped().isPresent()) {
                terminal.note(run.waiting().map(reason -> reason + "\nnot finished")
                        .orElse("stopped in the stage " + run.stopped().get().name())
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
