package dev.hone.train.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.head.PrefixSharing;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packer;
import dev.hone.text.encode.PrefixTree;
import dev.hone.train.loop.RecipeRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EpochBatchesTest {
    private static final int PROMPTS = 30;
    private static final int TOKENS = 10;

    /** Each prompt has four answers, which make four pairs. */
    private static final List<Example> PAIRS = IntStream.range(0, 4 * PROMPTS)
            .mapToObj(i -> Example.of(tokens(i % PROMPTS), List.of(tokens(100 + i / PROMPTS % 2),
                    tokens(200 + i / PROMPTS / 2))))
            .toList();

    private static int[] tokens(int id) { return IntStream.generate(() -> id).limit(TOKENS).toArray(); }

    private static List<Batch> epoch(int rowsPerPrompt, int epoch) {
        EpochBatches batches = new EpochBatches(PAIRS, SampleOrder.of(PAIRS.size()),
                new EpochBatches.Plan(8, 1, 1000, true, 1, new PrefixSharing(8), DataPosition.START), RowColumns.NONE,
                100).grouping(rowsPerPrompt);
        long steps = batches.stepsPerEpoch();
        return LongStream.range(epoch * steps, (epoch + 1) * steps).mapToObj(batches::batch).toList();
    }

    private static List<Example> rows(List<Batch> batches) {
        return batches.stream().flatMap(batch -> batch.rows().stream()).toList();
    }

    private static int computed(List<Batch> batches) {
        return batches.stream().flatMap(batch -> batch.microbatches().stream()).mapToInt(
                rows -> PrefixTree.of(Packer.join(rows.stream().map(Example::packed).toList())).packed().tokens())
                .sum();
    }

    @Test
    void groupsOfPairsComputeEachPromptAndEachAnswerOnce() {
        int repeatedAnswers = 4; // each keeps its last token
        assertThat(computed(epoch(4, 0))).isEqualTo(PROMPTS * (5 * TOKENS + repeatedAnswers))
                .isLessThan(computed(epoch(1, 0)) / 2);
    }

    @Test
    @Tag("slow")
    void aRewardModelGetsTheLossAndGradientOfSeparatePairs(@TempDir Path folder) {
        RecipeRuns runs = RecipeRuns.in(folder);
        Path pairs = runs.write("pairs", IntStream.range(0, 16).mapToObj(i -> """
                {"prompt": "What is %d plus 2?", "chosen": "The sum of both is %d.", "rejected": "Nobody knows, %d."}"""
                .formatted(i % 4, i / 4 % 2, i / 8)).toList());
        String grouped = "--max_steps 2 --rows_per_prompt 4";
        runs.run("reward", "shared", RecipeRuns.POLICY, pairs, grouped.split(" "));
        runs.run("reward", "separate", RecipeRuns.POLICY, pairs, (grouped + " --microbatch_tokens 1").split(" "));
        runs.run("reward", "shuffled", RecipeRuns.POLICY, pairs, "--max_steps", "2");
        for (String metric : List.of("loss", "grad_norm")) {
            assertThat(runs.history("shared").curve(metric).ys()).hasSize(2)
                    .containsExactly(runs.history("separate").curve(metric).ys(), within(1e-5))
                    .isNotEqualTo(runs.history("shuffled").curve(metric).ys());
        }
    }

    @Test
    void eachEpochHasAllRowsInAnotherOrder() {
        assertThat(rows(epoch(3, 0))).containsExactlyInAnyOrderElementsOf(PAIRS).isEqualTo(rows(epoch(3, 0)))
                .isNotEqualTo(rows(epoch(3, 1)));
    }
}
