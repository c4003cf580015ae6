package dev.hone.train.loop;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.train.settings.ComparisonSettings;
import dev.hone.train.settings.JobSettings;

/**
 * Creates the evaluator for the setting {@code eval_questions}. {@link ServiceLoader} finds the implementation in the
 * module {@code eval}.
 */
public interface QuestionEvaluators {
    /**
     * Called before the model is opened.
     *
     * @param settings of the run, with local paths
     * @param messages receives warnings about the questions
     * @throws dev.hone.config.ConfigException if the settings of the questions are invalid
     */
    Evaluator create(JobSettings settings, Consumer<String> messages);

    /** Returns the evaluator if the settings name questions. */
    static Optional<Evaluator> find(JobSettings settings, Consumer<String> messages) {
        List<String> questions = settings.find(ComparisonSettings.Questions.class)
                .map(ComparisonSettings.Questions::evalQuestions)
                .orElse(List.of());
        if (questions.isEmpty()) { return Optional.empty(); }
        Optional<QuestionEvaluators> found = ServiceLoader.load(QuestionEvaluators.class).findFirst();
        new Checks().require(found.isPresent(), "eval_questions", questions, "no value without the module hone-eval",
                "Add the dependency dev.hone:hone-eval.").done();
        return found.map(each -> each.create(settings, messages));
    }
}
