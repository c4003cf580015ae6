package dev.hone.tensor.collective;

import module java.base;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * Serves tensors of this rank to the others at any time, in the background: reading needs no collective call. The owner
 * must not change a tensor while another rank may read it.
 */
public final class TensorServer implements AutoCloseable {
    private static final int SECRET = 16;
    /** Axis (-1 = whole tensor), start, length, and the rank that receives with NCCL or {@link #BY_SOCKET}. */
    private static final int PART = 2 * Integer.BYTES + 2 * Long.BYTES;
    private static final int BY_SOCKET = -1;
    private static final long PIECE = 1 << 30;
    private static final long BUFFER = 2 << 20;

    private final Collective ranks;
    private final ServerSocketChannel server;
    private final byte[] secret = new byte[SECRET];
    private final List<Peer> peers;
    private final Map<String, Supplier<Tensor>> lent = new ConcurrentHashMap<>();
    private final Map<Integer, SocketChannel> channels = new HashMap<>();
    private final Set<SocketChannel> clients = ConcurrentHashMap.newKeySet();
    private final AtomicLong sent = new AtomicLong();
    private final Duration patience = ProcessGroup.patience();
    /** Seconds since the current read began or last got bytes. */
    private final AtomicLong silent = new AtomicLong();
    private volatile Optional<SocketChannel> reading = Optional.empty();
    private volatile Optional<GpuTransfers> gpus = Optional.empty();

    /** The address of a rank and the secret that it expects first, so that other programs cannot read weights. */
    private record Peer(InetSocketAddress place, byte[] secret) {}

