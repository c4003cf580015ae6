package dev.hone.serve.jobs;

import static dev.hone.serve.Waiting.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.openai.client.OpenAIClient;
import com.openai.client.okhttp.OpenAIOkHttpClient;
import com.openai.models.chat.completions.ChatCompletionCreateParams;
import com.openai.models.files.FileCreateParams;
import com.openai.models.files.FileObject;
import com.openai.models.files.FilePurpose;
import com.openai.models.finetuning.jobs.FineTuningJob;
import com.openai.models.finetuning.jobs.FineTuningJobEvent;
import com.openai.models.finetuning.jobs.JobCreateParams;
import com.openai.models.finetuning.jobs.JobListEventsParams;
import com.openai.models.finetuning.jobs.JobListParams;
import com.openai.models.finetuning.methods.SupervisedHyperparameters;
import com.openai.models.finetuning.methods.SupervisedMethod;
import dev.hone.testkit.QuickChildren;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** OpenAI's own client drives a whole job, with only a base URL and a key. */
@Tag("slow")
@ExtendWith(QuickChildren.class)
class OpenAiJobsTest {
    private static final Set<FineTuningJob.Status> ENDS = Set.of(FineTuningJob.Status.SUCCEEDED,
            FineTuningJob.Status.FAILED, FineTuningJob.Status.CANCELLED);

    private static final int EPOCHS = 20;
    private static final int STEPS = 2 * EPOCHS;

    @TempDir
    Path folder;

    static OpenAIClient client(JobServer server) {
        return OpenAIOkHttpClient.builder().baseUrl(server.url() + "/v1").apiKey(JobServer.KEY).responseValidation(true)
                .build();
    }

    /** Asks again and again, as programs do, until a job is where it should be. */
    private static FineTuningJob await(OpenAIClient client, FineTuningJob job, Predicate<FineTuningJob> there) {
        return patiently().until(() -> client.fineTuning().jobs().retrieve(job.id()),
                now -> there.test(now) || ENDS.contains(now.status()));
    }

    private static List<String> messages(OpenAIClient client, FineTuningJob job) {
        List<FineTuningJobEvent> events = client.fineTuning().jobs()
                .listEvents(JobListEventsParams.builder().fineTuningJobId(job.id()).limit(30).build()).autoPager()
                .stream().toList();
        assertThat(events).extracting(FineTuningJobEvent::id).doesNotHaveDuplicates();
        return events.reversed().stream().map(FineTuningJobEvent::message).toList();
    }

    @Test
    void aWholeJobWithAPauseAndARestartOfTheServer() throws Exception {
        Path data = JobServer.dialogues(folder.resolve("train.jsonl"), 20);
        FineTuningJob job;
        try (JobServer server = JobServer.open(folder.resolve("server"))) {
            OpenAIClient client = client(server);
            FileObject file = client.files()
                    .create(FileCreateParams.builder().purpose(FilePurpose.FINE_TUNE).file(data).build());
            assertThat(file.filename()).isEqualTo("train.jsonl");
            assertThat(file.bytes()).isEqualTo(Files.size(data));
            job = client.fineTuning().jobs().create(JobCreateParams.builder().model("gpt-4.1-mini-2025-04-14")
                    .trainingFile(file.id()).validationFile(file.id()).suffix("Support team").seed(7)
                    .method(JobCreateParams.Method.builder().type(JobCreateParams.Method.Type.SUPERVISED)
                            .supervised(SupervisedMethod.builder().hyperparameters(
                                    SupervisedHyperparameters.builder().nEpochs(EPOCHS).batchSize(10).build()).build())
                            .build())
                    .build());
            assertThat(await(client, job, _ -> messages(client, job).stream().anyMatch(each -> each.startsWith("Step")))
                    .status()).isEqualTo(FineTuningJob.Status.RUNNING);
            OpenAIClient lenient = client.withOptions(options -> options.responseValidation(false));
            assertThat(lenient.fineTuning().jobs().pause(job.id()).status().toString())
                    .as("a status that the client's list lacks").isEqualTo("paused");
            client.close();
        }
        try (JobServer server = JobServer.open(folder.resolve("server"))) {
            OpenAIClient client = client(server);
            client.fineTuning().jobs().resume(job.id());
            FineTuningJob done = await(client, job, _ -> false);
            assertThat(done.status()).as(() -> server.told(job.id())).isEqualTo(FineTuningJob.Status.SUCCEEDED);
            assertThat(server.told(job.id())).containsOnlyOnce("starting anew").containsOnlyOnce("resuming after step");
            check(client, done);
            client.close();
        }
    }

    private static void check(OpenAIClient client, FineTuningJob job) throws IOException {
        String model = job.fineTunedModel().orElseThrow();
        assertThat(model).matches("ft:init:hone:Support-team:[0-9a-z]{8}");
        assertThat(job.hyperparameters().nEpochs().orElseThrow().asInteger()).isEqualTo(EPOCHS);
        assertThat(job.trainedTokens().orElseThrow()).isPositive();
        List<String> messages = messages(client, job);
        assertThat(messages).startsWith("Created fine-tuning job: " + job.id())
                .contains("Fine-tuning job paused", "Fine-tuning job resumed")
                .endsWith("New fine-tuned model created: " + model, "The job has successfully completed");
        assertThat(messages.stream().filter(each -> each.contains("training loss=")).map(each -> each.split(":")[0]))
                .containsExactlyElementsOf(
                        IntStream.rangeClosed(1, STEPS).mapToObj(i -> "Step " + i + "/" + STEPS).toList());
        assertThat(client.fineTuning().jobs().checkpoints().list(job.id()).autoPager().stream()
                .map(checkpoint -> checkpoint.stepNumber())).hasSize(3).startsWith((long) STEPS);
        assertThat(client.fineTuning().jobs().list(JobListParams.builder().limit(1).build()).autoPager().stream()
                .map(FineTuningJob::id)).containsExactly(job.id());
        String csv = new String(Base64.getDecoder().decode(client.files().content(job.resultFiles().getFirst()).body()
                .readAllBytes()), StandardCharsets.UTF_8);
        assertThat(csv.lines()).hasSize(STEPS + 1)
                .first().asString().startsWith("step,train_loss,train_accuracy,valid_loss,valid_mean_token_accuracy,");
        assertThat(client.chat().completions().create(ChatCompletionCreateParams.builder().model(model)
                .addUserMessage("What is 1?").maxCompletionTokens(3).build()).choices()).hasSize(1);
    }
}
