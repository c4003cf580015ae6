package dev.hone.eval;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardScores;
import dev.hone.reward.Rewards;
import dev.hone.reward.Score;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.train.data.PromptText;
import dev.hone.train.settings.ComparisonSettings;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.ModelSettings;

/**
 * Generates a model's answers and scores them.
 *
 * @param rewards the checks; empty if only text metrics are selected
 */
record Responder(ModelSettings model, DataSettings data, ComparisonSettings settings, Optional<Rewards> rewards) {
    /**
     * The scored answers of a model.
     *
     * @param metrics of rewards and lengths, under the names of training
     * @param malformed the answers that end inside their reasoning or have a broken tool call
     */
    record Answered(PromptText text, List<Question> questions, List<Answer> answers, Map<String, Double> metrics,
            BitSet malformed) {}

    /** The encoded questions and the stopping criteria. */
    record Asked(PromptText text, List<Question> questions, StoppingCriteria stop) {}

    Asked asked(Path folder, Consumer<String> notes) {
        PromptText.require(data);
        PromptText text = PromptText.questions(folder, data);
        text.warnings().forEach(warning -> notes.accept("warning: " + warning));
        List<Question> questions = text.training().stream()
                .limit(settings.maxSamples() == 0 ? Long.MAX_VALUE : settings.maxSamples())
                .map(Question::of).toList();
        return new Asked(text, questions, text.modelText().stop(List.of()));
    }

    /** The answers of a model with the evaluation's own sampling, and with each further decoding by name. */
    record Decoded(Answered main, Map<String, Answered> further) {}

    /** Opens a model and generates its answers. */
    Decoded answered(Path folder, Map<String, Decoding> decodings, Consumer<String> notes) {
        Asked asked = asked(folder, notes);
        notes.accept(Evaluation.name(folder) + " answers " + asked.questions().size() + " prompts");
        try (Decoder policy = Models.decoder(folder, model.computed(), model.place(), settings.quantisation())) {
            Answered main = answered(policy, asked);
            Map<String, Answered> further = new LinkedHashMap<>();
            decodings.forEach((name, decoding) -> {
                notes.accept("decoding " + name);
                further.put(name, answered(policy, asked, decoding.sampling(settings.seed())));
            });
            return new Decoded(main, further);
        }
    }

    /** Generates answers with a model in memory. */
    Answered answered(Decoder policy, Asked asked) {
        return answered(policy, asked, settings.temperature() == 0
                ? Sampling.GREEDY
                : new Sampling(settings.temperature(), 0, 1, 0, 1, settings.seed()));
    }

    private Answered answered(Decoder policy, Asked asked, Sampling sampling) {
        PromptText text = asked.text();
        List<Question> questions = asked.questions();
        List<Rollout> rollouts = new RolloutEngine(policy, text.words()).generate(
                questions.stream().map(each -> new PromptTokens(each.prompt().index(), each.prompt().ids())).toList(),
                new GenerationConfig(settings.maxCompletionLength(), 1, sampling, asked.stop()));
        ReplyDecoder replies = text.modelText().replies();
        List<RewardInput> inputs = IntStream.range(0, questions.size()).mapToObj(i -> {
            Question question = questions.get(i);
            return RewardInput.of(question.prompt().prompt().prompt(), rollouts.get(i), question.facts(), replies);
        }).toList();
        RewardScores scores = rewards.map(each -> each.score(inputs)).orElse(RewardScores.NONE);
        Map<String, Double> metrics = new LinkedHashMap<>(rewards.isPresent() ? scores.metrics() : Map.of());
        metrics.putAll(Rollout.lengths(rollouts));
        List<Answer> answers = IntStream.range(0, questions.size()).mapToObj(i -> {
            Map<String, Score> each = new LinkedHashMap<>();
            scores.byName().forEach((name, all) -> each.put(name, all.get(i)));
            return new Answer(questions.get(i).text(), inputs.get(i).completion(),
                    rollouts.get(i).stop() == StopReason.LENGTH,
                    rewards.isPresent() ? scores.totals().get(i) : Score.unusable("no check"), each,
                    inputs.get(i).answer());
        }).toList();
        BitSet malformed = new BitSet();
        IntStream.range(0, inputs.size()).filter(i -> inputs.get(i).parts().isMalformed()).forEach(malformed::set);
        return new Answered(text, questions, answers, metrics, malformed);
    }
}
