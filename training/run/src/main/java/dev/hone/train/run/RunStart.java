package dev.hone.train.run;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.model.ModelException;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Backbone;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.ScoreConfig;
import dev.hone.model.hub.MergedQlora;
import dev.hone.model.hub.Models;
import dev.hone.model.layer.StoredTensors;
import dev.hone.tensor.Engine;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.CheckpointFolder;
import dev.hone.train.checkpoint.FileDigest;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.loop.ModelOpening;
import dev.hone.train.memory.DiskNeed;
import dev.hone.train.plan.OnlinePlan;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.report.RunManifest;
import dev.hone.train.settings.DataPart;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.settings.TrainingSettings;

/** Checks that a run can start, and collects the data for its manifest and checkpoints. */
final class RunStart {
    private RunStart() {}

    /**
     * Checks the names and headers of the weight files. A folder without weights is thus
     * rejected before data is read and before a previous run is deleted.
     */
    static void requireWeights(JobSettings settings) {
        ModelOpening opening = ModelOpening.of(settings);
        StoredTensors.ofModel(opening.weights()).close();
        opening.requireFormer();
    }

    /** Rejects a folder with another run, unless the user resumes or overwrites it. */
    static void requireFree(JobSettings job, RunFolder folder) {
        RunSettings settings = job.run();
        List<Long> steps = new CheckpointFolder(folder.root(), warning -> {}).allSteps();
        // A run without steps has no checkpoint. To resume it, its head is fitted again.
        boolean refits = job.totalSteps(1) == 0 && settings.earlier().manifest().text("head_fit").equals("only");
        boolean free = steps.isEmpty() ? folder.finished().isEmpty() || refits : settings.resume();
        if (!free && !settings.overwrite()) {
            throw CheckpointException.of(
                    steps.isEmpty() ? "a model without checkpoints" : "checkpoints up to step " + steps.getFirst(),
                    "an empty folder for a new run", folder.root(),
                    (steps.isEmpty() ? "Choose" : "Continue with --resume true, choose")
                            + " another --out, or set --overwrite true to replace the old run.");
        }
    }

    /** @throws dev.hone.config.ConfigException if a metric is set to select the best checkpoint, but the run has no evaluation */
    static void requireEvaluation(JobSettings settings, boolean evaluators) {
        boolean evaluates = UnusedSettings.evaluates(settings, evaluators);
        settings.run().metricForBestModel().filter(metric -> !metric.endsWith("loss")) // the default of other tools
                .ifPresent(metric -> new Checks().require(evaluates, "metric_for_best_model", metric,
                        "no value without an evaluation",
                        "Set eval_data, eval_split or eval_questions, and an eval_strategy other than no.").done());
    }

    /** Rejects settings that several ranks do not support, or that would make them communicate at different times. */
    static void requireTogether(RunPlan plan, Collective ranks) {
        TrainingSettings training = plan.settings().training();
        int writers = writers(plan);
        String local = training.sharding().name().toLowerCase(Locale.ROOT);
        Set<String> all = ranks.gather(local.getBytes(StandardCharsets.UTF_8)).stream()
                .map(each -> new String(each, StandardCharsets.UTF_8)).collect(Collectors.toCollection(TreeSet::new));
        int placed = Math.max(1, training.placed().size());
        new Checks().require(all.size() == 1, "sharding", all, "the same on all ranks")
                .require(ranks.size() == 1 || ranks.size() % placed == 0, "model_placement", training.modelPlacement(),
                        "a placement for a number of devices that divides " + ranks.size())
                .require(ranks.size() == 1 || !training.optimFusedBackward(), "optim_fused_backward", true,
                        "false on several ranks", "A layer would be updated before the gradients of the other ranks"
                                + " arrive.")
                .require(ranks.size() % writers == 0, "tensor_parallel_size", writers,
                        "a divisor of " + ranks.size() + ", the number of devices",
                        "Start a run on several devices with hone launch --devices.")
                .done();
    }

