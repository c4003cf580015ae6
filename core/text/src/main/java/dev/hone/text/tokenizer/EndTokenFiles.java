package dev.hone.text.tokenizer;

import module java.base;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/**
 * Writes the end token of replies to the files of a saved model, so that other programs stop there: transformers and
 * vLLM read {@code generation_config.json} and {@code config.json}, GGUF converters and tokenizers the {@code
 * eos_token}.
 */
public final class EndTokenFiles {
    private static final String IDS = "eos_token_id";
    private static final String ROLE = "eos_token";

    private EndTokenFiles() {}

    /**
     * Adds an end token to all files without it. Existing end tokens do not change, nor does the tokenizer's {@code
     * eos_token} if the chat template uses it.
     *
     * @param folder of a model, or of an adapter, which has no {@code config.json}; with a tokenizer
     * @param id of the token with which replies end in the training data
     */
    public static void name(Path folder, int id) {
        Path config = folder.resolve("config.json");
        Path generation = folder.resolve("generation_config.json");
        List<Integer> named = ids(generation).isEmpty() ? ids(config) : ids(generation);
        boolean known = named.contains(id);
        boolean whole = Files.isRegularFile(config);
        if (!known && whole) { AddedTokens.change(config, file -> file.put(IDS, id)); }
        if (!known && (whole || Files.isRegularFile(generation))) {
            AddedTokens.change(generation, file -> {
                ArrayNode all = file.putArray(IDS).add(id);
                named.forEach(all::add);
            });
        }
        Path words = folder.resolve("tokenizer_config.json");
        JsonNode role = AddedTokens.read(words).path(ROLE);
        boolean missing = role.isMissingNode() || role.isNull();
        if (missing || !known && !writesEnd(folder)) {
            String text = Vocabulary.read(folder).token(id).orElseThrow();
            AddedTokens.change(words, file -> file.put(ROLE, text));
            Path map = folder.resolve("special_tokens_map.json");
            if (Files.isRegularFile(map)) { AddedTokens.change(map, file -> file.put(ROLE, text)); }
        }
    }

    /** Gives an adapter's folder the end tokens in its base's {@code config.json}, unless it names some. */
    public static void inherit(Path adapter, List<Integer> ofBase) {
        Path generation = adapter.resolve("generation_config.json");
        if (!ids(generation).isEmpty()) { return; }
        AddedTokens.change(generation, file -> { if (!ofBase.isEmpty()) { ofBase.forEach(file.putArray(IDS)::add); } });
    }

    /** Writes the end token that an adapter has added to those of its base into the merged model's {@code config.json}. */
    public static void merge(Path base, Path merged) {
        List<Integer> known = Stream.of("generation_config.json", "config.json")
                .flatMap(name -> ids(base.resolve(name)).stream()).toList();
        ids(merged.resolve("generation_config.json")).stream().filter(id -> !known.contains(id)).findFirst()
                .ifPresent(id -> AddedTokens.change(merged.resolve("config.json"), file -> file.put(IDS, id)));
    }

    private static List<Integer> ids(Path file) {
        JsonNode ids = AddedTokens.read(file).path(IDS);
        return (ids.isArray() ? ids.valueStream() : Stream.of(ids)).filter(JsonNode::isInt).map(JsonNode::intValue)
                .toList();
    }

    /** Whether the chat template writes the tokenizer's end token, so that another one would change its texts. */
    private static boolean writesEnd(Path folder) {
        try {
            Path template = folder.resolve("chat_template.jinja");
            return (Files.isRegularFile(template)
                    ? Files.readString(template)
                    : AddedTokens.read(folder.resolve("tokenizer_config.json")).path("chat_template").toString())
                    .contains(ROLE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
