package dev.hone.rollout;

import module java.base;
import dev.hone.rollout.sampling.Sampling;

/**
 * Conditions that end a completion before its length limit.
 *
 * @param tokens end tokens, which are included in the completion
 * @param strings stop strings. The completion includes their tokens, but {@link Rollout#text} ends before them.
 * @param replies finds the reasoning, in which stop strings do not count; empty if they count everywhere
 */
public record StoppingCriteria(Set<Integer> tokens, List<String> strings, Optional<ReplyDecoder> replies) {
    /** Only the length limit. */
    public static final StoppingCriteria NEVER = new StoppingCriteria(Set.of(), List.of());

    public StoppingCriteria {
        tokens = Set.copyOf(tokens);
        strings = List.copyOf(strings);
        for (int token : tokens) { Sampling.require(token >= 0, "a stop token", token, "a token id, 0 or more"); }
        Sampling.require(strings.stream().noneMatch(String::isEmpty), "a stop string", "empty",
                "at least one character");
    }

    /** For plain text: stop strings count everywhere. */
    public StoppingCriteria(Set<Integer> tokens, List<String> strings) { this(tokens, strings, Optional.empty()); }

    public static StoppingCriteria at(Collection<Integer> tokens) {
        return new StoppingCriteria(Set.copyOf(tokens), List.of());
    }
}
