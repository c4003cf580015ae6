package dev.hone.train.optim;

import module java.base;
import dev.hone.model.backbone.Backbone;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.collective.ProcessGroup;
import dev.hone.tensor.collective.TensorServer;

/**
 * Assigns each parameter to the rank that updates it and holds its optimizer state (ZeRO, arXiv 1910.02054). Parameters
 * are not divided: the largest are assigned first, each to the rank with the smallest load. Optimizers therefore see
 * whole matrices, and checkpoints do not depend on the number of ranks.
 */
public final class Shards implements AutoCloseable {
    /** For one rank, which owns all parameters. */
    public static final Shards NONE = whole(Collective.ALONE);
    /**
     * Elements per transfer. Separate transfers of small parameters would be slow; one transfer of all would double the
     * memory.
     */
    static final long TOGETHER = 8 << 20;
    private static final long LARGEST_BUCKET = 1 << 30;

    private final Collective ranks;
    private final Collective peers;
    private final ToIntFunction<Parameter> place;
    private final Map<Parameter, Integer> owners;
    private final Optional<TensorServer> server;
    private final Set<Parameter> apart = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Tensor> dealt = Collections.newSetFromMap(new IdentityHashMap<>());
    private long names;

    private Shards(Collective ranks, Collective peers, ToIntFunction<Parameter> place, Map<Parameter, Integer> owners) {
        this.ranks = ranks;
        this.peers = peers;
        this.place = place;
        this.owners = owners;
        this.server = owners.isEmpty() ? Optional.empty() : Optional.of(new TensorServer(ranks));
    }

    /** Every rank owns all parameters. */
    public static Shards whole(Collective ranks) { return new Shards(ranks, ranks, parameter -> 0, Map.of()); }

    /**
     * Distributes the trainable parameters and, separately, the frozen ones. Neighbouring ranks may train different
     * parameters.
     *
     * @param peers the ranks that train the same parameters as this one: every n-th rank
     * @param place which of n neighbours trains a parameter
     */
    public static Shards of(Collective ranks, Collective peers, ToIntFunction<Parameter> place,
            List<Parameter> parameters) {
        Map<Parameter, Integer> owners = new IdentityHashMap<>();
        if (ranks.size() == 1) { return whole(ranks); }
        int neighbours = ranks.size() / peers.size();
        for (boolean trains : List.of(true, false)) {
            for (int i = 0; i < neighbours; i++) {
                int neighbour = i;
                List<Parameter> dealt = parameters.stream()
                        .filter(each -> each.trainable() == trains && place.applyAsInt(each) == neighbour).toList();
                int[] owner = deal(dealt.stream().mapToLong(each -> bytes(each.value())).toArray(), peers.size());
                for (int p = 0; p < owner.length; p++) { owners.put(dealt.get(p), owner[p] * neighbours + neighbour); }
            }
        }
        return new Shards(ranks, peers, place, owners);
    }

    /**
     * Assigns parameters to ranks, the largest first.
     *
     * @param sizes of the parameters, in any unit
     * @return the rank of each parameter
     */
    public static int[] deal(long[] sizes, int ranks) {
        long[] loads = new long[ranks];
        int[] owners = new int[sizes.length];
        IntStream.range(0, sizes.length).boxed().sorted(Comparator.comparingLong((Integer i) -> sizes[i]).reversed())
                .forEach(i -> owners[i] = least(loads, sizes[i]));
        return owners;
    }

    private static long bytes(Tensor tensor) { return tensor.count() * tensor.dtype().bytes(); }

    /** Adds a load to the rank with the smallest load and returns this rank. */
    private static int least(long[] loads, long more) {
        int least = 0;
        for (int rank = 1; rank < loads.length; rank++) { if (loads[rank] < loads[least]) { least = rank; } }
        loads[least] += more;
        return least;
    }

    Collective ranks() { return ranks; }

    /** The ranks that train the same parameters as this one. */
    Collective peers() { return peers; }

    private int neighbours() { return ranks.size() / peers.size(); }

    /** Whether this rank computes gradients of a parameter. */
    boolean learns(Parameter parameter) { return place.applyAsInt(parameter) == ranks.rank() % neighbours(); }

    /** Whether parameters are distributed over the ranks. */
    public boolean split() { return !owners.isEmpty(); }

    private int owner(Parameter parameter) { return owners.getOrDefault(parameter, ranks.rank()); }

    /** Whether this rank updates the parameter. */
    public boolean owns(Parameter parameter) { return owner(parameter) == ranks.rank(); }

    /**
     * Groups parameters for transfer. Each bucket has one type and is sorted by owner. It grows until all owners have a
     * part in it, because otherwise all ranks would send to a few. {@link #bucketLimit} bounds its memory.
     */
    List<List<Parameter>> buckets(List<Parameter> parameters) {
        long limit = split() ? bucketLimit(count(parameters)) : 0;
        List<List<Parameter>> buckets = new ArrayList<>();
        long numbers = 0;
        for (Parameter parameter : parameters) {
            long count = parameter.value().count();
            boolean joins = !buckets.isEmpty()
                    && parameter.value().dtype() == buckets.getLast().getFirst().value().dtype()
                    && (Math.max(numbers, count) < TOGETHER
                            || numbers + count <= limit && lacksAnOwner(buckets.getLast()));
            if (!joins) {
                buckets.add(new ArrayList<>());
                numbers = 0;
            }
            buckets.getLast().add(parameter);
            numbers += count;
        }
        buckets.forEach(bucket -> bucket.sort(Comparator.comparingInt(this::owner)));
        return buckets;
    }

