package dev.hone.model;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.tensor.autograd.Activation;
import dev.hone.tensor.kernel.AttentionShape;

/**
 * Describes a transformer as data. The computation of a decoder or encoder depends only on these values, never on the
 * name of its family.
 *
 * @param initialDeviation standard deviation of newly initialised weights
 */
public record ModelSpec(Architecture architecture, Size size, Attention attention, FeedForward feedForward, Norm norm,
        Embedding embedding,
        Multipliers multipliers, Dropout dropout, double initialDeviation) {
    /** The maximum number of devices that can share the heads of every layer. */
    public int parts() {
        if (architecture instanceof Architecture.EncoderDecoder) { return 1; }
        return layers().stream().flatMap(layer -> layer.mixer().stream()).mapToInt(LayerSpec.Mixer::parts).min()
                .orElse(1);
    }

    /** The specification of one tensor-parallel part. */
    public ModelSpec part(int which, int parts) {
        Architecture split = architecture;
        if (architecture instanceof Architecture.Mixed mixed) {
            List<LayerSpec> layers = new ArrayList<>(mixed.layers);
            layers.replaceAll(layer -> layer.mixer().orElse(null) instanceof LayerSpec.SelfAttention heads
                    ? new LayerSpec(Optional.of(heads.part(which, parts)), layer.width())
                    : layer);
            split = new Architecture.Mixed(layers, mixed.scaled, mixed.inputs, mixed.streams);
        }
        return new ModelSpec(split, size, attention.part(which, parts), feedForward, norm, embedding,
                multipliers, dropout, initialDeviation);
    }

    /** The layers from the lowest to the highest, whatever the architecture. */
    public List<LayerSpec> layers() {
        if (architecture instanceof Architecture.Mixed mixed) { return mixed.layers; }
        List<LayerSpec> layers = new ArrayList<>();
        for (int layer = 0; layer < size.layers; layer++) {
            LayerSpec.Mixer mixer = architecture instanceof Architecture.Recurrent recurrent
                    ? recurrent
                    : new LayerSpec.SelfAttention(attention.keyHeads, attention.headSize, false,
                            LayerSpec.Values.PROJECTED, layer, Optional.empty());
            layers.add(new LayerSpec(Optional.of(mixer), hasExperts(layer) ? 0 : feedForward.width));
        }
        return List.copyOf(layers);
    }

    public boolean hasExperts(int layer) {
        return feedForward.experts.filter(all -> all.layers.get(layer)).isPresent();
    }

    /** The second embedding of each token, if the layers read one. */
    public Optional<LayerInputs> layerInputs() {
        return architecture instanceof Architecture.Mixed mixed ? mixed.inputs : Optional.empty();
    }

    /** Empty for a model with one residual stream. */
    public Optional<Streams> streams() {
        return architecture instanceof Architecture.Mixed mixed ? mixed.streams : Optional.empty();
    }

    /** The smallest shape that holds the key heads of any layer. */
    public AttentionShape widestHeads() {
        int keyHeads = attention.keyHeads;
        int headSize = attention.headSize;
        for (LayerSpec layer : layers()) {
            if (layer.mixer().orElse(null) instanceof LayerSpec.SelfAttention heads) {
                keyHeads = Math.max(keyHeads, heads.keyHeads());
                headSize = Math.max(headSize, heads.headSize());
            }
        }
        return new AttentionShape(attention.heads, keyHeads, headSize, attention.windows);
    }

    /** How a model combines information from different tokens: a short form of its {@link #layers}. */
    public sealed interface Architecture {
        /** Attention over all visible tokens. */
        record Transformer() implements Architecture {}

        /**
         * The layers are listed one by one.
         *
         * @param scaled whether each layer ends by multiplying its output by a stored number
         */
        record Mixed(List<LayerSpec> layers, boolean scaled, Optional<LayerInputs> inputs, // beside the hidden states
                @Internal Optional<Streams> streams) implements Architecture {
            public Mixed { layers = List.copyOf(layers); }
        }

        /**
         * An encoder reads the prompt; the decoder attends to its own tokens and to the encoder's output (T5, arXiv
         * 1910.10683). Both add a learned relative position bias for each head to the attention scores.
         *
         * @param encoderLayers the number of encoder layers among all layers
         * @param buckets number of distance buckets; the encoder uses half of them for each direction
         * @param farthest distance from which on all tokens share one bucket
         * @param start id of the decoder's start token
         */
        record EncoderDecoder(int encoderLayers, int buckets, int farthest, int start) implements Architecture {}

        /**
         * A recurrent state of constant size that each token updates and reads (RWKV). {@link Attention} gives the
         * number and size of the heads.
         *
         * @param headEpsilon epsilon of the norm on each head's output
         * @param ranks of the low-rank matrices that compute values from each token. RWKV 7: decay, in-context learning
         *     rate, value residual, gate. RWKV 6: decay, token-shift mixing
         */
        record Recurrent(Memory memory, double headEpsilon,
                List<Integer> ranks) implements Architecture, LayerSpec.Mixer {
            public Recurrent { ranks = List.copyOf(ranks); }
        }
    }

    /**
     * A second embedding of each token, of which every layer reads its own part (Gemma 4).
     *
     * @param vocabulary rows of the table
     * @param size P, columns for each layer
     */
    public record LayerInputs(int vocabulary, int size) {}

    /**
     * Several residual streams (Qwen 4). Each half of a layer reads a gated mean of them, and adds its result to each.
     *
     * @param rank of the network that computes the gates
     */
    public record Streams(int count, int rank, Optional<NGrams> nGrams) {}

    /**
     * Embeddings of the hashed n-grams that end in a token, which some layers add to the streams.
     *
     * @param width of the embeddings of all heads together
     * @param longest n of the longest n-gram
     * @param heads for each n from 2 on; each has its own prime number of rows
     * @param leastRows lower limit of these primes
     * @param multiple the rows of a table are rounded up to a multiple of it
     * @param shards the tensors that hold a table in the files
     * @param end the token at which n-grams restart
     * @param vocabulary the number of tokens for which the hashes were made
     */
    public record NGrams(List<Integer> layers, int width, int taps, int longest, int heads, int leastRows, int multiple,
            int shards, int seed, int end, int vocabulary) {}

    /** The kind of state in a recurrent layer. */
    public enum Memory {
        /** A weighted average of values for each column (RWKV 4, arXiv 2305.13048). */
        AVERAGES,
        /** A matrix for each head, with a constant decay for each row (RWKV 5, arXiv 2404.05892). */
        MATRICES,
        /**
         * Like {@link #MATRICES}, with a decay and a token-shift mixing that depend on the token (RWKV 6, arXiv
         * 2404.05892).
         */
        GATED_MATRICES,
        /**
         * A matrix for each head with the delta rule: a new value replaces the old value of its key (RWKV 7, arXiv
         * 2503.14456).
         */
        DELTA_MATRICES
    }

    /** Sizes: V, D, L, and the maximum sequence length that the model was made for. */
    public record Size(int vocabulary, int hidden, int layers, int positions) {}

    /**
     * Attention parameters.
     *
     * @param heads H, query heads
     * @param keyHeads key and value heads; H / keyHeads query heads share one
     * @param bias whether the query, key and value projections have a bias
     * @param outputBias whether the output projection has a bias
     * @param ropes rotary positions of each layer
     * @param windows sliding window of each layer in tokens, including the current one; 0 = no limit
     * @param interleaved whether the projection's columns are grouped by key head (its queries, its key, its value);
     *     else all queries come first, then all keys, then all values
     */
    public record Attention(int heads, int keyHeads, int headSize, boolean bias, boolean outputBias, HeadNorm headNorm,
            List<Optional<RopeSpec>> ropes, List<Integer> windows, boolean interleaved, AttentionShape.Scores scores,
            Optional<Latent> latent) {
        public Attention {
            ropes = List.copyOf(ropes);
            windows = List.copyOf(windows);
        }

        public AttentionShape shape() {
            return new AttentionShape(heads, keyHeads, headSize, windows, interleaved, scores);
        }

        /** The attention of a part of the key heads and the query heads that share them. */
        Attention part(int which, int parts) {
            int first = keyHeads * which / parts;
            AttentionShape partShape = shape().heads(first, keyHeads * (which + 1) / parts - first);
            return new Attention(partShape.heads(), partShape.keyHeads(), headSize, bias, outputBias, headNorm, ropes,
                    windows, interleaved, partShape.scores(), latent);
        }

        /** Whether the rotary positions of a token can depend on the length of its sequence. */
        public boolean rotatesByLength() {
            return ropes.stream().flatMap(Optional::stream).anyMatch(rope -> rope.dependsOnLength(Integer.MAX_VALUE));
        }
    }

    /**
     * Multi-head latent attention: computes the keys and values of all heads from one short row (arXiv 2405.04434,
     * section 2.1).
     *
     * @param queryRank size of the compressed row for queries; 0 = queries are computed from the hidden state
     * @param keyRank size of the compressed row for keys and values
     * @param turned columns of each head with rotary positions; in keys, all heads share them
     * @param value size of a head's value, at most the size of its key
     */
    public record Latent(int queryRank, int keyRank, int turned, int value) {}

    /**
     * Normalisation of queries and keys before the rotary positions: off, for each head, or over all heads as one row.
     */
    public enum HeadNorm {
        NONE, EACH, ALL
    }

    /**
     * The feed-forward network of a layer.
     *
     * @param width F, inner columns
     * @param gated whether it computes f(gate)·up (arXiv 2002.05202); else f of one projection
     * @param parallel whether it reads the same input as attention (arXiv 2204.06745); else the sum after attention
     */
    public record FeedForward(int width, Activation activation, boolean gated, boolean bias, boolean parallel,
            Optional<Experts> experts) {}

    /**
     * A mixture of experts (arXiv 1701.06538): a router selects the feed-forward networks for each token.
     *
     * @param count E
     * @param chosen number of experts for each token
     * @param width inner columns of each expert
     * @param normalised whether the weights of the selected experts are divided by their sum
     * @param shared inner columns of an additional expert for all tokens; 0 = no shared expert
     * @param layers for each layer, whether it has experts
     * @param lossCoefficient coefficient of the load-balancing loss
     * @param grouped set if the router selects experts from the best groups
     */
    public record Experts(int count, int chosen, int width, boolean normalised, int shared, List<Boolean> layers,
            double lossCoefficient, Optional<Grouped> grouped, Form form) {
        public Experts { layers = List.copyOf(layers); }

        public Experts(int count, int chosen, int width, boolean normalised, int shared, List<Boolean> layers,
                double lossCoefficient, Optional<Grouped> grouped) {
            this(count, chosen, width, normalised, shared, layers, lossCoefficient, grouped, new Form.Plain());
        }

        /** How the experts differ from plain feed-forward networks in place of the dense one. */
        public sealed interface Form {
            record Plain() implements Form {}

            /** The routed experts work on shorter rows, between two projections (Nemotron 3). */
            record Latent(int size) implements Form {}

            /** Experts compute (u + 1)·g·σ(alpha·g), with g and |u| up to a limit; the router has a bias (gpt-oss). */
            record Clamped(double limit, double alpha) implements Form {}

            /** The experts run beside the dense network, each with its own norms (Gemma 4). */
            record Parallel() implements Form {}
        }
    }

    /**
     * Router with sigmoid scores and a selection bias that is not trained by gradients (DeepSeek V3, arXiv 2412.19437,
     * section 2.1.2).
     *
     * @param groups number of groups of adjacent experts
     * @param chosen number of groups to select from, ranked by the sum of their two best scores
     * @param factor multiplies the weights of the selected experts
     */
    public record Grouped(int groups, int chosen, double factor) {}

    /**
     * Normalisation.
     *
     * @param rms whether to use RMSNorm; else layer norm
     * @param constant added to the stored weights
     * @param first whether norms apply to the input or output of each half of a layer, with a final norm after the last
     *     layer; else after each residual sum and after the embedding
     */
    public record Norm(boolean rms, boolean bias, double epsilon, double constant, boolean first) {}

    /**
     * Input embeddings and language-model head.
     *
     * @param headBias whether the language-model head has a bias
     * @param firstPosition row of the position table for the first token of a sequence
     * @param tokenTypes rows of the token type table; 0 = no such table
     * @param taskTypes rows of ERNIE's task type table, whose first row is added to every token; 0 = no such table
     */
    public record Embedding(boolean learnedPositions, boolean tiedHead, boolean headBias, int firstPosition,
            int tokenTypes, int taskTypes) {}

    /**
     * Constant factors of a model family.
     *
     * @param embedding multiplies the token embeddings
     * @param residual multiplies the output of each half of a layer before the residual sum
     * @param logits multiplies the logits
     * @param logitCap c in c·tanh(logit / c); 0 = no cap
     */
    public record Multipliers(double embedding, double residual, double logits, double logitCap) {}

    /**
     * Dropout probabilities while training: after the embedding, on attention weights, and on the output of each half
     * of a layer.
     */
    public record Dropout(double embedding, double attention, double residual) {}
}
