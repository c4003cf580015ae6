package dev.hone.tensor.collective;

import module java.base;
import dev.hone.tensor.CLibrary;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Gpu;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.system.SystemFiles;
import org.bytedeco.javacpp.Loader;
import org.bytedeco.javacpp.chrono.Milliseconds;
import org.bytedeco.pytorch.ByteVector;
import org.bytedeco.pytorch.GlooDeviceVector;
import org.bytedeco.pytorch.LongVector;
import org.bytedeco.pytorch.ProcessGroupGloo;
import org.bytedeco.pytorch.StringVector;
import org.bytedeco.pytorch.TCPStore;
import org.bytedeco.pytorch.TensorVector;
import org.bytedeco.pytorch.Work;
import org.bytedeco.pytorch.global.torch_gloo;
import org.bytedeco.pytorch.gloo.Device;
import org.jspecify.annotations.Nullable;

/**
 * Ranks connected by libtorch's c10d: they meet in a TCPStore ({@link Rendezvous}) and communicate through Gloo.
 * Tensors on GPUs go through {@link Nccl} if all ranks support it, otherwise through host memory.
 */
public final class ProcessGroup implements Collective {
    /** Longest wait for ranks that do other work, such as evaluating, saving or generating samples. */
    private static final Duration PATIENCE = Duration.ofHours(2);
    /** System property that replaces this wait, in seconds. */
    static final String TIMEOUT = "hone.collective.timeout";
    /** Timeout of libtorch's backends. This class gives up earlier, because their messages name no rank. */
    private static final Duration BACKEND_TIMEOUT = Duration.ofDays(14);
    private static final Duration POLL = Duration.ofNanos(20_000);
    /**
     * Time without a heartbeat after which a rank counts as lost. A full disk or low memory delays a process for less
     * time.
     */
    private static final Duration SILENCE = Duration.ofSeconds(60);
    private static final Duration BEAT = Duration.ofSeconds(2);
    private static final int CHECKS = 4;
    /** Elements per rank in one transfer. Splitting large tensors keeps the temporary buffers small. */
    private static final long ROUND = 8 << 20;
    /** Elements of all ranks in one transfer. */
    private static final long ROUNDS = 64 << 20;
    private static final String INTERFACE = "GLOO_SOCKET_IFNAME";

    private final Rank rank;
    private final InetAddress address;
    private final TCPStore store;
    private final Transport host;
    private final Heartbeat heartbeat;
    private final Duration arrival;
    private final Duration silence;
    private volatile Duration patience = patience();
    private final Progress progress;
    private final List<ProcessGroup> parts = new ArrayList<>();
    private Collective context = ALONE;
    private boolean gpus;
    private int sharers = 1;
    private int coreSharers = 1;
    private Optional<Transport> gpu = Optional.empty();
    private Optional<GpuTransfers> transfers = Optional.empty();
    private int splits;
    private volatile boolean lost;
    private volatile boolean stalled;
    private boolean serves;
    private volatile boolean closed;
    private volatile boolean gone;
    private long sent;
    private long waited;

    private ProcessGroup(Rank rank, InetAddress address, TCPStore store, Transport host, Heartbeat heartbeat,
            Duration arrival, Duration silence, Progress progress) {
        this.rank = rank;
        this.address = address;
        this.store = store;
        this.host = host;
        this.heartbeat = heartbeat;
        this.arrival = arrival;
        this.silence = silence;
        this.progress = progress;
        heartbeat.carry(progress);
    }

    @Override public void allowLongWaits() { patience = BACKEND_TIMEOUT; }

    /** The longest wait for a rank that is alive. */
    static Duration patience() {
        String seconds = System.getProperty(TIMEOUT, Long.toString(PATIENCE.toSeconds()));
        if (!seconds.matches("[1-9]\\d{0,5}")) {
            throw new LostPeerException("found -D" + TIMEOUT + "=" + seconds + ", expected 1 to 999999 seconds", null);
        }
        return Duration.ofSeconds(Long.parseLong(seconds));
    }

