package dev.hone.train.run;

import module java.base;
import dev.hone.config.io.Log;
import dev.hone.config.io.Notice;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Model;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.ModelProbe;
import dev.hone.model.hub.Models;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.optim.LearningSettings;
import dev.hone.train.optim.Optimizer;
import dev.hone.train.settings.JobSettings;

/**
 * Saves the result of a run: a model, an adapter, or a model with a merged adapter.
 *
 * @param weights returns the value of each parameter
 * @param inMemory whether the model in memory has these weights, so that its outputs can be stored with them
 */
record SavedModel(JobSettings settings, ModelFiles files, Function<Parameter, Tensor> weights, boolean inMemory) {
    /** Uses the optimizer's master weights for trained parameters. */
    static SavedModel of(JobSettings settings, ModelFiles files, Optimizer optimizer) {
        return new SavedModel(settings, files,
                parameter -> (parameter.trainable() ? optimizer.weights(parameter) : parameter.value()).here(), true);
    }

    /** Uses the optimizer's average after this number of steps for trained parameters. */
    static SavedModel averaged(JobSettings settings, ModelFiles files, Optimizer optimizer, long steps) {
        return new SavedModel(settings, files,
                parameter -> parameter.trainable() ? optimizer.averaged(parameter, steps) : parameter.value().here(),
                false);
    }

    /** Writes each part of a model. */
    void write(Model policy, RunFolder folder) { policy.parts().forEach(part -> write(policy, part, folder)); }

    /** Writes only the first part, under another name. */
    void writeAs(String name, Model policy, RunFolder folder) {
        write(policy, new Model.Part(name, policy.parts().getFirst().model()), folder);
    }

    /**
     * Writes a model or its adapter. Merging computes in float32 from the files of the base model, which are
     * quantised as in training.
     */
    private void write(Model policy, Model.Part part, RunFolder folder) {
        Model model = part.model();
        Optional<Adapter> adapter = Adapter.of(model);
        boolean merges = adapter.isPresent() && settings.adapter().mergeAdapter();
        String name = part.name() + (merges ? RunFolder.ADAPTER : "");
        folder.put(name, place -> {
            if (adapter.isPresent()) {
                adapter.get().save(place, format().dtype(), weights);
            } else {
                ModelFolder.save(model, place, format(), weights);
            }
            files.write(model, place);
            if (!model.equals(policy.parts().getFirst().model())) { return; }
            policy.saveExtraFiles(place, weights);
            if (inMemory) { probe(model).ifPresent(probe -> probe.write(place)); }
        });
        if (!merges) { return; }
        Path saved = folder.root().resolve(name);
        folder.put(part.name(),
                place -> Models.merge(saved, model.backbone().config().folder().orElseThrow(), place, format()));
    }

    /** Whether the saved model is whole, and differs from the one in memory at most by the rounding of float32. */
    boolean isLossless(Model model) {
        boolean exact = format().dtype() == DType.FLOAT32 || format().dtype() == model.dtype();
        return exact && model.quantised().isEmpty()
                && (model.adapter().isEmpty() || settings.adapter().mergeAdapter() && model.dtype() == DType.FLOAT32);
    }

    /** A failure, such as too little memory, must not prevent the model from being saved. */
    private Optional<ModelProbe> probe(Model model) {
        try {
            return Optional.of(ModelProbe.measure(model, files.tokenizer()).roundedTo(format().dtype()));
        } catch (RuntimeException e) {
            Log.notice(Notice.warning("not_saved",
                    "the model is saved without the outputs that hone doctor --model compares: "
                            + e.getMessage()));
            return Optional.empty();
        }
    }

    /** Returns the size of a model in bytes before it is saved. */
    static long bytes(JobSettings settings, Model policy) {
        boolean averages = settings.learning().weightAveraging() != LearningSettings.Averaging.NONE;
        Stream<Model.Part> parts = Stream.concat(policy.parts().stream(),
                policy.parts().stream().limit(averages ? 1 : 0));
        return parts.map(Model.Part::model).mapToLong(model -> {
            boolean alone = model.adapter().isPresent() && !settings.adapter().mergeAdapter();
            long dense = Adapter.of(model).filter(adapter -> alone).map(Adapter::parameters)
                    .orElseGet(model::parameters).stream().mapToLong(parameter -> parameter.value().count()).sum();
            long quantised = alone
                    ? 0
                    : model.quantised().stream().flatMap(weight -> weight.parts().stream())
                            .mapToLong(part -> LongStream.of(part.storedShape()).reduce(1, Math::multiplyExact)).sum();
            return (dense + quantised) * settings.run().saveDtype().dtype().bytes();
        }).sum();
    }

    private ModelFolder.Format format() {
        return new ModelFolder.Format(settings.run().saveDtype().dtype(), (long) (settings.run().maxShardSize() * 1e9));
    }
}
