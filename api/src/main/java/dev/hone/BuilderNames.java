package dev.hone;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.stored.StoredVerdict;
import dev.hone.config.HoneException;
import dev.hone.train.report.Advice;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.Verdict;
import dev.hone.train.run.RunSummary;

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
        String value = Objects.requireNonNullElse(flag.group(2), "…");
        String literal = value.matches("(?!true|false)[a-z]+") ? '"' + value + '"' : value;
        return call(flag.group(1), literal, methods) + (flag.group(3) == null ? "" : ".");
    }

    private static String call(String key, String literal, Set<String> methods) {
        return (methods.contains(camel(key)) ? camel(key) + "(" : "with(\"" + key + "\", ") + literal + ")";
    }

    /** Writes advised settings as calls. Only numbers and booleans use their methods, because others may take an enum. */
    static String calls(Advice advice, Class<?> builder) {
        Set<String> numeric = Stream.of(builder.getMethods())
                .filter(method -> method.getParameterCount() == 1 && method.getParameterTypes()[0].isPrimitive())
                .map(Method::getName).collect(Collectors.toSet());
        return new Advice(advice(builder).apply(advice.action()), advice.changes()).text(
                (key, value) -> value instanceof Number || value instanceof Boolean
                        ? call(key, Advice.format(value), numeric)
                        : call(key, "\"" + value + "\"", Set.of()),
                ".");
    }

    /** The verdict of a run or a pipeline, with the names of a builder. */
    static RunVerdict verdict(RunSummary run, Class<?> builder) {
        RunVerdict verdict = run.verdict();
        Advice next = StoredVerdict.read(AtomicFiles.folderOf(run.report())).map(Verdict::next)
                .filter(_ -> !verdict.advice().isEmpty()).orElse(Advice.of(verdict.advice()));
        return new RunVerdict(verdict.verdict(), advice(builder).apply(verdict.headline()), verdict.findings(),
                verdict.checks(), verdict.answers(), calls(next, builder), verdict.checkpoint());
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