    /**
     * Notes that a {@link TensorServer} copies from this rank's GPU. Its stream must then never wait for an unfinished
     * operation: a slower rank may need a copy before it can join that operation.
     */
    void serveTensors() {
        serves = true;
        parts.forEach(ProcessGroup::serveTensors);
    }

    /** Allows transfers between pairs of GPUs; empty without NCCL. All ranks call this together. */
    Optional<GpuTransfers> connectPairs(dev.hone.tensor.Device device) {
        Transport transport = transport(device);
        if (transport != host) { orderWith(new GpuTransfers(transport, device, rank(), this::abort)); }
        return transfers;
    }

    private void orderWith(GpuTransfers pairs) {
        transfers = Optional.of(pairs);
        parts.forEach(part -> part.orderWith(pairs));
    }

    /**
     * Connects to the other ranks and forms context-parallel groups.
     *
     * @param arrival how long to wait for them
     * @param contextSize ranks in each {@link #context}; divides the number of ranks
     * @throws LostPeerException if a rank does not join in time, or if the port is in use
     */
    public static ProcessGroup join(Rank rank, Duration arrival, int contextSize) {
        return join(rank, arrival, SILENCE, contextSize);
    }

    /** @param silence time without a heartbeat after which a rank counts as lost */
    static ProcessGroup join(Rank given, Duration arrival, Duration silence, int contextSize) {
        Rank rank = given.meetingLocally();
        patience(); // reports a wrong value before the ranks meet
        Engine.start();
        Loader.load(torch_gloo.class);
        try {
            InetAddress address = address(rank, Rendezvous.resolve(rank.masterAddress(), arrival));
            TCPStore store = Rendezvous.open(rank, address, arrival);
            Transport group = group(rank, address, store, arrival);
            Heartbeat heartbeat = new Heartbeat(store, rank,
                    silence.compareTo(SILENCE) < 0 ? silence.dividedBy(10) : BEAT);
            ProcessGroup all = new ProcessGroup(rank, address, store, group, heartbeat, arrival, silence,
                    new Progress("progress/", IntStream.range(0, rank.size()).boxed().toList(), rank.rank()));
            all.compare(rank.localRank());
            if (contextSize > 1) { all.context = all.split(rank.rank() / contextSize); }
            return all;
        } catch (RuntimeException e) {
            throw new LostPeerException(String.format(Locale.ROOT, "rank %d of %d could not reach the other ranks at"
                    + " %s:%d within %d s (%s), expected all %d ranks there. Check their output, and that the port is"
                    + " free and open between the hosts. If a host has several networks, name the interface in %s",
                    rank.rank(), rank.size(), rank.masterAddress(), rank.masterPort(), arrival.toSeconds(), reason(e),
                    rank.size(), INTERFACE), e);
        }
    }

    /** Each group gets a separate store, because the binding aborts when one store is split by key prefixes. */
    @Override public Collective split(int part) {
        List<byte[]> all = gather(ByteBuffer.allocate(Integer.BYTES).putInt(part).array());
        List<Integer> members = IntStream.range(0, size())
                .filter(each -> ByteBuffer.wrap(all.get(each)).getInt() == part)
                .boxed().toList();
        String key = "split/" + splits++ + "/" + members.getFirst();
        if (members.size() == 1) { return ALONE; }
        Rank among = rank.among(members);
        TCPStore groupStore = store(key, among);
        ProcessGroup group = new ProcessGroup(among, address, groupStore, group(among, address, groupStore, arrival),
                heartbeat, arrival, silence, progress.among(key, members));
        group.serves = serves;
        group.transfers = transfers;
        group.gpus = gpus || gpu.isPresent();
        group.sharers = sharers;
        parts.add(group);
        return group;
    }

