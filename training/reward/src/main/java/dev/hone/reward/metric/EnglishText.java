package dev.hone.reward.metric;

import module java.base;

/**
 * Splits English text into sentences and Penn Treebank words like NLTK's {@code sent_tokenize} and
 * {@code word_tokenize}: {@code don't.} becomes {@code do n't .}
 */
public final class EnglishText {
    private static final Set<String> ABBREVIATIONS = Set.of("dr", "mr", "mrs", "ms", "prof", "rev", "gen", "col",
            "capt",
            "lt", "sgt", "maj", "gov", "sen", "rep", "jr", "sr", "st", "ave", "blvd", "rd", "mt", "ft", "inc", "ltd",
            "corp", "co", "bros", "jan", "feb", "mar", "apr", "jun", "jul", "aug", "sep", "sept", "oct", "nov", "dec",
            "vs",
            "u.s", "u.k", "u.n", "u.s.a", "d.c", "n.y", "a.m", "p.m", "ph.d", "b.a", "m.a", "m.d", "no", "vol", "pp",
            "ed",
            "calif", "mass", "conn", "fla", "ore", "wash", "ariz", "ala", "minn", "mich");
    /** Words that start a new sentence after an abbreviation if they are capitalised. */
    private static final Set<String> STARTERS = Set.of("the", "a", "an", "he", "she", "it", "we", "they", "i", "you",
            "this", "that", "these", "those", "his", "her", "its", "our", "their", "my", "your", "in", "on", "at",
            "but",
            "and", "if", "when", "while", "after", "before", "there", "then", "however", "as", "for", "so", "what",
            "who",
            "why", "how", "where", "some", "many", "most", "all", "no", "not", "now", "here", "by", "with", "from",
            "to");
    /** Each word is tried once, so a collapsed model's "!!!…" takes linear time. */
    private static final Pattern END = Pattern.compile("(?<!\\S)(\\S*)[.?!][)\\]}\"'”’»]*+(?=\\s++(\\S+))");
    private static final Pattern INITIAL = Pattern.compile("\\p{Alpha}|\\d+");
    private static final Pattern CONTRACTION = Pattern
            .compile("(?i)\\b(?:(can)(not)|(gim|lem)(me)|(gon|wan)(na)(?=\\s)|(got)(ta)|(d)('ye)|(more)('n))\\b");
    private static final List<Map.Entry<Pattern, String>> WORDS = Stream.of("([«“‘„]|`+)", " $1 ", "^\"", "``", "(``)",
            " $1 ", "([ (\\[{<])(\"|'{2})", "$1 `` ", "(?i)'(?!re|ve|ll|m|t|s|d|n)(\\w)\\b", "' $1",
            "([^.])(\\.)([\\])}>\"'»”’ ]*+)\\s*$", "$1 $2 $3 ", "([:,])([^\\d])", " $1 $2", "([:,])$", " $1 ",
            "(\\.{2,}|[;@#$%&?!*])", " $1 ", "([^'])' ", "$1 ' ", "([\\]\\[(){}<>]|--)", " $1 ", "$", " ", "([»”’])",
            " $1 ", "''|\"", " '' ", "\\s+", " ", "([^' ])('[sSmMdD]|') ", "$1 $2 ",
            "([^' ])('ll|'LL|'re|'RE|'ve|'VE|n't|N'T) ", "$1 $2 ").gather(Gatherers.windowFixed(2))
            .map(rule -> Map.entry(Pattern.compile(rule.getFirst(), Pattern.UNICODE_CHARACTER_CLASS), rule.getLast()))
            .toList();

    private EnglishText() {}

    /** Splits a text into sentences, without the blanks between them. */
    public static List<String> sentences(String text) {
        List<String> sentences = new ArrayList<>();
        int from = 0;
        Matcher end = END.matcher(text);
        while (end.find()) {
            if (ends(end.group(1), end.group(), end.group(2))) {
                sentences.add(text.substring(from, end.end()).strip());
                from = end.end();
            }
        }
        if (!text.substring(from).isBlank()) { sentences.add(text.substring(from).strip()); }
        return List.copyOf(sentences);
    }

    /**
     * @param word text before the mark
     * @param marked the word with the mark and closing quotes or brackets
     */
    private static boolean ends(String word, String marked, String next) {
        if (!marked.startsWith(word + ".")) { return true; }
        String known = word.substring(word.lastIndexOf('-') + 1).replaceFirst("^\\W+", "").toLowerCase(Locale.ROOT);
        boolean dots = marked.startsWith(word + "..") || known.endsWith(".");
        int first = next.codePointAt(0);
        if (dots) { return !Character.isLowerCase(first); }
        boolean starts = Character.isUpperCase(first)
                && STARTERS.contains(next.toLowerCase(Locale.ROOT).replaceFirst("(?<!\\W)\\W++$", ""));
        if (ABBREVIATIONS.contains(known)) { return starts; }
        return !INITIAL.matcher(known).matches() || starts || known.length() > 1 && !Character.isLowerCase(first);
    }

    /** Splits a text into words and punctuation marks. */
    public static List<String> words(String text) {
        return sentences(text).stream().flatMap(sentence -> {
            String spaced = sentence;
            for (Map.Entry<Pattern, String> rule : WORDS) {
                spaced = rule.getKey().matcher(spaced).replaceAll(rule.getValue());
            }
            return NGrams.words(CONTRACTION.matcher(spaced).replaceAll(EnglishText::halves)).stream();
        }).toList();
    }

    private static String halves(MatchResult contraction) {
        return IntStream.rangeClosed(1, contraction.groupCount()).mapToObj(contraction::group).filter(Objects::nonNull)
                .collect(Collectors.joining(" "));
    }
}
