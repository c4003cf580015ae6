package dev.hone.environment;

import module java.base;

/**
 * Limits of an episode. The number of tokens is limited by the generation settings.
 *
 * @param turns maximum number of replies
 * @param calls maximum number of tool calls
 * @param result maximum length of a tool result in characters; longer ones are cut, with a note
 * @param callTime for one call of the environment
 * @param time for the whole episode, without waiting for a free environment
 * @param together maximum number of environments that are open at the same time
 */
public record EpisodeLimits(int turns, int calls, int result, Duration callTime, Duration time, int together) {
    /** 10 turns, 20 calls, 4,000 characters, 30 seconds per call, 10 minutes, 64 environments. */
    public static final EpisodeLimits DEFAULT = new EpisodeLimits(10, 20, 4000, Duration.ofSeconds(30),
            Duration.ofMinutes(10), 64);

    public EpisodeLimits {
        if (turns < 1 || calls < 0 || result < 1 || !callTime.isPositive() || !time.isPositive() || together < 1) {
            throw new IllegalArgumentException("episode limits of " + turns + " turns, " + calls + " calls, " + result
                    + " characters per result, " + callTime + " per call, " + time + " per episode, " + together
                    + " concurrent episodes: expected positive limits");
        }
    }

    /** The result as the model reads it. */
    String cut(String text) {
        return text.length() <= result
                ? text
                : text.substring(0, text.offsetByCodePoints(0, text.codePointCount(0, result))) + "\n[cut after "
                        + result + " of " + text.length() + " characters]";
    }
}
