package dev.hone;

import module java.base;
import dev.hone.config.HoneException;

/** Gives the messages of exceptions the names of a builder's methods instead of flags. */
final class BuilderNames {
    /** A whole command, which stays as it is, or a flag with a simple value. */
    private static final Pattern FLAG = Pattern
            .compile(
                    "\\bhone [a-z-]+(?: \\S+)?(?: --\\S+(?: [^-\\s]\\S*)?)+"
                            + "|(?<![\\w/\"'-])--([a-z][a-z0-9_]*)(?: (true|false|\\d+(?:\\.\\d+)?(?:e-?\\d+)?)\\b)?");
    private static final Pattern KEY = Pattern.compile("(?<![\\w/\"'-])[a-z][a-z0-9]*(?:_[a-z0-9]+)+\\b");

    private BuilderNames() {}

    /** Does some work of a builder, and rewords its exception. */
    static <T> T in(Class<?> builder, Supplier<T> work) {
        try {
            return work.get();
        } catch (HoneException failure) {
            Set<String> methods = Stream.of(builder.getMethods()).map(Method::getName).collect(Collectors.toSet());
            failure.reword(message -> reword(message, methods));
            throw failure;
        }
    }

    /** Keys stay in the text, because a key can also be the name of a user's column. A last line has their methods. */
    static String reword(String message, Set<String> methods) {
        String text = FLAG.matcher(message.replaceAll(" or as \\w+: in the configuration file", ""))
                .replaceAll(flag -> Matcher.quoteReplacement(call(flag, methods)));
        List<String> names = KEY.matcher(text).results().map(MatchResult::group).distinct()
                .filter(key -> methods.contains(camel(key))).map(key -> key + " is " + camel(key) + "(…)").toList();
        return names.isEmpty() ? text : text + "\nIn the builder, " + String.join(", ", names) + ".";
    }

    private static String call(MatchResult flag, Set<String> methods) {
        String key = flag.group(1);
        if (key == null || !methods.contains(camel(key))) { return flag.group(); }
        return camel(key) + "(" + Objects.requireNonNullElse(flag.group(2), "…") + ")";
    }

    private static String camel(String key) {
        return Pattern.compile("_(.)").matcher(key).replaceAll(next -> next.group(1).toUpperCase(Locale.ROOT));
    }
}
