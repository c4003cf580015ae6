package dev.hone.text.tokenizer;

import static tools.jackson.core.JsonToken.END_ARRAY;
import static tools.jackson.core.JsonToken.END_OBJECT;
import static tools.jackson.core.JsonToken.START_ARRAY;
import static tools.jackson.core.JsonToken.START_OBJECT;
import static tools.jackson.core.JsonToken.VALUE_STRING;

import module java.base;
import dev.hone.config.io.JsonNodes;
import dev.hone.text.DataException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Reads a {@link Vocabulary}. The merges, which are the largest part of tokenizer.json, are skipped. */
final class VocabularyReader {
    /** Maximum id; a larger one means that the file is damaged. */
    private static final int MAX_ID = 1 << 24;
    private static final String CONFIG = "tokenizer_config.json";
    private static final String ROLES_FILE = "special_tokens_map.json";
    private static final List<String> ROLES = List.of("bos_token", "eos_token", "pad_token", "unk_token", "cls_token",
            "sep_token", "mask_token");
    // interning a quarter of a million distinct field names would only fill Jackson's symbol table
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES).build();

    private final Path folder;
    private final Path file;
    private final Map<String, Integer> ids = new HashMap<>();
    /** The tokens that the tokenizer adds before and after a text. */
    private String begin = "";
    private String end = "";
    private final List<JsonNode> added = new ArrayList<>();
    private @Nullable String[] tokens = new String[1 << 12];
    private int size;

    VocabularyReader(Path folder) {
        this.folder = folder;
        this.file = tokenizerFile(folder);
    }

    /** The tokenizer file of a model folder; the exception for a missing one has advice. */
    static Path tokenizerFile(Path folder) {
        Optional<Path> file = Tokenizer.file(folder);
        if (file.isPresent()) { return file.get(); }
        if (!Files.isDirectory(folder)) {
            throw new DataException(folder + " is not a folder: expected a model folder that holds tokenizer.json");
        }
        Optional<String> old = List.of("tokenizer.model", "spiece.model", "sentencepiece.bpe.model", "vocab.json",
                "tokenizer.pkl", "tokenizer.pickle").stream()
                .filter(name -> Files.exists(folder.resolve(name))).findFirst();
        if (old.isPresent()) { throw SlowTokenizer.other(folder, old.get()); }
        throw new DataException(folder
                + " has no tokenizer.json: expected one next to config.json; copy it from the model's page or from its"
                + " base model");
    }

    Path file() { return file; }

    Vocabulary read() {
        if (isTrie()) { return read(TrieFile.read(file)); }
        readJson();
        return vocabulary();
    }

    private Vocabulary vocabulary() {
        Set<Integer> special = new HashSet<>();
        for (JsonNode token : added) { // after the model's tokens: an added token with the same text has priority
            int id = token.path("id").asInt(-1);
            add(token.path("content").asString(""), id);
            if (token.path("special").asBoolean(false)) { special.add(id); }
        }
        return new Vocabulary(Arrays.copyOf(tokens, size), special, roles(), id(begin), id(end));
    }

    private OptionalInt id(String token) {
        return ids.containsKey(token) ? OptionalInt.of(ids.get(token)) : OptionalInt.empty();
    }

    /** Whether the tokenizer is a list of byte strings instead of a tokenizer.json. */
    boolean isTrie() { return !isListed() && TrieFile.in(folder).isPresent(); }

    private boolean isListed() { return file.endsWith("tokenizer.json"); }

    /** The content of tokenizer.json, or its equivalent from older files. */
    byte[] json() {
        if (isTrie()) { throw broken("it is a list of byte strings, expected a tokenizer.json"); }
        if (!isListed()) { return SlowTokenizer.read(file); }
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new DataException("cannot read " + file + ": " + e + "; copy it again", e);
        }
    }

    /** Whether the tokenizer adds its begin token; that of RWKV 5 does so although its files do not mention it. */
    boolean beginsTexts() {
        JsonNode config = optional(CONFIG);
        return config.path("add_bos_token")
                .asBoolean(config.path("tokenizer_class").asString("").equals("Rwkv5Tokenizer"));
    }

    /** Special tokens are in other files. If they do not name the token with id 0, it is the begin token. */
    Vocabulary read(List<byte[]> pieces) {
        for (int id = 1; id < pieces.size(); id++) {
            if (pieces.get(id).length > 0) { add(TrieFile.text(pieces.get(id)), id); }
        }
        optional("added_tokens.json").forEachEntry((text, id) -> list(id.asInt(-1), text, true));
        optional(CONFIG).path("added_tokens_decoder").forEachEntry((id, token) -> list(
                id.matches("\\d{1,8}") ? Integer.parseInt(id) : -1, text(token),
                token.path("special").asBoolean(false)));
        if (tokens[0] == null) {
            list(0, Stream.of(CONFIG, ROLES_FILE).map(name -> text(optional(name).path("bos_token")))
                    .filter(text -> !text.isEmpty() && !ids.containsKey(text)).findFirst().orElse("<|endoftext|>"),
                    true);
        }
        return vocabulary();
    }

    private void list(int id, String text, boolean special) {
        add(text, id);
        added.add(JsonNodeFactory.instance.objectNode().put("id", id).put("content", text).put("special", special));
    }

    private void readJson() {
        try (JsonParser parser = isListed()
                ? JSON.createParser(ObjectReadContext.empty(), file)
                : JSON.createParser(ObjectReadContext.empty(), SlowTokenizer.read(file))) {
            if (parser.nextToken() != START_OBJECT) { throw broken("expected a JSON object"); }
            while (parser.nextToken() != END_OBJECT) {
                String name = parser.currentName();
                parser.nextToken();
                switch (name) {
                    case "model" -> readModel(parser);
                    case "added_tokens" -> JsonNodes.value(parser).forEach(added::add);
                    case "normalizer", "pre_tokenizer", "decoder" -> requirePatterns(name, JsonNodes.value(parser));
                    case "post_processor" -> readAround(JsonNodes.value(parser));
                    default -> parser.skipChildren();
                }
            }
        } catch (JacksonException e) {
            throw new DataException(file + " cannot be read as JSON (" + e.getOriginalMessage()
                    + "): the file is damaged or incomplete; download or copy it again", e);
        }
        if (ids.isEmpty()) { throw broken("found no vocabulary under model.vocab"); }
    }

    /** Reads the tokens that the tokenizer adds to a text: [CLS] … [SEP], a begin token, T5's end token. */
    private void readAround(JsonNode processor) {
        processor.path("processors").forEach(this::readAround);
        if (processor.path("cls").isArray()) { // BertProcessing, RobertaProcessing
            begin = processor.path("cls").path(0).asString("");
            end = processor.path("sep").path(0).asString("");
        }
        JsonNode single = processor.path("single"); // TemplateProcessing
        if (single.isArray() && !single.isEmpty()) {
            begin = single.path(0).path("SpecialToken").path("id").asString("");
            end = single.path(single.size() - 1).path("SpecialToken").path("id").asString("");
        }
    }

    private void add(String token, int id) {
        if (id < 0 || id >= MAX_ID) { throw broken("token id " + id + " is outside 0 to " + (MAX_ID - 1)); }
        if (id >= tokens.length) { tokens = Arrays.copyOf(tokens, Math.max(id + 1, 2 * tokens.length)); }
        tokens[id] = token;
        ids.put(token, id);
        size = Math.max(size, id + 1);
    }

    private void readModel(JsonParser parser) {
        if (parser.currentToken() != START_OBJECT) { throw broken("expected an object under model"); }
        while (parser.nextToken() != END_OBJECT) {
            boolean vocabulary = parser.currentName().equals("vocab");
            JsonToken value = parser.nextToken();
            if (vocabulary && value == START_OBJECT) {
                while (parser.nextToken() != END_OBJECT) {
                    String token = parser.currentName();
                    parser.nextToken();
                    add(token, parser.getIntValue());
                }
            } else if (vocabulary && value == START_ARRAY) {
                readScored(parser);
            } else {
                parser.skipChildren();
            }
        }
    }

    /** The native library hangs for an empty pattern, and ends the process for a pattern with too many steps. */
    private void requirePatterns(String step, JsonNode part) {
        JsonNode pattern = part.path("pattern");
        if (pattern.path("String").isString() && pattern.path("String").stringValue().isEmpty()) {
            throw broken(step + " has an empty pattern, expected a text to look for");
        }
        if (pattern.path("Regex").isString()) {
            try {
                PatternCheck.require(pattern.path("Regex").stringValue());
            } catch (DataException e) {
                throw new DataException("the pattern of " + step + " in " + file + " " + e.getMessage() + "; use the"
                        + " tokenizer.json that the model was published with", e);
            }
        }
        part.forEach(inner -> requirePatterns(step, inner));
    }

    /** Unigram models have pairs of token and score; the index is the id. */
    private void readScored(JsonParser parser) {
        for (int id = 0; parser.nextToken() != END_ARRAY; id++) {
            if (parser.currentToken() != START_ARRAY || parser.nextToken() != VALUE_STRING) {
                throw broken("entry " + id + " of the list model.vocab is not a pair of token and score");
            }
            add(parser.getString(), id);
            while (parser.nextToken() != END_ARRAY) { parser.skipChildren(); }
        }
    }

    private DataException broken(String problem) {
        return new DataException(
                file + " is not a " + file.getFileName() + ": " + problem + "; download or copy it again");
    }

    /** Priority: tokenizer_config.json, then special_tokens_map.json, then the ids in config.json. */
    private Map<String, Integer> roles() {
        Map<String, Integer> roles = new HashMap<>();
        if (isTrie()) { ROLES.subList(0, 2).forEach(role -> roles.put(role, 0)); } // both, unless a file has other values
        JsonNode config = optional("config.json");
        for (String role : List.of("bos_token", "eos_token", "pad_token")) {
            JsonNode value = config.path(role + "_id");
            int id = (value.isArray() ? value.path(0) : value).asInt(-1);
            if (ids.containsValue(id)) { roles.put(role, id); }
        }
        rolesByText(roles, ROLES_FILE);
        rolesByText(roles, CONFIG);
        return roles;
    }

    private void rolesByText(Map<String, Integer> roles, String name) {
        JsonNode config = optional(name);
        for (String role : ROLES) {
            JsonNode value = config.path(role);
            String text = text(value);
            if (ids.containsKey(text)) {
                roles.put(role, ids.get(text));
            } else if (!text.isEmpty() && (role.equals("eos_token") || role.equals("bos_token"))) {
                throw new DataException(
                        "%s names %s %s, which %s does not have; expected one of its tokens, for example %s"
                                .formatted(folder.resolve(name), role, text, file.getFileName(), added.stream()
                                        .map(token -> token.path("content").asString("")).limit(5).toList()));
            }
        }
    }

    private static String text(JsonNode token) {
        return (token.isObject() ? token.path("content") : token).asString("");
    }

    private JsonNode optional(String name) {
        Path config = folder.resolve(name);
        try {
            return Files.isRegularFile(config)
                    ? JsonNodes.read(JSON, config)
                    : JsonNodeFactory.instance.objectNode();
        } catch (JacksonException e) {
            throw new DataException(config + " cannot be read as JSON (" + e.getOriginalMessage()
                    + "): the file is damaged; copy it again", e);
        }
    }
}
