package dev.hone.serve;

import module java.base;

/** Splits and decodes request paths. */
final class Paths {
    private Paths() {}

    /** Splits a path at its slashes, then decodes each part. Skips empty parts. */
    static List<String> parts(String rawPath) {
        return Arrays.stream(rawPath.split("/")).filter(part -> !part.isEmpty()).map(part -> decoded(part, false))
                .toList();
    }

    /**
     * The relative addresses of a page need a slash at the end of the server's root, and none after other paths.
     *
     * @return the corrected address, relative to the requested one; empty if that is right
     */
    static Optional<String> withUsualEnd(URI address, boolean root) {
        String[] parts = address.getRawPath().split("/");
        if (root == address.getRawPath().endsWith("/") || parts.length == 0) { return Optional.empty(); }
        String last = parts[parts.length - 1];
        return Optional.of((root ? "./" + last + "/" : "../" + last)
                + (address.getRawQuery() == null ? "" : "?" + address.getRawQuery()));
    }

    /** @param plusIsSpace whether to decode + as a blank, as in queries */
    static String decoded(String text, boolean plusIsSpace) {
        try {
            return URLDecoder.decode(plusIsSpace ? text : text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException mistake) {
            throw ApiException.badRequest("the URL has an invalid % escape: " + text);
        }
    }
}
