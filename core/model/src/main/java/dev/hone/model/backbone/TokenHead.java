package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.TokenBatch;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.ModuleTree;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.TokenStatistic;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.kernel.FusedCrossEntropy;

/**
 * The language-model head, which computes log-probabilities of tokens from hidden states. It processes chunks of rows
 * and only tokens with a loss, so the full scores [T, V] are never in memory.
 */
public final class TokenHead {
    /**
     * Maximum bytes of one chunk of scores on a CPU. Chunks are large because each one adds passes over the gradient of
     * the whole table.
     */
    private static final long CHUNK = 160L << 20;
    private static final int GPU_SHARE = 256;
    private static final Map<Device, Long> CHUNKS = new ConcurrentHashMap<>();
    private static final long MOST_ROWS = 4096;
    private static final long ROUNDING = 64;

    private final Linear projection;

    private final ModelSpec.Multipliers multipliers;

    TokenHead(Linear projection, ModelSpec.Multipliers multipliers) {
        this.projection = projection;
        this.multipliers = multipliers;
    }

    Linear projection() { return projection; }

    /** The weight [V, D]. If tied, it is the embedding's. */
    public Parameter weight() { return projection.weight(); }

    /** Scores of all tokens in the vocabulary, [R, V], for a small number of rows [R, D]. */
    public Tensor logits(Tensor hidden) {
        Tensor scores = projection.pass(hidden, Optional.empty()).output();
        finish(scores, 1);
        return scores;
    }

    /** Applies the family's factor and cap, and the temperature, to the output of the projection in place. */
    private void finish(Tensor scores, double temperature) {
        double cap = multipliers.logitCap();
        double factor = multipliers.logits() / (cap == 0 ? temperature : cap);
        if (factor != 1) { scores.mulInPlace(factor); }
        if (cap != 0) { scores.copyFrom(Scope.tidy(() -> scores.tanh().mul(cap / temperature))); }
    }

    /** A loss that is a sum over tokens, so that it can be computed chunk by chunk. */
    @FunctionalInterface
    public interface ChunkLoss {
        /**
         * @param scores the scores of a chunk, [R, V], with their log-probabilities and {@link TokenStatistic#LOGGED}
         * @param first the index of the chunk's first token among all tokens with a loss
         * @return the gradient for the scores, [R, V], which may reuse their memory. It is ignored if the tape does not
         *     record
         */
        Tensor of(FusedCrossEntropy scores, long first);
    }

    /**
     * Runs forward and backward of the head together, for a loss that is a sum over tokens. The scores of each chunk
     * are replaced with their gradient, so backward does not have to compute them again.
     *
     * @param hidden [T, D]; the tape receives its gradient, and the caller then runs the tape's backward
     */
    public void sweep(Tape tape, Tensor hidden, TokenBatch rows, ChunkLoss loss) {
        sweep(tape, hidden, rows, (first, most) -> most, loss);
    }

    /**
     * As {@link #sweep(Tape, Tensor, TokenBatch, ChunkLoss)}, for a loss that needs certain tokens in the same chunk.
     *
     * @param together returns the number of tokens in a chunk, given its first token and the preferred maximum
     */
    public void sweep(Tape tape, Tensor hidden, TokenBatch rows, LongBinaryOperator together, ChunkLoss loss) {
        Tensor gradient = tape.isRecording() ? Tensors.zerosLike(hidden) : hidden;
        OptionalLong seed = seed(tape);
        Part local = Part.of(rows, tape.context());
        long next;
        for (long first = 0; first < rows.predicted(); first = next) {
            long count = together.applyAsLong(first, Math.min(local.most(), count(rows, first)));
            next = first + count;
            if (!local.has(first)) { continue; }
            try (Scope scope = Scope.open()) {
                Chunk chunk = chunk(hidden, rows, first, count, seed, Reading.PLAIN.only(TokenStatistic.LOGGED));
                Tensor byScores = loss.of(chunk.scores(), first);
                if (tape.isRecording()) { give(gradient, rows, first, chunk, byScores, 1); }
            }
        }
        if (tape.isRecording()) { tape.addGradient(hidden, gradient); }
    }

