package dev.hone.junit;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.eval.Evaluation;
import dev.hone.testkit.Golden;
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
