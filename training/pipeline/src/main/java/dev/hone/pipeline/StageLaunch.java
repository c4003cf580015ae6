package dev.hone.pipeline;

import module java.base;
import dev.hone.stored.StoredVerdict;
import dev.hone.hub.Hub;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.plan.StageRanks;
import dev.hone.pipeline.rank.Cluster;
import dev.hone.pipeline.rank.RankProcesses;
import dev.hone.pipeline.rank.StageProcess;
import dev.hone.pipeline.stage.Stage.Outcome;
import dev.hone.pipeline.stage.Stage;
import dev.hone.pipeline.stage.TrainingStage;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Gpu;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.report.MessageStream;
import dev.hone.train.report.RunHistory;
import dev.hone.train.run.TrainingJob;

/** Runs a stage on several devices, as {@code hone launch} does, or on the ranks of a cluster. */
final class StageLaunch {
    /** Exit codes above this one tell of a signal. */
    private static final int SIGNALLED = 128;

    private StageLaunch() {}

    /** The ranks of a stage have failed. They have printed the cause themselves. */
    private static final class FailedException extends RuntimeException {
        FailedException(String message) { super(message); }
    }

    /** If this process used a GPU in exclusive-process mode, it would block the ranks of all later stages. */
    static boolean isNeeded(PipelinePlan plan, PipelineStage stage, Optional<Cluster> cluster) {
        if (hasRanks(plan, stage, cluster)) { return true; }
        boolean blocks = plan.stages().stream().skip(plan.names().indexOf(stage.name()) + 1L)
                .anyMatch(later -> hasRanks(plan, later, cluster)) && Gpu.isExclusive();
        return blocks && (stage.kind() instanceof TrainingStage training
                ? training.rewards().isEmpty()
                : StageProcess.supports(stage.kind()));
    }

    private static boolean hasRanks(PipelinePlan plan, PipelineStage stage, Optional<Cluster> cluster) {
        return plan.devices(stage) > 1 || cluster.isPresent() && stage.kind() instanceof TrainingStage;
    }

    /** @param added the settings that the pipeline gives to the stage */
    static Outcome perform(PipelineStage stage, Map<String, Object> added, StageRanks ranks, Optional<Cluster> cluster,
            TrainingJob.RunContext context) {
        if (Engine.cudaDevices() > 0) { Gpu.releaseMemory(Device.cuda(0)); } // libtorch keeps earlier stages' memory
        boolean trains = stage.kind() instanceof TrainingStage;
        Map<String, Object> settings = new LinkedHashMap<>(stage.config().given());
        settings.putAll(added);
        if (!trains) { settings.keySet().retainAll(stage.config().with(added).toMap().keySet()); }
        if (trains && cluster.isPresent()) { // each host can have its own cache of models
            settings.replaceAll((_, value) -> value instanceof String path ? Hub.named(path) : value);
        }
        Path file = stage.folder().resolveSibling(stage.name() + ".launch.yaml");
        Results.replace(file, settings); // JSON is YAML

        List<String> method = List.of(stage.kind().name(), file.toString());
        RankProcesses.End end;
        Optional<PrintStream> output = Optional.of(context.out()).filter(MessageStream.class::isInstance);
        try {
            if (!trains) { return StageProcess.perform(stage.kind(), file, context); }
            end = cluster.map(hosts -> hosts.train(method, context.stop(), output)).orElseGet(() -> RankProcesses
                    .run(ranks.devices(), ranks.maxRestarts(), method, stage.config(), context.stop(),
                            Stage.notices(context), output));
        } finally {
            RunFiles.remove(file); // a URL in it can have a key
        }
        int code = end.code();
        if (end.died() && !context.stop().getAsBoolean()) {
            if (cluster.isPresent()) { Stage.notices(context).accept(end.reason()); }
            if (code <= SIGNALLED && code != RankProcesses.LOST_PEER) {
                throw new FailedException(
                        "the stage " + stage.name() + " has ended with exit code " + code + " (see above)");
            }
        }
        if (end.died() || StoredVerdict.read(stage.folder()).isEmpty()) { return Outcome.UNFINISHED; }
        RunHistory history = RunHistory.read(new RunFolder(stage.folder()).metrics());
        Map<String, Double> numbers = history.results(history.lastStep());
        // The saved weights may be those of an earlier evaluation, which only the ranks know.
        if (history.curve("eval_loss").size() > 2) { numbers.keySet().removeIf(name -> name.startsWith("eval_")); }
        return new Outcome(true, numbers);
    }
}
