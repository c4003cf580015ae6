package dev.hone.reward;

import java.util.List;

/** A reward that an answer can win by naming some words. */
public interface Keywords {
    /** The words or phrases of an answer that count for it. */
    List<String> keywords(RewardInput input);
}
