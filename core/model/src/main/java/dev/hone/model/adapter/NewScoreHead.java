package dev.hone.model.adapter;

import module java.base;
import dev.hone.model.family.Families;
import dev.hone.model.head.RewardModel;
import dev.hone.model.layer.DerivedTensors;
import dev.hone.model.layer.ModuleWeight;
import dev.hone.model.layer.StoredTensors;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads the adapter of a language model as that of a reward model. The changes of the language-model head are left out,
 * and the score head starts with the values that it has in the model.
 */
record NewScoreHead(RewardModel model) {
    /** The module of the language-model head. */
    private String replaced() {
        return ModuleWeight.module(Families.decoder(model.backbone().config()).names().head().orElseThrow());
    }

    AdapterConfig config(AdapterConfig saved) {
        ObjectNode json = saved.json().deepCopy().put("task_type", "SEQ_CLS");
        ArrayNode modules = json.putArray("modules_to_save");
        TargetMatcher.of(saved.spec(), model).saved().stream().filter(name -> !replaced().endsWith(name))
                .forEach(modules::add);
        if (json.has(AdapterConfig.TIED)) { json.put(AdapterConfig.TIED, false); }
        if (json.get(AdapterConfig.ROWS) instanceof ObjectNode rows) {
            rows.remove(rows.propertyNames().stream().filter(replaced()::endsWith).toList());
        }
        return new AdapterConfig(saved.spec(), json);
    }

    /** Closing the result closes {@code saved}. */
    StoredTensors tensors(StoredTensors saved, AdapterSpec spec) {
        String prefix = AdapterBuilder.prefix(spec);
        DerivedTensors all = new DerivedTensors(saved);
        saved.names().stream().filter(name -> name.startsWith(prefix + replaced() + ".")).forEach(all::hide);
        for (Parameter parameter : model.modules().own()) {
            if (!model.fresh().contains(parameter.name())) { continue; }
            Tensor value = parameter.value();
            all.put(prefix + parameter.name(),
                    new DerivedTensors.Derived(value.dtype(), value.shape(), List.of(), value::copy));
        }
        return all;
    }
}
