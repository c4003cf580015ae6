package dev.hone.text.data;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.text.DataException;
import dev.hone.text.data.rating.Rating;

/** Converts compared answers to the form that a method needs: pairs, rankings, or answers with labels. */
public final class AnswerChoice {
    /** Number of rows that are split together, as in the datasets library with TRL's unpair_preference_dataset. */
    private static final int BLOCK = 1000;

    private final Dataset before;
    private final List<Sample> samples = new RowList<>();
    private final List<String> skipped = new ArrayList<>();
    private final DoublePredicate isBad;

    private AnswerChoice(Dataset before) {
        this.before = before;
        this.isBad = before.mapping().scale().<DoublePredicate>map(scale -> scale::isBad).orElse(_ -> false);
    }

    /**
     * Converts samples to preference pairs: one pair from each scored list according to the options, all pairs of a
     * ranked list, and for safety pairs the more helpful answer as the chosen one. Lists with equal scores are skipped
     * and counted.
     *
     * @throws DataException if a sample compares no answers, or if no pair remains
     */
    public static Dataset pairs(Dataset dataset, PairOptions options) {
        AnswerChoice choice = new AnswerChoice(dataset);
        for (int i = 0; i < dataset.size(); i++) {
            Sample sample = dataset.samples().get(i);
            if (isScored(sample, "preference pairs")) {
                choice.pairOfScores(sample, options, new SplittableRandom(options.seed() + i * 0xD1342543DE82EF95L));
            } else {
                choice.pairsOfPlaces(sample);
            }
        }
        return choice.made();
    }

    /**
     * Converts samples to ranked lists: scored lists in descending order, with the same rank for equal scores; pairs as
     * lists of two; safety pairs by helpfulness. Lists with equal ranks only are skipped and counted.
     *
     * @throws DataException if a sample compares no answers, or if no list remains
     */
    public static Dataset rankings(Dataset dataset) {
        AnswerChoice choice = new AnswerChoice(dataset);
        for (Sample sample : dataset.samples()) {
            List<Double> places = isScored(sample, "ranked answers") ? places(sample) : sample.numbers(Label.PLACE);
            if (places.stream().distinct().count() == 1) {
                choice.skipTie(sample);
            } else {
                List<Integer> order = order(places);
                choice.add(sample, new Sample(sample.prompt(), order.stream().map(sample.answers()::get).toList(),
                        Map.of(Label.PLACE, order.stream().map(places::get).toList())));
            }
        }
        return choice.made();
    }

    /**
     * Converts pairs to answers with labels: for each 1,000 pairs all chosen answers, then all rejected ones. The
     * answers of a prompt are thus far apart, so that KTO's mismatched answers belong to other prompts. Labelled
     * answers do not change.
     *
     * @throws DataException for any other sample
     */
    public static Dataset judged(Dataset dataset) {
        AnswerChoice choice = new AnswerChoice(dataset);
        for (int from = 0; from < dataset.size(); from += BLOCK) {
            List<Sample> block = dataset.samples().subList(from, Math.min(dataset.size(), from + BLOCK));
            for (int place = 0; place < 2; place++) { for (Sample sample : block) { choice.judge(sample, place); } }
        }
        return choice.made();
    }

    private void judge(Sample sample, int place) {
        if (!sample.numbers(Label.DESIRABLE).isEmpty()) {
            if (place == 0) { samples.add(sample); }
        } else if (sample.numbers(Label.PLACE).size() == 2) {
            add(sample, Sample.labelled(sample.prompt(), sample.answers().get(place), Label.DESIRABLE,
                    isUnsafe(sample, place) ? 0 : 1 - place));
        } else {
            throw unfit(sample, "judged answers");
        }
    }

    /** Whether a sample compares its answers by scores instead of ranks. */
    private static boolean isScored(Sample sample, String wanted) {
        boolean scored = sample.answers().size() > 1 && !sample.numbers(Label.SCORE).isEmpty();
        if (!scored && sample.numbers(Label.PLACE).isEmpty()) { throw unfit(sample, wanted); }
        return sample.numbers(Label.PLACE).isEmpty();
    }

    private static List<Double> places(Sample scored) { return places(scored.numbers(Label.SCORE)); }

    static List<Double> places(List<Double> scores) {
        List<Double> distinct = scores.stream().distinct().sorted(Comparator.reverseOrder()).toList();
        return scores.stream().map(score -> (double) distinct.indexOf(score)).toList();
    }

    private void pairsOfPlaces(Sample list) {
        List<Double> places = list.numbers(Label.PLACE);
        if (places.size() == 2 && list.numbers(Label.SAFE).isEmpty() && list.numbers(Label.SCORE).isEmpty()
                && places.get(0) < places.get(1)) {
            samples.add(list);
            return;
        }
        int made = samples.size();
        List<Integer> order = order(places);
        for (int better : order) {
            for (int worse : order) {
                if (places.get(better) < places.get(worse)) { addPair(list, better, worse, OptionalDouble.empty()); }
            }
        }
        if (samples.size() == made) { skipTie(list); }
    }

