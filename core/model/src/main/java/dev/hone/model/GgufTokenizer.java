package dev.hone.model;

import module java.base;
import dev.hone.config.io.JsonNodes;
import dev.hone.text.DataException;
import dev.hone.text.tokenizer.BpeTrainer;
import dev.hone.text.tokenizer.ScoredBpe;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.text.tokenizer.Vocabulary;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts tokenizers between GGUF keys and the files of a Hugging Face model folder. It supports byte-level BPE
 * ({@code gpt2}) with the pre-tokenizers in {@link #CUTS}, and SentencePiece BPE with byte fallback ({@code llama}, or
 * {@code gemma4} with a list of merges).
 *
 * @see <a href="https://github.com/ggml-org/ggml/blob/master/docs/gguf.md">the GGUF keys and their values</a>
 */
public final class GgufTokenizer {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String KEYS = "tokenizer.ggml.";
    private static final Pattern BYTE = Pattern.compile("<0x[0-9A-F]{2}>");
    /** Special tokens by their key in {@code tokenizer_config.json}, with their GGUF names. */
    private static final Map<String, String> ROLES = new TreeMap<>(
            Map.of("bos_token", "bos", "eos_token", "eos", "unk_token",
                    "unknown", "pad_token", "padding"));

    private static final int NORMAL = 1;
    private static final int UNKNOWN = 2;
    private static final int CONTROL = 3;
    private static final int USER_DEFINED = 4;
    private static final int UNUSED = 5;
    private static final int BYTES = 6;

    private static final String SPACE = "\u2581";
    /** Gemma 4's marks for reasoning and calls. llama-server's parser sees them only as user-defined tokens. */
    private static final Set<String> VISIBLE = Set.of("<|channel>", "<channel|>", "<|tool_call>", "<tool_call|>",
            "<|tool_response>", "<tool_response|>", "<|\"|>");

    private static final String GPT2 = "'s|'t|'re|'ve|'m|'ll|'d| ?\\p{L}+| ?\\p{N}+| ?[^\\s\\p{L}\\p{N}]+|\\s+(?!\\S)|\\s+";
    private static final String DIGIT = "\\p{N}";
    private static final String LLAMA3 = BpeTrainer.SPLIT.replace(" ?\\p{N}|", "\\p{N}{1,3}|");
    private static final String QWEN2 = BpeTrainer.SPLIT.replace(" ?\\p{N}|", "\\p{N}|");
    /** Counts combining marks as letters. */
    private static final String QWEN35 = QWEN2.replace("?\\p{L}+", "?[\\p{L}\\p{M}]+").replace("[^\\s\\p{L}",
            "[^\\s\\p{L}\\p{M}");
    private static final String TEKKEN = "[^\\r\\n\\p{L}\\p{N}]?[\\p{Lu}\\p{Lt}\\p{Lm}\\p{Lo}\\p{M}]*[\\p{Ll}\\p{Lm}\\p{Lo}\\p{M}]+"
            + "|[^\\r\\n\\p{L}\\p{N}]?[\\p{Lu}\\p{Lt}\\p{Lm}\\p{Lo}\\p{M}]+[\\p{Ll}\\p{Lm}\\p{Lo}\\p{M}]*|\\p{N}"
            + "| ?[^\\s\\p{L}\\p{N}]+[\\r\\n/]*|\\s*[\\r\\n]+|\\s+(?!\\S)|\\s+";
    /** Like Mistral's, with English contractions and up to three digits in a piece. */
    private static final String GPT4O = TEKKEN.replaceAll("(?<=\\{M}][+*])\\|", "(?i:'s|'t|'re|'ve|'m|'ll|'d)?|")
            .replace("|\\p{N}|", "|\\p{N}{1,3}|");
    /** The known pre-tokenizers. Exported files use the first name of each. */
    private static final List<Cut> CUTS = List.of(
            new Cut("gpt-2|phi-2|exaone4|mpt|olmo|jais|trillion|gigachat|mellum", false, GPT2),
            new Cut("smollm|starcoder|refact|command-r|codeshell|exaone|minerva-7b", false, DIGIT, GPT2),
            new Cut("llama-bpe|llama3|llama-v3|falcon3|lfm2", true, LLAMA3),
            new Cut("qwen35", false, QWEN35),
            new Cut("dbrx|smaug-bpe|glm4|chatglm-bpe", false, LLAMA3),
            new Cut("qwen2|deepseek-r1-qwen|stablelm2|megrez|hunyuan", false, QWEN2),
            new Cut("tekken|pixtral", true, TEKKEN), new Cut("gpt-4o|llama4", true, GPT4O),
            new Cut("gpt-4o", false, GPT4O), new Cut("qwen2", false, BpeTrainer.SPLIT));
    /**
     * A digit with the space before it: {@link BpeTrainer} creates these tokens, and Qwen2's pattern would split them.
     * The exported file lists them as user-defined tokens. These are matched before the text is split, so the result is
     * the same.
     */
    private static final Pattern SPACED_DIGIT = Pattern.compile("\u0120[0-9]");

