package dev.hone;

import module java.base;
import dev.hone.config.HoneException;
import dev.hone.train.report.RunVerdict;

/** Gives exceptions, messages and advice the names of a builder's methods instead of flags. */
final class BuilderNames {
    /** A whole command, which stays as it is, or a flag with a simple value. */
    private static final Pattern FLAG = Pattern
            .compile(
                    "\\bhone [a-z-]+(?: \\S+)?(?: --\\S+(?: [^-\\s]\\S*)?)+"
                            + "|(?<![\\w/\"'-])--([a-z][a-z0-9_]*)(?: (true|false|\\d+(?:\\.\\d+)?(?:e-?\\d+)?)\\b)?");
    private static final Pattern KEY = Pattern.compile("(?<![\\w/\"'-])[a-z][a-z0-9]*(?:_[a-z0-9]+)+\\b");

    /** A flag whose value can also be a word that Hone's advice uses, and the blank before a further flag. */
    private static final Pattern ADVISED = Pattern.compile("(?<![\\w/\"'-])--([a-z][a-z0-9_]*)"
            + "(?: (true|false|-?\\d+(?:\\.\\d+)?(?:e-?\\d+)?|auto|full|q?lora|facts|examples)\\b)?( (?=--))?");
    /** Words about commands, with their counterparts in Java. The longer ones come first. */
    private static final List<Map.Entry<String, String>> COMMANDS = List.of(
            Map.entry("hone evaluate --before", "Hone.evaluate(…).against(…)"),
            Map.entry("hone evaluate", "Hone.evaluate"), Map.entry("with hone score", "with Hone.classifier"),
            Map.entry("hone train", "Hone.train"), Map.entry("Repeat the command", "Repeat the run"));
    /** A complete command line has no counterpart. */
    private static final Pattern COMMAND_LINE = Pattern.compile("\\bhone (?!evaluate --before)[a-z-]+(?: \\S+)? --");

    private BuilderNames() {}

    private static Set<String> methods(Class<?> builder) {
        return Stream.of(builder.getMethods()).map(Method::getName).collect(Collectors.toSet());
    }

    /** Rewords the messages and the advice of a builder's run. A setting without a method becomes a call of {@code with}. */
    static UnaryOperator<String> advice(Class<?> builder) {
        Set<String> methods = methods(builder);
        return message -> {
            if (COMMAND_LINE.matcher(message).find()) { return message; }
            String text = message;
            for (Map.Entry<String, String> command : COMMANDS) {
                text = text.replace(command.getKey(), command.getValue());
            }
            return ADVISED.matcher(text).replaceAll(flag -> Matcher.quoteReplacement(advisedCall(flag, methods)));
        };
    }

    private static String advisedCall(MatchResult flag, Set<String> methods) {
        String key = flag.group(1);
        String value = Objects.requireNonNullElse(flag.group(2), "…");
        String literal = value.matches("(?!true|false)[a-z]+") ? '"' + value + '"' : value;
        String call = methods.contains(camel(key)) ? camel(key) + "(" : "with(\"" + key + "\", ";
        return call + literal + (flag.group(3) == null ? ")" : ").");
    }

    /** Gives a verdict's advice the names of a builder. */
    static RunVerdict reword(RunVerdict verdict, Class<?> builder) {
        UnaryOperator<String> advice = advice(builder);
        return new RunVerdict(verdict.verdict(), advice.apply(verdict.headline()), verdict.findings(), verdict.checks(),
                verdict.answers(), advice.apply(verdict.advice()), verdict.checkpoint());
    }

    /** Does some work of a builder, and rewords its exception. */
    static <T> T in(Class<?> builder, Supplier<T> work) {
        try {
            return work.get();
        } catch (HoneException failure) {
            failure.reword(message -> reword(message, methods(builder)));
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
