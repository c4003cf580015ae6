package dev.hone.model.ollama;

import module java.base;

/** Writes pieces of Go templates that are safe between the triple quotes of a Modelfile. */
final class Go {
    /** Text that would open an action or close the quotes, and characters that Ollama drops from a Modelfile. */
    private static final Pattern UNSAFE = Pattern.compile("\\{(?=\\{|\\z)|\"(?=\"\")|[\\p{C}\\p{Z}&&[^ \\n]]");

    private Go() {}

    /** A template that writes this text. */
    static String text(String text) {
        return UNSAFE.matcher(text).replaceAll(match -> {
            int letter = match.group().codePointAt(0);
            String escaped = letter == '{' ? "{" : (letter < 128 ? "\\x%02x" : "\\U%08x").formatted(letter);
            return Matcher.quoteReplacement("{{ \"" + escaped + "\" }}");
        });
    }

    /** Like {@link #text(String)}, with templates in place of some parts. Earlier keys take precedence. */
    static String text(String text, SequencedMap<String, String> parts) {
        for (Map.Entry<String, String> part : parts.entrySet()) {
            int at = text.indexOf(part.getKey());
            if (at >= 0) {
                return text(text.substring(0, at), parts) + part.getValue()
                        + text(text.substring(at + part.getKey().length()), parts);
            }
        }
        return text(text);
    }

    /** A loop with a separator between its rounds. */
    static String joined(String range, String separator, String body) {
        return "{{ $more := false }}{{ range " + range + " }}" + separator(separator) + body + "{{ end }}";
    }

    /** Writes a text unless this is the first item since {@code $more} was declared. */
    static String separator(String text) {
        return "{{ if $more }}" + text(text) + "{{ end }}{{ $more = true }}";
    }

    /** Templates for the date of a request, by the ways in which chat templates write this date. */
    static Map<String, String> dates(LocalDate today) {
        Map<String, String> dates = new LinkedHashMap<>();
        dates.put(today.toString(), "{{ currentDate }}");
        dates.put(today.minusDays(1).toString(), "{{ yesterdayDate }}");
        for (String month : List.of("MMMM", "MMM")) {
            StringBuilder names = new StringBuilder();
            for (Month each : Month.values()) {
                names.append(String.format(Locale.ROOT, "{{ if eq . \"%02d\" }}%s{{ end }}", each.getValue(),
                        DateTimeFormatter.ofPattern(month, Locale.US).format(each)));
            }
            dates.put(today.format(DateTimeFormatter.ofPattern("dd " + month + " yyyy", Locale.US)),
                    "{{ slice currentDate 8 }} {{ with slice currentDate 5 7 }}" + names
                            + "{{ end }} {{ slice currentDate 0 4 }}");
        }
        return dates;
    }
}
