package dev.hone.eval;

import module java.base;
import dev.hone.eval.judge.JudgeSettings;
import dev.hone.model.hub.Models;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardFunction;
import dev.hone.train.loop.Evaluator;
import dev.hone.train.settings.ComparisonSettings;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.RewardSettings;
import dev.hone.train.task.DataCheck;

/**
 * Runs {@code hone evaluate} from Java code.
 *
 * <pre>{@code
 * Evaluation.Result result = Evaluate.model("runs/bot/model", "questions.jsonl", "target/evaluation")
 *         .check("short", input -> Score.of(input.completion().length() < 200))
 *         .with("reward", "exact_match").run();
 * assert result.score("short").value() > 0.9;
 * }</pre>
 *
 * @param settings the settings of {@code hone evaluate}, by key
 * @param checks Java functions that score answers, in addition to the rewards in the settings
 */
public record Evaluate(Map<String, Object> settings, List<NamedReward> checks) {
    /** The records of the settings. */
    public static final List<Class<? extends Record>> SETTINGS = List.of(ModelSettings.class, DataSettings.class,
            RewardSettings.class, ComparisonSettings.class, EvaluationSettings.class, JudgeSettings.class);

    public Evaluate {
        settings = Collections.unmodifiableMap(new LinkedHashMap<>(settings));
        checks = List.copyOf(checks);
    }

    /**
     * Starts the definition of an evaluation.
     *
     * @param model a folder, or a name on the hub
     * @param questions a file, folder or name on the hub
     * @param out folder for the results
     */
    public static Evaluate model(String model, String questions, String out) {
        return new Evaluate(Map.of("model", model, "data", List.of(questions), "out", out), List.of());
    }

    /** Adds a check that scores each answer, with a number or with true and false as 1 and 0. */
    public Evaluate check(String name, RewardFunction function) {
        List<NamedReward> all = new ArrayList<>(checks);
        all.add(NamedReward.of(name, function));
        return new Evaluate(settings, all);
    }

    /** Adds a setting, such as {@code before}, {@code min_score} or {@code max_completion_length}. */
    public Evaluate with(String key, Object value) {
        Map<String, Object> all = new LinkedHashMap<>(settings);
        all.put(key, value);
        return new Evaluate(all, checks);
    }

    /**
     * Runs the evaluation and prints progress on standard error.
     *
     * @throws dev.hone.config.ConfigException for invalid keys or values
     * @throws GateException if a score is below {@code min_score}, or worse than before with {@code fail_if_worse}
     */
    public Evaluation.Result run() { return run(System.err::println); }

    /** Like {@link #run()}, but passes progress and warnings to a listener. */
    public Evaluation.Result run(Consumer<String> messages) {
        Evaluation evaluation = evaluation(messages);
        Evaluation.Result result = evaluation.run(messages);
        evaluation.require(result);
        return result;
    }

    private Evaluation evaluation(Consumer<String> messages) {
        return Evaluation.of(DataCheck.resolve(Methods.reader(SETTINGS).bind(settings, ""), Models.names(messages)),
                checks);
    }

    /**
     * Creates an evaluator that asks these questions at each evaluation of a training run, which must start from this
     * model. The metrics are called {@code eval_NAME}; {@code metric_for_best_model} can name one.
     *
     * <pre>{@code
     * Recipes.job(settings, RunContext.program().with(questions.evaluator())).run();
     * }</pre>
     */
    public Evaluator evaluator() { return evaluator(System.err::println); }

    /** @param notes receives warnings about the questions */
    Evaluator evaluator(Consumer<String> notes) { return evaluation(notes).withScore().evaluator(notes); }
}
