package dev.hone.model;

import module java.base;
import dev.hone.hub.Hub;
import dev.hone.tensor.gguf.GgufFile;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Presents a GGUF file as a model folder. The configuration, tokenizer and chat template are extracted once into the
 * cache, with a text file that contains the path of the weights.
 */
public final class GgufFolder {
    /** Name of the text file with the GGUF file's path. */
    private static final String SOURCE = "weights.txt";
    /**
     * Version of the extracted files. Increase it when their content changes, so that older cached folders are not
     * used.
     */
    private static final int FORM = 1;
    /** End-of-turn tokens to add if the file only names an end-of-text token. llama.cpp recognises the same names. */
    private static final Set<String> ENDS = Set.of("<|im_end|>", "<|eot_id|>", "<|end|>", "<end_of_turn>",
            "<end_of_utterance>", "<|return|>", "<|call|>");

    private GgufFolder() {}

    /**
     * The extracted folder of a GGUF file, or of a {@code .pth} file of RWKV; any other path is returned unchanged.
     *
     * @throws ModelException if the architecture is not supported
     * @throws dev.hone.tensor.gguf.GgufException if the file is damaged
     * @throws dev.hone.text.DataException if the tokenizer is not supported
     */
    public static Path of(Path path) {
        if (!GgufFile.isOne(path)) { return RwkvFolder.of(path); }
        return HubFolder.derived(path, "gguf", String.valueOf(FORM), GgufFolder::extract);
    }

    private static void extract(Path file, Path made) throws IOException {
        try (GgufFile gguf = GgufFile.open(file)) {
            ObjectNode config = GgufArchitecture.of(gguf).config(gguf);
            HubFolder.write(made.resolve("config.json"), config);
            ObjectNode generation = new JsonMapper().createObjectNode();
            ends(gguf.metadata()).forEach(generation.putArray("eos_token_id")::add);
            HubFolder.write(made.resolve("generation_config.json"), generation);
            GgufTokenizer.write(gguf.metadata(), made);
            Files.writeString(made.resolve(SOURCE), file.toString());
        }
    }

    private static Set<Integer> ends(ObjectNode keys) {
        Set<Integer> ends = new TreeSet<>();
        Stream.of("eos", "eot", "eom").map(role -> keys.path("tokenizer.ggml." + role + "_token_id"))
                .filter(id -> id.isIntegralNumber()).forEach(id -> ends.add(id.asInt()));
        List<String> tokens = keys.path("tokenizer.ggml.tokens").valueStream().map(token -> token.asString(""))
                .toList();
        boolean channels = tokens.contains("<|return|>"); // there <|end|> closes a channel, and the reply goes on
        for (int id = 0; id < tokens.size(); id++) {
            if (ENDS.contains(tokens.get(id)) && !(channels && tokens.get(id).equals("<|end|>"))) { ends.add(id); }
        }
        return ends;
    }

    /** The GGUF file with the weights of an extracted folder; empty for any other folder. */
    public static Optional<Path> weights(Path folder) {
        Path source = folder.resolve(SOURCE);
        try {
            return folder.startsWith(Hub.made()) && Files.isRegularFile(source)
                    ? Optional.of(Path.of(Files.readString(source)))
                    : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(source + " cannot be read: " + e.getMessage(), e);
        }
    }
}
