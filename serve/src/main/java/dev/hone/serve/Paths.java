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

    /** @param plusIsSpace whether to decode + as a blank, as in queries */
    static String decoded(String text, boolean plusIsSpace) {
        try {
            return URLDecoder.decode(plusIsSpace ? text : text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException mistake) {
            throw ApiException.badRequest("the URL has an invalid % escape: " + text);
        }
    }
}
