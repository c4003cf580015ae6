package dev.hone.train.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.train.loop.RecipeRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RankingQualityTest {
    private static RankingQuality.Ranking list(double[] scores, double... places) {
        return new RankingQuality.Ranking(scores, places);
    }

    /** testing/fixtures/averages.py prints the correlations. Equal answers may be in any order; a tie is wrong. */
    @Test
    void correlationsAreThoseOfSciPy() {
        RankingQuality quality = RankingQuality.of(List.of(list(new double[]{3, 2, 1}, 0, 1, 2),
                list(new double[]{0.1, 0.9, 0.4, -1}, 0, 1, 2, 3), list(new double[]{5, 1, 2, 0}, 0, 1, 1, 3),
                list(new double[]{1, 1, 0}, 0, 1, 2)));
        assertThat(quality.exact()).isEqualTo(0.5);
        assertThat(quality.kendall()).isCloseTo(0.7656752108590841, within(1e-12));
        assertThat(quality.spearman()).isCloseTo(0.8036771754587382, within(1e-12));
    }

    @Test
    void equalScoresCountAsNoAgreement() {
        assertThat(RankingQuality.of(List.of(list(new double[]{1, 1, 1}, 0, 1, 2), list(new double[]{2, 1}, 0, 1))))
                .isEqualTo(new RankingQuality(2, 0.5, 0.5, 0.5));
    }

    @Test
    void aRunOnListsReportsThem(@TempDir Path folder) {
        RecipeRuns runs = RecipeRuns.in(folder);
        String data = runs.data("reward-ranked").toString();
        Path held = runs.write("held", List.of(
                "{\"prompt\": \"What is 4 plus 1?\", \"answers\": [\"It is 5.\", \"Perhaps 3.\", \"No 3, nobody knows\"]}"));
        runs.run("reward-ranked", "run", RecipeRuns.POLICY, Path.of(data), "--eval_data", held.toString(),
                "--max_steps",
                "12", "--learning_rate", "1e-2");
        assertThat(runs.told().toString(StandardCharsets.UTF_8))
                .contains("exactly ordered 100.0 % of 1 lists, Kendall's tau 1.000, Spearman's rho 1.000");
    }
}
