package dev.hone.cli.page;

import module java.base;
import dev.hone.cli.TextGenerator;
import dev.hone.cli.WeightSettings;
import dev.hone.config.ConfigReader;
import dev.hone.hub.Hub;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.serve.annotate.AnswerWriter;
import dev.hone.text.Message;
import dev.hone.text.data.Passage;
import dev.hone.train.settings.ModelSettings;

/** A model that writes answers for annotators. */
final class ModelAnswers implements AnswerWriter, AutoCloseable {
    private final String name;
    private final TextGenerator generator;
    private boolean closed;

    private ModelAnswers(String name, TextGenerator generator) {
        this.name = name;
        this.generator = generator;
    }

    /** Opens a model that samples so many answers for each prompt, by default at temperature 1. */
    static ModelAnswers open(Path model, WeightSettings weights, TextGenerator.Settings sampling, int answers,
            Consumer<String> notes) {
        TextGenerator.Settings varied = new TextGenerator.Settings(sampling.maxNewTokens(), sampling.minNewTokens(),
                sampling.temperature().or(() -> Optional.of(1.0)), sampling.topK(), sampling.topP(), sampling.minP(),
                sampling.repetitionPenalty(), sampling.ilqlBeta(), sampling.stop(), sampling.properties(),
                sampling.seed());
        ModelSettings files = ConfigReader.record(ModelSettings.class, Map.of("model", model.toString()));
        return new ModelAnswers(Hub.named(model.toString()),
                TextGenerator.open(files, weights, "", varied, answers, List.of(), notes));
    }

    @Override public String model() { return name; }

    @Override public synchronized List<List<String>> write(List<List<Message>> prompts, int round) {
        List<Set<String>> answers = new ArrayList<>();
        prompts.forEach(_ -> answers.add(new LinkedHashSet<>()));
        if (closed) { return answers.stream().map(List::copyOf).toList(); }
        GenerationConfig usual = generator.config();
        GenerationConfig config = new GenerationConfig(usual.maxNewTokens(), usual.samplesPerPrompt(),
                usual.sampling().withSeed(usual.sampling().seed() + round), usual.stop()).with(usual.support());
        List<PromptTokens> tokens = PromptTokens.of(prompts.stream()
                .map(prompt -> generator.prompts().encode(new Passage.Dialogue(prompt))).toList());
        for (Rollout rollout : generator.engine().generate(tokens, config)) {
            rollout.text().map(String::strip).filter(text -> !text.isEmpty())
                    .ifPresent(answers.get(rollout.prompt())::add);
        }
        return answers.stream().map(List::copyOf).toList();
    }

    @Override public synchronized void close() {
        closed = true;
        generator.close();
    }
}
