package dev.hone.config;

import module java.base;

/** Finds keys in the queries of URLs, such as {@code ?api-key=…}. */
public final class UrlKeys {
    private static final Pattern KEY = Pattern
            .compile("(?i)([?&][\\w-]*(?:key|token|secret|sig|code|password)[\\w-]*=)([^&\\s,'\")]+)");

    private UrlKeys() {}

    public static Stream<String> in(String url) { return KEY.matcher(url).results().map(found -> found.group(2)); }

    /** Replaces the keys in a text that contains URLs. */
    public static String masked(String text) {
        return text.contains("://") ? KEY.matcher(text).replaceAll("$1***") : text;
    }
}
