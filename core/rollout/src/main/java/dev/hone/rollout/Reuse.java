package dev.hone.rollout;

import module java.base;
import dev.hone.config.io.Sha256;

/**
 * Limits the cached prompts and drafts that a request takes from earlier ones.
 *
 * @param salt the request's {@code cache_salt}; empty without one
 * @param seeded whether the caller has chosen the seed, and so expects the same answer each time
 */
public record Reuse(String salt, boolean seeded) {
    static final Reuse SEEDED = new Reuse("", true);

    /** The engine remembers salts, so they must not be long. */
    String digest() { return salt.isEmpty() ? "" : Sha256.hex(salt.getBytes(StandardCharsets.UTF_8)); }
}
