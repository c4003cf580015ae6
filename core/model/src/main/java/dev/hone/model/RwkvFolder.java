package dev.hone.model;

import module java.base;
import dev.hone.tensor.pickle.TorchFile;
import dev.hone.tensor.pickle.TorchFileException;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsWriter;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts a {@code .pth} file of RWKV-LM to a model folder in the cache. The file has no configuration, so the names
 * and shapes of its tensors give the version and the sizes.
 */
final class RwkvFolder {
    /** Version of the converted files. Increase it when their content changes. */
    private static final int FORM = 1;
    private static final String WORLD = "rwkv_vocab_v20230424.txt";
    private static final int WORLD_TOKENS = 65_536;
    /** RWKV-LM fixes the epsilon of RWKV 7's group norm. A configuration can express it only for heads of this size. */
    private static final int HEAD_OF_7 = 64;
    private static final String FIRST = "blocks.0.att.";
    private static final Pattern LOW_RANK = Pattern.compile("(.*\\.attn\\.[wavg])([012])");
    private static final Pattern CONTEXT = Pattern.compile("ctx([1-9]\\d{0,5})(k?)");
    /** The parts of names in transformers, for RWKV 4 to 6. */
    private static final Map<String, String> NAMES = Map.of("emb", "rwkv.embeddings", "blocks", "rwkv.blocks", "ln_out",
            "rwkv.ln_out",
            "ln0", "pre_ln", "att", "attention", "ffn", "feed_forward", "time_mix_k", "time_mix_key", "time_mix_v",
            "time_mix_value", "time_mix_r", "time_mix_receptance", "time_mix_g", "time_mix_gate");
    /** The parts of names in flash-linear-attention, for RWKV 7. */
    private static final Map<String, String> NAMES_OF_7 = Map.of("emb", "model.embeddings", "blocks", "model.layers",
            "ln_out",
            "model.norm", "head", "lm_head", "ln0", "pre_norm", "ln1", "attn_norm", "ln2", "ffn_norm", "att", "attn",
            "ln_x", "g_norm");

    private final Path path;
    private final TorchFile file;
    private final Map<String, TorchFile.Entry> tensors;
    private final int version;

    private RwkvFolder(Path path, TorchFile file) {
        this.path = path;
        this.file = file;
        this.tensors = file.tensors();
        this.version = has("r_k") ? 7 : has("time_maa_x") ? 6 : has("ln_x.weight") ? 5 : 4;
    }

    /**
     * The converted folder of a {@code .pth} file, or of a folder with one such file and no configuration. Any other path
     * is returned unchanged.
     */
    static Path of(Path path) {
        Optional<Path> weights = weights(path);
        if (weights.isEmpty()) { return path; }
        try (TorchFile file = TorchFile.openWeights(weights.get())) {
            return new RwkvFolder(weights.get(), file).folder();
        } catch (TorchFileException e) {
            throw new ModelException(String.valueOf(e.getMessage()), e);
        }
    }

    private static Optional<Path> weights(Path path) {
        if (Files.isRegularFile(path)) { return Optional.of(path).filter(file -> file.toString().endsWith(".pth")); }
        if (Files.exists(path.resolve("config.json")) || AdapterFolder.isAdapter(path)) { return Optional.empty(); }
        String[] names = path.toFile().list((folder, name) -> name.endsWith(".pth"));
        return names != null && names.length == 1 ? Optional.of(path.resolve(names[0])) : Optional.empty();
    }

    private Path folder() {
        ObjectNode config = config();
        Path tokenizer = tokenizer();
        String state = FORM + " " + tokenizer.getFileName() + " " + tokenizer.toFile().lastModified();
        return DerivedFolder.of(path, "pth", state, (source, folder) -> {
            // The first layer of RWKV 7 stores factors for mixing values, and does not use them.
            List<SafetensorsEntry> entries = tensors.values().stream()
                    .filter(entry -> !entry.name().matches("blocks\\.0\\.att\\.v[012]")).map(this::converted).toList();
            SafetensorsWriter.writeModel(folder, entries, SafetensorsWriter.DEFAULT_SHARD_BYTES);
            HubFolder.write(folder.resolve("config.json"), config);
            Files.copy(tokenizer, folder.resolve(tokenizer.endsWith(WORLD) ? WORLD : "tokenizer.json"));
        });
    }

