package dev.hone.text.data;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.RatingCell;
import dev.hone.text.data.rating.BinaryLabel;
import dev.hone.text.data.rating.RatingNames;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * Finds two answers in separate columns, such as {@code response_a} and {@code response_b}, with a score for each or a
 * column with the better one.
 */
record TwoAnswers(SampledColumns columns, Map<String, String> named, String where) {
    private static final List<List<String>> MARKS = List.of(List.of("a", "b"), List.of("0", "1"), List.of("1", "2"),
            List.of("left", "right"), List.of("first", "second"));
    private static final List<Set<String>> SIDES = List.of(Set.of("a", "left", "first"),
            Set.of("b", "right", "second"));
    private static final Pattern ANSWER = Pattern
            .compile("answer|response|completion|output|reply|summary|generation|candidate|conversation|text|(^|_)ref");
    private static final Pattern SCORE = Pattern.compile("score|rating|reward|winner|preferred|votes?");
    private static final Pattern VOTES = Pattern.compile("winner|preferred|votes?");
    private static final List<String> HELP_STEER = List.of("overall_preference", "preference_strength");
    /** Further names of the column with people's vote. */
    private static final Pattern PEOPLE = Pattern.compile("((human|user|rater|annotator|expert|final|majority)_)*"
            + "(winner|better|best|prefer(ence|red)|choice|vote|label|judge?ment)(_(response|answer))?(_id)?");
    /** The whole phrases that name one side, such as "model_a", "I prefer the second answer" or "B is a bit worse". */
    private static final Pattern VOTE = Pattern.compile("""
            (?x) ((i_)? DEGREE prefer_)? (the_)? (NOUN_){0,2} (?<side>[\\p{L}\\p{N}]+) (_NOUN)?
            (_wins | _won | _(is_)? DEGREE (better|best|preferred|(?<worse>worse)))?"""
            .replace("DEGREE", "((much|far|clearly|strongly|significantly|slightly|somewhat|a_bit|a_little)_)?")
            .replace("NOUN", "(answer|response|completion|output|reply|summary|generation|candidate|conversation|text"
                    + "|model|assistant|option|one)"));
    private static final Pattern TIE = Pattern.compile("tied?(_.*)?|draw|equal|both.*|neither|none|same");

    /**
     * Finds the columns and assigns their parts; returns false if there are none.
     *
     * @param wanted whether answers without a comparison are an error
     */
    boolean take(Map<String, String> fields, boolean wanted) {
        List<String> answers = named.containsKey("first") && named.containsKey("second")
                ? List.of(named.getOrDefault("first", ""), named.getOrDefault("second", ""))
                : pair(ANSWER, SampledColumns::isSpeech);
        if (answers.isEmpty()) { return false; }
        List<String> counts = pair(VOTES, SampledColumns::isNumber);
        List<String> scores = counts.isEmpty() ? pair(SCORE, SampledColumns::isNumber) : counts;
        Optional<String> better = Optional.ofNullable(named.get("better"))
                .or(() -> vote(answers))
                .or(() -> scores.isEmpty() ? better(answers) : Optional.empty());
        if (better.isEmpty() && scores.isEmpty()) {
            if (!wanted) { return false; }
            throw new DataException(where + ": the columns " + String.join(" and ", answers)
                    + " seem to be two answers to one prompt, but no column identifies the better one: add a column"
                    + " winner with the name of the better answer, or scores such as score_a and score_b; the rows"
                    + " have "
                    + String.join(", ", columns.all()));
        }
        fields.put("first", answers.getFirst());
        fields.put("second", answers.getLast());
        if (better.isPresent()) {
            boolean scale = better.get().equals(named.get("score"))
                    || !named.containsKey("better") && isSigned(better.get());
            if (scale && !named.containsKey("score")) { requireDirection(better.get(), answers); }
            fields.put(scale ? "score" : "better", better.get());
        } else {
            fields.put("first_score", scores.getFirst());
            fields.put("second_score", scores.getLast());
        }
        return true;
    }

