package dev.hone.text.template;

import module java.base;
import tools.jackson.databind.JsonNode;

/** The marks in a model folder that show in which format a scorer was trained. */
public record ScorerFolder(Path folder) {
    /** The settings of sentence-transformers. */
    public static final String SENTENCE_CONFIG = "config_sentence_transformers.json";
    /** Keys that sentence-transformers writes into the {@code config.json} of cross-encoders, before its version 6. */
    public static final List<String> PAIR_KEYS = List.of("sentence_transformers",
            "sbert_ce_default_activation_function");

    /** Whether a file has a chat template. The default templates of some kinds of models do not count. */
    public boolean hasTemplate() { return new ChatTemplateFolder(folder).ownSource().isPresent(); }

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
    public boolean lowersCase() { return file("sentence_bert_config.json").path("do_lower_case").asBoolean(false); }

    private JsonNode file(String name) { return new ChatTemplateFolder(folder).object(name); }
}
