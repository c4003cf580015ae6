package dev.hone.tensor.collective;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.tensor.Engine;
import org.bytedeco.pytorch.TCPStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts of all ranks, with the one store that torchrun's agent keeps for all of them. */
@Tag("slow")
class RendezvousTest {
    private static final Duration ARRIVAL = Duration.ofSeconds(60);

    private static TCPStore agent() {
        Engine.start();
        return Rendezvous.server(InetAddress.getLoopbackAddress(), 0, 2, ARRIVAL);
    }

    private static Rank rank(int rank, TCPStore agent) {
        return new Rank(rank, 2, rank, 2, "127.0.0.1", agent.getPort() & 0xFFFF, true);
    }

    @Test
    void eachRestartBeginsWithoutTheWordsOfTheLastOne() throws Exception {
        try (TCPStore agent = agent()) {
            for (int restart = 0; restart < 3; restart++) {
                byte[] word = {(byte) restart};
                assertThat(RankThreads.run(List.of(rank(0, agent), rank(1, agent)), 1, ranks -> {
                    boolean old = ranks.published("checkpoint/1/1").isPresent();
                    ranks.sum(0);
                    if (!ranks.isFirst()) { ranks.publish("checkpoint/1/1", word); }
                    ranks.sum(0);
                    byte heard = ranks.published("checkpoint/1/1").orElseThrow()[0];
                    ranks.sum(0); // else the first rank may close the store before the other one has read it
                    return old + " " + heard;
                })).containsOnly("false " + restart);
            }
        }
    }

    /** On several hosts a rank is started again while the others still find out that it died. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRankThatIsEarlyWaitsForTheNextFirstOne(boolean hosted) throws Exception {
        try (TCPStore agent = agent(); ExecutorService others = Executors.newCachedThreadPool()) {
            int port = RankThreads.freePort();
            IntFunction<Rank> rank = each -> hosted ? rank(each, agent) : Rank.local(each, 2, port);
            Future<ProcessGroup> second = others.submit(() -> ProcessGroup.join(rank.apply(1), ARRIVAL, 1));
            ProcessGroup first = ProcessGroup.join(rank.apply(0), ARRIVAL, 1);
            second.get();
            Future<ProcessGroup> early = others.submit(() -> ProcessGroup.join(rank.apply(1), ARRIVAL, 1));
            assertThatThrownBy(() -> early.get(300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
            second.get().close();
            first.close();
            Future<ProcessGroup> next = others.submit(() -> ProcessGroup.join(rank.apply(0), ARRIVAL, 1));
            Future<double[]> sum = others.submit(() -> early.get().sum(2));
            assertThat(next.get().sum(1)).containsExactly(3);
            assertThat(sum.get()).containsExactly(3);
            others.submit(early.get()::close);
            next.get().close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "id"})
    void aStoreThatEndsJustAfterTheConnectionIsLeft(String id) {
        Rank early;
        TCPStore connection;
        try (TCPStore old = agent()) {
            early = rank(1, old);
            connection = Rendezvous.client(early.masterAddress(), early.masterPort(), 2, ARRIVAL);
        }
        assertThat(new Rendezvous(early, InetAddress.getLoopbackAddress(), ARRIVAL).enter(connection, id, () -> true))
                .isFalse();
    }

    /** The master's name is not even resolved. The list of sockets has those of the stores and of Gloo. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void ranksOfOneHostListenOnlyOnItsLoopbackAddress() throws Exception {
        Set<String> before = listeners();
        int port = RankThreads.freePort();
        List<Set<String>> seen = RankThreads.run(
                IntStream.range(0, 2).mapToObj(rank -> new Rank(rank, 2, rank, 2, "first.invalid", port, false))
                        .toList(),
                2,
                ranks -> {
                    Set<String> now = listeners();
                    ranks.sum(0);
                    return now;
                });
        assertThat(seen.getFirst()).filteredOn(each -> !before.contains(each)).hasSizeGreaterThan(3)
                .contains("0100007F:%04X".formatted(port)).allMatch(each -> each.contains("0100007F:"));
    }

    /** The addresses and ports on which this process listens, in hexadecimal digits. */
    private static Set<String> listeners() throws IOException {
        Set<String> own = new HashSet<>();
        for (File descriptor : new File("/proc/self/fd").listFiles()) {
            try {
                own.add(Files.readSymbolicLink(descriptor.toPath()).toString());
            } catch (NoSuchFileException closed) {
                // such as the one that has listed the folder
            }
        }
        List<String> sockets = new ArrayList<>(Files.readAllLines(Path.of("/proc/net/tcp")));
        if (Files.exists(Path.of("/proc/net/tcp6"))) { sockets.addAll(Files.readAllLines(Path.of("/proc/net/tcp6"))); }
        return sockets.stream().map(line -> line.strip().split(" +"))
                .filter(words -> words[3].equals("0A") && own.contains("socket:[" + words[9] + "]"))
                .map(words -> words[1])
                .collect(Collectors.toSet());
    }

    @Test
    void aStoreOfSeveralHostsListensEverywhereOnlyIfItsAddressIsUnknown() {
        InetAddress local = InetAddress.ofLiteral("127.0.1.1");
        assertThat(Rendezvous.listening(new Rank(0, 2, 0, 1, "127.0.1.1", 1, false), local)).contains(local);
        assertThat(Rendezvous.listening(new Rank(0, 2, 0, 1, "node1", 1, false), local)).isEmpty();
    }

    @Test
    void aPortInUseIsNamed() {
        try (TCPStore other = agent()) {
            assertThatThrownBy(() -> ProcessGroup.join(Rank.local(0, 2, other.getPort() & 0xFFFF), ARRIVAL, 1))
                    .hasMessageContaining("of 127.0.0.1 is in use");
        }
    }

    @Test
    void missingRanksAreNamed() throws Exception {
        Rank first = Rank.local(0, 3, RankThreads.freePort());
        assertThatThrownBy(() -> ProcessGroup.join(first, Duration.ofMillis(200), 1))
                .hasMessageContaining("missing: rank 1, rank 2");
    }
}
