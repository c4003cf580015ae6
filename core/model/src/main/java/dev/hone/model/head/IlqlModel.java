package dev.hone.model.head;

import module java.base;
import dev.hone.model.backbone.Backbone;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.layer.ModuleTree;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import tools.jackson.databind.node.ObjectNode;

/** A policy with ILQL's Q and V heads on its hidden states. It owns both and saves them in one folder. */
public record IlqlModel(Decoder policy, QValueHeads actionValues) implements Model {
    @Override public Backbone backbone() { return policy; }

    @Override public List<Parameter> parameters() {
        return Stream.concat(policy.parameters().stream(), actionValues.parameters()).toList();
    }

    @Override public List<Parameter> followers() { return actionValues.followers(); }

    @Override public ModuleTree modules() { return policy.modules(); }

    @Override public List<Parameter> heads() {
        return Stream.concat(policy.heads().stream(), actionValues.parameters()).toList();
    }

    @Override public int vocabularyHeads() { return 1 + actionValues.heads().size(); }

    @Override public ObjectNode savedConfig() { return policy.savedConfig(); }

    @Override public List<Part> parts() { return policy.parts(); }

    @Override
    public void saveExtraFiles(Path folder, Function<Parameter, Tensor> weights) { actionValues.save(folder, weights); }

    @Override public void close() {
        policy.close();
        actionValues.close();
    }
}
