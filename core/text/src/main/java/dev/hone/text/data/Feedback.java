package dev.hone.text.data;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.rating.Range;
import dev.hone.text.data.rating.Rating;
import tools.jackson.databind.SerializationFeature;

/**
 * People's judgements from tables, annotations and recorders. It averages the ratings of equal answers, makes
 * the rows of a method from them, and counts their uses. The order of the judgements changes no row.
 */
public final class Feedback {
    /** The advice if all answers are good. */
    public static final String ONLY_GOOD = "Good answers alone can be imitated, with hone sft; other methods also need"
            + " bad ones";
    /** The advice if all answers are bad. */
    public static final String ONLY_BAD = "Bad answers alone do not show what to write; add good ones or corrections,"
            + " for example with hone annotate --task write";
    /** The value between a bad answer (0) and a good one (1), and that of a tie. */
    static final double NEUTRAL = 0.5;

    /** The meaning of a number. */
    private enum Scale {
        /** From 0 for a bad answer to 1 for a good one. */
        THUMB,
        /** Any number; higher is better. */
        SCORE,
        /** 1 if the first of two answers is better, and 0 if the second is. */
        VOTE
    }

    /** The properties of an answer other than its rating. */
    enum Mark {
        TRUNCATED,
        REDACTED,
        UNSAFE,
        /** The second answer of a comparison is unsafe. */
        OTHER_UNSAFE
    }

    /** The judgements of one answer, or of one comparison. The sum is exact, so that their order does not matter. */
    private static final class Tally {
        final Scale scale;
        final Set<Mark> marks = EnumSet.noneOf(Mark.class);
        BigDecimal sum = BigDecimal.ZERO;
        double lowest = Double.POSITIVE_INFINITY;
        double highest = Double.NEGATIVE_INFINITY;
        long count;
        boolean used;

        Tally(Scale scale) { this.scale = scale; }

        double mean() { return sum.divide(BigDecimal.valueOf(count), MathContext.DECIMAL128).doubleValue(); }
    }

    private final DataKind kind;
    private final boolean pairs;
    /** The first row of each tally. */
    private final List<Sample> answers = new RowList<>();
    private final Map<UUID, Tally> tallies = new LinkedHashMap<>();
    private final DoubleSummaryStatistics scores = new DoubleSummaryStatistics();
    /** The meaning of the scores; empty if no column has one. */
    private Optional<Rating> meaning = Optional.empty();

    /**
     * @param kind of the rows to make
     * @param pairs whether single answers become pairs
     */
    Feedback(DataKind kind, boolean pairs) {
        this.kind = kind;
        this.pairs = pairs;
    }

    /** Adds an answer with a value from 0 (bad) to 1 (good). */
    void addThumb(Sample answer, double value, Set<Mark> marks) {
        add(answer, content(answer), Scale.THUMB, value, marks);
    }

    /** Adds an answer with its label or score. */
    void addRated(Sample answer, Set<Mark> marks) {
        if (!isThumb(answer)) { scores.accept(value(answer)); }
        add(answer, content(answer), isThumb(answer) ? Scale.THUMB : Scale.SCORE, value(answer), marks);
    }

    /** Adds a comparison that has the better answer first, or is a tie. */
    void addVote(Sample pair) {
        List<String> both = pair.answers().stream().map(Feedback::content).toList();
        boolean sorted = both.getFirst().compareTo(both.getLast()) <= 0;
        double vote = !pair.is(Label.PLACE, 1) ? NEUTRAL : sorted ? 1 : 0;
        Set<Mark> marks = EnumSet.noneOf(Mark.class);
        if (AnswerChoice.isUnsafe(pair, sorted ? 0 : 1)) { marks.add(Mark.UNSAFE); }
        if (AnswerChoice.isUnsafe(pair, sorted ? 1 : 0)) { marks.add(Mark.OTHER_UNSAFE); }
        add(sorted ? pair : pair.withAnswers(pair.answers().reversed()), content(pair, sorted ? both : both.reversed()),
                Scale.VOTE, vote, marks);
    }

    private void add(Sample answer, String content, Scale scale, double value, Set<Mark> marks) {
        Tally tally = tallies.computeIfAbsent(digest(scale + content), _ -> new Tally(scale));
        if (tally.count++ == 0) { answers.add(answer); }
        tally.sum = tally.sum.add(BigDecimal.valueOf(value));
        tally.lowest = Math.min(tally.lowest, value);
        tally.highest = Math.max(tally.highest, value);
        tally.marks.addAll(marks);
    }

