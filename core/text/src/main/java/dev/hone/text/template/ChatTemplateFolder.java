package dev.hone.text.template;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.JsonNodes;
import dev.hone.text.TemplateException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The chat template and special tokens in a Hugging Face model folder. The template is the file {@code
 * chat_template.jinja}, or the key {@code chat_template} of {@code chat_template.json} or {@code
 * tokenizer_config.json}. The key has a text, or a list of {@code {"name": …, "template": …}} with an entry "default".
 * For conversations with tools, the entry "tool_use" of this list or of the folder {@code additional_chat_templates} is
 * used, if there is one.
 */
record ChatTemplateFolder(Path folder) {
    private static final JsonFactory JSON = new JsonFactory();
    private static final String CONFIG = "tokenizer_config.json";
    private static final String TOKENS = "special_tokens_map.json";
    private static final String OTHERS = "additional_chat_templates/";
    private static final String KEY = "chat_template";
    /** True in {@code tokenizer_config.json} if the model was trained without the template that such models have. */
    private static final String PLAIN = "hone_plain_text";
    /** The key of {@link #PAIR} in the same file. sentence-transformers would apply a usual template to its own roles. */
    private static final String PRIVATE = "hone_pair_template";
    private static final String JINJA = ".jinja";
    private static final String DEFAULT = "default";
    private static final String TOOLS = "tool_use";
    /** Two texts as encoders' tokenizers join them; those with {@code </s>} write it twice between the texts. */
    private static final String PAIR = """
            {{- cls_token -}}
            {%- for message in messages -%}
                {%- if loop.last and message.role == 'assistant' -%}
                    {{- sep_token + (sep_token if sep_token == '</s>' else '') -}}
                    {%- generation -%}{{- message.content + sep_token -}}{%- endgeneration -%}
                {%- else -%}
                    {{- message.content if loop.first else '\\n' + message.content -}}
                {%- endif -%}
            {%- endfor -%}
            {%- if add_generation_prompt -%}
                {{- sep_token + (sep_token if sep_token == '</s>' else '') -}}
            {%- endif -%}
            """;

    /** The template for conversations without tools. */
    Optional<String> source() {
        return ownSource().or(() -> object(CONFIG).path(PRIVATE).stringValueOpt()).or(this::usual);
    }

    Optional<String> ownSource() {
        return file("chat_template.jinja").or(() -> source("chat_template.json", DEFAULT))
                .or(() -> source(CONFIG, DEFAULT)).or(() -> file(OTHERS + DEFAULT + JINJA));
    }

    /** The default template for encoder-decoder models, the scorers of Safe-RLHF and cross-encoders. */
    private Optional<String> usual() {
        if (object(CONFIG).path(PLAIN).asBoolean(false)) { return Optional.empty(); }
        JsonNode config = object("config.json");
        if (config.path("is_encoder_decoder").asBoolean(false)) {
            return Optional.of(ChatTemplate.named("t5").source());
        }
        if (config.path("architectures").valueStream()
                .anyMatch(name -> ScorerFolder.isSafeRlhf(name.asString("")))) {
            return Optional.of(ChatTemplate.named("safe-rlhf").source());
        }
        return ScorerFolder.PAIR_KEYS.stream().anyMatch(config::has) && specialTokens().containsKey("sep_token")
                ? Optional.of(PAIR)
                : Optional.empty();
    }

    /** The template for conversations with tools, if there is a separate one. */
    Optional<String> toolSource() {
        Optional<String> toolTemplate = file(OTHERS + TOOLS + JINJA);
        // this file replaces all entries in the JSON files
        return toolTemplate.isPresent() || file("chat_template.jinja").isPresent()
                ? toolTemplate
                : source("chat_template.json", TOOLS).or(() -> source(CONFIG, TOOLS));
    }

    void write(String source, Optional<String> toolSource) {
        if (isPair(source)) {
            remove();
            writeConfig(JsonNodes.object(object(CONFIG)).put(PRIVATE, source));
            return;
        }
        JsonNode configured = object(CONFIG).path(KEY);
        if (toolSource.isPresent() || !configured.isString() || !configured.stringValue().equals(source)) { remove(); }
        if (toolSource.isEmpty()) {
            AtomicFiles.replace(folder.resolve(KEY + JINJA), source.getBytes(StandardCharsets.UTF_8));
            return;
        }
        ObjectNode config = JsonNodes.object(object(CONFIG));
        ArrayNode templates = config.putArray(KEY);
        templates.addObject().put("name", DEFAULT).put("template", source);
        templates.addObject().put("name", TOOLS).put("template", toolSource.get());
        writeConfig(config);
    }

