package dev.hone.model;

import module java.base;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Converts end tokens, suppressed tokens and sampling settings between GGUF keys and {@code generation_config.json}. */
public final class GgufGeneration {
    public static final String FILE = "generation_config.json";
    public static final String SUPPRESSED = "suppress_tokens";
    private static final String TOKENIZER = "tokenizer.ggml.";
    private static final String SAMPLING = "general.sampling.";
    /** The default of transformers. */
    private static final int TOP_K = 50;
    /** llama.cpp stops at tokens with these names, even if no key names them. */
    private static final Set<String> ENDS = Set.of("<|im_end|>", "<|eot_id|>", "<|end|>", "<end_of_turn>",
            "<end_of_utterance>", "<|return|>", "<|call|>", "<|eom_id|>", "<turn|>", "<|tool_response>", "<eos>",
            "<|endoftext|>", "<|end_of_text|>", "<|flush|>", "<|calls|>", "<EOT>", "_<EOT>", "[EOT]", "[EOS]", "[e~[",
            "<\uFF5Cend\u2581of\u2581sentence\uFF5C>");

    private GgufGeneration() {}

    /** Builds the {@code generation_config.json} of a GGUF file. */
    static ObjectNode config(ObjectNode keys) {
        ObjectNode config = JsonMapper.shared().createObjectNode();
        ends(keys).forEach(config.putArray("eos_token_id")::add);
        keys.path(TOKENIZER + SUPPRESSED).valueStream().filter(id -> id.asInt(-1) >= 0)
                .forEach(id -> config.withArrayProperty(SUPPRESSED).add(id));
        Function<String, Optional<Float>> value = name -> keys.path(SAMPLING + name).asOptional()
                .filter(JsonNode::isNumber).map(number -> (float) number.doubleValue()).filter(Float::isFinite);
        value.apply("penalty_repeat").filter(penalty -> penalty > 0 && penalty != 1)
                .ifPresent(penalty -> config.put("repetition_penalty", penalty));
        boolean greedy = Stream.of("temp", "top_p").map(value).flatMap(Optional::stream).anyMatch(each -> each <= 0);
        if (greedy || Stream.of("temp", "top_k", "top_p", "min_p").map(value).allMatch(Optional::isEmpty)) {
            return config;
        }
        config.put("do_sample", true);
        value.apply("temp").ifPresent(temperature -> config.put("temperature", temperature));
        value.apply("top_k").ifPresent(count -> config.put("top_k", Math.max(0, count.intValue())));
        for (String filter : List.of("top_p", "min_p")) {
            value.apply(filter).ifPresent(share -> config.put(filter, Math.clamp(share, 0f, 1f)));
        }
        return config;
    }

    private static Set<Integer> ends(ObjectNode keys) {
        Set<Integer> ends = endsByName(keys);
        Stream.of("eos", "eot", "eom").map(role -> keys.path(TOKENIZER + role + "_token_id"))
                .filter(JsonNode::isIntegralNumber).forEach(id -> ends.add(id.asInt()));
        return ends;
    }

    /** The end tokens that llama.cpp recognises by their text. */
    public static Set<Integer> endsByName(ObjectNode keys) {
        List<String> tokens = keys.path(TOKENIZER + "tokens").valueStream().map(token -> token.asString("")).toList();
        boolean channels = tokens.contains("<|return|>"); // there <|end|> closes a channel, and the reply continues
        Set<Integer> ends = new TreeSet<>();
        for (int id = 0; id < tokens.size(); id++) {
            String token = tokens.get(id);
            // in several vocabularies, </s> is a tag of HTML
            if (ENDS.contains(token) && !(channels && token.equals("<|end|>"))
                    || token.equals("</s>") && GgufTokenizer.isSpecial(keys, id)) {
                ends.add(id);
            }
        }
        return ends;
    }

    /**
     * The GGUF keys for the sampling settings and the suppressed tokens of a model folder. All settings are written,
     * because llama.cpp has other defaults than transformers.
     *
     * @param rows of the model's embedding
     */
    public static ObjectNode keys(Path folder, int rows) {
        HubConfig config = read(folder);
        ObjectNode keys = JsonMapper.shared().createObjectNode()
                .put(SAMPLING + "temp", config.flag("do_sample", false) ? config.number("temperature", 1) : 0)
                .put(SAMPLING + "top_k", (int) config.number("top_k", TOP_K))
                .put(SAMPLING + "top_p", config.number("top_p", 1)).put(SAMPLING + "min_p", config.number("min_p", 0))
                .put(SAMPLING + "penalty_repeat", config.number("repetition_penalty", 1));
        config.tokenIds(SUPPRESSED).stream().filter(id -> id < rows)
                .forEach(id -> keys.withArrayProperty(TOKENIZER + SUPPRESSED).add(id));
        return keys;
    }

    /** The {@code generation_config.json} of a folder; without keys if the file is missing. */
    public static HubConfig read(Path folder) {
        Path file = folder.resolve(FILE);
        return Files.isRegularFile(file) ? HubConfig.readFile(file) : HubConfig.parse("{}");
    }
}
