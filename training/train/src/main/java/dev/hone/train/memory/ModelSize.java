package dev.hone.train.memory;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelSpec;
import dev.hone.model.family.Families;
import dev.hone.model.hub.ParameterCount;

/**
 * The size of a model according to its configuration.
 *
 * @param storedBytes per weight in its files
 */
record ModelSize(ParameterCount count, ModelSpec spec, Optional<RelativeScores> relative, int storedBytes) {
    static ModelSize of(HubConfig config) {
        boolean narrow = Stream.concat(Stream.of(config), config.wrapper().stream())
                .flatMap(each -> each.text("dtype").or(() -> each.text("torch_dtype")).stream())
                .anyMatch(type -> type.endsWith("float16"));
        ModelSpec spec = Families.of(config).spec().apply(config);
        return new ModelSize(ParameterCount.of(config), spec, RelativeScores.of(config, spec),
                narrow ? Short.BYTES : Float.BYTES);
    }
}
