package dev.hone.pipeline.plan;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.model.ModelException;
import dev.hone.model.hub.GpuWeights;
import dev.hone.objective.registry.MethodKind;
import dev.hone.pipeline.stage.RowSize;
import dev.hone.pipeline.stage.Stage;
import dev.hone.pipeline.stage.TrainingStage;
import dev.hone.text.DataException;
import dev.hone.train.choice.RunEstimate;
import dev.hone.train.choice.TimeBudget;
import dev.hone.train.memory.DiskNeed;
import dev.hone.train.memory.Hardware;
import dev.hone.train.memory.Inference;
import dev.hone.train.memory.MemoryNeed;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.Deadline;
import dev.hone.train.settings.JobSettings;

/** Estimates the stages of a pipeline in their order. Each one gets stand-ins for the models of the earlier ones. */
public final class StageEstimator {
    /** A row can be twice as long as its limits suggest, because a pair has two answers. */
    private static final double AMPLE_SHARE = 0.5;

    private final PipelinePlan plan;
    private final PipelineSite site;
    private final Rows rows;
    private final PipelineBudget budget;
    private final List<StageNeed> needs = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private final List<Problem> problems = new ArrayList<>();
    private Map<String, RunEstimate> measured = Map.of();
    private Map<String, String> samples = Map.of();
    private Predicate<PipelineStage> merges = ChosenSettings::merges;
    private Optional<StageNeed> merging = Optional.empty();
    /** A policy is expected to answer at the length that the last SFT has taught it. */
    private OptionalDouble answerTokens = OptionalDouble.empty();
    /** The size of the last training's update; 0 if that stage has already finished. */
    private long updateBytes;

    /** Rows that are not written yet are expected to be like the held-out rows of the last reward model. */
    private RowSize unwritten = RowSize.UNWRITTEN;

    /** The source of the rows' lengths. */
    public enum Rows {
        /** The data is read. Only this gives times. */
        READ,
        /** The data is read only if rows at their limits may not fit. A stage with a checkpoint has fitted before. */
        READ_IF_TIGHT,
        /** All rows reach their limits. */
        LIMITS
    }

    public StageEstimator(PipelinePlan plan, PipelineSite site, Rows rows) {
        this.plan = plan;
        this.site = site;
        this.rows = rows;
        this.budget = new PipelineBudget(plan, plan.stages());
    }

    /**
     * Uses the results of choosing the settings, which the pipeline's folder does not have yet.
     *
     * @param estimates by stage; their data is not read again
     */
    public StageEstimator afterChoice(Map<String, RunEstimate> estimates, ChosenSettings chosen) {
        measured = estimates;
        merges = stage -> Boolean.FALSE
                .equals(chosen.of(stage.name()).get("merge_adapter"));
        return this;
    }

    /** Reads files with the policy's answers in the place of other files, and expects later answers to be as long. */
    StageEstimator withSamples(Map<String, String> replacements) {
        samples = replacements;
        return this;
    }

    private Config withSamples(Config config) {
        Map<String, Object> files = new HashMap<>();
        config.inputs().forEach((key, names) -> {
            if (names.stream().anyMatch(samples::containsKey)) {
                files.put(key, names.stream().map(name -> samples.getOrDefault(name, name)).toList());
            }
        });
        return files.isEmpty() ? config : config.with(files);
    }

    /** The same work with answers of the expected length. A stage's scorers read the answers that it generates. */
    private Stream<Inference> shortened(List<Inference> works) {
        int limit = works.stream().mapToInt(Inference::newTokens).max().orElse(0);
        int answer = (int) Math.min(limit, Math.ceil(answerTokens.orElse(limit)));
        return works.stream().map(work -> new Inference(work.model(), work.rows(),
                work.newTokens() > 0 ? work.tokens() : Math.max(1, work.tokens() - limit + answer),
                Math.min(work.newTokens(), answer), work.format()));
    }

    /**
     * @param runs whether a stage has work to do; the others have their results
     * @throws ConfigException if the settings of a stage conflict with the model that an earlier one will save
     */
    public PipelineEstimate estimate(Predicate<PipelineStage> runs) {
        try (StandIns standIns = new StandIns()) {
            for (PipelineStage stage : plan.stages().stream().filter(runs).toList()) {
                try {
                    add(stage, standIns);
                } catch (ConfigException | DataException | ModelException refused) {
                    faults.add("stage " + stage.name() + ": " + standIns.restore(String.valueOf(refused.getMessage())));
                }
            }
        }
        merging.ifPresent(this::spend);
        PipelineEstimate estimate = new PipelineEstimate(site, List.copyOf(needs), faults, budget.expectedOverrun());
        if (problems.isEmpty()) { return estimate; }
        estimate.requireComplete(); // a fault of an earlier stage can be the cause
        throw new ConfigException(problems);
    }

