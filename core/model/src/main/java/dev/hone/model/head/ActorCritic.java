package dev.hone.model.head;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Backbone;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.backbone.Model;
import dev.hone.model.layer.ModuleTree;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import tools.jackson.databind.node.ObjectNode;

/**
 * A policy with its critics for reinforcement learning: one for rewards, optionally a second for costs, or no critic.
 * It owns these models. Saving writes each model separately.
 */
public record ActorCritic(Decoder policy, List<Critic> critics) implements Model {
    public ActorCritic {
        critics = List.copyOf(critics);
        for (Critic critic : critics) { critic.parameters().forEach(parameter -> parameter.role(critic.role() + ".")); }
    }

    /** The policy's hidden states [T, D], followed by the hidden states that each critic reads. */
    public List<Tensor> hidden(Tape tape, TokenBatch rows, ForwardOptions options) {
        List<Decoder> branches = critics.stream().flatMap(critic -> critic.branch().stream()).toList();
        List<Tensor> computed = policy.hidden(tape, rows, options, branches);
        Iterator<Tensor> ofBranches = computed.subList(1, computed.size()).iterator();
        return Stream.concat(Stream.of(computed.getFirst()), critics.stream()
                .map(critic -> critic.branch().isPresent() ? ofBranches.next() : computed.getFirst())).toList();
    }

    @Override public Backbone backbone() { return policy; }

    @Override public List<Parameter> heads() {
        return Stream.concat(policy.heads().stream(),
                critics.stream().flatMap(critic -> critic.head().parameters())).toList();
    }

    @Override public List<Parameter> parameters() {
        return Stream.concat(policy.parameters().stream(),
                critics.stream().flatMap(critic -> critic.parameters().stream())).toList();
    }

    @Override public int extraLayers() {
        return critics.stream().flatMap(critic -> critic.branch().stream()).mapToInt(Decoder::branchLayers).sum();
    }

    @Override public ModuleTree modules() { return policy.modules(); }

    @Override public ObjectNode savedConfig() { return policy.savedConfig(); }

    @Override public List<Part> parts() {
        return Stream.concat(policy.parts().stream(), critics.stream()
                .flatMap(critic -> critic.model().stream().map(model -> new Part(critic.role(), model)))).toList();
    }

    @Override public void close() {
        critics.forEach(Critic::close);
        policy.close();
    }
}