    /**
     * A pre-tokenizer: splits a text into pieces before BPE.
     *
     * @param names its names in GGUF files, separated by bars
     * @param wholeFirst whether a piece that is in the vocabulary becomes one token, regardless of the merges
     * @param patterns applied in order, each to the pieces of the previous one
     */
    private record Cut(String names, boolean wholeFirst, List<String> patterns) {
        Cut(String names, boolean wholeFirst, String... patterns) { this(names, wholeFirst, List.of(patterns)); }

        String name() { return names.split("\\|")[0]; }
    }

    private GgufTokenizer() {}

    /**
     * Writes {@code tokenizer.json} and {@code tokenizer_config.json}, including the chat template, from GGUF keys.
     *
     * @throws DataException if the tokenizer is not supported or its keys are inconsistent
     */
    public static void write(ObjectNode keys, Path folder) {
        String kind = keys.path(KEYS + "model").asString("");
        List<String> tokens = keys.path(KEYS + "tokens").valueStream().map(token -> token.asString("")).toList();
        List<Integer> types = keys.path(KEYS + "token_type").valueStream().map(type -> type.asInt(NORMAL)).toList();
        if (tokens.isEmpty() || !types.isEmpty() && types.size() != tokens.size()) {
            throw new DataException(
                    "the file has %d tokens with %d types, expected one type for each: download it again"
                            .formatted(tokens.size(), types.size()));
        }
        ObjectNode root = switch (kind) {
            case "gpt2" -> byteLevel(keys);
            case "llama", "gemma4" -> sentencePiece(keys, tokens);
            default -> throw new DataException("the file's tokenizer has the type '" + kind + "', expected gpt2"
                    + " (byte-level BPE) or llama (SentencePiece): use the model's safetensors release");
        };
        if (kind.equals("gemma4")) { root.withObject("/model").set("merges", keys.path(KEYS + "merges")); }
        ObjectNode vocabulary = root.withObject("/model").putObject("vocab");
        ArrayNode added = root.putArray("added_tokens");
        for (int id = 0; id < tokens.size(); id++) {
            int type = types.isEmpty() ? NORMAL : types.get(id);
            vocabulary.put(tokens.get(id), id);
            if (type == UNKNOWN || type == CONTROL || type == USER_DEFINED) {
                added.addObject().put("id", id).put("content", tokens.get(id)).put("single_word", false)
                        .put("lstrip", false).put("rstrip", GgufStripping.strips(keys, tokens.get(id)))
                        .put("normalized", false).put("special", isSpecial(keys, id));
            }
        }
        ObjectNode config = JSON.createObjectNode().put("tokenizer_class", "PreTrainedTokenizerFast")
                .put("clean_up_tokenization_spaces", false);
        ROLES.forEach((role, key) -> {
            int id = keys.path(KEYS + key + "_token_id").asInt(-1);
            if (id >= 0 && id < tokens.size()) { config.put(role, tokens.get(id)); }
        });
        boolean begins = !kind.equals("gpt2")
                || List.of("llama-bpe", "tekken").contains(cut(keys).name());
        root.set("post_processor", around(config, vocabulary, keys.path(KEYS + "add_bos_token").asBoolean(begins),
                keys.path(KEYS + "add_eos_token").asBoolean(false)));
        Optional.of(keys.path("tokenizer.chat_template").asString("")).filter(template -> !template.isEmpty())
                .ifPresent(template -> config.put("chat_template", template));
        try {
            Files.writeString(folder.resolve("tokenizer.json"), JSON.writeValueAsString(root));
            Files.writeString(folder.resolve("tokenizer_config.json"), JSON.writeValueAsString(config));
        } catch (IOException e) {
            throw new DataException("cannot write the tokenizer into " + folder + ": " + e.getMessage(), e);
        }
    }

