package dev.hone.train.verdict;

import module java.base;

import dev.hone.config.Problem;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Log;
import dev.hone.config.io.TryParse;
import dev.hone.model.StoredManifest;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardScores;
import dev.hone.reward.RewardText;
import dev.hone.reward.Score;
import dev.hone.reward.guideline.GuidelineReward;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.train.online.collect.Scorers;
import dev.hone.train.plan.RewardPlan;
import dev.hone.train.report.Metric;
import dev.hone.train.report.NoVerdictException;
import dev.hone.train.report.Verdict;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.settings.RewardSettings;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.verdict.CheckResult.Effect;

/** Evidence that a training has not optimised. A learned reward cannot confirm its own policy. */
public final class Witness {
    public static final String UNCONFIRMED = "only a learned reward, which is not independent of the training, shows a gain";
    /** The share of common prompts from which two models have learned the same rows. */
    private static final double SAME_ROWS = 0.5;

    private Witness() {}

    /** Whether a reward has learned from rows. A chat model that judges is the user's rater instead. */
    public static boolean isLearned(RewardRules.Chosen reward) { return !learned(List.of(reward)).isEmpty(); }

    /** The rewards that have learned from rows, also inside a guideline. */
    private static List<RewardRules.Chosen> learned(List<RewardRules.Chosen> rewards) {
        return rewards.stream().flatMap(reward -> switch (reward.settings()) {
            case GuidelineReward.Settings guidelines -> learned(guidelines.rewards()).stream();
            case JudgeReward.Settings _ -> Stream.empty();
            default -> Stream.of(reward).filter(_ -> RewardPlan.isExploitable(List.of(reward)));
        }).toList();
    }

    /** Whether one of the judges has trained a model, or has learned the rows of the model or of its reward model. */
    public static boolean knows(List<RewardRules.Chosen> all, Path model) {
        List<RewardRules.Chosen> judges = learned(all);
        if (judges.isEmpty()) { return false; }
        Set<Path> runs = new LinkedHashSet<>();
        addRuns(model, runs);
        return runs.stream().anyMatch(run -> areAmong(judges, rewards(run)))
                || RewardPlan.models(judges).stream().anyMatch(judge -> haveSameRows(judge, model));
    }

    private static void addRuns(Path model, Set<Path> runs) {
        TrainedPrompts.runs(model).filter(runs::add)
                .forEach(run -> TryParse.path(StoredManifest.read(run).text("model"))
                        .ifPresent(start -> addRuns(start, runs)));
    }

    /** The rewards and costs of a finished run. A pipeline may have moved, so its models are also sought beside the run. */
    private static List<RewardRules.Chosen> rewards(Path run) {
        StoredManifest manifest = StoredManifest.read(run);
        List<RewardRules.Chosen> all = new ArrayList<>();
        TryParse.path(manifest.text("guidelines")).filter(Files::isRegularFile)
                .ifPresent(file -> all.addAll(new GuidelineReward.Settings(file, "").rewards()));
        for (String key : List.of("reward", "cost")) {
            TryParse.path(manifest.text(key + "_model")).filter(model -> model.getParent() != null)
                    .map(model -> Files.exists(model)
                            ? model
                            : run.resolveSibling(String.valueOf(AtomicFiles.folderOf(model).getFileName()))
                                    .resolve("model"))
                    .ifPresent(model -> all.addAll(RewardSettings.chosen(Optional.of(model), List.of())));
            if (manifest.settings().get(key) instanceof List<?> texts) {
                List<Problem> ofOtherPrograms = new ArrayList<>();
                texts.forEach(text -> RewardText.read(text.toString(), ofOtherPrograms)
                        .forEach(part -> RewardRules.choose(part, ofOtherPrograms).ifPresent(all::add)));
            }
        }
        return all;
    }

    private static boolean areAmong(List<RewardRules.Chosen> judges, List<RewardRules.Chosen> trained) {
        return learned(judges).stream().anyMatch(
                judge -> learned(trained).stream().anyMatch(reward -> reward.settings().equals(judge.settings())))
                || RewardPlan.models(learned(judges)).stream()
                        .anyMatch(judge -> RewardPlan.models(learned(trained)).stream()
                                .anyMatch(model -> haveSameRows(judge, model)));
    }

    private static boolean haveSameRows(Path one, Path other) {
        return TrainedPrompts.areSame(one, other) || TrainedPrompts.common(one, other) >= SAME_ROWS;
    }

    /**
     * Scores the answers of both models with {@code verdict_judge}. It passes only if it can confirm a gain.
     *
     * @param trained the rewards and costs of the run
     */
    static CheckResult secondJudge(RunSettings run, List<RewardRules.Chosen> trained, Measurement before,
            Measurement after, boolean gained) {
        List<RewardRules.Chosen> judges = RewardRules.parse(run.verdictJudge());
        List<List<RewardInput>> pairs = IntStream.range(0, Math.min(before.replies().size(), after.replies().size()))
                .mapToObj(i -> List.of(before.replies().get(i).input(), after.replies().get(i).input())).toList();
        Difference judged;
        try (Scorers scorers = new Scorers(judges, List.of(), Judges.in(run.out(), Log.NOTICES))) {
            scorers.plan(pairs);
            RewardScores scores = scorers.score(pairs);
            judged = Difference.of(Metric.JUDGE, totals(scores, 0), totals(scores, 1), after)
                    .orElseThrow(() -> new NoVerdictException(
                            "it has scored the answers to fewer than " + CheckBudget.LEAST_ROWS + " prompts"));
        } catch (RuntimeException failure) {
            return CheckResult.unmeasured(CheckName.JUDGE, "verdict_judge failed: " + failure.getMessage());
        }
        boolean failed = judged.worsened() || gained && judged.gain() <= 0;
        boolean own = areAmong(judges, trained);
        return CheckResult.of(CheckName.GAMING, own && !failed ? Status.REMARK : Status.failedIf(failed),
                judged.sentence("prompts") + (own ? "; it has learned the same as the reward" : "")).with(judged)
                .withIf(judged.worsened(), Effect.HARM);
    }

    private static double[] totals(RewardScores scores, int side) {
        double[] totals = IntStream.range(0, scores.totals().size() / 2)
                .mapToObj(pair -> scores.totals().get(2 * pair + side))
                .mapToDouble(Score::totalOrNaN).toArray();
        if (2 * Arrays.stream(totals).filter(Double::isFinite).count() < totals.length) {
            throw new NoVerdictException(scores.firstReasons());
        }
        return totals;
    }

    /**
     * The evidence for a gain besides the reward: a second judge, or else the held-out preferred answers. Empty without any.
     *
     * @param checks of the model's training
     */
    public static Optional<CheckResult> confirmation(Closeness closeness, Stream<Verdict.Check> checks) {
        return checks.filter(check -> check.status() == Status.PASSED && check.change()
                .filter(change -> change.metric().equals(Metric.JUDGE.key()) && change.low() > 0).isPresent())
                .map(CheckResult::of).findFirst().or(closeness::gain);
    }
}