    private static boolean isPair(String source) { return TemplateDefaults.read(source).body().equals(PAIR); }

    /** Hides the template for pairs from other programs, if the folder has it as a usual one. */
    void hidePair() {
        ownSource().filter(ChatTemplateFolder::isPair).ifPresent(source -> write(source, Optional.empty()));
    }

    /** Leaves the folder without a template, and without a default one. */
    void removeAll() {
        remove();
        if (usual().isPresent()) { writeConfig(JsonNodes.object(object(CONFIG)).put(PLAIN, true)); }
    }

    private void remove() {
        AtomicFiles.writing(folder, () -> {
            Files.deleteIfExists(folder.resolve(KEY + JINJA));
            Files.deleteIfExists(folder.resolve(KEY + ".json"));
        });
        ObjectNode config = JsonNodes.object(object(CONFIG));
        if (config.has(KEY) || config.has(PRIVATE)) { writeConfig(config.remove(List.of(KEY, PRIVATE))); }
    }

    private void writeConfig(ObjectNode config) {
        AtomicFiles.replace(folder.resolve(CONFIG),
                JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsBytes(config));
    }

    private Optional<String> file(String name) {
        Path path = folder.resolve(name);
        return Files.isRegularFile(path) ? Optional.of(text(path)) : Optional.empty();
    }

    private Optional<String> source(String file, String wanted) {
        JsonNode template = object(file).path("chat_template");
        if (template.isMissingNode() || template.isNull()) { return Optional.empty(); }
        if (template.isString()) {
            return wanted.equals(DEFAULT) ? Optional.of(template.stringValue()) : Optional.empty();
        }
        if (template.path(wanted).isString()) { return Optional.of(template.path(wanted).stringValue()); }
        for (JsonNode named : template) {
            if (named.path("name").asString("").equals(wanted) && named.path("template").isString()) {
                return Optional.of(named.path("template").stringValue());
            }
        }
        if (!wanted.equals(DEFAULT)) { return Optional.empty(); }
        throw new TemplateException("chat_template in " + folder.resolve(file)
                + " is neither a text nor a list that holds {\"name\": \"default\", \"template\": …}");
    }

    /** The special tokens by their names in templates: bos_token, eos_token, pad_token …; null values are omitted. */
    Map<String, Object> specialTokens() {
        Map<String, Object> tokens = new LinkedHashMap<>();
        JsonNode config = object(CONFIG);
        collect(object(TOKENS), tokens);
        collect(config.path("extra_special_tokens"), tokens);
        collect(config.path("model_specific_special_tokens"), tokens);
        collect(config, tokens);
        return tokens;
    }

    /** Whether the tokenizer's files define a special token, even as null. */
    boolean names(String token) { return object(CONFIG).has(token) || object(TOKENS).has(token); }

    private static void collect(JsonNode object, Map<String, Object> tokens) {
        if (!object.isObject()) { return; }
        object.forEachEntry((name, value) -> {
            JsonNode content = value.isObject() ? value.path("content") : value;
            if (name.endsWith("_token") && content.isString()) { tokens.put(name, content.stringValue()); }
        });
    }

    JsonNode object(String file) {
        Path path = folder.resolve(file);
        if (!Files.isRegularFile(path)) { return JsonNodeFactory.instance.objectNode(); }
        try {
            JsonNode node = JsonNodes.parse(JSON, text(path));
            if (!node.isObject()) { throw new TemplateException(path + " is not a JSON object"); }
            return node;
        } catch (JacksonException e) {
            throw new TemplateException(path + " is not valid JSON: " + e.getOriginalMessage(), e);
        }
    }

    private static String text(Path path) {
        try {
            return Files.readString(path);
        } catch (IOException e) {
            throw new TemplateException(path + " cannot be read as UTF-8 text: " + e.getMessage(), e);
        }
    }
}
