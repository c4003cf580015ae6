package dev.hone.text.tokenizer;

import module java.base;
import dev.hone.config.io.JsonNodes;
import dev.hone.text.DataException;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A trained byte-level BPE tokenizer that can be saved in Hugging Face's format. It adds no tokens to texts.
 *
 * <p>Normalisation (NFC) and pre-tokenization must be those of Qwen2: if {@code config.json} has the type {@code
 * qwen2}, transformers 5 ignores the rules in {@code tokenizer.json} and uses these. With other rules the model would
 * get ids that it was not trained on.
 *
 * @param settings settings of the training
 * @param tokens text of each id in the byte-level alphabet, without the special tokens that follow
 * @param merges in the order of their application
 */
public record BpeTokenizer(BpeSettings settings, List<String> tokens, List<Merge> merges) {
    private static final JsonMapper JSON = JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();
    private static final String TOKENIZER = """
            {"version": "1.0", "truncation": null, "padding": null, "added_tokens": [], "normalizer": {"type": "NFC"},
             "pre_tokenizer": {"type": "Sequence", "pretokenizers": [
                 {"type": "Split", "pattern": {}, "behavior": "Isolated", "invert": false},
                 {"type": "ByteLevel", "add_prefix_space": false, "trim_offsets": false, "use_regex": false}]},
             "post_processor": {"type": "ByteLevel", "add_prefix_space": false, "trim_offsets": false, "use_regex": true},
             "decoder": {"type": "ByteLevel", "add_prefix_space": false, "trim_offsets": false, "use_regex": true},
             "model": {"type": "BPE", "dropout": null, "unk_token": null, "continuing_subword_prefix": null,
                 "end_of_word_suffix": null, "fuse_unk": false, "byte_fallback": false, "ignore_merges": false,
                 "vocab": {}, "merges": []}}
            """;

    /** Two adjacent tokens that are merged. */
    public record Merge(String left, String right) {}

    public BpeTokenizer {
        tokens = List.copyOf(tokens);
        merges = List.copyOf(merges);
        for (String special : settings.specialTokens()) {
            if (tokens.contains(special)) {
                throw new DataException("special token '" + special + "' was also learned from the texts: expected"
                        + " a token that does not occur in them, such as <|" + special + "|>");
            }
        }
    }

    /** Number of entries including the special tokens. */
    public int size() { return tokens.size() + settings.specialTokens().size(); }

    public int idOf(String specialToken) {
        int index = settings.specialTokens().indexOf(specialToken);
        if (index < 0) {
            throw new DataException("no special token '" + specialToken + "': expected one of "
                    + settings.specialTokens());
        }
        return tokens.size() + index;
    }

    /**
     * Writes tokenizer.json, tokenizer_config.json and special_tokens_map.json to a folder, which is created if
     * necessary.
     */
    public void write(Path folder) {
        write(folder, "tokenizer.json", JSON.writeValueAsString(tokenizer()) + "\n",
                config("PreTrainedTokenizerFast", this::idOf));
    }

    /**
     * Writes the tokens without the merges, as the vocabulary file of {@link Tokenizer#load} and RWKV's own tools,
     * which always use the longest matching token. The first special token has id 0, others follow the last token.
     */
    public void writeTrie(Path folder) {
        Map<Integer, Integer> bytes = new HashMap<>();
        BpeTrainer.alphabet().forEach(character -> bytes.put(character.codePointAt(0), bytes.size()));
        List<byte[]> pieces = tokens.stream().map(token -> {
            ByteArrayOutputStream piece = new ByteArrayOutputStream();
            token.chars().map(bytes::get).forEach(piece::write);
            return piece.toByteArray();
        }).toList();
        String first = settings.specialTokens().getFirst();
        write(folder, TrieFile.NAME, String.join("\n", TrieFile.lines(pieces)) + "\n",
                config("RwkvTokenizer", token -> token.equals(first) ? 0 : idOf(token)));
    }

    private void write(Path folder, String name, String content, ObjectNode config) {
        try {
            Files.createDirectories(folder);
            Files.writeString(folder.resolve(name), content);
            write(folder.resolve("tokenizer_config.json"), config);
            write(folder.resolve("special_tokens_map.json"), roles(JSON.createObjectNode()));
        } catch (IOException e) {
            throw new DataException("cannot write the tokenizer into " + folder + ": " + e.getMessage() + "; choose a"
                    + " writable folder", e);
        }
    }

    private static void write(Path file, ObjectNode content) throws IOException {
        Files.writeString(file, JSON.writeValueAsString(content) + "\n");
    }

    private ObjectNode tokenizer() {
        ObjectNode root = JsonNodes.object(JSON.readTree(TOKENIZER));
        ArrayNode added = root.withArray("/added_tokens");
        settings.specialTokens().forEach(token -> describe(added.addObject().put("id", idOf(token)), token));
        root.withObject("/pre_tokenizer/pretokenizers/0/pattern").put("Regex", BpeTrainer.SPLIT);
        ObjectNode vocabulary = root.withObject("/model/vocab");
        for (int id = 0; id < tokens.size(); id++) { vocabulary.put(tokens.get(id), id); }
        ArrayNode list = root.withArray("/model/merges");
        merges.forEach(merge -> list.addArray().add(merge.left()).add(merge.right()));
        return root;
    }

    private ObjectNode config(String type, ToIntFunction<String> ids) {
        ObjectNode config = JSON.createObjectNode();
        ObjectNode added = config.putObject("added_tokens_decoder");
        for (String token : settings.specialTokens()) {
            describe(added.putObject(String.valueOf(ids.applyAsInt(token))), token);
        }
        config.put("clean_up_tokenization_spaces", false).put("model_max_length", settings.modelMaxLength())
                .put("tokenizer_class", type);
        BpeSettings.ROLES.forEach(config::putNull); // null, since a missing key would fall back on a class default
        roles(config);
        if (!settings.chatTemplate().isEmpty()) { config.put("chat_template", settings.chatTemplate()); }
        return config;
    }

    private ObjectNode roles(ObjectNode node) {
        for (String role : BpeSettings.ROLES) {
            String token = settings.roles().get(role);
            if (token != null) { node.put(role, token); }
        }
        return node;
    }

    private static void describe(ObjectNode entry, String token) {
        entry.put("content", token).put("single_word", false).put("lstrip", false).put("rstrip", false)
                .put("normalized", false).put("special", true);
    }
}
