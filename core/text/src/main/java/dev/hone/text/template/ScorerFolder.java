package dev.hone.text.template;

import module java.base;
import dev.hone.text.TemplateException;
import dev.hone.text.tokenizer.Tokenizer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The marks in a model folder that show in which format a scorer was trained. */
public record ScorerFolder(Path folder) {
    /** The settings of sentence-transformers. */
    public static final String SENTENCE_CONFIG = "config_sentence_transformers.json";
    /** Keys that sentence-transformers writes into the {@code config.json} of cross-encoders, before its version 6. */
    public static final List<String> PAIR_KEYS = List.of("sentence_transformers",
            "sbert_ce_default_activation_function");
    private static final String TRANSFORMER_CONFIG = "sentence_bert_config.json";
    private static final String MODALITIES = "modality_config";

    /** Whether a file has a chat template. The default templates of some kinds of models do not count. */
    public boolean hasTemplate() { return new ChatTemplateFolder(folder).ownSource().isPresent(); }

    /** Makes sure that other programs pass a pair to the tokenizer, and not to the template that Hone uses for pairs. */
    public void hidePairTemplate() { new ChatTemplateFolder(folder).hidePair(); }

    /** Whether sentence-transformers has saved the model as a cross-encoder. */
    public boolean isCrossEncoder() {
        return PAIR_KEYS.stream().anyMatch(file("config.json")::has)
                || file(SENTENCE_CONFIG).path("model_type").asString("").equals("CrossEncoder");
    }

    /** Whether a class in {@code architectures} is one of Safe-RLHF. */
    public static boolean isSafeRlhf(String className) { return className.endsWith("ForScore"); }

    /** The prompt that sentence-transformers puts before each text; can be empty. */
    public String defaultPrompt() {
        JsonNode config = file(SENTENCE_CONFIG);
        return config.path("prompts").path(config.path("default_prompt_name").asString("")).stringValueOpt().orElse("");
    }

    /** Whether sentence-transformers converts texts to lower case. */
    public boolean lowersCase() { return file(TRANSFORMER_CONFIG).path("do_lower_case").asBoolean(false); }

    /** Whether the tokenizer itself ignores the case of letters. */
    public boolean hasUncasedTokenizer() {
        if (Tokenizer.file(folder).isEmpty()) { return false; }
        Tokenizer tokenizer = Tokenizer.load(folder);
        return Arrays.equals(tokenizer.encode("A Ä Я"), tokenizer.encode("a ä я"));
    }

    /** Whether the tokenizer gives the second text of a pair its own token type. That of XLM-R does not, even for a BERT. */
    public boolean writesTokenTypes() {
        JsonNode inputs = file("tokenizer_config.json").path("model_input_names");
        if (inputs.isArray() && inputs.valueStream().noneMatch(name -> name.asString("").equals("token_type_ids"))) {
            return false;
        }
        JsonNode processor = file("tokenizer.json").path("post_processor");
        List<JsonNode> types = processor.findValues("type_id");
        return types.isEmpty()
                ? !processor.findValuesAsString("type").contains("RobertaProcessing")
                : types.stream().anyMatch(type -> type.asInt(0) > 0);
    }

    /** Whether sentence-transformers has recorded that it passes texts to the chat template. */
    public boolean readsMessages() { return file(TRANSFORMER_CONFIG).path(MODALITIES).has("message"); }

    /** Whether sentence-transformers has recorded that it passes texts to the tokenizer, even if there is a chat template. */
    public boolean readsBareTexts() { return file(TRANSFORMER_CONFIG).has(MODALITIES) && !readsMessages(); }

    /**
     * Renders one text as a user's message, or two as query and document, as sentence-transformers does. The default prompt
     * is the system message.
     *
     * @return empty if the folder has no chat template that accepts these roles
     */
    public Optional<String> rendered(String... texts) {
        List<Map<String, String>> messages = new ArrayList<>();
        if (!defaultPrompt().isEmpty()) { messages.add(Map.of("role", "system", "content", defaultPrompt())); }
        List<String> roles = texts.length == 1 ? List.of("user") : List.of("query", "document");
        for (int i = 0; i < texts.length; i++) { messages.add(Map.of("role", roles.get(i), "content", texts[i])); }
        JsonNode given = file(TRANSFORMER_CONFIG).at("/processing_kwargs/chat_template");
        Map<String, Object> variables = new LinkedHashMap<>();
        given.forEachEntry((name, value) -> variables.put(name, JsonMapper.shared().convertValue(value, Object.class)));
        try {
            return ChatTemplate.ofModelFolder(folder).map(template -> template
                    .renderMaps(messages, new ChatTemplate.Options(false, false, List.of(), variables)).text());
        } catch (TemplateException refused) {
            return Optional.empty();
        }
    }

    private JsonNode file(String name) { return new ChatTemplateFolder(folder).object(name); }
}
