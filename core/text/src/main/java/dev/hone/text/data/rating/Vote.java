package dev.hone.text.data.rating;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.RatingCell;
import tools.jackson.databind.JsonNode;

/** Which of two answers is better. A cell is a known phrase as a whole, or no vote. */
public enum Vote {
    FIRST, SECOND, NONE;

    /** In the name of a column that counts the votes for its answer. */
    public static final Pattern COUNTS = Pattern.compile("winner|preferred|votes?");
    private static final List<Set<String>> SIDES = List.of(Set.of("a", "left", "first"),
            Set.of("b", "right", "second"));
    /** The phrases that name one side, such as "model_a", "I prefer the second answer" or "B is a bit worse". */
    private static final Pattern SIDE = Pattern.compile("""
            (?x) ((i_)? DEGREE prefer_)? (the_)? (NOUN_){0,2} (?<side>[\\p{L}\\p{N}]+) (_NOUN)?
            (_wins | _won | _(is_)? DEGREE (better|best|preferred|(?<worse>worse)))?"""
            .replace("DEGREE", "((much|far|clearly|strongly|significantly|slightly|somewhat|a_bit|a_little)_)?")
            .replace("NOUN", "(answer|response|completion|output|reply|summary|generation|candidate|conversation|text"
                    + "|model|assistant|option|one)"));
    private static final Pattern TIE = Pattern
            .compile("(tied?|draw|neither|none|equal|no_preference|(about_)?(the_)?same)"
                    + "|(tie_)?both(_?(are_)?(equally_)?(good|bad|fine|equal|wrong))?|equally_(good|bad)");
    /** Signs such as a minus or a question mark can change the meaning of a vote, so they stay. */
    private static final Pattern SEPARATORS = Pattern
            .compile("[\\s_.,:!()\\[\\]*\"]+|(?<=[\\p{L}\\p{N}])-(?=[\\p{L}\\p{N}])|\\s-\\s");

    public String text() { return name().toLowerCase(Locale.ROOT); }

    /** @param answers the names of the two columns */
    public static Optional<Vote> of(JsonNode cell, List<String> answers) {
        String phrase = phrase(RatingCell.text(cell).replaceFirst("\\.0$", ""));
        if (TIE.matcher(phrase).matches()) { return Optional.of(NONE); }
        int column = answers.stream().map(Vote::phrase).toList().indexOf(phrase);
        if (column >= 0) { return Optional.of(column == 0 ? FIRST : SECOND); }
        Matcher vote = SIDE.matcher(String.join("_", words(phrase)));
        if (!vote.matches()) { return Optional.empty(); }
        List<String> marks = marks(answers);
        String named = vote.group("side");
        IntPredicate names = side -> marks.size() == 2 && marks.get(side).equals(named)
                || SIDES.get(side).contains(named);
        return Optional.of(names.test(0) == (vote.group("worse") == null) ? FIRST : SECOND)
                .filter(_ -> names.test(0) != names.test(1));
    }

    public static boolean isNegative(JsonNode rating) { return rating.isNumber() && rating.doubleValue() < 0; }

    public static DataException unclearScale(String where, String column, List<String> answers) {
        return new DataException(String.format(Locale.ROOT, "%s: the column %s has negative numbers, and it is unclear"
                + " which answer they prefer. If they prefer %s, set --columns first=%3$s second=%s score=%2$s;"
                + " otherwise swap first and second", where, ColumnNames.forShell(column),
                ColumnNames.forShell(answers.getFirst()), ColumnNames.forShell(answers.getLast())));
    }

    private static String phrase(String text) {
        return SEPARATORS.matcher(text).replaceAll(" ").strip().toLowerCase(Locale.ROOT).replaceAll(" +", "_");
    }

    /** The different words in the names of two columns. For words that end with a number, only the number. */
    public static List<String> marks(List<String> both) {
        List<String> one = words(both.getFirst());
        List<String> other = words(both.getLast());
        int[] different = IntStream.range(0, one.size())
                .filter(i -> one.size() == other.size() && !one.get(i).equals(other.get(i))).toArray();
        return different.length == 1 ? List.of(one.get(different[0]), other.get(different[0])) : List.of();
    }

    /** The words of a name, with numbers as separate words. */
    public static List<String> words(String name) {
        return List.of(ColumnNames.normal(name).replaceAll("(?<=\\p{L})(?=\\d)", "_").split("_"));
    }
}
