package dev.hone.environment;

import module java.base;

/** Creates the environment of each episode. Called from several threads. */
@FunctionalInterface
public interface EnvironmentFactory {
    /**
     * Creates an environment.
     *
     * @param seed for random numbers; all episodes of a task in a generation have the same one, so that their rewards
     *         can be compared
     * @throws Exception if the environment cannot start. The episode is left out and counted.
     */
    Environment create(Task task, long seed) throws Exception;

    /**
     * Creates an instance of the class for each episode. Its methods with an annotation {@link Tool} (of Hone,
     * LangChain4j or Spring AI) are the tools; methods with {@link Reward} score the episode. The constructor has no
     * parameter, a {@code Map<String, String>} with the row's columns, or parameters that are named like columns.
     *
     * @throws IllegalArgumentException if the class has no such methods or constructor
     */
    static EnvironmentFactory of(Class<?> type) { return AnnotatedEnvironment.factory(type); }

    /**
     * Calls a function for each episode. It returns an {@link Environment} or an object with methods as in
     * {@link #of(Class)}.
     */
    static EnvironmentFactory ofObjects(Function<Task, ?> objects) {
        return (task, seed) -> AnnotatedEnvironment.of(Objects.requireNonNull(objects.apply(task)));
    }
}
