package dev.hone.reward.answer;

import module java.base;

/** Reads dates, times, ranges, versions and phone numbers. They look like formulas, but are compared group by group. */
final class DigitGroups {
    private static final List<String> MONTHS = List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep",
            "oct", "nov", "dec");
    private static final String MONTH = "(?<month>"
            + Stream.of(Month.values()).map(Month::name).collect(Collectors.joining("|")) + "|"
            + String.join("|", MONTHS) + ")\\b\\.?";
    private static final String DAY = "(?<day>\\d\\d?)(?:st|nd|rd|th)?\\b";
    private static final List<Pattern> NAMED_DATES = Stream.of(MONTH + " " + DAY, DAY + " (?:of )?" + MONTH)
            .map(date -> Pattern.compile("(?i)\\b" + date + "(?:,? (?<year>\\d{4}))?")).toList();
    private static final Pattern GROUPS = Pattern.compile("\\d++(?:(?:[/.:]| ?- ?| to )\\d++)*+");
    private static final String DATE = "\\d{4}[-/.]\\d\\d?[-/.]\\d\\d?|\\d\\d?[-/.]\\d\\d?[-/.]\\d{4}";
    private static final Pattern LEADING_DATE = Pattern.compile("\\W*+(?:" + DATE + ")(?!\\d|\\s*+=)");
    /** A reference is a result, so {@code 10-20} there is not a subtraction. */
    private static final Pattern REFERENCE = Pattern
            .compile("(?!\\d{1,3}(?:\\.\\d{3})++(?![.\\d]*\\d))(?:\\d++(?:-\\d++)++"
                    + "|\\d++(?:[/.]\\d++){2,}+|(?<time>\\d\\d?(?::[0-5]\\d){1,2}))(?<words> ?[\\p{L}.]{2}[\\p{L}. ]*+)?\\.?");

    private DigitGroups() {}

    /** Whether a reference has such a form. {@code 3:30} is a time, because a ratio would be reduced. */
    static boolean isReference(String text) {
        Matcher reference = REFERENCE.matcher(plain(text));
        if (!reference.matches()) { return false; }
        String time = reference.group("time");
        if (time == null) {
            return reference.group("words") == null
                    || reference.group("words").matches(" (?!(?:pi|sin|cos|tan|ln|log|exp|xy|ab)\\b).*");
        }
        return reference.group("words") != null || time.contains(":0")
                || !Stream.of(time.split(":")).map(BigInteger::new).reduce(BigInteger.ZERO, BigInteger::gcd)
                        .equals(BigInteger.ONE);
    }

    static boolean beginsWithDate(String text) { return LEADING_DATE.matcher(Spelling.of(text)).lookingAt(); }

    /** The groups of the first or the last number in a text, without leading zeros. */
    static List<String> of(String text, boolean first) {
        List<String> all = GROUPS.matcher(plain(text)).results().map(MatchResult::group).toList();
        if (all.isEmpty()) { return List.of(); }
        return Stream.of((first ? all.getFirst() : all.getLast()).split("\\D+"))
                .map(group -> group.replaceFirst("^0+", "")).toList();
    }

    /** Removes markup, and writes "March 5, 2024" as 2024-3-5. */
    private static String plain(String text) {
        String plain = Spelling.of(text).replaceAll("\\\\text\\b|[{}$]", "")
                .replaceAll("(\\d{4})年(\\d\\d?)月(\\d\\d?)日", "$1-$2-$3").strip();
        for (Pattern form : NAMED_DATES) {
            plain = form.matcher(plain).replaceAll(date -> (date.group("year") == null ? "" : date.group("year") + "-")
                    + (MONTHS.indexOf(date.group("month").substring(0, 3).toLowerCase(Locale.ROOT)) + 1) + "-"
                    + date.group("day"));
        }
        return plain;
    }
}
