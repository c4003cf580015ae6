package dev.hone.model;

import module java.base;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Converts rotary positions between GGUF and {@code config.json}. Keys have no prefix of an architecture here. */
final class GgufRope {
    /** The tensor with the factors for all lengths (Llama 3.1). */
    static final String FACTORS = "rope_freqs.weight";
    static final String WINDOW = "rope.scaling.original_context_length";
    /** The divisor of the frequency of a pair that is not rotated. */
    static final double UNROTATED = 1e30;
    /** The factors within the original context window, and those beyond it. */
    private static final String SHORT = "rope_factors_short.weight";
    private static final String LONG = "rope_factors_long.weight";
    private static final String SCALING = "rope.scaling.";
    private static final String ORIGINAL = "original_max_position_embeddings";

    private GgufRope() {}

    /** The rotary positions of the last layer with full attention that has some; else those of the first layer. */
    static Optional<RopeSpec> of(ModelSpec spec) {
        List<Optional<RopeSpec>> ropes = spec.attention().ropes();
        for (int layer = ropes.size() - 1; layer >= 0; layer--) {
            boolean full = spec.attention().windows().get(layer) == 0;
            if (layer == 0 || full && ropes.get(layer).isPresent()) { return ropes.get(layer); }
        }
        return Optional.empty();
    }

    /** @param tuned whether llama.cpp reads YaRN's limits and multiplier for this architecture */
    static void keys(RopeSpec rope, boolean tuned, BiConsumer<String, Object> put) {
        put.accept("rope.dimension_count", rope.columns());
        put.accept("rope.freq_base", (float) rope.base());
        if (rope.scaling() instanceof RopeSpec.Linear(double factor) && factor != 1) {
            put.accept(SCALING + "type", "linear");
            put.accept(SCALING + "factor", (float) factor);
        }
        if (rope.scaling() instanceof RopeSpec.LongRope scaled && !scaled.within().equals(scaled.beyond())) {
            put.accept(SCALING + "type", "longrope");
            put.accept(SCALING + "attn_factor", (float) scaled.length());
            put.accept(WINDOW, scaled.window());
        }
        if (rope.scaling() instanceof RopeSpec.Yarn yarn) {
            put.accept(SCALING + "type", "yarn");
            put.accept(SCALING + "factor", (float) yarn.factor());
            put.accept(SCALING + "yarn_truncate", yarn.whole());
            put.accept(WINDOW, yarn.window());
            if (tuned && yarn.factor() > 1) {
                double growth = 0.1 * Math.log(yarn.factor()); // length = (1 + growth) / (1 + multiplier · growth)
                put.accept(SCALING + "yarn_log_multiplier", (float) (((1 + growth) / yarn.length() - 1) / growth));
                for (String prefix : List.of(SCALING + "yarn_", SCALING)) { // for llama.cpp and for Ollama
                    put.accept(prefix + "beta_fast", (float) yarn.fast());
                    put.accept(prefix + "beta_slow", (float) yarn.slow());
                }
                if (yarn.length() == 1) { // Ollama reads these instead of the multiplier
                    put.accept(SCALING + "mscale", 1f);
                    put.accept(SCALING + "mscale_all_dim", 1f);
                }
            }
        }
    }

    /** The value of {@code rope_scaling}; empty for plain positions. */
    static ObjectNode scaling(Function<String, JsonNode> key, Set<String> tensors,
            Function<String, List<Double>> factors, HubConfig config) {
        JsonMapper json = JsonMapper.shared();
        ObjectNode scaling = json.createObjectNode();
        JsonNode length = key.apply(SCALING + "attn_factor");
        Optional<Integer> window = config.optionalCount(ORIGINAL);
        boolean one = tensors.contains(FACTORS);
        if (one || tensors.contains(LONG)) {
            scaling.set("short_factor", json.valueToTree(factors.apply(one ? FACTORS : SHORT)));
            scaling.set("long_factor", json.valueToTree(factors.apply(one ? FACTORS : LONG)));
            scaling.put("rope_type", "longrope").put(ORIGINAL,
                    window.orElseGet(() -> config.count("max_position_embeddings")));
            if (one || length.isNumber()) { scaling.put("attention_factor", length.asDouble(1)); }
            return scaling;
        }
        double beta = key.apply("attention.temperature_scale").asDouble(0);
        if (beta != 0) { scaling.put("rope_type", "default").put("llama_4_scaling_beta", beta); }
        String type = key.apply(SCALING + "type").asString("none");
        JsonNode factor = key.apply(SCALING + "factor");
        if (!type.equals("none") && factor.asDouble(1) != 1) {
            scaling.put("rope_type", type).set("factor", factor);
            for (String name : List.of("beta_fast", "beta_slow", "truncate")) {
                JsonNode value = key.apply(SCALING + "yarn_" + name);
                if (!value.isMissingNode()) { scaling.set(name, value); }
            }
            double multiplier = key.apply(SCALING + "yarn_log_multiplier").asDouble(0);
            if (multiplier > 0) { scaling.put("mscale", 1.0).put("mscale_all_dim", multiplier); }
        }
        if (!scaling.isEmpty()) { window.ifPresent(positions -> scaling.put(ORIGINAL, positions)); }
        return scaling;
    }

    /** See {@link GgufArchitecture#factors}. */
    static Map<String, List<Double>> factors(RopeSpec rope) {
        return switch (rope.scaling()) {
            case RopeSpec.Llama3 llama -> {
                double[] plain = new RopeSpec(rope.base(), rope.columns(), false, new RopeSpec.Linear(1))
                        .frequencies(1);
                double[] scaled = rope.frequencies(1);
                yield Map.of(FACTORS, IntStream.range(0, plain.length).mapToObj(i -> plain[i] / scaled[i]).toList());
            }
            case RopeSpec.Proportional part -> Map.of(FACTORS, IntStream.range(0, rope.columns() / 2)
                    .mapToObj(pair -> pair < part.pairs() ? part.factor() : UNROTATED).toList());
            case RopeSpec.LongRope known when known.within().equals(known.beyond()) -> Map.of(FACTORS, known.within());
            case RopeSpec.LongRope known -> Map.of(SHORT, known.within(), LONG, known.beyond());
            default -> Map.of();
        };
    }
}
