package dev.hone.eval;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.config.io.Notice;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardScores;
import dev.hone.reward.Rewards;
import dev.hone.reward.Score;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Request;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.text.template.ReplyFormat;
import dev.hone.text.template.ReplyParts;
import dev.hone.train.data.PromptText;
import dev.hone.train.settings.ComparisonSettings;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.verdict.ReplyWriter;

/**
 * Generates a model's answers and scores them.
 *
  * @param rewards the checks; empty if only text metrics are selected
 * @param inputs receives the source of each answer
 */
record Responder(ModelSettings model, DataSettings data, ComparisonSettings settings, Optional<Rewards> rewards,
        EvaluationSettings evaluation, Map<Answer, RewardInput> inputs) {
    /**
     * The scored answers of a model.
     *
     * @param metrics of rewards and lengths, under the names of training
     * @param malformed the answers that end inside their reasoning or have a broken tool call
     * @param markedTexts the completions with the special tokens that mark reasoning and calls
     */
    record Answered(PromptText text, List<Question> questions, List<Answer> answers, Map<String, Double> metrics,
            BitSet malformed, List<String> markedTexts) {
        List<String> places(IntPredicate which) {
            return IntStream.range(0, questions.size()).filter(which).mapToObj(i -> questions.get(i).place()).toList();
        }

        /** The answers that are not whole. */
        List<Finding> findings(int limit) {
            return Stream.of(
                    Finding.of("answers truncated at " + limit + " tokens (max_completion_length)",
                            places(i -> answers.get(i).cut())),
                    Finding.of(
                            "answers that end inside their reasoning or have a malformed tool call, and count as empty",
                            places(malformed::get)))
                    .flatMap(List::stream).toList();
        }

        /** The questions that a comparison with these answers leaves out. */
        List<Finding> unpaired(List<Optional<Answer>> others) {
            return Stream
                    .of(Finding.of("questions that the earlier evaluation does not have",
                            places(i -> others.get(i).isEmpty())),
                            Finding.of("questions for which only the other model's answer has a score",
                                    places(i -> !answers.get(i).total().usable()
                                            && others.get(i).filter(other -> other.total().usable()).isPresent())))
                    .flatMap(List::stream).toList();
        }
    }

    /** The encoded questions and the stopping criteria. */
    record Asked(PromptText text, List<Question> questions, StoppingCriteria stop) {}

    Asked asked(Path folder, Consumer<String> notes) {
        PromptText.require(data);
        String system = ReplyWriter
                .savedSystemPrompt(Stream.concat(Stream.of(model.model()), settings.before().stream()));
        return asked(PromptText.questions(folder, ReplyWriter.withSystemPrompt(data, folder, system)), notes);
    }

    private Asked asked(PromptText text, Consumer<String> notes) {
        text.warnings().forEach(warning -> Notice.warning("data", warning).sendTo(notes));
        List<Question> questions = text.training().stream()
                .limit(settings.maxSamples() == 0 ? Long.MAX_VALUE : settings.maxSamples())
                .map(Question::of).toList();
        return new Asked(text, questions, text.modelText().stop(List.of()));
    }

    /** The answers of a model with the evaluation's own sampling, and with each further decoding by name. */
    record Decoded(Answered main, Map<String, Answered> further) {}

    /** Opens a model and generates its answers. */
    Decoded answered(Path folder, Map<String, Decoding> decodings, Consumer<String> notes) {
        if (!TextClassifier.classes(folder).isEmpty()) {
            new Checks().require(decodings.isEmpty(), "decodings", decodings.keySet(), "nothing, for a classifier")
                    .done();
            return new Decoded(classified(folder, notes), Map.of());
        }
        Asked asked = asked(folder, notes);
        notes.accept(Evaluation.name(folder) + " answers " + asked.questions().size() + " prompts");
        try (Decoder policy = Models.decoder(folder, model.computed(folder), model.place(), settings.quantisation())) {
            Answered main = answered(policy, asked);
            Map<String, Answered> further = new LinkedHashMap<>();
            decodings.forEach((name, decoding) -> {
                notes.accept("decoding " + name);
                further.put(name, answered(policy, asked, decoding.sampling(settings.seed())));
            });
            return new Decoded(main, further);
        }
    }

    /** The answer of a classifier is its most probable class, or its labels. */
    private Answered classified(Path folder, Consumer<String> notes) {
        try (TextClassifier classifier = new TextClassifier(folder, model.dtype(), model.place())) {
            Asked asked = asked(ClassQuestions.read(data, classifier, evaluation.groupBy()), notes);
            List<Question> questions = asked.questions();
            notes.accept(Evaluation.name(folder) + " classifies " + questions.size() + " texts");
            ClassQuestions.Answers answers = ClassQuestions.answer(questions, classifier);
            List<String> names = answers.texts();
            List<RewardInput> inputs = IntStream.range(0, names.size())
                    .mapToObj(i -> RewardInput.text(questions.get(i).text(), names.get(i), questions.get(i).facts()))
                    .toList();
            return scored(asked, inputs, answers.figures(), names);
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
        ReplyDecoder replies = text.modelText().replies();
        GenerationConfig config = new GenerationConfig(settings.maxCompletionLength(), 1, sampling, asked.stop());
        List<Rollout> rollouts = ReplyWriter.of(policy, text.modelText(), evaluation.schema(), () -> {}).write(questions
                .stream()
                .map(question -> new Request(question.prompt().ids(), config, DrawKey.of(question.prompt().index())))
                .toList());
        List<RewardInput> inputs = IntStream.range(0, questions.size()).mapToObj(i -> {
            Question question = questions.get(i);
            return RewardInput.of(question.prompt().prompt().prompt(), rollouts.get(i), question.facts(), replies);
        }).toList();
        return scored(asked, inputs, Rollout.lengths(rollouts),
                rollouts.stream().map(rollout -> markedText(rollout, replies)).toList());
    }

    private Answered scored(Asked asked, List<RewardInput> inputs, Map<String, Double> figures,
            List<String> markedTexts) {
        List<Question> questions = asked.questions();
        RewardScores scores = rewards.map(each -> each.score(inputs)).orElse(RewardScores.NONE);
        Map<String, Double> metrics = new LinkedHashMap<>(rewards.isPresent() ? scores.metrics() : Map.of());
        metrics.putAll(figures);
        List<Answer> answers = IntStream.range(0, questions.size())
                .mapToObj(i -> answer(questions.get(i), inputs.get(i), scores, i)).toList();
        BitSet malformed = new BitSet();
        IntStream.range(0, inputs.size()).filter(i -> inputs.get(i).parts().isMalformed()).forEach(malformed::set);
        return new Answered(asked.text(), questions, answers, metrics, malformed, markedTexts);
    }

    private static String markedText(Rollout rollout, ReplyDecoder replies) {
        int[] ids = rollout.completionIds();
        return switch (rollout.stop()) {
            case STOP_STRING -> rollout.text().orElseThrow();
            case END_TOKEN -> replies.text(Arrays.copyOf(ids, Math.max(0, ids.length - 1)));
            default -> replies.text(ids);
        };
    }

    private Answer answer(Question question, RewardInput input, RewardScores scores, int index) {
        Map<String, Score> named = new LinkedHashMap<>();
        scores.byName().forEach((name, all) -> named.put(name, all.get(index)));
        Answer answer = new Answer(question.text(), input.completion(), input.stop() == StopReason.LENGTH,
                rewards.isPresent() ? scores.totals().get(index) : Score.unusable("no check"), named, input.answer());
        inputs.put(answer, input);
        return answer;
    }

    /**
     * Scores the answers of an earlier evaluation again, because the checks or the expected answers may have changed. An
     * answer that equals the new one gets the same scores.
     */
    List<Optional<Answer>> rescored(List<StoredAnswer> stored, Answered now) {
        List<Question> questions = now.questions();
        List<Optional<StoredAnswer>> paired = StoredAnswer.pair(questions.stream().map(Question::key).toList(),
                questions.stream().map(Question::expected).toList(), true, stored);
        List<Optional<Answer>> answers = new ArrayList<>();
        List<Integer> changed = new ArrayList<>();
        List<RewardInput> inputs = new ArrayList<>();
        for (int i = 0; i < questions.size(); i++) {
            Answer current = now.answers().get(i);
            answers.add(paired.get(i).map(_ -> current));
            Answer earlier = paired.get(i).map(StoredAnswer::answer).orElse(current);
            if (!earlier.text().equals(current.text()) || !earlier.finalAnswer().equals(current.finalAnswer())
                    || earlier.cut() != current.cut()) {
                changed.add(i);
                inputs.add(input(questions.get(i), paired.get(i).orElseThrow(), now.text()));
            }
        }
        RewardScores scores = rewards.filter(_ -> !inputs.isEmpty()).map(each -> each.score(inputs))
                .orElse(RewardScores.NONE);
        for (int k = 0; k < changed.size(); k++) {
            answers.set(changed.get(k), Optional.of(answer(questions.get(changed.get(k)), inputs.get(k), scores, k)));
        }
        return answers;
    }

    /** The tokens are those of this model's tokenizer. Their log-probs are unknown, so they are NaN. */
    private static RewardInput input(Question question, StoredAnswer stored, PromptText text) {
        Answer answer = stored.answer();
        IntStream end = answer.cut() ? IntStream.empty() : IntStream.of(text.tokenizer().vocabulary().eos().orElse(0));
        int[] ids = IntStream.concat(IntStream.of(text.tokenizer().encode(stored.markedText())), end).toArray();
        float[] unknown = new float[ids.length];
        Arrays.fill(unknown, Float.NaN);
        Rollout rollout = new Rollout(question.prompt().index(), 0, question.prompt().ids(), ids, unknown, unknown,
                List.of(),
                answer.cut() ? StopReason.LENGTH : StopReason.END_TOKEN, Optional.of(answer.text()));
        RewardInput input = RewardInput.of(question.prompt().prompt().prompt(), rollout, question.facts(),
                text.modelText().replies());
        if (input.answer().equals(answer.finalAnswer())) { return input; }
        // The earlier model had another format of replies.
        return new RewardInput(input.messages(), input.prompt(), input.completion(), ids, unknown, input.stop(),
                input.facts(), 0, "",
                new ReplyParts("", answer.finalAnswer(), ReplyFormat.DEFAULT.read(answer.text()).calls(),
                        Optional.empty()));
    }
}
