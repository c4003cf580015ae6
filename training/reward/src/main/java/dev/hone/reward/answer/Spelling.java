package dev.hone.reward.answer;

import module java.base;

/** Normalises characters with several forms: digits, superscripts, minus signs, fractions, blanks. */
final class Spelling {
    private static final String RAISED = "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻ⁿ";
    private static final String LOWERED = "₀₁₂₃₄₅₆₇₈₉";
    /** Zero to twenty, then the tens. */
    private static final List<String> NUMBERS = List.of("zero", "one", "two", "three", "four", "five", "six", "seven",
            "eight", "nine", "ten", "eleven", "twelve", "thirteen", "fourteen", "fifteen", "sixteen", "seventeen",
            "eighteen", "nineteen", "twenty", "thirty", "forty", "fifty", "sixty", "seventy", "eighty", "ninety");
    private static final List<String> THOUSANDS = List.of("thousand", "million", "billion", "trillion");
    /** A bullet, or a dash after a word. A text such as "- 5" alone is a negative number. */
    private static final Pattern DASH = Pattern
            .compile("(?<=\\n)(?<!\\\\\\[\\n|\\$\\$\\n)\\h*+[-–—] |^[-–—] (?=.*(?:\\p{L}{3}|\\n.))"
                    + "|(?<=\\S)—|(?<=\\S )— |(?<=[\\p{L}:*]{3} )(?<!\\\\\\w{1,9} |abc |xyz )[-–] ");
    private static final Map<Character, String> SIGNS = signs();
    private static final List<Map.Entry<Pattern, String>> FORMS = List.of(
            form("(?<!\\\\)\\\\!", ""), form("\\{,\\}(?=\\d)", ","), form("(?<!\\\\)\\\\[,;:> ]|~", " "),
            form("\\\\[dtc]frac", "\\\\frac"),
            form("\\\\mathbb\\s*\\{?\\s*R\\s*\\}?|ℝ|(?i)(?<!\\p{L})all real numbers", " (-\\\\infty,\\\\infty) "),
            form("\\\\\\$|[€£¥₹₽₩]", " "),
            form("\\\\(?:[lc]?dots|dotsc)|…|\\.{3}", " \\\\dots "),
            form("(?:\\^\\s*\\{?\\s*\\\\(?:circ|degree)\\s*\\}?|°|º)\\s*(?:[CFK]\\b)?", " "),
            form("\\\\frac\\s*(\\d)\\s*(?=[\\d{\\\\])", "\\\\frac{$1}"),
            form("(\\\\frac\\{[^{}]*\\})\\s*(\\d)", "$1{$2}"), form("\\\\sqrt(\\d)", "\\\\sqrt{$1}"),
            form("(?<=[\\w)}])\\*\\*(?=[\\w({-])", "^"), form("\\*\\*|__", ""),
            form("(?<=\\d)\\s*[xX]\\s*(?=\\d)", "*"),
            form("(?i)(?<!\\p{L})(?:minus|negative)\\s++(?=[\\d$])", "-"),
            size("hundred", 2), size("thousands?|tausend|тысяч[аи]?", 3), size("lakhs?", 5),
            size("million(?:s|en)?|millones|млн|миллион(?:а|ов)?", 6), size("crores?", 7),
            size("billions?|bn|milliarden?|млрд|миллиард(?:а|ов)?", 9), size("trillions?", 12),
            form("(?<=\\d) ?[万萬](?!\\d)", "*10^4"), form("(?<=\\d) ?[亿億](?!\\d)", "*10^8"),
            form("\\{([^{}]*)\\\\choose([^{}]*)\\}", "\\\\binom{$1}{$2}"),
            form("\\\\p?mod\\s*(?:\\{[^{}]*\\}|\\d+)", ""),
            form("<=", "≤"), form(">=", "≥"), form("!=|/=", "≠"), form("==|->|=>|≈|≃", "="), form("\\+/-|\\+-", "±"),
            form("(?<!\\\\)\\\\[()\\[\\]]", " "));

    private Spelling() {}

    private static Map.Entry<Pattern, String> form(String found, String written) {
        return Map.entry(Pattern.compile(found), written);
    }

