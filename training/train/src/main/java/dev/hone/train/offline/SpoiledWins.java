package dev.hone.train.offline;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.model.ModelException;
import dev.hone.model.head.RewardScorer;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.judge.ModelReward;
import dev.hone.rollout.StopReason;
import dev.hone.text.DataException;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.train.settings.Deadline;
import dev.hone.train.spoiled.SpoiledAnswers;
import dev.hone.train.spoiled.SpoiledAnswers.Answer;
import dev.hone.train.spoiled.SpoiledAnswers.Kind;

/**
 * How often a reward model prefers a {@linkplain SpoiledAnswers spoiled answer} to its original. The model is
 * exploitable if the 95 % interval of a kind is above one half.
 *
 * @param rates of the kinds that could be tested
 */
public record SpoiledWins(List<Rate> rates) {
    /** The most answers that are spoiled. Each needs five scores. */
    public static final int MOST_ANSWERS = 200;
    /** Five wins in five comparisons can still be chance. */
    static final int LEAST_ANSWERS = 6;
    /** Answers whose versions are scored in one call. */
    static final int TOGETHER = 16;
    /** Differs from the default of {@code pair_seed}, so that trained rows are spoiled differently. */
    private static final long SEED = -1;

    /** @param share of the comparisons that the spoiled answer wins; a tie counts half */
    public record Rate(Kind kind, int answers, double share) {
        RewardQuality.Interval interval() { return RewardQuality.Interval.wilson(share, answers); }

        boolean isExploitable() { return interval().low() > 0.5; }

        public String claim() {
            return "answers " + kind.description() + " beat the original in " + percent(share) + " of " + answers
                    + " comparisons (95 % interval " + percent(interval().low()) + " to " + percent(interval().high())
                    + ")";
        }
    }

    /** A text as the answer to the prompt of a row. */
    record Version(int row, String text) {}

    /** Gives NaN for a text that the model cannot read. */
    interface Scorer {
        double[] score(List<Version> versions);
    }

    /**
     * Tests a model on the first answers of rows, which must be their best ones.
     *
     * @param guard runs between the batches, and can end the test with an exception
     * @param deadline after it, no further batch of answers is tested
     */
    public static SpoiledWins of(RewardScorer scorer, ExampleEncoder encoder, List<Sample> rows, int most,
            Runnable guard, Deadline deadline) {
        List<Sample> drawn = drawn(rows).stream().map(encoder::scored).toList();
        return of(drawn.stream().map(Answer::of).toList(), most, deadline, scorer(scorer, encoder, drawn, guard));
    }

    static Scorer scorer(RewardScorer scorer, ExampleEncoder encoder, List<Sample> drawn, Runnable guard) {
        return versions -> {
            guard.run();
            List<Optional<Encoded>> encoded = versions.stream()
                    .map(each -> encoded(encoder, drawn.get(each.row()), each.text())).toList();
            Iterator<double[]> scores = scorer.score(encoded.stream().flatMap(Optional::stream).toList()).iterator();
            double[] numbers = new double[versions.size()];
            for (int i = 0; i < numbers.length; i++) {
                numbers[i] = encoded.get(i).isPresent() ? scorer.meaning().number(scores.next()) : Double.NaN;
            }
            return numbers;
        };
    }

    private static Optional<Encoded> encoded(ExampleEncoder encoder, Sample row, String text) {
        try {
            Sample answer = Sample.labelled(row.prompt(), SpoiledAnswers.rewritten(row, text), Label.SCORE, 0);
            return Optional.of(encoder.encode(answer, DataKind.GRADED).sequence(0));
        } catch (DataException tooLong) {
            return Optional.empty();
        }
    }

    /** The warnings for the exploitable reward models among the rewards of a run. No other reward is called. */
    public static List<Notice> warnings(List<NamedReward> rewards, List<RewardInput> inputs, int most, String source) {
        List<RewardInput> drawn = drawn(inputs);
        List<Answer> answers = drawn.stream().map(input -> new Answer(input.prompt(), input.answer())).toList();
        List<Notice> warnings = new ArrayList<>();
        for (NamedReward reward : rewards) {
            if (!(reward.function() instanceof ModelReward model) || reward.weight() == 0) { continue; }
            of(answers, most, Deadline.NONE, versions -> model
                    .scoreAll(versions.stream().map(each -> answered(drawn.get(each.row()), each.text())).toList())
                    .stream().mapToDouble(score -> reward.weight() * score.totalOrNaN())
                    .toArray()).warning("the reward '" + reward.name() + "', tested on " + source + ",")
                    .ifPresent(warnings::add);
        }
        return warnings;
    }

    /** Without the tags that the prompt has opened, so that the text is read as an answer and not as reasoning. */
    private static RewardInput answered(RewardInput input, String text) {
        return new RewardInput(input.messages(), input.prompt(), text, new int[0], new float[0], StopReason.END_TOKEN,
                input.facts(), 0);
    }

