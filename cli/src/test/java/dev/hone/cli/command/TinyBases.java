package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.tensor.DType;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.tensor.safetensors.SafetensorsWriter;
import dev.hone.tensor.safetensors.TensorInfo;
import dev.hone.testkit.Golden;
import tools.jackson.databind.node.ObjectNode;

/** Makes tiny base models of several families and stored formats in a folder, each one once. */
record TinyBases(Path folder) {
    /** The words of a command: texts are split at blanks, while paths and the items of lists stay whole. */
    static String[] words(Object... parts) {
        return Stream.of(parts).flatMap(part -> switch (part) {
            case String text -> Stream.of(text.split(" ")).filter(word -> !word.isEmpty());
            case List<?> items -> items.stream().map(String::valueOf);
            default -> Stream.of(part.toString());
        }).toArray(String[]::new);
    }

    /** Runs a command that must succeed. */
    static Cli hone(Object... parts) {
        Cli result = Cli.run(words(parts));
        assertThat(result.code()).as("%s: %s%s", List.of(parts), result.err(), result.out()).isZero();
        return result;
    }

    /** @param added whether the tokenizer has the tags {@code <b>} and {@code </b>} */
    Path base(String family, boolean added, String format) throws IOException {
        Path base = folder.resolve(family + (added ? "-added." : ".") + format);
        if (Files.exists(base)) { return base; }
        switch (format) {
            case "bf16" ->
                hone("new --keep_weights true --save_dtype bf16 --like", base(family, added, "fp32"), "--out", base);
            case "gguf" -> hone("export --model", base(family, added, "fp32"), "--out", base);
            case "fp8" -> writeFp8(base(family, added, "fp32"), base);
            default -> {
                if (added) {
                    hone("new --keep_weights true --add_tokens <b>,</b> --like", base(family, false, format), "--out",
                            base);
                } else {
                    create(family, base);
                }
            }
        }
        return base;
    }

    /** The weights are large, so that quantising them matters. The tokenizer merges no letters of the tests' texts. */
    private void create(String family, Path base) throws IOException {
        Path text = Files.writeString(Files.createDirectories(folder).resolve("words.jsonl"),
                "{\"text\": \"ZZXQ ZZXQ XQZZ\"}\n");
        Path like = Stream.of("models", "mixed_models", "encoder_decoder")
                .map(kind -> Golden.path(kind).resolve(family))
                .filter(Files::isDirectory).findFirst().orElseThrow();
        // Tokens use all 5 experts: otherwise the smallest rounding can select another one.
        String changes = switch (family) {
            case "llama", "qwen2_tied" -> " --hidden_size 32";
            case "qwen3_moe" -> ",norm_topk_prob=true,hidden_size=32,num_experts_per_tok=5 --num_hidden_layers 2";
            case "gemma3_text" -> ",hidden_size=32,query_pre_attn_scalar=16 --num_hidden_layers 6";
            case "gemma4_moe" -> ",top_k_experts=5";
            case "qwen3_5" -> ",linear_key_head_dim=16,linear_value_head_dim=16";
            case "gpt_oss" -> ",swiglu_limit=7.0,num_experts_per_tok=5";
            default -> "";
        };
        hone("new --vocab_size 262 --max_position_embeddings 512 --like", like, "--tokenizer_data", text, "--out", base,
                "--config initializer_range=0.15" + changes);
    }

    /** Replaces the output matrices of attention by random FP8 codes. */
    private static void writeFp8(Path dense, Path out) throws IOException {
        HubFolder.copyCompanions(dense, out);
        Path file = out.resolve("model.safetensors");
        Random random = new Random(1);
        try (SafetensorsFile stored = SafetensorsFile.ofModel(dense)) {
            List<SafetensorsEntry> entries = new ArrayList<>();
            for (String name : stored.names()) {
                TensorInfo info = stored.info(name);
                if (!name.endsWith("self_attn.o_proj.weight")) {
                    entries.add(SafetensorsEntry.of(name, info.dtype(), info.shape(), stored.data(name)));
                    continue;
                }
                byte[] codes = new byte[Math.toIntExact(info.shape()[0] * info.shape()[1])];
                for (int i = 0; i < codes.length; i++) {
                    codes[i] = (byte) (random.nextInt(2) << 7 | random.nextInt(32, 64));
                }
                entries.add(SafetensorsEntry.of(name, DType.UINT8, info.shape(), MemorySegment.ofArray(codes)));
                entries.add(SafetensorsEntry.of(name + "_scale_inv", DType.FLOAT32, new long[]{1, 1},
                        MemorySegment.ofArray(new float[]{0.125f})));
            }
            SafetensorsWriter.write(file, entries);
        }
        renameByteType(file);
        ObjectNode config = HubConfig.read(dense).json();
        config.putObject("quantization_config").put("quant_method", "fp8").put("activation_scheme", "dynamic")
                .putArray("weight_block_size").add(128).add(128);
        HubFolder.write(out.resolve("config.json"), config);
    }

    /** The writer has no FP8 type. */
    private static void renameByteType(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
        byte[] old = new byte[(int) bytes.getLong()];
        bytes.get(old);
        byte[] header = new String(old, StandardCharsets.UTF_8).replace("\"U8\"", "   \"F8_E4M3\"")
                .getBytes(StandardCharsets.UTF_8);
        Files.write(file,
                ByteBuffer.allocate(Long.BYTES + header.length + bytes.remaining()).order(ByteOrder.LITTLE_ENDIAN)
                        .putLong(header.length).put(header).put(bytes).array());
    }
}
