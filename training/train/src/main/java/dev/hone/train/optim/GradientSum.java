package dev.hone.train.optim;

import module java.base;
import dev.hone.tensor.OutOfMemory;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.collective.ProcessGroup;

/**
 * Sums the gradients of several ranks during the backward pass, as in PyTorch's DistributedDataParallel (arXiv
 * 2006.15704). A bucket is sent as soon as its gradients are complete, and all ranks send buckets in the same order.
 * Sums are float32 or wider, also over several micro-batches. If the parameters are sharded, only the owner of a
 * parameter receives its sum.
 */
public final class GradientSum implements Consumer<List<Parameter>> {
    /** For one rank: gradients are not sent. */
    public static final GradientSum NONE = new GradientSum(Shards.NONE, List.of(), false);
    /** Maximum number of buckets in transfer. */
    private static final int AHEAD = 2;

    private final Shards shards;
    private final List<Parameter> parameters;
    private final boolean eachRound;
    private final Set<Parameter> complete = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Parameter> reached = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Map<Parameter, Tensor> sums = new IdentityHashMap<>();
    private final Deque<Runnable> underWay = new ArrayDeque<>();
    private List<List<Parameter>> waiting = List.of();
    private boolean defers;
    /** Whether a bucket is partly sent, so that this rank cannot continue after a failure. */
    private boolean sending;
    private boolean outOfMemory;

    /**
     * @param parameters of the model, in the order of the forward pass
     * @param eachRound whether to sum after each micro-batch, so that a rank never holds all gradients; otherwise after
     *         the last one, which sends less data
     */
    public GradientSum(Shards shards, List<Parameter> parameters, boolean eachRound) {
        this.shards = shards;
        this.parameters = List.copyOf(parameters);
        this.eachRound = eachRound;
    }

    /**
     * Peak memory in bytes of gradients in transfer, in addition to the stored gradients.
     *
     * @param numbers trainable elements
     * @param largest elements of the largest parameter of a layer
     * @param split whether only the owners receive the sums
     */
    public static long underWay(long numbers, long largest, int ranks, boolean split) {
        if (ranks == 1) { return 0; }
        if (largest >= Shards.TOGETHER) {
            if (!split) { return largest * Float.BYTES; }
            // a bucket waits for about one layer of each owner, with gradients of 16 bits, and is sent in rounds
            long waiting = Math.min(Shards.bucketLimit(numbers), 2 * largest * ranks) * Short.BYTES;
            return Math.max(waiting, 2 * largest * Float.BYTES) + ProcessGroup.mostUnderWay(ranks);
        }
        long bucket = Math.min(numbers, Shards.TOGETHER + largest) * Float.BYTES;
        return split ? 2 * (AHEAD + 1) * bucket : bucket; // send buffers and the data received from other ranks
    }

    /** All ranks that train together. */
    public Collective ranks() { return shards.ranks(); }

    /** Total bytes that this rank has sent to other ranks. */
    public long sentBytes() { return shards.sentBytes(); }

    /** The ranks that train the same parameters as this one, on different rows. */
    public Collective peers() { return shards.peers(); }

    private List<Parameter> trained() {
        return parameters.stream().filter(Parameter::trainable).filter(shards::learns).toList();
    }

    /**
     * Processes one micro-batch on each rank. All ranks have the same number of rounds.
     *
     * @param last whether this is the last micro-batch of the batch
     * @param pass forward and backward; does nothing if this rank has no more rows
     */
    public void round(boolean last, Runnable pass) {
        if (peers().size() == 1 || !last && !eachRound) {
            run(pass);
            return;
        }
        waiting = shards.buckets(trained().reversed());
        complete.clear();
        run(pass);
        waiting.forEach(this::send);
        waiting = List.of();
    }

    private void run(Runnable pass) {
        if (outOfMemory) { return; }
        try {
            pass.run();
        } catch (RuntimeException failure) {
            if (!defers || sending || !OutOfMemory.caused(failure)) { throw failure; }
            outOfMemory = true;
        }
    }

    /**
     * Runs the rounds of a step. A rank whose pass runs out of memory skips its other passes, but still sends its
     * buckets, so that no rank waits in vain. The passes must have no collective operations of their own.
     *
     * @return empty on all ranks if any has run out of memory. The gradients are then incomplete.
     */
    public <T> Optional<T> unlessOutOfMemory(Supplier<T> rounds) {
        defers = true;
        try {
            T result = rounds.get();
            return ranks().sum(outOfMemory ? 1 : 0)[0] > 0 ? Optional.empty() : Optional.of(result);
        } finally {
            defers = false;
            outOfMemory = false;
        }
    }

    /** Receives parameters whose gradients are complete in this backward pass. */
    @Override public void accept(List<Parameter> more) {
        if (waiting.isEmpty()) { return; }
        complete.addAll(more);
        while (!waiting.isEmpty() && complete.containsAll(waiting.getFirst())) {
            sending = true;
            send(waiting.getFirst());
            sending = false;
            waiting = waiting.subList(1, waiting.size());
        }
    }

