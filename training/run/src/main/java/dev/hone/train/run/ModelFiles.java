package dev.hone.train.run;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.HubFolder;
import dev.hone.model.TrainingRecord;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.RewardModel;
import dev.hone.model.vision.ProcessorConfig;
import dev.hone.rollout.EndTokens;
import dev.hone.rollout.GenerationDefaults;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.EndTokenFiles;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.loop.Recipe;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.task.AnswerSchema;

/**
 * Writes the files that describe a run's model: tokenizer, chat template, end tokens, image processor and
 * {@link TrainingRecord}. Checkpoints, adapters and whole models all get them from here.
 */
final class ModelFiles {
    private final JobSettings settings;
    private final Recipe.Reading reading;
    private final Path text;
    /** The settings for the {@link TrainingRecord}. */
    private final Map<String, Object> recorded;
    /** Of the base of each part with an adapter, at the start of the run. */
    private final Map<Model, String> fingerprints = new IdentityHashMap<>();

    ModelFiles(JobSettings settings, Recipe<?> recipe, Model policy) {
        this.settings = settings;
        this.reading = recipe.reading();
        this.text = settings.text();
        this.recorded = new HashMap<>(settings.adapterRecord());
        recorded.putAll(recipe.recorded());
        settings.run().answerSchema().ifPresent(file -> recorded.put(AnswerSchema.KEY, AnswerSchema.read(file)));
        for (Model.Part part : policy.parts()) {
            Model model = part.model();
            if (model.adapter().isEmpty()) { continue; }
            model.backbone().config().folder()
                    .ifPresent(base -> fingerprints.put(model, TrainingRecord.fingerprint(base)));
        }
    }

    Tokenizer tokenizer() { return reading.tokenizer(); }

    /** Completes a folder that has the configuration of a model or of its adapter. */
    void write(Model model, Path folder) {
        if (model.adapter().isPresent() && model instanceof RewardModel) {
            // Pooling, normalizer and label names are missing from the configuration of the base model.
            HubFolder.write(folder.resolve("config.json"), model.savedConfig());
        }
        Optional<Path> base = model.adapter().flatMap(_ -> model.backbone().config().folder());
        if (base.isPresent()) { // an adapter of PEFT may have a tokenizer without these files
            HubFolder.copy(base.get(), folder, "generation_config.json");
            HubFolder.processorFiles().forEach(name -> HubFolder.copy(base.get(), folder, name));
        }
        HubFolder.copyCompanions(text, folder);
        ProcessorConfig.changedFiles(folder, settings.data().imageProcessor())
                .forEach((name, content) -> AtomicFiles.replace(folder.resolve(name), content));
        reading.template().ifPresent(template -> template.withDefaults(settings.data().systemPrompt()).save(folder));
        if (settings.data().chatTemplate().equals("none") && !reading.wholeTexts()) { ChatTemplate.remove(folder); }
        if (model instanceof Decoder) {
            if (model.adapter().isPresent()) {
                EndTokenFiles.inherit(folder, model.backbone().config().tokenIds("eos_token_id"));
            }
            nameEnd(folder);
        }
        TrainingRecord.of(recorded, Optional.ofNullable(fingerprints.get(model))).write(folder);
    }

    /** Writes the trained end token to the configuration files, so that other programs stop at it. */
    private void nameEnd(Path folder) {
        if (Tokenizer.file(folder).isEmpty()) { return; }
        GenerationDefaults none = new GenerationDefaults(Sampling.GREEDY, Set.of(), Optional.empty());
        // The last end token is the one that the template writes after a reply.
        EndTokens.of(none, reading.tokenizer(), reading.template()).stream().reduce((first, last) -> last)
                .ifPresent(end -> EndTokenFiles.name(folder, end));
    }
}
