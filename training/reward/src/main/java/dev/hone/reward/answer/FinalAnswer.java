package dev.hone.reward.answer;

import module java.base;
import dev.hone.text.template.ReplyFormat;
import dev.hone.text.template.ReplyParts;

/** Finds the final answer in a text: the marked one, in the languages of common benchmarks, or the last value. */
public final class FinalAnswer {
    private static final Pattern BOX = Pattern
            .compile("\\\\f?boxed\\s*+(?=\\{)|\\\\boxed\\s++(?<plain>[^\\s${}\\\\]++)");
    private static final Pattern HASHES = Pattern.compile("#{4,}+(?!.{0,200}####[^#\\n]*[^#\\s])(.*)");
    /** A title with a number, such as "Step 2" or "2. Add them". */
    private static final Pattern NUMBERED = Pattern
            .compile("(?iu)[\\s*_]*+(?:(?:step|part|case|method|example|schritt|paso|étape"
                    + "|шаг|步骤|第)\\s*\\d|\\d++[.):]\\s[\\s*_]*+\\p{L})");
    private static final Pattern TITLE = Pattern.compile("[^\\p{L}\\d\\\\$]*+\\p{L}{2}");
    private static final Pattern BULLET = Pattern.compile("[-+•–—][ \\t][ \\t*_]*+");
    private static final Pattern NEXT_ITEM = Pattern
            .compile("\\s++[-+*•–—] ++\\**+([A-J]\\b[).]?+|[-$]*+\\d[\\d.,/]*+)[\\p{L} *]{0,15}+(?=\\R|$)");
    private static final Pattern WRAPPED = Pattern.compile("\\\\(?:text|textbf|mathrm)\\{([^{}]*+)}");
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
                    + "\\s++(?=[-$\\d\\\\(])|" + OTHERS
                    + "|(?<=# )answer(?=[ \\r]*+\\n)|" + EASTERN + ")",
            Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
    private static final Pattern BETWEEN = Pattern.compile("[\\s$]*(?:,|and|,\\s*and|和|、)[\\s$]*");
    /** Number of boxes at the end of a text to examine. */
    private static final int MOST_BOXES = 20;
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
     * after the last "the answer is", "答案是", "La respuesta es" and similar phrases. Markdown headings are not marks,
     * and emphasis is not part of the answer.
     */
    public static Optional<String> marked(String text) {
        String answer = afterReasoning(text);
        return find(answer).map(marked -> withoutEmphasis(marked, answer));
    }

    private static String withoutEmphasis(Marked marked, String text) {
        Matcher wrapped = WRAPPED.matcher(marked.text());
        if (marked.isMaths()) { return wrapped.matches() ? wrapped.group(1).strip() : marked.text(); }
        int start = Math.max(0, text.lastIndexOf(marked.text()));
        String before = text.substring(text.lastIndexOf('\n', start) + 1, start);
        StringBuilder answer = new StringBuilder(marked.text());
        for (int at = answer.length() - 1; at > 0 && "*_\"`.。!".indexOf(answer.charAt(at)) >= 0; at--) {
            char mark = answer.charAt(at);
            if ("*_\"`".indexOf(mark) >= 0 && before.indexOf(mark) >= 0) { answer.deleteCharAt(at); }
        }
        return answer.toString();
    }

    static Optional<Marked> find(String text) {
        return boxed(text).map(found -> new Marked(found, true)).or(() -> hashed(text)).or(() -> phrase(text));
    }

    /** The answer after the last {@code ####} that does not begin a heading. */
    private static Optional<Marked> hashed(String text) {
        int end = text.stripTrailing().length();
        for (MatchResult mark : HASHES.matcher(text).results().toList().reversed()) {
            String rest = mark.group(1);
            boolean beginsLine = text.substring(text.lastIndexOf('\n', mark.start()) + 1, mark.start()).isBlank();
            boolean titled = NUMBERED.matcher(rest).lookingAt() || PHRASE.matcher(rest).find()
                    || mark.end() < end && TITLE.matcher(rest).lookingAt();
            if (!beginsLine || !titled) {
                return Optional.of(line(text, mark.start(1))).filter(line -> !line.text().isEmpty());
            }
        }
        return Optional.empty();
    }

    /** Whether a line is a heading whose number is not a result. */
    static boolean isNumberedHeading(String line) {
        return line.startsWith("#") && !line.contains("=") && NUMBERED.matcher(line.replaceFirst("#+", "")).lookingAt();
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
        while (start < text.length() && (" \t\r\n*_:#\"`".indexOf(text.charAt(start)) >= 0)) { start++; }
        Matcher bullet = BULLET.matcher(text).region(start, text.length());
        boolean formula = text.startsWith("\\[", from - 2) || text.startsWith("$$", from - 2);
        boolean item = !formula && bullet.lookingAt()
                && (text.charAt(start) != '-' || text.substring(from, start).contains("\n"));
        if (item) { start = bullet.end(); }
        int lineBreak = text.indexOf('\n', start);
        int end = lineBreak < 0 ? text.length() : lineBreak;
        StringBuilder items = new StringBuilder(text.substring(start, end).strip());
        Matcher next = NEXT_ITEM.matcher(text);
        while (item && next.region(end, text.length()).lookingAt()) {
            items.append(", ").append(next.group(1));
            end = next.end();
        }
        String line = items.toString();
        if (line.equals("\\[") || line.equals("$$")) { return line(text, start + 2); }
        return new Marked(line, line.startsWith("$") && line.indexOf('$', 1) > 0 || line.startsWith("\\"));
    }

    /** The letter of a reference for a multiple-choice question. */
    static Optional<String> letter(String reference) {
        Matcher letter = ONE_LETTER.matcher(reference);
        return letter.matches() ? Optional.of(letter.group(1)) : Optional.empty();
    }

}
