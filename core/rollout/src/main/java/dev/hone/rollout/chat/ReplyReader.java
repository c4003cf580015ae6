package dev.hone.rollout.chat;

import module java.base;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.Token;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.text.template.ReplyParser;
import dev.hone.text.template.ReplyParts;
import dev.hone.text.tokenizer.StreamDecoder;

/** Passes the tokens of a reply to a {@link ReplyParser} during its generation. */
public final class ReplyReader {
    private final Form form;
    private final StreamDecoder decoder;
    private final ReplyParser parser;
    private final List<Token> tokens = new ArrayList<>();
    private String begun;

    /**
     * How a reply is read.
     *
     * @param ends tokens that end the reply
     * @param stops strings that end the reply
     * @param prompt the end of the prompt, without {@code begun}
     * @param begun the start of the reply, if the prompt contains it
     */
    record Form(ReplyDecoder decoder, Set<Integer> ends, List<String> stops, String prompt, String begun) {
        StoppingCriteria stop() { return new StoppingCriteria(ends, stops, Optional.of(decoder)); }
    }

    ReplyReader(Form form) {
        this.form = form;
        this.decoder = new StreamDecoder(form.decoder::text);
        this.parser = form.decoder.format().parser(form.prompt, form.stops);
        this.begun = form.begun;
        for (int id : form.decoder.tokenizer().encode(begun)) { form.decoder.mark(id).ifPresent(parser::hide); }
    }

    ReplyParser.Delta add(Token token) {
        tokens.add(token);
        return parse(text(token.id()));
    }

    private String text(int id) {
        if (form.ends.contains(id)) { return ""; }
        form.decoder.mark(id).ifPresent(parser::hide);
        return decoder.next(id);
    }

    private ReplyParser.Delta parse(String piece) {
        String text = begun + piece;
        begun = "";
        return parser.add(text);
    }

    /** The remaining characters, and the whole reply. */
    Map.Entry<ReplyParser.Delta, Reply> finish(Rollout rollout) {
        ReplyParser.Delta before = parse(decoder.flush());
        ReplyParser.Delta last = parser.finish();
        ReplyParts parts = parser.parts();
        Reply.End end = rollout.stop() == StopReason.LENGTH
                ? Reply.End.LENGTH
                : parts.calls().isEmpty() ? Reply.End.STOP : Reply.End.TOOL_CALLS;
        return Map.entry(new ReplyParser.Delta(before.reasoning() + last.reasoning(), before.text() + last.text()),
                new Reply(parts.text(), parts.reasoning(), parts.calls().stream().map(ToolCall::of).toList(), end,
                        rollout, List.copyOf(tokens), parts.isMalformed()));
    }
}
