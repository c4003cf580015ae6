package dev.hone.reward.answer;

import module java.base;
import dev.hone.text.template.ReplyFormat;
import dev.hone.text.template.ReplyParts;

/** Finds the final answer in a text: the marked one, in the languages of common benchmarks, or the last value. */
public final class FinalAnswer {
    private static final Pattern BOX = Pattern
            .compile("\\\\f?boxed\\s*+(?=\\{)|\\\\boxed\\s++(?<plain>[^\\s${}\\\\]++)");
    private static final String HASHES = "####";
    private static final String ENGLISH = "(?<!\\p{L}|\\b(?:to|i|we|you|ll|will|can|me|us|let's|please|must|should) )(?:final )?answers?(?!\\p{L})(?:\\s*+\\([^)\\n]{0,40}\\)"
            + "|\\s++(?:to|for|of|in)\\s[^.:=\\d\\n]{1,60}?)?"
            + "(?:\\s++(?:is|are|was|equals|(?:would|will|should|must) be|comes? (?:out )?to)(?!\\p{L}|\\s++not\\b)[\\s*_]*+:?+"
            + "|[\\s*_\"]*+[:=])";
    private static final String NOUNS = "antwort|réponse|respuesta|resposta|risposta|ответ(?:ом)?|відповідь|odpowiedź|odpověď"
            + "|antwoord|svar(?:et)?|vastaus|válasz|jawaban(?:nya)?|đáp (?:án|số)|câu trả lời|cevap|cevabı|yanıt|răspuns(?:ul)?"
            + "|απάντηση|תשובה|התשובה|الجواب|الإجابة|پاسخ|جواب|उत्तर|উত্তর|คำตอบ|సమాధానం|jibu";
    private static final String VERBS = "ist|lautet|wäre|est|es|é|è|это|является|будет|равен|равно|to|brzmi|je|is|är|er|on"
            + "|adalah|là|هو|هي|است|है|হল|হলো|হবে|ni|este|είναι|היא|egyenlő";
    private static final String OTHERS = "(?<!\\p{L})(?:" + NOUNS
            + ")(?:\\s++\\p{L}{1,14}+){0,4}?[\\s*_]*+(?:[:=—–]|(?<=\\s)(?:"
            + VERBS + ")(?!\\p{L})[\\s*_]*+:?+|คือ)";
    private static final String EASTERN = "(?:答案|答え?|解答|正解|정답|답)[\\s*_]*+(?:[:=：＝]|(?:应该|应当|应|應)?(?:是|为|為|等于|等於)"
            + "|は|은|는)[\\s*_]*+[:：]?+";
    private static final Pattern PHRASE = Pattern.compile(
            "(?:" + ENGLISH + "|(?<!\\p{L})final answer(?!\\p{L})|(?<=^|\\n)\\W{0,4}+answer"
                    + "\\s++(?=[-$\\d\\\\(])|" + OTHERS + "|" + EASTERN + ")",
            Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
    private static final Pattern LETTER = Pattern
            .compile("\\(\\s*([A-Ja-j])\\s*\\)|(?<![\\w\\\\'’-])(?:([B-HJ])(?![\\w'’-])"
                    + "|([AI])(?=\\s*(?:[).:,]|$)))", Pattern.MULTILINE);
    private static final Pattern FIRST_LETTER = Pattern.compile(
            "\\W*(?:(?:option|choice|answer|is|letter|选项?)(?!\\w)\\W*)*([A-Ja-j])(?![\\w'’]|\\s*[-+*/=^]).*",
            Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    private static final Pattern BETWEEN = Pattern.compile("[\\s$]*(?:,|and|,\\s*and|和|、)[\\s$]*");
    /** Number of boxes at the end of a text to examine. */
    private static final int MOST_BOXES = 20;
    private static final Pattern CHOSEN = Pattern
            .compile("(?:[Cc]hoose|[Ss]elect|[Pp]ick|[Oo]ption|[Cc]hoice|选|選)(?:\\s++is)?\\W{0,3}([A-J])(?![\\w'’])");
    private static final Pattern ONE_LETTER = Pattern.compile("\\W*(?:\\\\?text(?:bf)?\\W*)?\\(?([A-J])\\)?\\W*");

    private FinalAnswer() {}

    /** @param isMaths whether it is a formula */
    record Marked(String text, boolean isMaths) {}

    /** The text after the reasoning. A worked solution in the data can consist of reasoning alone. */
    static String afterReasoning(String text) {
        ReplyParts parts = ReplyFormat.DEFAULT.read(text);
        return parts.text().isBlank() && !parts.isMalformed() ? parts.reasoning() : parts.answer();
    }

    /**
     * The marked answer: the last {@code \boxed{…}}, otherwise the line after the last {@code ####}, otherwise the text
     * after the last "the answer is", "答案是", "La respuesta es" and similar phrases.
     */
    public static Optional<String> marked(String text) { return find(afterReasoning(text)).map(Marked::text); }

    static Optional<Marked> find(String text) {
        return boxed(text).map(found -> new Marked(found, true)).or(() -> {
            int hashes = text.lastIndexOf(HASHES);
            return hashes < 0
                    ? phrase(text)
                    : Optional.of(line(text, hashes + HASHES.length())).filter(line -> !line.text().isEmpty());
        });
    }

    /** The last box, including earlier ones that are separated only by a comma or "and". */
    private static Optional<String> boxed(String text) {
        List<String> boxes = new ArrayList<>();
        int last = 0;
        List<MatchResult> all = BOX.matcher(text).results().toList();
        for (MatchResult box : all.subList(Math.max(0, all.size() - MOST_BOXES), all.size())) {
            boolean braces = box.group("plain") == null;
            int end = braces ? Spelling.closing(text, box.end()) : box.end();
            String inner = end < 0 ? "" : braces ? text.substring(box.end() + 1, end).strip() : box.group("plain");
            if (inner.isEmpty()) { continue; }
            if (box.start() < last || !BETWEEN.matcher(text.substring(last, box.start())).matches()) { boxes.clear(); }
            boxes.add(inner);
            last = braces ? end + 1 : end;
        }
        return boxes.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", boxes));
    }

    private static Optional<Marked> phrase(String text) {
        Optional<Marked> last = Optional.empty();
        Matcher phrase = PHRASE.matcher(text);
        while (phrase.find()) {
            Marked line = line(text, phrase.end());
            if (!line.text().isEmpty()) { last = Optional.of(line); }
        }
        return last;
    }

    /** The rest of a line, or the next line with text. */
    private static Marked line(String text, int from) {
        int start = from;
        while (start < text.length() && (" \t\r\n*_:#\"".indexOf(text.charAt(start)) >= 0)) { start++; }
        int end = text.indexOf('\n', start);
        String line = text.substring(start, end < 0 ? text.length() : end).strip();
        if (line.equals("\\[") || line.equals("$$")) { return line(text, start + 2); }
        return new Marked(line, line.startsWith("$") && line.indexOf('$', 1) > 0 || line.startsWith("\\"));
    }

    /** The letter of a reference for a multiple-choice question. */
    static Optional<String> letter(String reference) {
        Matcher letter = ONE_LETTER.matcher(reference);
        return letter.matches() ? Optional.of(letter.group(1)) : Optional.empty();
    }

    /** The selected letter: the first one of a marked answer, otherwise the last one of the text. */
    static Optional<String> choice(String text) {
        Optional<String> marked = find(text).map(Marked::text);
        String read = marked.orElse(text).replaceAll("\\\\(?:text|textbf|mathrm|mathbf)\\s*|[${}*]", " ").strip();
        Matcher first = FIRST_LETTER.matcher(read);
        if (marked.isPresent() && first.matches()) { return Optional.of(first.group(1).toUpperCase(Locale.ROOT)); }
        Optional<String> chosen = CHOSEN.matcher(read).results().map(found -> found.group(1)).reduce((a, b) -> b);
        if (chosen.isPresent()) { return chosen; }
        Stream<MatchResult> letters = LETTER.matcher(read).results();
        return (marked.isPresent()
                ? letters.filter(found -> found.group(1) != null).findFirst()
                : letters.reduce((a, b) -> b))
                .map(found -> IntStream.rangeClosed(1, 3).mapToObj(found::group).filter(Objects::nonNull).findFirst()
                        .orElseThrow().toUpperCase(Locale.ROOT));
    }
}
