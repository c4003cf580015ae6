package dev.hone.train.online.step;

import module java.base;
import dev.hone.model.head.ActorCritic;
import dev.hone.model.head.Critic;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.train.data.Batch;
import dev.hone.train.loop.StepCallback;
import dev.hone.train.loop.TrainStep;
import dev.hone.train.settings.CriticSettings;

/** Separates the updates of the critics from those of the policy: they can start earlier, and are clipped alone. */
public record CriticUpdates(ActorCritic model, CriticSettings settings) implements StepCallback {
    @Override public List<List<Parameter>> clippedSeparately() {
        return settings.clipCriticSeparately() ? model.critics().stream().map(Critic::parameters).toList() : List.of();
    }

    @Override public TrainStep.Result after(Batch batch, long step, TrainStep.Result result) {
        if (step < settings.criticWarmupSteps()) { batch.gradients().forget(model.policy().parameters()); }
        return result;
    }
}
