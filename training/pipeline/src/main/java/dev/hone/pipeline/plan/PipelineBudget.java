package dev.hone.pipeline.plan;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.model.StoredManifest;
import dev.hone.pipeline.stage.Gate;
import dev.hone.pipeline.stage.TrainingStage;
import dev.hone.train.choice.TimeBudget;
import dev.hone.train.settings.Deadline;

/**
 * Divides the {@code time_budget} at the top of a pipeline among its stages. A stage gets its share of the time that is
 * left when it begins, so later stages make up for a delay and use spare time.
 */
public final class PipelineBudget {
    /** Keys with which a stage that does not train limits its time. */
    private static final List<String> LIMITS = List.of("max_time", "gate_time");
    /** A pipeline warns if it takes this many times its budget. */
    private static final double OVERRUN = 1.25;

    private final Optional<String> whole;
    private final List<PipelineStage> running;
    private double spent;

    /** @param running the stages that will run, in their order */
    public PipelineBudget(PipelinePlan plan, List<PipelineStage> running) {
        this.whole = plan.stages().stream().flatMap(stage -> stage.shared().text(TimeBudget.KEY)
                .filter(_ -> stage.kind() instanceof TrainingStage).stream()).findFirst();
        this.running = running;
    }

    /** Counts the seconds of the planning, or of a stage that has ended. */
    public void spend(double seconds) { spent += seconds; }

    /** The setting that limits the next stage to its share. Empty without a budget, or if it has its own limit. */
    public Map<String, Object> share(PipelineStage stage) {
        if (whole.isEmpty() || ownLimit(stage).isPresent()) { return Map.of(); }
        List<PipelineStage> rest = running.stream().dropWhile(each -> !each.name().equals(stage.name())).toList();
        double left = seconds(whole.get()) - spent
                - rest.stream().flatMap(each -> ownLimit(each).stream()).mapToDouble(PipelineBudget::seconds).sum();
        int weights = rest.stream().filter(each -> ownLimit(each).isEmpty()).mapToInt(PipelineBudget::weight).sum();
        return key(stage).map(key -> Map.<String, Object>of(key, Deadline.text(left * weight(stage) / weights)))
                .orElse(Map.of());
    }

    /** A training that continues keeps its share, because its schedule depends on it. */
    public Map<String, Object> earlierShare(PipelineStage stage) {
        Map<String, Object> share = share(stage);
        String stored = StoredManifest.read(stage.folder()).text(TimeBudget.KEY);
        return share.isEmpty() || stored.isEmpty() ? share : Map.of(TimeBudget.KEY, stored);
    }

    public Optional<Notice> overrun() { return overrun("took "); }

    /** As {@link #overrun()}, after a plan has spent its estimates. */
    Optional<Notice> expectedOverrun() { return overrun("will take about "); }

    private Optional<Notice> overrun(String verb) {
        String unlimited = running.stream().filter(stage -> key(stage).isEmpty()).map(PipelineStage::name)
                .reduce((first, next) -> first + ", " + next).map(" The budget does not shorten %s."::formatted)
                .orElse("");
        return whole.filter(budget -> !running.isEmpty() && spent > OVERRUN * seconds(budget))
                .map(budget -> Notice.warning(TimeBudget.KEY, "the pipeline " + verb + Deadline.text(spent)
                        + ", although its time_budget is " + budget + ". Each stage must load its models and do a"
                        + " minimum of work." + unlimited + " Raise the budget, or use a smaller model."));
    }

    /** A training on rewards gets the most time, because it also generates its rows. */
    private static int weight(PipelineStage stage) {
        if (stage.kind() instanceof TrainingStage training) { return training.method().kind().isOnline() ? 6 : 5; }
        return stage.kind() instanceof Gate ? 1 : 3;
    }

    private static Optional<String> key(PipelineStage stage) {
        return stage.kind() instanceof TrainingStage
                ? Optional.of(TimeBudget.KEY)
                : LIMITS.stream().filter(stage.kind().reader().keys()::contains).findFirst();
    }

    private static Optional<String> ownLimit(PipelineStage stage) {
        return stage.kind() instanceof TrainingStage
                ? stage.section().text(TimeBudget.KEY)
                : stage.values(LIMITS).findFirst();
    }

    private static double seconds(String time) { return Deadline.duration(time).toMillis() / 1e3; }
}
