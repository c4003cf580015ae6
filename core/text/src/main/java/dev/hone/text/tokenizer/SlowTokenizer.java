package dev.hone.text.tokenizer;

import module java.base;
import dev.hone.config.io.JsonNodes;
import dev.hone.text.DataException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts the vocabulary files of older models ("slow tokenizers") to a {@code tokenizer.json} in memory: {@code
 * vocab.txt} of BERT, {@code vocab.json} with {@code merges.txt} of GPT-2 and RoBERTa, {@code spiece.model} of T5, {@code
 * spm.model} of DeBERTa, {@code tokenizer.model} of Llama, Gemma and ChatGLM.
 * The result equals that of transformers 5, except that merges
 * and the space before a text follow the SentencePiece model, as in pretraining. The special tokens
 * in a vocabulary determine its type.
 */
final class SlowTokenizer {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String WORDS = "vocab.txt";
    private static final String PIECES = "vocab.json";
    private static final String MERGES = "merges.txt";
    private static final String UNIGRAM = "spiece.model";
    private static final String ENCODER_UNIGRAM = "spm.model";
    private static final String SCORED = "tokenizer.model";
    /** The conversion of this file for each {@link #kind}. */
    private static final ResourceBundle CONVERSIONS = ResourceBundle.getBundle("dev.hone.text.tokenizer.sentencepiece");
    private static final String CONFIG = "tokenizer_config.json";

    /** Number of tokens that T5 adds after those in its file, unless {@code extra_ids} is set. */
    private static final int EXTRA_IDS = 100;
    /** The tokens that ChatGLM adds after those in its file. ChatGLM 2 uses only the first five. */
    private static final List<String> GLM_TOKENS = List.of("[MASK]", "[gMASK]", "[sMASK]", "sop", "eop", "<|system|>",
            "<|user|>", "<|assistant|>", "<|observation|>");

    private final Path folder;
    /** Whether merges follow the ids of their results, as in transformers, and not the scores. */
    private final boolean byIds;
    private final JsonNode config;
    private final ObjectNode root;
    private final Set<Integer> addedIds = new HashSet<>();

    private SlowTokenizer(Path folder) {
        this.folder = folder;
        // A model that Hone has saved without a tokenizer.json was trained with these tokens.
        this.byIds = Files.exists(folder.resolve("hone.json"));
        this.config = optional(folder.resolve(CONFIG));
        this.root = JSON.createObjectNode().put("version", "1.0");
        this.root.putArray("added_tokens");
    }

    /** The vocabulary file of a folder, if it has one. */
    static Optional<Path> in(Path folder) {
        return Stream.of(WORDS, PIECES, UNIGRAM, ENCODER_UNIGRAM, SCORED)
                .filter(name -> has(folder, name) && switch (name) {
                    case PIECES -> has(folder, MERGES);
                    case SCORED -> CONVERSIONS.containsKey(kind(folder));
                    default -> true;
                }).findFirst().map(folder::resolve);
    }

    /** The name of the tokenizer's class or else of the model's family, without a version. */
    private static String kind(Path folder) {
        String name = optional(folder.resolve(CONFIG)).path("tokenizer_class").asString("");
        if (name.isEmpty()) { name = optional(folder.resolve("config.json")).path("model_type").asString(""); }
        return name.toLowerCase(Locale.ROOT).replaceFirst("tokenizer(fast)?$|\\d(_text)?$", "");
    }

    private static boolean has(Path folder, String file) { return Files.isRegularFile(folder.resolve(file)); }

    /** Whether a saved model needs Hone's conversion of a file, because other programs may convert it differently. */
    static boolean isConverted(Path file) {
        return file.endsWith(ENCODER_UNIGRAM) || file.endsWith(SCORED)
                && !CONVERSIONS.getString(kind(Objects.requireNonNull(file.getParent()))).equals("added_roles");
    }

