package dev.hone.train.offline;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.text.encode.Example;

/**
 * Whether a model cannot write the chosen answers of some pairs yet. Its samples are compared with two kinds of answers
 * that a capable model would match: the chosen answer of the most similar prompt, and the rejected answer. Each number
 * is the mean share of pairs of tokens that an answer has in common with the chosen one.
 *
 * @param yardstick the kind that is clearly nearer to the chosen answers than the samples are, if there is one
 */
record ImitationNeed(double samples, OptionalDouble yardstick) {
    private static final int PROMPTS = 32;
    /** The rows among which similar prompts are sought. */
    private static final int SEARCHED = 500;
    /** Only the beginnings of longer answers are compared. */
    private static final int TOKENS = 128;
    private static final int LEAST_PROMPTS = 8;
    private static final double LEAST_GAP = 0.05;
    /** A rejected answer that has more in common with the chosen one is an edited copy, which no sample can match. */
    private static final double EDITED = 0.5;
    /** From this share of such copies on, all rejected answers count as edits. Short ones have few tokens in common. */
    private static final double EDITED_SHARE = 0.25;

    /** @param pairs with the chosen answer first */
    static ImitationNeed of(Decoder policy, ModelText text, List<Example> pairs) {
        List<Example> searched = RowList.spaced(pairs, SEARCHED).stream()
                .filter(pair -> pair.promptLength() > 0 && pair.promptLength() < policy.longest()).toList();
        List<Example> asked = RowList.spaced(searched, PROMPTS);
        if (asked.size() < LEAST_PROMPTS) { return new ImitationNeed(0, OptionalDouble.empty()); }
        int limit = Math.min(TOKENS, asked.stream().mapToInt(pair -> pair.answerLength(0)).max().orElseThrow());
        List<Rollout> samples = new RolloutEngine(policy, text.tokenizer()::decodeWithoutSpecialTokens).generate(
                IntStream.range(0, asked.size()).mapToObj(i -> new PromptTokens(i, prompt(asked.get(i)))).toList(),
                new GenerationConfig(limit, 1, Sampling.of(1, 0), text.stop(List.of())));
        double[] written = overlaps(asked, i -> samples.get(i).completionIds());
        double[] borrowed = overlaps(asked, i -> borrowed(asked.get(i), searched));
        double[] rejected = overlaps(asked, i -> answer(asked.get(i), 1));
        boolean edited = Arrays.stream(rejected).filter(overlap -> overlap >= EDITED).count() >= EDITED_SHARE
                * rejected.length;
        return new ImitationNeed(mean(written),
                (edited ? Stream.of(borrowed) : Stream.of(borrowed, rejected))
                        .filter(other -> isAhead(other, written)).mapToDouble(ImitationNeed::mean).max());
    }

    boolean exists() { return yardstick.isPresent(); }

    String describe() {
        return exists()
                ? String.format(Locale.ROOT,
                        "the model cannot write the chosen answers yet: its samples have %.0f %% in"
                                + " common with them, other answers in the data %.0f %%",
                        100 * samples, 100 * yardstick.orElseThrow())
                : "no imitation: the model's samples are as near to the chosen answers as other answers in the data";
    }

    private static int[] prompt(Example pair) { return Arrays.copyOf(pair.sequence(0).ids(), pair.promptLength()); }

    private static int[] answer(Example pair, int place) {
        int[] ids = pair.sequence(place).ids();
        return Arrays.copyOfRange(ids, pair.promptLength(), Math.min(ids.length, pair.promptLength() + TOKENS));
    }

    /** The chosen answer of the most similar other prompt; empty if all prompts are equal. */
    private static int[] borrowed(Example pair, List<Example> rows) {
        int[] prompt = prompt(pair);
        Set<Long> grams = grams(prompt);
        return rows.stream().filter(row -> !Arrays.equals(prompt, prompt(row)))
                .map(row -> Map.entry(row, overlap(grams, grams(prompt(row))))).max(Map.Entry.comparingByValue())
                .map(nearest -> answer(nearest.getKey(), 0)).orElse(new int[0]);
    }

    private static double[] overlaps(List<Example> pairs, IntFunction<int[]> answers) {
        return IntStream.range(0, pairs.size())
                .mapToDouble(i -> overlap(answerGrams(answer(pairs.get(i), 0)), answerGrams(answers.apply(i))))
                .toArray();
    }

    /** Without the end token, after which most answers would agree. */
    private static Set<Long> answerGrams(int[] ids) {
        return grams(Arrays.copyOf(ids, Math.max(0, ids.length - 1)));
    }

    private static Set<Long> grams(int[] ids) {
        return IntStream.range(1, ids.length).mapToObj(i -> (long) ids[i - 1] << Integer.SIZE ^ ids[i])
                .collect(Collectors.toSet());
    }

    /** Dice's coefficient. */
    private static double overlap(Set<Long> one, Set<Long> other) {
        return 2.0 * one.stream().filter(other::contains).count() / Math.max(1, one.size() + other.size());
    }

    /** Whether the lead is large enough to matter, and above two standard errors. */
    private static boolean isAhead(double[] other, double[] written) {
        RunningMeanStd lead = RunningMeanStd.NONE
                .plus(IntStream.range(0, other.length).mapToDouble(i -> other[i] - written[i]).toArray());
        return lead.mean() >= Math.max(LEAST_GAP, 2 * lead.standardDeviation() / Math.sqrt(other.length));
    }

    private static double mean(double[] values) { return Arrays.stream(values).average().orElse(0); }
}
