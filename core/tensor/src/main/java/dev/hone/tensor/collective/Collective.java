package dev.hone.tensor.collective;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * Collective operations between ranks, named as in torch.distributed. Every rank calls the same methods in the same
 * order, with tensors of the same shape and type. Each call returns when its result is available. A rank is a process
 * or a thread; only the thread that computes may use the object.
 *
 * <p>All methods throw a {@link LostPeerException} if another rank has ended.
 */
public interface Collective extends AutoCloseable {
    /** A single rank without peers. */
    Collective ALONE = new Collective() {
        @Override public int rank() { return 0; }

        @Override public int size() { return 1; }

        @Override public Pending beginAllReduce(Tensor sum) { return () -> {}; }

        @Override public Pending beginReduceScatter(Tensor whole, Tensor local, long... counts) {
            local.copyFrom(whole);
            return () -> {};
        }

        @Override public void allGather(Tensor local, Tensor whole) { whole.copyFrom(local); }

        @Override public void allGather(Tensor local, Tensor whole, long... counts) { whole.copyFrom(local); }

        @Override
        public void allToAll(Tensor given, long[] givenCounts, Tensor got, long[] gotCounts) { got.copyFrom(given); }
    };

    /**
     * An operation that runs in the background. Do not touch its tensors before {@link #await}, which must be called
     * once.
     */
    @FunctionalInterface
    interface Pending {
        void await();
    }

    /** The number of this rank, from 0. */
    int rank();

    /** The number of ranks. */
    int size();

    /** The number of ranks on this host, which share its processors and memory. */
    default int localSize() { return 1; }

    /** The number of ranks whose default GPU is that of this rank; they share its memory. */
    default int gpuSharers() { return 1; }

    /** The address at which other ranks reach this one. */
    default InetAddress address() { return InetAddress.getLoopbackAddress(); }

    /** Bytes that this rank has sent to others so far. */
    default long sentBytes() { return 0; }

    /** Replaces a tensor by its sum over all ranks. The result is identical on every rank, bit for bit. */
    default void allReduce(Tensor sum) { beginAllReduce(sum).await(); }

    /** As {@link #allReduce}, in the background. */
    Pending beginAllReduce(Tensor sum);

    /**
     * Sums a tensor over all ranks, in rank order, and gives each rank one part of the result. Runs in the background.
     *
     * @param whole [Σ counts] the parts in rank order
     * @param local [counts[rank]] receives this rank's part of the sums; may be a view of that part of {@code whole}
     * @param counts size of each rank's part, the same array on all ranks
     */
    Pending beginReduceScatter(Tensor whole, Tensor local, long... counts);

    /**
     * Concatenates the tensors of all ranks.
     *
     * @param local [n, …]
     * @param whole [R·n, …] receives the result
     */
    void allGather(Tensor local, Tensor whole);

    /**
     * As {@link #allGather(Tensor, Tensor)}, with a different size for each rank.
     *
     * @param local [counts[rank]]
     * @param whole [Σ counts] receives the result
     */
    void allGather(Tensor local, Tensor whole, long... counts);

    /**
     * Sends one part of a tensor to each rank and receives one part from each.
     *
     * @param given [Σ givenCounts] the parts to send, in rank order
     * @param got [Σ gotCounts] receives the parts, in rank order
     */
    void allToAll(Tensor given, long[] givenCounts, Tensor got, long[] gotCounts);

    /**
     * The context-parallel group of this rank: neighbouring ranks that process the same rows, each a part of the
     * tokens. {@link #ALONE} without context parallelism.
     */
    default Collective context() { return ALONE; }

    /**
     * Groups the ranks that pass the same number, like MPI_Comm_split. All ranks must call it together. The new group
     * is closed together with this one.
     */
    default Collective split(int part) { return this; }

    /** Publishes a message for the other ranks. This method and {@link #published} may be called from any thread. */
    default void publish(String key, byte[] message) {}

    /** The latest message under a key, if a rank has published one. */
    default Optional<byte[]> published(String key) { return Optional.empty(); }

    /** Waits days for ranks that are alive, instead of hours. A lost rank is still noticed. */
    default void allowLongWaits() {}

    /** Leaves the group. The other ranks continue, but fail if they still wait for this one. */
    @Override default void close() {}

    /** Whether this rank prints output and writes files. */
    default boolean isFirst() { return rank() == 0; }

    /** Seconds that this rank has spent waiting for other ranks and for transfers. */
    default double waited() { return 0; }

    /** This rank's contiguous part of a list. The parts of all ranks, in rank order, make up the list. */
    default <T> List<T> share(List<T> all) {
        return all.subList(all.size() * rank() / size(), all.size() * (rank() + 1) / size());
    }

    /** Sums each number over all ranks, in rank order. */
    default double[] sum(double... local) {
        if (size() == 1) { return local.clone(); }
        try (Scope scope = Scope.open()) {
            Tensor whole = Tensors.zeros(DType.FLOAT64, size(), local.length);
            allGather(Tensors.of(local, 1, local.length), whole);
            double[] all = whole.toDoubles();
            double[] sums = new double[local.length];
            for (int i = 0; i < all.length; i++) { sums[i % local.length] += all[i]; }
            return sums;
        }
    }

    /**
     * Concatenates tensors whose first axis may differ between ranks, in rank order.
     *
     * @param local [n, …]; n may be 0
     * @return [Σ n, …], owned by the innermost scope
     */
    default Tensor gather(Tensor local) {
        return size() == 1 ? local : Scope.tidy(() -> Tensors.cat(parts(local), 0));
    }

    /** The byte arrays of all ranks, in rank order. */
    default List<byte[]> gather(byte[] local) {
        if (size() == 1) { return List.of(local); }
        try (Scope scope = Scope.open()) {
            return parts(Tensors.copyOf(MemorySegment.ofArray(local), DType.UINT8, local.length)).stream()
                    .map(each -> each.memory().toArray(ValueLayout.JAVA_BYTE)).toList();
        }
    }

    /** Pads the tensors to the longest for the transfer. */
    private List<Tensor> parts(Tensor local) {
        Tensor counts = Tensors.zeros(DType.INT64, size());
        allGather(Tensors.of(new long[]{local.size(0)}, 1), counts);
        long[] each = counts.toLongs();
        long most = Arrays.stream(each).max().orElseThrow();
        long[] shape = local.shape();
        shape[0] = most;
        Tensor padded = Tensors.zeros(local.dtype(), local.device(), shape);
        padded.narrow(0, 0, local.size(0)).copyFrom(local);
        shape[0] = most * size();
        Tensor whole = Tensors.zeros(local.dtype(), local.device(), shape);
        allGather(padded, whole);
        return IntStream.range(0, size()).mapToObj(rank -> whole.narrow(0, rank * most, each[rank])).toList();
    }
}
