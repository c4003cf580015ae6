package dev.hone.nullgpu;

import module java.base;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The shape of a large model. Its weights are a sparse file of zeros, which takes no room on the disk. */
record SparseModel(String family, int vocabulary, int hidden, int inner, int layers, int heads, int keyHeads) {
    static final SparseModel LLAMA_7B = new SparseModel("llama", 32_000, 4096, 11_008, 32, 32, 32);
    static final SparseModel LLAMA_8B = new SparseModel("llama", 128_256, 4096, 14_336, 32, 32, 8);
    static final SparseModel QWEN2_14B = new SparseModel("qwen2", 152_064, 5120, 13_824, 48, 40, 8);
    static final SparseModel QWEN2_7B = new SparseModel("qwen2", 152_064, 3584, 18_944, 28, 28, 4);
    static final SparseModel QWEN2_1_5B = new SparseModel("qwen2", 151_936, 1536, 8960, 28, 12, 2);
    static final SparseModel POLICY_6_7B = new SparseModel("llama", 32_256, 4096, 11_008, 32, 32, 32);
    static final SparseModel REWARD_2B = new SparseModel("llama", 92_544, 2048, 8192, 29, 16, 8);
    static final SparseModel GEMMA2_2B = new SparseModel("gemma2", 256_000, 2304, 9216, 26, 8, 4);
    static final SparseModel TINY_GEMMA = new SparseModel("gemma2", 512, 128, 64, 2, 2, 1);
    static final SparseModel TINY = new SparseModel("qwen2", 512, 128, 64, 2, 2, 1);
    private static final JsonMapper JSON = new JsonMapper();

    /** @param scores whether the model has a score head instead of a language-model head */
    Path write(Path folder, boolean scores) throws IOException {
        Files.createDirectories(folder);
        for (String name : List.of("tokenizer.json", "tokenizer_config.json", "special_tokens_map.json")) {
            Files.copy(NullDevice.MODEL.resolve(name), folder.resolve(name));
        }
        return writeWeights(folder, scores);
    }

    /** As {@link #write}, into a folder that exists and without a tokenizer. */
    Path writeWeights(Path folder, boolean scores) throws IOException {
        JSON.writeValue(folder.resolve("config.json"), config(scores));
        ObjectNode header = JSON.createObjectNode();
        long end = 0;
        for (Map.Entry<String, List<Integer>> each : shapes(scores).entrySet()) {
            ObjectNode tensor = header.putObject(each.getKey()).put("dtype", "BF16").putPOJO("shape", each.getValue());
            long start = end;
            end += each.getValue().stream().mapToLong(Integer::longValue).reduce(2, Math::multiplyExact);
            tensor.putArray("data_offsets").add(start).add(end);
        }
        String text = JSON.writeValueAsString(header);
        byte[] padded = (text + " ".repeat(Math.floorMod(-text.length(), 8))).getBytes(StandardCharsets.US_ASCII);
        try (RandomAccessFile file = new RandomAccessFile(folder.resolve("model.safetensors").toFile(), "rw")) {
            file.writeLong(Long.reverseBytes(padded.length));
            file.write(padded);
            file.setLength(Long.BYTES + padded.length + end);
        }
        return folder;
    }

    ObjectNode config(boolean scores) {
        ObjectNode config = JSON.createObjectNode().put("model_type", family).put("vocab_size", vocabulary)
                .put("hidden_size", hidden).put("intermediate_size", inner).put("num_hidden_layers", layers)
                .put("num_attention_heads", heads).put("num_key_value_heads", keyHeads)
                .put("max_position_embeddings", 8192).put("tie_word_embeddings", isGemma()).put("eos_token_id", 505)
                .put("pad_token_id", 503);
        config.putArray("architectures").add(Character.toUpperCase(family.charAt(0)) + family.substring(1)
                + (scores ? "ForSequenceClassification" : "ForCausalLM"));
        if (isGemma()) { config.put("head_dim", headSize()).put("sliding_window", 4096); }
        if (scores) { config.putObject("id2label").put("0", "LABEL_0"); }
        return config;
    }

    private boolean isGemma() { return family.equals("gemma2"); }

    private int headSize() { return isGemma() ? 256 : hidden / heads; }

    private Map<String, List<Integer>> shapes(boolean scores) {
        Map<String, List<Integer>> shapes = new LinkedHashMap<>();
        shapes.put("model.embed_tokens.weight", List.of(vocabulary, hidden));
        shapes.put("model.norm.weight", List.of(hidden));
        if (scores || !isGemma()) {
            shapes.put(scores ? "score.weight" : "lm_head.weight", List.of(scores ? 1 : vocabulary, hidden));
        }
        for (int layer = 0; layer < layers; layer++) {
            String prefix = "model.layers." + layer + ".";
            for (String name : List.of("q", "k", "v")) {
                int rows = headSize() * (name.equals("q") ? heads : keyHeads);
                shapes.put(prefix + "self_attn." + name + "_proj.weight", List.of(rows, hidden));
                if (family.equals("qwen3") && !name.equals("v")) {
                    shapes.put(prefix + "self_attn." + name + "_norm.weight", List.of(hidden / heads));
                }
                if (family.equals("qwen2")) { shapes.put(prefix + "self_attn." + name + "_proj.bias", List.of(rows)); }
            }
            shapes.put(prefix + "self_attn.o_proj.weight", List.of(hidden, heads * headSize()));
            shapes.put(prefix + "mlp.gate_proj.weight", List.of(inner, hidden));
            shapes.put(prefix + "mlp.up_proj.weight", List.of(inner, hidden));
            shapes.put(prefix + "mlp.down_proj.weight", List.of(hidden, inner));
            shapes.put(prefix + "input_layernorm.weight", List.of(hidden));
            shapes.put(prefix + "post_attention_layernorm.weight", List.of(hidden));
            if (isGemma()) {
                shapes.put(prefix + "pre_feedforward_layernorm.weight", List.of(hidden));
                shapes.put(prefix + "post_feedforward_layernorm.weight", List.of(hidden));
            }
        }
        return shapes;
    }
}
