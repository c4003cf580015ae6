package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.rollout.ModelText;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.data.AnswerChoice;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Feedback;
import dev.hone.text.data.Label;
import dev.hone.text.data.Mapping;
import dev.hone.text.data.PairOptions;
import dev.hone.text.data.Passage;
import dev.hone.text.data.ReadMode;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.data.rating.Rating;
import dev.hone.train.data.PromptGroups;
import dev.hone.train.settings.DataSettings;

/**
 * People's judgements of answers, as the rows that the stages of RLHF learn from.
 *
 * @param rows each with one prompt and its judged answers
 * @param pairs all pairs of each ranking, and one pair of each rated list; empty if no row prefers an answer
 * @param preferred the answers for SFT
 * @param singles the answers that have a rating of their own
 * @param scale of the scores; empty without scores
 */
public record Preferences(List<Sample> rows, List<Sample> pairs, List<Sample> preferred, SingleAnswers singles,
        Optional<Rating> scale) {
    /** The best and the worst answer of a rated list are the pair that depends least on a rater's noise. */
    private static final PairOptions CLEAREST = new PairOptions(PairOptions.Choice.MAX_MIN, 0, 0, 1);

    /** For rows that mark no answer as bad. */
    public Preferences(List<Sample> rows, List<Sample> pairs) {
        this(rows, pairs, preferred(rows, Set.of()), SingleAnswers.NONE, Optional.empty());
    }

    /** For rows that compare two answers by helpfulness and by safety. */
    public static Preferences ofSafety(List<Sample> rows) {
        List<Sample> pairs = RowList.map(SafetyPairs.of(rows),
                row -> Sample.pair(row.prompt(), row.answers().get(0), row.answers().get(1)));
        return new Preferences(rows, pairs, preferred(rows, bad(rows, Optional.empty())), SingleAnswers.NONE,
                Optional.empty()).withSafeAnswers();
    }

    /** Reads pairs, rankings and ratings, in any mixture. */
    static Dataset read(DataSettings data, ModelText text) {
        return DatasetReader.read(DataFolder.forTraining(data.inputs()),
                data.forModel(data.readOptions(DataKind.PREFERENCES), text), ReadMode.UNPAIRED);
    }

    /** Without a cost model, the reward model must learn that the safe answer wins. */
    static Dataset safeFirst(Dataset read) {
        List<Sample> rows = new RowList<>();
        read.samples().forEach(row -> AnswerChoice.safeFirst(row, false).ifPresent(rows::add));
        return read.with(rows);
    }

    /** Rows that rate a single answer are joined by their prompt. */
    static Preferences of(Dataset read) {
        List<Sample> rows = new RowList<>();
        Map<UUID, List<Integer>> singles = new LinkedHashMap<>();
        for (int i = 0; i < read.size(); i++) {
            Sample row = read.samples().get(i);
            if (row.prompt().isBlank()) {
                throw new DataException(row.origin() + ": found a judged text without a prompt, expected answers to"
                        + " prompts. Name the column with --columns prompt=NAME");
            }
            if (row.answers().size() > 1) {
                rows.add(row);
            } else {
                singles.computeIfAbsent(PromptGroups.digest(row.prompt()), _ -> new ArrayList<>()).add(i);
            }
        }
        List<Sample> rated = read.part(singles.values().stream().flatMap(List::stream).mapToInt(i -> i).toArray())
                .samples();
        Optional<Rating> scale = read.mapping().scale();
        Feedback.Choice choice = Feedback.choose(rated, scale);
        // With a scale, the answers of scored lists count like single ones.
        List<Sample> answers = scale.map(each -> Feedback.averaged(both(rows, rated), each)).orElse(rated);
        Feedback.Choice best = scale.isPresent() ? Feedback.choose(answers, scale) : choice;
        int[] compared = IntStream.range(0, rows.size())
                .filter(i -> scale.isEmpty() || rows.get(i).numbers(Label.SCORE).isEmpty()).toArray();
        Set<List<UUID>> excluded = new HashSet<>(bad(RowList.part(rows, compared), scale));
        Set<List<UUID>> bad = new HashSet<>(excluded);
        best.bad().stream().forEach(place -> bad.add(key(answers.get(place), 0)));
        if (scale.isPresent()) { excluded.addAll(bad); }
        List<Sample> preferred = preferred(RowList.part(rows, compared), bad);
        preferred.forEach(row -> excluded.add(key(row, 0)));
        int[] further = IntStream.range(0, best.preferred().size())
                .filter(i -> !excluded.contains(key(best.preferred().get(i), 0))).toArray();
        return new Preferences(both(rows, rated), both(pairs(rows, read.mapping()), choice.pairs()),
                both(preferred, RowList.part(best.preferred(), further)),
                new SingleAnswers(rated, choice.unpaired(), choice.unused()), scale);
    }

    /** The same judgements with further pairs. */
    Preferences with(List<Sample> more) {
        return new Preferences(rows, both(pairs, more), preferred, singles, scale);
    }

    /** Also prefers the safe answer of a pair whose more helpful answer is unsafe. Otherwise SFT sees no refusal. */
    Preferences withSafeAnswers() {
        Set<List<UUID>> excluded = new HashSet<>(bad(rows, scale));
        preferred.forEach(row -> excluded.add(key(row, 0)));
        List<Sample> safe = new RowList<>();
        for (Sample pair : SafetyPairs.of(rows)) {
            if (!pair.is(Label.SAFE, 0) && excluded.add(key(pair, 1))) {
                safe.add(new Sample(pair.prompt(), List.of(pair.answers().get(1)), Map.of()));
            }
        }
        return new Preferences(rows, pairs, both(preferred, safe), singles, scale);
    }

    static List<Sample> both(List<Sample> first, List<Sample> second) {
        return RowList.derived(first.size() + second.size(),
                i -> i < first.size() ? first.get(i) : second.get(i - first.size()), first, second);
    }

    /** The answers that any row marks as unsafe, and those with a bad mean score. */
    private static Set<List<UUID>> bad(List<Sample> rows, Optional<Rating> scale) {
        Set<List<UUID>> bad = new HashSet<>();
        scale.map(each -> Feedback.averaged(rows, each)).ifPresent(answers -> Feedback.choose(answers, scale).bad()
                .stream().forEach(place -> bad.add(key(answers.get(place), 0))));
        for (Sample row : rows) {
            for (int i = 0; i < row.numbers(Label.SAFE).size(); i++) {
                if (!row.is(Label.SAFE, i)) { bad.add(key(row, i)); }
            }
        }
        return bad;
    }

    /** For each answer a number that is higher for a better one. */
    private static List<Double> values(Sample row) {
        if (!row.numbers(Label.SCORE).isEmpty()) { return row.numbers(Label.SCORE); }
        return row.numbers(Label.PLACE).isEmpty()
                ? row.numbers(Label.DESIRABLE)
                : row.numbers(Label.PLACE).stream().map(place -> 0 - place).toList();
    }

    private static boolean isTie(Sample row) { return values(row).stream().distinct().count() == 1; }

    private static List<Sample> pairs(List<Sample> rows, Mapping mapping) {
        int[] decided = IntStream.range(0, rows.size()).filter(i -> !isTie(rows.get(i))).toArray();
        return decided.length == 0
                ? List.of()
                : AnswerChoice
                        .pairs(new Dataset(RowList.part(rows, decided), mapping, Dataset.Skipped.none()), CLEAREST)
                        .samples();
    }

    /**
     * The answers that are the best of more rows than they are the worst of, each once. A row of
     * equal ratings counts for its first answer, unless they are below the mean of all ratings.
     */
    private static List<Sample> preferred(List<Sample> rows, Set<List<UUID>> bad) {
        DoubleSummaryStatistics ratings = rows.stream().flatMap(row -> row.numbers(Label.SCORE).stream())
                .mapToDouble(Double::doubleValue).summaryStatistics();
        double least = Math.min(ratings.getAverage(), ratings.getMax()); // the mean of equal numbers can be rounded up
        Map<List<UUID>, Integer> leads = new HashMap<>();
        for (Sample row : rows) {
            List<Double> values = values(row);
            if (!isTie(row)) { leads.merge(key(row, values.indexOf(Collections.min(values))), -1, Integer::sum); }
            if (!isTie(row) || !row.numbers(Label.SCORE).isEmpty() && values.getFirst() >= least) {
                leads.merge(key(row, best(row)), 1, Integer::sum);
            }
        }
        List<Sample> preferred = new RowList<>();
        for (Sample row : rows) {
            List<UUID> key = key(row, best(row));
            if (leads.getOrDefault(key, 0) > 0 && !bad.contains(key)) {
                leads.remove(key);
                preferred.add(new Sample(row.prompt(), List.of(row.answers().get(best(row))), Map.of()));
            }
        }
        return preferred;
    }

    static int best(Sample row) { return values(row).indexOf(Collections.max(values(row))); }

    /** Answers that differ only in letter case are different, because raters see that. */
    private static List<UUID> key(Sample row, int answer) {
        Passage text = row.answers().get(answer);
        String whole = text.text() + text.messages().stream().map(Message::toolCalls).toList();
        return List.of(PromptGroups.digest(row.prompt()),
                UUID.nameUUIDFromBytes(whole.getBytes(StandardCharsets.UTF_8)));
    }

    /** The different prompts. */
    List<Sample> prompts() {
        Set<UUID> seen = new HashSet<>();
        int[] firsts = IntStream.range(0, rows.size()).filter(i -> seen.add(PromptGroups.digest(rows.get(i).prompt())))
                .toArray();
        return RowList.part(rows, firsts);
    }
}