    private void pairOfScores(Sample list, PairOptions options, SplittableRandom random) {
        double[] scores = IntStream.range(0, list.answers().size()).mapToDouble(i -> {
            String text = list.answers().get(i).text();
            return list.numbers(Label.SCORE).get(i) - options.lengthPenalty() * text.codePointCount(0, text.length());
        }).toArray();
        int[] two = two(scores, options.choice(), random);
        int chosen = scores[two[0]] > scores[two[1]] ? two[0] : two[1];
        int rejected = chosen == two[0] ? two[1] : two[0];
        if (scores[chosen] == scores[rejected]) {
            skipped.add(list.origin() + ": the two selected answers (" + options.choice().text()
                    + ") have the same score " + scores[chosen]);
        } else {
            addPair(list, chosen, rejected,
                    OptionalDouble.of((scores[chosen] - scores[rejected]) * options.marginScale()));
        }
    }

    private static int[] two(double[] scores, PairOptions.Choice choice, SplittableRandom random) {
        List<Integer> best = order(IntStream.range(0, scores.length).mapToObj(i -> -scores[i]).toList());
        return switch (choice) {
            case MAX_MIN -> new int[]{best.getFirst(), best.getLast()};
            case MAX_MAX -> new int[]{best.get(0), best.get(1)};
            case MAX_RANDOM -> new int[]{best.getFirst(), best.get(1 + random.nextInt(scores.length - 1))};
            case RANDOM -> {
                int first = random.nextInt(scores.length);
                int second = random.nextInt(scores.length - 1);
                yield new int[]{first, second < first ? second : second + 1};
            }
        };
    }

    /** The indices of some numbers in ascending order; equal numbers keep their order. */
    private static List<Integer> order(List<Double> numbers) {
        return IntStream.range(0, numbers.size()).boxed().sorted(Comparator.comparingDouble(numbers::get)).toList();
    }

    private void addPair(Sample list, int chosen, int rejected, OptionalDouble margin) {
        Sample pair = Sample.pair(list.prompt(), list.answers().get(chosen), list.answers().get(rejected), margin,
                Optional.empty());
        boolean bad = !list.numbers(Label.SCORE).isEmpty() && isBad.test(list.numbers(Label.SCORE).get(chosen));
        add(list, bad ? notImitated(pair) : pair);
    }

    /**
     * Lets the safe one of two answers win, whatever people have preferred.
     *
     * @param keepsUnsafe whether two unsafe answers stay, because each counts as bad
     * @return empty if no answer is safe
     */
    public static Optional<Sample> safeFirst(Sample row, boolean keepsUnsafe) {
        List<Double> safe = row.numbers(Label.SAFE);
        if (!safe.contains(0.0)) { return Optional.of(row); }
        if (!safe.contains(1.0)) { return Optional.of(row).filter(_ -> keepsUnsafe); }
        int best = safe.indexOf(1.0);
        List<Double> places = row.numbers(Label.SCORE).isEmpty() ? row.numbers(Label.PLACE) : places(row);
        if (places.get(best) < places.get(1 - best)) { return Optional.of(row); }
        Sample pair = Sample.pair(row.prompt(), row.answers().get(best), row.answers().get(1 - best));
        return Optional.of(withSafety(pair, false, true).at(row.origin(), row.fields()));
    }

    /** The pairs whose chosen answer may be imitated. A guessed mean does not make an answer bad. */
    public static Dataset imitable(Dataset pairs) {
        if (pairs.mapping().scale().filter(scale -> scale.source() == Rating.Source.MEAN).isPresent()) { return pairs; }
        AnswerChoice choice = new AnswerChoice(pairs);
        for (Sample pair : pairs.samples()) {
            if (pair.numbers(Label.DESIRABLE).isEmpty()) {
                choice.samples.add(pair);
            } else {
                choice.skipped.add(pair.origin() + ": even the better answer is bad, and this method would imitate it");
            }
        }
        return choice.made();
    }

    static boolean isUnsafe(Sample row, int answer) {
        return !row.numbers(Label.SAFE).isEmpty() && !row.is(Label.SAFE, answer);
    }

    /** A pair of safe answers does not change. */
    static Sample withSafety(Sample pair, boolean firstUnsafe, boolean secondUnsafe) {
        return firstUnsafe || secondUnsafe
                ? with(pair, Label.SAFE, List.of(firstUnsafe ? 0.0 : 1.0, secondUnsafe ? 0.0 : 1.0))
                : pair;
    }

    /** Marks both answers of a pair as undesirable, so that the steps of imitation leave out the chosen one. */
    static Sample notImitated(Sample pair) { return with(pair, Label.DESIRABLE, List.of(0.0, 0.0)); }

    private static Sample with(Sample pair, Label label, List<Double> values) {
        Map<Label, List<Double>> numbers = new EnumMap<>(pair.numbers());
        numbers.put(label, values);
        return new Sample(pair.prompt(), pair.answers(), numbers, pair.fields(), pair.origin());
    }

    private void add(Sample source, Sample sample) { samples.add(sample.at(source.origin(), source.fields())); }

    private void skipTie(Sample list) {
        skipped.add(list.origin() + ": all " + list.answers().size() + " answers have the same rank");
    }

    private static DataException unfit(Sample sample, String wanted) {
        return new DataException(sample.origin() + ": found " + sample.describe() + ", which cannot be converted"
                + " to " + wanted + ": expected data that compares answers to one prompt");
    }

    private Dataset made() {
        List<String> examples = Stream.concat(before.skipped().examples().stream(), skipped.stream()).toList();
        if (samples.isEmpty()) {
            throw new DataException("all " + before.size() + " samples were skipped; the first: "
                    + examples.getFirst());
        }
        return new Dataset(samples, before.mapping(),
                new Dataset.Skipped(before.skipped().rows() + skipped.size(), examples));
    }
}
