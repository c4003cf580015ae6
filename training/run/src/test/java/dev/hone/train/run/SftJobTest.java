package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.testkit.Golden;
import dev.hone.train.checkpoint.Checkpoint;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.CheckpointFolder;
import dev.hone.train.loop.NonFiniteException;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.report.MetricRow;
import dev.hone.train.report.RunHistory;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.settings.Methods;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Whole runs of a tiny model: what they learn, what they leave, how they end, and that a resumed one equals an
 * unbroken one.
 */
@Tag("slow")
public class SftJobTest {
    private static final Path MODEL = Golden.path("runs", "init");
    private final ByteArrayOutputStream told = new ByteArrayOutputStream();

    @TempDir
    Path folder;

    Path data;

    @BeforeEach
    void sums() throws IOException {
        List<String> rows = new ArrayList<>();
        for (int i = 0; i < 24; i++) {
            rows.add("{\"prompt\": \"What is %d plus %d? \", \"completion\": \"It is %d.\"}".formatted(i % 5, i / 5,
                    i % 5 + i / 5));
        }
        data = Files.write(folder.resolve("sums.jsonl"), rows);
    }

    @Test
    void learnsAndLeavesAModelThatOpens() {
        RunSummary summary = run(out("a"), () -> false, "--max_steps", "30", "--learning_rate", "5e-3", "--eval_split",
                "0.2",
                "--eval_steps", "10");
        assertThat(summary.end()).isEqualTo(RunLoop.End.FINISHED);
        RunHistory history = RunHistory.read(out("a").resolve("metrics.jsonl"));
        double[] losses = history.curve("loss").ys();
        assertThat(losses[losses.length - 1]).isLessThan(0.7 * losses[0]);
        assertThat(history.curve("eval_loss").xs()).containsExactly(0, 10, 20, 30);
        assertThat(summary.verdict().verdict()).as("too few held-out rows").isEqualTo(RunVerdict.Outcome.UNCHECKED);
        assertThat(summary.changed()).startsWith("Held-out loss fell from ").contains(" to ", " in ");
        assertThat(summary.metrics()).containsKeys("loss", "grad_norm", "learning_rate", "entropy",
                "mean_token_accuracy",
                "num_tokens", "epoch", "eval_loss");
        assertThat(summary.report()).content().contains("data-chart=").contains("What is");
        assertThat(out("a").resolve("manifest.json")).content().contains("sha256").contains("learning_rate");
        assertThat(out("a").resolve("tensorboard")).isNotEmptyDirectory();
        try (Decoder model = Models.decoder(summary.model(), DType.FLOAT32, Device.CPU)) {
            assertThat(model.parameterCount()).isPositive();
        }
        assertThat(summary.model().resolve("tokenizer.json")).exists();
    }

    @ParameterizedTest
    @ValueSource(strings = {"fp32", "bf16"})
    void aRunThatIsStoppedAndResumedEqualsAnUnbrokenOneBitForBit(String dtype) throws IOException {
        String[] settings = {"--max_steps", "9", "--learning_rate", "3e-3", "--dtype", dtype, "--neftune_noise_alpha",
                "5",
                "--lr_scheduler_type", "cosine", "--warmup_steps", "2", "--logging_steps", "3"};
        run(out("whole"), () -> false, settings);
        AtomicInteger steps = new AtomicInteger();
        RunSummary broken = run(out("broken"), () -> steps.incrementAndGet() == 4, settings);
        assertThat(broken.end()).isEqualTo(RunLoop.End.INTERRUPTED);
        assertThat(broken.steps()).isEqualTo(4);
        assertThat(broken.report()).content().contains("Stopped after step 4 of 9", "--resume");
        assertThat(rows(out("broken"))).as("the last row is written early").containsOnlyKeys(1L, 3L, 4L);
        run(out("broken"), () -> false, append(settings, "--resume", "true"));
        assertThat(weights(out("broken"))).isEqualTo(weights(out("whole")));
        assertThat(rows(out("broken"))).containsOnlyKeys(1L, 3L, 6L, 9L).isEqualTo(rows(out("whole")));
    }