    /**
     * Creates a {@code tokenizer.json}.
     *
     * @param file result of {@link #in}
     * @throws DataException if it is damaged or belongs to an unsupported tokenizer
     */
    static byte[] read(Path file) {
        SlowTokenizer tokenizer = new SlowTokenizer(Objects.requireNonNull(file.getParent()));
        try {
            switch (file.getFileName().toString()) {
                case WORDS -> tokenizer.wordPiece(Files.readAllLines(file));
                case PIECES -> tokenizer.byteLevel(file);
                case SCORED -> tokenizer.scored(SentencePieceModel.read(file, SentencePieceModel.BPE));
                case ENCODER_UNIGRAM ->
                    tokenizer.encoderUnigram(SentencePieceModel.read(file, SentencePieceModel.UNIGRAM));
                default -> tokenizer.unigram(SentencePieceModel.read(file, SentencePieceModel.UNIGRAM));
            }
        } catch (IOException | JacksonException e) {
            throw new DataException(file + " cannot be read as a vocabulary (" + e.getMessage()
                    + "): it is damaged or incomplete; download or copy it again", e);
        }
        tokenizer.addListed();
        // The library numbers new tokens in the order of this list.
        List<JsonNode> added = tokenizer.root.path("added_tokens").valueStream()
                .sorted(Comparator.comparingInt(token -> token.path("id").asInt())).toList();
        tokenizer.root.putArray("added_tokens").addAll(added);
        return JSON.writeValueAsBytes(tokenizer.root);
    }

    private void wordPiece(List<String> words) {
        ObjectNode model = root.putObject("model").put("type", "WordPiece").put("unk_token", role("unk_token", "[UNK]"))
                .put("continuing_subword_prefix", "##").put("max_input_chars_per_word", 100);
        ObjectNode vocabulary = model.putObject("vocab");
        for (int id = 0; id < words.size(); id++) { vocabulary.put(words.get(id), id); }
        boolean lower = config.path("do_lower_case").asBoolean(true);
        ObjectNode normalizer = root.putObject("normalizer").put("type", "BertNormalizer").put("clean_text", true)
                .put("handle_chinese_chars", config.path("tokenize_chinese_chars").asBoolean(true))
                .put("lowercase", lower);
        JsonNode accents = config.path("strip_accents");
        if (accents.isBoolean()) {
            normalizer.put("strip_accents", accents.booleanValue());
        } else {
            normalizer.putNull("strip_accents");
        }
        root.putObject("pre_tokenizer").put("type", "BertPreTokenizer");
        root.putObject("decoder").put("type", "WordPiece").put("prefix", "##").put("cleanup", true);
        encoderTokens(vocabulary);
    }

    /** BERT's special tokens, and their places around one or two texts. */
    private void encoderTokens(ObjectNode vocabulary) {
        String begin = role("cls_token", "[CLS]");
        String end = role("sep_token", "[SEP]");
        for (String token : List.of(role("pad_token", "[PAD]"), role("unk_token", "[UNK]"), begin, end,
                role("mask_token", "[MASK]"))) {
            special(vocabulary, token);
        }
        ObjectNode around = template(vocabulary, List.of(begin, end));
        ArrayNode single = around.putArray("single");
        ArrayNode pair = around.putArray("pair");
        for (ArrayNode form : List.of(single, pair)) {
            mark(form, begin, 0);
            sequence(form, "A", 0);
            mark(form, end, 0);
        }
        sequence(pair, "B", 1);
        mark(pair, end, 1);
    }

