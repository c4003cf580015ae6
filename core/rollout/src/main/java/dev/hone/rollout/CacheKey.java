package dev.hone.rollout;

import dev.hone.rollout.DecodingRules.BatchKey;

/**
 * Only requests with equal keys share cached prompts and drafts.
 *
 * @param salt a digest of the request's {@code cache_salt}; empty without one
 */
record CacheKey(BatchKey batch, String salt) {
    /** Leaves out the batch, because drafts hash this key several times for each token. */
    @Override public int hashCode() { return salt.hashCode(); }
}
