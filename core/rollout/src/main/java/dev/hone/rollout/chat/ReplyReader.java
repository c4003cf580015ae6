package dev.hone.rollout.chat;

import module java.base;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.Token;
import dev.hone.rollout.constraint.ToolCallReader;
import dev.hone.text.tokenizer.StreamDecoder;
import dev.hone.text.tokenizer.TokenSpans;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.text.tokenizer.Vocabulary;

/**
 * Separates reasoning, text and tool calls of a reply during its generation. It holds characters back if they could
 * start a stop string, a tool call or the end of the reasoning.
 */
public final class ReplyReader {
    static final String THINK = "<think>";
    static final String THOUGHT = "</think>";
    /** A reply that begins like this and contains no readable call was meant as one. */
    private static final Pattern BARE_CALL = Pattern.compile("\\s*[\\[{].*\"name\"\\s*:.*", Pattern.DOTALL);

    private final Set<Integer> ends;
    private final List<String> stops;
    private final Optional<ToolCallReader> tools;
    private final Tokenizer tokenizer;
    private final StreamDecoder decoder;
    private final StringBuilder pending = new StringBuilder();
    private final StringBuilder reasoning = new StringBuilder();
    private final StringBuilder text = new StringBuilder();
    private final List<Token> tokens = new ArrayList<>();
    /** Names of the special tokens in the reply. */
    private final Set<String> marks = new LinkedHashSet<>();
    private Part part;

    private enum Part {
        /** Not decided yet. */
        START,
        REASONING,
        /** Whitespace after the reasoning is not part of the text. */
        BEHIND_REASONING,
        TEXT
    }

    /** The characters that became final with a token. */
    record Delta(String reasoning, String text) {}

    /**
     * How a reply is read.
     *
     * @param ends tokens that end the reply
     * @param stops strings that end the reply
     * @param tools reads tool calls; empty if there are no tools
     * @param thinking whether the prompt ends inside the reasoning
     * @param plain whether to treat reasoning marks as text, for example in text completion
     * @param begun the start of the reply, if the prompt contains it
     */
    record Form(Set<Integer> ends, List<String> stops, Optional<ToolCallReader> tools, boolean thinking, boolean plain,
            String begun) {}

    ReplyReader(Tokenizer tokenizer, Form form) {
        this.ends = form.ends;
        this.stops = form.stops;
        this.tools = form.tools;
        this.tokenizer = tokenizer;
        this.decoder = new StreamDecoder(form.tools.isPresent() ? new Marked(tokenizer) : tokenizer);
        this.part = form.plain ? Part.TEXT : form.thinking ? Part.REASONING : Part.START;
        pending.append(form.begun);
    }

    /**
     * Reads a complete reply.
     *
     * @param turn whose prompt is the whole conversation before the reply
     * @param tools reads tool calls
     */
    public static Reply read(Tokenizer tokenizer, Rollout turn, StoppingCriteria stop, ToolCallReader tools) {
        ReplyReader reader = new ReplyReader(tokenizer, new Form(stop.tokens(), stop.strings(), Optional.of(tools),
                thinks(tokenizer, turn.promptIds()), false, ""));
        for (int id : turn.completionIds()) { reader.append(id); }
        return reader.finish(turn).getValue();
    }

    /** Whether the last tokens of a prompt begin the reasoning of the reply. */
    static boolean thinks(Tokenizer tokenizer, int[] prompt) {
        return tokenizer.decode(Arrays.copyOfRange(prompt, Math.max(0, prompt.length - THINK.length()), prompt.length))
                .stripTrailing().endsWith(THINK);
    }

    /** Decodes special tokens, too, because some of them mark tool calls. */
    private record Marked(Tokenizer own) implements Tokenizer {
        @Override public int[] encode(String text) { return own.encode(text); }

        @Override public int[] encodeWithSpecialTokens(String text) { return own.encodeWithSpecialTokens(text); }

        @Override public TokenSpans encodeWithSpans(String text) { return own.encodeWithSpans(text); }

        @Override public String decode(int[] ids) { return own.decode(ids); }

        @Override public String decodeWithoutSpecialTokens(int[] ids) { return own.decode(ids); }

        @Override public Vocabulary vocabulary() { return own.vocabulary(); }
    }

    Delta add(Token token) {
        tokens.add(token);
        append(token.id());
        return release();
    }