    /** Opens another store for some of the ranks; its address is in the common store. */
    TCPStore store(String key, Rank among) {
        if (among.rank() == 0) {
            TCPStore server = Rendezvous.server(address, 0, among.size(), arrival);
            publish(key, (address.getHostAddress() + " " + server.getPort()).getBytes(StandardCharsets.US_ASCII));
            return server;
        }
        try (ByteVector place = store.get(key)) {
            String[] found = new String(place.get(), StandardCharsets.US_ASCII).split(" ");
            return Rendezvous.client(found[0], Integer.parseInt(found[1]), among.size(), arrival);
        }
    }

    static Transport group(Rank rank, InetAddress address, TCPStore store, Duration arrival) {
        try (Milliseconds meeting = new Milliseconds(arrival.toMillis());
                Milliseconds patience = new Milliseconds(BACKEND_TIMEOUT.toMillis());
                ProcessGroupGloo.Options options = new ProcessGroupGloo.Options(meeting);
                Device device = ProcessGroupGloo.createDeviceForHostname(address.getHostAddress());
                GlooDeviceVector devices = new GlooDeviceVector(device)) {
            options.devices(devices).threads(2);
            ProcessGroupGloo group = CLibrary.muted(
                    () -> new ProcessGroupGloo(store, rank.rank(), rank.size(), options)); // Gloo prints a greeting
            group.setTimeout(patience);
            return new Transport(group, dev.hone.tensor.Device.Kind.CPU);
        }
    }

