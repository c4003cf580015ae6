package dev.hone.text.template;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.config.io.JarFiles;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.RenderedText;
import dev.hone.text.TemplateException;
import dev.hone.text.template.jinja.JinjaTemplate;
import dev.hone.text.template.jinja.JinjaValue;
import dev.hone.text.tokenizer.Vocabulary;
import org.jspecify.annotations.Nullable;

/**
 * A chat template, which converts a conversation to the text for a model and marks the ranges of the replies. Templates
 * are written in Jinja and rendered exactly as in the Python library transformers (<a
 * href="https://huggingface.co/docs/transformers/chat_templating">chat templating</a>, <a
 * href="https://jinja.palletsprojects.com/en/stable/templates/">Jinja templates</a>). Unsupported features are rejected
 * when the template is parsed.
 *
 * <p>Immutable and thread-safe. Templates are not trusted: the number of operations and the amount of text are limited.
 */
public final class ChatTemplate {
    private static final List<String> NAMES = JarFiles.text(ChatTemplate.class, "templates/names.txt").lines().toList();

    private static final ScopedValue<Clock> CLOCK = ScopedValue.newInstance();

    private final String source;
    private final JinjaTemplate parsed;
    private final Map<String, Object> specialTokens;
    private final Clock clock;
    private final Optional<ChatTemplate> withTools;
    private final Map<String, Object> defaults;
    /** The text that the template writes for an image; empty for a model that reads only text. */
    private final String imageMarker;
    private final MessageForm form = new MessageForm(this);
    private volatile @Nullable ReplyFormat replyFormat;

    private ChatTemplate(String source, JinjaTemplate parsed, Map<String, Object> specialTokens, Clock clock,
            Optional<ChatTemplate> withTools, Map<String, Object> defaults, String imageMarker) {
        this.imageMarker = imageMarker;
        this.source = source;
        this.parsed = parsed;
        this.specialTokens = specialTokens;
        this.clock = clock;
        this.withTools = withTools;
        this.defaults = defaults;
    }

    /**
     * Options for rendering messages.
     *
     * @param addGenerationPrompt whether to add the beginning of a reply
     * @param continueFinalMessage whether to cut the text after the last message's content, so that a model can
     *         continue it
     * @param tools JSON descriptions of the functions that the model can call
     * @param variables additional variables of the template, as JSON values; they override all others
     */
    public record Options(boolean addGenerationPrompt, boolean continueFinalMessage, List<?> tools,
            Map<String, Object> variables) {
        /** Only the conversation. */
        public static final Options WHOLE = new Options(false, false, List.of(), Map.of());
        /** The conversation with the beginning of a reply. */
        public static final Options PROMPT = new Options(true, false, List.of(), Map.of());

        public Options {
            tools = List.copyOf(tools);
            variables = Collections.unmodifiableMap(new LinkedHashMap<>(variables));
            if (addGenerationPrompt && continueFinalMessage) {
                throw new TemplateException(
                        "addGenerationPrompt and continueFinalMessage exclude each other: one begins a new reply,"
                                + " the other continues the last one");
            }
        }
    }

    /** @throws TemplateException with the line, if the template is invalid or uses unsupported features */
    public static ChatTemplate parse(String source) {
        JinjaTemplate parsed = guarded(() -> JinjaTemplate.parse(source));
        return new ChatTemplate(source, parsed, Map.of(), CLOCK.orElse(Clock.systemDefaultZone()), Optional.empty(),
                Map.of(), "");
    }

    /**
     * The template of a model folder, with its special tokens: {@code chat_template.jinja}, {@code chat_template.json}
     * or the entry in {@code tokenizer_config.json}. The default for encoder-decoder models is {@code t5}. If the
     * folder has a template called {@code tool_use}, it is used for conversations with tools. Empty if there is no
     * template.
     *
     * @throws TemplateException if a file is damaged or the template cannot be parsed
     */
    public static Optional<ChatTemplate> ofModelFolder(Path folder) {
        ChatTemplateFolder files = new ChatTemplateFolder(folder);
        return files.source().map(source -> {
            try {
                ChatTemplate one = parse(source);
                return new ChatTemplate(source, one.parsed, Map.of(), one.clock,
                        files.toolSource().map(ChatTemplate::parse), Map.of(), "")
                        .withSpecialTokens(files.specialTokens());
            } catch (TemplateException e) {
                throw new TemplateException(folder + ": " + e.getMessage(), e);
            }
        });
    }

    /**
     * A built-in template, with generation marks around each reply and its end token; see docs/data.md#chat-templates.
     * Those without their own end mark need the special token {@code eos_token}.
     *
     * @throws TemplateException for an unknown name
     */
    public static ChatTemplate named(String name) {
        if (!NAMES.contains(name)) {
            throw new TemplateException("there is no built-in chat template '" + name + "': the names are "
                    + String.join(", ", NAMES));
        }
        return parse(JarFiles.text(ChatTemplate.class, "templates/" + name + ".jinja"));
    }

