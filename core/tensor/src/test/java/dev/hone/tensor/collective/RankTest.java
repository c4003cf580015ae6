package dev.hone.tensor.collective;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RankTest {
    private static final Map<String, String> TORCHRUN = Map.of("RANK", "5", "WORLD_SIZE", "8", "LOCAL_RANK", "1",
            "LOCAL_WORLD_SIZE", "4", "MASTER_ADDR", "node1", "MASTER_PORT", "29500");

    @Test
    void torchrunSaysWhichRankItIs() {
        assertThat(Rank.of(TORCHRUN)).contains(new Rank(5, 8, 1, 4, "node1", 29500, false));
        Map<String, String> agent = new HashMap<>(TORCHRUN);
        agent.put("TORCHELASTIC_USE_AGENT_STORE", "True");
        assertThat(Rank.of(agent).orElseThrow().hosted()).isTrue();
    }

    @Test
    void oneRankIsNone() {
        assertThat(Rank.of(Map.of())).isEmpty();
        assertThat(Rank.of(Map.of("RANK", "0", "WORLD_SIZE", "1"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"RANK, RANK: found nothing", "WORLD_SIZE, WORLD_SIZE: found nothing",
            "MASTER_ADDR, MASTER_ADDR: found nothing", "MASTER_PORT, MASTER_PORT: found nothing"})
    void halfAnEnvironmentIsRefused(String missing, String told) {
        Map<String, String> half = new HashMap<>(TORCHRUN);
        half.remove(missing);
        assertThatThrownBy(() -> Rank.of(half)).isInstanceOf(ConfigException.class).hasMessageContaining(told);
    }

    @Test
    void whatCannotBeIsRefused() {
        Map<String, String> beyond = new HashMap<>(TORCHRUN);
        beyond.put("RANK", "8");
        assertThatThrownBy(() -> Rank.of(beyond)).hasMessageContaining("RANK: found 8, expected from 0 to 7");
        beyond.put("RANK", "first");
        assertThatThrownBy(() -> Rank.of(beyond)).hasMessageContaining("expected a whole number");
    }

    @Test
    void slurmSaysItInItsOwnWords() {
        Map<String, String> step = Map.of("SLURM_STEP_NUM_TASKS", "11", "SLURM_PROCID", "9", "SLURM_LOCALID", "1",
                "SLURM_NODEID", "2", "SLURM_STEP_TASKS_PER_NODE", "4(x2),3", "SLURM_STEP_NODELIST", "gpu[03-04,12]",
                "SLURM_JOB_ID", "123456");
        assertThat(Rank.of(step)).contains(new Rank(9, 11, 1, 3, "gpu03", 23456, false));
        assertThat(Rank.of(Map.of("SLURM_NTASKS", "4", "SLURM_PROCID", "0"))).isEmpty(); // a batch script's own
    }

    /** The variables of a TrainJob's pod; its predecessor sets some of them beside RANK, which then counts. */
    @Test
    void aPodIsARank() {
        Map<String, String> pod = new HashMap<>(Map.of("PET_NNODES", "4", "PET_NPROC_PER_NODE", "8", "PET_NODE_RANK",
                "2", "PET_MASTER_ADDR", "hone-node-0-0.hone", "PET_MASTER_PORT", "29400"));
        assertThat(Rank.of(pod)).contains(new Rank(2, 4, 0, 1, "hone-node-0-0.hone", 29400, false));
        pod.putAll(TORCHRUN);
        assertThat(Rank.of(pod)).isEqualTo(Rank.of(TORCHRUN));
        assertThat(Rank.of(Map.of("PET_NNODES", "1:4", "PET_NPROC_PER_NODE", "1"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"gpu[003-010,12],login1|gpu003", "a1,a2|a1", "one|one",
            "r[1-2]n.site|r1n.site"})
    void theFirstHostOfAList(String hosts, String first) { assertThat(Rank.firstHost(hosts)).isEqualTo(first); }
}
