package dev.hone.train.run;

import module java.base;
import dev.hone.model.backbone.Backbone;
import dev.hone.model.backbone.Model;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.tensor.CLibrary;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.loop.FrozenModels;
import dev.hone.train.optim.Shards;
import dev.hone.train.settings.ForecastSettings.Sharding;
import dev.hone.train.settings.ModelRole;

/** Opens the models of a run. With ZeRO-3, each rank reads and keeps only its part of the matrices. */
final class RunModels {
    private final Sharding sharding;
    private final Collective ranks;
    private final ModelPlacement placement;
    /** Matrices of open models that were not yet read from their files. */
    private final List<Tensor> unread = new ArrayList<>();

    RunModels(Sharding sharding, Collective ranks, ModelPlacement placement) {
        this.sharding = sharding;
        this.ranks = ranks;
        this.placement = placement;
        returnBlocks();
    }

    ModelPlacement placement() { return placement; }

    <T> T open(Supplier<T> open) { return open(open, unread); }

    /** Opens a model that is closed after its weights were read. */
    <T> T passing(Supplier<T> open) { return open(open, new ArrayList<>()); }

    private <T> T open(Supplier<T> open, List<Tensor> left) {
        return sharding == Sharding.ZERO3 && ranks.size() > 1 ? CheckpointSource.leaving(left, open) : open.get();
    }

    /**
     * Returns freed memory to the operating system, because sharded matrices of a few megabytes are allocated and freed
     * for every layer.
     */
    private void returnBlocks() {
        if (sharding != Sharding.NONE && ranks.size() > 1) { CLibrary.returnLargeBlocks(1 << 20); }
    }

    /** Assigns each parameter of the trained model to the rank that updates it. */
    Shards deal(Model policy) {
        if (sharding == Sharding.NONE) { return Shards.whole(ranks); }
        Set<Parameter> policyParameters = Collections.newSetFromMap(new IdentityHashMap<>());
        policyParameters.addAll(policy.parts().getFirst().model().parameters());
        return Shards.of(ranks, placement.peers(),
                parameter -> placement.at(policyParameters.contains(parameter) ? ModelRole.POLICY : ModelRole.CRITIC),
                policy.parameters());
    }

    void spread(Shards shards, Model policy) {
        spread(shards, policy.parameters(), policy.parts().stream().map(part -> part.model().backbone()).toList(),
                rank -> true);
    }

    void spread(Shards shards, FrozenModels models) {
        spread(shards, List.of(), models.backbones(), rank -> !placement.isApart()
                || rank % placement.neighbours().size() == placement.at(models.role()));
    }

    private void spread(Shards shards, List<Parameter> parameters, List<Backbone> backbones, IntPredicate among) {
        returnBlocks(); // opening a quantised model changes this limit
        if (sharding == Sharding.ZERO3) { shards.spread(parameters, backbones, among); }
        shards.keep(unread);
    }
}
