package dev.hone.text.tokenizer;

import module java.base;
import dev.hone.config.io.JsonNodes;
import dev.hone.text.DataException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Adds tokens to the tokenizer of a model folder and assigns their roles. */
public final class AddedTokens {
    private static final JsonMapper JSON = JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

    private static final String TOKENIZER = "tokenizer.json";
    private static final String CONFIG = "tokenizer_config.json";

    private AddedTokens() {}

    /**
     * Gives each new token the next free id. No added token is ever split.
     *
     * @param special selects the tokens that answers leave out; tokens with a role are always special
     * @param roles tokens by role ({@code eos_token}, {@code pad_token}, …), which are also added
     * @return the new vocabulary
     */
    public static Vocabulary add(Path folder, List<String> tokens, Predicate<String> special,
            Map<String, String> roles) {
        Vocabulary before = Vocabulary.read(folder);
        Set<String> known = IntStream.range(0, before.size()).mapToObj(before::token).flatMap(Optional::stream)
                .collect(Collectors.toSet());
        List<String> fresh = Stream.concat(tokens.stream(), roles.values().stream()).distinct()
                .filter(token -> !known.contains(token)).toList();
        if (fresh.contains("")) {
            throw new DataException("a special token is empty: expected a text such as <|end|>");
        }
        boolean listed = !new VocabularyReader(folder).isTrie();
        if (listed && !Files.isRegularFile(folder.resolve(TOKENIZER))) { write(folder, Tokenizer.json(folder)); }
        change(folder.resolve(listed ? TOKENIZER : CONFIG), file -> {
            for (int i = 0; i < fresh.size(); i++) {
                int id = before.size() + i;
                ObjectNode entry = listed
                        ? file.withArray("/added_tokens").addObject().put("id", id)
                        : file.withObject("/added_tokens_decoder").putObject(String.valueOf(id));
                entry.put("content", fresh.get(i)).put("single_word", false).put("lstrip", false).put("rstrip", false)
                        .put("normalized", false)
                        .put("special", special.test(fresh.get(i)) || roles.containsValue(fresh.get(i)));
            }
        });
        for (String name : List.of(CONFIG, "special_tokens_map.json")) {
            change(folder.resolve(name), file -> {
                roles.forEach(file::put);
                if (listed) { file.remove("added_tokens_decoder"); } // tokenizer.json has them all
            });
        }
        return Vocabulary.read(folder);
    }

    private static void write(Path folder, byte[] tokenizer) {
        try {
            Files.write(folder.resolve(TOKENIZER), tokenizer);
        } catch (IOException e) {
            throw new DataException("cannot write " + folder.resolve(TOKENIZER) + ": " + e.getMessage(), e);
        }
    }

    /** Writes the ids of tokens with a role to a JSON file next to the tokenizer, if it exists. */
    public static void writeIds(Path file, Vocabulary vocabulary) {
        if (Files.isRegularFile(file)) { change(file, config -> putIds(config, vocabulary)); }
    }

    public static void putIds(ObjectNode config, Vocabulary vocabulary) {
        for (String role : List.of("bos_token", "eos_token", "pad_token")) {
            Integer id = vocabulary.roles().get(role);
            if (id == null) {
                config.putNull(role + "_id");
            } else if (!contains(config.path(role + "_id"), id)) { config.put(role + "_id", id); }
        }
    }

    /** Generation may end at several tokens. */
    private static boolean contains(JsonNode ids, int id) {
        return ids.isArray() && ids.valueStream().anyMatch(each -> each.asInt(-1) == id);
    }

    /** The object that a file holds, empty if there is no file. */
    static ObjectNode read(Path file) {
        return Files.isRegularFile(file) ? JsonNodes.object(JSON.readTree(file.toFile())) : JSON.createObjectNode();
    }

    static void change(Path file, Consumer<ObjectNode> how) {
        try {
            ObjectNode content = read(file);
            how.accept(content);
            Files.writeString(file, JSON.writeValueAsString(content) + "\n");
        } catch (IOException e) {
            throw new DataException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }
}
