package dev.hone.model.gguf;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.tensor.gguf.GgmlType;

/**
 * Chooses the type of each tensor in a file.
 *
 * @param usual the type of most matrices
 * @param medium whether sensitive matrices get more bits as in llama.cpp's Q4_K_M, Q5_K_M and Q6_K. Otherwise only
 *     embedding and head do, which have at least Q8_0
 */
public record TypeMix(GgmlType usual, boolean medium) {
    static final String WORDS = "token_embd.weight";
    static final String HEAD = "output.weight";
    /** Routers, convolutions, positions, and norms with several groups. */
    private static final Pattern EXACT = Pattern.compile("ffn_gate_inp|conv1d|conv\\.conv|position_embd|ssm_norm");
    private static final Pattern VALUES = Pattern.compile("blk\\.\\d+\\.attn_(v|qkv)\\.weight");

    /** @param shapes of all tensors of the file, by their GGUF names */
    Map<String, GgmlType> types(Map<String, long[]> shapes, ModelSpec spec) {
        List<String> values = shapes.keySet().stream().filter(VALUES.asMatchPredicate())
                .sorted(Comparator.comparingInt(TypeMix::layer)).toList();
        Map<String, GgmlType> types = new HashMap<>();
        shapes.forEach((name, shape) -> {
            boolean head = name.equals(HEAD) || name.endsWith(WORDS) && !shapes.containsKey(HEAD);
            GgmlType type = usual;
            if (shape.length < 2 || !name.endsWith(".weight") || EXACT.matcher(name).find()) {
                type = GgmlType.F32;
            } else if (medium) {
                type = head ? GgmlType.Q6_K : mixed(name, values, spec);
            } else if (usual.isQuantised() && (name.equals(HEAD) || name.equals(WORDS))) { type = GgmlType.Q8_0; }
            while (shape[shape.length - 1] % type.count() != 0) { type = withSmallerBlocks(type); }
            types.put(name, type);
        });
        return types;
    }

    private GgmlType mixed(String name, List<String> values, ModelSpec spec) {
        // beside eight experts, attention is so small that more bits cost little
        boolean eight = spec.feedForward().experts().filter(experts -> experts.count() == 8).isPresent();
        GgmlType fiveBits = usual == GgmlType.Q4_K ? GgmlType.Q5_K : usual;
        int index = values.indexOf(name);
        if (name.startsWith("per_layer_model_proj")) { return GgmlType.F16; }
        if (eight && (index >= 0 || name.contains(".attn_k."))) { return GgmlType.Q8_0; }
        if (eight && name.contains(".attn_output.")) { return fiveBits; }
        if (index >= 0) {
            boolean seventyBillion = spec.size().layers() == 80
                    && spec.attention().keyHeads() < spec.attention().heads();
            return isSensitive(index, values.size()) ? GgmlType.Q6_K : seventyBillion ? fiveBits : usual;
        }
        return name.contains(".ffn_down") && isSensitive(layer(name), spec.size().layers()) ? GgmlType.Q6_K : usual;
    }

    /** The first and the last eighth of the layers, and every third layer between them. */
    private static boolean isSensitive(int layer, int layers) {
        int inner = layer - layers / 8;
        return inner < 0 || inner % 3 == 2 || layer >= layers * 7 / 8;
    }

    private static int layer(String name) { return Integer.parseInt(name.split("\\.", -1)[1]); }

    private GgmlType withSmallerBlocks(GgmlType type) {
        return switch (type) {
            case Q4_K -> medium ? GgmlType.Q5_0 : GgmlType.Q8_0;
            case Q5_K -> GgmlType.Q5_1;
            case Q6_K -> GgmlType.Q8_0;
            default -> GgmlType.F16;
        };
    }
}
