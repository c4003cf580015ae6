package dev.hone.tensor.collective;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import org.bytedeco.pytorch.TCPStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class NcclTest {
    private static Nccl.Report report(String gpu, String problem) { return new Nccl.Report(gpu, problem); }

    @Test
    void ranksDecideTogether() {
        assertThat(Nccl.problem(List.of(report("a", ""), report("b", "")))).isEmpty();
        assertThat(Nccl.problem(List.of(report("a", ""), report("b", ""), report("a", ""))))
                .hasValueSatisfying(found -> assertThat(found).contains("rank 0 and rank 2 share a GPU", "one rank"));
        assertThat(Nccl.problem(List.of(report("a", ""), report("b", "no library")))).contains("rank 1: no library");
        assertThat(Nccl.warning("rank 1: no library")).contains("main memory").endsWith("rank 1: no library");
    }

    @Test
    void nativesWithoutNcclNameTheDependency() {
        assumeTrue(Engine.cudaDevices() == 0, "a GPU is here");
        assertThat(Nccl.localProblem()).contains("NCCL", "hone-natives-cuda", "cuSOLVER");
    }

    /** A second transport that reads the tensors where they are, as NCCL does on GPUs. */
    @Test
    void aDirectTransportGivesTheSameAsTheFirst() throws Exception {
        long[] counts = {2, 0, 5};
        List<List<float[]>> all = RankThreads.run(3, ranks -> {
            List<float[]> first = results(ranks, counts);
            ProcessGroup group = (ProcessGroup) ranks;
            Rank localRank = Rank.local(ranks.rank(), ranks.size(), 1);
            TCPStore store = group.store("direct", localRank);
            group.connected(ProcessGroup.group(localRank, ranks.address(), store, Duration.ofMinutes(1)));
            List<float[]> second = results(ranks, counts);
            for (int i = 0; i < first.size(); i++) { assertThat(second.get(i)).isEqualTo(first.get(i)); }
            return second;
        });
        assertThat(all.getFirst().getFirst()).isEqualTo(all.getLast().getFirst());
        assertThat(all.getLast().get(1)).hasSize(5);
    }

    private static List<float[]> results(Collective ranks, long[] counts) {
        try (Scope scope = Scope.open()) {
            Tensor sum = Tensors.of(new float[]{1.5f + ranks.rank(), 2, 3, 4}, 2, 2).t(); // not contiguous
            ranks.allReduce(sum);
            Tensor local = Tensors.zeros(DType.FLOAT32, counts[ranks.rank()]);
            ranks.beginReduceScatter(Tensors.range(7).to(DType.FLOAT32).mul(ranks.rank() + 0.5), local, counts).await();
            Tensor whole = Tensors.zeros(DType.FLOAT32, 7);
            ranks.allGather(local, whole, counts);
            return List.of(sum.toFloats(), local.toFloats(), whole.toFloats(),
                    ranks.gather(Tensors.full(ranks.rank(), DType.FLOAT32, 1L + ranks.rank())).toFloats());
        }
    }
}
