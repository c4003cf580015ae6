package dev.hone.tensor.collective;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.tensor.system.SystemFiles;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three ranks of one host. The last one is bound to a processor, as Slurm does it. */
@Tag("slow")
class BoundRanksTest {
    private static final String TASKSET = "/usr/bin/taskset";

    public static void main(String[] args) { sharers(2, Integer.parseInt(args[0])); }

    /** The numbers that all ranks have found. */
    private static List<Integer> sharers(int rank, int port) {
        try (ProcessGroup group = ProcessGroup.join(Rank.local(rank, 3, port), Duration.ofMinutes(2), 1)) {
            return group.gather(new byte[]{(byte) group.coreSharers()}).stream().map(each -> (int) each[0]).toList();
        }
    }

    @Test
    void onlyRanksWithTheSameProcessorsShareThem() throws Exception {
        String[] processors = SystemFiles.allowedProcessors().split("\\D");
        assumeTrue(processors.length > 1 && Files.isExecutable(Path.of(TASKSET)), "needs taskset and two processors");
        int port;
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        Process bound = new ProcessBuilder(TASKSET, "-c", processors[0],
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp",
                System.getProperty("java.class.path"), getClass().getName(), String.valueOf(port)).start();
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<List<Integer>> second = thread.submit(() -> sharers(1, port));
            assertThat(sharers(0, port)).containsExactly(2, 2, 1).isEqualTo(second.get());
        } finally {
            bound.destroyForcibly();
        }
    }
}
