package dev.hone.serve.board;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.serve.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunWarningsTest {
    @TempDir
    private Path folder;

    private List<String> warnings(String metric, Object... values) throws IOException {
        for (int i = 0; i < values.length; i++) {
            RunFixtures.append(folder, Json.text(Json.object("step", i + 1, "time", 1.0, metric, values[i])) + "\n");
        }
        RunCurves curves = new RunCurves(folder.resolve("metrics.jsonl"));
        curves.update();
        return RunWarnings.of(curves);
    }

    private static Object[] tenTimes(Object value) { return Collections.nCopies(10, value).toArray(); }

    @Test
    void namesTheStepOfALossThatIsNotFinite() throws IOException {
        assertThat(warnings("loss", 2.0, "NaN", 1.0)).singleElement().asString().contains("NaN", "step 2");
    }

    @Test
    void completionsAtTheLengthLimit() throws IOException {
        assertThat(warnings("completions/clipped_ratio", tenTimes(0.8))).singleElement().asString().contains("80 %");
    }

    @Test
    void aPolicyThatHasLeftItsReference() throws IOException {
        assertThat(warnings("objective/kl", tenTimes(31))).singleElement().asString().contains("31 nats");
    }

    @Test
    void heldOutLossThatRises() throws IOException {
        assertThat(warnings("eval_loss", 2.0, 1.0, 1.2, 1.4, 1.5)).singleElement().asString().contains("step 2");
    }

    @Test
    void aRunThatLearnsHasNone() throws IOException {
        assertThat(warnings("eval_loss", 2.0, 1.5, 1.2, 1.1, 1.11)).isEmpty();
    }
}
