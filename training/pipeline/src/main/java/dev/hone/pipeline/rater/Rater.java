package dev.hone.pipeline.rater;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.config.UrlKeys;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.rollout.StopReason;
import dev.hone.text.Message;
import dev.hone.text.data.Sample;
import dev.hone.train.run.TrainingJob;

/** Rates the answers to a prompt against each other: people, a judge, other rewards, or a function of a program. */
public sealed interface Rater permits PeopleRater, RewardRater, GuidelineJudge {
    String PEOPLE = "people";
    /** Stands in a pipeline's file for the function of a program. */
    String PROGRAM = "program";

    /**
     * The answers to one prompt.
     *
     * @param models the author of each answer
     */
    record Group(Sample row, List<String> models, List<RewardInput> answers) {
        public AnswerSet set() {
            return AnswerSet.of(row, IntStream.range(0, answers.size()).mapToObj(i -> {
                RewardInput answer = answers.get(i);
                // A plain answer keeps its first blank, which a model without a chat template needs.
                boolean verbatim = answer.parts().isMalformed()
                        || answer.completion().strip().equals(answer.answer().strip());
                return new AnswerSet.Answer(models.get(i),
                        verbatim ? Message.assistant(answer.completion()) : answer.parts().toMessage(0),
                        answer.stop() == StopReason.LENGTH);
            }).toList());
        }
    }

    /** @param setting {@link #PEOPLE}, {@link #PROGRAM}, the URL of a judge, or rewards */
    static Rater of(String setting, Optional<RewardFunction> function) {
        if (setting.equals(PEOPLE)) { return new PeopleRater(); }
        boolean ofProgram = setting.equals(PROGRAM);
        new Checks().require(!ofProgram || function.isPresent(), "rater", PROGRAM, "people, a judge or a reward",
                "A Java program has written this pipeline. Continue it with that program and its rater.").done();
        return new RewardRater(UrlKeys.masked(setting), rewards(setting),
                function.filter(_ -> ofProgram).map(each -> NamedReward.of(PROGRAM, each)).stream().toList());
    }

    /** @throws ConfigException with the mistakes in the setting {@code rater} */
    static void require(String setting) { rewards(setting); }

    /** The rewards that the setting {@code rater} selects. */
    static List<RewardRules.Chosen> rewards(String setting) {
        return List.of("", PEOPLE, PROGRAM).contains(setting)
                ? List.of()
                : RewardRules.parse(List.of(Judges.spelled(setting)));
    }

    /** The rater in a sentence, such as "people". */
    String name();

    default boolean isPeople() { return this instanceof PeopleRater; }

    /**
     * Ranks the answers of each group. Equal answers tie without a request. Ratings are stored at once, and found again
     * by their texts.
     *
     * @param folder for the ratings
     * @return empty if the stage was stopped, or if people have not finished
     * @throws FatalRewardException if the rater fails
     */
    Optional<List<Ranking>> rate(List<Group> groups, Path folder, TrainingJob.RunContext context);
}
