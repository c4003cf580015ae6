package dev.hone.model.head;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.backbone.Model;
import dev.hone.model.family.HeadPlan;
import dev.hone.model.layer.ParameterSource;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/**
 * Predicts the expected future reward of a state: one value at every token, or the logits of the value's bins.
 *
 * @param role its name among the models of a run: {@code critic} or {@code cost_critic}
 * @param model a separate critic model, saved next to the policy; empty for a head on the policy's hidden states, whose
 *     gradient also trains the policy
 * @param branch separate layers between the policy's hidden states and the head, like trlX; empty for a direct head
 * @param dropout probability on the input of a head without a separate model, like TRL. It applies in every training
 *     pass, even if the policy's dropout is off, because it does not change log-probs
 */
public record Critic(String role, ScalarHead head, Optional<RewardModel> model,
        Optional<Decoder> branch, double dropout) implements AutoCloseable {
    /** A critic with a separate model, which can be initialised from a reward model. */
    public static Critic separate(String role, RewardModel model) {
        return new Critic(role, model.head(), Optional.of(model), Optional.empty(), 0);
    }

    /**
     * A new head on the policy's hidden states. Its initial outputs are close to 0.
     *
     * @param outputs number of values for each state
     * @param layers number of the policy's top layers to copy for the critic; 0 = no copies
     * @throws dev.hone.model.ModelException like {@link Decoder#branch}
     */
    public static Critic shared(String role, Decoder policy, int outputs, int layers, long seed) {
        return shared(role, policy, outputs, layers, seed, false, 0);
    }

    /**
     * As {@link #shared(String, Decoder, int, int, long)}, with a choice of the head.
     *
     * @param deep whether the head has two layers with a ReLU between them, like trlX
     */
    public static Critic shared(String role, Decoder policy, int outputs, int layers, long seed, boolean deep,
            double dropout) {
        Optional<Decoder> branch = layers == 0 ? Optional.empty() : Optional.of(policy.branch(layers));
        return new Critic(role, ScalarHead.make(deep ? HeadPlan.DEEP_VALUE : HeadPlan.VALUE, policy.width(), outputs,
                ParameterSource.random(seed, policy.dtype(), policy.device()), 1 / Math.sqrt(policy.width() + 1.0)),
                Optional.empty(), branch, dropout);
    }

    /**
     * The predicted values of all rows.
     *
     * @param hidden the critic's input for the same rows, [T, D]: the hidden states of its branch, or the policy's
     * @return [T, outputs] float32; row i belongs to the state after token i
     */
    public Tensor values(Tape tape, TokenBatch rows, Tensor hidden, ForwardOptions options) {
        return model.map(separate -> separate.tokenScores(tape, rows, options))
                .orElseGet(() -> head.scores(tape, dropped(tape, hidden)));
    }

    private Tensor dropped(Tape tape, Tensor hidden) {
        if (dropout == 0 || !tape.isTraining()) { return hidden; }
        Tensor keep = tape.randomness().dropout(dropout, hidden);
        return tape.record(hidden.mul(keep), hidden, gradient -> tape.addGradient(hidden, gradient.mul(keep)));
    }

    /** Leaves out the weights that the critic shares with the policy. */
    public List<Parameter> parameters() {
        return model.map(Critic::owned)
                .orElseGet(() -> Stream.concat(branch.stream().flatMap(Critic::owned), head.parameters())).toList();
    }

    private static Stream<Parameter> owned(Model part) {
        return part.parameters().stream()
                .filter(each -> !(part.backbone() instanceof Decoder decoder && decoder.borrowed().contains(each)));
    }

    @Override public void close() {
        model.ifPresentOrElse(RewardModel::close, () -> head.parameters().forEach(Parameter::close));
        branch.ifPresent(Decoder::close);
    }
}
