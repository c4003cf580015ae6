package dev.hone.text.template;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.RenderedText;

/**
 * Renders conversations with a chat template and constant tools and variables.
 *
 * @param fits whether to split texts into parts for a template that supports only parts
 * @param frames text around a reply, by template and variables
 */
record TemplateRenderer(ChatTemplate template, List<?> tools, Map<String, Object> variables, boolean fits,
        Map<List<?>, ReplyFrame> frames) implements ConversationRenderer {
    TemplateRenderer(ChatTemplate template, List<?> tools, Map<String, Object> variables, boolean fits) {
        this(template, tools, variables, fits, new ConcurrentHashMap<>());
    }

    @Override public RenderedText render(List<Message> messages, boolean addGenerationPrompt) {
        List<Message> fitting = fits ? template.forTools(tools).inParts(messages) : messages;
        return template.render(fitting, new ChatTemplate.Options(addGenerationPrompt, false, tools, variables));
    }

    @Override public boolean marksGeneration() { return template.forTools(tools).marksGeneration(); }

    @Override public ReplyFrame replyFrame() {
        return frames.computeIfAbsent(List.of(template.forTools(tools), variables),
                any -> ConversationRenderer.super.replyFrame());
    }

    @Override public ReplyFormat replyFormat() { return template.replyFormat(); }

    @Override public ConversationRenderer withTools(List<?> other) {
        return other.isEmpty() ? this : new TemplateRenderer(template, other, variables, fits, frames);
    }

    @Override public ConversationRenderer withVariables(Map<String, Object> added) {
        if (added.isEmpty()) { return this; }
        Map<String, Object> all = new LinkedHashMap<>(variables);
        all.putAll(added);
        return new TemplateRenderer(template, tools, all, fits, frames);
    }
}
