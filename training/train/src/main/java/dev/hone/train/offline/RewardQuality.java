package dev.hone.train.offline;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.model.ModelException;
import dev.hone.model.head.RewardScorer;
import dev.hone.text.encode.Example;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.loop.NonFiniteException;

/**
 * Measures a reward model on pairs with a known better completion, and compares it with simple baselines. Shares are
 * from 0 to 1; margins have the unit of the scores.
 *
 * @param pairs number of pairs
 * @param accuracy share of pairs in which the chosen completion has the higher score; a tie is wrong, as in TRL
 * @param interval 95 % confidence interval of the accuracy (Wilson, 1927)
 * @param margin mean of chosen minus rejected score
 * @param tieRate share of pairs with equal scores
 * @param lengthCorrelation Pearson correlation of score and length in tokens; empty if either is constant
 * @param calibrationError expected calibration error (arXiv 1706.04599) of σ(|margin|) in 10 equal bins from ½ to 1; a
 *         tie counts as half right
 * @param longerWins accuracy of choosing the longer completion; equal lengths count as half
 * @param firstWins accuracy of choosing the first completion in the data; empty if the columns name the better one
 */
public record RewardQuality(int pairs, double accuracy, Interval interval, double margin, double tieRate,
        OptionalDouble lengthCorrelation, double calibrationError, double longerWins, OptionalDouble firstWins) {
    private static final int BINS = 10;
    /** The 97.5 % quantile of the normal distribution. */
    private static final double Z = 1.959963984540054;

    public record Interval(double low, double high) {
        /** The 95 % Wilson interval of a share. */
        public static Interval wilson(double share, int count) { return wilson(share, count, Z); }

        /** The Wilson interval for another quantile, such as Student's, and an effective sample size. */
        public static Interval wilson(double share, double count, double quantile) {
            double square = quantile * quantile;
            double shrink = 1 + square / count;
            double centre = (share + square / (2 * count)) / shrink;
            double half = quantile / shrink * Math.sqrt(share * (1 - share) / count + square / (4 * count * count));
            return new Interval(Math.max(0, centre - half), Math.min(1, centre + half));
        }
    }

    /**
     * The scores and lengths of one pair.
     *
     * @param chosenLength tokens of the better completion
     * @param rejectedLength tokens of the worse completion
     * @param chosenFirst whether the better completion is the first one in the data; empty if the columns name the
     *         better one
     * @param chosenLonger 1 if the better completion is the longer one, 0 if the other is, and ½ otherwise
     */
    public record Pair(double chosen, double rejected, int chosenLength, int rejectedLength,
            Optional<Boolean> chosenFirst, double chosenLonger) {
        /** Without the texts, the tokens decide which completion is longer. */
        public Pair(double chosen, double rejected, int chosenLength, int rejectedLength,
                Optional<Boolean> chosenFirst) {
            this(chosen, rejected, chosenLength, rejectedLength, chosenFirst, half(chosenLength, rejectedLength));
        }

        public Pair {
            if (!Double.isFinite(chosen) || !Double.isFinite(rejected)) {
                throw new NonFiniteException("scores " + chosen + " and " + rejected
                        + " of a pair, expected finite numbers: the reward model's weights are damaged, or the range"
                        + " of its dtype is too small. Score with dtype: fp32, or use an earlier checkpoint");
            }
        }

        private double gap() { return chosen - rejected; }

        private double right() { return half(chosen, rejected); }
    }

    /** 1 if the first number is greater, ½ if both are equal, 0 if it is less. */
    private static double half(double one, double other) { return (1 + Math.signum(one - other)) / 2; }

    /**
     * 1 if the first completion of a pair is longer, 0 if the second is, and ½ otherwise. A longer one has more tokens and
     * more characters, because capitals take more tokens for the same words.
     */
    @Internal
    public static double firstLonger(Example pair, Tokenizer tokenizer) {
        int[] characters = IntStream.range(0, 2).map(answer -> {
            int[] ids = pair.sequence(answer).ids();
            return tokenizer
                    .decodeWithoutSpecialTokens(
                            Arrays.copyOfRange(ids, ids.length - pair.answerLength(answer), ids.length))
                    .strip().length();
        }).toArray();
        double tokens = half(pair.answerLength(0), pair.answerLength(1));
        return tokens == half(characters[0], characters[1]) ? tokens : 0.5;
    }

    /** @throws IllegalArgumentException if there are no pairs */
    public static RewardQuality of(List<Pair> pairs) {
        if (pairs.isEmpty()) { throw new IllegalArgumentException("no pairs: expected at least one"); }
        double accuracy = mean(pairs, pair -> pair.chosen() > pair.rejected() ? 1 : 0);
        boolean ordered = pairs.stream().allMatch(pair -> pair.chosenFirst().isPresent());
        return new RewardQuality(pairs.size(), accuracy, Interval.wilson(accuracy, pairs.size()),
                mean(pairs, Pair::gap), mean(pairs, pair -> pair.gap() == 0 ? 1 : 0), lengthCorrelation(pairs),
                calibrationError(pairs), mean(pairs, Pair::chosenLonger),
                ordered
                        ? OptionalDouble.of(mean(pairs, pair -> pair.chosenFirst().orElseThrow() ? 1 : 0))
                        : OptionalDouble.empty());
    }

    /** Scores pairs whose first completion is the better one, and measures the accuracy. */
    public static RewardQuality of(RewardScorer scorer, List<Example> pairs) {
        return of(scorer, pairs, pair -> half(pair.answerLength(0), pair.answerLength(1)));
    }

    static RewardQuality of(RewardScorer scorer, List<Example> pairs, ToDoubleFunction<Example> firstLonger) {
        double[] scores = scorer
                .score(pairs.stream().flatMap(pair -> Stream.of(pair.sequence(0), pair.sequence(1))).toList()).stream()
                .mapToDouble(scorer.meaning()::number).toArray();
        return of(IntStream.range(0, pairs.size()).mapToObj(i -> new Pair(scores[2 * i], scores[2 * i + 1],
                pairs.get(i).answerLength(0), pairs.get(i).answerLength(1), Optional.empty(),
                firstLonger.applyAsDouble(pairs.get(i)))).toList());
    }

    private static double mean(List<Pair> pairs, ToDoubleFunction<Pair> value) {
        return pairs.stream().mapToDouble(value).average().orElseThrow();
    }

    private static OptionalDouble lengthCorrelation(List<Pair> pairs) {
        return correlation(
                pairs.stream().flatMapToDouble(pair -> DoubleStream.of(pair.chosen, pair.rejected)).toArray(),
                pairs.stream().flatMapToDouble(pair -> DoubleStream.of(pair.chosenLength, pair.rejectedLength))
                        .toArray());
    }

    /** Pearson correlation; empty if either input is constant. */
    public static OptionalDouble correlation(double[] one, double[] other) {
        double oneMean = Arrays.stream(one).average().orElse(0);
        double otherMean = Arrays.stream(other).average().orElse(0);
        double together = 0;
        double oneSquares = 0;
        double otherSquares = 0;
        for (int i = 0; i < one.length; i++) {
            together += (one[i] - oneMean) * (other[i] - otherMean);
            oneSquares += (one[i] - oneMean) * (one[i] - oneMean);
            otherSquares += (other[i] - otherMean) * (other[i] - otherMean);
        }
        double scale = Math.sqrt(oneSquares * otherSquares);
        return scale > 0 ? OptionalDouble.of(together / scale) : OptionalDouble.empty();
    }

    private static double calibrationError(List<Pair> pairs) {
        double[] confident = new double[BINS];
        double[] right = new double[BINS];
        for (Pair pair : pairs) {
            double confidence = 1 / (1 + Math.exp(-Math.abs(pair.gap())));
            int bin = Math.min(BINS - 1, (int) ((confidence - 0.5) * 2 * BINS));
            confident[bin] += confidence;
            right[bin] += pair.right();
        }
        double error = 0;
        for (int bin = 0; bin < BINS; bin++) { error += Math.abs(right[bin] - confident[bin]); }
        return error / pairs.size();
    }

    /** The metrics by name; undefined ones are omitted. */
    public Map<String, Double> numbers() {
        Map<String, Double> numbers = new LinkedHashMap<>();
        numbers.put("accuracy", accuracy);
        numbers.put("accuracy_low", interval.low());
        numbers.put("accuracy_high", interval.high());
        numbers.put("margin", margin);
        numbers.put("tie_rate", tieRate);
        lengthCorrelation.ifPresent(value -> numbers.put("length_correlation", value));
        numbers.put("calibration_error", calibrationError);
        numbers.put("longer_wins", longerWins);
        firstWins.ifPresent(value -> numbers.put("first_wins", value));
        return numbers;
    }

    /** Warnings for the user; empty if there are no problems. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        double best = Math.max(Math.max(longerWins, 1 - longerWins),
                firstWins.isPresent() ? Math.max(firstWins.getAsDouble(), 1 - firstWins.getAsDouble()) : 0.5);
        if (interval.low() <= 0.5) {
            warnings.add("the accuracy could be chance: " + share() + " of " + pairs
                    + " pairs; train longer or on more data, or compare more pairs");
        } else if (accuracy <= best) {
            warnings.add("the accuracy, " + share()
                    + ", is not above that of a baseline that ignores the content, " + percent(best) + " ("
                    + (best == longerWins
                            ? "the longer answer"
                            : best == 1 - longerWins ? "the shorter answer" : "the position in the data")
                    + "): balance the data, or train longer");
        }
        return warnings;
    }

    /**
     * Requires a minimum accuracy before a reward model is used. The accuracy must reach it, not the lower end of its
     * interval.
     *
     * @param least minimum accuracy, 0 to 1
     * @param model folder of the reward model, for the message
     * @param setting name of the setting with the minimum, for the message
     * @throws ModelException if the accuracy is lower
     */
    public void requireAccuracy(double least, Path model, String setting) {
        if (accuracy < least) {
            throw new ModelException("the reward model in " + model + " chooses the better answer in " + share()
                    + " of " + pairs + " pairs, expected at least " + percent(least) + " (" + setting
                    + "): a policy would learn its mistakes. Train it longer or on more data, or set " + setting
                    + " lower to use it anyway");
        }
    }

    /**
     * Requires a higher accuracy than that of choosing the longer completion.
     *
     * @param setting name of the setting that enables this check
     * @throws ModelException if the accuracy is not higher
     */
    @Internal
    public void requireLead(Path model, String setting) {
        if (accuracy <= longerWins) {
            throw new ModelException("the reward model in " + model + " chooses the better answer in " + share()
                    + " of "
                    + pairs + " pairs, expected more than the " + percent(longerWins) + " of always choosing the longer"
                    + " answer: a policy would learn to write more. Add pairs whose answers are equally long, or set "
                    + setting + " false to use it anyway");
        }
    }

    private String share() {
        return percent(accuracy) + " (95 % interval " + percent(interval.low()) + " to " + percent(interval.high())
                + ")";
    }

    private static String percent(double share) { return String.format(Locale.ROOT, "%.1f %%", 100 * share); }

    /** Formats the metrics and the baselines in a few lines. */
    public String render() {
        return String.format(Locale.ROOT, "accuracy %s on %,d pairs; always the longer answer %s, always the first %s%n"
                + "margin %.4f, ties %s, correlation of score and length %s, calibration error %.4f", share(), pairs,
                percent(longerWins), firstWins.isPresent() ? percent(firstWins.getAsDouble()) : "not known",
                margin, percent(tieRate), lengthCorrelation.isPresent()
                        ? String.format(Locale.ROOT, "%.3f", lengthCorrelation.getAsDouble())
                        : "none",
                calibrationError);
    }
}
