package dev.hone.rollout;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.text.tokenizer.Vocabulary;

/**
 * Finds the tokens that end a reply: the end tokens in the model's files, and the token that the chat template writes
 * after a reply. The template's token is needed if a base model was trained with a template whose end-of-turn token is
 * missing in the files.
 */
public final class EndTokens {
    private static final String REPLY = "Reply-7f3a";

    private EndTokens() {}

    public static Set<Integer> of(GenerationDefaults defaults, Tokenizer tokenizer, Optional<ChatTemplate> template) {
        Set<Integer> ends = new LinkedHashSet<>(defaults.endTokens());
        tokenizer.vocabulary().eos().ifPresent(ends::add);
        template.map(each -> endOfTurn(each, tokenizer)).ifPresent(end -> end.ifPresent(ends::add));
        return ends;
    }

    private static OptionalInt endOfTurn(ChatTemplate template, Tokenizer tokenizer) {
        try {
            String text = template.render(List.of(Message.user("Question"), Message.assistant(REPLY)),
                    ChatTemplate.Options.WHOLE).text();
            int at = text.lastIndexOf(REPLY);
            int[] after = at < 0 ? new int[0] : tokenizer.encode(text.substring(at + REPLY.length()).stripLeading());
            return after.length > 0 && beginsWithEnd(after, tokenizer.vocabulary())
                    ? OptionalInt.of(after[0])
                    : OptionalInt.empty();
        } catch (DataException refused) {
            return OptionalInt.empty(); // some templates need more than two turns: use the tokens of the files
        }
    }

    /** An ordinary token such as an added {@code <end>} counts too, if no special token follows it. */
    private static boolean beginsWithEnd(int[] ids, Vocabulary vocabulary) {
        return vocabulary.isSpecial(ids[0]) || IntStream.of(ids).noneMatch(vocabulary::isSpecial)
                && vocabulary.token(ids[0]).orElse("").matches("<(?!0x).*\\w.*>");
    }
}
