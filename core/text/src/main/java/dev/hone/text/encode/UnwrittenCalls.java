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
 * Detects replies that consist of a tool call if the chat template does not write calls. Only their end token would
 * remain, and the model would learn to write empty replies.
 */
public final class UnwrittenCalls {
    private UnwrittenCalls() {}

    /**
     * A warning with the number of such replies; empty if there are none.
     *
     * @param template of the samples; empty for plain text
     * @throws DataException if all samples have such replies
     */
    public static Optional<String> warning(Dataset dataset, Optional<ChatTemplate> template) {
        int[] silent = IntStream.range(0, dataset.size()).parallel().filter(i -> turns(dataset.samples().get(i))
                .anyMatch(turn -> onlyCalls(turn) && !writes(template, turn))).toArray();
        if (silent.length == 0) { return Optional.empty(); }
        String found = String.format(Locale.ROOT,
                "%,d of %,d rows have a reply that consists of a tool call, the first %s, but the chat template"
                        + " does not write calls, so the model would learn empty replies; choose a chat_template that"
                        + " writes tool_calls, or remove the rows",
                silent.length, dataset.size(), dataset.samples().get(silent[0]).origin());
        if (silent.length == dataset.size()) { throw new DataException(found); }
        return Optional.of(found);
    }

    private static boolean onlyCalls(Message turn) {
        return turn.role() == Role.ASSISTANT && turn.content().isBlank() && !turn.extras().isEmpty();
    }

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