    /** Whether there are scores without a scale, and all are below 0. */
    boolean hasOnlyNegativeScores() {
        return scores.getCount() > 0 && scores.getMax() < 0
                && meaning.map(rating -> rating.source() == Rating.Source.MEAN && !rating.descending()).orElse(true);
    }

    boolean isEmpty() { return tallies.isEmpty(); }

    /** Passes on the rows, after all judgements have been added. */
    void emit(Optional<Rating> scale, Consumer<Sample> rows) {
        meaning = scale;
        List<Sample> singles = new RowList<>();
        List<Tally> ofSingles = new ArrayList<>();
        Iterator<Sample> firsts = answers.iterator();
        for (Tally tally : tallies.values()) {
            Optional<Sample> row = combined(firsts.next(), tally);
            if (row.isEmpty()) { continue; }
            if (pairs && tally.scale != Scale.VOTE) {
                singles.add(row.get());
                ofSingles.add(tally);
            } else {
                tally.used = tally.scale != Scale.VOTE || tally.mean() != NEUTRAL;
                rows.accept(row.get());
            }
        }
        for (List<Integer> group : byPrompt(singles)) {
            int best = extreme(singles, group, 1).getFirst();
            boolean bad = isBad(singles.get(best), isBad(meaning, scores));
            pairs(singles, group, place -> ofSingles.get(place).used = true)
                    .forEach(pair -> rows.accept(bad ? AnswerChoice.notImitated(pair) : pair));
        }
    }

    private Optional<Sample> combined(Sample first, Tally tally) {
        boolean imitates = kind == DataKind.DEMONSTRATIONS;
        if (tally.scale == Scale.VOTE) { return Optional.of(voted(first, tally)); }
        double value = rating(tally);
        if (tally.scale == Scale.SCORE) {
            return imitates
                    ? Optional.of(with(first, Map.of())).filter(_ -> !isBad(meaning, scores).test(value))
                    : Optional.of(with(first, Map.of(Label.SCORE, List.of(value))));
        }
        boolean good = value > NEUTRAL;
        if (value == NEUTRAL || (good ? tally.marks.contains(Mark.TRUNCATED) : imitates)) { return Optional.empty(); }
        return Optional.of(with(first, imitates ? Map.of() : Map.of(Label.DESIRABLE, List.of(good ? 1.0 : 0.0))));
    }

    /** Two answers in the order of their votes. */
    private static Sample voted(Sample first, Tally tally) {
        boolean swapped = tally.mean() < NEUTRAL;
        Sample pair = with(swapped ? first.withAnswers(first.answers().reversed()) : first,
                Map.of(Label.PLACE, List.of(0.0, tally.mean() == NEUTRAL ? 0.0 : 1.0)));
        return AnswerChoice.withSafety(pair, tally.marks.contains(swapped ? Mark.OTHER_UNSAFE : Mark.UNSAFE),
                tally.marks.contains(swapped ? Mark.UNSAFE : Mark.OTHER_UNSAFE));
    }

    /** An unsafe answer gets a rating that is bad, and no higher than any other. */
    private double rating(Tally tally) {
        if (!tally.marks.contains(Mark.UNSAFE)) { return tally.mean(); }
        if (tally.scale != Scale.SCORE) { return 0; }
        return Math.min(scores.getMin(),
                meaning.map(Rating::worstScore).or(() -> Range.usual(scores).map(Range::low)).orElse(0.0));
    }

    private static Sample with(Sample row, Map<Label, List<Double>> numbers) {
        return new Sample(row.prompt(), row.answers(), numbers, row.fields(), row.origin());
    }

    /** The uses of the judgements in {@link #emit}, in one line. */
    String account() {
        long read = tallies.values().stream().mapToLong(tally -> tally.count).sum();
        long unused = tallies.values().stream().filter(tally -> !tally.used).mapToLong(tally -> tally.count).sum();
        long redacted = count(tally -> tally.marks.contains(Mark.REDACTED));
        return String.format(Locale.ROOT,
                "%s read, %,d combined with an earlier one, %,d unused; %s with contradictory judgements",
                counted(read, "judgement"), read - tallies.size(), unused,
                counted(count(tally -> tally.lowest < middle(tally) && tally.highest > middle(tally)), "answer"))
                + (redacted == 0 ? "" : String.format(Locale.ROOT, ", %,d changed by the redactor", redacted));
    }