    /**
     * The address of the network interface that leads to the first rank. Gloo would use the address of the host name,
     * which often belongs to another network.
     */
    private static InetAddress address(Rank rank, InetAddress master) {
        String named = Objects.requireNonNullElse(System.getenv(INTERFACE), "");
        try (DatagramSocket socket = new DatagramSocket()) {
            if (!named.isEmpty()) {
                return Optional.ofNullable(NetworkInterface.getByName(named.split(",")[0]))
                        .flatMap(found -> found.inetAddresses()
                                .min(Comparator.comparing(Inet6Address.class::isInstance)))
                        .orElseThrow(() -> new IOException(INTERFACE + " names " + named + ", which this host lacks"));
            }
            if (rank.isOnOneHost() && !master.isLoopbackAddress()) { return InetAddress.getLoopbackAddress(); }
            socket.connect(master, rank.masterPort()); // sends nothing
            return socket.getLocalAddress();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override public int rank() { return rank.rank(); }

    @Override public int size() { return rank.size(); }

    @Override public int localSize() { return rank.localSize(); }

    @Override public int gpuSharers() { return sharers; }

    /** The ranks of this host that run on the same processors, with this one. Slurm can give each rank its own. */
    public int coreSharers() { return coreSharers; }

    @Override public InetAddress address() { return address; }

    @Override public Collective context() { return context; }

    @Override public long sentBytes() { return sent + parts.stream().mapToLong(ProcessGroup::sentBytes).sum(); }

    /** Finds out whether all ranks have a GPU, and how many use the same GPU and the same processors. */
    private void compare(int localRank) {
        int devices = Engine.cudaDevices();
        String local = devices == 0
                ? "none"
                : Gpu.identifier(dev.hone.tensor.Device.cuda(localRank % devices));
        List<String> all = gatherText(local);
        gpus = !all.contains("none");
        sharers = devices == 0 ? 1 : Collections.frequency(all, local);
        String processors = address.getHostAddress() + " " + SystemFiles.allowedProcessors();
        coreSharers = Math.min(localSize(), Collections.frequency(gatherText(processors), processors));
        sent = 0;
        waited = 0;
    }

    private List<String> gatherText(String text) {
        return gather(text.getBytes(StandardCharsets.US_ASCII)).stream()
                .map(bytes -> new String(bytes, StandardCharsets.US_ASCII)).toList();
    }

    /** Selects the transport for a tensor. All ranks call this with tensors on the same kind of device. */
    private Transport transport(Tensor tensor) { return transport(tensor.device()); }

    private Transport transport(dev.hone.tensor.Device device) {
        dev.hone.tensor.Device.Kind kind = device.kind();
        if (gpus && kind == dev.hone.tensor.Device.Kind.CUDA) {
            gpus = false; // connects once
            Nccl.connect(this, rank, device, BACKEND_TIMEOUT).ifPresent(this::connected);
        }
        return gpu.filter(transport -> transport.kind() == kind).orElse(host);
    }

    /** Uses another transport for tensors in the memory that it reads. */
    void connected(Transport direct) {
        gpu = Optional.of(direct);
        Thread.ofPlatform().daemon().name("hone-direct-" + rank()).start(this::guard);
    }

    /**
     * Ends operations between GPUs if another rank is lost or does not join them. The host may be waiting inside
     * CUDA, so only this thread notices.
     */
    private void guard() {
        long lastReceived = heartbeat.received();
        long lastBegun = 0;
        long waits = 0;
        for (int silent = 0; !closed && !lost;) {
            LockSupport.parkNanos(silence.dividedBy(CHECKS).toNanos());
            long now = heartbeat.received();
            silent = now == lastReceived ? silent + 1 : 0;
            lastReceived = now;
            waits = progress.begun() == lastBegun && !progress.missing().isEmpty() ? waits + 1 : 0;
            lastBegun = progress.begun();
            if (isTooLong(waits)) { stalled = true; }
            if ((silent == CHECKS || lost || stalled) && !closed) { abort(); }
        }
    }

    private void abort() {
        lost = true;
        gone = true;
        gpu.ifPresent(Transport::abort);
    }

    /** Checks are counted instead of time, because a scheduler may suspend all ranks for hours. */
    private boolean isTooLong(long checks) {
        return silence.dividedBy(CHECKS).multipliedBy(checks).compareTo(patience) >= 0;
    }

    @Override public Pending beginAllReduce(Tensor sum) {
        Transport transport = transport(sum);
        Tensor near = transport.near(sum);
        try (TensorVector tensors = new TensorVector(near.raw())) {
            // ring all-reduce: each rank sends all parts but one, once to sum them and once to distribute the sums
            Work work = begin(transport, () -> transport.backend().allreduce(tensors),
                    2 * bytes(near) * (size() - 1) / size());
            return () -> {
                await(transport, work);
                give(near, sum);
            };
        }
    }

    /**
     * Each rank sends every other rank its part, so each element is sent once and the order of summation is fixed.
     * Large parts are sent in several rounds, and this method then blocks.
     */
    @Override public Pending beginReduceScatter(Tensor whole, Tensor local, long... counts) {
        long most = LongStream.of(counts).max().orElseThrow();
        long step = round(size());
        if (most <= step) { return reduceScatter(whole, local, counts); }
        for (long done = 0; done < most; done += step) {
            try (Scope scope = Scope.open()) {
                long[] now = round(counts, done);
                reduceScatter(Tensors.cat(parts(whole, counts, done), 0),
                        local.narrow(0, Math.min(done, local.count()), now[rank()]), now).await();
            }
        }
        return () -> {};
    }

    private Pending reduceScatter(Tensor whole, Tensor local, long... counts) {
        Transport transport = transport(whole);
        Tensor all = transport.near(whole);
        long part = counts[rank()];
        Tensor parts = Scope.owned(() -> Tensors.empty(whole.dtype(), transport.device(whole), part * size()));
        Work work = exchange(transport, all, counts, parts, evenly(part));
        return () -> {
            await(transport, work);
            try (Scope scope = Scope.open()) {
                Tensor sum = parts.narrow(0, 0, part);
                for (int i = 1; i < size(); i++) { sum.addInPlace(parts.narrow(0, i * part, part)); }
                local.copyFrom(sum);
            }
            parts.close();
            if (all != whole) { all.close(); }
        };
    }

    /** Elements for each rank in one transfer. */
    public static long round(int ranks) { return Math.min(ROUND, ROUNDS / ranks); }

    /** Bytes that a rank sends and receives at a time when it transfers float32 data in several rounds. */
    public static long mostUnderWay(int ranks) { return 2 * round(ranks) * ranks * Float.BYTES; }

    /** The size of each rank's part in the round that begins at element {@code done}. */
    private static long[] round(long[] counts, long done) {
        return LongStream.of(counts).map(count -> Math.clamp(count - done, 0, round(counts.length))).toArray();
    }

    private static List<Tensor> parts(Tensor whole, long[] counts, long done) {
        long[] now = round(counts, done);
        List<Tensor> parts = new ArrayList<>();
        long from = 0;
        for (int i = 0; i < counts.length; i++) {
            parts.add(whole.narrow(0, from + Math.min(done, counts[i]), now[i]));
            from += counts[i];
        }
        return parts;
    }

    @Override public void allGather(Tensor local, Tensor whole) {
        try (Scope scope = Scope.open()) {
            Transport transport = transport(whole);
            Tensor part = local.to(transport.device(whole)).contiguous();
            Tensor near = transport.near(whole);
            await(transport, begin(transport, () -> transport.backend()._allgather_base(near.raw(), part.raw()),
                    bytes(part) * (size() - 1)));
            give(near, whole);
        }
    }

    @Override public void allGather(Tensor local, Tensor whole, long... counts) {
        long most = LongStream.of(counts).max().orElseThrow();
        Transport transport = transport(whole);
        for (long done = 0; done < most; done += round(size())) {
            try (Scope scope = Scope.open()) {
                long[] now = round(counts, done);
                Tensor part = local.narrow(0, Math.min(done, local.count()), now[rank()]).to(transport.device(whole));
                Tensor got = Tensors.empty(whole.dtype(), transport.device(whole), LongStream.of(now).sum());
                await(transport, exchange(transport, Tensors.cat(Collections.nCopies(size(), part), 0),
                        evenly(part.count()), got, now));
                List<Tensor> places = parts(whole, counts, done);
                long from = 0;
                for (int i = 0; i < now.length; i++) {
                    places.get(i).copyFrom(got.narrow(0, from, now[i]));
                    from += now[i];
                }
            }
        }
    }

    @Override public void allToAll(Tensor given, long[] givenCounts, Tensor got, long[] gotCounts) {
        try (Scope scope = Scope.open()) {
            Transport transport = transport(got);
            Tensor near = transport.near(got);
            await(transport,
                    exchange(transport, given.to(transport.device(got)).contiguous(), givenCounts, near, gotCounts));
            give(near, got);
        }
    }

    private long[] evenly(long count) {
        long[] counts = new long[size()];
        Arrays.fill(counts, count);
        return counts;
    }

    /** Sends one part to each rank and receives one from each. */
    private Work exchange(Transport transport, Tensor given, long[] givenCounts, Tensor got, long[] gotCounts) {
        try (LongVector out = new LongVector(gotCounts); LongVector in = new LongVector(givenCounts)) {
            return begin(transport, () -> transport.backend().alltoall_base(got.raw(), given.raw(), out, in),
                    (given.count() - givenCounts[rank()]) * given.dtype().bytes());
        }
    }

    private static long bytes(Tensor tensor) { return tensor.count() * tensor.dtype().bytes(); }

    private static void give(Tensor near, Tensor result) {
        if (near == result) { return; }
        result.copyFrom(near);
        near.close();
    }

    /** Starts an operation in the order that {@link GpuTransfers} needs. */
    private Work begin(Transport transport, Supplier<Work> call, long bytes) {
        if (transport == host || transfers.isEmpty()) { return begin(call, bytes); }
        sum(0); // no rank still waits for weights
        Work work = transfers.get().exclusively(() -> begin(call, bytes));
        sum(0); // no rank asks for weights before all have started
        return work;
    }

    private Work begin(Supplier<Work> call, long bytes) {
        if (lost) { throw abandoned(); }
        progress.begin();
        try {
            sent += bytes;
            return call.get();
        } catch (RuntimeException e) {
            throw lost(reason(e), e);
        }
    }

    @Override public void publish(String key, byte[] word) {
        try (ByteVector bytes = new ByteVector(word)) {
            store.set(key, bytes);
        }
    }

    @Override public Optional<byte[]> published(String key) {
        if (gone) { throw lost("the connection is lost", null); }
        try (StringVector keys = new StringVector(key)) {
            if (!store.check(keys)) { return Optional.empty(); }
            try (ByteVector bytes = store.get(key)) {
                return Optional.of(bytes.get());
            }
        }
    }

    private void await(Transport transport, Work work) {
        try {
            if (transport == host || serves) { awaitOnHost(transport, work); }
            if (transport != host) { transport.order().accept(work); }
            work.close();
        } catch (LostPeerException e) {
            throw e;
        } catch (RuntimeException e) {
            throw lost(reason(e), e);
        }
    }

    private void awaitOnHost(Transport transport, Work work) {
        long lastReceived = heartbeat.received();
        int silent = 0;
        for (long checks = 1; !arrived(transport, work); checks++) {
            long now = heartbeat.received();
            silent = now == lastReceived ? silent + 1 : 0;
            lastReceived = now;
            if (isTooLong(checks)) { stalled = true; }
            if (silent == CHECKS || lost || stalled) { throw abandoned(); }
        }
    }

    /** Gives up the group after a silence or a wait that was too long. */
    private LostPeerException abandoned() {
        lost = true;
        return lost("no heartbeat for " + silence.toSeconds() + " s from " + heartbeat.suspects(), null);
    }

    /** Whether the operation completes within one check interval. */
    private boolean arrived(Transport transport, Work work) {
        long begun = System.nanoTime();
        Duration interval = silence.dividedBy(CHECKS);
        try (Milliseconds longest = new Milliseconds(interval.toMillis())) {
            if (transport == host) { return work._wait(longest); }
            // NCCL's own wait would block the GPU's stream first.
            while (!work.isCompleted()) {
                if (System.nanoTime() - begun > interval.toNanos()) { return false; }
                LockSupport.parkNanos(POLL.toNanos());
            }
            return true;
        } catch (RuntimeException timeIsUp) {
            return work.isCompleted() && work._wait(); // throws the original error again
        } finally {
            waited += System.nanoTime() - begun;
        }
    }

    private LostPeerException lost(String reason, @Nullable Throwable cause) {
        gone = true;
        if (stalled) { return new LostPeerException(progress.stalled(patience), cause); }
        return new LostPeerException("rank " + rank.rank() + " of " + rank.size() + " lost another rank (" + reason
                + "): it ended or cannot be reached. Check its output for the cause. Restart all ranks with --resume to"
                + " continue from the last checkpoint", cause);
    }

    /** The first line of the binding's message, without its C++ source position and stack trace. */
    private static String reason(RuntimeException e) {
        return String.valueOf(e.getMessage()).lines().findFirst().orElse("").replaceFirst("^\\[\\S+:\\d+] ", "");
    }

    @Override
    public double waited() { return waited / 1e9 + parts.stream().mapToDouble(ProcessGroup::waited).sum(); }

    @Override public void close() {
        closed = true;
        heartbeat.close();
        if (isLost()) { return; } // closing would block on an operation that never completes
        end();
    }

    /** Returns why this process cannot use NCCL between GPUs, or empty if it can. */
    public static Optional<String> ncclProblem() {
        return Optional.of(Nccl.localProblem()).filter(found -> !found.isEmpty());
    }

    private boolean isLost() { return lost || parts.stream().anyMatch(ProcessGroup::isLost); }

    private void end() {
        closed = true;
        parts.forEach(ProcessGroup::end);
        gpu.ifPresent(Transport::close);
        host.close();
        store.close();
    }
}