    /** Whether replies leave a token of a GGUF file out. */
    static boolean isSpecial(ObjectNode keys, int id) {
        int type = keys.path(KEYS + "token_type").path(id).asInt(NORMAL);
        if (type != USER_DEFINED) { return type == UNKNOWN || type == CONTROL; }
        return VISIBLE.contains(keys.path(KEYS + "tokens").path(id).asString(""));
    }

    private static Cut cut(ObjectNode keys) {
        String name = keys.path(KEYS + "pre").asString("");
        return CUTS.stream().filter(cut -> List.of(cut.names().split("\\|")).contains(name)).findFirst()
                .orElseThrow(() -> new DataException(
                        "the file's pre-tokenizer is '%s', expected one of %s: use the model's safetensors release"
                                .formatted(name,
                                        CUTS.stream().map(Cut::name).distinct().collect(Collectors.joining(", ")))));
    }

    private static ObjectNode byteLevel(ObjectNode keys) {
        Cut cut = cut(keys);
        ObjectNode root = JsonNodes.object(JSON.readTree("""
                {"version": "1.0", "pre_tokenizer": {"type": "Sequence", "pretokenizers": []},
                 "decoder": {"type": "ByteLevel", "add_prefix_space": true, "trim_offsets": true, "use_regex": true},
                 "model": {"type": "BPE", "fuse_unk": false, "byte_fallback": false}}"""));
        if (cut.name().equals("qwen2")) { root.putObject("normalizer").put("type", "NFC"); }
        ArrayNode steps = root.withArray("/pre_tokenizer/pretokenizers");
        cut.patterns().forEach(pattern -> steps.addObject().put("type", "Split").put("behavior", "Isolated")
                .put("invert", false).putObject("pattern").put("Regex", pattern));
        steps.addObject().put("type", "ByteLevel").put("add_prefix_space", false).put("trim_offsets", true)
                .put("use_regex", false);
        root.withObject("/model").put("ignore_merges", cut.wholeFirst()).set("merges", keys.path(KEYS + "merges"));
        return root;
    }

    private static ObjectNode sentencePiece(ObjectNode keys, List<String> tokens) {
        List<Float> scores = keys.path(KEYS + "scores").valueStream().map(score -> score.floatValue()).toList();
        if (scores.size() != tokens.size()) {
            throw new DataException("the file has %d tokens with %d scores, expected one for each: download it again"
                    .formatted(tokens.size(), scores.size()));
        }
        return ScoredBpe.json(tokens, scores,
                Math.clamp(keys.path(KEYS + "unknown_token_id").asInt(0), 0, tokens.size() - 1),
                keys.path(KEYS + "add_space_prefix").asBoolean(true), true);
    }

    /** The post-processor that adds begin and end tokens to a text. */
    private static ObjectNode around(ObjectNode config, ObjectNode vocabulary, boolean begins, boolean ends) {
        ObjectNode template = JSON.createObjectNode().put("type", "TemplateProcessing");
        ObjectNode special = template.putObject("special_tokens");
        for (String form : List.of("single", "pair")) {
            ArrayNode parts = template.putArray(form);
            for (int type = 0; type < (form.equals("single") ? 1 : 2); type++) {
                if (begins) { mark(config.path("bos_token").asString(""), vocabulary, type, parts, special); }
                parts.addObject().putObject("Sequence").put("id", type == 0 ? "A" : "B").put("type_id", type);
                if (ends) { mark(config.path("eos_token").asString(""), vocabulary, type, parts, special); }
            }
        }
        return template;
    }

    private static void mark(String token, ObjectNode vocabulary, int type, ArrayNode parts, ObjectNode special) {
        if (token.isEmpty()) { return; }
        parts.addObject().putObject("SpecialToken").put("id", token).put("type_id", type);
        ObjectNode entry = special.putObject(token).put("id", token);
        entry.putArray("ids").add(vocabulary.path(token).asInt());
        entry.putArray("tokens").add(token);
    }