    /** The log-probabilities of {@link #readings}, [P] float32. */
    public Tensor logProbs(Tape tape, Tensor hidden, TokenBatch rows) {
        return readings(tape, hidden, rows, Reading.PLAIN.only(Set.of())).logProbs();
    }

    /**
     * Log-probabilities and other values of every token with a loss, for losses that need whole sequences. Only the
     * log-probabilities are differentiable. If all scores fit into one chunk, they are saved and replaced with their
     * gradient; otherwise, backward computes them again.
     *
     * @return all [P] float32
     */
    public FusedCrossEntropy.Readings readings(Tape tape, Tensor hidden, TokenBatch rows) {
        return readings(tape, hidden, rows, Reading.PLAIN);
    }

    /**
     * Options for reading the scores.
     *
     * @param temperature the sampling temperature, above 0, which divides the scores
     * @param entropy whether the entropy is differentiable, in addition to the log-probabilities
     * @param support the tokens that could be sampled, for each token with a loss; empty if all tokens could be
     * @param statistics the optional statistics that the caller reads; the others may be NaN
     */
    public record Reading(double temperature, boolean entropy, Optional<FusedCrossEntropy.Support> support,
            Set<TokenStatistic> statistics) {
        static final Reading PLAIN = new Reading(1, false);

        /** The same options with fewer statistics. A differentiable entropy is always computed. */
        public Reading only(Set<TokenStatistic> wanted) {
            Set<TokenStatistic> all = new HashSet<>(wanted);
            if (entropy) { all.add(TokenStatistic.ENTROPY); }
            return new Reading(temperature, entropy, support, all);
        }

        public Reading(double temperature, boolean entropy) {
            this(temperature, entropy, Optional.empty(), TokenStatistic.ALL);
        }
    }

    /**
     * As {@link #readings(Tape, Tensor, TokenBatch)}, with options. If the entropy is differentiable, the caller adds
     * its gradient to the tape.
     */
    public FusedCrossEntropy.Readings readings(Tape tape, Tensor hidden, TokenBatch rows, Reading reading) {
        if (rows.predicted() == 0) {
            return FusedCrossEntropy.Readings.none(Tensors.zeros(DType.FLOAT32, hidden.device(), 0));
        }
        Part local = Part.of(rows, tape.context());
        boolean keeps = tape.isRecording() && local.count() <= chunkRows();
        OptionalLong seed = seed(tape);
        List<Chunk> kept = new ArrayList<>();
        List<FusedCrossEntropy.Readings> parts = new ArrayList<>();
        for (long first = local.from(); first < local.end(); first += chunkRows()) {
            try (Scope scope = Scope.open()) {
                Chunk chunk = chunk(hidden, rows, first, count(local, first), seed, reading);
                if (keeps) {
                    kept.add(chunk);
                    chunk.owned().forEach(scope::keep);
                }
                chunk.scores().readings().all().forEach(scope::keep);
                parts.add(chunk.scores().readings());
            }
        }
        if (parts.isEmpty()) { parts.add(nothing(chunk(hidden, rows, 0, 1, seed, reading))); }
        FusedCrossEntropy.Readings read = parts.size() == 1
                ? parts.getFirst()
                : FusedCrossEntropy.Readings.joined(parts);
        FusedCrossEntropy.Readings all = FusedCrossEntropy.Readings
                .of(read.all().stream().map(each -> everywhere(each, rows, tape.context())).toList());
        tape.record(all.logProbs(), byLogProbs -> {
            Optional<Tensor> byEntropy = reading.entropy()
                    ? Optional.of(tape.gradient(all.entropy()))
                    : Optional.empty();
            Tensor byHidden = Tensors.zerosLike(hidden);
            for (long first = local.from(); first < local.end(); first += chunkRows()) {
                try (Scope scope = Scope.open()) {
                    long from = first;
                    long count = count(local, first);
                    Chunk chunk = kept.isEmpty() ? chunk(hidden, rows, first, count, seed, reading) : kept.getFirst();
                    Tensor byChunk = byLogProbs.narrow(0, first, count);
                    Tensor byScores = chunk.scores().gradient(byChunk, Tensors.zerosLike(byChunk),
                            byEntropy.map(whole -> whole.narrow(0, from, count)));
                    give(byHidden, rows, first, chunk, byScores, reading.temperature());
                    chunk.owned().forEach(Tensor::close);
                }
            }
            tape.addGradient(hidden, byHidden);
        });
        if (reading.entropy()) { tape.track(all.entropy()); }
        return all;
    }

