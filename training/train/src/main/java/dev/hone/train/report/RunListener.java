package dev.hone.train.report;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Notices;

/**
 * Follows a run, for example for a web page or a tracker. All methods are called on the training thread of the first
 * rank. If a listener throws an exception, the run continues with a warning, and only {@link #close} is still called.
 *
 * <p>Metrics have the names of TRL's log ({@code loss}, {@code learning_rate}, {@code grad_norm},
 * {@code rewards/margins} …); evaluation metrics begin with {@code eval_}. Values can be NaN or infinite.
 */
public interface RunListener extends AutoCloseable {
    /** Called before the first step. A resumed run calls it again and continues after the step of its checkpoint. */
    default void started(RunManifest run, long totalSteps) {}

    /** Called after every step with the metrics of this step, to show progress. */
    default void step(long step, Map<String, Double> values) {}

    /**
     * Called for each row of {@code metrics.jsonl}: training metrics since the last row, or the metrics of an
     * evaluation.
     */
    default void metrics(long step, Map<String, Double> values) {}

    /**
     * Called with scored completions of the policy, in the format of {@code rollouts.jsonl}.
     *
     * @param step first step that trains on them
     */
    default void answers(long step, List<Map<String, Object>> rows) {}

    /** Called with a message for the user, with its level and code. By default it calls {@link #message}. */
    default void notice(Notice notice) { message(notice.line()); }

    /** Called with each notice as a line of text, unless {@link #notice} is overridden. Warnings begin with {@code warning:}. */
    default void message(String text) {}

    /** This listener as a receiver of notices. */
    default Notices notices() { return this::notice; }

    /** Called after the model was saved or the run was interrupted, but not if the run fails. */
    default void ended(Map<String, Double> results) {}

    /** Called last, even if the run fails. */
    @Override default void close() {}
}