    /** The head of a model can have more ids than the tokenizer. They have no text. */
    private void append(int id) {
        Vocabulary vocabulary = tokenizer.vocabulary();
        if (ends.contains(id) || id >= vocabulary.size()) { return; }
        if (vocabulary.isSpecial(id)) { vocabulary.token(id).ifPresent(marks::add); }
        pending.append(decoder.next(id));
    }

    private Delta release() {
        StringBuilder newReasoning = new StringBuilder();
        if (part == Part.START) {
            String start = pending.toString().stripLeading();
            if (start.startsWith(THINK)) {
                pending.delete(0, pending.indexOf(THINK) + THINK.length());
                part = Part.REASONING;
            } else if (!THINK.startsWith(start)) { part = Part.TEXT; }
        }
        if (part == Part.REASONING) {
            int end = pending.indexOf(THOUGHT);
            int certain = end >= 0 ? end : certain(Stream.concat(Stream.of(THOUGHT), stops.stream()));
            newReasoning.append(
                    reasoning.isEmpty() ? pending.substring(0, certain).stripLeading() : pending.substring(0, certain));
            pending.delete(0, end >= 0 ? end + THOUGHT.length() : certain);
            if (end >= 0) { part = Part.BEHIND_REASONING; }
        }
        if (part == Part.BEHIND_REASONING) {
            String behind = pending.toString().stripLeading();
            pending.setLength(0);
            pending.append(behind);
            if (!behind.isEmpty()) { part = Part.TEXT; }
        }
        String newText = "";
        if (part == Part.TEXT) {
            int certain = Math.min(certain(stops.stream()),
                    tools.map(reader -> reader.certain(pending.toString(), text.isEmpty())).orElse(pending.length()));
            newText = pending.substring(0, certain);
            pending.delete(0, certain);
        }
        return kept(newReasoning.toString(), newText);
    }

    private Delta kept(String newReasoning, String newText) {
        String visible = tools.isPresent() ? withoutMarks(newText) : newText;
        reasoning.append(newReasoning);
        text.append(visible);
        return new Delta(newReasoning, visible);
    }

    /** The number of pending characters that cannot belong to one of these marks. */
    private int certain(Stream<String> marks) {
        return pending.length() - marks.mapToInt(mark -> {
            int whole = pending.indexOf(mark);
            if (whole >= 0) { return pending.length() - whole; }
            int length = Math.min(mark.length() - 1, pending.length());
            while (length > 0 && !mark.startsWith(pending.substring(pending.length() - length))) { length--; }
            return length;
        }).max().orElse(0);
    }

    private String withoutMarks(String words) {
        String left = words;
        for (String mark : marks) { left = left.replace(mark, ""); }
        return left;
    }

    /** The remaining characters, and the whole reply. */
    Map.Entry<Delta, Reply> finish(Rollout rollout) {
        pending.append(decoder.flush());
        if (rollout.stop() == StopReason.STOP_STRING) {
            pending.setLength(stops.stream().mapToInt(pending::indexOf).filter(at -> at >= 0).min()
                    .orElse(pending.length()));
        }
        Delta before = release();
        boolean thinking = part == Part.REASONING;
        ToolCallReader.Reply rest = thinking || tools.isEmpty()
                ? new ToolCallReader.Reply(pending.toString(), List.of())
                : tools.get().read(pending.toString());
        boolean malformed = !thinking && rest.calls().isEmpty() && triesToCall(pending.toString());
        Delta last = kept(thinking ? rest.text() : "", thinking ? "" : rest.text());
        Reply.End end = rollout.stop() == StopReason.LENGTH
                ? Reply.End.LENGTH
                : rest.calls().isEmpty() ? Reply.End.STOP : Reply.End.TOOL_CALLS;
        return Map.entry(new Delta(before.reasoning + last.reasoning, before.text + last.text),
                new Reply(text.toString(), reasoning.toString().stripTrailing(), rest.calls(), end, rollout,
                        List.copyOf(tokens), malformed));
    }

    /** Whether a text without a readable call contains the beginning of one. */
    private boolean triesToCall(String rest) {
        String stripped = rest.strip();
        return !stripped.isEmpty() && tools.filter(reader -> reader.certain(stripped + " .", false) < stripped.length()
                || BARE_CALL.matcher(stripped).matches()).isPresent();
    }
}
