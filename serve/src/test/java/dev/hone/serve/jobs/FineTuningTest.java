package dev.hone.serve.jobs;

import static dev.hone.serve.Waiting.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.serve.files.FileStore;
import dev.hone.serve.files.StoredFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** States of jobs, with runs that the test ends by hand; {@link OpenAiJobsTest} trains. */
@Tag("slow")
class FineTuningTest {
    private static final JobProcess.End DONE = new JobProcess.End(true, false, "", false);
    private static final JobProcess.End STOPPED = new JobProcess.End(false, true, "", false);

    @TempDir
    Path folder;

    private final List<String> log = Collections.synchronizedList(new ArrayList<>());
    private final List<Run> runs = new CopyOnWriteArrayList<>();
    private FileStore files;
    private FineTuning jobs;

    /** A run without a process. */
    private static final class Run implements JobRun {
        private final Path folder;
        private final CompletableFuture<JobProcess.End> end = new CompletableFuture<>();

        Run(Path folder) { this.folder = folder; }

        @Override public boolean await(Duration time) throws InterruptedException {
            try {
                end.get(5, TimeUnit.MILLISECONDS);
                return true;
            } catch (TimeoutException | ExecutionException notYet) {
                return false;
            }
        }

        @Override public void release() { end.complete(STOPPED); }

        @Override public JobProcess.End end() { return end.join(); }

        @Override public void close() { release(); }

        /** Leaves metrics as a run does. */
        void finish() throws IOException {
            Files.createDirectories(folder.resolve("run"));
            Files.writeString(folder.resolve("run").resolve("metrics.jsonl"),
                    "{\"step\":1,\"time\":1,\"loss\":2.5,\"num_tokens\":10,\"epoch\":0.5}\n"
                            + "{\"step\":2,\"time\":2,\"loss\":\"NaN\",\"num_tokens\":20,\"epoch\":1}\n");
            end.complete(DONE);
        }
    }

    @BeforeEach
    void open() {
        files = new FileStore(folder.resolve("files"), InstantSource.system(), log::add);
        jobs = new FineTuning(settings(Map.of()), new JudgeSettings("", "", Map.of(), 0), files, InstantSource.system(),
                log::add,
                run -> {
                    runs.add(new Run(run));
                    return runs.getLast();
                });
    }

    @AfterEach
    void close() { jobs.close(); }

    private FineTuningSettings settings(Map<String, String> more) {
        return new FineTuningSettings(folder, Map.of("gpt-4*", "org/Large-Model", "gpt-4.1-mini*", "org/Small-Model"),
                1,
                more, false);
    }

    private String upload(String content) {
        byte[] bytes = content.getBytes(StandardCharsets.UTF_8);
        try (FileStore.Incoming incoming = files.receive(new ByteArrayInputStream(bytes), 1 << 20)) {
            return incoming.keep("rows.jsonl", StoredFile.FINE_TUNE, OptionalLong.empty()).id();
        }
    }

    private Job create(String more, boolean repeated) {
        return jobs.create(Fields.parse(("{\"model\":\"gpt-4.1-mini\"" + more + "}").getBytes(StandardCharsets.UTF_8)),
                repeated);
    }

    private Job create() { return create(",\"training_file\":\"" + upload(row("Hello")) + "\"", false); }

    private static String row(String answer) {
        return "{\"messages\":[{\"role\":\"user\",\"content\":\"Hi\"},{\"role\":\"assistant\",\"content\":\"" + answer
                + "\"}]}\n";
    }

    private static void await(BooleanSupplier condition) { patiently().until(condition::getAsBoolean); }

    private Run started(int count) throws InterruptedException {
        await(() -> runs.size() == count);
        return runs.getLast();
    }

    private static String error(Job job, String field) { return job.json().path("error").path(field).stringValue(); }

    private static List<String> messages(Job job) {
        return job.events().all().stream().map(event -> event.path("message").stringValue()).toList();
    }

    @Test
    void aJobWaitsForTheOneBeforeIt() throws Exception {
        Job first = create();
        Job second = create();
        Run run = started(1);
        await(() -> second.status() == Job.Status.QUEUED);
        assertThat(first.status()).isEqualTo(Job.Status.RUNNING);
        assertThat(first.json().path("model").stringValue()).isEqualTo("org/Small-Model");
        run.finish();
        started(2);
        assertThat(first.status()).isEqualTo(Job.Status.SUCCEEDED);
        assertThat(first.json().path("trained_tokens").longValue()).isEqualTo(20);
        assertThat(first.json().path("error").isNull()).isTrue();
        assertThat(first.modelName()).startsWith("ft:small-model:hone::");
        assertThat(messages(first)).contains("Step 1/50: training loss=2.5");
        assertThat(files.content(files.require(first.json().path("result_files").get(0).stringValue())))
                .hasContent("step,train_loss,train_accuracy,valid_loss,valid_mean_token_accuracy\n1,2.5,,,\n");
    }

    @Test
    void aBrokenRowFailsTheJobAndNamesTheLine() throws Exception {
        Job job = create(",\"training_file\":\"" + upload(row("Hello") + "{\"messages\":[]}") + "\"", false);
        await(() -> job.status().ended());
        assertThat(error(job, "code")).isEqualTo("invalid_training_file");
        assertThat(error(job, "param")).isEqualTo("training_file");
        assertThat(error(job, "message"))
                .startsWith("1 row of rows.jsonl (file-")
                .endsWith("cannot be used. Line 2: messages is empty, expected a list of messages.");
        assertThat(runs).isEmpty();
    }