    /** Finds answers with names such as {@code response_chosen} and {@code response_rejected}. */
    boolean takeChosen(Map<String, String> fields) {
        Map<String, String> answers = new LinkedHashMap<>();
        columns.all().stream().filter(column -> columns.fits(column, SampledColumns::isSpeech))
                .forEach(column -> answers.put(RatingCell.words(column), column));
        for (Map.Entry<String, String> chosen : answers.entrySet()) {
            String noun = chosen.getKey().replaceFirst("^chosen_|_chosen$", "");
            String rejected = answers.get(chosen.getKey().replace("chosen", "rejected"));
            if (rejected != null && !noun.equals(chosen.getKey())
                    && (ANSWER.matcher(noun).matches() || Part.MESSAGES.isNamed(noun))) {
                fields.put("chosen", chosen.getValue());
                fields.put("rejected", rejected);
                return true;
            }
        }
        return false;
    }

    /** Guesses the prompt, the chosen and the rejected answer among some columns. Their order decides only a tie. */
    static List<String> guessPair(List<String> texts) {
        if (texts.size() < 3) { return texts; }
        List<String> rest = new ArrayList<>(texts);
        String prompt = Collections.min(rest, Comparator.comparingInt(
                name -> Part.TASK.isNamed(name) || Part.QUESTION.isNamed(name) ? -1 : Math.abs(side(name))));
        rest.remove(prompt);
        String chosen = Collections.max(rest, Comparator.comparingInt(TwoAnswers::side));
        rest.remove(chosen);
        return List.of(prompt, chosen, Collections.min(rest, Comparator.comparingInt(TwoAnswers::side)));
    }

    /** 1 if the words of a name suggest the better answer, -1 for the worse one, and otherwise 0. */
    static int side(String column) {
        List<String> words = words(RatingCell.words(column));
        if (words.stream().anyMatch(Part.REJECTED::isNamed) || RatingNames.mentionsFault(column)) { return -1; }
        return words.stream().anyMatch(word -> Part.CHOSEN.isNamed(word) || word.equals("best")
                || BinaryLabel.isVerdict(StringNode.valueOf(word))) ? 1 : 0;
    }

    /** Whether a column counts the votes for its answer. */
    static boolean countsVotes(String column) { return VOTES.matcher(ColumnNames.normal(column)).find(); }

    /** The column with people's vote, which has priority over scores. */
    private Optional<String> vote(List<String> answers) {
        Stream<String> usual = Stream.concat(Part.BETTER.names().stream(), HELP_STEER.stream())
                .filter(name -> !name.startsWith("label")).flatMap(name -> columns.named(name).stream());
        // A number in a column label can also mark whether the first answer is better.
        Stream<String> further = columns.all().stream()
                .filter(column -> PEOPLE.matcher(RatingCell.words(column)).matches())
                .filter(column -> !RatingCell.words(column).endsWith("label")
                        || !columns.mostly(column, JsonNode::isNumber));
        return Optional.ofNullable(named.get("score")).or(() -> Stream.concat(usual, further)
                .filter(column -> !answers.contains(column) && !columns.ratings(column).isEmpty())
                .filter(column -> isSigned(column) || columns.mostly(column, value -> place(value, answers).isPresent())
                        && columns.ratings(column).stream().filter(JsonNode::isNumber)
                                .allMatch(value -> place(value, answers).isPresent()))
                .findFirst());
    }

    private boolean isSigned(String column) {
        return HELP_STEER.contains(ColumnNames.normal(column)) && columns.mostly(column, JsonNode::isNumber)
                || columns.ratings(column).stream().anyMatch(TwoAnswers::isNegative);
    }

    static boolean isNegative(JsonNode rating) { return rating.isNumber() && rating.doubleValue() < 0; }

    /** Only HelpSteer's scale has a known direction. With -1 as the lowest value, a 1 can also name an answer. */
    private void requireDirection(String column, List<String> answers) {
        boolean helpSteer = marks(answers).equals(List.of("1", "2")) && (HELP_STEER.contains(ColumnNames.normal(column))
                || ColumnNames.normal(column).equals("preference")
                        && columns.ratings(column).stream().anyMatch(value -> value.asDouble(0) < -1));
        if (!helpSteer) { throw unclearScale(where, column, answers); }
    }

