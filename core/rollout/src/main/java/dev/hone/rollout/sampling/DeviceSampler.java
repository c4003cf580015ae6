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
    /** Candidates beyond top-k, for the tokens whose score equals that of the last one. */
    private static final int TIES = 64;
    /** The number of values that {@link Kernels#sample} returns for each row. */
    private static final int READ = 3;

    /** Whether the device can sample among these tokens. Constraints need the host. */
    public static boolean supports(AllowedTokens support) { return support.constraint() == LogitsProcessor.NONE; }

    /**
     * Chooses a token for each row; empty for rows with scores that are not finite.
     *
     * @param scores [N, V]
     * @param questions one per row; the allowed tokens are not used
     * @param offsets for each row, the values that {@link Penalties} add to its scores
     */
    public List<Optional<Choice>> tryChoose(Tensor scores, List<Question> questions,
            List<Map<Integer, Double>> offsets) {
        try (Scope scope = Scope.open()) {
            boolean shifts = sampling.penalises() || offsets.stream().anyMatch(row -> !row.isEmpty());
            Tensor policy = shifts ? scores.to(DType.FLOAT32) : scores;
            Tensor allowed = withoutBanned(shifts ? penalised(policy, questions, offsets) : policy, questions);
            boolean few = !sampling.greedy() && sampling.topK() > 0 && 2L * sampling.topK() + TIES < scores.size(1);
            Draw draw = draw(allowed, policy, questions, few);
            if (draw.lacksCandidates()) { draw = draw(allowed, policy, questions, false); }
            List<TokenSet> supports = supports(draw, questions, (int) scores.size(1));
            List<Optional<Choice>> choices = new ArrayList<>();
            for (int row = 0; row < questions.size(); row++) {
                boolean exact = sampling.unfiltered() && !sampling.penalises() && offsets.get(row).isEmpty()
                        && questions.get(row).isFree((int) scores.size(1));
                choices.add(choice(draw.row(row), exact, supports.get(row)));
            }
            return choices;
        }
    }

    /**
     * The result for all rows.
     *
     * @param read the sampled values of each row; with {@code ids}, a further value is 1 if candidates are missing
     * @param kept [N, K] probabilities of the candidates after all filters; empty if there was no filter
     * @param ids [N, K] of the candidates; empty if they are the whole vocabulary
     */
    private record Draw(double[] read, Optional<Tensor> kept, Optional<Tensor> ids) {
        int width() { return ids.isPresent() ? READ + 1 : READ; }

        double[] row(int row) { return Arrays.copyOfRange(read, width() * row, width() * (row + 1)); }

        boolean lacksCandidates() {
            return ids.isPresent() && IntStream.range(0, read.length / width()).anyMatch(row -> row(row)[READ] > 0);
        }
    }

    /** @param few whether the filters see only the best tokens, so that the vocabulary is not sorted */
    private Draw draw(Tensor allowed, Tensor policy, List<Question> questions, boolean few) {
        Optional<Tensor.Sorted> best = few ? Optional.of(allowed.topK(2L * sampling.topK() + TIES)) : Optional.empty();
        Optional<Tensor> ids = best.map(each -> each.indices().sort(1, false).values());
        Optional<Tensor> kept = Optional.empty();
        Tensor left = allowed;
        if (!sampling.greedy() && (!sampling.unfiltered() || keepsSupport && allowed != policy)) {
            Tensor candidates = ids.map(each -> allowed.gather(1, each)).orElse(allowed);
            kept = Optional.of(filtered(scaled(candidates).softmax(1)));
            Tensor masked = candidates.maskedFill(kept.get().eq(0), Double.NEGATIVE_INFINITY);
            left = ids.map(each -> impossible(allowed, 1, 1).expand(allowed.shape()).scatter(1, each, masked))
                    .orElse(masked);
        }
        Tensor drawn = Kernels.of(policy.device()).sample(left, policy, sampling.temperature(),
                questions.stream().mapToDouble(Question::uniform).toArray());
        if (best.isEmpty()) { return new Draw(drawn.toDoubles(), kept, ids); }
        Tensor values = best.get().values();
        Tensor tied = values.narrow(1, sampling.topK() - 1L, 1).sub(last(values)).eq(0).to(DType.FLOAT64);
        return new Draw(Tensors.cat(List.of(drawn, tied), 1).toDoubles(), kept, ids); // the only transfer
    }

    private static Tensor impossible(Tensor like, long... shape) {
        return Tensors.full(Double.NEGATIVE_INFINITY, like.dtype(), shape).to(like.device());
    }

    /**
     * @param read token, log-prob after filters (unless greedy), log-prob under the policy
     * @param exact whether the token was drawn from the policy's own distribution
     */
    private Optional<Choice> choice(double[] read, boolean exact, TokenSet support) {
        if (Double.isNaN(read[2])) { return Optional.empty(); }
        double logProb = sampling.greedy() ? 0 : exact ? read[2] : read[1];
        return Optional.of(new Choice((int) read[0], (float) logProb, (float) read[2], support));
    }

    /** The tokens that could be sampled in each row: those with a probability after all filters. */
    private List<TokenSet> supports(Draw draw, List<Question> questions, int vocabulary) {
        if (sampling.greedy() && keepsSupport) {
            return IntStream.range(0, questions.size()).mapToObj(row -> TokenSet.of((int) draw.row(row)[0])).toList();
        }
        if (draw.kept().isEmpty()) { return Collections.nCopies(questions.size(), TokenSet.ALL); }
        Tensor kept = draw.kept().get();
        boolean[] whole = new boolean[questions.size()];
        for (int row = 0; row < whole.length; row++) {
            whole[row] = !keepsSupport || Double.isNaN(draw.row(row)[2])
                    || sampling.unfiltered() && !sampling.penalises()
                            && questions.get(row).banned().size(vocabulary) == 0;
        }
        if (IntStream.range(0, whole.length).allMatch(row -> whole[row])) {
            return Collections.nCopies(whole.length, TokenSet.ALL);
        }
        long[] counts = kept.gt(0).to(DType.INT64).sum(1, false).toLongs();
        int most = IntStream.range(0, whole.length).filter(row -> !whole[row]).map(row -> (int) counts[row]).max()
                .orElseThrow();
        Tensor places = kept.topK(most).indices();
        long[] ids = draw.ids().map(all -> all.gather(1, places)).orElse(places).reshape(-1).toLongs();
        return IntStream.range(0, whole.length).mapToObj(row -> whole[row]
                ? TokenSet.ALL
                : TokenSet.of(IntStream.range(0, (int) counts[row]).map(i -> (int) ids[row * most + i]).toArray()))
                .toList();
    }

    /** A copy of float32 scores with the offsets, and then with the repetition penalty. */
    private Tensor penalised(Tensor scores, List<Question> questions, List<Map<Integer, Double>> offsets) {
        long width = scores.size(1);
        LongStream.Builder shifted = LongStream.builder();
        DoubleStream.Builder shifts = DoubleStream.builder();
        LongStream.Builder seen = LongStream.builder();
        for (int row = 0; row < questions.size(); row++) {
            for (Map.Entry<Integer, Double> offset : offsets.get(row).entrySet()) {
                if (offset.getKey() >= width) { continue; }
                shifted.add(row * width + offset.getKey());
                shifts.add(offset.getValue());
            }
            for (int id : questions.get(row).seen()) { seen.add(row * width + id); }
        }
        Device device = scores.device();
        Tensor flat = scores.reshape(-1).copy();
        long[] places = shifted.build().toArray();
        if (places.length > 0) {
            flat.indexAddInPlace(0, Tensors.of(places).to(device),
                    Tensors.of(shifts.build().toArray()).to(DType.FLOAT32).to(device));
        }
        places = seen.build().toArray();
        if (sampling.penalises() && places.length > 0) { // a token that occurs twice gets the same value twice
            Tensor index = Tensors.of(places).to(device);
            Tensor before = flat.indexSelect(0, index);
            flat.indexCopyInPlace(0, index, before.mul(sampling.repetitionPenalty()).where(before.lt(0),
                    before.div(sampling.repetitionPenalty())));
        }
        return flat.view(scores.shape());
    }

    private Tensor withoutBanned(Tensor scores, List<Question> questions) {
        long width = scores.size(1);
        long[] places = IntStream.range(0, questions.size()).boxed().flatMapToLong(row -> Arrays
                .stream(questions.get(row).banned().ids()).filter(id -> id < width).mapToLong(id -> row * width + id))
                .toArray();
        if (places.length == 0) { return scores; }
        return scores.reshape(-1)
                .scatter(0, Tensors.of(places).to(scores.device()), impossible(scores, places.length))
                .view(scores.shape());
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
