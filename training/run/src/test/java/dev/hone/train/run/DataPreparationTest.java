package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.StoredManifest;
import dev.hone.testkit.Golden;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.guess.RowCache;
import dev.hone.text.tokenizer.TokenStore;
import dev.hone.train.data.RowsDigest;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.data.TrainingData;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.task.DataSample;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plans and checks encode a sample of large data, and runs store its tokens. */
@Tag("slow")
class DataPreparationTest {
    private static final Path MODEL = Golden.path("runs", "init");
    private static final int ROWS = 6000;
    private static final int ODD_LINE = 4322;
    private static final String PAIR = "{'prompt': 'Say #', 'chosen': ' red #.', 'rejected': ' cat'}";

    @TempDir
    Path folder;

    private JobSettings job(String method, String oddRow, Map<String, Object> more) throws IOException {
        Path rows = Files.write(folder.resolve("rows.jsonl"), IntStream.rangeClosed(1, ROWS)
                .mapToObj(i -> (i == ODD_LINE ? oddRow : PAIR).replace('\'', '"').replace("#", "" + i)).toList());
        Map<String, Object> values = new HashMap<>(Map.of("model", MODEL, "data", rows.toString(), "out",
                folder.resolve("run"), "chat_template", "none", "max_length", 64, "dtype", "fp32", "verdict", false));
        values.putAll(more);
        return Methods.settings(method, values);
    }

    private static TrainingData pairs(JobSettings job) {
        return TrainingData.load(DataKind.PREFERENCES, MODEL, job.data(), job.own(LabelledSettings.class),
                SampleOrder.Reads.ALL);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.1, 600})
    void aPlanCountsAllRowsFromASample(double split) throws IOException {
        JobSettings job = job("reward", PAIR, Map.of("eval_split", split, "spoiled_pairs", 0.5));
        DataSample sample = DataSample.forPlan(job);
        TrainingData data = sample.during(() -> pairs(job));

        assertThat(data.trainingSamples()).hasSizeLessThanOrEqualTo(1500);
        assertThat(sample.training(data.order().size())).isEqualTo(8100);
        assertThat(sample.heldOut(data.heldOut().size())).isEqualTo(600);
    }

    @Test
    void aCheckFindsASingleRowThatIsTooLongOrHasAnotherForm() throws IOException {
        for (String row : List.of(PAIR.replace("cat", "cat ".repeat(99)),
                PAIR.replace("'Say #'", "[{'role': 'tool', 'content': 'a'}]"))) {
            JobSettings job = job("reward", row, Map.of());

            assertThat(DataSample.forPlan(job).during(() -> pairs(job)).trainingSamples()).hasSize(1000);
            assertThatThrownBy(() -> Recipes.requireData(job)).hasMessageContaining("" + ODD_LINE);
        }
    }

    @Test
    void allRowsDecideIfOnlyTheSampleIsRefused() throws IOException {
        JobSettings job = job("reward", PAIR, Map.of("eval_split", 2.0 / ROWS));
        DataSample sample = DataSample.forPlan(job);

        assertThat(sample.heldOut(sample.during(() -> pairs(job)).heldOut().size())).isEqualTo(2);
    }

    @Test
    void storedTokensGiveTheSameRows() throws IOException {
        JobSettings job = job("reward", PAIR, Map.of("spoiled_pairs", 0.5));
        Supplier<String> digest = () -> RowsDigest.of(pairs(job).training().examples());
        String expected = digest.get();

        assertThat(RowCache.withTokensIn(folder, digest)).isEqualTo(expected);
        long size = Files.size(folder.resolve(TokenStore.FILE));
        assertThat(RowCache.withTokensIn(folder, digest)).isEqualTo(expected);
        assertThat(folder.resolve(TokenStore.FILE)).isNotEmptyFile().hasSize(size);
    }

    private void train(String flag, boolean stops) throws IOException {
        Recipes.job(job("reward", PAIR, Map.of("max_steps", 3, flag, true)),
                new TrainingJob.RunContext(List.of(), new PrintStream(OutputStream.nullOutputStream()), () -> stops))
                .run();
    }

    @Test
    void aRunKeepsItsTokensUntilItEndsAndAStageLeavesThemToItsPipeline() throws IOException {
        Path own = folder.resolve("run").resolve(TokenStore.FILE);
        train("overwrite", true);
        assertThat(own).isNotEmptyFile();
        train("resume", false);
        assertThat(own).doesNotExist();

        Files.writeString(folder.resolve(StoredManifest.PIPELINE), "{}");
        train("overwrite", false);
        assertThat(folder.resolve(TokenStore.FILE)).isNotEmptyFile();
    }
}
