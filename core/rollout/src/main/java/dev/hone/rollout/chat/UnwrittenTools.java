package dev.hone.rollout.chat;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.TemplateException;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;

/** Warns if a chat template writes no tools, because the model then does not know them. */
public final class UnwrittenTools {
    private static final System.Logger LOG = System.getLogger(UnwrittenTools.class.getName());
    private static final Set<String> CHECKED = ConcurrentHashMap.newKeySet();

    private UnwrittenTools() {}

    /** Logs a warning. Each template is checked only with its first conversation that has tools. */
    public static void check(ChatTemplate template, List<Message> messages, List<?> tools) {
        if (!tools.isEmpty() && CHECKED.add(template.source()) && !writes(template, messages, tools)) {
            LOG.log(System.Logger.Level.WARNING, "the chat template writes no tools, so the model does not see their"
                    + " descriptions: choose a model or a chat_template that supports tools, describe them in the"
                    + " prompt, or train on conversations with tool calls first");
        }
    }

    /** Whether the text of a conversation depends on the tools. */
    static boolean writes(ChatTemplate template, List<Message> messages, List<?> tools) {
        try {
            ConversationRenderer plain = ConversationRenderer.ofTexts(template);
            return !plain.withTools(tools).render(messages, true).text().equals(plain.render(messages, true).text());
        } catch (TemplateException refused) {
            return true; // the caller renders the conversation, too, and reports the reason
        }
    }
}
