package dev.hone.text.data.guess;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.Cells;
import dev.hone.text.data.Part;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.RatingCell;
import dev.hone.text.data.rating.BinaryLabel;
import dev.hone.text.data.rating.RatingNames;
import dev.hone.text.data.rating.Vote;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * Finds two answers in separate columns, such as {@code response_a} and {@code response_b}, with a score for each or a
 * column with the better one.
 */
record TwoAnswers(SampledColumns columns, Map<String, String> named, String where) {
    private static final List<List<String>> MARKS = List.of(List.of("a", "b"), List.of("0", "1"), List.of("1", "2"),
            List.of("left", "right"), List.of("first", "second"));
    private static final Pattern ANSWER = Pattern
            .compile("answer|response|completion|output|reply|summary|generation|candidate|conversation|text|(^|_)ref");
    private static final Pattern SCORE = Pattern.compile("score|rating|reward|winner|preferred|votes?");
    private static final List<String> HELP_STEER = List.of("overall_preference", "preference_strength");
    /** Further names of the column with people's vote. */
    private static final Pattern PEOPLE = Pattern.compile("((human|user|rater|annotator|expert|final|majority)_)*"
            + "(winner|better|best|prefer(ence|red)|choice|vote|label|judge?ment|ranking)(_(response|answer))?(_id)?");

    /**
     * Finds the columns and assigns their parts; returns false if there are none.
     *
     * @param wanted whether answers without a comparison are an error
     */
    boolean take(Map<String, String> fields, boolean wanted) {
        List<String> answers = named.containsKey("first") && named.containsKey("second")
                ? List.of(named.getOrDefault("first", ""), named.getOrDefault("second", ""))
                : pair(ANSWER, Cells::isSpeech);
        if (answers.isEmpty()) { return false; }
        List<String> counts = pair(Vote.COUNTS, Cells::isNumber);
        List<String> scores = counts.isEmpty() ? pair(SCORE, Cells::isNumber) : counts;
        Optional<String> better = Optional.ofNullable(named.get("better")).or(() -> vote(answers))
                .or(() -> scores.isEmpty() ? unclearVote(answers) : Optional.empty());
        if (better.isEmpty() && scores.isEmpty()) {
            if (!wanted) { return false; }
            throw new DataException(where + ": the columns " + String.join(" and ", answers)
                    + " seem to be two answers to one prompt, but no column identifies the better one: add a column"
                    + " winner with the name of the better answer, or scores such as score_a and score_b; the rows"
                    + " have " + String.join(", ", columns.all()));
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
        columns.all().stream().filter(column -> columns.fits(column, Cells::isSpeech))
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

    /** 1 if the words of a name suggest the better answer, -1 for the worse one, and otherwise 0. */
    static int side(String column) {
        List<String> words = Vote.words(RatingCell.words(column));
        if (words.stream().anyMatch(Part.REJECTED::isNamed) || RatingNames.mentionsFault(column)) { return -1; }
        return words.stream().anyMatch(word -> Part.CHOSEN.isNamed(word) || word.equals("best")
                || BinaryLabel.isVerdict(StringNode.valueOf(word))) ? 1 : 0;
    }

    static boolean namesVote(String column) { return PEOPLE.matcher(RatingCell.words(column)).matches(); }

    /** A column that is named like a vote. The reader names the first value that it does not know. */
    private Optional<String> unclearVote(List<String> answers) {
        return columns.all().stream().filter(column -> Part.BETTER.isNamed(column) || namesVote(column))
                .filter(column -> !answers.contains(column) && !columns.ratings(column).isEmpty()).min(Comparator
                        .comparing(column -> !columns.mostly(column, value -> Vote.of(value, answers).isPresent())));
    }

    /** The column with people's vote, which has priority over scores. */
    private Optional<String> vote(List<String> answers) {
        Stream<String> usual = Stream.concat(Part.BETTER.names().stream(), HELP_STEER.stream())
                .filter(name -> !name.startsWith("label")).flatMap(name -> columns.named(name).stream());
        // A number in a column label can also mark whether the first answer is better.
        Stream<String> further = columns.all().stream().filter(TwoAnswers::namesVote).filter(
                column -> !RatingCell.words(column).endsWith("label") || !columns.mostly(column, JsonNode::isNumber));
        return Optional.ofNullable(named.get("score"))
                .or(() -> Stream.concat(usual, further)
                        .filter(column -> !answers.contains(column) && !columns.ratings(column).isEmpty())
                        .filter(column -> isSigned(column)
                                || columns.mostly(column, value -> Vote.of(value, answers).isPresent())
                                        && columns.ratings(column).stream().filter(JsonNode::isNumber)
                                                .allMatch(value -> Vote.of(value, answers).isPresent()))
                        .findFirst());
    }

    private boolean isSigned(String column) {
        return HELP_STEER.contains(ColumnNames.normal(column)) && columns.mostly(column, JsonNode::isNumber)
                || columns.ratings(column).stream().anyMatch(Vote::isNegative);
    }

    /** Only HelpSteer's scale has a known direction. With -1 as the lowest value, a 1 can also name an answer. */
    private void requireDirection(String column, List<String> answers) {
        boolean helpSteer = Vote.marks(answers).equals(List.of("1", "2"))
                && (HELP_STEER.contains(ColumnNames.normal(column)) || ColumnNames.normal(column).equals("preference")
                        && columns.ratings(column).stream().anyMatch(value -> value.asDouble(0) < -1));
        if (!helpSteer) { throw Vote.unclearScale(where, column, answers); }
    }

    /** Two columns whose names differ only in a suffix, such as a and b. */
    private List<String> pair(Pattern meaning, Predicate<JsonNode> kind) {
        List<String> fitting = columns.all().stream()
                .filter(column -> meaning.matcher(ColumnNames.normal(column)).find()
                        && columns.values(column).findAny().isPresent() && columns.fits(column, kind))
                .toList();
        return fitting.stream().flatMap(one -> fitting.stream().map(other -> List.of(one, other)))
                .filter(both -> MARKS.contains(Vote.marks(both))).findFirst().orElse(List.of());
    }
}
