package dev.hone.pipeline.rank;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RankProcessesTest {
    private static List<String> gpus(int ranks, String device, String visible, int found) {
        return RankProcesses.gpus(ranks, List.of("8", device), Optional.of(visible).filter(text -> !text.isEmpty()),
                found);
    }

    @Test
    void eachRankSeesItsOwnGpu() {
        assertThat(gpus(4, "auto", "", 4)).containsExactly("0", "1", "2", "3");
        assertThat(gpus(2, "cuda", "5, GPU-8a9,7", 3)).containsExactly("5", "GPU-8a9");
        assertThat(gpus(4, "auto", "", 2)).containsExactly("0", "1", "0", "1");
    }

    @Test
    void withoutAChoiceAllRanksSeeTheSame() {
        assertThat(gpus(2, "auto", "", 0)).isEmpty();
        assertThat(gpus(2, "auto", "", 1)).isEmpty();
        assertThat(gpus(2, "auto", "1,-1", 1)).isEmpty();
        assertThat(gpus(2, "model(device=cuda:1)", "", 2)).isEmpty();
    }
}