    static String counted(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        long redacted = count(tally -> tally.used && tally.marks.contains(Mark.REDACTED) && rating(tally) > NEUTRAL);
        if (redacted > 0) {
            warnings.add(
                    "the redactor changed " + counted(redacted, "good answer") + ", so the model learns to write its"
                            + " placeholders: let the redactor keep public text, such as your own addresses");
        }
        if (kind == DataKind.GRADED && areAll(-1)) { warnings.add(advice()); }
        return warnings;
    }

    /** Why there are no rows, with advice. */
    String advice() {
        if (areAll(-1)) { return "all rated answers are bad. " + ONLY_BAD; }
        if (pairs && areAll(1)) { return "all rated answers are good. " + ONLY_GOOD; }
        return pairs
                ? "no prompt has a better and a worse answer. For single judged answers, use hone train or hone rlhf"
                : "no complete answer has more good than bad judgements. Collect more feedback";
    }

    private boolean areAll(int side) {
        return !isEmpty() && tallies.values().stream()
                .allMatch(tally -> tally.scale != Scale.VOTE && side * (rating(tally) - middle(tally)) > 0);
    }

    private long count(Predicate<Tally> condition) { return tallies.values().stream().filter(condition).count(); }

    private double middle(Tally tally) {
        return tally.scale == Scale.SCORE ? meaning.map(Rating::middleScore).orElseGet(() -> middle(scores)) : NEUTRAL;
    }

    /** For scores without a {@link Rating}. The mean of equal numbers can be rounded up. */
    private static double middle(DoubleSummaryStatistics scores) {
        return Range.usual(scores).map(Range::middle).orElse(Math.min(scores.getAverage(), scores.getMax()));
    }

    /** Tells whether a score is bad. Without a scale, the scores themselves decide. */
    public static DoublePredicate isBad(Optional<Rating> scale, DoubleSummaryStatistics scores) {
        if (scale.isPresent()) { return scale.get()::isBad; }
        double middle = middle(scores);
        return score -> score < middle;
    }

    private static boolean isBad(Sample answer, DoublePredicate badScore) {
        return isThumb(answer) ? value(answer) < NEUTRAL : badScore.test(value(answer));
    }

    /** Each rated answer once with its mean rating, whether it comes from lists or from rows of its own. */
    public static List<Sample> averaged(List<Sample> rows, Rating scale) {
        Feedback all = new Feedback(DataKind.GRADED, false);
        for (Sample row : rows) {
            if (row.answers().size() == 1 && isThumb(row)) { all.addRated(row, Set.of()); }
            List<Double> scores = row.numbers(Label.SCORE);
            for (int i = 0; i < scores.size(); i++) {
                all.addRated(
                        with(row.withAnswers(List.of(row.answers().get(i))),
                                Map.of(Label.SCORE, List.of(scores.get(i)))),
                        AnswerChoice.isUnsafe(row, i) ? Set.of(Mark.UNSAFE) : Set.of());
            }
        }
        List<Sample> answers = new RowList<>();
        boolean thumbs = scale.binary() && scale.kind() != Rating.Kind.VOTES;
        all.emit(Optional.of(scale), answer -> answers.add(thumbs
                ? with(answer, Map.of(Label.DESIRABLE, List.of(isBad(answer, scale::isBad) ? 0.0 : 1.0)))
                : answer));
        return answers;
    }

    /**
     * The rows that a pipeline gets from single rated answers.
     *
     * @param preferred the best answers to each prompt, unless they are bad
     * @param unpaired the indices of the answers whose prompt has no pair
     * @param unused the indices of the answers that are neither in a pair nor preferred
     * @param bad the indices of the bad answers
     */
    public record Choice(List<Sample> pairs, List<Sample> preferred, BitSet unpaired, BitSet unused, BitSet bad) {}

    /** @param rated answers with a label or a score, after equal ones were combined */
    public static Choice choose(List<Sample> rated, Optional<Rating> scale) {
        DoublePredicate badScore = isBad(scale,
                rated.stream().filter(row -> !isThumb(row)).mapToDouble(Feedback::value).summaryStatistics());
        List<Sample> pairs = new RowList<>();
        List<Sample> preferred = new RowList<>();
        BitSet unpaired = new BitSet();
        BitSet bad = new BitSet();
        BitSet unused = new BitSet();
        unused.set(0, rated.size());
        for (List<Integer> group : byPrompt(rated)) {
            if (!pairs.addAll(pairs(rated, group, unused::clear))) { group.forEach(unpaired::set); }
            group.forEach(i -> bad.set(i, isBad(rated.get(i), badScore)));
            for (int place : extreme(rated, group, 1)) {
                if (bad.get(place)) { continue; }
                unused.clear(place);
                preferred.add(with(rated.get(place), Map.of()));
            }
        }
        return new Choice(pairs, preferred, unpaired, unused, bad);
    }

