package dev.hone.eval;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.train.loop.Evaluator;
import dev.hone.train.settings.ComparisonSettings;
import dev.hone.train.settings.JobSettings;

/** Evaluates the questions of {@code eval_questions} during training, with the run's chat template. */
public final class TrainingQuestions {
    /** Settings of an evaluation, and their names in a training. */
    private static final Map<String, String> NAMES = Map.of("data", "eval_questions", "reward", "eval_reward",
            "metrics", "eval_metrics", "max_completion_length", "eval_max_completion_length", "judge", "eval_judge",
            "judge_url", "eval_judge_url", "judge_name", "eval_judge_name", "judge_token_env", "eval_judge_token_env");

    /** The evaluator of a run, if its settings name questions. */
    public static Optional<Evaluator> find(JobSettings settings, Consumer<String> messages) {
        return settings.find(ComparisonSettings.Questions.class).filter(each -> !each.evalQuestions().isEmpty())
                .map(_ -> new TrainingQuestions().create(settings, messages));
    }

    /**
     * Call it before the model is opened.
     *
     * @param messages receives warnings about the questions
     * @throws ConfigException if the settings of the questions are invalid
     */
    public Evaluator create(JobSettings settings, Consumer<String> messages) {
        ComparisonSettings.Questions questions = settings.own(ComparisonSettings.Questions.class);
        boolean judged = questions.evalJudge().isPresent() || !questions.evalJudgeUrl().isEmpty();
        boolean plain = !judged && questions.evalReward().isEmpty() && questions.evalMetrics().isEmpty();
        Map<String, Object> all = new LinkedHashMap<>(Map.of("model", settings.model().model().toString(), "out",
                settings.run().out().toString(), "data", questions.evalQuestions(), "reward",
                plain ? List.of("exact_match") : questions.evalReward(), "metrics", questions.evalMetrics(),
                "max_completion_length", questions.evalMaxCompletionLength(), "train_data", settings.data().inputs()));
        all.putAll(Map.of("chat_template", settings.data().chatTemplate(), "chat_template_kwargs",
                settings.data().chatTemplateKwargs(), "system_prompt", settings.data().systemPrompt(),
                "max_length", settings.data().window(settings.text())));
        if (judged) {
            questions.evalJudge().ifPresent(folder -> all.put("judge", folder.toString()));
            all.putAll(Map.of("before", settings.model().model().toString(), "judge_url", questions.evalJudgeUrl(),
                    "judge_name", questions.evalJudgeName(), "judge_token_env", questions.evalJudgeTokenEnv()));
        }
        all.values().removeIf(List.of()::equals);
        try {
            return new Evaluate(all, List.of()).evaluator(messages);
        } catch (ConfigException wrong) {
            throw new ConfigException(wrong.problems().stream()
                    .map(each -> new Problem(NAMES.getOrDefault(each.key(), each.key()), each.found(),
                            each.expected(), each.where(), each.advice()))
                    .toList());
        }
    }
}