    /**
     * The tokens with a loss for which one rank computes the scores. This applies if several ranks have all hidden
     * states.
     *
     * @param most the maximum number of tokens per rank
     */
    private record Part(long from, long end, long most) {
        static Part of(TokenBatch rows, Collective ranks) { return of(rows, ranks.rank(), ranks.size()); }

        static Part of(TokenBatch rows, int rank, int ranks) {
            long most = Math.ceilDiv(Math.ceilDiv(rows.predicted(), ranks), ROUNDING) * ROUNDING;
            long from = Math.min(rows.predicted(), rank * most);
            return new Part(from, Math.min(rows.predicted(), from + most), most);
        }

        long count() { return end - from; }

        boolean has(long token) { return token >= from && token < end; }
    }

    /** Empty readings in the usual types, for a rank without tokens. */
    private static FusedCrossEntropy.Readings nothing(Chunk chunk) {
        return FusedCrossEntropy.Readings
                .of(chunk.scores().readings().all().stream().map(each -> each.narrow(0, 0, 0)).toList());
    }

    /** Gathers the results of all ranks, [P]. */
    private static Tensor everywhere(Tensor local, TokenBatch rows, Collective ranks) {
        if (ranks.size() == 1) { return local; }
        long[] counts = IntStream.range(0, ranks.size()).mapToLong(rank -> Part.of(rows, rank, ranks.size()).count())
                .toArray();
        Tensor all = Tensors.empty(local.dtype(), local.device(), rows.predicted());
        ranks.allGather(local, all, counts);
        return all;
    }

    /** Computes a number for each row of scores, [R, V] float32 → [R], in plain ops that libtorch can differentiate. */
    @FunctionalInterface
    public interface Comparison {
        /** @param first the index of the first row among all tokens with a loss */
        Tensor of(Tensor scores, long first);
    }

    /**
     * Applies a comparison to the full distribution at every token with a loss. The result is differentiable, and
     * backward computes the scores again.
     *
     * @param temperature divides the scores
     * @return [P] float32
     */
    public Tensor compared(Tape tape, Tensor hidden, TokenBatch rows, double temperature, Comparison comparison) {
        Reading reading = new Reading(temperature, false).only(Set.of());
        OptionalLong seed = seed(tape);
        Part local = Part.of(rows, tape.context());
        List<Tensor> parts = new ArrayList<>(List.of(Tensors.zeros(DType.FLOAT32, hidden.device(), 0)));
        eachPart(local, (first, count) -> parts.add(Scope.tidy(() -> comparison
                .of(chunk(hidden, rows, first, count, seed, reading).scores().scores().to(DType.FLOAT32), first))));
        return tape.record(everywhere(Tensors.cat(parts, 0), rows, tape.context()), hidden, byAll -> {
            Tensor byHidden = Tensors.zerosLike(hidden);
            eachPart(local, (first, count) -> {
                try (Scope scope = Scope.open()) {
                    Chunk chunk = chunk(hidden, rows, first, count, seed, reading);
                    Tensor scores = chunk.scores().scores();
                    Tensor leaf = scores.to(DType.FLOAT32).leaf();
                    comparison.of(leaf, first).mul(byAll.narrow(0, first, count)).sum().backward();
                    give(byHidden, rows, first, chunk, leaf.grad().to(scores.dtype()), temperature);
                }
            });
            tape.addGradient(hidden, byHidden);
        });
    }

    /** Uses smaller chunks, because libtorch needs about ten values for each score that it differentiates. */
    private void eachPart(Part local, BiConsumer<Long, Long> part) {
        long most = Math.max(1, chunkRows() / 10);
        for (long first = local.from(); first < local.end(); first += most) {
            part.accept(first, Math.min(most, local.end() - first));
        }
    }

