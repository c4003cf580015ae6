package dev.hone.model.backbone;

import module java.base;
import dev.hone.tensor.kernel.Attention;

/**
 * The cost of one token in a backbone, for memory estimates.
 *
 * @param activations values that a layer saves per token until backward, without attention weights
 * @param inner the part of {@code activations} that belongs to the inside of the feed-forward
 * @param widest the largest input width of a layer's matrices
 * @param working maximum number of values per token that the backward of one layer needs in addition to saved ones
 * @param state cached values per sequence that do not depend on its length, in all layers
 */
public record TokenCost(int layers, int hidden, int heads, long activations, long inner, long widest, long working,
        long state) {
    /** The cost of a stack, from that of each layer. Saved values are the mean of all layers. */
    static TokenCost of(List<TokenCost> layers) {
        Function<ToLongFunction<TokenCost>, LongSummaryStatistics> all = part -> layers.stream().mapToLong(part)
                .summaryStatistics();
        return new TokenCost(layers.size(), layers.getFirst().hidden, (int) all.apply(TokenCost::heads).getMax(),
                all.apply(TokenCost::activations).getSum() / layers.size(),
                all.apply(TokenCost::inner).getSum() / layers.size(),
                all.apply(TokenCost::widest).getMax(), all.apply(TokenCost::working).getMax(),
                all.apply(TokenCost::state).getSum());
    }

    /** The number of attention weights in a layer. */
    public long scores(int length) { return heads * Attention.weights(length); }

    /** The maximum number of attention weights that a layer saves. */
    public static long mostScores() { return Attention.KEPT; }
}
