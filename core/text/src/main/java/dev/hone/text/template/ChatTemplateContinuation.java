package dev.hone.text.template;

import module java.base;
import dev.hone.text.RenderedText;
import dev.hone.text.Span;
import dev.hone.text.TemplateException;
import dev.hone.text.TextSources;
import dev.hone.text.template.jinja.JinjaText;

/**
 * Continues the last message, like {@code continue_final_message} in transformers 5: a tag is added after the last
 * content, and the rendered text is cut at the tag.
 *
 * @param messages with the tag
 * @param content text before the tag
 */
record ChatTemplateContinuation(List<Map<String, ?>> messages, String content) {
    private static final String TAG = "CONTINUE_FINAL_MESSAGE_TAG ";

    static ChatTemplateContinuation of(List<? extends Map<String, ?>> messages) {
        if (messages.isEmpty()) {
            throw new TemplateException("there is no last message to continue: the conversation is empty");
        }
        Map<String, Object> last = new LinkedHashMap<>(messages.getLast());
        String content = mark(last);
        List<Map<String, ?>> marked = new ArrayList<>(messages);
        marked.set(messages.size() - 1, last);
        return new ChatTemplateContinuation(marked, content);
    }

    /** Adds the tag to a message and returns its text. */
    private static String mark(Map<String, Object> message) {
        Object content = message.get("content");
        if (content instanceof String text) {
            message.put("content", text + TAG);
            return text;
        }
        if (content instanceof List<?> parts) {
            List<Object> marked = new ArrayList<>(parts);
            for (int i = parts.size() - 1; i >= 0; i--) {
                if (parts.get(i) instanceof Map<?, ?> part && part.get("text") instanceof String text) {
                    Map<Object, Object> tagged = new LinkedHashMap<>(part);
                    tagged.put("text", text + TAG);
                    marked.set(i, tagged);
                    message.put("content", marked);
                    return text;
                }
            }
        }
        throw new TemplateException("the last message has no text to continue: its content is "
                + (content instanceof List ? "a list without a text part" : content == null ? "null" : "no text"));
    }

    RenderedText cut(RenderedText rendered) {
        String text = rendered.text();
        int at = text.lastIndexOf(TAG.strip());
        if (at < 0 || !text.contains(JinjaText.strip(content))) {
            throw new TemplateException("the chat template changes the text of the last message, so it cannot be"
                    + " continued: render without continueFinalMessage, or change the template");
        }
        String kept = text.substring(0, at);
        if (!text.startsWith(TAG, at)) { kept = JinjaText.strip(kept, JinjaText::isSpace, false, true).toString(); }
        int end = kept.length();
        return new RenderedText(kept, rendered.generated().stream().filter(span -> span.start() < end)
                .map(span -> new Span(span.start(), Math.min(span.end(), end))).toList(), TextSources.NONE);
    }
}