    /** Must be called by all ranks together. */
    public TensorServer(Collective ranks) {
        this.ranks = ranks;
        if (ranks instanceof ProcessGroup group) { group.serveTensors(); }
        try {
            server = ServerSocketChannel.open().bind(new InetSocketAddress(ranks.address(), 0));
            new SecureRandom().nextBytes(secret);
            String endpoint = ranks.address().getHostAddress() + " " + server.socket().getLocalPort() + " "
                    + HexFormat.of().formatHex(secret);
            peers = ranks.gather(endpoint.getBytes(StandardCharsets.UTF_8)).stream()
                    .map(each -> new String(each, StandardCharsets.UTF_8).split(" "))
                    .map(each -> new Peer(new InetSocketAddress(each[0], Integer.parseInt(each[1])),
                            HexFormat.of().parseHex(each[2])))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread.ofPlatform().daemon().name("hone-tensors-" + ranks.rank()).start(this::accept);
        Thread.ofPlatform().daemon().name("hone-tensor-reads-" + ranks.rank()).start(this::watchReads);
    }

    /**
     * Makes this thread's reads into a GPU use NCCL, if all ranks can. Other reads go through main memory. All ranks
     * call this together.
     */
    public void connect(Device device) {
        if (device.kind() != Device.Kind.CUDA || !(ranks instanceof ProcessGroup group)) { return; }
        gpus = group.connectPairs(device);
        ranks.sum(0); // every rank can send before the first one reads
    }

    /** Ends a read that gets no bytes, because a channel has no timeout. */
    private void watchReads() {
        try {
            while (server.isOpen()) {
                Thread.sleep(Duration.ofSeconds(1));
                Optional<SocketChannel> channel = reading;
                if (channel.isPresent() && silent.incrementAndGet() > patience.toSeconds()) { channel.get().close(); }
            }
        } catch (IOException | InterruptedException ended) {
            // the reading thread reports the failure
        }
    }

    /** Makes a tensor readable under a name. */
    public void lend(String name, Supplier<Tensor> tensor) { lent.put(name, tensor); }

    /** Bytes that others have read. */
    public long sentBytes() { return sent.get(); }

    private void accept() {
        try {
            while (true) {
                SocketChannel client = server.accept();
                clients.add(client);
                Thread.ofPlatform().daemon().name("hone-tensors-of-" + ranks.rank()).start(() -> serve(client));
            }
        } catch (IOException closed) {
            // the server was closed
        }
    }

    private void serve(SocketChannel client) {
        try (client) {
            if (!MessageDigest.isEqual(secret, bytes(client, SECRET))) { return; }
            client.setOption(StandardSocketOptions.TCP_NODELAY, true);
            while (true) {
                int length = ByteBuffer.wrap(bytes(client, Integer.BYTES)).getInt();
                String name = new String(bytes(client, length), StandardCharsets.UTF_8);
                ByteBuffer part = ByteBuffer.wrap(bytes(client, PART));
                try (Scope scope = Scope.open()) {
                    Tensor whole = Objects.requireNonNull(lent.get(name), name).get();
                    int axis = part.getInt();
                    long start = part.getLong();
                    long entries = part.getLong();
                    int receiver = part.getInt();
                    Tensor tensor = (axis < 0 ? whole : whole.narrow(axis, start, entries)).contiguous();
                    sent.addAndGet(tensor.count() * tensor.dtype().bytes());
                    if (receiver != BY_SOCKET) {
                        gpus.orElseThrow().send(tensor, receiver, client);
                        continue;
                    }
                    throughHost(tensor, (piece, near) -> {
                        if (near != piece) { near.copyFrom(piece); }
                        move(near.memory(), client::write);
                    });
                }
            }
        } catch (IOException ended) {
            // the other rank closed the connection or ended
        } finally {
            clients.remove(client);
        }
    }

    @FunctionalInterface
    private interface Transfer {
        /** @param near host memory of the size of the piece; the piece itself if it is on the CPU */
        void run(Tensor piece, Tensor near) throws IOException;
    }

    /** Transfers a contiguous tensor. From a GPU it passes in pieces through one buffer, which stays in the cache. */
    private static void throughHost(Tensor tensor, Transfer transfer) throws IOException {
        if (tensor.isPlain()) {
            transfer.run(tensor, tensor);
            return;
        }
        long step = BUFFER / tensor.dtype().bytes();
        Tensor flat = tensor.view(-1);
        Tensor buffer = Tensors.empty(tensor.dtype(), Device.CPU, Math.min(step, flat.count()));
        for (long from = 0; from < flat.count(); from += step) {
            try (Scope scope = Scope.open()) {
                long count = Math.min(step, flat.count() - from);
                transfer.run(flat.narrow(0, from, count), buffer.narrow(0, 0, count));
            }
        }
    }

    private static byte[] bytes(SocketChannel from, int count) throws IOException {
        byte[] bytes = new byte[count];
        move(MemorySegment.ofArray(bytes), from::read);
        return bytes;
    }

    @FunctionalInterface
    private interface ByteMover {
        int move(ByteBuffer buffer) throws IOException;
    }

    private static void move(MemorySegment memory, ByteMover mover) throws IOException {
        for (long from = 0; from < memory.byteSize(); from += PIECE) {
            ByteBuffer buffer = memory.asSlice(from, Math.min(PIECE, memory.byteSize() - from)).asByteBuffer();
            while (buffer.hasRemaining()) { if (mover.move(buffer) < 0) { throw new EOFException(); } }
        }
    }

    /**
     * Reads a tensor from another rank.
     *
     * @param place receives the values; must have the same shape and type
     * @throws LostPeerException if the rank has ended
     */
    public void read(int rank, String name, Tensor place) { read(rank, name, place, -1, 0, 0); }

    /**
     * As {@link #read(int, String, Tensor)}, for {@code length} entries from {@code start} along an axis.
     *
     * @param place has {@code length} entries along that axis
     */
    public synchronized void read(int rank, String name, Tensor place, int axis, long start, long length) {
        try (Scope scope = Scope.open()) {
            silent.set(0);
            SocketChannel channel = channel(rank);
            reading = Optional.of(channel);
            Optional<GpuTransfers> direct = gpus
                    .filter(transfers -> rank != ranks.rank() && transfers.canReceive(place));
            byte[] asked = name.getBytes(StandardCharsets.UTF_8);
            ByteBuffer request = ByteBuffer.allocate(Integer.BYTES + asked.length + PART).putInt(asked.length)
                    .put(asked).putInt(axis).putLong(start).putLong(length)
                    .putInt(direct.isPresent() ? ranks.rank() : BY_SOCKET);
            move(MemorySegment.ofArray(request.array()), channel::write);
            Tensor whole = place.raw().is_contiguous()
                    ? place
                    : Tensors.empty(place.dtype(), place.device(), place.shape());
            if (direct.isPresent()) {
                direct.get().receive(whole, rank, channel);
            } else {
                receive(whole, channel);
            }
            if (whole != place) { place.copyFrom(whole); }
        } catch (IOException e) {
            String reason = silent.get() > patience.toSeconds()
                    ? "no answer for " + patience.toSeconds() + " s"
                    : e.toString();
            throw new LostPeerException("rank " + ranks.rank() + " of " + ranks.size() + " cannot read " + name
                    + " from rank " + rank + " (" + reason
                    + "): it ended or cannot be reached. Check its output for the"
                    + " cause", e);
        } finally {
            reading = Optional.empty();
        }
    }

    private void receive(Tensor place, SocketChannel channel) throws IOException {
        throughHost(place, (piece, near) -> {
            move(near.memory(), buffer -> {
                silent.set(0);
                return channel.read(buffer);
            });
            if (near != piece) { piece.copyFrom(near); }
        });
    }

    private SocketChannel channel(int rank) throws IOException {
        SocketChannel known = channels.get(rank);
        if (known != null) { return known; }
        SocketChannel channel = SocketChannel.open(peers.get(rank).place());
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        move(MemorySegment.ofArray(peers.get(rank).secret()), channel::write);
        channels.put(rank, channel);
        return channel;
    }

    /** Stops serving. All ranks must have finished reading. */
    @Override public void close() {
        try {
            server.close();
            for (SocketChannel each : channels.values()) { each.close(); }
            for (SocketChannel each : clients) { each.close(); }
        } catch (IOException ended) {
            // the connections are being closed anyway
        }
    }
}
