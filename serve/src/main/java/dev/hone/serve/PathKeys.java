package dev.hone.serve;

import module java.base;

/** Keys that open only a part of a server, in addition to the server's own key. */
@FunctionalInterface
public interface PathKeys {
    /** No further keys. */
    PathKeys NONE = (path, key) -> false;

    /**
     * Returns whether a key opens a path. Compare keys in constant time, for example with
     * {@link MessageDigest#isEqual}.
     *
     * @param path the decoded parts of the requested path
     */
    boolean open(List<String> path, String key);
}
