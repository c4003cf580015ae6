package dev.hone.junit;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;

import dev.hone.eval.Evaluation;
import dev.hone.reward.RewardInput;
import dev.hone.testkit.Golden;
import dev.hone.train.report.GuidelineReport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

@Tag("slow")
class ModelGateTest {
    private static final String MODEL = "target/gate/model";
    private static final String QUESTIONS = "target/gate/questions.jsonl";

    /** Tests of a user, run by the test below. */
    static class Users {
        @Test
        @ModelGate(model = MODEL, questions = QUESTIONS, reward = "length(target=1000)", minScore = "length=0", settings = "max_completion_length=3")
        void passes(Evaluation.Result result) { assertThat(result.answers()).hasSize(2); }

        @Test
        @ModelGate(model = MODEL, questions = QUESTIONS, reward = "exact_match", minScore = "exact_match = 0.5", settings = "max_completion_length=3")
        void fails() {}
    }

    /** A user's gate with a guideline in Java. */
    static class Guided {
        @ModelGate.Guideline("Never answer the rowers.")
        static final Predicate<RewardInput> SILENT = input -> !input.prompt().contains("rows");

        @Test
        @ModelGate(model = MODEL, questions = QUESTIONS, minScore = "guidelines=0.9", settings = "max_completion_length=3")
        void fails() {}
    }

    @Test
    void aNamedLambdaIsAGuideline() {
        SummaryGeneratingListener summary = new SummaryGeneratingListener();
        LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClass(Guided.class)).build(), summary);
        assertThat(summary.getSummary().getFailures().getFirst().getException())
                .hasMessageContaining("guidelines is 0.000, expected at least 0.900");
        assertThat(GuidelineReport.read(Path.of("target/evaluation/Guided.fails")).rows().getFirst()).satisfies(row -> {
            assertThat(row.guideline()).isEqualTo("Never answer the rowers.");
            assertThat(row.after().orElseThrow().value()).isEqualTo(0.5);
        });
    }

    @BeforeAll
    static void files() throws IOException {
        Path model = Files.createDirectories(Path.of(MODEL));
        for (String file : List.of("config.json", "model.safetensors", "tokenizer.json", "tokenizer_config.json")) {
            Files.copy(Golden.path("runs", "init", file), model.resolve(file), StandardCopyOption.REPLACE_EXISTING);
        }
        Files.writeString(Path.of(QUESTIONS), """
                {"prompt": "Who rows?", "answer": "the crew"}
                {"prompt": "Who sails?", "answer": "we do"}
                """);
    }

    @Test
    void aTestFailsWithItsModel() {
        Map<String, TestExecutionResult> results = new HashMap<>();
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClass(Users.class))
                .configurationParameter("junit.platform.output.capture.stdout", "true").build();
        StringBuilder printed = new StringBuilder();
        LauncherFactory.create().execute(request, new TestExecutionListener() {
            @Override public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                results.put(test.getDisplayName().replaceFirst("\\(.*", ""), result);
            }

            @Override public void reportingEntryPublished(TestIdentifier test, ReportEntry entry) {
                entry.getKeyValuePairs().values().forEach(printed::append);
            }
        });
        assertThat(printed).containsPattern(MODEL + ": length \\d\\.\\d{3}.*, 2 questions");
        assertThat(results.get("passes").getThrowable()).isEmpty();
        assertThat(results.get("fails").getThrowable().orElseThrow()).isInstanceOf(AssertionError.class)
                .hasMessageContaining("exact_match is 0.000, expected at least 0.500");
        assertThat(Path.of("target/evaluation/Users.fails/report.html")).exists();
    }
}
