package dev.hone.reward.answer;

import module java.base;

/** Reads which option of a multiple-choice question a text selects. A text that offers several selects none. */
final class OptionLetter {
    /** Words that follow the letter of an option, but not the article "a" or the pronoun "I". */
    private static final String AFTER_OPTION = "(?:because|since|as|is|or|and|but|not|which|seems|fits|here|for|with|given)\\b";
    private static final Pattern LETTER = Pattern.compile("\\(\\s*+([A-Ja-j])\\s*+\\)|(?<![\\w\\\\'’°-])(?![AIai] ++(?!"
            + AFTER_OPTION
            + "|[a-j]\\b)[a-z])([A-Ja-j])(?![\\w'’\\p{IsLatin}]|\\.[a-z]|-|\\s*+[+=^]|\\s*+[-/]\\s*+(?:\\d++|[a-z])\\s*+$)\\)?+");
    private static final String NOUN = "option|choice|answer|letter";
    private static final Pattern OPENING = Pattern.compile("(?i)(?:\\W++|(?:" + NOUN + "|is)\\b)*+");
    private static final Pattern INTRODUCTION = Pattern.compile("(?i)(?:\\b(?:" + NOUN
            + "|\\w+ly|so|thus|hence|therefore|then|indeed|course|is|be|think|believe|say|but)|[,:选選项])\\W*+$");
    private static final Pattern CHOOSING = Pattern
            .compile("(?i)(?:choose|select|pick|option|choice|选|選)(?:\\s++is)?\\W{0,3}$");
    private static final Pattern NEGATION = Pattern
            .compile("(?i)(?:\\b(?:not|neither|nor|than)|n't|不是|不选)(?: be| option)?\\s*+$");
    private static final String OR = "(?:or|maybe|perhaps|possibly|oder|ou|или|或者?)";
    private static final Pattern CONNECTOR = Pattern
            .compile("(?i)(?:[\\s,;/&|(、，和\\\\]++|[.?]\\s*+(?=" + OR + ")|" + OR + "|and|also|else|probably|" + NOUN
                    + ")*+");
    private static final Pattern ALTERNATIVE = Pattern
            .compile("(?i)(?<![a-z])(?:" + OR + "|(?:could|might|may)(?: also)? be)(?: option)?\\s*+$");
    private static final Pattern REASON = Pattern
            .compile("(?i)\\b(?:because|since|as|not|while|whereas|unlike|either)\\b|[.\\n]\\s");
    /** The rest of a clause that rejects options: "C and D are wrong". */
    private static final Pattern REJECTION = Pattern
            .compile("[^.;\\n]{0,30}?(?:\\b(?:wrong|incorrect|false|not|fails?)\\b|n't|错|不)");
    private static final Pattern REJECTED = Pattern
            .compile("(?:,? (?:and )?[A-J]\\b){0,9} ++(?:is|are) (?:wrong|incorrect|not)\\b");
    /** Number of characters before a letter that are examined. */
    private static final int CONTEXT = 30;

    private final String text;
    private final List<MatchResult> letters;

    private OptionLetter(String answer) {
        this.text = answer.replaceAll("\\\\(?:text|textbf|mathrm|mathbf|quad)\\s*|[${}*]|_++(?![\\w{])", " ").strip();
        this.letters = LETTER.matcher(text).results().filter(letter -> !follows(letter, NEGATION)).toList();
    }

    /** The first letter of a marked answer, otherwise the last one of the text. */
    static Optional<String> of(String text) {
        Optional<String> marked = FinalAnswer.find(text).map(FinalAnswer.Marked::text);
        OptionLetter reader = new OptionLetter(marked.orElse(text));
        return reader.selected(marked.isPresent()).filter(reader::standsAlone).map(OptionLetter::name);
    }

    private Optional<MatchResult> selected(boolean marked) {
        if (marked && !letters.isEmpty() && OPENING.matcher(text).region(0, letters.getFirst().start()).matches()) {
            return Optional.of(letters.getFirst());
        }
        List<MatchResult> clear = letters.stream()
                .filter(letter -> letter.group(1) != null || name(letter).equals(letter.group(2))).toList();
        Optional<MatchResult> chosen = clear.reversed().stream().filter(letter -> follows(letter, CHOOSING))
                .findFirst();
        return chosen.or(() -> marked
                ? clear.stream().filter(letter -> letter.group(1) != null || follows(letter, INTRODUCTION)).findFirst()
                : clear.reversed().stream().filter(letter -> !isRejected(letter)).findFirst());
    }

    private boolean isRejected(MatchResult letter) {
        return REJECTED.matcher(text).region(letter.end(), text.length()).lookingAt();
    }

    private boolean standsAlone(MatchResult selected) {
        int index = letters.indexOf(selected);
        for (int step : new int[]{-1, 1}) {
            for (int at = index + step; at >= 0 && at < letters.size(); at += step) {
                int first = Math.min(at, at - step);
                if (!areListed(letters.get(first), letters.get(first + 1))) { break; }
                if (!name(letters.get(at)).equals(name(selected))) { return false; }
            }
        }
        return true;
    }

    private boolean areListed(MatchResult first, MatchResult second) {
        String between = text.substring(first.end(), second.start());
        if (between.contains("\n")) { return false; }
        boolean alternative = follows(second, ALTERNATIVE);
        if (!alternative && REJECTION.matcher(text).region(second.end(), text.length()).lookingAt()) { return false; }
        boolean labelled = first.group().endsWith(")");
        boolean bothLabelled = labelled && second.group().endsWith(")");
        if (labelled && !bothLabelled && between.isBlank()) { return false; } // the text of an option: (D) A and B
        return CONNECTOR.matcher(between).matches() || !REASON.matcher(between).find()
                && (alternative || bothLabelled && between.length() < CONTEXT && !follows(second, INTRODUCTION)
                        || bothLabelled && between.strip().endsWith(","));
    }

    private boolean follows(MatchResult letter, Pattern words) {
        return words.matcher(text).region(Math.max(0, letter.start() - CONTEXT), letter.start()).find();
    }

    private static String name(MatchResult letter) {
        return Objects.requireNonNullElse(letter.group(1), letter.group(2)).toUpperCase(Locale.ROOT);
    }
}
