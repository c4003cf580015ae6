package dev.hone.text.template;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.RenderedText;
import dev.hone.text.TemplateException;

/** Converts a conversation to a single text with a chat template. */
public interface ConversationRenderer {
    /**
     * Renders messages for a tokenizer that adds no special tokens.
     *
     * @param addGenerationPrompt whether to add the beginning of a reply
     * @throws TemplateException if the template rejects the conversation
     */
    RenderedText render(List<Message> messages, boolean addGenerationPrompt);

    /** Whether {@link RenderedText#generated()} has the ranges of the replies. */
    boolean marksGeneration();

    /**
     * The renderer for a conversation with other tools.
     *
     * @param tools JSON descriptions of the functions that the model can call
     * @throws TemplateException if the renderer does not support tools
     */
    default ConversationRenderer withTools(List<?> tools) {
        if (tools.isEmpty()) { return this; }
        throw new TemplateException("found " + tools.size() + " tools, expected none: only chat templates write them");
    }

    /**
     * The renderer for a conversation with its own template variables, such as {@code enable_thinking}.
     *
     * @throws TemplateException if the renderer does not support variables
     */
    default ConversationRenderer withVariables(Map<String, Object> variables) {
        if (variables.isEmpty()) { return this; }
        throw new TemplateException("found the variables " + variables.keySet() + ", expected none: only chat"
                + " templates read them");
    }

    /** The text around a plain reply. */
    default ReplyFrame replyFrame() { return ReplyFrame.of(this); }

    /** The format in which replies have their reasoning and tool calls. */
    default ReplyFormat replyFormat() { return ReplyFormat.DEFAULT; }

    /**
     * Renders texts with a chat template, even if the template supports only content in parts, like those for images.
     * {@link #of} does not convert messages.
     */
    static ConversationRenderer ofTexts(ChatTemplate template) {
        return new TemplateRenderer(template, List.of(), Map.of(), true);
    }

    /** Renders with a chat template. */
    static ConversationRenderer of(ChatTemplate template) {
        return new TemplateRenderer(template, List.of(), Map.of(), false);
    }
}
