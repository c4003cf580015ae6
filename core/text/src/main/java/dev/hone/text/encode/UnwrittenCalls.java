package dev.hone.text.encode;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.TemplateException;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Sample;
import dev.hone.text.template.ChatTemplate;

/**
 * Refuses replies with a tool call if the chat template does not write calls. The model would learn to end its reply
 * where it should call the tool.
 */
public final class UnwrittenCalls {
    private UnwrittenCalls() {}

    /**
     * @param template of the samples; empty for plain text
     * @throws DataException if a sample has such a reply
     */
    public static void refuse(Dataset dataset, Optional<ChatTemplate> template) {
        int[] silent = IntStream.range(0, dataset.size()).parallel().filter(i -> turns(dataset.samples().get(i))
                .anyMatch(turn -> hasCalls(turn) && !writes(template, turn))).toArray();
        if (silent.length == 0) { return; }
        throw new DataException(String.format(Locale.ROOT,
                "%,d of %,d rows have a reply with a tool call, the first %s, but the chat template does not write"
                        + " calls, so the model would learn to leave them out. Choose a chat_template that writes tool_calls,"
                        + " such as chatml-tools, or remove the rows",
                silent.length, dataset.size(), dataset.samples().get(silent[0]).origin()));
    }

    private static boolean hasCalls(Message turn) { return turn.role() == Role.ASSISTANT && turn.hasToolCalls(); }

    private static boolean writes(Optional<ChatTemplate> template, Message turn) {
        if (template.isEmpty()) { return false; }
        try {
            return !text(template.get(), turn).equals(text(template.get(), new Message(turn.role(), turn.content())));
        } catch (TemplateException refused) {
            return true; // the encoder reports the problem
        }
    }

    private static String text(ChatTemplate template, Message reply) {
        return template.render(List.of(Message.user("Question"), reply), ChatTemplate.Options.WHOLE).text();
    }

    /** The trained messages: every reply of demonstrations, otherwise the answers. */
    private static Stream<Message> turns(Sample sample) {
        return sample.numbers().isEmpty()
                ? sample.messages().stream()
                : sample.answers().stream().flatMap(answer -> answer.messages().stream());
    }
}
