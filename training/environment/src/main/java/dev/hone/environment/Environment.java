package dev.hone.environment;

import module java.base;
import dev.hone.reward.Score;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.text.Message;

/**
 * The surroundings of one episode: tools, answers to replies, and a reward. Each episode has its own environment, which
 * gets one call at a time. {@link EnvironmentFactory#of(Class)} makes one of a class with {@link Tool} methods.
 *
 * <p>If {@link #call} throws, the model reads the message of the exception. If another method throws, the episode is
 * left out of the training.
 */
public interface Environment extends AutoCloseable {
    /** Messages after those of the task. */
    default List<Message> open() throws Exception { return List.of(); }

    /** The functions that the model can call. */
    default List<ToolSpec> tools() throws Exception { return List.of(); }

    /** Executes a call of one of the {@link #tools}. */
    Observation call(ToolCall call) throws Exception;

    /** Answers a reply without a call. By default, the episode ends. */
    default Observation reply(String text) throws Exception { return Observation.end(); }

    /**
     * Reports a reply that reaches neither {@link #call} nor {@link #reply}. It ends inside its reasoning, or it has a
     * call that cannot be read or that names an unknown tool. The model reads the problem and can try again.
     */
    default void malformed(String problem) throws Exception {}

    /** The reward of the episode, after its end; empty if only the configured rewards score it. */
    default Optional<Score> reward() throws Exception { return Optional.empty(); }

    /** Numbers for the metrics, after the end of the episode. */
    default Map<String, Double> metrics() { return Map.of(); }

    @Override default void close() throws Exception {}
}
