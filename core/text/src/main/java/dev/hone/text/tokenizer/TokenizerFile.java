package dev.hone.text.tokenizer;

import module java.base;
import dev.hone.config.io.JsonNodes;
import dev.hone.text.DataException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A {@code tokenizer.json} that is changed in memory and then written. Existing tokens always keep their ids. */
public final class TokenizerFile {
    private static final String NAME = "tokenizer.json";
    /** Files that describe the tokenizer before its change. */
    private static final List<String> OUTDATED = List.of("vocab.json", "merges.txt", "vocab.txt", "tokenizer.model");

    private final Path folder;
    private final Vocabulary vocabulary;
    private final ObjectNode json;
    private final ObjectNode model;

    private TokenizerFile(Path folder) {
        if (new VocabularyReader(folder).isTrie()) {
            throw new DataException("the tokenizer in " + folder + " is a list of byte strings (RWKV's trie), expected"
                    + " a tokenizer.json: only these can be merged or get single digits");
        }
        this.folder = folder;
        this.vocabulary = Vocabulary.read(folder);
        this.json = JsonNodes.object(JsonMapper.shared().readTree(Tokenizer.json(folder)));
        this.model = json.withObject("/model");
    }

    /** @throws DataException if the folder has no tokenizer that {@link Tokenizer#json} can read */
    public static TokenizerFile read(Path folder) { return new TokenizerFile(folder); }

    /**
     * Completes the copy of a tokenizer that has only a SentencePiece model with its {@code tokenizer.json}. Other
     * programs and later versions of Hone then get the same tokens. Skips other tokenizers.
     */
    public static void convertSentencePiece(Path from, Path copy) {
        if (Tokenizer.file(from).filter(SlowTokenizer::isConverted).isEmpty()) { return; }
        byte[] converted = Tokenizer.json(from);
        try {
            if (Files.isSameFile(from, copy)) { return; }
            Files.write(copy.resolve(NAME), converted);
        } catch (IOException e) {
            throw new DataException("cannot write the tokenizer to " + copy + ": " + e.getMessage(), e);
        }
        if (JsonMapper.shared().readTree(converted).at("/pre_tokenizer/prepend_scheme").asString("").equals("never")) {
            // transformers rebuilds this step from the configuration
            AddedTokens.change(copy.resolve("tokenizer_config.json"), config -> config.put("add_prefix_space", false));
        }
    }

    /** Makes each digit from 0 to 9 a separate token, as Open-Assistant's {@code per_digit_tokens} does. */
    public void splitDigits() {
        JsonNode former = json.path("pre_tokenizer");
        ArrayNode steps = json.putObject("pre_tokenizer").put("type", "Sequence").putArray("pretokenizers");
        addSteps(former, "pretokenizers", steps);
        // last, because other steps would put a blank before each digit
        steps.addObject().put("type", "Split").put("behavior", "Isolated").put("invert", false).putObject("pattern")
                .put("Regex", "[0-9]");
    }

    /** Reads each line break inside a text as a pilcrow, which the vocabularies of BERT and DeBERTa have. */
    public void markLineBreaks() {
        JsonNode former = json.path("normalizer");
        ArrayNode steps = json.putObject("normalizer").put("type", "Sequence").putArray("normalizers");
        steps.addObject().put("type", "Strip").put("strip_left", true).put("strip_right", true);
        steps.addObject().put("type", "Replace").put("content", " ¶ ").putObject("pattern").put("String", "\n");
        addSteps(former, "normalizers", steps);
    }

    private static void addSteps(JsonNode former, String list, ArrayNode steps) {
        if (former.has(list)) {
            former.get(list).forEach(steps::add);
        } else if (former.isObject()) { steps.add(former); }
    }

