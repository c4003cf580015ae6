package dev.hone.model.head;

import module java.base;
import dev.hone.decision.ClassSpelling;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.ModuleWeight;
import dev.hone.model.layer.ParameterSource;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;

/**
 * Creates the output layer for other classes than the saved ones. A class that both have keeps its row. The class
 * {@code 3} also matches the unnamed output {@code LABEL_3}.
 *
 * @param module name of the output layer
 */
record MatchedOutputs(CheckpointSource source, String module, List<String> saved, List<String> classes) {
    /** @param others gives all other parameters of the head */
    ParameterSource over(ParameterSource others, ParameterSource random) {
        return (parts, start) -> {
            String name = parts.getFirst().name();
            if (!ModuleWeight.module(name).equals(module)) { return others.make(parts, start); }
            Parameter made = random.make(parts, start);
            long[] shape = made.value().shape();
            shape[0] = saved.size();
            if (source.shape(name).filter(found -> Arrays.equals(found, shape)).isPresent()) {
                try (Parameter old = source.make(List.of(new ParameterSource.Part(name, shape)),
                        made.value().dtype())) {
                    copyRows(old.value(), made.value());
                }
            }
            return made;
        };
    }

    private void copyRows(Tensor from, Tensor to) {
        List<String> keys = saved.stream().map(name -> ClassSpelling.key(name.replaceFirst("^LABEL_(?=\\d+$)", "")))
                .toList();
        for (int k = 0; k < classes.size(); k++) {
            int row = keys.indexOf(ClassSpelling.key(classes.get(k)));
            try (Scope scope = Scope.open()) {
                if (row >= 0) { to.narrow(0, k, 1).copyFrom(from.narrow(0, row, 1)); }
            }
        }
    }
}
