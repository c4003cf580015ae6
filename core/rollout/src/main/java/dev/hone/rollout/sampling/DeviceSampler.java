package dev.hone.rollout.sampling;

import module java.base;
import dev.hone.rollout.sampling.Sampler.Choice;
import dev.hone.rollout.sampling.Sampler.Question;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.text.tokenizer.TokenSet;

/**
 * Samples tokens on the device for all rows at once. Only tokens and their log-probs are copied to the host, and
 * the ids of the possible tokens if they are stored. The results are the same as in {@link Sampler}, except for rounding.
 */
public record DeviceSampler(Sampling sampling, boolean keepsSupport) {
    public DeviceSampler(Sampling sampling) { this(sampling, false); }

    /** Whether the device can sample with these settings. Constraints and penalties need the host. */
    public static boolean supports(Sampling sampling, AllowedTokens support) {
        return support.constraint() == LogitsProcessor.NONE && sampling.repetitionPenalty() == 1;
    }

    /**
     * Chooses a token for each row.
     *
     * @param scores [N, V]
     * @param questions one per row; only the banned tokens and the uniform number are used
     */
    public List<Choice> choose(Tensor scores, List<Question> questions) {
        return tryChoose(scores, questions).stream().map(each -> each.orElseThrow(Sampler::notFinite)).toList();
    }

    /** Like {@link #choose}, but returns empty values for rows with scores that are not finite. */
    public List<Optional<Choice>> tryChoose(Tensor scores, List<Question> questions) {
        try (Scope scope = Scope.open()) {
            Tensor allowed = withoutBanned(scores, questions);
            Optional<Tensor> kept = Optional.empty();
            if (!sampling.greedy() && (!sampling.unfiltered() || keepsSupport && allowed != scores)) {
                kept = Optional.of(filtered(scaled(allowed).softmax(1)));
                allowed = scores.maskedFill(kept.get().eq(0), Double.NEGATIVE_INFINITY);
            }
            double[] read = sample(allowed, scores, questions).toDoubles(); // the only transfer, unless supports are stored
            List<TokenSet> supports = supports(kept, read, questions);
            return IntStream.range(0, questions.size()).mapToObj(row -> choice(Arrays.copyOfRange(read, 3 * row,
                    3 * row + 3), questions.get(row), supports.get(row), scores.size(1))).toList();
        }
    }

    private Tensor sample(Tensor allowed, Tensor policy, List<Question> questions) {
        return Kernels.of(policy.device()).sample(allowed, policy, sampling.temperature(),
                questions.stream().mapToDouble(Question::uniform).toArray());
    }

    /** @param read token, log-prob after filters (unless greedy), log-prob under the policy */
    private Optional<Choice> choice(double[] read, Question question, TokenSet support, long vocabulary) {
        if (Double.isNaN(read[2])) { return Optional.empty(); }
        boolean exact = sampling.unfiltered() && question.isFree((int) vocabulary);
        double logProb = sampling.greedy() ? 0 : exact ? read[2] : read[1];
        return Optional.of(new Choice((int) read[0], (float) logProb, (float) read[2], support));
    }

    /** The tokens that could be sampled in each row: those with a probability after all filters. */
    private List<TokenSet> supports(Optional<Tensor> probabilities, double[] read, List<Question> questions) {
        if (sampling.greedy() && keepsSupport) {
            return IntStream.range(0, questions.size()).mapToObj(row -> TokenSet.of((int) read[3 * row])).toList();
        }
        if (probabilities.isEmpty()) { return Collections.nCopies(questions.size(), TokenSet.ALL); }
        Tensor kept = probabilities.get();
        int vocabulary = Math.toIntExact(kept.size(1));
        boolean[] whole = new boolean[questions.size()];
        for (int row = 0; row < whole.length; row++) {
            whole[row] = !keepsSupport || sampling.unfiltered()
                    && questions.get(row).banned().size(vocabulary) == 0 || Double.isNaN(read[3 * row + 2]);
        }
        if (IntStream.range(0, whole.length).allMatch(row -> whole[row])) {
            return Collections.nCopies(whole.length, TokenSet.ALL);
        }
        long[] counts = kept.gt(0).to(DType.INT64).sum(1, false).toLongs();
        int most = IntStream.range(0, whole.length).filter(row -> !whole[row]).map(row -> (int) counts[row]).max()
                .orElseThrow();
        long[] ids = kept.topK(most).indices().reshape(-1).toLongs();
        return IntStream.range(0, whole.length).mapToObj(row -> whole[row]
                ? TokenSet.ALL
                : TokenSet.of(IntStream.range(0, (int) counts[row]).map(i -> (int) ids[row * most + i]).toArray()))
                .toList();
    }

    private Tensor withoutBanned(Tensor scores, List<Question> questions) {
        long width = scores.size(1);
        long[] places = IntStream.range(0, questions.size()).boxed().flatMapToLong(row -> Arrays
                .stream(questions.get(row).banned().ids()).filter(id -> id < width).mapToLong(id -> row * width + id))
                .toArray();
        if (places.length == 0) { return scores; }
        Device device = scores.device();
        return scores.reshape(-1).scatter(0, Tensors.of(places).to(device),
                Tensors.full(Double.NEGATIVE_INFINITY, scores.dtype(), places.length).to(device)).view(scores.shape());
    }

    /** The scores divided by the temperature, with a maximum of 0. */
    private Tensor scaled(Tensor scores) {
        return scores.to(DType.FLOAT32).sub(scores.max(1, true)).div(sampling.temperature());
    }

    /** [N, V] probabilities, with 0 for tokens that a filter removes. */
    private Tensor filtered(Tensor probabilities) {
        Tensor kept = probabilities;
        if (sampling.topK() > 0 && sampling.topK() < kept.size(1)) {
            Tensor least = kept.topK(sampling.topK()).values().narrow(1, sampling.topK() - 1L, 1);
            kept = kept.maskedFill(kept.lt(least), 0);
        }
        if (sampling.topP() < 1) {
            Tensor.Sorted falling = kept.sort(1, true); // lower ids first if equal
            Tensor sorted = falling.values().to(DType.FLOAT64);
            Tensor sums = sorted.cumsum(1);
            Tensor beyond = sums.sub(sorted).ge(last(sums).mul(sampling.topP()));
            kept = kept.maskedFill(beyond.scatter(1, falling.indices(), beyond), 0);
        }
        return sampling.minP() > 0 ? kept.maskedFill(kept.lt(kept.max(1, true).mul(sampling.minP())), 0) : kept;
    }

    private static Tensor last(Tensor sums) { return sums.narrow(1, sums.size(1) - 1, 1); }
}