    private void send(List<Parameter> bucket) {
        bucket.stream().filter(each -> each.gradient().isPresent()).forEach(reached::add);
        if (shards.split() && Shards.isLarge(bucket)) {
            sendInRounds(bucket);
            return;
        }
        Tensor flat = Scope.owned(() -> bucket.size() == 1 // a single parameter needs no copy
                ? wide(bucket.getFirst())
                : Tensors.cat(bucket.stream().map(GradientSum::wide).toList(), 0));
        bucket.forEach(Parameter::clearGradient);
        if (shards.split()) {
            long[] counts = shards.counts(bucket);
            long count = counts[peers().rank()];
            Tensor local = count == flat.count()
                    ? flat
                    : Scope.owned(() -> Tensors.empty(flat.dtype(), flat.device(), count));
            Collective.Pending work = peers().beginReduceScatter(flat, local, counts);
            underWay.add(() -> {
                work.await();
                if (local != flat) { flat.close(); }
                take(bucket.stream().filter(shards::owns).toList(), local);
            });
        } else {
            Collective.Pending work = peers().beginAllReduce(flat);
            underWay.add(() -> {
                work.await();
                take(bucket, flat);
            });
        }
        settle(AHEAD);
    }

    /** Sums a large bucket. An owner's sums replace its gradients piece by piece. */
    private void sendInRounds(List<Parameter> bucket) {
        settle(0);
        try (Scope scope = Scope.open()) {
            Map<Parameter, Tensor> gradients = new IdentityHashMap<>();
            for (Parameter parameter : bucket) {
                gradients.put(parameter, shards.owns(parameter) ? wide(parameter) : flat(parameter));
                parameter.clearGradient();
            }
            for (BucketRound round : shards.rounds(bucket, peers())) {
                sum(round, piece -> piece.of(Objects.requireNonNull(gradients.get(piece.parameter()))));
            }
            gradients.keySet().removeIf(parameter -> !shards.owns(parameter));
            gradients.forEach((parameter, sum) -> take(List.of(parameter), sum));
        }
    }

    private void sum(BucketRound round, Function<BucketRound.Piece, Tensor> view) {
        try (Scope scope = Scope.open()) {
            Tensor flat = Scope.tidy(() -> Tensors
                    .cat(round.pieces().stream().map(view).map(piece -> piece.to(piece.dtype().wide())).toList(), 0));
            int rank = peers().rank();
            Tensor received = flat.narrow(0, LongStream.of(round.counts()).limit(rank).sum(), round.counts()[rank]);
            peers().beginReduceScatter(flat, received, round.counts()).await();
            BucketRound.scatter(received,
                    round.pieces().stream().filter(piece -> shards.owns(piece.parameter())).map(view).toList());
        }
    }

    private void settle(int left) { while (underWay.size() > left) { underWay.remove().run(); } }

    private static Tensor flat(Parameter parameter) {
        return parameter.gradient().orElseGet(() -> Tensors.zerosLike(parameter.value())).reshape(-1);
    }

    private static Tensor wide(Parameter parameter) {
        return Scope.tidy(() -> flat(parameter).to(parameter.value().dtype().wide()));
    }

    /** Adds the concatenated sums to the sums of earlier rounds. */
    private void take(List<Parameter> summed, Tensor flat) {
        try (Scope scope = Scope.open()) {
            long from = 0;
            for (Parameter parameter : summed) {
                long count = parameter.value().count();
                Tensor part = flat.narrow(0, from, count).reshape(parameter.value().shape());
                Tensor sum = sums.putIfAbsent(parameter, part);
                if (sum == null) {
                    Scope.release(part);
                } else {
                    sum.addInPlace(part);
                }
                from += count;
            }
        }
        flat.close();
    }

    /** Discards the gradients of some parameters in this step. */
    public void forget(List<Parameter> dropped) {
        settle(0);
        for (Parameter parameter : dropped) {
            parameter.clearGradient();
            reached.remove(parameter);
            Optional.ofNullable(sums.remove(parameter)).ifPresent(Tensor::close);
        }
    }

    /**
     * Ends a step: each rank then holds the summed gradients of the parameters that it updates, and no other gradients.
     * A parameter without a gradient on any rank remains without one.
     *
     * @return the squared norm of each group of parameters, over all ranks
     */
    public double[] finishGroups(List<List<Parameter>> groups) {
        if (peers().size() > 1) { collect(); }
        double[] squares = groups.stream().mapToDouble(GradientClip::squares).toArray();
        return shards.split() ? ranks().sum(squares) : squares;
    }

    private void collect() {
        List<Parameter> trained = trained();
        double[] found = peers().sum(Stream.concat(trained.stream().map(each -> each.gradient().isPresent()),
                trained.stream().map(reached::contains)).mapToDouble(each -> each ? 1 : 0).toArray());
        List<Parameter> left = IntStream.range(0, trained.size()).filter(i -> found[i] > 0).mapToObj(trained::get)
                .toList();
        shards.buckets(left).forEach(this::send);
        settle(0);
        for (int i = 0; i < trained.size(); i++) {
            Tensor sum = sums.remove(trained.get(i));
            if (sum == null) { continue; }
            if (found[i] + found[trained.size() + i] > 0) {
                try (Scope scope = Scope.open()) {
                    trained.get(i).accumulate(sum);
                }
            }
            sum.close();
        }
        reached.clear();
    }
}
