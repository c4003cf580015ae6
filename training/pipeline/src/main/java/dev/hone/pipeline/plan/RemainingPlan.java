package dev.hone.pipeline.plan;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.pipeline.rater.Rater;
import dev.hone.pipeline.rater.RatingStage;
import dev.hone.pipeline.rater.RatingWork;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.train.choice.RunEstimate;

/** The plan for the stages after a round of ratings. The sampled answers give their lengths. */
public record RemainingPlan(List<Notice> notices, Map<String, Double> seconds) {
    private static final double LONG_SECONDS = 3600;

    /** @param runs whether a stage has work to do */
    public static RemainingPlan after(PipelineStage stage, PipelinePlan plan, PipelineSite site,
            Predicate<PipelineStage> runs) {
        List<Notice> notices = new ArrayList<>();
        List<AnswerSet> screens = new RatingFolder(RatingFolder.ofStage(stage.folder())).screens();
        if (!screens.isEmpty() && stage.values(List.of("rater")).anyMatch(Rater.PEOPLE::equals)) {
            notices.add(PipelineEstimate.summary("plan: people now rate " + RatingWork.of(screens).describe()));
        }
        if (!(stage.kind() instanceof RatingStage)) { return new RemainingPlan(notices, Map.of()); }
        List<PipelineStage> rest = plan.stages().stream().dropWhile(each -> !each.name().equals(stage.name())).toList();
        Path unrated = stage.folder().resolve(RatingStage.UNRATED);
        Map<String, String> files = new HashMap<>();
        rest.stream().filter(each -> each.kind() instanceof RatingStage)
                .forEach(
                        round -> round.kind().files().forEach(name -> files.put(round.folder().resolve(name).toString(),
                                (Files.exists(unrated) ? unrated : stage.folder()).resolve(name).toString())));
        PipelineEstimate estimate = new StageEstimator(plan, site, StageEstimator.Rows.READ).withSamples(files)
                .estimate(runs.and(each -> rest.indexOf(each) > 0));
        if (estimate.faults().isEmpty() && !estimate.stages().isEmpty()) {
            notices.add(PipelineEstimate.summary("plan: with these answers, the later stages take about "
                    + RunEstimate.text(total(estimate))));
            advice(estimate).ifPresent(notices::add);
        }
        return new RemainingPlan(notices, estimate.seconds());
    }

    private static double total(PipelineEstimate estimate) {
        return estimate.stages().stream().mapToDouble(stage -> stage.seconds().orElse(0)).sum();
    }

    /** The flags that shorten a long job. */
    public static Optional<Notice> advice(PipelineEstimate estimate) {
        return estimate.stages().stream().filter(stage -> stage.trains() && total(estimate) > LONG_SECONDS)
                .max(Comparator.comparingDouble(stage -> stage.seconds().orElse(0)))
                .map(longest -> PipelineEstimate.summary("plan: for less computing, set --time_budget, --"
                        + longest.name() + ".max_steps or --max_completion_length"));
    }
}
