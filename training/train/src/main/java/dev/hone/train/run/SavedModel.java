package dev.hone.train.run;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubFolder;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.RewardModel;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.vision.ProcessorConfig;
import dev.hone.rollout.EndTokens;
import dev.hone.rollout.GenerationDefaults;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.EndTokenFiles;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.optim.LearningSettings;
import dev.hone.train.optim.Optimizer;
import dev.hone.train.settings.JobSettings;

/**
 * Saves the result of a run: a model, an adapter, or a model with a merged adapter.
 *
 * @param weights returns the value of each parameter
 */
record SavedModel(JobSettings settings, Function<Parameter, Tensor> weights) {
    /** Uses the optimizer's master weights for trained parameters. */
    static SavedModel of(JobSettings settings, Optimizer optimizer) {
        return new SavedModel(settings,
                parameter -> (parameter.trainable() ? optimizer.weights(parameter) : parameter.value()).here());
    }

    /** Uses the optimizer's average after this number of steps for trained parameters. */
    static SavedModel averaged(JobSettings settings, Optimizer optimizer, long steps) {
        return new SavedModel(settings,
                parameter -> parameter.trainable() ? optimizer.averaged(parameter, steps) : parameter.value().here());
    }

    /** Writes each part of a model with the tokenizer and the chat template that was used in training. */
    void write(Model policy, RunFolder folder, Optional<ChatTemplate> template) {
        policy.parts().forEach(part -> write(policy, part, folder, template));
    }

    /** Writes only the first part, under another name. */
    void writeAs(String name, Model policy, RunFolder folder, Optional<ChatTemplate> template) {
        write(policy, new Model.Part(name, policy.parts().getFirst().model()), folder, template);
    }

    private void write(Model policy, Model.Part part, RunFolder folder, Optional<ChatTemplate> template) {
        write(part, folder, place -> {
            HubFolder.copyCompanions(settings.model().text(), place);
            ProcessorConfig.changedFiles(settings.model().text(), settings.data().imageProcessor())
                    .forEach((name, content) -> RunFiles.replace(place.resolve(name), content));
            template.ifPresent(used -> RunFiles.replace(place.resolve("chat_template.jinja"),
                    used.source().getBytes(StandardCharsets.UTF_8)));
            if (part.model().equals(policy.parts().getFirst().model())) { policy.saveExtraFiles(place, weights); }
        });
    }

    /**
     * Writes a model or its adapter. Merging computes in float32 from the files of the base model, which are
     * quantised as in training.
     *
     * @param extraFiles writes additional files to the folder before it is renamed to its final name
     */
    private void write(Model.Part part, RunFolder folder, Consumer<Path> extraFiles) {
        Model model = part.model();
        Consumer<Path> writer = place -> ModelFolder.save(model, place, format(), weights);
        if (model.adapter().isPresent()) {
            writer = place -> adapter(model, Adapter.of(model).orElseThrow(), place);
            if (settings.adapter().mergeAdapter()) {
                String name = part.name() + RunFolder.ADAPTER;
                folder.put(name, writer);
                Path adapter = folder.root().resolve(name);
                writer = place -> Models.merge(adapter, AdapterFolder.baseFolder(adapter), place, format(),
                        settings.adapter().mergedCodes());
            }
        }
        folder.put(part.name(), writer.andThen(extraFiles).andThen(place -> {
            if (model instanceof Decoder) { nameEnd(place); }
        }));
    }

    /** Writes the trained end token to the configuration files, so that other programs stop at it. */
    private void nameEnd(Path place) {
        if (Tokenizer.file(place).isEmpty()) { return; }
        Tokenizer tokenizer = Tokenizer.load(settings.model().text());
        Map<String, String> special = new TreeMap<>();
        tokenizer.vocabulary().roles().forEach(
                (role, id) -> tokenizer.vocabulary().token(id).ifPresent(token -> special.put(role, token)));
        Optional<ChatTemplate> template = settings.data().chatTemplate().equals("none")
                ? Optional.empty()
                : ChatTemplate.ofModelFolder(place).map(own -> own.withSpecialTokens(special));
        GenerationDefaults none = new GenerationDefaults(Sampling.GREEDY, Set.of(), Optional.empty());
        // The last end token is the one that the template writes after a reply.
        EndTokens.of(none, tokenizer, template).stream().reduce((first, last) -> last)
                .ifPresent(end -> EndTokenFiles.name(place, end));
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

    private void adapter(Model model, Adapter adapter, Path place) {
        adapter.save(place, settings.run().saveDtype().dtype(), weights);
        if (model instanceof RewardModel) {
            // Pooling, normalizer and label names are missing from the configuration of the base model.
            HubFolder.write(place.resolve("config.json"), model.savedConfig());
        }
    }

    private ModelFolder.Format format() {
        return new ModelFolder.Format(settings.run().saveDtype().dtype(), (long) (settings.run().maxShardSize() * 1e9));
    }
}