    /** 16 rows that train make 2 steps an epoch. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --save_strategy epoch --eval_strategy epoch --logging_strategy epoch | 2 4 6 | 0 2 4 6 | 1 2 4 6
            --save_strategy no --eval_strategy no --logging_strategy no | 6 | | 1 6
            --save_steps 0.5 --eval_steps 0.34 --logging_steps 0.5 | 3 6 | 0 3 6 | 1 3 6
            --eval_strategy steps --logging_steps 4 | 6 | 0 4 6 | 1 4 6""")
    void checkpointsEvaluationsAndRowsComeWhenTheyAreAskedFor(String settings, String saved, @Nullable String evaluated,
            String logged) throws IOException {
        run(out("r"), () -> false, append(settings.split(" "), "--max_steps", "6", "--eval_split", "0.34",
                "--learning_rate", "1e-60", "--save_total_limit", "9"));
        RunHistory history = RunHistory.read(out("r").resolve("metrics.jsonl"));
        assertThat(steps(history.curve("loss").xs())).isEqualTo(logged);
        assertThat(steps(history.curve("eval_loss").xs())).isEqualTo(evaluated == null ? "" : evaluated);
        assertThat(new CheckpointFolder(out("r"), warning -> {}).steps()).map(String::valueOf)
                .containsAll(List.of(saved.split(" ")));
    }

    private static String steps(double[] steps) {
        return java.util.Arrays.stream(steps).mapToObj(step -> String.valueOf((long) step))
                .collect(Collectors.joining(" "));
    }

    /** What the metrics say of each step, but for the time that it took. */
    private static Map<Long, Map<String, Double>> rows(Path out) throws IOException {
        Map<Long, Map<String, Double>> rows = new TreeMap<>();
        for (String line : Files.readAllLines(out.resolve("metrics.jsonl"))) {
            MetricRow row = MetricRow.parse(line).orElseThrow();
            Map<String, Double> values = new TreeMap<>(row.values());
            values.keySet().removeAll(Set.of("tokens_per_second", "step_seconds"));
            assertThat(rows.put(row.step(), values)).as("rows of step %d", row.step()).isNull();
        }
        return rows;
    }

    @Test
    void howAStepIsCutChangesNothing() {
        run(out("one"), () -> false, "--max_steps", "4", "--per_device_train_batch_size", "8", "--microbatch_tokens",
                "100000");
        run(out("many"), () -> false, "--max_steps", "4", "--per_device_train_batch_size", "2",
                "--gradient_accumulation_steps",
                "4", "--microbatch_tokens", "1");
        run(out("again"), () -> false, "--max_steps", "4", "--gradient_checkpointing", "on");
        near(out("many"), out("one"));
        near(out("again"), out("one"));
    }

    @Test
    void stopsEarlyAndEndsWithTheBest() {
        RunSummary summary = run(out("early"), () -> false, "--num_train_epochs", "50", "--learning_rate", "0.05",
                "--eval_split",
                "0.25", "--eval_steps", "2", "--early_stopping_patience", "2");
        assertThat(summary.end()).isEqualTo(RunLoop.End.EARLY_STOPPED);
        double[] losses = RunHistory.read(out("early").resolve("metrics.jsonl")).curve("eval_loss").ys();
        assertThat(losses[losses.length - 1]).isGreaterThan(java.util.Arrays.stream(losses).min().orElseThrow());
        try (Checkpoint best = new CheckpointFolder(out("early"), warning -> {}).best().orElseThrow();
                SafetensorsFile saved = SafetensorsFile.open(summary.model().resolve("model.safetensors"))) {
            String name = saved.names().getFirst();
            assertThat(saved.data(name).mismatch(best.model().data(name))).isEqualTo(-1);
        }
    }

    @Test
    void aLossThatIsNoNumberTakesNoStepAndEndsTheRunAfterSome() {
        assertThatThrownBy(() -> run(out("nan"), () -> false, "--max_steps", "20", "--learning_rate", "1e3",
                "--weight_decay", "1e30",
                "--max_grad_norm", "0",
                "--optim", "sgd", "--max_skipped_steps", "2")).isInstanceOf(NonFiniteException.class)
                .hasMessageContaining("2 consecutive steps").hasMessageContaining("row ")
                .hasMessageContaining("learning_rate");
        assertThat(told.toString()).contains("no step was taken").containsPattern("loss (NaN|-?Infinity)");
    }