    private void byteLevel(Path file) throws IOException {
        ObjectNode model = root.putObject("model").put("type", "BPE").put("continuing_subword_prefix", "")
                .put("end_of_word_suffix", "").put("fuse_unk", false);
        ObjectNode vocabulary = JsonNodes.object(JSON.readTree(file.toFile()));
        model.set("vocab", vocabulary);
        ArrayNode merges = model.putArray("merges");
        Files.readAllLines(folder.resolve(MERGES)).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#version")).forEach(merges::add);
        boolean spaced = config.path("add_prefix_space").asBoolean(false);
        root.putObject("pre_tokenizer").put("type", "ByteLevel").put("add_prefix_space", spaced)
                .put("trim_offsets", true);
        root.putObject("decoder").put("type", "ByteLevel").put("add_prefix_space", true).put("trim_offsets", true);
        String begins = "add_bos_token";
        if (vocabulary.has(role("mask_token", "<mask>")) && !config.has(begins)) { // an encoder
            String begin = role("cls_token", "<s>");
            String end = role("sep_token", "</s>");
            for (String token : List.of(begin, role("pad_token", "<pad>"), end, role("unk_token", "<unk>"),
                    role("mask_token", "<mask>"))) {
                special(vocabulary, token);
            }
            ObjectNode around = root.putObject("post_processor").put("type", "RobertaProcessing")
                    .put("trim_offsets", true).put("add_prefix_space", spaced);
            around.putArray("sep").add(end).add(id(vocabulary, end));
            around.putArray("cls").add(begin).add(id(vocabulary, begin));
            return;
        }
        String usual = "<|endoftext|>";
        String begin = role("bos_token", usual);
        if (!vocabulary.has(role("eos_token", usual))) { throw other(folder, PIECES); }
        Stream.of(begin, role("eos_token", usual), role("unk_token", usual), role("pad_token", usual)).distinct()
                .filter(vocabulary::has).forEach(token -> special(vocabulary, token));
        if (config.path(begins).asBoolean(false)) {
            ObjectNode around = template(vocabulary, List.of(begin));
            for (String name : List.of("single", "pair")) {
                ArrayNode form = around.putArray(name);
                mark(form, begin, 0);
                sequence(form, "A", 0);
            }
            sequence(around.withArray("/pair"), "B", 1);
        }
    }

    /** Writes the model, and returns the ids of its pieces. */
    private ObjectNode unigramModel(SentencePieceModel pieces) {
        ObjectNode model = root.putObject("model").put("type", "Unigram").put("unk_id", pieces.unknown())
                .put("byte_fallback", false);
        ArrayNode vocabulary = model.putArray("vocab");
        ObjectNode ids = JSON.createObjectNode();
        pieces.pieces().forEach(piece -> {
            ids.put(piece.text(), vocabulary.size());
            vocabulary.addArray().add(piece.text()).add((double) piece.score());
        });
        return ids;
    }

    private static void precompiled(ObjectNode normalizer, SentencePieceModel pieces) {
        normalizer.put("type", "Precompiled").put("precompiled_charsmap",
                Base64.getEncoder().encodeToString(pieces.characters()));
    }

    /** @param before the types of pre-tokenizers that run first */
    private void metaspace(List<String> before) {
        ArrayNode steps = root.putObject("pre_tokenizer").put("type", "Sequence").putArray("pretokenizers");
        before.forEach(type -> steps.addObject().put("type", type));
        for (ObjectNode step : List.of(steps.addObject(), root.putObject("decoder"))) {
            step.put("type", "Metaspace").put("replacement", "\u2581").put("prepend_scheme", "always").put("split",
                    true);
        }
    }

    private void encoderUnigram(SentencePieceModel pieces) {
        ObjectNode ids = unigramModel(pieces);
        ids.putIfAbsent(role("mask_token", "[MASK]"), ids.numberNode(pieces.pieces().size()));
        ArrayNode steps = root.putObject("normalizer").put("type", "Sequence").putArray("normalizers");
        if (config.path("do_lower_case").asBoolean(false)) { steps.addObject().put("type", "Lowercase"); }
        if (pieces.characters().length > 0) { precompiled(steps.addObject(), pieces); }
        steps.addObject().put("type", "Strip").put("strip_left", false).put("strip_right", true);
        steps.addObject().put("type", "Replace").put("content", " ").putObject("pattern").put("Regex", " {2,}");
        metaspace(config.path("split_by_punct").asBoolean(false) ? List.of("Punctuation") : List.of());
        encoderTokens(ids);
    }

