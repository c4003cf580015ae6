package dev.hone.train.online.step;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.objective.advantage.ValueBins;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.data.Microbatches;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.head.ActorCritic;
import dev.hone.model.hub.Models;
import dev.hone.objective.policy.Reinforce;
import dev.hone.objective.registry.Objectives;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.train.data.Batch;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.loop.SequenceStep;
import dev.hone.train.loop.TrainStep;
import dev.hone.train.online.experience.RolloutReader;
import dev.hone.train.plan.Corrections;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A sampler, or a reference, that sees another distribution than the trainer is told before anything is learned. */
@Tag("slow")
class LogProbCheckTest {
    private static final int[] ANSWER = {8, 9, 10};

    /** @param shift what a broken sampler adds to each log-prob */
    private static TrainStep.Result first(float shift, Map<String, Double> told) {
        try (ActorCritic model = new ActorCritic(Models.decoder(RecipeRuns.POLICY, DType.FLOAT32, Device.CPU),
                List.of())) {
            Example row = Example.of(new int[]{5, 6, 7}, List.of(ANSWER));
            float[] sampled = new RolloutReader(model, 1, ValueBins.NONE, new Microbatches(1000, Collective.ALONE),
                    ModelPlacement.everywhere(Collective.ALONE)).reading(List.of(row)).get()
                    .getFirst()
                    .column(Column.BEHAVIOUR)
                    .clone();
            for (int t = 0; t < sampled.length; t++) { sampled[t] += shift; }
            Example judged = row.with(Column.SAMPLED, sampled).with(Column.ADVANTAGE, new float[]{1, 1, 1})
                    .with(Column.WEIGHT, new float[]{1, 1, 1});
            RolloutInputBuilder builder = new RolloutInputBuilder(
                    model, ForwardOptions.PLAIN, new RolloutInputBuilder.Reading(1, 8, false, ValueBins.NONE,
                            Optional.empty(), ImportanceWeights.of(Corrections.NONE)),
                    ModelPlacement.everywhere(Collective.ALONE));
            Reinforce objective = (Reinforce) Objectives.find("reinforce").orElseThrow().make();
            Batch batch = new Batch(List.of(List.of(judged)), 0, List.of("one"), told);
            try {
                return new LogProbCheck(DType.FLOAT32, true, Device.CPU).after(batch, 0,
                        new SequenceStep<>(builder, objective).train(batch, 1, 0));
            } finally {
                model.parameters().forEach(dev.hone.tensor.autograd.Parameter::clearGradient);
            }
        }
    }

    @Test
    void anHonestSamplerPasses() { assertThat(first(0, Map.of(KlLimit.DISTANCE, 1e-5)).loss()).isFinite(); }

    @Test
    void aBrokenSamplerIsRefused() {
        assertThatThrownBy(() -> first(0.01f, Map.of())).isInstanceOf(ModelException.class)
                .hasMessageContaining("the sampler's log-probs differ from the trainer's by 0.0100 nats per token");
        assertThatThrownBy(() -> first(Float.NaN, Map.of())).isInstanceOf(ModelException.class);
    }

    @Test
    void aPolicyThatIsFarFromItselfIsRefused() {
        assertThatThrownBy(() -> first(0, Map.of(KlLimit.DISTANCE, 0.5, "completions/mean_length", 10.0)))
                .isInstanceOf(ModelException.class).hasMessageContaining("reference model by 0.0500 nats per token");
        assertThatThrownBy(() -> first(0, Map.of("val/ratio", Double.NaN, KlLimit.DISTANCE, Double.NaN)))
                .isInstanceOf(ModelException.class);
    }
}