    private Path tokenizer() {
        String usual = size("emb.weight", 0) == WORLD_TOKENS ? WORLD : "20B_tokenizer.json";
        return Stream.of(usual, "tokenizer.json", WORLD).map(path::resolveSibling).filter(Files::isRegularFile)
                .findFirst()
                .orElseThrow(() -> new ModelException(path + " has no tokenizer beside it: copy " + usual
                        + " from the repository BlinkDL/RWKV-LM into its folder, or the tokenizer.json that it was trained with"));
    }

    private boolean has(String name) { return tensors.containsKey(FIRST + name); }

    private long size(String matrix, int axis) {
        TorchFile.Entry entry = tensors.get(matrix);
        if (entry == null || entry.shape().length != 2) {
            throw new ModelException(
                    path + " has no matrix " + matrix + ", expected the weights of RWKV 4, 5.2, 6 or 7."
                            + " For another model, give its folder in Hugging Face format");
        }
        return entry.shape()[axis];
    }

    private ObjectNode config() {
        String suffix = version == 4 ? "" : String.valueOf(version);
        long layers = tensors.keySet().stream().filter(name -> name.endsWith(".ln1.weight")).count();
        ObjectNode config = JsonMapper.shared().createObjectNode().put("model_type", "rwkv" + suffix)
                .put("vocab_size", size("emb.weight", 0)).put("hidden_size", size("emb.weight", 1))
                .put("intermediate_size", size("blocks.0.ffn.key.weight", 0)).put("num_hidden_layers", layers)
                .put("bos_token_id", 0).put("eos_token_id", 0).put("tie_word_embeddings", false);
        config.putArray("architectures").add((version == 7 ? "RWKV" : "Rwkv") + suffix + "ForCausalLM");
        Matcher context = CONTEXT.matcher(path.getFileName().toString());
        if (context.find()) {
            config.put(version == 7 ? "max_position_embeddings" : "context_length",
                    Integer.parseInt(context.group(1)) * (context.group(2).isEmpty() ? 1 : 1024));
        }
        if (version == 4) { return config; }
        if (version < 7) { return config.put("head_size", size(FIRST + "time_faaaa", 1)); }
        if (size(FIRST + "r_k", 1) != HEAD_OF_7) {
            throw new ModelException(
                    path + " has heads of " + size(FIRST + "r_k", 1) + " columns, expected " + HEAD_OF_7
                            + ": convert it with flash-linear-attention, and give that folder");
        }
        if (layers > 1) { config.put("v_low_rank_dim", size("blocks.1.att.v1", 1)); }
        return config.put("head_dim", HEAD_OF_7).put("decay_low_rank_dim", size(FIRST + "w1", 1))
                .put("a_low_rank_dim", size(FIRST + "a1", 1)).put("gate_low_rank_dim", size(FIRST + "g1", 1));
    }

    private SafetensorsEntry converted(TorchFile.Entry entry) {
        Map<String, String> parts = version == 7 ? NAMES_OF_7 : NAMES;
        String name = Stream.of(entry.name().split("\\.")).map(part -> parts.getOrDefault(part, part))
                .collect(Collectors.joining("."))
                .replaceFirst("\\.attn\\.([rkvo])[a-z]+\\.weight", ".attn.$1_proj.weight");
        long[] shape = entry.shape();
        Matcher factor = LOW_RANK.matcher(name);
        if (factor.matches() && shape.length == 2) {
            return HubFolder.entry(factor.group(1) + "_lora.lora." + (factor.group(2).equals("1") ? 0 : 2) + ".weight",
                    entry.dtype(), new long[]{shape[1], shape[0]}, () -> file.read(entry).t());
        }
        boolean vector = factor.matches() || name.matches(".*\\.(attn\\.k_[ka]|ffn\\.x_k)");
        return HubFolder.entry(factor.matches() ? factor.group(1) + "_lora.lora.2.bias" : name, entry.dtype(),
                vector ? new long[]{entry.bytes() / entry.dtype().bytes()} : shape, () -> file.read(entry));
    }
}