    /**
     * The GGUF keys for the tokenizer of a model folder. For Gemma 4, Ollama reads the merges of a SentencePiece
     * tokenizer instead of its scores.
     *
     * @param rows of the model's embedding; a row without a token gets a placeholder name, and a special token without a row is left out
     * @throws DataException if llama.cpp has no equivalent tokenizer; the message names the difference
     */
    public static ObjectNode keys(Path folder, int rows, GgufArchitecture architecture) {
        Tokenizer tokenizer = Tokenizer.load(folder);
        Vocabulary vocabulary = tokenizer.vocabulary();
        Path file = Tokenizer.file(folder).orElseThrow();
        requireRows(vocabulary, rows, file);
        ObjectNode root = JsonNodes.object(JSON.readTree(Tokenizer.json(folder)));
        boolean pieces = root.path("model").path("byte_fallback").asBoolean(false);
        boolean spacedDigits = !pieces && cut(root, file).patterns().contains(BpeTrainer.SPLIT);
        Predicate<String> digit = token -> spacedDigits && SPACED_DIGIT.matcher(token).matches();
        ObjectNode keys = JSON.createObjectNode();
        List<List<String>> merges = root.path("model").path("merges").valueStream().map(GgufTokenizer::pair).toList();
        if (pieces) {
            keys.put(KEYS + "model", "llama").put(KEYS + "pre", "default").put(KEYS + "add_space_prefix",
                    prepends(root, file));
        } else {
            keys.put(KEYS + "model", "gpt2").put(KEYS + "pre", cut(root, file).name());
        }
        boolean listed = pieces && architecture == GgufArchitecture.GEMMA4 && !prepends(root, file);
        if (listed) { keys.put(KEYS + "model", "gemma4").remove(KEYS + "pre"); }
        Map<String, Integer> ranks = new HashMap<>();
        for (List<String> merge : merges) { ranks.putIfAbsent(String.join("", merge), ranks.size()); }
        Map<Integer, Integer> added = addedTypes(root, token -> pieces && ranks.containsKey(token));
        // llama.cpp finds and prints user-defined tokens as they are, so they need real spaces
        Set<String> spaced = added.entrySet().stream().filter(type -> pieces && type.getValue() == USER_DEFINED)
                .flatMap(type -> vocabulary.token(type.getKey()).stream()).filter(token -> token.contains(SPACE))
                .collect(Collectors.toSet());
        if (listed || !pieces) {
            ArrayNode list = keys.putArray(KEYS + "merges");
            merges.stream().filter(merge -> !digit.or(spaced::contains).test(String.join("", merge))
                    && merge.stream().noneMatch(spaced::contains)).forEach(merge -> list.add(String.join(" ", merge)));
        }
        ArrayNode tokens = keys.putArray(KEYS + "tokens");
        ArrayNode scores = pieces ? keys.putArray(KEYS + "scores") : JSON.createArrayNode();
        ArrayNode types = keys.putArray(KEYS + "token_type");
        for (int id = 0; id < rows; id++) {
            Optional<String> token = vocabulary.token(id);
            if (token.filter(digit).isPresent()) {
                tokens.add(" " + token.get().substring(1));
                types.add(USER_DEFINED);
                continue;
            }
            tokens.add(token.map(text -> spaced.contains(text) ? text.replace(SPACE, " ") : text)
                    .orElse("[PAD" + id + "]"));
            scores.add((float) -ranks.getOrDefault(token.orElse(""), ranks.size()));
            boolean unknown = pieces && vocabulary.unk().equals(OptionalInt.of(id));
            types.add(token.isEmpty()
                    ? UNUSED
                    : unknown
                            ? UNKNOWN
                            : added.getOrDefault(id,
                                    pieces && BYTE.matcher(token.get()).matches() ? BYTES : NORMAL));
        }
        ROLES.forEach((role, key) -> Optional.ofNullable(vocabulary.roles().get(role)).filter(id -> id < rows)
                .ifPresent(id -> keys.put(KEYS + key + "_token_id", id)));
        int[] around = tokenizer.encodeWithSpecialTokens("");
        keys.put(KEYS + "add_bos_token", around.length > 0 && vocabulary.bos().equals(OptionalInt.of(around[0])));
        keys.put(KEYS + "add_eos_token", around.length > 0
                && vocabulary.eos().equals(OptionalInt.of(around[around.length - 1]))
                && !vocabulary.eos().equals(vocabulary.bos()));
        return keys;
    }

    private static void requireRows(Vocabulary vocabulary, int rows, Path file) {
        IntStream.range(rows, vocabulary.size()).filter(id -> !vocabulary.isSpecial(id)).mapToObj(vocabulary::token)
                .flatMap(Optional::stream).findFirst().ifPresent(token -> {
                    throw new DataException(file + " has " + vocabulary.size() + " tokens, but the model has " + rows
                            + " embedding rows: expected a row for the ordinary token '" + token
                            + "'. Use the tokenizer of this model");
                });
    }