    private void unigram(SentencePieceModel pieces) {
        String end = role("eos_token", "</s>");
        if (pieces.pieces().size() < 2 || !pieces.pieces().get(1).text().equals(end)) {
            throw other(folder, UNIGRAM); // XLNet, ALBERT
        }
        ObjectNode ids = unigramModel(pieces);
        ArrayNode vocabulary = root.withArray("/model/vocab");
        List.of(role("pad_token", "<pad>"), end, role("unk_token", "<unk>"))
                .forEach(token -> special(ids, token));
        for (int extra = config.path("extra_ids").asInt(EXTRA_IDS) - 1; extra >= 0; extra--) {
            String token = "<extra_id_" + extra + ">";
            ids.put(token, vocabulary.size());
            vocabulary.addArray().add(token).add(0.0);
            special(ids, token);
        }
        if (pieces.characters().length > 0) { precompiled(root.putObject("normalizer"), pieces); }
        metaspace(List.of("WhitespaceSplit"));
        ObjectNode around = template(ids, List.of(end));
        for (String name : List.of("single", "pair")) {
            sequence(around.putArray(name), "A", 0);
            mark(around.withArray("/" + name), end, 0);
        }
        sequence(around.withArray("/pair"), "B", 0);
        mark(around.withArray("/pair"), end, 0);
    }

    private void scored(SentencePieceModel pieces) {
        switch (CONVERSIONS.getString(kind(folder))) {
            case "added_roles" -> glm(pieces);
            case "plain" -> bpe(pieces, false, "<bos>", "<eos>");
            default -> {
                boolean spaced = config.hasNonNull("add_prefix_space")
                        ? config.path("add_prefix_space").asBoolean(true)
                        : pieces.spaced() || byIds;
                bpe(pieces, spaced, "<s>", "</s>");
                root.putNull("normalizer").putObject("pre_tokenizer").put("type", "Metaspace")
                        .put("replacement", "\u2581").put("split", false)
                        .put("prepend_scheme",
                                !spaced ? "never" : config.path("legacy").asBoolean(false) ? "always" : "first");
            }
        }
    }

    private void bpe(SentencePieceModel pieces, boolean spaced, String usualBegin, String usualEnd) {
        List<String> tokens = pieces.pieces().stream().map(SentencePieceModel.Piece::text).toList();
        root.setAll(ScoredBpe.json(tokens, pieces.pieces().stream().map(piece -> byIds ? 0f : piece.score()).toList(),
                pieces.unknown(), spaced, !byIds));
        ObjectNode ids = root.withObject("/model").putObject("vocab");
        addListed(); // their flags have priority
        for (int id = 0; id < tokens.size(); id++) {
            ids.put(tokens.get(id), id);
            if (pieces.pieces().get(id).isSymbol()) {
                add(id, tokens.get(id), JSON.createObjectNode().put("special", pieces.pieces().get(id).isSpecial()));
            }
        }
        ObjectNode known = ids.deepCopy();
        root.withArray("/added_tokens")
                .forEach(token -> known.set(token.path("content").asString(""), token.path("id")));
        List<String> before = config.path("add_bos_token").asBoolean(false)
                ? List.of(role("bos_token", usualBegin))
                : List.of();
        List<String> after = config.path("add_eos_token").asBoolean(false)
                ? List.of(role("eos_token", usualEnd))
                : List.of();
        ObjectNode around = template(known, Stream.concat(before.stream(), after.stream()).toList());
        enclosed(around.putArray("single"), before, 0, after);
        enclosed(around.putArray("pair"), before, 0, after);
        enclosed(around.withArray("/pair"), before, 1, after);
    }

    private static void enclosed(ArrayNode form, List<String> before, int type, List<String> after) {
        before.forEach(token -> mark(form, token, type));
        sequence(form, type == 0 ? "A" : "B", type);
        after.forEach(token -> mark(form, token, type));
    }

