package dev.hone.pipeline.rlhf;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.config.UrlKeys;
import dev.hone.pipeline.rater.Rater;
import dev.hone.pipeline.rater.RatingStage;
import dev.hone.reward.guideline.GuidelineReward;
import dev.hone.train.settings.RewardSettings;

/** Finds the settings of {@code hone rlhf} that are missing, or that contradict each other. */
public final class RlhfChecks {
    static final String WITHOUT_RATINGS = "If you have only prompts, give --prompts FILE with --rater people, or with a"
            + " judge or a reward as --rater, or with --guidelines. hone annotate and hone generate --pairs also write preferences.";

    private RlhfChecks() {}

    /** @throws ConfigException with all mistakes, for a task without the functions of a program */
    public static void require(RlhfSettings settings) {
        List<Problem> problems = problems(settings, RlhfFunctions.NONE);
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
    }

    static List<Problem> problems(RlhfSettings settings, RlhfFunctions functions) {
        List<Problem> problems = new ArrayList<>();
        for (Runnable check : List.<Runnable>of(() -> inputs(settings), () -> rounds(settings),
                () -> new RatingTeam(settings).require(), () -> guidelines(settings), () -> previous(settings),
                () -> Rater.of(settings.rater(), functions.rater()), () -> rules(settings, functions))) {
            try {
                check.run();
            } catch (ConfigException refused) {
                problems.addAll(refused.problems());
            }
        }
        return problems.stream().distinct().toList();
    }

    private static void rules(RlhfSettings settings, RlhfFunctions functions) {
        RewardSettings.chosen(Optional.empty(), functions.rewards().isEmpty() ? settings.reward() : settings.rules());
    }

    private static void inputs(RlhfSettings settings) {
        boolean pairs = !settings.preferences().isEmpty();
        new Checks()
                .require(pairs || !settings.needsPairs(), "preferences", "nothing",
                        "files with ratings, a rater or a reward_model", WITHOUT_RATINGS)
                .require(pairs || settings.needsPairs() || !settings.prompts().isEmpty(), "prompts", "nothing",
                        "the prompts that the model will answer", "Give --prompts FILE.")
                .require(pairs || !settings.demonstrations().isEmpty() || settings.columns().isEmpty(), "columns",
                        settings.columns(), "no value without preferences", "Call the column of the prompts prompt.")
                .require(settings.skip().stream().allMatch(RlhfStages.SFT::equals), "skip", settings.skip(), "sft",
                        "--reward_model replaces the stage reward. hone pipeline --skip leaves out other stages.")
                .require(settings.skip().isEmpty() || settings.demonstrations().isEmpty(), "demonstrations",
                        settings.demonstrations(), "no value with --skip sft", "Only SFT learns them: remove one flag.")
                .require(settings.rewardBase().isEmpty() || settings.trainsRewardModel()
                        || settings.method().filter(RlhfSettings.Method::limitsCosts).isPresent(), "reward_base",
                        settings.rewardBase().map(Path::toString).orElse(""),
                        "no value with reward_model or rater_as_reward", "No reward model is trained: remove one flag.")
                .require(!settings.rewardFromSft() || settings.rewardBase().isEmpty() && settings.trainsRewardModel(),
                        "reward_from_sft", true, "false with reward_base, reward_model or rater_as_reward",
                        "Remove one flag.")
                .done();
    }

    private static void guidelines(RlhfSettings settings) {
        boolean followed = settings.followsGuidelines();
        new Checks().require(!settings.hasTeacher() || settings.teaches(), "teacher",
                settings.teacher().map(Path::toString).orElse(UrlKeys.masked(settings.teacherUrl())),
                "no value without guidelines and SFT", "Give --guidelines, and remove --skip sft and --rater people.")
                .require(!followed || settings.raterAsReward().orElse(true), "rater_as_reward", false,
                        "true with guidelines",
                        "The rater checks each trained answer. Remove the flag.")
                .done();
        if (followed) { new GuidelineReward.Settings(settings.guidelines().orElseThrow(), settings.rater()).chosen(); }
    }

    private static void previous(RlhfSettings settings) {
        settings.previous().ifPresent(run -> new Checks()
                .require(new RatedRun(run).exists(), "previous", run, "the --out of an earlier hone rlhf")
                .require(!run.toAbsolutePath().normalize().equals(settings.out().toAbsolutePath().normalize()), "out",
                        run, "another folder than previous", "Each round has a folder of its own.")
                .done());
    }

    private static void rounds(RlhfSettings settings) {
        Checks checks = new Checks();
        boolean rounds = settings.ratingRounds() > 0;
        String remedy = settings.followsGuidelines()
                ? "With guidelines, no reward model learns from the rater: remove the flag."
                : settings.rater().isEmpty()
                        ? "Add --rater."
                        : "With reward_model or rater_as_reward, no reward model learns from the rater: remove one flag.";
        String unused = "no value without rounds of ratings";
        settings.rounds().ifPresent(count -> checks.require(rounds, "rounds", count, unused, remedy));
        settings.imitateRated().ifPresent(on -> checks.require(rounds || !on, "imitate_rated", on, unused, remedy));
        settings.ratings().ifPresent(
                count -> checks.require(rounds || settings.raterRewards(), "ratings", count, unused, remedy));
        int least = RatingStage.LEAST_ANSWERS * settings.ratingRounds();
        checks.require(settings.ratedAnswers() >= least, "ratings", settings.ratedAnswers(), "at least " + least,
                "Each round trains and tests a reward model. Several hundred ratings are better.")
                .require(
                        !settings.raterAsReward().orElse(false) || settings.followsGuidelines()
                                || !List.of("", Rater.PEOPLE).contains(settings.rater()),
                        "rater_as_reward", true, "false without an automatic rater",
                        "Give a judge or a reward as --rater.")
                .require(
                        !settings.raterRewards()
                                || settings.method().filter(RlhfSettings.Method::limitsCosts).isEmpty(),
                        "rater_as_reward", true, "false with ppo-lag",
                        "Its gate needs a reward model: remove one flag.")
                .done();
    }
}
