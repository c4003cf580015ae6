package dev.hone.rollout;

import module java.base;
import dev.hone.text.template.ReplyFormat;
import dev.hone.text.template.ReplyParser;
import dev.hone.text.template.ReplyParts;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.text.tokenizer.Vocabulary;

/**
 * Reads the tokens of a completion as reasoning, text and tool calls. It sees the special tokens that mark these parts,
 * which {@link Rollout#text} leaves out.
 */
public record ReplyDecoder(Tokenizer tokenizer, ReplyFormat format) {
    /** Number of tokens at the end of a prompt that can contain the beginning of the reply. */
    private static final int OPENING = 48;

    /** @param tools JSON descriptions of the functions that the model can call */
    public ReplyDecoder withTools(List<?> tools) { return new ReplyDecoder(tokenizer, format.withTools(tools)); }

    /** Reads a completion without appended tokens. It ends before its end token or stop string. */
    public ReplyParts read(Rollout rollout) {
        int[] all = rollout.completionIds();
        int[] ids = rollout.stop() == StopReason.END_TOKEN && all.length > 0 ? Arrays.copyOf(all, all.length - 1) : all;
        String text = text(ids);
        if (rollout.stop() == StopReason.STOP_STRING && rollout.text().isPresent()) {
            int cut = tokenizer.decodeWithoutSpecialTokens(ids).length() - rollout.text().get().length();
            text = text.substring(0, Math.clamp(text.length() - cut, 0, text.length()));
        }
        ReplyParser parser = parser(rollout.promptIds(), ids, List.of());
        parser.add(text);
        parser.finish();
        return parser.parts();
    }

    /** The number of characters from the first stop string after the reasoning to the end; 0 if there is none. */
    int stopLength(int[] prompt, int[] ids, List<String> stops) {
        ReplyParser parser = parser(prompt, ids, stops);
        parser.add(text(ids));
        if (parser.awaitsReasoning()) { return 0; }
        parser.finish();
        return parser.stopLength();
    }

    private ReplyParser parser(int[] prompt, int[] ids, List<String> stops) {
        ReplyParser parser = format.parser(promptEnd(prompt), stops);
        for (int id : ids) { mark(id).ifPresent(parser::hide); }
        return parser;
    }

    /** The end of a prompt with its special tokens. */
    public String promptEnd(int[] prompt) {
        return tokenizer.decode(tokenizer.vocabulary()
                .known(Arrays.copyOfRange(prompt, Math.max(0, prompt.length - OPENING), prompt.length)));
    }

    /** The name of a special token that the format needs; empty for other tokens. */
    public Optional<String> mark(int id) {
        Vocabulary vocabulary = tokenizer.vocabulary();
        return id < vocabulary.size() && vocabulary.isSpecial(id)
                ? vocabulary.token(id).filter(format::needs)
                : Optional.empty();
    }

    /** The text of tokens, with the special tokens that the format needs. */
    public String text(int[] tokens) {
        int[] ids = tokenizer.vocabulary().known(tokens);
        if (Arrays.stream(ids).noneMatch(id -> mark(id).isPresent())) {
            return tokenizer.decodeWithoutSpecialTokens(ids);
        }
        return tokenizer.decode(Arrays.stream(ids)
                .filter(id -> !tokenizer.vocabulary().isSpecial(id) || mark(id).isPresent()).toArray());
    }
}
