package dev.hone.train.memory;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelSpec;
import dev.hone.model.family.Families;
import dev.hone.model.hub.ParameterCount;
import tools.jackson.databind.JsonNode;

/**
 * The size of a model according to its configuration.
 *
 * @param storedBytes per weight in its files
 */
record ModelSize(ParameterCount count, ModelSpec spec, Optional<RelativeScores> relative, int storedBytes) {
    private static final int KEPT = 16;
    /** Counting builds all layers, and the plan of a pipeline asks dozens of times. */
    private static final Map<List<JsonNode>, ModelSize> KNOWN = new ConcurrentHashMap<>();

    static ModelSize of(HubConfig config) {
        if (KNOWN.size() > KEPT) { KNOWN.clear(); }
        return KNOWN.computeIfAbsent(Stream.concat(Stream.of(config), config.wrapper().stream())
                .<JsonNode>map(HubConfig::json).toList(), _ -> count(config));
    }

    private static ModelSize count(HubConfig config) {
        boolean narrow = Stream.concat(Stream.of(config), config.wrapper().stream())
                .flatMap(each -> each.text("dtype").or(() -> each.text("torch_dtype")).stream())
                .anyMatch(type -> type.endsWith("float16"));
        ModelSpec spec = Families.of(config).spec().apply(config);
        return new ModelSize(ParameterCount.of(config), spec, RelativeScores.of(config, spec),
                narrow ? Short.BYTES : Float.BYTES);
    }
}