    /**
     * The types of the added tokens, by id. Gemma's runs of spaces are added tokens, but texts reach them only through
     * merges. As normal tokens they keep this behaviour, and llama.cpp prints their spaces.
     *
     * @param merged whether a token is the result of a merge of SentencePiece
     */
    private static Map<Integer, Integer> addedTypes(ObjectNode root, Predicate<String> merged) {
        Map<Integer, Integer> types = new HashMap<>();
        for (JsonNode token : root.path("added_tokens")) {
            String text = token.path("content").asString("");
            boolean control = token.path("special").asBoolean(false) && !VISIBLE.contains(text);
            boolean normal = text.contains(SPACE) && merged.test(text) && !token.path("normalized").asBoolean(false);
            types.put(token.path("id").asInt(), control ? CONTROL : normal ? NORMAL : USER_DEFINED);
        }
        return types;
    }

    private static List<String> pair(JsonNode merge) {
        return merge.isArray()
                ? List.of(merge.path(0).asString(""), merge.path(1).asString(""))
                : List.of(merge.asString("").split(" ", 2));
    }

    /** Whether the tokenizer puts a space before each text. */
    private static boolean prepends(ObjectNode root, Path file) {
        List<String> steps = new ArrayList<>();
        for (JsonNode step : steps(root, "normalizer")) { steps.add(step.path("type").asString("")); }
        for (JsonNode step : steps(root, "pre_tokenizer")) {
            boolean metaspace = step.path("type").asString("").equals("Metaspace");
            if (metaspace && !step.path("prepend_scheme").asString("always").equals("never")) { steps.add("Prepend"); }
            // a pattern that splits at spaces has no effect, because the spaces were already replaced
            if (metaspace || !step.path("pattern").path("String").asString("").equals(" ")) { steps.add("Replace"); }
        }
        steps.remove("Replace");
        if (!steps.isEmpty() && !steps.equals(List.of("Prepend"))) {
            throw unknown(file, "normalizes text with " + steps);
        }
        return !steps.isEmpty();
    }

    private static Cut cut(ObjectNode root, Path file) {
        List<String> patterns = new ArrayList<>();
        for (JsonNode step : steps(root, "pre_tokenizer")) {
            switch (step.path("type").asString("")) {
                case "Split" -> patterns.add(pattern(step));
                case "Digits" -> patterns.add(step.path("individual_digits").asBoolean(false) ? DIGIT : DIGIT + "+");
                case "ByteLevel" -> {
                    if (step.path("use_regex").asBoolean(true)) { patterns.add(GPT2); }
                    if (step.path("add_prefix_space").asBoolean(false)) { patterns.add("a space before"); }
                }
                default -> patterns.add(step.path("type").asString(""));
            }
        }
        boolean wholeFirst = root.path("model").path("ignore_merges").asBoolean(false);
        boolean plain = root.path("model").path("type").asString(root.path("model").has("merges") ? "BPE" : "")
                .equals("BPE")
                && steps(root, "normalizer").stream().allMatch(step -> step.path("type").asString("").equals("NFC"));
        return CUTS.stream().filter(cut -> plain && cut.patterns().equals(patterns) && cut.wholeFirst() == wholeFirst)
                .findFirst().orElseThrow(() -> unknown(file, plain
                        ? "splits text with the pattern " + String.join(" and ", patterns)
                        : "has the type " + root.path("model").path("type").asString("") + " with the normalizer "
                                + root.path("normalizer").path("type").asString("none")));
    }

    /**
     * The pattern of a split that makes each match a piece. To remove the text between the matches is the same if
     * there is none, as with all known patterns but that for digits.
     */
    private static String pattern(JsonNode split) {
        String pattern = split.path("pattern").path("Regex").asString("");
        String behavior = split.path("behavior").asString("");
        boolean keepsMatches = behavior.equals("Removed") && split.path("invert").asBoolean(false);
        return behavior.equals("Isolated") || keepsMatches && !pattern.equals(DIGIT)
                ? pattern
                : pattern + " with the behavior " + behavior;
    }

    private static List<JsonNode> steps(ObjectNode root, String key) {
        JsonNode step = root.path(key);
        if (!step.isObject()) { return List.of(); }
        return step.path("type").asString("").equals("Sequence")
                ? step.path(key.equals("normalizer") ? "normalizers" : "pretokenizers").valueStream().toList()
                : List.of(step);
    }

    private static DataException unknown(Path file, String feature) {
        return new DataException(
                file + " " + feature + ", which llama.cpp does not support: expected a tokenizer like that of "
                        + CUTS.stream().map(Cut::name).distinct().collect(Collectors.joining(", "))
                        + " or SentencePiece's BPE");
    }
}
