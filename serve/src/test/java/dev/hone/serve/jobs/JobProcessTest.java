package dev.hone.serve.jobs;

import static dev.hone.serve.Waiting.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.serve.Fields;
import dev.hone.testkit.Golden;
import dev.hone.testkit.QuickChildren;
import dev.hone.train.checkpoint.CheckpointFolder;
import dev.hone.train.report.RunHistory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** Runs of jobs without a process of their own. */
@Tag("slow")
@ExtendWith(QuickChildren.class)
class JobProcessTest {
    private static final String ASKED = "{\"role\":\"user\",\"content\":\"Say yes\"}";
    private static final Map<String, String> ROWS = Map.of("supervised",
            "{\"messages\":[" + ASKED + ",{\"role\":\"assistant\",\"content\":\"Yes\"}]}", "dpo",
            "{\"input\":{\"messages\":[" + ASKED
                    + "]},\"preferred_output\":[{\"role\":\"assistant\",\"content\":\"Yes\"}],"
                    + "\"non_preferred_output\":[{\"role\":\"assistant\",\"content\":\"No\"}]}",
            "reinforcement", "{\"messages\":[" + ASKED + "],\"answer\":\"e\"}");

    @TempDir
    Path folder;

    private void prepare(String method, String extraFields) throws IOException {
        JobRequest request = JobRequest
                .of(Fields.parse(("{\"model\":\"m\",\"training_file\":\"f\",\"validation_file\":\"f\","
                        + "\"seed\":1,\"method\":{\"type\":\"" + method + "\",\"" + method
                        + "\":{\"hyperparameters\":{\"n_epochs\":2,"
                        + "\"batch_size\":2" + extraFields + "}}}}").getBytes(StandardCharsets.UTF_8)));
        Path uploaded = Files.write(folder.resolve("uploaded"), Collections.nCopies(4, ROWS.get(method)));
        TrainingFile file = TrainingFile.convert(uploaded, folder.resolve(JobPlan.TRAINING), request.method());
        TrainingFile.convert(uploaded, folder.resolve(JobPlan.VALIDATION), request.method());
        FineTuningSettings settings = new FineTuningSettings(folder, Map.of(), 1, Map.of("chat_template", "chatml",
                "max_length", "64", "dtype", "fp32", "tensorboard", "false", "max_completion_length", "4"), false);
        JobPlan.of(request, settings, new JudgeSettings("", "", Map.of(), 0), folder,
                Golden.path("runs", "init").toString(),
                JobPlan.hyperparameters(request, file.rows()), file.completions()).write(folder);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            supervised    | ``                                          | loss   | 2e-4
            dpo           | ,"beta":0.2,"learning_rate_multiplier":0.5  | loss   | 5e-6
            reinforcement | ,"compute_multiplier":0.25,"eval_samples":3},"grader":{"type":"string_check","operation":"like","input":"{{sample.output_text}}","reference":"e" | reward | 1e-5""")
    void eachMethodLearns(String method, String extraFields, String metric, double rate) throws IOException {
        prepare(method, extraFields);
        assertThat(JobProcess.run(folder, () -> false)).isEqualTo(new JobProcess.End(true, false, "", false));
        RunHistory history = RunHistory.read(folder.resolve("run").resolve("metrics.jsonl"));
        assertThat(history.curve(metric).xs()).containsExactly(1, 2, 3, 4);
        assertThat(history.curve("learning_rate").ys()[0]).isEqualTo(rate);
        assertThat(new CheckpointFolder(folder.resolve("run"), _ -> {}).steps()).containsExactly(4L, 2L);
        assertThat(folder.resolve("run/model/adapter_model.safetensors")).exists();
    }

    @Test
    void answersHaveTheRequestedFormat() throws IOException {
        prepare("reinforcement", ",\"eval_samples\":2},\"response_format\":{\"type\":\"json_schema\",\"json_schema\":"
                + "{\"name\":\"a\",\"schema\":{\"type\":\"boolean\"}}},\"grader\":{\"type\":\"string_check\","
                + "\"operation\":\"like\",\"input\":\"{{sample.output_text}}\",\"reference\":\"t\"");
        assertThat(JobProcess.run(folder, () -> false)).isEqualTo(new JobProcess.End(true, false, "", false));
        List<String> rows = Files.readAllLines(folder.resolve("run/rollouts.jsonl"));
        assertThat(rows).isNotEmpty().allSatisfy(row -> assertThat(Stream.of("true", "false")).anyMatch(
                word -> word.startsWith(JsonMapper.shared().readTree(row).path("completion").asString("-").strip())));
    }

    @Test
    void aRunThatWasStoppedGoesOnFromItsCheckpoint() throws IOException {
        prepare("supervised", "");
        AtomicInteger asked = new AtomicInteger();
        assertThat(JobProcess.run(folder, () -> asked.incrementAndGet() >= 3))
                .isEqualTo(new JobProcess.End(false, true, "", false));
        long stopped = new CheckpointFolder(folder.resolve("run"), _ -> {}).steps().getFirst();
        assertThat(stopped).isBetween(1L, 3L);
        assertThat(JobProcess.run(folder, () -> false).finished()).isTrue();
        assertThat(RunHistory.read(folder.resolve("run").resolve("metrics.jsonl")).lastStep()).isEqualTo(4);
    }

    @Test
    void aSignalStopsTheProcessWithoutAFailure() throws Exception {
        prepare("supervised", "");
        Path plan = folder.resolve("run.json");
        Files.writeString(plan, Files.readString(plan).replace("\"resume\":", "\"max_steps\":1000000,\"resume\":"));
        try (JobRun run = RunProcess.start(folder)) {
            patiently().until(() -> Files.exists(folder.resolve("run/manifest.json")));
            ProcessHandle.of(JsonMapper.shared().readTree(folder.resolve("process.json")).path("pid").longValue())
                    .orElseThrow().destroy();
            assertThat(run.await(Duration.ofMinutes(3))).isTrue();
            assertThat(JobProcess.End.read(folder)).contains(new JobProcess.End(false, true, "", false));
        }
    }

    @Test
    void messagesNameTheFieldsOfRequests() {
        assertThat(JobPlan.inClientTerms(Method.SUPERVISED, "raise num_train_epochs or --max_length for my_rows.jsonl"))
                .isEqualTo(
                        "raise n_epochs or max_length for my_rows.jsonl (Only the server's operator can set max_length,"
                                + " in job_settings.)");
    }

    @Test
    void aSecondServerLeavesTheJobsAlone() {
        FineTuningSettings chatting = new FineTuningSettings(folder, Map.of(), 1, Map.of(), false);
        try (JobServer first = JobServer.open(folder)) {
            assertThat(FineTuningService.open(chatting, new JudgeSettings("", "", Map.of(), 0), _ -> {})).isEmpty();
            assertThatThrownBy(() -> JobServer.open(folder)).hasMessageContaining("Stop the other server");
        }
        FineTuningService.open(chatting, new JudgeSettings("", "", Map.of(), 0), _ -> {}).orElseThrow().close();
    }

    @Test
    void aModelThatIsNotThereIsNamed() throws IOException {
        prepare("supervised", "");
        Path run = folder.resolve("run.json");
        Files.writeString(run, Files.readString(run).replace(Golden.path("runs", "init").toString(), "/no/such/model"));
        assertThat(JobProcess.run(folder, () -> false).error()).contains("/no/such/model");
    }
}
