package dev.hone.tensor.collective;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import org.bytedeco.pytorch.Work;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ranks that are alive, but wait for each other. A second Gloo group stands in for NCCL. */
@Tag("slow")
class StalledRanksTest {
    private static final Duration ARRIVAL = Duration.ofMinutes(1);

    @AfterEach
    void usualTimeout() { System.clearProperty(ProcessGroup.TIMEOUT); }

    private static void connect(ProcessGroup group, Consumer<Work> order) {
        Rank rank = Rank.local(group.rank(), group.size(), 1);
        Transport gloo = ProcessGroup.group(rank, group.address(), group.store("direct", rank), ARRIVAL);
        group.connected(new Transport(gloo.backend(), gloo.kind(), order));
    }

    /** The lock is the GPU's stream: while it waits for an operation, no weights can be copied. */
    @Test
    void aRankThatIsAheadStillServesItsWeights() throws Exception {
        System.setProperty(ProcessGroup.TIMEOUT, "20");
        CountDownLatch ahead = new CountDownLatch(1);
        List<Double> sums = RankThreads.run(2, ranks -> {
            Object stream = new Object();
            try (TensorServer server = new TensorServer(ranks); Scope scope = Scope.open()) {
                connect((ProcessGroup) ranks, work -> {
                    synchronized (stream) {
                        work._wait();
                    }
                });
                server.lend("weights", () -> {
                    synchronized (stream) {
                        return Tensors.full(3, DType.FLOAT32, 1);
                    }
                });
                Tensor value = Tensors.full(1, DType.FLOAT32, 1);
                if (!ranks.isFirst()) {
                    ahead.await();
                    for (int layer = 0; layer < 200; layer++) { server.read(0, "weights", value); }
                }
                Collective.Pending sum = ranks.beginAllReduce(value);
                ahead.countDown();
                sum.await();
                return value.item();
            }
        });
        assertThat(sums).containsExactly(4.0, 4.0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"host", "direct", "direct with sharding"})
    void aRankThatDoesNotBeginAnOperationIsNamed(String transport) throws Exception {
        System.setProperty(ProcessGroup.TIMEOUT, "3");
        int port = RankThreads.freePort();
        IntFunction<ProcessGroup> join = rank -> {
            ProcessGroup group = ProcessGroup.join(Rank.local(rank, 2, port), ARRIVAL, Duration.ofSeconds(2), 1);
            if (transport.endsWith("sharding")) { group.serveTensors(); }
            if (transport.startsWith("direct")) { connect(group, work -> {}); }
            return group;
        };
        try (ExecutorService other = Executors.newSingleThreadExecutor()) {
            Future<ProcessGroup> second = other.submit(() -> join.apply(1));
            try (ProcessGroup first = join.apply(0); ProcessGroup _ = second.get()) {
                assertThatThrownBy(() -> {
                    first.sum(1);
                    while (first.published("never").isEmpty()) { Thread.sleep(50); } // only the device waits
                }).isInstanceOf(LostPeerException.class)
                        .hasMessageContainingAll("rank 0 has waited 3 s", "rank 1 did not begin", "--resume");
            }
        }
    }

    @Test
    void aRankCanWaitBeyondTheTimeout() throws Exception {
        System.setProperty(ProcessGroup.TIMEOUT, "3");
        int port = RankThreads.freePort();
        IntFunction<ProcessGroup> join = rank -> ProcessGroup.join(Rank.local(rank, 2, port), ARRIVAL,
                Duration.ofSeconds(2), 1);
        try (ExecutorService other = Executors.newSingleThreadExecutor()) {
            Future<ProcessGroup> joining = other.submit(() -> join.apply(1));
            try (ProcessGroup first = join.apply(0); ProcessGroup second = joining.get()) {
                second.allowLongWaits();
                Future<double[]> sum = other.submit(() -> second.sum(2));
                assertThatThrownBy(() -> sum.get(4, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
                assertThat(first.sum(1)).containsExactly(3).isEqualTo(sum.get());
            }
        }
    }

    @Test
    void aRankThatSendsNoWeightsIsNamed() throws Exception {
        System.setProperty(ProcessGroup.TIMEOUT, "1");
        CompletableFuture<Tensor> never = new CompletableFuture<>();
        CountDownLatch failed = new CountDownLatch(1);
        RankThreads.run(2, ranks -> {
            try (TensorServer server = new TensorServer(ranks); Scope scope = Scope.open()) {
                server.lend("weights", never::join);
                ranks.sum(0);
                if (!ranks.isFirst()) { return failed.await(1, TimeUnit.MINUTES); }
                assertThatThrownBy(() -> server.read(1, "weights", Tensors.zeros(DType.FLOAT32, 1)))
                        .hasMessageContaining("from rank 1 (no answer for 1 s)");
                failed.countDown();
                return true;
            }
        });
    }
}
