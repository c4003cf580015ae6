package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.tensor.Capability;
import dev.hone.tensor.Device;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.FileDigest;
import dev.hone.train.loop.RunLoop;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What may change when a run goes on, and what may not. */
@Tag("slow")
class ResumptionTest {
    private static final int STOP = 4;
    private final ByteArrayOutputStream told = new ByteArrayOutputStream();

    @TempDir
    Path folder;

    private Path data;
    private Path out;

    @BeforeEach
    void rows() throws IOException {
        List<String> rows = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            rows.add("{\"prompt\": \"Say %d, please: \", \"completion\": \"%d it is.\"}".formatted(i, i));
        }
        data = Files.write(folder.resolve("rows.jsonl"), rows);
        out = folder.resolve("out");
    }

    private RunSummary run(Path to, int steps, String... settings) {
        int[] polled = {0};
        List<String> all = new ArrayList<>(List.of("--samples", "0", "--tensorboard", "false"));
        all.addAll(List.of(settings));
        return SftJobTest.job(to, data, new PrintStream(told, true), () -> ++polled[0] == steps,
                all.toArray(String[]::new)).run();
    }

    /** Begins a run of 8 steps that is stopped after 4. */
    private void begun(String... settings) {
        String[] all = settings.length == 0 ? new String[]{"--max_steps", "8"} : settings;
        assertThat(run(out, STOP, all).end()).isEqualTo(RunLoop.End.INTERRUPTED);
    }

    private void refused(String[] settings, String... words) throws IOException {
        String manifest = Files.readString(out.resolve("manifest.json"));
        assertThatThrownBy(() -> run(out, 0, settings)).isInstanceOf(CheckpointException.class)
                .hasMessageContainingAll(words).hasMessageContainingAll("checkpoint-4", "--resume_anyway");
        assertThat(out.resolve("manifest.json")).content().isEqualTo(manifest);
    }

    @Test
    void everySettingThatChangesTheResultIsNamedWithBothValues() throws IOException {
        begun();
        refused(new String[]{"--max_steps", "8", "--resume", "--learning_rate", "1e-3", "--optim", "lion", "--seed",
                "7", "--per_device_train_batch_size", "4", "--lr_scheduler_type", "cosine",
                "--label_smoothing", "0.1", "--max_length", "12", "--truncation_mode", "keep_end"},
                "learning_rate: found 0.001, expected 2.0E-5", "optim: found lion, expected adamw",
                "seed: found 7, expected 42", "gradient_accumulation_steps: found 4, expected 8",
                "lr_scheduler_type: found cosine, expected linear",
                "label_smoothing: found 0.1, expected 0.0", "max_length: found 12, expected unset",
                "training rows: found");
    }

    @Test
    void otherRowsAreTold() throws IOException {
        begun();
        Files.writeString(data, Files.readString(data).replace("Say 3,", "Say 5,"));
        refused(new String[]{"--max_steps", "8", "--resume"}, "training rows: found 20 rows (sha256 ",
                "expected 20 rows (sha256 ");
    }

    @Test
    void otherRowsAreToldWhereARunReadsAPartOfThem() throws IOException {
        List<String> rows = Files.readAllLines(data);
        Files.write(data, IntStream.range(0, 400).mapToObj(i -> rows.get(i % rows.size())).toList());
        String[] settings = {"--max_steps", "12", "--shuffle_dataset", "false"};
        begun(settings);
        List<String> changed = new ArrayList<>(Files.readAllLines(data));
        changed.set(90, "{\"prompt\": \"Say more: \", \"completion\": \"More.\"}");
        Files.write(data, changed);
        refused(Stream.concat(Arrays.stream(settings), Stream.of("--resume")).toArray(String[]::new),
                "training rows of 12 steps: found");
    }

    /** 6 rows an epoch, of which a step takes most; the second part begins in the middle of one. */
    @Test
    void aMixtureGoesOnAsItWas() throws IOException {
        Path rows = data;
        data = Path.of(rows + "(share=0.6)");
        String[] settings = {"--max_steps", "8", "--per_device_train_batch_size", "5", "--gradient_accumulation_steps",
                "1", "--learning_rate", "1e-3"};
        run(folder.resolve("whole"), 0, settings);
        begun(settings);
        String[] resumed = Stream.concat(Arrays.stream(settings), Stream.of("--resume")).toArray(String[]::new);
        data = Path.of(rows + "(size=11)");
        refused(resumed, "mixture: found 11/20/", "expected 12/20/");
        data = Path.of(rows + "(share=0.6)");
        run(out, 0, resumed);
        assertThat(SftJobTest.weights(out)).isEqualTo(SftJobTest.weights(folder.resolve("whole")));
        assertThat(out.resolve("manifest.json")).content().contains("an epoch has", "12 of 20 rows");
    }

    @Test
    void whatLeavesTheResultAloneMayChange() throws IOException {
        run(folder.resolve("whole"), 0, "--max_steps", "8");
        begun();
        Path moved = Files.move(out, folder.resolve("moved"));
        data = Files.move(data, folder.resolve("renamed.jsonl"));
        run(moved, 0, "--max_steps", "8", "--resume", "--logging_steps", "1", "--save_steps", "3",
                "--save_total_limit", "1", "--per_device_train_batch_size", "4", "--gradient_accumulation_steps", "2",
                "--gradient_checkpointing", "on", "--max_skipped_steps", "5", "--max_length", "900");
        assertThat(SftJobTest.weights(moved)).isEqualTo(SftJobTest.weights(folder.resolve("whole")));
    }

    @Test
    void moreStepsAreAnotherRunOnlyWhereTheRatesSoFarDependOnThem() throws IOException {
        begun();
        refused(new String[]{"--max_steps", "12", "--resume"}, "max_steps", "found 12 steps", "expected 8");
        String[] level = {"--lr_scheduler_type", "constant", "--max_steps", "6"};
        String[] longer = {"--lr_scheduler_type", "constant", "--max_steps", "9"};
        out = folder.resolve("level");
        begun(level);
        run(folder.resolve("longer"), 0, longer);
        run(out, 0, "--lr_scheduler_type", "constant", "--max_steps", "9", "--resume");
        assertThat(SftJobTest.weights(out)).isEqualTo(SftJobTest.weights(folder.resolve("longer")));
    }

    @Test
    void onRequestARunGoesOnDifferently() {
        begun();
        RunSummary summary = run(out, 0, "--max_steps", "6", "--learning_rate", "1e-3", "--resume", "--resume_anyway");
        assertThat(summary.steps()).isEqualTo(6);
        assertThat(told.toString()).contains("warning: the run resumes with different settings",
                "learning_rate: found 0.001, expected 2.0E-5", "resuming after step 4");
        assertThat(run(out, 0, "--max_steps", "6", "--learning_rate", "1e-3", "--resume").steps()).isEqualTo(6);
    }

    private static String[] with(String dtype, String... more) {
        List<String> all = new ArrayList<>(List.of("--max_steps", "8", "--learning_rate", "1e-7", "--dtype", dtype));
        all.addAll(List.of(more));
        return all.toArray(String[]::new);
    }

    /** All steps together are smaller than what bf16 can tell of most weights. */
    @ParameterizedTest
    @CsvSource({"fp32, bf16", "bf16, fp32"})
    void aRunGoesOnInAnotherTypeWithItsWeightsInFullWidthAndSaysSo(String first, String second) {
        run(folder.resolve("whole"), 0, with(first));
        begun(with(first));
        assertThat(run(out, 0, with(second, "--resume")).steps()).isEqualTo(8);
        SftJobTest.near(out, folder.resolve("whole"));
        assertThat(told.toString()).contains("resumes with different arithmetic",
                "dtype: found " + second + ", expected " + first);
    }

    @Test
    void byItselfARunKeepsTheTypeThatItBeganWith() throws IOException {
        begun(with("fp32"));
        run(out, 0, with("auto", "--resume"));
        assertThat(told.toString()).contains("computing in fp32: the run was started in fp32")
                .doesNotContain("different arithmetic");
        assertThat(out.resolve("manifest.json")).content().contains("\"dtype\" : \"fp32\"");
        assertThat(out.resolve("report.html")).content().containsPattern("dtype\\W[^%]{0,40}fp32");
    }

    /** Two places that never have the same date. */
    @Test
    void aTemplateWritesTheDateOnWhichTheRunBegan() throws IOException {
        Path template = Files.writeString(folder.resolve("dated.jinja"),
                "{{ strftime_now('%d %b') }} {% for m in messages"
                        + " %}{{ m.role + ': ' + m.content + eos_token }}{% endfor %}{% if add_generation_prompt %}assistant: {%"
                        + " endif %}");
        String[] settings = {"--max_steps", "8", "--chat_template", template.toString()};
        TimeZone here = TimeZone.getDefault();
        try {
            TimeZone.setDefault(TimeZone.getTimeZone("Etc/GMT+12"));
            begun(settings);
            TimeZone.setDefault(TimeZone.getTimeZone("Pacific/Kiritimati"));
            run(out, 0, Stream.concat(Arrays.stream(settings), Stream.of("--resume")).toArray(String[]::new));
        } finally {
            TimeZone.setDefault(here);
        }
        assertThat(told.toString()).contains("resuming after step 4");
        assertThat(out.resolve("checkpoint-8/run.json")).content().containsPattern("\"date\" : \"[^\"]+-12:00\"");
    }

    private static void replace(Path file, String old, String now) throws IOException {
        assertThat(file).content().contains(old);
        Files.writeString(file, Files.readString(file).replace(old, now));
    }

    @Test
    void otherKernelsAreToldAndNoReasonToStop() throws IOException {
        begun();
        String here = Capability.of(Device.CPU).kernels();
        String other = "x".repeat(here.length()); // the file keeps the size that the manifest records
        Path identity = out.resolve("checkpoint-4").resolve(RunIdentity.FILE);
        String digest = FileDigest.of(identity).sha256();
        replace(identity, here, other);
        replace(identity.resolveSibling("manifest.json"), digest, FileDigest.of(identity).sha256());
        run(out, 0, "--max_steps", "8", "--resume");
        assertThat(told.toString()).contains("kernels: found " + here + ", expected " + other, "resuming after step 4");
    }

    @Test
    void stepsAreCutAsTheyWere() {
        begun("--max_steps", "8", "--microbatch_tokens", "40", "--neftune_noise_alpha", "5");
        run(out, 0, "--max_steps", "8", "--neftune_noise_alpha", "5", "--resume");
        assertThat(told.toString().split("micro-batch of 40 tokens", -1)).hasSize(3);
    }
}