    /**
     * Appends the ordinary tokens of another tokenizer that this one lacks. With BPE, any two tokens that spell a new
     * one are merged, as in SentencePiece, but only after all existing merges.
     *
     * @return the number of new tokens
     * @throws DataException if the tokenizers are of different kinds, or if the other one has no new token
     */
    public int merge(TokenizerFile other) {
        if (!kind().equals(other.kind())) {
            throw new DataException("the tokenizer in " + other.folder + " is " + other.kind() + ", expected " + kind()
                    + " like that in " + folder + ": their tokens spell texts differently. Merge one of the same kind");
        }
        Map<String, Integer> ids = ids();
        Set<String> added = other.json.path("added_tokens").valueStream()
                .map(token -> token.path("content").asString(""))
                .collect(Collectors.toSet());
        List<Integer> fresh = IntStream.range(0, other.vocabulary.size()).filter(id -> !other.vocabulary.isSpecial(id)
                && other.vocabulary.token(id).filter(token -> !ids.containsKey(token) && !added.contains(token))
                        .isPresent())
                .boxed().toList();
        if (fresh.isEmpty()) {
            throw new DataException("the tokenizer in " + other.folder + " has no token that the one in " + folder
                    + " lacks: expected another vocabulary");
        }
        if (model.get("vocab") instanceof ArrayNode scored) {
            for (int id = scored.size(); id < size(ids); id++) { // the position is the id
                scored.addArray().add(vocabulary.token(id).orElse("<unused_" + id + ">")).add(0.0);
            }
            fresh.forEach(id -> scored.add(other.model.path("vocab").path(id)));
        } else {
            append(ids, fresh.stream().map(id -> other.vocabulary.token(id).orElseThrow()).toList());
        }
        return fresh.size();
    }

    /** The id of each token, including added ones. */
    private Map<String, Integer> ids() {
        Map<String, Integer> ids = new LinkedHashMap<>();
        JsonNode tokens = model.path("vocab");
        tokens.forEachEntry((token, id) -> ids.put(token, id.asInt()));
        for (int id = 0; tokens.isArray() && id < tokens.size(); id++) {
            ids.put(tokens.get(id).path(0).asString(""), id);
        }
        json.path("added_tokens")
                .forEach(token -> ids.putIfAbsent(token.path("content").asString(""), token.path("id").asInt()));
        return ids;
    }

    private static int size(Map<String, Integer> ids) { return Collections.max(ids.values()) + 1; }

    private void append(Map<String, Integer> ids, List<String> fresh) {
        int next = size(ids);
        for (String token : fresh) { ids.put(token, next++); }
        // also the added tokens, which the tokenizers library would otherwise move behind the new ones
        ids.forEach(model.putObject("vocab")::put);
        if (!(model.get("merges") instanceof ArrayNode merges)) { return; }
        for (int i = 0; i < merges.size(); i++) { // the form "left right" cannot express tokens with blanks
            if (merges.get(i).isString()) {
                String[] pair = merges.get(i).stringValue().split(" ", 2);
                merges.set(i, merges.arrayNode().add(pair[0]).add(pair[pair.length - 1]));
            }
        }
        String prefix = text("continuing_subword_prefix");
        for (String token : fresh) {
            for (int cut = 1; cut < token.length(); cut++) {
                String left = token.substring(0, cut);
                String right = prefix + token.substring(cut);
                if (ids.containsKey(left) && ids.containsKey(right)) { merges.addArray().add(left).add(right); }
            }
        }
    }

    private String text(String key) { return model.path(key).isString() ? model.get(key).stringValue() : ""; }

    /** Describes how tokens spell texts. Older files do not name their type. */
    private String kind() {
        String type = model.has("merges") ? "BPE" : model.path("vocab").isArray() ? "Unigram" : text("type");
        boolean bytes = Stream.of("pre_tokenizer", "decoder")
                .anyMatch(step -> json.path(step).findValuesAsString("type").contains("ByteLevel"));
        String marks = text("continuing_subword_prefix") + text("end_of_word_suffix");
        return (bytes ? "byte-level " : "character-level ") + (type.isEmpty() ? "WordPiece" : type)
                + (marks.isEmpty() ? "" : " with the mark " + marks);
    }

    /** Replaces the tokenizer in a folder that has a copy of the files from which this one was read. */
    public void write(Path out) {
        try {
            Files.write(out.resolve(NAME), JsonMapper.shared().writeValueAsBytes(json));
            for (String name : OUTDATED) { Files.deleteIfExists(out.resolve(name)); }
        } catch (IOException e) {
            throw new DataException("cannot write the tokenizer to " + out + ": " + e.getMessage(), e);
        }
        AddedTokens.change(out.resolve("tokenizer_config.json"), config -> {
            // the class of a family in transformers would rebuild its own steps instead of reading the file's
            config.put("tokenizer_class", "PreTrainedTokenizerFast");
            new TreeMap<>(vocabulary.roles())
                    .forEach((role, id) -> config.put(role, vocabulary.token(id).orElseThrow()));
        });
    }
}
