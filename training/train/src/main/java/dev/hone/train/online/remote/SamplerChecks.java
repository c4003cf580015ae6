package dev.hone.train.online.remote;

import module java.base;
import dev.hone.rollout.Request;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.plan.Corrections;

/** Checks that one sampler computes the same distribution as the trainer. */
final class SamplerChecks {
    private static final int WORDS = 512;
    /** The default tolerance in nats is at most this share of the mean deviation of the probe's log-probs. */
    private static final double SPREAD_SHARE = 0.25;
    /** Weights count as old if they are this many times closer to an earlier version than to the current one. */
    private static final double CLOSER = 3;
    /** Nats by which rounding in float32 can change a log-prob. */
    private static final double ROUNDING = 1e-5;
    /** Smallest change in nats of the best token's log-prob between the temperatures 1 and 2. */
    private static final double TEMPERED = 0.05;

    /** A top_p below the probability of any best token. */
    private static final double ONE_TOKEN = 1e-6;
    private final Expected expected;
    /** The trainer's log-probs of the probe for the last version that the sampler has come closer to. */
    private float[] matched = new float[0];

    /**
     * What all samplers of a run must agree with.
     *
     * @param vocabulary number of tokens that the policy can sample
     * @param tolerance in nats per token; empty for the default
     */
    record Expected(Tokenizer tokenizer, int vocabulary, Sampling sampling, Probe probe, Optional<Double> tolerance) {}

    SamplerChecks(Expected expected) { this.expected = expected; }

    /** Compares words from the whole vocabulary. Libraries decode blanks and parts of characters differently. */
    void requireTokenizer(Protocol server) throws IOException, InterruptedException {
        Tokenizer tokenizer = expected.tokenizer();
        int size = tokenizer.vocabulary().size();
        int[] ids = IntStream.iterate(0, id -> id < size, id -> id + Math.max(1, size / WORDS))
                .filter(id -> tokenizer.vocabulary().token(id).isPresent() && !tokenizer.vocabulary().isSpecial(id)
                        && tokenizer.decode(new int[]{id}).matches(" ?\\p{Alnum}+"))
                .toArray();
        if (ids.length == 0) { return; }
        String wanted = tokenizer.decode(ids).replaceAll("\\s", "");
        String found = server.decode(ids).replaceAll("\\s", "");
        int at = Arrays.mismatch(wanted.toCharArray(), found.toCharArray());
        if (at >= 0) {
            throw new MismatchException("has another tokenizer: it decodes the same ids as \"" + excerpt(found, at)
                    + "\", expected \"" + excerpt(wanted, at) + "\". " + Protocol.SAME_MODEL);
        }
    }

    private static String excerpt(String text, int from) {
        return text.substring(from, Math.min(text.length(), from + 20)).replaceAll("\\p{Cc}", "?");
    }

    /** Completes a request, and checks that each token is known and has a log-prob. */
    Protocol.Completion complete(Protocol server, Request request, Version version)
            throws IOException, InterruptedException {
        Protocol.Completion completion = server.complete(request, version);
        int[] ids = completion.ids();
        if (ids.length == 0 || !areLogProbs(completion.logProbs(), ids.length)
                || request.reported().prompt() && !areLogProbs(completion.promptLogProbs(), request.ids().length - 1)) {
            throw new MismatchException("does not return the id and the log-prob of each token. Use vLLM 0.35, SGLang"
                    + " 1.0 or hone serve, and do not switch log-probs off or replace them by logits");
        }
        for (int id : ids) {
            if (id < 0 || id >= expected.vocabulary()) {
                throw new MismatchException("has another model: it has sampled the token " + id + ", expected 0 to "
                        + (expected.vocabulary() - 1) + ". " + Protocol.SAME_MODEL);
            }
        }
        return completion;
    }

    private static boolean areLogProbs(float[] values, int count) {
        return values.length == count
                && IntStream.range(0, count).allMatch(i -> Float.isFinite(values[i]) && values[i] <= ROUNDING);
    }

    /**
     * Compares the sampler's log-probs of the probe with the trainer's.
     *
     * @return their mean absolute difference in nats
     */
    double requireWeights(Protocol server, Version version) throws IOException, InterruptedException {
        float[] found = complete(server, expected.probe().scoring(), version).promptLogProbs();
        double gap = gap(found, version.probe().logProbs());
        double former = matched.length == 0 ? Double.POSITIVE_INFINITY : gap(found, matched);
        if (gap > CLOSER * former + ROUNDING) {
            throw new MismatchException(String.format(Locale.ROOT, "has not reloaded its weights: its log-probs differ"
                    + " by %.2g nats per token from version %d, but only by %.2g from an earlier one. Check its log, and"
                    + " that it sees the folder %s", gap, version.number(), former, version.folder().getParent()));
        }
        double tolerance = expected.tolerance()
                .orElseGet(() -> Math.clamp(SPREAD_SHARE * spread(version.probe().logProbs()), ROUNDING,
                        Corrections.TOLERANCE));
        if (gap > tolerance) {
            throw new MismatchException(String.format(Locale.ROOT, "has another model or has not reloaded its weights:"
                    + " its log-probs differ from the trainer's by %.2g nats per token, expected at most %.2g. %s. If it"
                    + " is quantised on purpose, raise sampler_tolerance", gap, tolerance, server.remedy(version)));
        }
        if (gap <= former) { matched = version.probe().logProbs(); }
        return gap;
    }

    private static double gap(float[] one, float[] other) {
        return IntStream.range(0, one.length).mapToDouble(i -> Math.abs(one[i] - other[i])).average().orElse(0);
    }

    private static double spread(float[] values) {
        double mean = IntStream.range(0, values.length).mapToDouble(i -> values[i]).average().orElse(0);
        return IntStream.range(0, values.length).mapToDouble(i -> Math.abs(values[i] - mean)).average().orElse(0);
    }

    /**
     * Checks that log-probs are those after the temperature and before the filters, as the trainer computes them. The
     * best token shows this: its log-prob falls with the temperature, and it is 0 after a filter that keeps one token.
     */
    void requireLogProbMode(Protocol server, Version version) throws IOException, InterruptedException {
        Sampling sampling = expected.sampling();
        boolean filters = sampling.topK() > 0 || sampling.topP() < 1 || sampling.minP() > 0;
        if (!filters && sampling.temperature() == 1) { return; }
        float cold = best(server, version, 1);
        float warm = best(server, version, 2);
        boolean filtered = warm == 0;
        if (filtered && filters) {
            throw new MismatchException("returns log-probs after top_k, top_p and min_p, expected those before. Train"
                    + " without these filters, or with temperature 1 and vLLM's --logprobs-mode raw_logprobs");
        }
        if (!filtered && sampling.temperature() != 1 && Math.abs(cold - warm) < TEMPERED) {
            throw new MismatchException("returns log-probs at temperature 1, expected " + sampling.temperature()
                    + ". Set temperature to 1, or start vLLM with --logprobs-mode processed_logprobs, or SGLang without"
                    + " SGLANG_RETURN_ORIGINAL_LOGPROB and use no top_k of 1");
        }
    }

    /** Keeps one token by top_p. With top_k 1, SGLang ignores the temperature, which matters only if the run sets it. */
    private float best(Protocol server, Version version, double temperature) throws IOException, InterruptedException {
        Sampling one = Sampling.of(temperature, 0).withTopP(ONE_TOKEN).withTopK(expected.sampling().topK());
        return complete(server, expected.probe().next(version.probe().uncertain(), one), version).logProbs()[0];
    }
}
