package dev.hone.text.template.jinja;

import static dev.hone.text.template.jinja.JinjaFunctions.GLOBAL;

import module java.base;
import dev.hone.text.template.jinja.JinjaValue.Function;

/** The functions that every template can call: Jinja's and the additions of the transformers library. */
final class JinjaGlobals {
    private static final Pattern DATE_PART = Pattern.compile("%([-_0^#]?)(.?)", Pattern.DOTALL);

    /** The result of {@code cycler(…)}: returns its values in turn. */
    static final class Cycler {
        private final List<Object> items;
        private int place;

        Cycler(List<Object> items) { this.items = items; }

        Object current() { return items.get(place); }

        Object next() {
            Object current = current();
            place = (place + 1) % items.size();
            return current;
        }

        Object reset() {
            place = 0;
            return JinjaValue.None.NONE;
        }
    }

    private JinjaGlobals() {}

    static void addTo(JinjaFunctions table) {
        table.add(GLOBAL, "range", "/ start stop step", JinjaGlobals::range);
        table.add(GLOBAL, "namespace", "*", call -> {
            Map<Object, Object> attributes = entries(call);
            attributes.keySet().forEach(name -> requirePublic(name.toString()));
            return new JinjaValue.Namespace(attributes);
        });
        table.add(GLOBAL, "dict", "*", JinjaGlobals::entries);
        table.add(GLOBAL, "cycler", "*", call -> {
            if (call.positional().isEmpty()) { throw new JinjaError("at least one item has to be provided"); }
            return new Cycler(call.positional());
        });
        table.add(GLOBAL, "joiner", "sep", call -> {
            Object separator = call.value("sep", ", ");
            boolean[] used = {false};
            return function("joiner", () -> {
                Object between = used[0] ? separator : "";
                used[0] = true;
                return between;
            });
        });
        table.add(GLOBAL, "strftime_now", "format",
                call -> date(ZonedDateTime.now(call.run().clock()), call.text("format")));
        table.add(GLOBAL, "raise_exception", "message", call -> {
            throw new JinjaError(call.print(call.value("message")).toString());
        });
    }

    /** A function without arguments. */
    static Function function(String name, Supplier<Object> result) {
        return new JinjaValue.Bound(new JinjaCall.Builtin(name, List.of(), true, call -> result.get()),
                JinjaValue.None.NONE);
    }

    /** Templates cannot use names that begin with an underscore. */
    static void requirePublic(String name) {
        if (name.startsWith("_")) {
            throw new JinjaError("a namespace cannot have the attribute '" + name + "': names that begin with _ are"
                    + " reserved, so rename it");
        }
    }

    private static Object range(JinjaCall call) {
        long first = JinjaNumbers.integer(call.value("start"));
        return call.named().containsKey("stop")
                ? new JinjaValue.Range(first, call.integer("stop", 0), call.integer("step", 1))
                : new JinjaValue.Range(0, first, 1);
    }

    /** The entries of {@code dict(mapping, key=value …)}; pairs of key and value do as well. */
    private static Map<Object, Object> entries(JinjaCall call) {
        Map<Object, Object> entries = new LinkedHashMap<>();
        if (call.positional().size() > 1) {
            throw new JinjaError(call.callee() + " expected at most 1 argument, got " + call.positional().size());
        }
        for (Object base : call.positional()) {
            if (base instanceof Map<?, ?> dict) {
                entries.putAll(dict);
                continue;
            }
            for (Object pair : JinjaOperators.list(call.run(), base)) {
                List<Object> both = JinjaOperators.list(call.run(), pair);
                if (both.size() != 2) {
                    throw new JinjaError(call.callee() + "() needs a dict or pairs, found an element of length "
                            + both.size());
                }
                entries.put(JinjaOperators.key(both.getFirst()), both.getLast());
            }
        }
        entries.putAll(call.named());
        return entries;
    }

    /** Python's {@code strftime} in the C locale, of a time without a zone. */
    private static String date(ZonedDateTime now, String format) {
        return DATE_PART.matcher(format).replaceAll(part -> {
            String text = directive(now, part.group(2), part.group());
            return Matcher.quoteReplacement(switch (part.group(1)) {
                case "-" -> text.replaceFirst("^[0 ]+(?=.)", "");
                case "_" -> text.replaceFirst("^0(?=.)", " ");
                case "^" -> JinjaText.upper(text);
                case "#" -> text.equals(JinjaText.upper(text)) ? JinjaText.lower(text) : JinjaText.upper(text);
                default -> text;
            });
        });
    }

    private static String directive(ZonedDateTime now, String letter, String source) {
        int day = now.getDayOfWeek().getValue();
        int ofYear = now.getDayOfYear();
        return switch (letter) {
            case "%" -> "%";
            case "n" -> "\n";
            case "t" -> "\t";
            case "Z", "z" -> ""; // the time has no zone
            case "e" -> String.format(Locale.ENGLISH, "%2te", now);
            case "k" -> String.format(Locale.ENGLISH, "%2tk", now);
            case "l" -> String.format(Locale.ENGLISH, "%2tl", now);
            case "p" -> String.format(Locale.ENGLISH, "%Tp", now);
            case "P" -> String.format(Locale.ENGLISH, "%tp", now);
            case "f" -> String.format(Locale.ENGLISH, "%06d", now.getNano() / 1000);
            case "u" -> String.valueOf(day);
            case "w" -> String.valueOf(day % 7);
            case "U" -> twoDigits((ofYear + 6 - day % 7) / 7);
            case "W" -> twoDigits((ofYear + 7 - day) / 7);
            case "V" -> twoDigits(now.get(java.time.temporal.IsoFields.WEEK_OF_WEEK_BASED_YEAR));
            case "G" -> String.valueOf(now.get(java.time.temporal.IsoFields.WEEK_BASED_YEAR));
            case "g" -> twoDigits(now.get(java.time.temporal.IsoFields.WEEK_BASED_YEAR) % 100);
            case "c" -> String.format(Locale.ENGLISH, "%1$ta %1$tb %1$2te %1$tT %1$tY", now);
            case "x" -> String.format(Locale.ENGLISH, "%tD", now);
            case "X" -> String.format(Locale.ENGLISH, "%tT", now);
            case "r" -> String.format(Locale.ENGLISH, "%1$tI:%1$tM:%1$tS %1$Tp", now);
            case "a", "A", "b", "B", "C", "d", "D", "F", "h", "H", "I", "j", "m", "M", "R", "s", "S", "T", "y", "Y" ->
                String.format(Locale.ENGLISH, "%t" + letter, now);
            default -> throw new JinjaError("strftime_now: the directive " + source + " is not supported; supported are"
                    + " those of Python, from %a to %z");
        };
    }

    private static String twoDigits(int number) { return String.format(Locale.ENGLISH, "%02d", number); }
}
