package dev.hone.tensor.collective;

import module java.base;
import dev.hone.config.io.Log;
import org.bytedeco.javacpp.SizeTPointer;
import org.bytedeco.javacpp.chrono.Milliseconds;
import org.bytedeco.pytorch.ByteVector;
import org.bytedeco.pytorch.IntOptional;
import org.bytedeco.pytorch.StringVector;
import org.bytedeco.pytorch.TCPStore;
import org.bytedeco.pytorch.TCPStoreOptions;

/**
 * Opens the store in which the ranks find each other. Rank 0 opens a new store at every start, so no rank reads keys of
 * an earlier start. torchrun keeps one store for all restarts; rank 0 publishes only the address of the new store
 * there.
 */
final class Rendezvous {
    private static final String PLACE = "hone/store";
    private static final String ID = "hone/id";
    private static final String JOINED = "hone/joined/";
    /** Timeout of one connection attempt, in milliseconds. */
    private static final int ATTEMPT = 5_000;
    private static final Duration BETWEEN = Duration.ofMillis(100);

    private final Rank rank;
    private final InetAddress address;
    private final long end;

    /**
     * The address of a store.
     *
     * @param id random identifier that distinguishes the store from another program at the same port; empty = not
     *     checked
     */
    private record Place(String host, int port, String id) {}

    Rendezvous(Rank rank, InetAddress address, Duration arrival) {
        this.rank = rank;
        this.address = address;
        this.end = System.nanoTime() + arrival.toNanos();
    }

    /**
     * Opens the store and waits for all ranks.
     *
     * @param address of this host, as seen by the other hosts
     * @param arrival how long to wait for the other ranks
     */
    static TCPStore open(Rank rank, InetAddress address, Duration arrival) {
        Rendezvous here = new Rendezvous(rank, address, arrival);
        TCPStore store = rank.rank() == 0 ? here.create() : here.join();
        here.awaitAll(store);
        return store;
    }

    /**
     * Opens a store that listens only on one address of this host.
     *
     * @param port 0 = any free port
     */
    static TCPStore server(InetAddress address, int port, int ranks, Duration patience) {
        BoundSocket socket = BoundSocket.listen(address, port);
        return store(address.getHostAddress(), socket.port(), ranks, true, Optional.of(socket), patience.toMillis());
    }

    /** Connects to the store of another rank and retries until it listens. */
    static TCPStore client(String host, int port, int ranks, Duration patience) {
        long end = System.nanoTime() + patience.toNanos();
        while (true) {
            Optional<TCPStore> store = reach(host, port, ranks, left(end));
            if (store.isPresent()) { return store.get(); }
            pause(end, "no process listens on this port");
        }
    }

    /** @param socket of a server; without one, it listens on all addresses */
    private static TCPStore store(String host, int port, int ranks, boolean server, Optional<BoundSocket> socket,
            long milliseconds) {
        try (TCPStoreOptions options = new TCPStoreOptions();
                IntOptional descriptor = socket.map(each -> new IntOptional(each.descriptor()))
                        .orElseGet(IntOptional::new);
                SizeTPointer size = new SizeTPointer(1);
                Milliseconds patience = new Milliseconds(milliseconds)) {
            size.put(ranks);
            options.port((short) port).isServer(server).numWorkers(size).waitWorkers(false).timeout(patience)
                    .masterListenFd(descriptor);
            return new TCPStore(host, options);
        }
    }

