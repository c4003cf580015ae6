package dev.hone.pipeline.result;

import module java.base;

import dev.hone.eval.GateException;
import dev.hone.hub.Hub;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.stored.StoredVerdict;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.report.Advice;
import dev.hone.train.report.BeforeAfter;
import dev.hone.train.report.GuidelineReport;
import dev.hone.train.report.RunHistory;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.TimeAccount;
import dev.hone.train.report.Verdict;
import dev.hone.train.run.RunSummary;

/** The results of a pipeline's stages, and the model, the verdict and the report that follow from them. */
public final class PipelineRun {
    private final PipelinePlan plan;
    private final double planning;
    private final List<StageResult> results = new ArrayList<>();
    private Optional<PipelineStage> stopped = Optional.empty();
    private Optional<String> obstacle = Optional.empty();
    private double saving;

    /** @param planning seconds before the first stage */
    public PipelineRun(PipelinePlan plan, double planning) {
        this.plan = plan;
        this.planning = planning;
    }

    public void add(StageResult result) {
        results.add(result);
        if (result.state().halts()) { stopIn(result.stage()); }
    }

    public PipelineRun stopIn(PipelineStage stage) {
        stopped = Optional.of(stage);
        return this;
    }

    /** Notes why later stages are missing. The last model remains, and its verdict is {@code unchecked}. */
    public PipelineRun endEarly(String reason) {
        if (stopped.isEmpty() && obstacle.isEmpty()) { obstacle = Optional.of(reason); }
        return this;
    }

    /** The stage that the user has interrupted, or that waits for ratings. */
    public Optional<PipelineStage> stopped() { return stopped; }

    /** Why the run has stopped, if it waits for people's ratings. */
    public Optional<String> waiting() {
        return results.stream().filter(each -> each.state() == StageResult.State.WAITING).findFirst()
                .flatMap(_ -> RatingFolder.waiting(out())).map(folder -> "the answers on " + folder.open()
                        + " screens need ratings: " + Results.commandLine(folder.command()));
    }

    public Path out() { return plan.out(); }

    public Path model() { return out().resolve(PipelinePlan.MODEL); }

    /**
     * The reward model that has taught the delivered model. One whose policy has lost may prefer that policy's faults. Empty
     * with a cost model, because the reward alone prefers harm.
     */
    public Optional<String> rewardModel() {
        return result().flatMap(PipelineResult::stage).stream()
                .filter(stage -> stage.values(List.of("cost_model")).findAny().isEmpty())
                .flatMap(stage -> stage.values(List.of("reward_model"))).findFirst().map(Hub::named);
    }

    public Path report() { return out().resolve("pipeline.html"); }

    public List<Map<String, String>> table() { return results.stream().map(StageResult::row).toList(); }

    PipelineTime time() { return PipelineTime.of(planning, results, saving); }

    /** The whole time by part; empty if it is short. */
    public Optional<String> timeLine() { return TimeAccount.line(time().total()); }

    /** The origin of the model; empty without a model. */
    public Optional<String> origin() { return result().map(PipelineResult::origin); }

    private List<PipelineStage> stages() { return results.stream().map(StageResult::stage).toList(); }

    Optional<PipelineResult> result() { return PipelineResult.of(plan, results); }

    /** Whether a stage has worked in this run. */
    public boolean hasRun(String stage) {
        return results.stream()
                .anyMatch(each -> each.stage().name().equals(stage) && each.state() == StageResult.State.RAN);
    }

    public Verdict verdict() {
        Verdict verdict = result().map(PipelineResult::verdict).orElseGet(() -> PipelineVerdict.of(stages()));
        return obstacle.map(reason -> Verdict.of(RunVerdict.Outcome.UNCHECKED, reason, verdict.checks(), Advice.NONE))
                .or(() -> stored(verdict)).orElse(verdict);
    }

    /** If no stage ran, the stored verdict stays unless its conclusion has changed. */
    private Optional<Verdict> stored(Verdict now) {
        if (results.stream().anyMatch(each -> each.state() != StageResult.State.ALREADY_DONE)) {
            return Optional.empty();
        }
        return StoredVerdict.read(out()).filter(stored -> stored.headline().equals(now.headline())
                && stored.published().checks().equals(now.published().checks()));
    }

    /** The table of the comparison that has chosen the model. */
    public GuidelineReport guidelines() {
        return result().flatMap(PipelineResult::comparison).map(GuidelineReport::read).orElse(GuidelineReport.NONE);
    }

    /** Saves the model, the verdict and the report, unless the run was stopped. */
    public PipelineRun save() {
        if (stopped.isPresent()) { return this; }
        long begun = System.nanoTime();
        result().ifPresent(each -> each.save(out()));
        saving = (System.nanoTime() - begun) / 1e9;
        Verdict verdict = verdict();
        verdict.write(out());
        guidelines().write(out());
        Results.replace(out().resolve(PipelineTime.FILE), time());
        new PipelineReport(this).page(verdict, out(), stages()).write(report());
        return this;
    }

    public boolean isComplete() { return obstacle.isEmpty(); }

    /** @throws GateException if the pipeline has ended early */
    public PipelineRun requireComplete() {
        if (obstacle.isEmpty()) { return this; }
        throw new GateException(
                obstacle.get() + origin().map(origin -> ". The model in " + model() + " is " + origin).orElse(""));
    }

    /** The result with the steps and the metrics of the stage that has made the model. */
    public RunSummary summary() {
        if (stopped.isPresent()) {
            return new RunSummary(RunLoop.End.INTERRUPTED, 0, waiting().orElse("the pipeline was stopped"), model(),
                    report(), Map.of(), List.of());
        }
        Optional<StageResult> source = result().flatMap(PipelineResult::stage)
                .map(each -> results.get(stages().indexOf(each)));
        Optional<Path> folder = source.map(each -> each.stage().folder());
        long steps = folder.map(run -> RunHistory.read(new RunFolder(run).metrics()).lastStep()).orElse(0L);
        List<BeforeAfter> samples = result().flatMap(PipelineResult::comparison).or(() -> folder)
                .flatMap(StoredVerdict::read)
                .stream().flatMap(each -> each.answers().stream())
                .map(each -> new BeforeAfter(each.prompt(), each.before(), each.after())).toList();
        RunVerdict verdict = verdict().published();
        return new RunSummary(RunLoop.End.FINISHED, steps, verdict.headline(), model(), report(),
                source.map(StageResult::numbers).orElse(Map.of()), samples, verdict);
    }
}
