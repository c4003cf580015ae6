package dev.hone.text.template;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.RenderedText;

/**
 * Renders conversations with a chat template and constant tools and variables.
 *
 * @param fits whether to split texts into parts for a template that supports only parts
 * @param frames text around a reply, by template
 */
record TemplateRenderer(ChatTemplate template, List<?> tools, Map<String, Object> variables, boolean fits,
        Map<ChatTemplate, ReplyFrame> frames) implements ConversationRenderer {
    TemplateRenderer(ChatTemplate template, List<?> tools, Map<String, Object> variables, boolean fits) {
        this(template, tools, variables, fits, new ConcurrentHashMap<>());
    }

    @Override public RenderedText render(List<Message> messages, boolean addGenerationPrompt) {
        List<Message> fitting = fits ? template.forTools(tools).inParts(messages) : messages;
        return template.render(fitting, new ChatTemplate.Options(addGenerationPrompt, false, tools, variables));
    }

    @Override public boolean marksGeneration() { return template.forTools(tools).marksGeneration(); }

    @Override public ReplyFrame replyFrame() {
        return frames.computeIfAbsent(template.forTools(tools), any -> ConversationRenderer.super.replyFrame());
    }

    @Override public ConversationRenderer withTools(List<?> other) {
        return other.isEmpty() ? this : new TemplateRenderer(template, other, variables, fits, frames);
    }
}
