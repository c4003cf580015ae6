package dev.hone.train.run;

import module java.base;
import dev.hone.config.Config;
import dev.hone.environment.EnvironmentFactory;
import dev.hone.objective.registry.Supervision;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardFunction;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.runtime.ModelLoader;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.report.RunListener;

/**
 * Trains a model with settings by key. The method and all open settings are chosen as with {@code hone train}. The
 * class {@code dev.hone.Hone} has a typed builder for each method.
 *
 * <pre>{@code
 * Hone.train("models/base", "questions.jsonl", "runs/brief")
 *         .reward("brief", input -> Score.of(-input.completion().length()))
 *         .with("max_steps", 100).run();
 * }</pre>
 *
 * @param settings settings by key, as for the method's command
 * @param rewards reward functions of your program
 * @param listeners receive the run's metrics, completions and messages
 * @param environments create the environments of episodes, instead of the setting {@code environment}
 */
public record Hone(Map<String, Object> settings, List<NamedReward> rewards, List<RunListener> listeners,
        Optional<EnvironmentFactory> environments) {
    public Hone {
        settings = Collections.unmodifiableMap(new LinkedHashMap<>(settings));
        rewards = List.copyOf(rewards);
        listeners = List.copyOf(listeners);
    }

    public Hone(Map<String, Object> settings, List<NamedReward> rewards, List<RunListener> listeners) {
        this(settings, rewards, listeners, Optional.empty());
    }

    public Hone(Map<String, Object> settings, List<NamedReward> rewards) { this(settings, rewards, List.of()); }

    /**
     * Prepares a training run.
     *
     * @param model a folder or a name on the hub
     * @param data a file, a folder or a name on the hub, with demonstrations, preference pairs, labelled completions,
     *     or prompts for a reward
     * @param out output folder of the run
     */
    public static Hone train(String model, String data, String out) {
        return new Hone(Map.of("model", model, "data", List.of(data), "out", out), List.of());
    }

    /**
     * Opens a model for chat in this process, on the fastest device. The returned model is thread-safe.
     *
     * <pre>{@code
     * try (LocalModel model = Hone.open("runs/chat/model")) {
     *     System.out.println(model.answer("What is the capital of France?"));
     * }
     * }</pre>
     *
     * @param model a model or adapter folder, a GGUF file, or a name on the hub
     */
    public static LocalModel open(String model) { return ModelLoader.of(model).languageModel(); }

    /** Adds a reward function for the model's completions. The total reward is the sum of all functions. */
    public Hone reward(String name, RewardFunction function) {
        List<NamedReward> all = new ArrayList<>(rewards);
        all.add(NamedReward.of(name, function));
        return new Hone(settings, all, listeners, environments);
    }

    /**
     * Lets the model play episodes with tools. Each episode has its own instance of the class.
     *
     * @param type a class with {@link dev.hone.environment.Tool} methods, or an
     *         {@link dev.hone.environment.Environment}
     */
    public Hone environment(Class<?> type) { return environment(EnvironmentFactory.of(type)); }

    /** Lets the model play episodes in the environments of a factory. */
    public Hone environment(EnvironmentFactory factory) {
        return new Hone(settings, rewards, listeners, Optional.of(factory));
    }

    /** Adds a listener for the run's metrics, completions and messages. */
    public Hone listener(RunListener listener) {
        return new Hone(settings, rewards, Stream.concat(listeners.stream(), Stream.of(listener)).toList(),
                environments);
    }

    /** Sets a value, such as {@code teacher_model} or {@code learning_rate}. */
    public Hone with(String key, Object value) {
        Map<String, Object> all = new LinkedHashMap<>(settings);
        all.put(key, value);
        return new Hone(all, rewards, listeners, environments);
    }

    /**
     * Detects the kind of supervision, which determines the method.
     *
     * @throws dev.hone.config.ConfigException if it is missing or ambiguous
     */
    public Supervision supervision() {
        Config common = Launcher.common(settings, System.err::println);
        return MethodChoice.ofRun(common, program(), MethodChoice.reader(common), reader -> reader.bind(settings, ""));
    }

    private Launcher.Program program() {
        return rewards.isEmpty() && environments.isEmpty() ? Launcher.Program.NONE : Launcher.Program.REWARDS;
    }

    /**
     * Trains the model and prints the progress to standard error.
     *
     * @throws dev.hone.config.ConfigException for invalid keys or values, or if the method is ambiguous
     */
    public RunSummary run() {
        TrainingChoice choice = Launcher.choose(settings, program(), System.err::println);
        TrainingJob.RunContext context = TrainingJob.RunContext.program();
        for (RunListener listener : listeners) { context = context.with(listener); }
        context.out().println("learning from " + choice.supervision().title() + ", by the method " + choice.method());
        if (!choice.settings().isEmpty()) {
            context.out().println("chosen settings: " + String.join(" ", choice.flags()));
        }
        choice.report(context.out()::println);
        return Launcher.of(choice, settings, "").with(rewards, List.of(), environments).run(context);
    }
}