    private void add(PipelineStage stage, StandIns standIns) {
        Config config = site.files()
                .apply(plan.withSavedTemplate(stage,
                        standIns.applyTo(withSamples(stage.config()), stage.kind().opensQloraAdapters())));
        if (!(stage.kind() instanceof TrainingStage training)) {
            addInferences(stage, stage.kind().inferences(config, unwritten),
                    stage.kind().writtenUpdates(config) * updateBytes);
            return;
        }
        RunPlan run;
        try {
            run = RunPlan.of(training.job(config.with(budget.share(stage))));
        } catch (ConfigException conflict) {
            conflict.problems().forEach(each -> problems.add(new Problem("stage " + stage.name() + ": " + each.key(),
                    each.found(), each.expected(), stage.section().place(), standIns.restore(each.advice()))));
            return;
        }
        standIns.add(stage.model().toString(), run);
        addTraining(stage, run);
    }

    private void addInferences(PipelineStage stage, List<Inference> inferences, long written) {
        double share = budget.share(stage).values().stream()
                .mapToDouble(time -> Deadline.duration(time.toString()).toSeconds()).min().orElse(Double.MAX_VALUE);
        OptionalDouble seconds = time(() -> Math.min(share, shortened(inferences).mapToDouble(
                each -> RunEstimate.fileSeconds(each.model()) + each.seconds(site.hardware(each.model(), 1))).sum()));
        inferences.stream().map(each -> MemoryNeed.of(each, site.hardware(each.model(), 1)))
                .max(Comparator.comparingDouble(MemoryNeed::least))
                .ifPresent(
                        memory -> spend(new StageNeed(stage.name(), false, memory, written, written, seconds,
                                Optional.empty())));
    }

    private void addTraining(PipelineStage stage, RunPlan run) {
        Hardware hardware = site.hardware(run.settings().model(), site.ranks(plan.devices(stage)));
        RunEstimate limits = RunEstimate.ofLimits(run, hardware);
        Optional<RunEstimate> read = Optional.ofNullable(measured.get(stage.name())).map(each -> each.on(run, hardware))
                .or(() -> reads(stage, limits) ? Optional.of(RunEstimate.of(run, hardware)) : Optional.empty())
                .map(each -> answerTokens.isPresent() ? each.withAnswersOf(answerTokens.getAsDouble()) : each)
                .map(each -> rows == Rows.READ ? TimeBudget.applied(each, run.settings(), _ -> {}) : each);
        if (run.kind() == MethodKind.DEMONSTRATIONS && read.isPresent()) {
            answerTokens = OptionalDouble.of(read.get().answerTokens());
        }
        if (run.kind() == MethodKind.REWARD_MODEL && read.isPresent()) {
            int answer = (int) Math.ceil(read.get().answerTokens());
            if (!samples.isEmpty()) { answerTokens = OptionalDouble.of(answer); }
            unwritten = new RowSize(read.get().heldOutRows() > 0 ? read.get().heldOutRows() : unwritten.rows(),
                    (int) Math.ceil(read.get().promptTokens()) + answer, answer);
        }
        RunEstimate estimate = read.orElse(limits);
        MemoryNeed memory = read.isPresent() || rows == Rows.LIMITS ? estimate.need() : limits.need().withAnyRows(run);
        updateBytes = estimate.updateBytes();
        DiskNeed disk = estimate.disk();
        long present = size(stage.folder().toFile()); // the stage keeps or replaces these files
        spend(new StageNeed(stage.name(), true, memory, disk.peak(estimate.steps(), 0) - present,
                disk.finished(estimate.steps()) - present,
                read.isPresent() ? time(() -> estimate.time().total()) : OptionalDouble.empty(), read));
        if (plan.results().contains(stage.name()) && merges.test(stage)) { addMerging(run.settings(), estimate); }
    }

    private void spend(StageNeed need) {
        needs.add(need);
        need.seconds().ifPresent(budget::spend);
    }

    private void addMerging(JobSettings job, RunEstimate estimate) {
        long saved = GpuWeights.count(job.model().model()).parameters() * job.run().saveDtype().dtype().bytes();
        merging = Optional.of(new StageNeed(StageNeed.MERGING, false,
                MemoryNeed.ofMerging(site.hardware(job.model(), 1), estimate.mergingBytes()), saved, saved,
                time(() -> RunEstimate.fileSeconds(job.model())), Optional.empty()));
    }

    private boolean awaitsRows(PipelineStage stage) {
        return plan.stages().stream().anyMatch(other -> stage.uses().contains(other.name())
                && other.kind().makes() == Stage.Makes.DATA && other.lacksResult()
                && !samples.containsKey(other.result().toString()));
    }

    private boolean reads(PipelineStage stage, RunEstimate limits) {
        if (rows == Rows.LIMITS || awaitsRows(stage)) { return false; }
        MemoryNeed most = limits.need();
        return rows == Rows.READ || most.least() > AMPLE_SHARE * most.hardware().memory() && !stage.hasCheckpoint();
    }

    private OptionalDouble time(DoubleSupplier seconds) {
        return rows == Rows.READ ? OptionalDouble.of(seconds.getAsDouble()) : OptionalDouble.empty();
    }

    private static long size(File file) {
        File[] parts = Files.isSymbolicLink(file.toPath()) ? new File[0] : file.listFiles();
        return parts == null ? file.length() : Stream.of(parts).mapToLong(StageEstimator::size).sum();
    }
}
