package dev.hone.config;

import module java.base;

/** Finds keys in the queries of URLs, such as {@code ?api-key=…}. */
public final class UrlKeys {
    private static final Pattern KEY = Pattern
            .compile("(?i)([?&][\\w-]*(?:key|token|secret|sig|code|password)[\\w-]*=)([^&\\s,'\")]+)");

    private static final Pattern URL = Pattern.compile("://[^\\s,'\")]+");

    private UrlKeys() {}

    public static Stream<String> in(String url) { return KEY.matcher(url).results().map(found -> found.group(2)); }

    /** Replaces the keys in a text that contains URLs. */
    public static String masked(String text) {
        return text.contains("://") ? KEY.matcher(text).replaceAll("$1***") : text;
    }

    /** Replaces the keys in the texts and lists of settings. */
    public static Map<String, Object> masked(Map<String, Object> settings) {
        UnaryOperator<Object> mask = value -> value instanceof String text ? masked(text) : value;
        Map<String, Object> masked = new LinkedHashMap<>(settings);
        masked.replaceAll(
                (_, value) -> value instanceof List<?> list ? list.stream().map(mask).toList() : mask.apply(value));
        return masked;
    }

    /** Puts the keys back into the masked URLs of a text, if the same URLs occur in the arguments. */
    public static String restored(String text, List<String> arguments) {
        return URL.matcher(String.join(" ", arguments)).results().map(MatchResult::group)
                .reduce(text, (restored, url) -> restored.replace(masked(url), url));
    }
}