    @Test
    void aFolderThatHoldsARunIsNotOverwrittenUnasked() {
        run(out("held"), () -> false, "--max_steps", "2");
        assertThatThrownBy(() -> run(out("held"), () -> false, "--max_steps", "2"))
                .isInstanceOf(CheckpointException.class)
                .hasMessageContaining("--resume true").hasMessageContaining("--overwrite true");
        assertThat(run(out("held"), () -> false, "--max_steps", "3", "--overwrite", "true").steps()).isEqualTo(3);
    }

    @Test
    void anOutputThatCannotBeWrittenIsToldBeforeAnythingElse() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "");
        assertThatThrownBy(() -> run(file, () -> false, "--max_steps", "2")).hasMessageContaining(file.toString());
    }

    @Test
    void aTornCheckpointIsPassedOver() throws IOException {
        run(out("torn"), () -> false, "--max_steps", "6", "--save_steps", "3");
        Path newest = out("torn").resolve("checkpoint-6").resolve("model.safetensors");
        byte[] bytes = Files.readAllBytes(newest);
        bytes[bytes.length - 5] ^= 1;
        Files.write(newest, bytes);
        RunSummary summary = run(out("torn"), () -> false, "--max_steps", "6", "--save_steps", "3", "--resume", "true");
        assertThat(told.toString()).contains("resuming after step 3");
        assertThat(summary.steps()).isEqualTo(6);
    }

    private Path out(String name) { return folder.resolve(name); }

    /**
     * Ten steps need a part of a large file, and whoever goes on to more of them gets what one long run would have
     * read.
     */
    @Test
    void aShortRunReadsAPartOfTheDataAndCanBecomeALongOne() throws IOException {
        String text = "";
        for (int i = 0; i < 300; i++) {
            text += i % 7 == 0
                    ? "{\"prompt\": \"" + "a b ".repeat(60) + "\", \"completion\": \"c\"}\n"
                    : "{\"prompt\": \"a " + i + "\", \"completion\": \"b " + i + "\"}\n";
        }
        Files.writeString(data, text);
        String[] settings = {"--learning_rate", "3e-3", "--lr_scheduler_type", "constant", "--max_length", "40",
                "--dtype", "fp32", "--save_steps", "4"};
        run(out("whole"), () -> false, append(settings, "--max_steps", "45"));
        run(out("parts"), () -> false, append(settings, "--max_steps", "4"));
        run(out("parts"), () -> false, append(settings, "--max_steps", "45", "--resume", "true"));
        assertThat(weights(out("parts"))).isEqualTo(weights(out("whole")));
    }

    private RunSummary run(Path out, BooleanSupplier stop, String... settings) {
        return job(out, data, new PrintStream(told, true), stop, settings).run();
    }

    static TrainingJob<?> job(Path out, Path data, PrintStream told, BooleanSupplier stop, String... settings) {
        List<String> words = new ArrayList<>(
                List.of("--model", MODEL.toString(), "--data", data.toString(), "--out", out.toString()));
        words.addAll(List.of(settings));
        if (!words.contains("--dtype")) { words.addAll(List.of("--dtype", "fp32")); }
        return Recipes.job(Methods.settings("sft", words), new TrainingJob.RunContext(words, told, stop));
    }

    private static String[] append(String[] first, String... more) {
        List<String> all = new ArrayList<>(List.of(first));
        all.addAll(List.of(more));
        return all.toArray(String[]::new);
    }

    public static Map<String, List<Float>> weights(Path run) {
        Map<String, List<Float>> weights = new TreeMap<>();
        try (SafetensorsFile file = SafetensorsFile.open(run.resolve("model/model.safetensors"))) {
            for (String name : file.names()) {
                List<Float> values = new ArrayList<>();
                for (float value : file.data(name).toArray(ValueLayout.JAVA_FLOAT_UNALIGNED)) { values.add(value); }
                weights.put(name, values);
            }
        }
        return weights;
    }

    static void near(Path actual, Path expected) {
        Map<String, List<Float>> wanted = weights(expected);
        weights(actual).forEach((name, values) -> {
            for (int i = 0; i < values.size(); i++) {
                assertThat(values.get(i)).as(name).isCloseTo(wanted.get(name).get(i), within(2e-5f));
            }
        });
    }
}