    static DataException unclearScale(String where, String column, List<String> answers) {
        return new DataException(String.format(Locale.ROOT, "%s: the column %s has negative numbers, and it is unclear"
                + " which answer they prefer. If they prefer %s, set --columns first=%3$s second=%s score=%2$s;"
                + " otherwise swap first and second", where, ColumnNames.forShell(column),
                ColumnNames.forShell(answers.getFirst()), ColumnNames.forShell(answers.getLast())));
    }

    /** Two columns whose names differ only in a suffix, such as a and b. */
    private List<String> pair(Pattern meaning, Predicate<JsonNode> kind) {
        List<String> fitting = columns.all().stream()
                .filter(column -> meaning.matcher(ColumnNames.normal(column)).find()
                        && columns.values(column).findAny().isPresent() && columns.fits(column, kind))
                .toList();
        return fitting.stream().flatMap(one -> fitting.stream().map(other -> List.of(one, other)))
                .filter(both -> MARKS.contains(marks(both))).findFirst().orElse(List.of());
    }

    /** The different words in the names of two columns. For words that end with a number, only the number. */
    private static List<String> marks(List<String> both) {
        List<List<String>> words = both.stream().map(TwoAnswers::words).toList();
        List<String> one = words.getFirst();
        List<String> other = words.getLast();
        List<Integer> different = IntStream.range(0, one.size())
                .filter(i -> one.size() == other.size() && !one.get(i).equals(other.get(i))).boxed().toList();
        return different.size() == 1
                ? List.of(one.get(different.getFirst()), other.get(different.getFirst()))
                : List.of();
    }

    /** The words of a name, with numbers as separate words. */
    static List<String> words(String name) {
        return List.of(ColumnNames.normal(name).replaceAll("(?<=\\p{L})(?=\\d)", "_").split("_"));
    }

    /** The column with the better answer. */
    private Optional<String> better(List<String> answers) {
        List<String> found = Part.BETTER.names().stream().flatMap(name -> columns.named(name).stream())
                .filter(column -> !answers.contains(column) && columns.values(column).findAny().isPresent()).toList();
        Optional<String> clear = found.stream()
                .filter(column -> columns.fits(column, value -> place(value, answers).isPresent())).findFirst();
        if (clear.isEmpty() && !found.isEmpty()) {
            throw new DataException(where + ": the column " + found.getFirst() + " seems to identify the better one of "
                    + String.join(" and ", answers) + ", but its values are ambiguous: "
                    + columns.values(found.getFirst()).findFirst().map(Object::toString).orElse("")
                    + ". Fill it with the name of the better column or with tie, or put the answers into the columns"
                    + " chosen and rejected. For a scale on which numbers below 0 prefer the first answer, set --columns score="
                    + ColumnNames.forShell(found.getFirst()));
        }
        return clear;
    }

    /** 0 if a value prefers the first answer, 1 for the second, −1 for neither; empty for other values. */
    static OptionalInt place(JsonNode value, List<String> answers) {
        String normalised = BinaryLabel.single(value).asString("").replaceFirst("\\.0$", "").replaceAll(
                "[^\\p{L}\\p{N}]+",
                " ");
        if (TIE.matcher(ColumnNames.normal(normalised)).matches()) { return OptionalInt.of(-1); }
        List<String> marks = marks(answers);
        for (int side = 0; side < 2; side++) {
            if (ColumnNames.normal(normalised).equals(ColumnNames.normal(answers.get(side)))) {
                return OptionalInt.of(side);
            }
        }
        Matcher vote = VOTE.matcher(String.join("_", words(normalised)));
        if (!vote.matches()) { return OptionalInt.empty(); }
        String named = vote.group("side");
        IntPredicate names = side -> marks.size() == 2 && marks.get(side).equals(named)
                || SIDES.get(side).contains(named);
        return names.test(0) == names.test(1)
                ? OptionalInt.empty()
                : OptionalInt.of(names.test(0) == (vote.group("worse") == null) ? 0 : 1);
    }
}
