package dev.hone.rollout.constraint;

import module java.base;

/** A set of Unicode characters, stored as ascending ranges with gaps between them. */
record Characters(List<Range> ranges) {
    private static final int LAST = 0x10FFFF;
    private static final int BEFORE_SURROGATES = 0xD7FF;
    private static final int BEHIND_SURROGATES = 0xE000;
    private static final Map<String, Characters> PROPERTIES = new ConcurrentHashMap<>();
    private static final Map<Integer, String> ESCAPES = Map.of((int) '"', "\\\"", (int) '\\', "\\\\", 8, "\\b", 9,
            "\\t", 10,
            "\\n", 12, "\\f", 13, "\\r");

    /** A range that includes both ends. */
    record Range(int from, int to) {}

    static final Characters ALL = of(0, LAST);
    static final Characters SURROGATES = of(BEFORE_SURROGATES + 1, BEHIND_SURROGATES - 1);
    static final Characters DIGITS = of('0', '9');
    static final Characters WORD = of('a', 'z').or(of('A', 'Z')).or(DIGITS).or(of('_', '_'));
    static final Characters SPACES = of(9, 13).or(of(' ', ' '));
    static final Characters LINE_BREAKS = of(10, 10).or(of(13, 13));

    static Characters of(int character) { return of(character, character); }

    /** The characters with a Unicode property, such as {@code L} or {@code Script=Han}; empty for unknown names. */
    static Optional<Characters> withProperty(String name) {
        try {
            Pattern runs = Pattern.compile("\\p{" + (name.contains("=") ? name : "Is" + name) + "}++");
            return Optional.of(PROPERTIES.computeIfAbsent(name.toLowerCase(Locale.ROOT), _ -> matching(runs)));
        } catch (PatternSyntaxException unknown) {
            return Optional.empty();
        }
    }

    private static Characters matching(Pattern runs) {
        StringBuilder all = new StringBuilder();
        IntStream.rangeClosed(0, LAST).filter(each -> each <= BEFORE_SURROGATES || each >= BEHIND_SURROGATES)
                .forEach(all::appendCodePoint);
        return new Characters(runs.matcher(all).results()
                .map(run -> new Range(all.codePointAt(run.start()), all.codePointBefore(run.end()))).toList());
    }

    static Characters of(int from, int to) { return new Characters(List.of(new Range(from, to))); }

    Characters or(Characters other) {
        List<Range> joined = new ArrayList<>();
        Stream.concat(ranges.stream(), other.ranges.stream()).sorted(Comparator.comparingInt(Range::from))
                .forEach(range -> {
                    if (!joined.isEmpty() && range.from <= joined.getLast().to + 1) {
                        Range last = joined.removeLast();
                        joined.add(new Range(last.from, Math.max(last.to, range.to)));
                    } else {
                        joined.add(range);
                    }
                });
        return new Characters(joined);
    }

    Characters not() {
        List<Range> others = new ArrayList<>();
        int next = 0;
        for (Range range : ranges) {
            if (range.from > next) { others.add(new Range(next, range.from - 1)); }
            next = range.to + 1;
        }
        if (next <= LAST) { others.add(new Range(next, LAST)); }
        return new Characters(others);
    }

    Characters and(Characters other) { return not().or(other.not()).not(); }

    boolean contains(int character) {
        return ranges.stream().anyMatch(range -> range.from <= character && character <= range.to);
    }

    /** Matches one of these characters in a plain text. */
    Grammar inText() {
        List<Grammar> alternatives = new ArrayList<>();
        ranges.forEach(range -> add(range, alternatives));
        return Grammar.choice(alternatives);
    }

    /** Matches one of these characters in a JSON string, with an escape if JSON requires it. */
    Grammar inJson() {
        Characters plain = and(of(0, 0x1F).or(of('"', '"')).or(of('\\', '\\')).not());
        List<Grammar> alternatives = new ArrayList<>(List.of(plain.inText()));
        ESCAPES.forEach((character, escape) -> {
            if (contains(character)) { alternatives.add(Grammar.text(escape)); }
        });
        for (int character = 0; character < 0x20; character++) {
            if (contains(character) && !ESCAPES.containsKey(character)) {
                alternatives.add(Grammar.text(String.format(Locale.ROOT, "\\u%04x", character)));
            }
        }
        return Grammar.choice(alternatives);
    }

    private static void add(Range range, List<Grammar> alternatives) {
        int[] ends = {0x7F, 0x7FF, BEFORE_SURROGATES, BEHIND_SURROGATES - 1, 0xFFFF, LAST};
        int from = range.from;
        for (int end : ends) {
            int to = Math.min(range.to, end);
            if (from <= to && end != BEHIND_SURROGATES - 1) {
                utf8(encoded(from), encoded(to), 0, alternatives, Grammar.EMPTY);
            }
            from = Math.max(from, end + 1);
        }
    }

    private static byte[] encoded(int character) {
        return Character.toString(character).getBytes(StandardCharsets.UTF_8);
    }

    /** Adds all UTF-8 encodings between two encodings of the same length. Their bytes before {@code at} are equal. */
    private static void utf8(byte[] from, byte[] to, int at, List<Grammar> alternatives, Grammar before) {
        int first = Byte.toUnsignedInt(from[at]);
        int last = Byte.toUnsignedInt(to[at]);
        if (at == from.length - 1) {
            alternatives.add(Grammar.sequence(before, new Grammar.Bytes(first, last)));
            return;
        }
        if (first == last) {
            utf8(from, to, at + 1, alternatives, Grammar.sequence(before, new Grammar.Bytes(first, first)));
            return;
        }
        byte[] lowest = filled(from, at, 0x80);
        byte[] highest = filled(from, at, 0xBF);
        if (!Arrays.equals(from, lowest)) {
            utf8(from, highest, at + 1, alternatives, Grammar.sequence(before, new Grammar.Bytes(first, first)));
            first++;
        }
        byte[] end = filled(to, at, 0xBF);
        boolean cut = !Arrays.equals(to, end);
        if (first <= last - (cut ? 1 : 0)) {
            Grammar tail = Grammar.repeat(new Grammar.Bytes(0x80, 0xBF), from.length - at - 1, from.length - at - 1);
            alternatives.add(Grammar.sequence(before, new Grammar.Bytes(first, last - (cut ? 1 : 0)), tail));
        }
        if (cut) {
            utf8(filled(to, at, 0x80), to, at + 1, alternatives,
                    Grammar.sequence(before, new Grammar.Bytes(last, last)));
        }
    }

    /** A copy in which all bytes after an index have the same value. */
    private static byte[] filled(byte[] bytes, int at, int value) {
        byte[] filled = bytes.clone();
        Arrays.fill(filled, at + 1, filled.length, (byte) value);
        return filled;
    }
}