    /** The elements up to which a bucket waits for further owners, if a model trains this many. */
    static long bucketLimit(long trained) { return Math.min(LARGEST_BUCKET, trained / 4); }

    /** Whether a peer has less than a quarter of an equal share. A norm alone keeps no link busy. */
    private boolean lacksAnOwner(List<Parameter> bucket) {
        LongSummaryStatistics shares = LongStream.of(counts(bucket)).summaryStatistics();
        return shares.getMin() < shares.getAverage() / 4;
    }

    private static long count(List<Parameter> parameters) {
        return parameters.stream().mapToLong(parameter -> parameter.value().count()).sum();
    }

    /** Whether a bucket is too large for a copy, so that it travels in {@link #rounds}. */
    static boolean isLarge(List<Parameter> bucket) {
        return count(bucket) > (bucket.size() == 1 ? 1 : 2) * TOGETHER;
    }

    /** @param group all ranks, or the peers */
    List<BucketRound> rounds(List<Parameter> bucket, Collective group) {
        int neighbours = ranks.size() / group.size();
        return BucketRound.of(bucket, parameter -> owner(parameter) / neighbours, group.size(),
                ProcessGroup.round(group.size()));
    }

    /** Lets other ranks read a tensor of this rank at any time. */
    void lend(String name, Supplier<Tensor> tensor) { server.ifPresent(each -> each.lend(name, tensor)); }

    /** Reads a tensor that the parameter's owner has published with {@link #lend}. */
    void read(Parameter parameter, String name, Tensor place) {
        server.orElseThrow().read(owner(parameter), name, place);
    }

    /**
     * Distributes the matrices of the models' layers, so that each is stored on one rank. The other ranks read a matrix
     * when its layer computes and when it is {@linkplain Tensor#unshard unsharded}. All ranks call this together.
     *
     * @param parameters already distributed; they remain with their owners
     * @param among the ranks that may store matrices without an owner
     */
    public void spread(List<Parameter> parameters, List<Backbone> backbones, IntPredicate among) {
        if (!split()) { return; }
        Map<Tensor, Parameter> known = new IdentityHashMap<>();
        parameters.forEach(parameter -> known.put(parameter.value(), parameter));
        int[] keepers = IntStream.range(0, ranks.size()).filter(among).toArray();
        long[] loads = new long[keepers.length];
        for (Tensor matrix : backbones.stream().flatMap(each -> each.matrices().stream()).flatMap(List::stream)
                .filter(dealt::add).toList()) {
            Optional<Parameter> parameter = Optional.ofNullable(known.get(matrix));
            parameter.ifPresent(apart::add);
            int owner = parameter.map(this::owner).orElseGet(() -> keepers[least(loads, bytes(matrix))]);
            if (names == 0) { server.orElseThrow().connect(matrix.device()); }
            String name = "matrix " + names++;
            if (owner == ranks.rank()) {
                matrix.keep();
                lend(name, () -> matrix);
            } else {
                TensorServer from = server.orElseThrow();
                matrix.shard(
                        (place, axis, start, length) -> from.read(owner, name, place, axis, start, length));
            }
        }
        meet(); // a slower rank may still load the matrices that this one reads next
    }

    /** Loads the matrices that were not read from their files when the model was opened, except distributed ones. */
    public void keep(List<Tensor> left) {
        left.stream().filter(matrix -> !dealt.contains(matrix)).forEach(Tensor::keep);
        left.clear();
    }

    /** Waits for all ranks if parameters are distributed. */
    public void meet() { if (split()) { ranks.sum(0); } }

    @Override public void close() { server.ifPresent(TensorServer::close); }

    /** Total bytes that this rank has sent to other ranks. */
    long sentBytes() { return ranks.sentBytes() + server.map(TensorServer::sentBytes).orElse(0L); }

    /** The number of elements in a bucket that each peer owns. */
    long[] counts(List<Parameter> bucket) {
        long[] counts = new long[peers.size()];
        bucket.forEach(parameter -> counts[owner(parameter) / neighbours()] += parameter.value().count());
        return counts;
    }

    /**
     * Sends new values from their owners to all ranks. Distributed matrices are not sent: ranks read them from their
     * owners.
     */
    void spread(List<Parameter> parameters) {
        if (!split()) { return; }
        if (!apart.isEmpty()) { meet(); }
        for (List<Parameter> bucket : buckets(parameters.stream().filter(each -> !apart.contains(each)).toList())) {
            try (Scope scope = Scope.open()) {
                Map<Parameter, Tensor> values = new IdentityHashMap<>();
                bucket.forEach(parameter -> values.put(parameter, parameter.value().contiguous()));
                for (BucketRound round : rounds(bucket, ranks)) {
                    spread(round, piece -> piece.of(Objects.requireNonNull(values.get(piece.parameter()))));
                }
                values.forEach((parameter, value) -> parameter.value().copyFrom(value)); // free if it was contiguous
            }
        }
    }

    private void spread(BucketRound round, Function<BucketRound.Piece, Tensor> view) {
        try (Scope scope = Scope.open()) {
            List<Tensor> views = round.pieces().stream().map(view).toList();
            Tensor whole = Tensors.cat(views, 0);
            long start = LongStream.of(round.counts()).limit(ranks.rank()).sum();
            ranks.allGather(whole.narrow(0, start, round.counts()[ranks.rank()]), whole, round.counts());
            BucketRound.scatter(whole, views);
        }
    }
}