    /**
     * The template of a setting: empty = the model's template, {@code none}, a built-in name, a file, or the text of a
     * template.
     *
     * @param model folder of the model
     * @param vocabulary of the model, for the template's special tokens
     * @return empty if texts are joined without a template
     * @throws DataException if a file cannot be read
     */
    public static Optional<ChatTemplate> of(Path model, Vocabulary vocabulary, String name) {
        if (name.isEmpty()) { return ofModelFolder(model); }
        if (name.equals("none")) { return Optional.empty(); }
        boolean written = name.contains("{{") || name.contains("{%"); // into the configuration itself
        ChatTemplate chosen = NAMES.contains(name) ? named(name) : written ? parse(name) : ofFile(name);
        ChatTemplateFolder files = new ChatTemplateFolder(model);
        Map<String, Object> specialTokens = new TreeMap<>(files.specialTokens());
        vocabulary.roles().forEach((role, id) -> vocabulary.token(id).filter(token -> !files.names(role))
                .ifPresent(token -> specialTokens.put(role, token)));
        return Optional.of(chosen.withSpecialTokens(specialTokens));
    }

    private static ChatTemplate ofFile(String file) {
        try {
            Path path = Path.of(file);
            if (Files.exists(path) && !Files.isRegularFile(path)) { // a device may never end
                throw new IOException("it is not a file");
            }
            String source = Files.readString(path);
            try {
                return parse(source);
            } catch (TemplateException e) {
                throw new TemplateException(file + ": " + e.getMessage(), e);
            }
        } catch (IOException | InvalidPathException e) {
            throw new DataException("chat_template " + file
                    + " cannot be read, expected a .jinja file, none, or one of " + String.join(", ", NAMES), e);
        }
    }

    /** The names that {@link #named} accepts. */
    public static List<String> names() { return NAMES; }

    /** Replaces the special tokens, which are variables such as {@code eos_token}. */
    public ChatTemplate withSpecialTokens(Map<String, ?> tokens) {
        return new ChatTemplate(source, parsed, Collections.unmodifiableMap(new LinkedHashMap<>(tokens)), clock,
                withTools.map(other -> other.withSpecialTokens(tokens)), defaults, imageMarker);
    }

    /**
     * Adds variables to every rendering, like {@code chat_template_kwargs} in TRL. Those of {@link Options} override
     * them.
     *
     * @param variables JSON values, such as {@code enable_thinking}
     * @throws TemplateException if a name belongs to the conversation, such as {@code messages}
     */
    public ChatTemplate withVariables(Map<String, ? extends @Nullable Object> variables) {
        if (variables.isEmpty()) { return this; }
        Map<String, Object> all = new LinkedHashMap<>(defaults);
        all.putAll(TemplateVariables.checked(variables));
        return new ChatTemplate(source, parsed, specialTokens, clock,
                withTools.map(other -> other.withVariables(variables)), Collections.unmodifiableMap(all),
                imageMarker);
    }

    /**
     * Lets the template place {@linkplain dev.hone.text.Image images}: it gets them as content parts.
     *
     * @param marker the text that the template writes for such a part
     */
    public ChatTemplate withImageMarker(String marker) {
        return new ChatTemplate(source, parsed, specialTokens, clock,
                withTools.map(other -> other.withImageMarker(marker)), defaults, marker);
    }

    /** The format in which this template writes reasoning and tool calls. */
    public ReplyFormat replyFormat() {
        ReplyFormat known = replyFormat;
        if (known == null) {
            known = TemplateProbe.format(this);
            replyFormat = known;
        }
        return known;
    }

    /** Runs an action in which all parsed templates use this clock for {@code strftime_now}. */
    public static <T> T at(Clock clock, Supplier<T> work) {
        return ScopedValue.where(CLOCK, clock).call(work::get);
    }

    /** Replaces the clock for {@code strftime_now}. */
    public ChatTemplate withClock(Clock other) {
        return new ChatTemplate(source, parsed, specialTokens, other, withTools.map(one -> one.withClock(other)),
                defaults, imageMarker);
    }

    /** The template for conversations with these tools, because a model can have a separate one. */
    public ChatTemplate forTools(List<?> tools) { return tools.isEmpty() ? this : withTools.orElse(this); }

    /** Whether the template for conversations with tools uses them. */
    public boolean writesTools() { return withTools.orElse(this).body().contains("tools"); }

    /** The source without the trained system prompt and variables. They are not part of the template's format. */
    String body() { return TemplateDefaults.read(source).body(); }

    /** Records the system message of all training rows for {@link #withDefaults}; empty if there is none. */
    @Internal
    public ChatTemplate withTrainedSystemPrompt(String text) {
        return text.isEmpty() ? this : withVariables(Map.of(TemplateDefaults.SYSTEM, text));
    }

    /** Switches off the system prompt of the training. */
    @Internal
    public ChatTemplate withoutTrainedSystemPrompt() { return withVariables(Map.of(TemplateDefaults.SYSTEM, "")); }

