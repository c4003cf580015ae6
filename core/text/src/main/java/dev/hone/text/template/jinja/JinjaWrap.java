package dev.hone.text.template.jinja;

import module java.base;

/** Splits a line into shorter ones, like Python's {@code textwrap.wrap}. */
final class JinjaWrap {
    /** Whitespace, or a word up to a hyphen after which it can be split. */
    private static final Pattern CHUNK = Pattern.compile("""
            \\s+|(?<=[\\w!"'&.,?])-{2,}(?=\\w)|[^\\s]+?(?:-(?:(?<=[^\\d\\W]{2}-)|(?<=[^\\d\\W]-[^\\d\\W]-))\
            (?=[^\\d\\W]-?[^\\d\\W])|(?=\\s|\\z)|(?<=[\\w!"'&.,?])(?=-{2,}\\w))""", Pattern.UNICODE_CHARACTER_CLASS);
    private static final Pattern WORD = Pattern.compile("\\s+|\\S+", Pattern.UNICODE_CHARACTER_CLASS);

    private JinjaWrap() {}

    static List<CharSequence> wrap(JinjaRun run, CharSequence line, long width, boolean breakWords, boolean hyphens) {
        Deque<CharSequence> chunks = new ArrayDeque<>();
        Matcher matcher = (hyphens ? CHUNK : WORD).matcher(line.toString());
        while (matcher.find()) {
            run.steps(8);
            chunks.add(JinjaString.part(line, matcher.start(), matcher.end()));
        }
        List<CharSequence> lines = new ArrayList<>();
        while (!chunks.isEmpty()) {
            if (!lines.isEmpty() && isBlank(chunks.element())) { chunks.remove(); }
            List<CharSequence> current = new ArrayList<>();
            long length = 0;
            while (!chunks.isEmpty() && length + JinjaText.length(chunks.element()) <= width) {
                length += JinjaText.length(chunks.element());
                current.add(chunks.remove());
            }
            if (!chunks.isEmpty() && JinjaText.length(chunks.element()) > width) {
                length += breakLong(chunks, current, width - length, breakWords, hyphens);
            }
            if (!current.isEmpty() && isBlank(current.getLast())) { current.removeLast(); }
            if (!current.isEmpty()) {
                JinjaString.Builder joined = new JinjaString.Builder(run);
                current.forEach(joined::append);
                lines.add(joined.build());
            }
        }
        return lines;
    }

    /** Adds the part of a long word that fits the line, or the whole word if it must not be split. */
    private static long breakLong(Deque<CharSequence> chunks, List<CharSequence> current, long space,
            boolean breakWords,
            boolean hyphens) {
        if (!breakWords) {
            if (current.isEmpty()) { current.add(chunks.remove()); }
            return 0;
        }
        CharSequence word = chunks.remove();
        int end = (int) Math.max(1, space);
        int index = Character.offsetByCodePoints(word, 0, end);
        int hyphen = hyphens ? word.toString().lastIndexOf('-', index - 1) : -1;
        if (hyphen > 0 && word.toString().substring(0, hyphen).chars().anyMatch(c -> c != '-')) { index = hyphen + 1; }
        current.add(JinjaString.part(word, 0, index));
        chunks.addFirst(JinjaString.part(word, index, word.length()));
        return index;
    }

    private static boolean isBlank(CharSequence chunk) { return JinjaText.strip(chunk.toString()).isEmpty(); }
}
