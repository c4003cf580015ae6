package dev.hone;

import module java.base;
import dev.hone.environment.EnvironmentFactory;
import dev.hone.reward.NamedReward;
import dev.hone.text.Message;
import dev.hone.train.run.Launcher;
import org.jspecify.annotations.Nullable;

/**
 * A builder of a method that learns from rewards for its own completions. Give your objects to {@code prompts} first;
 * rewards and environments then get the object of each prompt.
 *
 * @param <B> type of the builder
 * @param <T> your type of the prompts; for prompts from a file or a query, a map of their other columns
 */
public abstract class OnlineBuilder<B extends OnlineBuilder<B, T>, T> extends TrainingBuilder<B>
        implements
            MethodOptions.Rollout<B>,
            MethodOptions.Reward<B>,
            MethodOptions.Environment<B> {
    private final List<Inputs.Bound<NamedReward>> rewards = new ArrayList<>();
    private final List<Inputs.Bound<NamedReward>> costs = new ArrayList<>();
    private Inputs.@Nullable Bound<EnvironmentFactory> environments;

    OnlineBuilder(String method) { super(method); }

    /** Sets the prompts, and returns this builder with their type. */
    @SuppressWarnings("unchecked") // T is erased, and functions that were added before keep their kind of row
    final <U, C> C prompts(RowSource<U> rows, Function<? super U, String> prompt) {
        inputs.prompts(rows, prompt);
        return (C) this;
    }

    /** Evaluates on these objects. They get the same columns as the prompts. */
    public final B evalPrompts(Collection<? extends T> rows) {
        inputs.objects(Inputs.EVAL_DATA, RowSource.of(rows));
        return self();
    }

    /** Evaluates on the objects of a stream. They get the same columns as the prompts. */
    public final B evalPrompts(Stream<? extends T> rows) {
        inputs.objects(Inputs.EVAL_DATA, RowSource.of(rows));
        return self();
    }

    /** Adds a column to the prompts, such as {@code answer} for the built-in reward {@code exact_match}. */
    public final B column(String name, Function<? super T, ?> value) {
        inputs.column(name, value);
        return self();
    }

    /** Rewards the share of fields that equal those of a record, or the right enum constant: {@code field_match}. */
    public final B expected(Function<? super T, ?> answer) {
        inputs.expected(answer);
        return inputs.lists("reward", "field_match") ? self() : reward("field_match");
    }

    /** Puts earlier turns, such as a system message, before each prompt. */
    public final B history(Function<? super T, List<Message>> turns) {
        inputs.history(turns);
        return self();
    }

    /**
     * Adds built-in rewards or plug-ins by name, with options and weights: {@code "length(target=50):0.1"}. The total
     * reward is the weighted sum of all rewards.
     */
    @Override public final B reward(String... selections) {
        inputs.add("reward", List.of(selections));
        return self();
    }

    /** Adds a reward. The first one is called {@code custom} in the metrics, the second {@code custom_2}. */
    public final B reward(RowReward<? super T> reward) {
        return reward(rewards.isEmpty() ? "custom" : "custom_" + (rewards.size() + 1), reward);
    }

    /** Adds a reward with a name for the metrics. */
    public final B reward(String name, RowReward<? super T> reward) { return reward(name, 1, reward); }

    /**
     * Adds a reward with a weight.
     *
     * @param weight factor in the total reward; 0 = only logged
     */
    public final B reward(String name, double weight, RowReward<? super T> reward) {
        rewards.add(inputs.<T>reward(name, weight, reward));
        return self();
    }

    final B addCost(String name, RowReward<? super T> cost) {
        costs.add(inputs.<T>reward(name, 1, cost));
        return self();
    }

    /**
     * Lets the model play episodes with tools. Each episode has its own instance of the class.
     *
     * @param type see {@link EnvironmentFactory#of(Class)}
     */
    public final B environment(Class<?> type) { return environment(EnvironmentFactory.of(type)); }

    /** Lets the model play episodes in the environments of a factory. */
    public final B environment(EnvironmentFactory factory) {
        environments = files -> factory;
        return self();
    }

    /**
     * Lets the model play episodes with tools, which a function creates from the row of each episode.
     *
     * @param create returns an object as in {@link EnvironmentFactory#ofObjects}
     */
    public final B environment(Function<? super T, ?> create) {
        Inputs.Bound<Function<Map<String, String>, T>> rows = inputs.rows();
        environments = files -> EnvironmentFactory.ofObjects(task -> create.apply(rows.to(files).apply(task.facts())));
        return self();
    }

    @Override final Launcher withFunctions(Launcher launcher, Inputs.Files files) {
        return launcher.with(rewards.stream().map(reward -> reward.to(files)).toList(),
                costs.stream().map(cost -> cost.to(files)).toList(),
                Optional.ofNullable(environments).map(factory -> factory.to(files)));
    }
}
