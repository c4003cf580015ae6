package dev.hone.tensor.collective;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class CollectiveTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void everyRankGetsTheSameSums(int size) throws Exception {
        List<float[]> sums = RankThreads.run(size, ranks -> {
            try (Scope scope = Scope.open()) {
                float[] local = new float[1001];
                for (int i = 0; i < local.length; i++) { local[i] = (float) Math.sin(i + 1000 * ranks.rank()); }
                Tensor sum = Tensors.of(local, 7, 143);
                ranks.allReduce(sum);
                return sum.toFloats();
            }
        });
        assertThat(sums).hasSize(size).allSatisfy(each -> assertThat(each).isEqualTo(sums.getFirst()));
        double expected = IntStream.range(0, size).mapToDouble(rank -> Math.sin(500 + 1000 * rank)).sum();
        assertThat((double) sums.getFirst()[500]).isCloseTo(expected, within(1e-6));
    }

    private static org.assertj.core.data.Offset<Double> within(double gap) {
        return org.assertj.core.data.Offset.offset(gap);
    }

    /** Of which one is nobody's: rank r gets r numbers. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void partsOfASumAndTheWholeOfParts(int size) throws Exception {
        long[] counts = size == 1 ? new long[]{3} : LongStream.range(0, size).toArray();
        int all = (int) LongStream.of(counts).sum();
        List<double[]> wholes = RankThreads.run(size, ranks -> {
            try (Scope scope = Scope.open()) {
                Tensor local = Tensors.zeros(DType.FLOAT32, counts[ranks.rank()]);
                Tensor whole = Tensors.of(IntStream.range(0, all).mapToDouble(i -> i + ranks.rank()).toArray(), all)
                        .to(DType.FLOAT32);
                Collective.Pending first = ranks.beginReduceScatter(whole, local, counts);
                Tensor other = Tensors.full(1, DType.FLOAT32, 5);
                Collective.Pending second = ranks.beginAllReduce(other); // two are under way
                first.await();
                second.await();
                assertThat(other.toDoubles()).containsOnly(size);
                Tensor joined = Tensors.zeros(DType.BFLOAT16, all);
                ranks.allGather(local.to(DType.BFLOAT16), joined, counts);
                return joined.toDoubles();
            }
        });
        double extra = size * (size - 1) / 2.0;
        double[] expected = IntStream.range(0, all).mapToDouble(i -> i * size + extra).toArray();
        assertThat(wholes).allSatisfy(each -> assertThat(each).isEqualTo(expected));
    }

    /** A large table travels in rounds. */
    @Test
    void partsMayBeLargerThanWhatTravelsAtATime() throws Exception {
        long[] counts = {5, 9 << 20};
        assertThat(RankThreads.run(2, ranks -> {
            try (Scope scope = Scope.open()) {
                Tensor numbers = Tensors.range(counts[0] + counts[1]).to(DType.FLOAT32); // exact below 2^24
                Tensor local = Tensors.zeros(DType.FLOAT32, counts[ranks.rank()]);
                ranks.beginReduceScatter(numbers.copy(), local, counts).await();
                Tensor whole = Tensors.zerosLike(numbers);
                ranks.allGather(local, whole, counts);
                return whole.sub(numbers.mul(2)).abs().max().item();
            }
        })).containsOnly(0.0);
    }

    @Test
    void aRankReadsWhatAnotherOneLendsWhileThatOneIsBusy() throws Exception {
        List<double[]> read = RankThreads.run(2, ranks -> {
            try (Scope scope = Scope.open(); TensorServer server = new TensorServer(ranks)) {
                Tensor local = Tensors.full(ranks.rank() + 0.5, DType.FLOAT32, 3, 2);
                server.lend("own", () -> local.t()); // of any strides
                ranks.sum(0);
                Tensor place = Tensors.zeros(DType.FLOAT32, 2, 3);
                for (int i = 0; ranks.isFirst() && i < 3; i++) { server.read(1, "own", place); }
                if (ranks.isFirst()) {
                    Tensor column = Tensors.zeros(DType.FLOAT32, 2, 1);
                    server.read(1, "own", column, 1, 2, 1);
                    assertThat(column.toDoubles()).containsExactly(1.5, 1.5);
                }
                ranks.sum(0); // where the other one waits meanwhile
                assertThat(server.sentBytes()).isEqualTo(ranks.isFirst() ? 0 : 3 * 24 + 8);
                return place.toDoubles();
            }
        });
        assertThat(read.getFirst()).containsOnly(1.5);
    }

    @Test
    void partsOfAllTalkAmongThemselves() throws Exception {
        List<List<Double>> sums = RankThreads.run(4, ranks -> {
            Collective neighbours = ranks.split(ranks.rank() / 2);
            Collective peers = ranks.split(ranks.rank() % 2);
            Collective alone = peers.split(peers.rank());
            return List.of(neighbours.sum(ranks.rank())[0], peers.sum(ranks.rank())[0], alone.sum(ranks.rank())[0],
                    (double) peers.rank());
        });
        assertThat(sums).containsExactly(List.of(1.0, 2.0, 0.0, 0.0), List.of(1.0, 4.0, 1.0, 0.0),
                List.of(5.0, 2.0, 2.0, 1.0), List.of(5.0, 4.0, 3.0, 1.0));
    }

    @Test
    void wordsAreHeardOnceTheyAreTold() throws Exception {
        assertThat(RankThreads.run(2, ranks -> {
            boolean early = ranks.published("a word").isPresent();
            ranks.sum(0);
            if (!ranks.isFirst()) { ranks.publish("a word", new byte[]{1, 0, -1}); }
            ranks.sum(0);
            return early + Arrays.toString(ranks.published("a word").orElseThrow());
        })).containsOnly("false[1, 0, -1]");
    }

    @Test
    void whatDiffersInLengthIsGatheredInTheOrderOfRanks() throws Exception {
        List<String> found = RankThreads.run(3, ranks -> {
            try (Scope scope = Scope.open()) {
                int count = 2 - ranks.rank(); // the last has none
                Tensor all = ranks.gather(Tensors.full(ranks.rank(), DType.FLOAT64, count, 2));
                List<byte[]> words = ranks.gather("abc".substring(ranks.rank()).getBytes(StandardCharsets.UTF_8));
                return Arrays.toString(all.shape()) + Arrays.toString(all.toDoubles())
                        + words.stream().map(each -> new String(each, StandardCharsets.UTF_8)).toList()
                        + Arrays.toString(ranks.sum(1, ranks.rank()));
            }
        });
        assertThat(found).containsOnly("[3, 2][0.0, 0.0, 0.0, 0.0, 1.0, 1.0][abc, bc, c][3.0, 3.0]");
    }

    @Test
    void whoWaitsForARankThatEndedIsTold() throws Exception {
        List<String> told = RankThreads.run(2, ranks -> {
            if (ranks.rank() == 1) { return ""; }
            try {
                for (int i = 0; i < 1000; i++) { ranks.sum(1); }
                return "nothing";
            } catch (LostPeerException lost) {
                return String.valueOf(lost.getMessage());
            }
        });
        assertThat(told.getFirst()).contains("rank 0 of 2 lost another rank").contains("--resume").doesNotContain("\n");
    }

    @Test
    void whoFallsSilentWithoutAWordIsMissed() throws Exception {
        int port = RankThreads.freePort();
        Duration silence = Duration.ofSeconds(4);
        try (ExecutorService other = Executors.newSingleThreadExecutor()) {
            Future<ProcessGroup> second = other
                    .submit(() -> ProcessGroup.join(Rank.local(1, 2, port), Duration.ofSeconds(60), silence, 1));
            try (ProcessGroup first = ProcessGroup.join(Rank.local(0, 2, port), Duration.ofSeconds(60), silence, 1)) {
                second.get();
                Thread.getAllStackTraces().keySet().stream().filter(each -> each.getName().equals("hone-heartbeat-1"))
                        .forEach(Thread::interrupt); // its connections stay open, as those of a host without power do
                assertThatThrownBy(() -> first.sum(1)).isInstanceOf(LostPeerException.class)
                        .hasMessageContaining("no heartbeat for 4 s");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aRankThatNeverComesIsNamed(int rank) throws IOException {
        Rank alone = Rank.local(rank, 2, RankThreads.freePort());
        assertThatThrownBy(() -> ProcessGroup.join(alone, Duration.ofMillis(300), 1))
                .isInstanceOf(LostPeerException.class).hasMessageContaining("expected all 2 ranks there");
    }

    @Test
    void aPortThatIsTakenIsToldAtOnce() throws IOException {
        try (ServerSocket other = new ServerSocket(0)) {
            assertThatThrownBy(
                    () -> ProcessGroup.join(Rank.local(0, 2, other.getLocalPort()), Duration.ofMinutes(10), 1))
                    .isInstanceOf(LostPeerException.class)
                    .hasMessageContaining(":" + other.getLocalPort()).hasMessageContaining("and that the port is free");
        }
    }
}