    /** The derivative of the logit cap, 1 - tanh²; empty without a cap. */
    private Optional<Tensor> slope(Tensor scores, double temperature) {
        double cap = multipliers.logitCap();
        return cap == 0
                ? Optional.empty()
                : Optional.of(Scope.tidy(() -> scores.mul(temperature / cap).square().neg().add(1)));
    }

    /** @param byScores is overwritten with the gradient for the output of the projection */
    private void give(Tensor byHidden, TokenBatch rows, long first, Chunk chunk, Tensor byScores, double temperature) {
        double factor = multipliers.logits() / temperature;
        if (factor != 1) { byScores.mulInPlace(factor); }
        chunk.slope().ifPresent(byScores::mulInPlace);
        give(byHidden, rows, rows.predictors().narrow(0, first, byScores.size(0)),
                chunk.pass().backward(byScores, true).orElseThrow());
    }

    /** Writes the gradients of the predicting rows. A row predicts one token, or several if branches begin after it. */
    public static void give(Tensor gradient, TokenBatch rows, Tensor predictors, Tensor byRows) {
        if (rows.packed().isBranched()) {
            gradient.indexAddInPlace(0, predictors, byRows);
        } else {
            gradient.indexCopyInPlace(0, predictors, byRows);
        }
    }

    /** Some rows, their scores, and the tensors that their gradient needs. */
    private record Chunk(Tensor rows, Linear.Pass pass, Optional<Tensor> slope, FusedCrossEntropy scores) {
        List<Tensor> owned() {
            return Stream.of(scores.owned().stream(), Stream.of(rows), pass.kept().stream(), slope.stream())
                    .flatMap(each -> each)
                    .toList();
        }
    }

    /** @param seed for an adapter's dropout, the same for all chunks */
    private Chunk chunk(Tensor hidden, TokenBatch rows, long first, long count, OptionalLong seed, Reading reading) {
        Tensor chunk = hidden.indexSelect(0, rows.predictors().narrow(0, first, count)); // [R, D]
        Linear.Pass pass = projection.pass(chunk,
                seed.isPresent() ? Optional.of(RandomKey.of(seed.getAsLong() + first)) : Optional.empty());
        Tensor scores = pass.output();
        finish(scores, reading.temperature());
        Optional<Tensor> slope = slope(scores, reading.temperature());
        Tensor targets = rows.targets().narrow(0, first, count);
        return new Chunk(chunk, pass, slope, reading.support()
                .map(all -> FusedCrossEntropy.within(scores, targets, all.from(first), reading.statistics()))
                .orElseGet(() -> new FusedCrossEntropy(scores, targets, reading.statistics())));
    }

    private OptionalLong seed(Tape tape) {
        return tape.drops() && ModuleTree.drops(Stream.of(projection))
                ? OptionalLong.of(tape.randomness().nextSeed())
                : OptionalLong.empty();
    }

    private long count(TokenBatch rows, long first) { return Math.min(chunkRows(), rows.predicted() - first); }

    private long count(Part local, long first) { return Math.min(chunkRows(), local.end() - first); }

    private long chunkRows() {
        Tensor table = weight().value();
        return chunkRows(table.size(0), table.dtype().bytes(), chunkBytes(table.device()));
    }

    /** Maximum bytes of one chunk of scores on a device. It does not depend on free memory, so that sums are equal. */
    public static long chunkBytes(Device device) {
        return device.kind() == Device.Kind.CUDA
                ? CHUNKS.computeIfAbsent(device, gpu -> chunkBytes(Machine.memory(gpu)))
                : CHUNK;
    }

    /** As {@link #chunkBytes(Device)}, for a GPU with this many bytes of memory. */
    public static long chunkBytes(long memory) { return Math.max(CHUNK, memory / GPU_SHARE); }

    /** The number of rows whose scores are computed together on a CPU. */
    public static long chunkRows(long vocabulary, int bytes) { return chunkRows(vocabulary, bytes, CHUNK); }

    /** @param most as {@link #chunkBytes(Device)} */
    public static long chunkRows(long vocabulary, int bytes, long most) {
        return Math.clamp(most / bytes / vocabulary / ROUNDING * ROUNDING, ROUNDING, MOST_ROWS);
    }
}