    /**
     * Connects to a store if it already listens. The port is tested first, because the store's client would wait twice
     * as long as its timeout.
     */
    private static Optional<TCPStore> reach(String host, int port, int ranks, long left) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port & 0xFFFF), Math.clamp(left, 1, ATTEMPT));
        } catch (IOException notYet) {
            return Optional.empty();
        }
        try (Milliseconds patience = new Milliseconds(Math.max(ATTEMPT, left))) {
            TCPStore store = store(host, port, ranks, false, Optional.empty(), ATTEMPT);
            store.setTimeout(patience);
            return Optional.of(store);
        } catch (RuntimeException endedMeanwhile) {
            return Optional.empty();
        }
    }

    /** Waits until a host's name exists. Kubernetes publishes the name of a pod only after it has started. */
    static InetAddress resolve(String host, Duration patience) {
        long end = System.nanoTime() + patience.toNanos();
        for (boolean first = true;; first = false) {
            try {
                return InetAddress.getByName(host);
            } catch (UnknownHostException notYet) {
                if (first) { Log.message("waiting for the first rank: its name " + host + " is unknown"); }
                pause(end, "the name " + host + " is unknown");
            }
        }
    }

    private static long left(long end) { return TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime()); }

    private static void pause(long end, String reason) {
        if (left(end) <= 0) { throw new IllegalStateException(reason); }
        LockSupport.parkNanos(BETWEEN.toNanos());
    }

    private TCPStore create() {
        Duration patience = Duration.ofMillis(Math.max(1, left(end)));
        TCPStore store = listening(rank, rank.hosted() ? address : resolve(rank.masterAddress(), patience))
                .map(own -> server(own, rank.hosted() ? 0 : rank.masterPort(), rank.size(), patience))
                .orElseGet(() -> store(rank.hosted() ? address.getHostAddress() : rank.masterAddress(),
                        rank.hosted() ? 0 : rank.masterPort(), rank.size(), true, Optional.empty(),
                        patience.toMillis()));
        store.add(JOINED + 0, 1);
        if (rank.hosted()) {
            String id = UUID.randomUUID().toString();
            set(store, ID, id);
            try (TCPStore agent = agent()) {
                set(agent, PLACE, address.getHostAddress() + " " + (store.getPort() & 0xFFFF) + " " + id);
            }
        }
        return store;
    }

    /**
     * The address at which the other ranks reach the first rank's store.
     *
     * @return empty if only they know it: the master's address belongs to a gateway, or the host's name is a loopback
     *         address only on the host itself
     */
    static Optional<InetAddress> listening(Rank rank, InetAddress master) {
        try {
            boolean own = master.isLoopbackAddress()
                    ? rank.isOnOneHost()
                    : NetworkInterface.getByInetAddress(master) != null;
            return own ? Optional.of(master) : Optional.empty();
        } catch (SocketException e) {
            throw new UncheckedIOException(e);
        }
    }

    private TCPStore agent() {
        return client(rank.masterAddress(), rank.masterPort(), rank.size(), Duration.ofMillis(Math.max(1, left(end))));
    }

    private static void set(TCPStore store, String key, String value) {
        try (ByteVector bytes = new ByteVector(value.getBytes(StandardCharsets.US_ASCII))) {
            store.set(key, bytes);
        }
    }

    private static Optional<String> get(TCPStore store, String key) {
        try (StringVector keys = new StringVector(key)) {
            if (!store.check(keys)) { return Optional.empty(); }
        }
        try (ByteVector bytes = store.get(key)) {
            return Optional.of(new String(bytes.get(), StandardCharsets.US_ASCII));
        }
    }

    private TCPStore join() {
        try (TCPStore agent = rank.hosted() ? agent() : null) {
            Supplier<Optional<Place>> published = () -> agent == null
                    ? Optional.of(new Place(rank.masterAddress(), rank.masterPort(), ""))
                    : get(agent, PLACE).map(this::place);
            while (true) {
                Optional<Place> place = published.get();
                Optional<TCPStore> store = place
                        .flatMap(each -> reach(each.host(), each.port(), rank.size(), left(end)));
                if (store.isPresent() && enter(store.get(), place.get().id(), () -> published.get().equals(place))) {
                    return store.get();
                }
                pause(end, "the first rank has not joined");
            }
        }
    }

    /**
     * Registers this rank in a store. If the rank has joined it before, the store belongs to an earlier start that failed.
     * The rank then waits for the store's end, which can come during any of these calls.
     *
     * @return whether the rank has joined; otherwise the connection is closed
     */
    boolean enter(TCPStore store, String id, BooleanSupplier isLatest) {
        try {
            boolean ours = id.isEmpty() || get(store, ID).filter(id::equals).isPresent();
            if (ours && store.add(JOINED + rank.rank(), 1) == 1) { return true; }
            while (ours && isLatest.getAsBoolean() && left(end) > 0) {
                store.add(JOINED + rank.rank(), 0);
                LockSupport.parkNanos(BETWEEN.toNanos());
            }
        } catch (RuntimeException ended) {
            // the next store belongs to the new start
        }
        store.close();
        return false;
    }

    /** If the launcher's host name resolves to a loopback address, other hosts must use the name. */
    private Place place(String text) {
        String[] words = text.split(" ");
        boolean local = words[0].startsWith("127.") || words[0].equals("0:0:0:0:0:0:0:1");
        return new Place(local && !rank.isOnOneHost() ? rank.masterAddress() : words[0], Integer.parseInt(words[1]),
                words[2]);
    }

    private void awaitAll(TCPStore store) {
        while (true) {
            List<Integer> missing = IntStream.range(0, rank.size()).filter(each -> get(store, JOINED + each).isEmpty())
                    .boxed().toList();
            if (missing.isEmpty()) { return; }
            pause(end, "missing: " + missing.stream().map(each -> "rank " + each).collect(Collectors.joining(", ")));
        }
    }
}
