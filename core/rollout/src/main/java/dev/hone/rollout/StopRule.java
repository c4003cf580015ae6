package dev.hone.rollout;

import module java.base;
import dev.hone.rollout.sampling.TokenText;

/** Decides whether a completion ends with its newest token, and extracts its text. */
final class StopRule {
    /**
     * Additional tokens to search for a stop string, because some tokens add no text (half a character, a special
     * token).
     */
    private static final int SLACK = 8;

    private final StoppingCriteria stop;
    private final Optional<TokenText> text;
    private final int window;

    StopRule(StoppingCriteria stop, Optional<TokenText> text) {
        if (!stop.strings().isEmpty() && text.isEmpty()) {
            throw new IllegalArgumentException(
                    "stop strings " + stop.strings() + " need a way to decode tokens: give the engine a TokenText");
        }
        this.stop = stop;
        this.text = text;
        this.window = SLACK + stop.strings().stream()
                .mapToInt(string -> string.getBytes(StandardCharsets.UTF_8).length).max().orElse(0);
    }

    /**
     * @param ids tokens of the completion; the array can be longer
     * @param count number of tokens
     * @param limit maximum length of the completion
     */
    Optional<StopReason> reason(int[] prompt, int[] ids, int count, int limit) {
        if (stop.tokens().contains(ids[count - 1])) { return Optional.of(StopReason.END_TOKEN); }
        if (endsWithString(prompt, ids, count)) { return Optional.of(StopReason.STOP_STRING); }
        return count == limit ? Optional.of(StopReason.LENGTH) : Optional.empty();
    }

    private boolean endsWithString(int[] prompt, int[] ids, int count) {
        if (stop.strings().isEmpty()) { return false; }
        // each token has at least one byte, so a search in the newest tokens can exclude a match
        TokenText decode = text.orElseThrow();
        String newest = decode.text(Arrays.copyOfRange(ids, Math.max(0, count - window), count));
        return stop.strings().stream().anyMatch(newest::contains)
                && stopPosition(prompt, Arrays.copyOf(ids, count)) >= 0;
    }

    /**
     * The position of the first stop string in the text of a completion; -1 if there is none. Inside reasoning, only
     * strings that contain one of its marks count.
     */
    private int stopPosition(int[] prompt, int[] ids) {
        String whole = text.orElseThrow().text(ids);
        Optional<ReplyDecoder> replies = stop.replies();
        IntStream anywhere = stop.strings().stream()
                .filter(string -> replies.isEmpty() || replies.get().format().mentionsReasoning(string))
                .mapToInt(whole::indexOf).filter(at -> at >= 0);
        int length = replies.map(decoder -> decoder.stopLength(prompt, ids, stop.strings())).orElse(0);
        IntStream inAnswer = length == 0 ? IntStream.empty() : IntStream.of(Math.max(0, whole.length() - length));
        return IntStream.concat(anywhere, inAnswer).min().orElse(-1);
    }

    /** The text of the finished completion. */
    Optional<String> text(int[] prompt, int[] ids, StopReason reason) {
        return text.map(decode -> {
            String whole = decode.text(reason == StopReason.END_TOKEN ? Arrays.copyOf(ids, ids.length - 1) : ids);
            return reason == StopReason.STOP_STRING ? whole.substring(0, stopPosition(prompt, ids)) : whole;
        });
    }
}
