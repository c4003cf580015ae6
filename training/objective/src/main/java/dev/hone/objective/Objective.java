package dev.hone.objective;

import module java.base;
import dev.hone.tensor.Tensor;

/**
 * A loss as a pure function of its inputs. Implementations are records. Their components are the hyper-parameters, from
 * which keys, flags, defaults and documentation are generated.
 *
 * @param <S> type of the inputs
 */
public interface Objective<S extends LossInputs> {
    /** Required inputs in addition to the policy's log-probs or scores. */
    default Set<Need> needs() { return Set.of(); }

    /** Whether completions with an advantage of 0 add nothing to the loss, so that a step can leave them out. */
    default boolean ignoresZeroAdvantages() { return false; }

    /** The loss of these inputs. The sum over all parts of a step is the loss of the step. */
    Tensor compute(S inputs);

    /** Metrics of these inputs, with TRL's names and without gradient. */
    default Metrics metrics(S inputs) { return new Metrics(); }
}
