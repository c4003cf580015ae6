package dev.hone.serve;

import module java.base;

/** Keys that open only a part of a server, in addition to the server's own key. */
@FunctionalInterface
public interface PathKeys {
    /** No further keys. */
    PathKeys NONE = (request, key) -> false;

    /** Returns whether a key opens a request. Compare keys with {@link ServerKey#same}. */
    boolean open(Request request, String key);

    /** The first page after a login with this key, relative to the server; empty if browsers cannot log in with it. */
    default Optional<String> home(String key) { return Optional.empty(); }

    /** The message for a key with a {@link #home} that does not open a request. */
    default String refusal() { return "this key does not open this route"; }
}
