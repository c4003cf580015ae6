package dev.hone.text.template;

import module java.base;
import dev.hone.text.Message;
import tools.jackson.databind.JsonNode;

/**
 * One way to write a group of tool calls: {@code first}, a call, {@code between}, a call, …, {@code last}.
 *
 * @param begin the text by which a group is found; empty if calls have no mark and make up the whole answer
 * @param reserved whether ordinary text does not contain {@code begin}, so that it always announces a call
 * @param between empty if a group has only one call
 */
record CallFormat(String begin, boolean reserved, Marks first, CallBody body, Optional<Marks> between, Marks last) {
    /** @param end the position after the calls */
    record Found(List<Message.Call> calls, int end) {}

    boolean isBare() { return begin.isEmpty(); }

    /** Whether the arguments are written as one JSON object. */
    boolean hasJson() {
        return switch (body) {
            case CallBody.Wrapped wrapped -> wrapped.syntax().json();
            case CallBody.Named named -> named.syntax().json();
            case CallBody.Keyed _ -> false;
        };
    }

    /** Whether an unfinished answer can become a call without a mark. */
    boolean mayBegin(StringBuilder text, int start, Set<String> tools) {
        if (!first.isEmpty()) { return text.charAt(start) == first.tokens().getFirst().charAt(0); }
        return body.mayBegin(text.substring(start), tools);
    }

    /** The calls at a position; empty if they cannot be read. */
    Optional<Found> read(String text, int from, Map<String, JsonNode> tools) {
        List<Message.Call> calls = new ArrayList<>();
        int next = first.skip(text, from);
        int end = next;
        while (next >= 0) {
            Optional<CallBody.Read> call = body.read(text, next, tools, reserved);
            if (call.isEmpty()) {
                if (calls.isEmpty() || next > end) { return Optional.empty(); } // marks have announced this call
                break;
            }
            calls.add(call.get().call());
            end = call.get().end();
            next = between.isPresent() ? between.get().skip(text, end) : -1;
        }
        // an end token or a stop string can replace the closing marks of a call that is complete without them
        end = calls.isEmpty() ? -1 : last.skip(text, end, body.endsItself() ? 0 : 1);
        return end < 0 || isBare() && Marks.afterSpaces(text, end) < text.length()
                ? Optional.empty()
                : Optional.of(new Found(calls, end));
    }

    /** Whether a text that {@link #read} rejects is a broken call instead of ordinary text. */
    boolean isMeantAsCall(String text, int from, Map<String, JsonNode> tools) {
        int at = first.skip(text, from);
        return reserved || at >= 0 && body.looksLikeCall(text, at, tools.keySet());
    }
}
