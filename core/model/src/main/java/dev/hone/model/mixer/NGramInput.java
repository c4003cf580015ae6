package dev.hone.model.mixer;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.RowOps;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Activation;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/** Adds the embeddings of a token's {@linkplain ModelSpec.NGrams n-grams} to the streams, through gates and a convolution. */
public final class NGramInput {
    /** Added to the seed for each earlier layer with n-grams. */
    private static final long SEED_STEP = 10007;

    private final ModelSpec.NGrams spec;
    /** The factor of each token in the hash, from the newest. */
    private final long[] multipliers;
    /** The rows of each head in the table. */
    private final long[] primes;
    private final State lastTokens;
    private final Parameter table;
    private final Linear key;
    private final Linear value;
    /** Of the keys, the streams, and the input of the convolution. */
    private final List<NormLayer> norms;
    private final Convolution convolution;

    public NGramInput(Mixer.Making making, ModelSpec.NGrams spec) {
        ParameterSource source = making.source();
        String prefix = making.prefix() + "ple.";
        long hidden = making.spec().size().hidden();
        long streams = making.spec().streams().orElseThrow().count() * hidden;
        long earlier = spec.layers().indexOf(making.index());
        int heads = (spec.longest() - 1) * spec.heads();
        long bound = Long.MAX_VALUE / spec.vocabulary() / 2;
        SplittableRandom splitMix = new SplittableRandom(spec.seed() + SEED_STEP * earlier);
        this.spec = spec;
        this.multipliers = LongStream.generate(() -> 2 * Long.remainderUnsigned(splitMix.nextLong(), bound) + 1).skip(1)
                .limit(spec.longest()).toArray();
        this.primes = Stream.iterate(BigInteger.valueOf(spec.leastRows() - 1L), BigInteger::nextProbablePrime)
                .skip(1 + earlier * heads).limit(heads).mapToLong(BigInteger::longValue).toArray();
        this.lastTokens = new State(State.Kind.WINDOW, spec.longest() - 1L, spec.longest());
        long rows = Math.ceilDiv(LongStream.of(primes).sum(), spec.multiple()) * spec.multiple();
        long each = Math.ceilDiv(rows, spec.shards());
        List<ParameterSource.Part> shards = new ArrayList<>();
        for (long first = 0; first < rows; first += each) {
            shards.add(new ParameterSource.Part(
                    prefix + "ple_embedding.ngram_embedding.shard_" + shards.size() + ".weight",
                    Math.min(each, rows - first), spec.width() / heads));
        }
        this.table = source.make(shards, making.start());
        this.key = Linear.make(source, Linear.Shape.of(prefix + "key_proj", streams, spec.width(), false),
                making.start());
        this.value = Linear.make(source, Linear.Shape.of(prefix + "value_proj", hidden, spec.width(), false),
                making.start());
        this.norms = Stream.of("norm_key", "norm_query", "norm_conv")
                .map(name -> NormLayer.ofStreams(source, prefix + name, making.spec())).toList();
        this.convolution = Convolution.dilated(source, prefix + "conv1d", streams, spec.taps(), spec.longest());
    }

    /** [T, C·D] → [T, C·D]. */
    public Tensor apply(Tape tape, Tensor streams, Tensor ids, History history) {
        Tensor embedded = RowOps.rows(tape, Ops.embedding(tape, table, hashes(recent(ids, history)).to(ids.device())),
                spec.width());
        Tensor gated = Ops.recomputed(tape, List.of(norms.get(0).apply(tape, key.apply(tape, embedded)),
                norms.get(1).apply(tape, streams), value.apply(tape, embedded)), List.of(),
                given -> gated(given.get(0), given.get(1), given.get(2)));
        Tensor local = Activation.SILU.apply(tape, convolution.apply(tape, norms.get(2).apply(tape, gated), history));
        return tape.add(streams, tape.add(gated, local));
    }

    private static Tensor gated(Tensor keys, Tensor queries, Tensor values) {
        Tensor scores = keys.mul(queries).view(values.size(0), -1, values.size(1)).sum(2, true)
                .div(Math.sqrt(values.size(1)));
        return scores.abs().clampMin(1e-6).sqrt().mul(scores.sign()).sigmoid().mul(values.unsqueeze(1))
                .view(keys.shape());
    }

    /**
     * The last n tokens of each row, from the oldest; the end token before a sequence. A convolution with the identity
     * finds them in branches and caches. Ids are exact in float32.
     */
    private float[] recent(Tensor ids, History history) {
        try (Scope scope = Scope.open()) {
            Tensor taps = Tensors.range(spec.longest(), ids.device());
            Tensor copies = ids.to(DType.FLOAT32).sub(spec.end()).unsqueeze(1).expand(ids.count(), spec.longest())
                    .contiguous();
            return history.convolve(copies, taps.view(-1, 1, 1).eq(taps).to(DType.FLOAT32), lastTokens).value()
                    .add(spec.end()).toFloats();
        }
    }

    /** The row of the table for each token and head, int64. */
    private Tensor hashes(float[] recent) {
        LongStream.Builder rows = LongStream.builder();
        for (int newest = spec.longest() - 1; newest < recent.length; newest += spec.longest()) {
            long hash = (long) recent[newest] * multipliers[0];
            long first = 0;
            boolean ended = false;
            for (int back = 1; back < spec.longest(); back++) {
                long token = ended ? spec.end() : (long) recent[newest - back];
                ended = token == spec.end();
                hash ^= token * multipliers[back];
                for (int head = (back - 1) * spec.heads(); head < back * spec.heads(); head++) {
                    rows.add(first + Math.floorMod(hash, primes[head]));
                    first += primes[head];
                }
            }
        }
        return Tensors.of(rows.build().toArray());
    }

    public Stream<State> states() { return Stream.of(lastTokens, convolution.window()); }

    public Stream<Linear> linears() { return Stream.of(key, value); }

    public Stream<NormLayer> norms() { return norms.stream(); }

    /** The parameters other than projections and norms. */
    public Stream<Parameter> others() { return Stream.of(table, convolution.weight()); }
}
