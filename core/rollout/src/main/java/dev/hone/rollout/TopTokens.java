package dev.hone.rollout;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.TokenHead;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.image.ImageTokens;
import dev.hone.text.image.Prompt;

/** The most probable tokens at one position, the best first, and their log-probs in nats. */
record TopTokens(int[] ids, float[] logProbs) {
    static final TopTokens NONE = new TopTokens(new int[0], new float[0]);

    /**
     * The most probable tokens for one row of scores.
     *
     * @param scores [N, V]
     * @param count number of tokens; 0 = off
     */
    static TopTokens of(Tensor scores, int row, int count, double temperature) {
        if (count == 0) { return NONE; }
        try (Scope scope = Scope.open()) {
            return best(scores.narrow(0, row, 1).to(DType.FLOAT32).div(temperature).logSoftmax(-1), count).getFirst();
        }
    }

    /** @param logProbs [N, V] */
    private static List<TopTokens> best(Tensor logProbs, int count) {
        int rows = (int) logProbs.size(0);
        int each = (int) Math.min(count, logProbs.size(1));
        if (each == 0) { return Collections.nCopies(rows, NONE); }
        Tensor.Sorted best = logProbs.topK(each);
        int[] ids = LongStream.of(best.indices().contiguous().toLongs()).mapToInt(Math::toIntExact).toArray();
        float[] values = best.values().contiguous().toFloats();
        return IntStream.range(0, rows).mapToObj(row -> new TopTokens(
                Arrays.copyOfRange(ids, row * each, (row + 1) * each),
                Arrays.copyOfRange(values, row * each, (row + 1) * each))).toList();
    }

    /** [T, D] hidden states of a prompt, with padding at the end. */
    static Tensor hidden(Decoder model, Prompt prompt) {
        return model.hidden(Tape.inference(), TokenBatch.of(prompt, true, model.vocabulary(), model.device()));
    }

    /** A token that the model does not predict. */
    private static Token unscored(int id, int version) {
        return new Token(id, Float.NaN, Float.NaN, NONE.ids, NONE.logProbs, version);
    }

    /** The tokens of a prompt, each with its log-prob given the tokens before it. */
    static List<Token> ofPrompt(Decoder model, Prompt prompt, int count, int version) {
        int[] ids = prompt.withPlaceholders();
        int[] targets = IntStream.of(prompt.ids()).map(id -> ImageTokens.isImage(id) ? 0 : id).toArray();
        List<Token> tokens = new ArrayList<>(List.of(unscored(ids[0], version)));
        try (Scope scope = Scope.open()) {
            Tensor hidden = hidden(model, prompt);
            long most = TokenHead.chunkRows(model.vocabulary(), DType.FLOAT32.bytes());
            for (int first = 1; first < ids.length; first += (int) most) { // [T, V] could be too large
                int rows = (int) Math.min(most, ids.length - first);
                try (Scope chunk = Scope.open()) {
                    Tensor logProbs = model.head().logits(hidden.narrow(0, first - 1L, rows)).to(DType.FLOAT32)
                            .logSoftmax(-1);
                    Tensor next = TokenBatch.index(Arrays.copyOfRange(targets, first, first + rows), model.device());
                    float[] chosen = logProbs.gather(1, next.unsqueeze(1)).reshape(-1).toFloats();
                    List<TopTokens> best = best(logProbs, count);
                    for (int row = 0; row < rows; row++) {
                        tokens.add(ImageTokens.isImage(prompt.ids()[first + row])
                                ? unscored(ids[first + row], version)
                                : new Token(ids[first + row], chosen[row], chosen[row], best.get(row).ids,
                                        best.get(row).logProbs, version));
                    }
                }
            }
        }
        return List.copyOf(tokens);
    }
}