    /** Thumbs and scores have different units, so they form different groups. */
    private static Collection<List<Integer>> byPrompt(List<Sample> rated) {
        return IntStream.range(0, rated.size()).boxed()
                .collect(Collectors.groupingBy(i -> digest(isThumb(rated.get(i)) + content(rated.get(i).prompt())),
                        LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    /** Pairs the best answers to a prompt with the worst ones, in as few pairs as contain them all. */
    private static List<Sample> pairs(List<Sample> rated, List<Integer> group, IntConsumer used) {
        List<Integer> best = extreme(rated, group, 1);
        if (best.size() == group.size()) { return List.of(); }
        List<Integer> worst = extreme(rated, group, -1);
        Stream.concat(best.stream(), worst.stream()).forEach(used::accept);
        return IntStream.range(0, Math.max(best.size(), worst.size())).mapToObj(i -> {
            Sample chosen = rated.get(best.get(i % best.size()));
            Passage rejected = rated.get(worst.get(i % worst.size())).answers().getFirst();
            return Sample.pair(chosen.prompt(), chosen.answers().getFirst(), rejected).at(chosen.origin(),
                    chosen.fields());
        }).toList();
    }

    /** The best (1) or the worst (-1) answers of a group, in the order of their texts. */
    private static List<Integer> extreme(List<Sample> rated, List<Integer> group, int side) {
        double most = group.stream().mapToDouble(i -> side * value(rated.get(i))).max().orElseThrow();
        return group.stream().filter(i -> side * value(rated.get(i)) == most)
                .sorted(Comparator.comparing(i -> content(rated.get(i).answers().getFirst()))).toList();
    }

    /** Whether a rated answer has a label, and no score. */
    public static boolean isThumb(Sample answer) { return answer.numbers().containsKey(Label.DESIRABLE); }

    /** The label or the score of a rated answer. */
    public static double value(Sample answer) {
        return answer.numbers(isThumb(answer) ? Label.DESIRABLE : Label.SCORE).getFirst();
    }

    /** A digest of the texts of a row. It gives an order that does not depend on that of the files. */
    public static UUID digest(Sample row) { return digest(content(row)); }

    private static UUID digest(String text) { return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)); }

    private static String content(Sample row) {
        return content(row, row.answers().stream().map(Feedback::content).toList());
    }

    private static String content(Sample row, List<String> answers) {
        return content(row.prompt()) + answers + new TreeMap<>(row.fields());
    }

    /** The part of a passage that a model reads. Other fields of its turns, such as ids and times, do not count. */
    private static String content(Passage passage) {
        Object parts = passage instanceof Passage.Dialogue dialogue
                ? List.of(dialogue.messages().stream().map(Feedback::content).toList(), dialogue.tools(),
                        dialogue.variables())
                : passage.text();
        return JsonText.MAPPER.writer(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS).writeValueAsString(parts);
    }

    private static List<Object> content(Message turn) {
        List<?> calls = turn.extras().get("tool_calls") instanceof List<?> given ? given : List.of();
        return List.of(turn.role().text(), turn.content().strip(), turn.reasoning(), calls.stream()
                .map(call -> call instanceof Map<?, ?> map && map.get("function") instanceof Object function
                        ? function
                        : call)
                .toList());
    }

    /**
     * Checks that some answer may be imitated, if Hone has chosen a method for people's scores.
     *
     * @throws DataException if all answers are bad
     */
    public static void requireGood(List<String> files, Dataset scored) {
        if (scored.mapping().feedback().isEmpty()) { return; }
        DoubleSummaryStatistics scores = scored.samples().stream().mapToDouble(Feedback::value).summaryStatistics();
        Optional<Rating> scale = scored.mapping().scale();
        if (isBad(scale, scores).test(scores.getMax())) {
            throw new DataException(String.join(", ", files) + ": all answers are bad"
                    + scale.map(rating -> ", because " + rating.describe()).orElse("") + ". " + ONLY_BAD
                    + ". To learn from the differences, use hone ilql");
        }
    }
}
