package dev.hone.train.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.head.PrefixSharing;
import dev.hone.text.data.DataKind;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packer;
import dev.hone.text.encode.PrefixTree;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({"reward, chosen, rejected, rows", "sft, completion, remark, demonstrations"})
    @Tag("slow")
    void groupsGetTheLossAndGradientOfSeparateRows(String method, String answer, String other, String kind, @TempDir Path folder) {
        RecipeRuns runs = RecipeRuns.in(folder);
        Path rows = runs.write("rows", IntStream.range(0, 16).mapToObj(i -> """
                {"prompt": "What is %d plus 2?", "%s": "The sum of both is %d.", "%s": "Nobody knows, %d."}"""
                .formatted(i % 4, answer, i / 4 % 2, other, i / 8)).toList());
        String grouped = "--max_steps 2 --" + kind + "_per_prompt 4";
        runs.run(method, "shared", RecipeRuns.POLICY, rows, grouped.split(" "));
        runs.run(method, "separate", RecipeRuns.POLICY, rows, (grouped + " --microbatch_tokens 1").split(" "));
        runs.run(method, "shuffled", RecipeRuns.POLICY, rows, "--max_steps", "2");
        for (String metric : List.of("loss", "grad_norm")) {
            assertThat(runs.history("shared").curve(metric).ys()).hasSize(2)
                    .containsExactly(runs.history("separate").curve(metric).ys(), within(1e-5))
                    .isNotEqualTo(runs.history("shuffled").curve(metric).ys());
        }
    }

    @Test
    void demonstrationsAreGroupedByTheirUntrainedBeginning(@TempDir Path folder) {
        Path file = RecipeRuns.in(folder).write("rows", IntStream.range(0, 12).mapToObj(i -> """
                {"prompt": "What is %d plus 2?", "completion": "It is %d."}""".formatted(i % 3, i)).toList());
        JobSettings job = Methods.settings("sft",
                Map.of("model", RecipeRuns.POLICY, "data", file.toString(), "out", "run", "eval_split", 0));
        List<Example> rows = TrainingData.load(DataKind.DEMONSTRATIONS, job.text(), job.data(),
                LabelledSettings.defaults(), SampleOrder.Reads.ALL).units(job.data());
        assertThat(EpochBatches.promptGroups(rows, IntStream.range(0, 12).toArray(), 4))
                .containsExactly(List.of(0, 3, 6, 9), List.of(1, 4, 7, 10), List.of(2, 5, 8, 11));
    }

    @Test
    void packedRowsCannotBeGrouped() {
        assertThatThrownBy(() -> RunPlan.of(Methods.settings("sft", Map.of("model", RecipeRuns.POLICY, "data",
                "rows.jsonl", "out", "run", "packing", true, "demonstrations_per_prompt", 4))).require())
                .hasMessageContaining("demonstrations_per_prompt").hasMessageContaining("1 with packing");
    }

    @Test
    void eachEpochHasAllRowsInAnotherOrder() {
        assertThat(rows(epoch(3, 0))).containsExactlyInAnyOrderElementsOf(PAIRS).isEqualTo(rows(epoch(3, 0)))
                .isNotEqualTo(rows(epoch(3, 1)));
    }
}
