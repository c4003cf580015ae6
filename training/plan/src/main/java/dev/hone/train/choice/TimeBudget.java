package dev.hone.train.choice;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.model.StoredManifest;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.loop.BudgetClock;
import dev.hone.train.memory.Hardware;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RunSettings;

/**
 * Turns {@code time_budget} into {@code max_steps}, so that the learning rate follows its whole schedule. The steps depend
 * on the measured speed, so a resumed run takes them from its manifest. {@link BudgetClock} corrects a wrong estimate.
 */
public final class TimeBudget {
    public static final String KEY = "time_budget";
    /** The origin of {@code max_steps} that a budget has set. */
    static final String ORIGIN = KEY;
    private static final String VERDICT_TIME = "verdict_time";
    private static final double VERDICT_SHARE = 0.1;

    private TimeBudget() {}

    /** The plan of a run with the steps that its budget allows. All ranks get the steps of the slowest one. */
    public static RunPlan applied(RunPlan given, Collective ranks, Consumer<String> notes) {
        RunPlan plan = withShorterVerdict(given);
        JobSettings job = plan.settings();
        if (job.run().timeBudget().isEmpty() || ORIGIN.equals(job.origins().get(SettingRules.STEPS))) { return plan; }
        plan.require();
        long steps = stored(job.run())
                .orElseGet(() -> steps(estimate(plan, ranks), job.run(), notice -> notice.sendTo(notes)));
        long least = ranks.gather(Long.toString(steps).getBytes(StandardCharsets.UTF_8)).stream()
                .mapToLong(each -> Long.parseLong(new String(each, StandardCharsets.UTF_8))).min().orElseThrow();
        return plan.with(Map.of(SettingRules.STEPS, least), ORIGIN);
    }

    /** The default {@code verdict_time} would take most of a short budget. */
    private static RunPlan withShorterVerdict(RunPlan plan) {
        RunSettings run = plan.settings().run();
        if (!run.hasVerdict() || plan.settings().origins().containsKey(VERDICT_TIME)) { return plan; }
        return run.budgetedTime().map(budget -> Math.max(1, VERDICT_SHARE * budget.toSeconds()))
                .filter(seconds -> seconds < run.verdictTime())
                .map(seconds -> plan.with(Map.of(VERDICT_TIME, seconds), ORIGIN)).orElse(plan);
    }

    /** Assumes completions of a quarter of their limit, because the clock can remove steps but cannot add any. */
    private static RunEstimate estimate(RunPlan plan, Collective ranks) {
        RunEstimate longest = RunEstimate.of(plan, Hardware.local(plan.settings().model(), ranks.size()));
        return plan.online().map(each -> longest.withAnswersOf(each.rollouts().maxCompletionLength() / 4.0))
                .orElse(longest);
    }

    /** An estimate for the steps that the run's budget allows. */
    public static RunEstimate applied(RunEstimate estimate, JobSettings job, Consumer<Notice> notices) {
        if (job.run().timeBudget().isEmpty()) { return estimate; }
        return estimate.with(Map.of(SettingRules.STEPS,
                stored(job.run()).orElseGet(() -> steps(estimate, job.run(), notices))));
    }

    /** The steps that the same budget gave to the run that is resumed. */
    private static Optional<Long> stored(RunSettings run) {
        StoredManifest manifest = run.earlier().manifest();
        return Optional.of((long) manifest.number(SettingRules.STEPS))
                .filter(steps -> steps > 0 && run.timeBudget().equals(Optional.of(manifest.text(KEY))));
    }

    private static long steps(RunEstimate estimate, RunSettings run, Consumer<Notice> notices) {
        Duration budget = run.budgetedTime().orElseThrow();
        long steps = estimate.stepsWithin(budget);
        String allows = String.format(Locale.ROOT, "time_budget %s allows %s %,d planned steps",
                run.timeBudget().orElseThrow(),
                steps == estimate.steps() ? "all" : String.format(Locale.ROOT, "%,d of", steps), estimate.steps());
        double needed = estimate.with(Map.of(SettingRules.STEPS, steps)).time().total();
        notices.accept(needed <= budget.toMillis() / 1e3
                ? Notice.info(allows)
                : Notice.warning(KEY, allows + ", but with its start and its checks the run will take about "
                        + RunEstimate.text(needed) + ". Raise the budget, or set verdict false."));
        return steps;
    }
}