    @Test
    void pauseResumeAndCancel() throws Exception {
        Job job = create();
        started(1);
        jobs.pause(job.id());
        assertThat(job.status()).isEqualTo(Job.Status.PAUSED);
        jobs.resume(job.id());
        started(2);
        await(() -> job.status() == Job.Status.RUNNING);
        jobs.cancel(job.id());
        assertThat(runs.getLast().end.join()).isEqualTo(STOPPED);
        assertThat(job.status()).isEqualTo(Job.Status.CANCELLED);
        assertThatThrownBy(() -> jobs.cancel(job.id())).isInstanceOf(ApiException.class)
                .returns(400, refused -> ((ApiException) refused).status())
                .hasMessageContaining("is cancelled, expected");
    }

    /** The server ends in the middle of one job and before another. */
    @Test
    void jobsGoOnAfterARestart() throws Exception {
        Job running = create();
        Job waiting = create();
        started(1);
        await(() -> waiting.status() == Job.Status.QUEUED);
        jobs.close();
        assertThat(runs).hasSize(1);
        open();
        started(2).finish();
        started(3).finish();
        await(() -> jobs.require(waiting.id()).status() == Job.Status.SUCCEEDED);
        assertThat(jobs.require(running.id()).status()).isEqualTo(Job.Status.SUCCEEDED);
        assertThat(runs.get(1).folder).isEqualTo(running.folder());
        assertThat(messages(jobs.require(running.id()))).containsOnlyOnce("Created fine-tuning job: " + running.id());
    }

    @Test
    void aFullDiskFailsTheJobWhichGoesOnWhenThereIsRoom() throws Exception {
        Job job = create();
        Files.writeString(job.folder().resolve("log.txt"), "step 1\nwarning: rows are cut\nwarning: rows are cut\n");
        started(1).end.complete(new JobProcess.End(false, false, "found 3 MB free on " + job.folder() + "/run", false));
        await(() -> job.status() == Job.Status.FAILED);
        assertThat(error(job, "code")).isEqualTo("server_error");
        assertThat(error(job, "message")).isEqualTo("found 3 MB free on run");
        assertThat(messages(job)).containsOnlyOnce("rows are cut");
        Files.writeString(Files.createDirectories(job.run()).resolve("warnings.jsonl"),
                "{\"code\": \"step_skipped\", \"text\": \"a step is skipped\"}\n");
        jobs.resume(job.id());
        started(2).finish();
        await(() -> messages(job).contains("a step is skipped"));
        await(() -> job.status() == Job.Status.SUCCEEDED);
        assertThat(job.json().path("error").isNull()).isTrue();
    }

    @Test
    void aRequestThatIsSentAgainMakesNoSecondJob() {
        String body = ",\"training_file\":\"" + upload(row("Hello")) + "\"";
        Job first = create(body, false);
        assertThat(create(body, true)).isSameAs(first);
        assertThat(create(body, false)).isNotSameAs(first);
    }

    @Test
    void mistakesInRequestsNameTheField() {
        String file = ",\"training_file\":\"" + upload(row("Hello")) + "\"";
        String graded = file + ",\"validation_file\":\"" + upload(row("Hello"))
                + "\",\"method\":{\"type\":\"reinforcement\",\"reinforcement\":{\"grader\":{\"type\":\"string_check\","
                + "\"operation\":\"eq\",\"input\":\"a\",\"reference\":\"a\"},";
        Map<String, String> mistakes = Map.of(
                graded + "\"hyperparameters\":{\"eval_samples\":101}}}", "eval_samples is 101, expected at most 100",
                graded + "\"response_format\":{\"type\":\"json_schema\",\"json_schema\":{\"schema\":{\"if\":{}}}}}}",
                "method.reinforcement.response_format",
                ",\"training_file\":\"file-1\"", "there is no file 'file-1'",
                file + ",\"model\":\"o4-mini\"", "base_models: {o4-mini: ORG/MODEL}",
                file + ",\"model\":\"ft:gpt-4o:acme::abc\"", "tuned at OpenAI cannot be transferred",
                file + ",\"method\":{\"type\":\"ppo\"}",
                "method.type is \"ppo\", expected supervised, dpo or reinforcement",
                file + ",\"hyperparameters\":{\"n_epochs\":51}", "hyperparameters.n_epochs is 51",
                file + ",\"method\":{\"type\":\"dpo\",\"dpo\":{\"hyperparameters\":{\"beta\":3}}}", "beta is 3",
                file + ",\"seed\":-1", "seed is -1",
                file + ",\"method\":{\"type\":\"reinforcement\"}", "grader is missing");
        mistakes.forEach((body, words) -> assertThatThrownBy(() -> {
            String whole = "{\"model\":\"gpt-4.1-mini\"" + body + "}";
            jobs.create(Fields.parse((body.contains("\"model\"") ? "{" + body.substring(1) + "}" : whole)
                    .getBytes(StandardCharsets.UTF_8)), false);
        }).as(body).isInstanceOf(ApiException.class).hasMessageContaining(words));
        assertThat(runs).isEmpty();
    }

    @Test
    void mistakesInTheOperatorsSettingsShowAtTheStart() {
        for (Map<String, String> wrong : List.of(Map.of("lora_rank", "4"), Map.of("lora_r", "many"))) {
            assertThatThrownBy(() -> new FineTuning(settings(wrong), new JudgeSettings("", "", Map.of(), 0), files,
                    InstantSource.system(), log::add))
                    .isInstanceOf(ConfigException.class).hasMessageContaining(wrong.keySet().iterator().next());
        }
        assertThatThrownBy(() -> settings(Map.of("out", "x"))).isInstanceOf(ConfigException.class);
    }
}
