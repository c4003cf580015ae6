package dev.hone.pipeline.rlhf;

import module java.base;

import dev.hone.objective.registry.Objectives;
import dev.hone.pipeline.compare.CompareStage;
import dev.hone.pipeline.rater.Rater;
import dev.hone.pipeline.rater.RatingStage;
import dev.hone.pipeline.stage.EvaluationStage;
import dev.hone.pipeline.stage.Gate;
import dev.hone.pipeline.stage.Stage;
import dev.hone.pipeline.stage.TrainingStage;
import dev.hone.pipeline.teach.TeachStage;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardFunction;

/** The rater and the rewards of a Java program. In the settings, {@link Rater#PROGRAM} stands for them. */
public record RlhfFunctions(Optional<RewardFunction> rater, List<NamedReward> rewards) {
    static final RlhfFunctions NONE = new RlhfFunctions(Optional.empty(), List.of());

    /** The commands that the pipeline of a program can have. */
    List<Stage> kinds(RlhfSettings settings) {
        List<NamedReward> ofPolicy = new ArrayList<>(rewards);
        rater.filter(_ -> settings.raterRewards() && settings.rater().equals(Rater.PROGRAM))
                .ifPresent(function -> ofPolicy.addFirst(NamedReward.of("rater", function)));
        List<Stage> kinds = new ArrayList<>(
                List.of(new Gate(), new EvaluationStage(), new RatingStage(rater), new TeachStage(),
                        new CompareStage(rater, rewards)));
        Objectives.commands()
                .forEach(method -> kinds
                        .add(new TrainingStage(method, method.kind().isOnline() ? ofPolicy : List.of())));
        ServiceLoader.load(Stage.class).forEach(kinds::add); // for stages that the user adds to the file
        return kinds;
    }
}
