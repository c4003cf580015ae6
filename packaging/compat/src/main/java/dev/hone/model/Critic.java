package dev.hone.model;

import module java.base;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.tensor.Parameter;
import dev.hone.tensor.Tape;
import dev.hone.tensor.Tensor;

/** @deprecated Use {@link dev.hone.model.head.Critic}. */
@Deprecated
public record Critic(dev.hone.model.head.Critic current) implements AutoCloseable {
    /** @deprecated Use {@link dev.hone.model.head.Critic#shared}. */
    @Deprecated
    public static final class Shared {
        private Shared() {}

        public static Critic of(String role, Decoder policy, long seed) {
            return new Critic(dev.hone.model.head.Critic.shared(role, policy.current(), 1, 0, seed));
        }
    }

    public List<Parameter> parameters() { return Parameter.of(current.parameters()); }

    public Tensor values(Tape tape, Rows rows, Tensor hidden, ForwardOptions options) {
        return current.values(tape.current(), rows.current(), hidden, options);
    }

    @Override public void close() { current.close(); }
}
