package dev.hone.text.encode;

import module java.base;

import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.text.template.ReplyFormat;
import dev.hone.text.template.ThinkingSwitch;

/**
 * The system message and the template variables of a run's rows. They are saved in the model's chat template, so
 * that a bare question gives the prompt of the training.
 *
 * @param systemPrompt the system message of all rows; empty if they have none, or different ones
 * @param variables of the template
 */
public record PromptDefaults(String systemPrompt, Map<String, Object> variables) {
    public static final PromptDefaults NONE = new PromptDefaults("", Map.of());

    public PromptDefaults { variables = Collections.unmodifiableMap(new TreeMap<>(variables)); }

    /** The system message and the variables that all dialogues share. */
    public static PromptDefaults shared(List<Sample> samples, Optional<ChatTemplate> template) {
        if (template.isEmpty()) { return NONE; }
        RewrittenSamples rewritten = new RewrittenSamples(ConversationRenderer.ofTexts(template.get()));
        Optional<PromptDefaults> shared = Optional.empty();
        for (Sample sample : samples) {
            if (!(rewritten.plain(sample).prompt() instanceof Passage.Dialogue prompt)) { continue; }
            PromptDefaults row = new PromptDefaults(systemPrompt(prompt.messages()), prompt.variables());
            shared = Optional.of(shared.map(row::commonWith).orElse(row));
            if (shared.get().equals(NONE)) { break; }
        }
        return shared.orElse(NONE);
    }

    /** The text of the only system message, if a saved template can put it back in its place. */
    private static String systemPrompt(List<Message> messages) {
        List<Message> system = messages.stream().filter(message -> message.role() == Role.SYSTEM).toList();
        return system.size() == 1 && messages.size() > 1 && messages.getFirst().role() == Role.SYSTEM
                && system.getFirst().images().isEmpty() ? system.getFirst().content() : "";
    }

    private PromptDefaults commonWith(PromptDefaults other) {
        Map<String, Object> common = new HashMap<>(variables);
        common.entrySet().retainAll(other.variables.entrySet());
        return new PromptDefaults(systemPrompt.equals(other.systemPrompt) ? systemPrompt : "", common);
    }

    /**
     * Sets the template's switch for reasoning if the replies do not fit its default: on if any reply has reasoning,
     * otherwise off. Rows that set the switch themselves do not count.
     */
    public PromptDefaults withThinkingOf(List<Sample> samples, ChatTemplate given) {
        ChatTemplate template = given.withVariables(variables);
        Optional<String> name = ThinkingSwitch.of(template);
        if (name.isEmpty()) { return this; }
        ReplyFormat format = template.replyFormat();
        Supplier<Stream<Message>> replies = () -> samples.stream().flatMap(sample -> replies(sample, name.get()));
        if (replies.get().findAny().isEmpty()) { return this; }
        boolean reasoning = replies.get().anyMatch(reply -> hasReasoning(reply, format));
        if (!ThinkingSwitch.isNeeded(template, name.get(), reasoning)) { return this; }
        Map<String, Object> all = new HashMap<>(variables);
        all.put(name.get(), reasoning);
        return new PromptDefaults(systemPrompt, all);
    }

    private static Stream<Message> replies(Sample sample, String switchName) {
        if (!(sample.prompt() instanceof Passage.Dialogue prompt) || prompt.variables().containsKey(switchName)) {
            return Stream.empty();
        }
        return Stream.concat(Stream.of(prompt), sample.answers().stream()).flatMap(turns -> turns.messages().stream())
                .filter(message -> message.role() == Role.ASSISTANT && message.isTrained());
    }

    static boolean hasReasoning(Message reply, ReplyFormat format) {
        return !reply.reasoning().isBlank()
                || format.mentionsReasoning(reply.content()) && !format.read(reply.content()).reasoning().isBlank();
    }

    /** The template with these defaults. {@link ChatTemplate#withDefaults} writes them into its source. */
    public ChatTemplate applyTo(ChatTemplate template) {
        return template.withVariables(variables).withTrainedSystemPrompt(systemPrompt);
    }

    /** A short description; empty if there are no defaults. */
    public Optional<String> describe() {
        List<String> parts = new ArrayList<>();
        if (!systemPrompt.isEmpty()) { parts.add("the system message of all rows"); }
        variables.forEach((name, value) -> parts.add(name + "=" + value));
        return parts.isEmpty()
                ? Optional.empty()
                : Optional.of("the model's template keeps " + String.join(" and ", parts));
    }

    /** A prompt with the system message that a template adds to it, for whatever scores the answer. */
    public static Passage.Dialogue shown(Passage.Dialogue prompt, Optional<ChatTemplate> template) {
        return template.flatMap(ChatTemplate::systemPrompt).map(text -> withSystem(prompt, text)).orElse(prompt);
    }

    /** Adds a system message to a prompt that has none. */
    public static Passage.Dialogue withSystem(Passage.Dialogue prompt, String text) {
        return prompt.messages().stream().anyMatch(turn -> turn.role() == Role.SYSTEM)
                ? prompt
                : prompt.with(Stream.concat(Stream.of(Message.system(text)), prompt.messages().stream()).toList());
    }
}
