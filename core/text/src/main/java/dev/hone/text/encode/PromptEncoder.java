package dev.hone.text.encode;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.TemplateException;
import dev.hone.text.data.Passage;
import dev.hone.text.data.ReplyProperties;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * Encodes prompts for generation exactly like an {@link ExampleEncoder} in training: with a chat template, the
 * conversation and the beginning of a reply; without one, the begin token and the text.
 */
public final class PromptEncoder {
    private final PartsEncoder parts;
    private final int positions;
    private final UnaryOperator<Message> asking;

    /** @param template of the training; empty for plain text */
    public PromptEncoder(Tokenizer tokenizer, Optional<ChatTemplate> template) {
        this(tokenizer, template, Integer.MAX_VALUE);
    }

    /** @param positions the model's context length; prompts far beyond it are refused before they are tokenized */
    public PromptEncoder(Tokenizer tokenizer, Optional<ChatTemplate> template, int positions) {
        this(new PartsEncoder(tokenizer, template.map(ConversationRenderer::ofTexts).orElse(null),
                new PlainTokens(tokenizer, true), true), positions, UnaryOperator.identity());
    }

    private PromptEncoder(PartsEncoder parts, int positions, UnaryOperator<Message> asking) {
        this.parts = parts;
        this.positions = positions;
        this.asking = asking;
    }

    /**
     * Requests replies with these properties; see {@link ReplyProperties}.
     *
     * @param template of the training
     * @throws DataException if there is none
     */
    public PromptEncoder asking(Map<String, String> properties, Optional<ChatTemplate> template) {
        if (properties.isEmpty()) { return this; }
        boolean apart = ReplyProperties.apart(template.orElseThrow(() -> new DataException("found properties "
                + properties + " without a chat template, expected the template of the training: name it with"
                + " chat_template")));
        return new PromptEncoder(parts, positions, turn -> turn.role() == Role.USER
                ? ReplyProperties.asked(turn, properties, apart)
                : turn);
    }

    /** Whether there is a chat template; if not, each prompt is a separate text. */
    public boolean isChat() { return parts.renderer() != null; }

    /** A text, which becomes a user message if there is a template. */
    public int[] encode(String prompt) { return encode(List.of(Message.user(prompt))); }

    /** A conversation without tools. */
    public int[] encode(List<Message> messages) { return encode(new Passage.Dialogue(messages)); }

    /**
     * A conversation with tools.
     *
     * @throws TemplateException if the template rejects them
     * @throws DataException for several messages, or tools, without a template, and for a prompt that is far too long
     */
    public int[] encode(Passage.Dialogue conversation) {
        parts.requireSupport(conversation);
        String text = conversation.messages().stream().map(Message::content).collect(Collectors.joining());
        if (parts.tokenizer().longTexts().exceeds(text, positions)) {
            throw new DataException("the prompt has " + text.length() + " characters, which is far more than the model"
                    + " can read: shorten it");
        }
        return parts.promptAlone(conversation.with(conversation.messages().stream().map(asking).toList()));
    }
}
