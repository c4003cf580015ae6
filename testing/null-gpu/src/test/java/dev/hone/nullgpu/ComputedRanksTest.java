package dev.hone.nullgpu;

import static dev.hone.nullgpu.ComputingDevice.FP32;
import static dev.hone.nullgpu.ComputingDevice.train;
import static dev.hone.nullgpu.NullDevice.GPU;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import module java.base;
import dev.hone.nullgpu.ComputingDevice.Run;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.collective.ProcessGroup;
import dev.hone.tensor.collective.Rank;
import dev.hone.tensor.collective.TensorServer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two ranks on computing devices, connected by NCCL. One pair of processes does all runs, which saves JVM starts. */
@Tag(ComputingDevice.TAG)
@ExtendWith(NullDevice.class)
class ComputedRanksTest {
    private static final String SFT = "sft --device cuda --dtype fp32 --microbatch_tokens 32";

    @TempDir
    static Path folder;
    private static Run alone;
    private static String output;

    @BeforeAll
    static void runRanks() throws Exception {
        Path rows = ComputingDevice.rows(folder, ComputingDevice.ANSWERS);
        alone = train(SFT, rows, "alone");
        List<String> arguments = List.of(rows.toString(), freePort());
        String port = freePort();
        List<Process> ranks = new ArrayList<>();
        try {
            for (String rank : List.of("0", "1")) {
                ranks.add(NullDevice.start(RankProcess.class, arguments,
                        Map.of("RANK", rank, "WORLD_SIZE", "2", "MASTER_ADDR",
                                "127.0.0.1", "MASTER_PORT", port, "CUDA_VISIBLE_DEVICES", rank),
                        true, folder.resolve(rank + ".log")));
            }
            await().atMost(Duration.ofMinutes(4)).until(() -> !ranks.stream().allMatch(Process::isAlive));
        } finally {
            ranks.forEach(NullDevice::kill);
        }
        output = Files.readString(folder.resolve("0.log")) + Files.readString(folder.resolve("1.log"));
        assertThat(ranks.getFirst().exitValue()).as(output).isZero();
    }

    private static String freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return Integer.toString(socket.getLocalPort());
        }
    }

    /** The faults are in NCCL, so they also show that gradients and weights travel through it. */
    @ParameterizedTest
    @ValueSource(strings = {"zero2", "zero3"})
    void twoRanksHaveTheLossesOfOne(String sharding) throws IOException {
        new Run(folder.resolve(sharding), output).assertAgrees(alone, FP32);
        assertThatThrownBy(() -> new Run(folder.resolve(sharding + "-faulty"), output).assertAgrees(alone, FP32))
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void ranksWithWholeModelsHaveTheLossesOfOne() throws IOException {
        new Run(folder.resolve("none"), output).assertAgrees(alone, FP32);
    }

    @Test
    void aRankThatWaitsForASumStillServesItsWeights() { assertThat(output).contains("by socket: 4.0", "by NCCL: 4.0"); }

    @Test
    void aRankThatDoesNotJoinASumIsNamed() {
        assertThat(output).contains("rank 0 has waited 15 s", "rank 1 did not begin");
    }

    static final class RankProcess {
        public static void main(String[] arguments) throws Exception {
            Path rows = Path.of(arguments[0]);
            int rank = Integer.parseInt(System.getenv("RANK"));
            for (List<String> run : List.of(List.of("none", ""), List.of("zero2", ""), List.of("zero3", ""),
                    List.of("zero2", "ncclRecv/floats 1.1"), List.of("zero3", "ncclRecv/bytes 1.1"))) {
                String name = run.getFirst() + (run.getLast().isEmpty() ? "" : "-faulty");
                ComputingDevice.withFault(run.getLast(),
                        () -> train(SFT + " --sharding " + run.getFirst(), rows, name));
                Files.createFile(rows.resolveSibling(name + "." + rank)); // the next run uses the same port
                await().forever().until(() -> Files.exists(rows.resolveSibling(name + "." + (1 - rank))));
            }
            System.setProperty("hone.collective.timeout", "15");
            ProcessGroup group = ProcessGroup.join(Rank.local(rank, 2, Integer.parseInt(arguments[1])),
                    Duration.ofMinutes(1), 1);
            try (TensorServer server = new TensorServer(group); Scope scope = Scope.open()) {
                Tensor weights = Tensors.full(3, DType.FLOAT32, 1).to(GPU);
                server.lend("weights", () -> weights);
                group.allReduce(weights.copy()); // connects NCCL
                System.out.println("by socket: " + sumAfterReads(group, server));
                server.connect(GPU);
                System.out.println("by NCCL: " + sumAfterReads(group, server));
                if (rank == 1) { Thread.sleep(Duration.ofMinutes(4)); }
                assertThatThrownBy(() -> group.allReduce(weights))
                        .satisfies(failure -> System.out.println(failure.getMessage()));
            }
            Runtime.getRuntime().halt(0);
        }

        private static double sumAfterReads(ProcessGroup group, TensorServer server) {
            Tensor value = Tensors.full(1, DType.FLOAT32, 1).to(GPU);
            for (int layer = 0; layer < 50 && !group.isFirst(); layer++) { server.read(0, "weights", value); }
            group.allReduce(value);
            return value.item();
        }
    }
}
