package dev.hone.cli.page;

import module java.base;
import dev.hone.config.Config;
import dev.hone.hub.Hub;
import dev.hone.pipeline.io.TextGenerator;
import dev.hone.pipeline.io.WeightSettings;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.serve.annotate.AnswerWriter;
import dev.hone.text.data.Passage;

/** A model that writes answers for annotators. */
final class ModelAnswers implements AnswerWriter, AutoCloseable {
    private final String name;
    private final TextGenerator generator;
    private boolean closed;

    private ModelAnswers(String name, TextGenerator generator) {
        this.name = name;
        this.generator = generator;
    }

    /** Opens a model that samples several answers for each prompt, by default at temperature 1. */
    static ModelAnswers open(Config config, Path model, Consumer<String> notes) {
        AnnotateCommand.Settings settings = config.get(AnnotateCommand.Settings.class);
        return new ModelAnswers(Hub.named(model.toString()),
                TextGenerator.open(config.get(ComputeSettings.class).of(model), config.get(WeightSettings.class),
                        settings.chatTemplate(), settings.chatTemplateKwargs(),
                        config.get(TextGenerator.Settings.class).varied(), settings.answers(), List.of(), notes));
    }

    @Override public String model() { return name; }

    @Override public synchronized List<List<Answer>> write(List<Passage.Dialogue> prompts, int round) {
        List<Map<String, Answer>> answers = new ArrayList<>();
        prompts.forEach(_ -> answers.add(new LinkedHashMap<>()));
        if (closed) { return answers.stream().map(each -> List.copyOf(each.values())).toList(); }
        GenerationConfig usual = generator.config();
        GenerationConfig config = usual.withSampling(usual.sampling().withSeed(usual.sampling().seed() + round));
        for (Rollout rollout : generator.generate(prompts, config)) {
            rollout.text().map(String::strip).filter(text -> !text.isEmpty())
                    .ifPresent(text -> answers.get(rollout.prompt()).putIfAbsent(text,
                            new Answer(text, rollout.stop() == StopReason.LENGTH)));
        }
        return answers.stream().map(each -> List.copyOf(each.values())).toList();
    }

    @Override public synchronized void close() {
        closed = true;
        generator.close();
    }
}