    /** Returns the number of ranks that generate the same completions together. */
    private static int writers(RunPlan plan) {
        return plan.online().map(OnlinePlan::rollouts).map(RolloutSettings::tensorParallelSize).orElse(1);
    }

    /** Rejects a policy that cannot be split across the ranks that generate together. */
    static void requireSplit(Backbone policy, RunPlan plan) {
        int writers = writers(plan);
        new Checks().require(writers == 1 || policy instanceof Decoder decoder && decoder.splits(writers),
                "tensor_parallel_size", writers,
                (policy.tensorRanks() == 1 ? "" : "at most ") + policy.tensorRanks() + " for this model",
                policy.splitLimit())
                .done();
    }

    /** Rejects a model that cannot split its rows across this number of ranks. */
    static void requireContext(Backbone model, TrainingSettings training, Collective ranks) {
        int size = training.contextParallelSize();
        new Checks().require(size == ranks.context().size(), "context_parallel_size", size,
                "the value that the ranks were started with, " + ranks.context().size())
                .require(size <= model.contextRanks(), "context_parallel_size", size,
                        "at most " + model.contextRanks() + " for this model",
                        model.splitLimit())
                .done();
    }

    /**
     * Checks before the first step that the disk has enough space for the checkpoints and the final model.
     *
     * @param checkpoint size of a checkpoint in bytes
     * @param model size of the final model in bytes
     * @param steps number of remaining steps
     */
    static void requireRoom(JobSettings settings, RunFolder folder, long checkpoint, long model, long steps) {
        DiskNeed need = new DiskNeed(settings, checkpoint, model);
        long existing = new CheckpointFolder(folder.root(), warning -> {}).steps().size();
        long needed = need.peak(steps, existing);
        long free = RunFiles.free(folder.root());
        if (free < needed) {
            throw CheckpointException.of(DiskNeed.megabytes(free) + " free", DiskNeed.megabytes(needed) + " for "
                    + need.mostCheckpoints(steps, existing) + " checkpoints of " + DiskNeed.megabytes(checkpoint)
                    + " and a model of " + DiskNeed.megabytes(model), "the disk of " + folder.root(), DiskNeed.REMEDY);
        }
    }

    /** An adapter or a checkpoint that was trained on the rounded weights needs them again, so it may continue. */
    static void requireLosslessBase(JobSettings settings) {
        if (settings.formerAdapter().isPresent() || !settings.run().earlier().checkpoints().isEmpty()) { return; }
        MergedQlora.loss(ModelOpening.of(settings).weights(), settings.adapter().codes()).ifPresent(loss -> {
            throw new ModelException(loss);
        });
    }

    /** Returns warnings about the adapter to continue from, and about programs that cannot open the result. */
    static List<String> warnings(JobSettings settings, Model policy) {
        Model model = policy.parts().getFirst().model();
        List<String> warnings = new ArrayList<>();
        settings.formerAdapter().ifPresent(former -> warnings.addAll(
                Models.warnings(former, ModelOpening.of(settings).weights(), settings.adapter().codes())));
        if (!settings.adapter().mergeAdapter()) {
            Adapter.of(model).flatMap(Adapter::peftWarning).ifPresent(warnings::add);
        }
        if (model instanceof RewardModel) {
            ScoreConfig.transformersWarning(model.backbone().config()).ifPresent(warnings::add);
        }
        return warnings;
    }

    static Map<String, String> versions() {
        Engine.EngineInfo engine = Engine.info();
        Map<String, String> versions = new LinkedHashMap<>();
        versions.put("hone", RunManifest.version());
        versions.put("java", Runtime.version().toString());
        versions.put("libtorch", engine.libtorch());
        versions.put("blas", engine.blas());
        versions.put("threads", Integer.toString(engine.threads()));
        return versions;
    }

    static List<FileDigest> digests(DataSettings data) {
        return Stream.concat(data.parts().stream(), data.evalParts().stream()).map(DataPart::path).map(Path::of)
                .filter(Files::isRegularFile)
                .map(FileDigest::of).toList();
    }
}