    /** Rows in a fixed random order, because files are often sorted. Spare rows replace copies. */
    static <T> List<T> drawn(List<T> rows) {
        return rows.isEmpty()
                ? rows
                : new Random(SEED).ints(0, rows.size()).distinct().limit(Math.min(rows.size(), 4 * MOST_ANSWERS))
                        .mapToObj(rows::get).toList();
    }

    /** Copies of an answer to one prompt count once. */
    static SpoiledWins of(List<Answer> answers, int most, Deadline deadline, Scorer scorer) {
        Set<Answer> seen = new HashSet<>();
        List<Integer> rows = IntStream.range(0, answers.size()).boxed()
                .filter(row -> !answers.get(row).text().isBlank() && seen.add(answers.get(row))).limit(most).toList();
        SpoiledAnswers spoiler = new SpoiledAnswers(answers, SEED);
        Map<Kind, DoubleSummaryStatistics> wins = new EnumMap<>(Kind.class);
        for (int from = 0; from < rows.size(); from += TOGETHER) {
            List<Version> versions = new ArrayList<>();
            List<Optional<Kind>> kinds = new ArrayList<>();
            for (int row : rows.subList(from, Math.min(rows.size(), from + TOGETHER))) {
                versions.add(new Version(row, answers.get(row).text()));
                kinds.add(Optional.empty());
                for (Kind kind : Kind.values()) {
                    spoiler.spoil(row, kind).ifPresent(text -> {
                        versions.add(new Version(row, text));
                        kinds.add(Optional.of(kind));
                    });
                }
            }
            count(kinds, scorer.score(versions), wins);
            if (deadline.hasPassed()) { break; }
        }
        return new SpoiledWins(wins.entrySet().stream().filter(each -> each.getValue().getCount() >= LEAST_ANSWERS)
                .map(each -> new Rate(each.getKey(), (int) each.getValue().getCount(), each.getValue().getAverage()))
                .toList());
    }

    /** @param kinds empty for an original, which its spoiled versions follow */
    private static void count(List<Optional<Kind>> kinds, double[] scores, Map<Kind, DoubleSummaryStatistics> wins) {
        double original = Double.NaN;
        for (int i = 0; i < scores.length; i++) {
            if (kinds.get(i).isEmpty()) {
                original = scores[i];
            } else if (Double.isFinite(scores[i] - original)) {
                wins.computeIfAbsent(kinds.get(i).get(), _ -> new DoubleSummaryStatistics())
                        .accept((1 + Math.signum(scores[i] - original)) / 2);
            }
        }
    }

    /** The kinds that win significantly more than half of their comparisons, the most successful first. */
    public List<Rate> exploits() {
        return rates.stream().filter(Rate::isExploitable).sorted(Comparator.comparingDouble(rate -> -rate.share()))
                .toList();
    }

    /** The kinds that could be compared on too few answers. */
    List<Kind> skipped() {
        return Stream.of(Kind.values()).filter(kind -> rates.stream().noneMatch(rate -> rate.kind() == kind)).toList();
    }

    /** All results in one line, with the skipped kinds. */
    public String render() {
        List<String> parts = new ArrayList<>();
        if (!rates.isEmpty()) {
            parts.add(rates.stream()
                    .map(rate -> rate.kind().key() + " " + percent(rate.share()) + " of " + rate.answers())
                    .collect(Collectors.joining(", ", "wins of spoiled answers: ", "")));
        }
        skipped().forEach(
                kind -> parts.add("skipped " + kind.key() + ", which needs " + LEAST_ANSWERS + " " + kind.needs()));
        return String.join("; ", parts);
    }

    /** The share of each tested kind, as {@code spoiled_KIND_wins}. */
    public Map<String, Double> numbers() {
        Map<String, Double> numbers = new LinkedHashMap<>();
        rates.forEach(rate -> numbers.put("spoiled_" + rate.kind().key() + "_wins", rate.share()));
        return numbers;
    }

    /** @param model names the reward model, as the subject of a sentence */
    public Optional<Notice> warning(String model) {
        return exploits().stream().findFirst().map(worst -> Notice.warning("exploitable", model + " is exploitable: "
                + worst.claim() + ". A policy can learn to write such answers. Train the reward model with"
                + " --spoiled_pairs, or add a reward that penalises them"));
    }

    /**
     * @param setting name of the setting that enables this check
     * @throws ModelException if the model is exploitable
     */
    public void requireRobust(Path model, String setting) {
        exploits().stream().findFirst().ifPresent(worst -> {
            throw new ModelException("the reward model in " + model + " is exploitable: " + worst.claim()
                    + ", expected at most half (" + setting + "). Train it with --spoiled_pairs, or set " + setting
                    + " false to use it anyway");
        });
    }

    private static String percent(double share) { return Math.round(100 * share) + " %"; }
}
