package dev.hone.tensor.collective;

import module java.base;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import org.bytedeco.pytorch.Work;

/**
 * Copies tensors from one rank's GPU to another's with NCCL, for a {@link TensorServer}.
 *
 * <p>NCCL deadlocks if two GPUs start the same operations in different orders. So each rank has a lock, and a transfer
 * starts only after both ranks have taken theirs, the lower rank first. A collective operation starts between two
 * barriers of the hosts. Only the thread that starts collective operations receives, so it cannot do both at once.
 */
final class GpuTransfers {
    private static final Duration POLL = Duration.ofNanos(20_000);

    private final Transport nccl;
    private final Device device;
    private final int rank;
    private final Runnable abort;
    private final Thread receiver = Thread.currentThread();
    private final ReentrantLock lock = new ReentrantLock(true);

    /** @param abort gives up the group and ends its operations */
    GpuTransfers(Transport nccl, Device device, int rank, Runnable abort) {
        this.nccl = nccl;
        this.device = device;
        this.rank = rank;
        this.abort = abort;
    }

    /** Whether this thread can receive into a tensor. */
    boolean canReceive(Tensor place) {
        return Thread.currentThread() == receiver && place.device().equals(device) && place.count() > 0;
    }

    /** @param channel connects to the peer, which calls {@link #receive} */
    void send(Tensor contiguous, int peer, SocketChannel channel) throws IOException {
        Tensor onDevice = contiguous.to(device);
        transfer(peer, channel, () -> nccl.exchange(Map.of(peer, onDevice), Map.of()));
    }

    /** @param channel connects to the peer, which calls {@link #send}; closing it ends the wait */
    void receive(Tensor contiguous, int peer, SocketChannel channel) throws IOException {
        transfer(peer, channel, () -> nccl.exchange(Map.of(), Map.of(peer, contiguous)));
    }

    /** Starts a collective operation. libtorch's backend takes one call at a time. */
    Work exclusively(Supplier<Work> operation) {
        lock.lock();
        try {
            return operation.get();
        } finally {
            lock.unlock();
        }
    }

    private void transfer(int peer, SocketChannel channel, Supplier<Work> operation) throws IOException {
        try (Work work = start(peer, channel, operation)) {
            while (!work.isCompleted()) {
                if (!channel.isOpen()) { throw new ClosedChannelException(); }
                LockSupport.parkNanos(POLL.toNanos());
            }
            nccl.order().accept(work);
            // an aborted operation also counts as completed, so both ranks confirm that they are still there
            signal(channel);
            awaitSignal(channel);
        } catch (IOException | RuntimeException e) {
            abort.run();
            throw new IOException(String.valueOf(e).lines().findFirst().orElse(""), e);
        }
    }

    private Work start(int peer, SocketChannel channel, Supplier<Work> operation) throws IOException {
        if (peer < rank) { awaitSignal(channel); }
        lock.lock();
        try {
            signal(channel);
            if (peer > rank) { awaitSignal(channel); }
            return operation.get();
        } finally {
            lock.unlock();
        }
    }

    private static void signal(SocketChannel channel) throws IOException { channel.write(ByteBuffer.allocate(1)); }

    private static void awaitSignal(SocketChannel channel) throws IOException {
        if (channel.read(ByteBuffer.allocate(1)) < 0) { throw new EOFException(); }
    }
}