    /**
     * Writes a system prompt and the {@linkplain #withVariables variables} into the source, as defaults. Every program
     * that runs the source then renders the same prompts.
     *
     * @param systemPrompt for conversations without a system message; empty keeps the current default. One
     *         from {@link #withTrainedSystemPrompt} has priority
     */
    @Internal
    public ChatTemplate withDefaults(String systemPrompt) {
        Map<String, Object> variables = new LinkedHashMap<>(defaults);
        if (!systemPrompt.isEmpty()) { variables.putIfAbsent(TemplateDefaults.SYSTEM, systemPrompt); }
        if (variables.isEmpty()) { return this; }
        boolean inParts = form.inParts(Message.system("Text")).extras().containsKey("content");
        String written = TemplateDefaults.read(source).with(variables).source(inParts);
        return new ChatTemplate(written, parse(written).parsed, specialTokens, clock,
                withTools.map(other -> other.withDefaults(systemPrompt)), Map.of(), imageMarker);
    }

    /** The system prompt that {@link #withDefaults} has written into the source. */
    public Optional<String> systemPrompt() {
        return Optional.ofNullable(TemplateDefaults.read(source).literals().get(TemplateDefaults.SYSTEM))
                .map(literal -> parse("{{ " + literal + " or '' }}").renderVariables(Map.of()).text())
                .filter(text -> !text.isEmpty());
    }

    /** Replaces the templates of a model folder by this one, and by its separate template for tools if it has one. */
    @Internal
    public void save(Path folder) { new ChatTemplateFolder(folder).write(source, withTools.map(ChatTemplate::source)); }

    /** Removes the templates of a model folder, for a model that reads plain text. */
    @Internal
    public static void remove(Path folder) { new ChatTemplateFolder(folder).removeAll(); }

    /** Whether {@link #withVariables} has set a variable. */
    boolean hasVariable(String name) { return defaults.containsKey(name); }

    /** Whether the source contains the name of a variable. */
    boolean mentions(String variable) {
        Pattern word = Pattern.compile("\\b" + Pattern.quote(variable) + "\\b");
        return word.matcher(source).find() || word.matcher(withTools.orElse(this).source).find();
    }

    public String source() { return source; }

    public Map<String, Object> specialTokens() { return specialTokens; }

    /** Whether the template marks replies with {@code {% generation %}}. */
    public boolean marksGeneration() { return parsed.generates(); }

    /** @throws TemplateException with the line, and the template's own message if it rejects the conversation */
    public RenderedText render(List<Message> messages, Options options) {
        return renderMaps(messages.stream().map(ChatTemplate::map).toList(), options);
    }

    /** Splits the texts of messages into parts if the template supports only parts. */
    List<Message> inParts(List<Message> messages) { return messages.stream().map(form::inParts).toList(); }

    private static Map<String, Object> map(Message message) {
        Map<String, Object> map = message.toMap();
        // the data may already have parts, which some templates need
        if (!(map.get("content") instanceof List<?> parts) || !MessageForm.spell(parts, message.content())) {
            map.put("content", message.content());
        }
        return map;
    }

    /**
     * Like {@link #render}, for messages as JSON objects. As in transformers, keys with null values are omitted, and
     * reasoning has all names that templates use. Content in parts becomes one text if the template supports only
     * texts.
     */
    public RenderedText renderMaps(List<? extends Map<String, ?>> messages, Options options) {
        ChatTemplate chosen = forTools(options.tools());
        List<Map<String, Object>> fitting = chosen.form.of(messages);
        if (imageMarker.isEmpty()) { return chosen.renderForm(fitting, options); }
        ImageParts images = new ImageParts(imageMarker);
        fitting.forEach(message -> images.split(message, role -> chosen.form.writesImages(role, imageMarker)));
        return images.withTags(chosen.renderForm(fitting, options));
    }

    private RenderedText renderForm(List<Map<String, Object>> messages, Options options) {
        Map<String, Object> variables = new LinkedHashMap<>();
        variables.put("tools", options.tools().isEmpty() ? JinjaValue.None.NONE : options.tools());
        variables.put("documents", JinjaValue.None.NONE);
        variables.put("add_generation_prompt", options.addGenerationPrompt());
        variables.putAll(defaults);
        variables.putAll(options.variables());
        if (!options.continueFinalMessage()) {
            variables.put("messages", messages);
            return renderVariables(variables);
        }
        ChatTemplateContinuation continuation = ChatTemplateContinuation.of(messages);
        variables.put("messages", continuation.messages());
        return continuation.cut(renderVariables(variables));
    }

    /** Like {@link #render}, with exactly these variables (JSON values; null is None) and the special tokens. */
    public RenderedText renderVariables(Map<String, ?> variables) {
        Map<String, Object> all = new LinkedHashMap<>(specialTokens);
        all.putAll(variables);
        return guarded(() -> parsed.render(all, clock));
    }

    /** The depth limits fit an ordinary stack; for a small stack, its overflow is the limit. */
    private static <T> T guarded(Supplier<T> work) {
        try {
            return work.get();
        } catch (StackOverflowError e) {
            throw new TemplateException("chat template: nested too deeply for the stack of this thread");
        }
    }
}
