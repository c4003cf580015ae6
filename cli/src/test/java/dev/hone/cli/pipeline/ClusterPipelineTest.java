package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.cli.main.HoneProcess;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.rank.RankProcesses;
import dev.hone.train.checkpoint.CheckpointFolder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Pipelines on several ranks. {@code -Dhone.stages=reward,grpo} kills a host in each of these stages. */
@Tag("slow")
class ClusterPipelineTest {
    private static final String FLAGS = "--resume --device cpu --logging_steps 1 --verdict false --skip sft";

    @TempDir
    Path folder;

    /** Two processes with the variables of a scheduler, each in a working directory. */
    private record Hosts(HoneProcess first, HoneProcess second) implements AutoCloseable {
        static Hosts start(List<String> words, Path... directories) throws IOException {
            int port = RankProcesses.freePort();
            List<HoneProcess> hosts = new ArrayList<>();
            for (Path directory : directories) {
                hosts.add(HoneProcess.withoutVectors(
                        List.of("sh", "-c", "cd \"$0\" && exec env \"$@\"", directory.toString(),
                                "RANK=" + hosts.size(),
                                "WORLD_SIZE=2", "MASTER_ADDR=127.0.0.1", "MASTER_PORT=" + port),
                        directory.resolve(hosts.size() + ".log"), words));
            }
            return new Hosts(hosts.getFirst(), hosts.getLast());
        }

        @Override public void close() throws InterruptedException {
            first.close();
            second.close();
        }
    }

    private static double[] losses(Path stage) {
        return Results.rows(stage.resolve("metrics.jsonl"), 100).stream().map(row -> row.path("loss"))
                .filter(JsonNode::isNumber).mapToDouble(JsonNode::asDouble).toArray();
    }

    @Test
    void twoHostsGetTheLossesOfOneRankAfterAKill() throws Exception {
        TinyRlhf job = TinyRlhf.in(folder);
        job.finish(folder.resolve("alone"), FLAGS);
        Path out = folder.resolve("run");
        for (String stage : System.getProperty("hone.stages", "grpo").split(",")) {
            try (Hosts hosts = Hosts.start(job.words(out, FLAGS), folder, folder)) {
                hosts.first.await(() -> !new CheckpointFolder(out.resolve(stage), _ -> {}).steps().isEmpty());
                hosts.second.descendants().forEach(ProcessHandle::destroyForcibly);
                hosts.second.kill();
                assertThat(hosts.first.exitCode()).as(hosts.first.log()).isNotZero();
            }
        }
        try (Hosts hosts = Hosts.start(job.words(out, FLAGS), folder, folder)) {
            assertThat(hosts.first.exitCode()).as(hosts.first.log()).isZero();
            assertThat(hosts.second.exitCode()).as(hosts.second.log()).isZero();
            assertThat(hosts.first.log()).contains("reward: already done");
        }
        for (String stage : List.of("reward", "grpo")) {
            assertThat(out.resolve(stage + "/metrics.jsonl")).content().contains("ranks/slowest");
            assertThat(losses(out.resolve(stage))).hasSize(4).containsExactly(losses(folder.resolve("alone/" + stage)),
                    within(1e-5));
        }
    }

    @Test
    void hostsWithoutASharedDiskLearnThatFirst() throws Exception {
        List<String> words = TinyRlhf.in(folder).words(Path.of("run"), FLAGS);
        try (Hosts hosts = Hosts.start(words, folder, Files.createDirectory(folder.resolve("other")))) {
            for (HoneProcess host : List.of(hosts.first, hosts.second)) {
                assertThat(host.exitCode()).as(host.log()).isEqualTo(2);
                assertThat(host.log()).contains("1 of 2 ranks that cannot see the folder", "No stage has run");
            }
        }
        assertThat(folder.resolve("run")).isEmptyDirectory();
    }

    @Test
    void aRefusalOfTheFirstHostEndsAllWithItsCode() throws Exception {
        Path out = folder.resolve("run");
        Files.writeString(Files.createDirectories(out.resolve("model")).resolve("config.json"), "{}");
        try (Hosts hosts = Hosts.start(TinyRlhf.in(folder).words(out, FLAGS), folder, folder)) {
            assertThat(hosts.first.exitCode()).as(hosts.first.log()).isEqualTo(2);
            assertThat(hosts.second.exitCode()).as(hosts.second.log()).isEqualTo(2);
            assertThat(hosts.first.log()).contains("model/config.json, which this command has not written");
            assertThat(hosts.second.log()).doesNotContain("lost");
        }
    }
}