    private void glm(SentencePieceModel pieces) {
        List<String> tokens = pieces.pieces().stream().map(SentencePieceModel.Piece::text).toList();
        List<Float> scores = pieces.pieces().stream().map(SentencePieceModel.Piece::score).toList();
        // A saved model does not record the order of these merges, so it must never change.
        root.setAll(ScoredBpe.json(tokens, scores, pieces.unknown(), true, false));
        ObjectNode ids = root.withObject("/model").putObject("vocab");
        for (int id = 0; id < tokens.size(); id++) { ids.put(tokens.get(id), id); }
        List.of("<unk>", "<s>", "</s>").forEach(token -> special(ids, token));
        for (int index = 0; index < GLM_TOKENS.size(); index++) {
            String token = GLM_TOKENS.get(index);
            int id = tokens.size() + index;
            ids.put(token, id);
            // "sop" and "eop" are also parts of words
            add(id, token, JSON.createObjectNode().put("special", true).put("single_word", token.matches("\\w+")));
        }
        List<String> prefix = List.of("[gMASK]", "sop");
        ObjectNode around = template(ids, prefix);
        for (String name : List.of("single", "pair")) {
            ArrayNode form = around.putArray(name);
            prefix.forEach(token -> mark(form, token, 0));
            sequence(form, "A", 0);
        }
        sequence(around.withArray("/pair"), "B", 0);
    }

    /** The error for a folder without a supported tokenizer. */
    static DataException other(Path folder, String file) {
        return new DataException(
                "%s has %s but no tokenizer.json, which this kind of tokenizer needs. Save a copy of the model in a new folder with Python (AutoTokenizer and AutoModel: from_pretrained(\"%s\").save_pretrained(\"NEW_FOLDER\")) and use that; leave the hub's cache as it is"
                        .formatted(folder, file, folder));
    }

    /** The text of a token with a role: from the folder's files, otherwise the default of the family. */
    private String role(String role, String usual) {
        return Stream.of(config, optional(folder.resolve("special_tokens_map.json"))).map(file -> file.path(role))
                .map(token -> token.isObject() ? token.path("content") : token).map(token -> token.asString(""))
                .filter(token -> !token.isEmpty()).findFirst().orElse(usual);
    }

    private ObjectNode template(ObjectNode vocabulary, List<String> tokens) {
        ObjectNode template = root.putObject("post_processor").put("type", "TemplateProcessing");
        ObjectNode special = template.putObject("special_tokens");
        for (String token : tokens) {
            ObjectNode entry = special.putObject(token).put("id", token);
            entry.putArray("ids").add(id(vocabulary, token));
            entry.putArray("tokens").add(token);
        }
        return template;
    }

    private static void mark(ArrayNode form, String token, int type) {
        form.addObject().putObject("SpecialToken").put("id", token).put("type_id", type);
    }

    private static void sequence(ArrayNode form, String name, int type) {
        form.addObject().putObject("Sequence").put("id", name).put("type_id", type);
    }

    private int id(ObjectNode vocabulary, String token) {
        if (!vocabulary.path(token).isInt()) {
            throw new DataException("the vocabulary in " + folder + " has no token " + token
                    + ", which this type of tokenizer adds to texts: correct its name in " + CONFIG
                    + ", or copy the vocabulary again");
        }
        return vocabulary.path(token).intValue();
    }

    private void special(ObjectNode vocabulary, String token) {
        if (vocabulary.path(token).isInt()) { add(vocabulary.path(token).intValue(), token, null); }
    }

    /** Adds the tokens from separate files. */
    private void addListed() {
        config.path("added_tokens_decoder").forEachEntry((id, token) -> {
            if (id.matches("\\d{1,8}")) { add(Integer.parseInt(id), token.path("content").asString(""), token); }
        });
        optional(folder.resolve("added_tokens.json"))
                .forEachEntry((token, id) -> add(id.asInt(-1), token, null));
    }

    private void add(int id, String text, @Nullable JsonNode flags) {
        ArrayNode added = root.withArray("/added_tokens");
        if (!addedIds.add(id)) { return; }
        ObjectNode entry = added.addObject().put("id", id).put("content", text);
        for (String flag : List.of("single_word", "lstrip", "rstrip", "normalized", "special")) {
            entry.put(flag, flags == null ? flag.equals("special") : flags.path(flag).asBoolean(false));
        }
    }

    private static JsonNode optional(Path file) {
        try {
            return Files.isRegularFile(file) ? JSON.readTree(file.toFile()) : JSON.createObjectNode();
        } catch (JacksonException e) {
            throw new DataException(file + " cannot be read as JSON (" + e.getOriginalMessage()
                    + "): the file is damaged; copy it again", e);
        }
    }
}