    /** A word of size after a number, which can begin a text group of LaTeX. */
    private static Map.Entry<Pattern, String> size(String words, int exponent) {
        return form(
                "(?iu)(?<=\\d)(?:[\\s$]|\\\\\\))*+(\\\\(?:text\\w*+|mathrm|mbox)\\s*+\\{)?\\s*+(?:" + words
                        + ")(?!\\p{L})",
                "*10^" + exponent + "$1");
    }

    /** Replaces the bullets and dashes of prose, so that they are not read as minus signs. */
    static String withoutDashes(String text) { return DASH.matcher(text).replaceAll(" ; "); }

    static String of(String answer) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < answer.length(); i++) {
            char c = answer.charAt(i);
            int raised = RAISED.indexOf(c);
            if (raised >= 0) {
                boolean first = i == 0 || RAISED.indexOf(answer.charAt(i - 1)) < 0;
                boolean last = i + 1 == answer.length() || RAISED.indexOf(answer.charAt(i + 1)) < 0;
                text.append(first ? "^{" : "").append("0123456789+-n".charAt(raised)).append(last ? "}" : "");
            } else if (LOWERED.indexOf(c) >= 0) {
                text.append('_').append(LOWERED.indexOf(c));
            } else if (SIGNS.containsKey(c)) {
                text.append(SIGNS.get(c));
            } else if (Character.isDigit(c)) {
                text.append(Character.digit(c, 10));
            } else if (c >= '！' && c <= '～') {
                text.append((char) (c - '！' + '!'));
            } else {
                text.append(Character.isWhitespace(c) || Character.isSpaceChar(c) ? ' ' : c);
            }
        }
        String written = text.toString();
        for (Map.Entry<Pattern, String> form : FORMS) {
            written = form.getKey().matcher(written).replaceAll(form.getValue());
        }
        return written;
    }

    /** The value of an English number at the beginning of a text, such as "forty-two apples". */
    static OptionalLong number(String words) {
        long thousands = 0;
        long sum = 0;
        int known = 0;
        String[] all = words.split("[\\s-]+");
        while (known < all.length) {
            int place = NUMBERS.indexOf(all[known]);
            int size = THOUSANDS.indexOf(all[known]);
            if (size >= 0) {
                thousands += Math.max(1, sum) * (long) Math.pow(1000, size + 1);
                sum = 0;
            } else {
                if (place < 0 && !all[known].equals("hundred")) { break; }
                sum = place < 0 ? Math.max(1, sum) * 100 : sum + (place <= 20 ? place : (place - 18) * 10L);
            }
            known++;
        }
        return known == 0 || all.length - known > 2 ? OptionalLong.empty() : OptionalLong.of(thousands + sum);
    }

    /** The end of the bracket that opens at an index; -1 if it is not closed. */
    static int closing(String text, int open) {
        int depth = 0;
        for (int i = open; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\') {
                i++; // \{ is a sign, not a group
            } else if (c == '{') {
                depth++;
            } else if (c == '}' && --depth == 0) { return i; }
        }
        return -1;
    }

    private static Map<Character, String> signs() {
        Map<Character, String> signs = new HashMap<>();
        String[] pairs = {"−-", "–-", "—-", "‐-", "‑-", "×*", "·*", "⋅*", "∙*", "÷/", "⁄/", "∕/", "，, ", "、, ",
                "。. ", "；; ", "：:", "｡. ", "∶:", "～~", "「 ", "」 ", "《 ", "》 ", "“\"", "”\"", "＄ ", "￥ ", "％%"};
        for (String pair : pairs) { signs.put(pair.charAt(0), pair.substring(1)); }
        signs.put('√', "\\sqrt ");
        signs.put('∞', "\\infty ");
        signs.put('π', "\\pi ");
        signs.put('⟨', "(");
        signs.put('⟩', ")");
        String[] parts = {"½1/2", "⅓1/3", "⅔2/3", "¼1/4", "¾3/4", "⅕1/5", "⅖2/5", "⅗3/5", "⅘4/5", "⅙1/6", "⅚5/6",
                "⅛1/8",
                "⅜3/8", "⅝5/8", "⅞7/8"};
        for (String part : parts) {
            signs.put(part.charAt(0), "\\frac{" + part.charAt(1) + "}{" + part.charAt(3) + "}");
        }
        return signs;
    }
}
