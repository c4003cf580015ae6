package dev.hone.serve.annotate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.eval.VersionRatings;
import dev.hone.runtime.ModelVersion;
import dev.hone.runtime.Recorder;
import dev.hone.serve.Json;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.FeedbackForm;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.file.RowReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The reviews of a recorder's corrections decide the rows for training. The recorder stays open. */
class CorrectionsTest {
    @TempDir
    Path folder;

    private AnnotationServer review(String part, int reviewers) {
        return AnnotationServer.start(Path.of(folder + part), Path.of("annotations"), 0,
                Map.of("task", "review", "annotators_per_record", reviewers), Optional.empty());
    }

    /** Reviews the next record, and returns what the page showed of it. */
    private static JsonNode decide(AnnotationServer server, String reviewer, int accepted, String text)
            throws IOException {
        JsonNode record = server.post("/annotate/next", Map.of("annotator", reviewer));
        assertThat(server.post("/annotate/judge", Json.object("id", Recorder.newId(), "annotator", reviewer, "item",
                record.path("item").asString(), "state", "done", "scores", List.of(accepted), "text", text))
                .has("error"))
                .isFalse();
        return record.path("review");
    }

    /** The classes that are judged right, after their texts. */
    private List<String> trained() {
        List<String> rows = new ArrayList<>();
        for (Path file : DataFiles.find(List.of(folder + "#classes"))) {
            try (RowReader reader = DataFiles.open(file, false, FeedbackForm.JUDGEMENTS)) {
                for (Optional<Row> row = reader.next(); row.isPresent(); row = reader.next()) {
                    JsonNode fields = row.get().fields();
                    if (fields.path(FeedbackForm.RATING).path("value").asDouble() < 0.5) { continue; }
                    rows.add(fields.path("text").asString() + " " + fields.path("label").asString());
                }
            }
        }
        return rows;
    }

    @Test
    void reviewersAcceptRejectAndChooseTheClass() throws IOException {
        try (Recorder recorder = Recorder.open(folder.resolve("one"));
                Recorder other = Recorder.open(folder.resolve("two"))) {
            recorder.recordDeclined(ModelVersion.of("router", "v1"), "points", "ACCOUNT");
            recorder.correct(recorder.record("chat", "Hi", "Go away."), "Hello.");
            recorder.correct(recorder.recordClass("router", "paid", "SHIPPING"), "BILLING");
            String late = recorder.recordClass("router", "late", "SHIPPING");
            recorder.correct(late, "BILLING");
            recorder.rate(recorder.recordClass("router", "login", "ACCOUNT"), true);
            other.correct(other.recordClass("router", "broken", "ACCOUNT"), "BILLING");
            assertThat(trained()).containsExactly("paid BILLING", "late BILLING", "login ACCOUNT", "broken BILLING");
            try (AnnotationServer server = review("#classes", 1)) {
                assertThat(decide(server, "a", 1, "").toString()).contains("\"correction\":\"BILLING\"",
                        "[\"ACCOUNT\",\"BILLING\",\"SHIPPING\"]");
                decide(server, "a", 0, "");
                decide(server, "a", 0, "SHIPPING");
                assertThat(decide(server, "a", 0, "BILLING").path("declined").asBoolean()).isTrue();
                assertThat(server.annotation().left()).isZero();
                assertThat(trained()).containsExactly("points BILLING", "paid BILLING", "login ACCOUNT",
                        "broken SHIPPING");
                assertThat(VersionRatings.read(List.of(folder)).models().getLast().versions())
                        .filteredOn(version -> version.version().equals("unknown")).singleElement()
                        .returns(2L, VersionRatings.Version::bad);
                server.post("/annotate/undo", Map.of("annotator", "a"));
                assertThat(trained()).doesNotContain("points BILLING");
            }
            recorder.correct(late, "ACCOUNT");
            assertThat(trained()).contains("late ACCOUNT");
            try (AnnotationServer server = review("", 1)) {
                assertThat(server.annotation().left()).as("the reply, the new correction and the undone class")
                        .isEqualTo(3);
            }
        }
    }

    @Test
    void aLaterCorrectionReplacesTheClassOfAReview() throws IOException {
        try (Recorder recorder = Recorder.open(folder)) {
            String id = recorder.recordDeclined(ModelVersion.of("router", "v1"), "points", "ACCOUNT");
            recorder.rate(recorder.recordClass("router", "paid", "BILLING"), true);
            try (AnnotationServer server = review("", 1)) {
                decide(server, "a", 0, "BILLING");
            }
            recorder.correct(id, "SHIPPING");
            assertThat(trained()).containsExactly("points SHIPPING", "paid BILLING");
        }
    }

    @Test
    void theMajorityDecidesAndATieRejects() throws IOException {
        try (Recorder recorder = Recorder.open(folder)) {
            recorder.rate(recorder.recordClass("router", "login", "ACCOUNT"), true);
            assertThatThrownBy(() -> review("", 1)).hasMessageContaining("--task yes_no");
            recorder.correct(recorder.recordClass("router", "paid", "SHIPPING"), "BILLING");
        }
        assertThatThrownBy(() -> AnnotationServer.start(folder, folder.resolve("checked"), 0, Map.of("task", "review"),
                Optional.empty())).hasMessageContaining("stored in the recorder's folder");
        try (AnnotationServer server = review("", 3)) {
            decide(server, "a", 1, "");
            decide(server, "b", 0, "ACCOUNT");
            assertThat(trained()).containsExactly("login ACCOUNT");
            decide(server, "c", 0, "BILLING");
            assertThat(trained()).containsExactly("login ACCOUNT", "paid BILLING");
        }
    }
}
