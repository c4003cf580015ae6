package dev.hone.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.RecordedReply;
import dev.hone.text.annotation.ServedModel;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.file.FeedbackForm;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.file.RowReader;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

class RecorderTest {
    @TempDir
    Path folder;

    enum Team {
        BILLING
    }

    record Triage(Team team, String contact) {}

    /** The rows of an input, each with the texts of its columns. */
    static List<String> rows(Object input, FeedbackForm form) {
        List<String> rows = new ArrayList<>();
        for (Path file : DataFiles.find(DataFolder.forTraining(List.of(input.toString())))) {
            try (RowReader reader = DataFiles.open(file, false, form)) {
                for (Optional<Row> row = reader.next(); row.isPresent(); row = reader.next()) {
                    rows.add(row.get().fields().without(FeedbackForm.RATING).valueStream().map(RecorderTest::text)
                            .collect(Collectors.joining("|")));
                }
            }
        }
        return rows;
    }

    private static String text(JsonNode value) {
        return (value.isArray() ? value.get(value.size() - 1).path("content") : value).asString();
    }

    private String stored() throws IOException {
        return Files.readString(folder.resolve("records.jsonl"))
                + Files.readString(folder.resolve("annotations.jsonl"));
    }

    @Test
    void feedbackBecomesRowsWhileTheRecorderIsOpen() {
        try (Recorder recorder = Recorder.open(folder)) {
            recorder.record("m", "unrated", "a");
            assertThat(recorder.rate(recorder.record("m", "liked", "b"), true)).isTrue();
            String changed = recorder.record("m", "changed", "c");
            recorder.rate(changed, true);
            recorder.rate(changed, 0.25);
            String corrected = recorder.record("m", "corrected", "d");
            recorder.correct(corrected, "first");
            recorder.correct(corrected, "right");
            recorder.rate(corrected, true);
            recorder.correct(recorder.record("m", "confirmed", "e"), "e");
            recorder.rate(recorder.record("m", "neutral", "f"), 0.5);
            recorder.rate(recorder.record("", "m", List.of(Message.user("cut")), "g", true), true);
            recorder.rate(recorder.record("m", " ", "h"), true);
            assertThat(rows(folder, FeedbackForm.DEMONSTRATIONS)).containsExactly("liked|b", "corrected|right",
                    "confirmed|e");
            assertThat(rows(folder, FeedbackForm.REPLY_JUDGEMENTS)).containsExactly("liked|b|true", "changed|c|false",
                    "corrected|right|true", "corrected|d|false", "confirmed|e|true", "neutral|f|false", "cut|g|true");
            assertThat(rows(folder, FeedbackForm.RECORDS)).hasSize(7).contains("unrated|a", "corrected|d");
        }
    }

    @Test
    void recordsNameTheirVersionAndTheServedModelsTheirLocation(@TempDir Path models) throws IOException {
        byte[] weights = new byte[9_000_000];
        Files.write(models.resolve("model.safetensors"), weights);
        ModelVersion first = ModelVersion.of("router", models);
        Files.writeString(models.resolve("README.md"), "no part of the model");
        assertThat(ModelVersion.digest(models)).isEqualTo(first.version());
        weights[4_567_891] = 1;
        Files.write(models.resolve("model.safetensors"), weights);
        ModelVersion second = ModelVersion.of("router", models).withVersion("v2");
        ModelSplit<String> split = ModelSplit.of("", first).withCandidate("", second, 1);
        try (Recorder recorder = Recorder.open(folder)) {
            recorder.recordClass("router", "a", "x");
            recorder.register(first);
            recorder.recordClass("router", "b", "x");
            recorder.recordClass("router", "c", "x");
            recorder.recordDeclined(split.choose("kim@example.com").version(), "d", "x");
        }
        List<RecordedReply> records = new ArrayList<>();
        new AnnotationFolder(folder).readRecords(records::add);
        assertThat(records).map(each -> each.source().version()).containsExactly("unknown", first.version(),
                first.version(), "v2");
        assertThat(records).map(RecordedReply::first).containsExactly(true, true, false, true);
        assertThat(stored()).doesNotContain("kim@");
        List<ServedModel> served = new AnnotationFolder(folder).served();
        assertThat(served).map(ServedModel::digest).containsExactly(first.version(), ModelVersion.digest(models))
                .doesNotHaveDuplicates();
        assertThat(served).allMatch(model -> model.classes() && model.location().equals(models.toString()));
    }

    @Test
    void aLaterRecorderTakesFeedbackOnEarlierClasses() throws IOException {
        UnaryOperator<String> digits = text -> text.replaceAll("\\d", "#");
        List<String> ids;
        try (Recorder recorder = Recorder.open(folder.resolve("one"), digits)) {
            ids = IntStream.range(0, 2000).mapToObj(i -> recorder.recordClass("router", "order " + i, "tier1"))
                    .toList();
        }
        Files.writeString(folder.resolve("one/labels.jsonl"), "{\"text\": \"an export of hone annotate\"}\n");
        try (Recorder recorder = Recorder.open(folder.resolve("one"), digits)) {
            assertThat(ids).allMatch(recorder::contains);
            assertThat(recorder.rate("other", true)).isFalse();
            recorder.rate(ids.get(0), false);
            recorder.rate(ids.get(1), true);
            recorder.correct(ids.get(10), "tier2");
            recorder.correct(ids.get(100), Team.BILLING);
            List<String> classes = List.of("order #|tier1", "order ##|tier2", "order ###|BILLING");
            assertThat(rows(folder, FeedbackForm.DEMONSTRATIONS)).isEqualTo(classes);
            recorder.rate(recorder.record("chat", "Hi", "Hello"), true);
            assertThatThrownBy(() -> rows(folder, FeedbackForm.DEMONSTRATIONS)).isInstanceOf(DataException.class)
                    .hasMessageContaining("one#classes");
            assertThat(rows(folder.resolve("one#classes"), FeedbackForm.DEMONSTRATIONS)).isEqualTo(classes);
            assertThat(rows(folder + "#replies", FeedbackForm.DEMONSTRATIONS)).containsExactly("Hi|Hello");
            assertThat(recorder.failures()).isZero();
        }
    }

    @Test
    void theRedactorSeesEveryText() throws IOException {
        Message call = Message.assistant("").withReasoning("secret")
                .withToolCalls(List.of(new Message.Call("c1", "find",
                        Map.of("to", List.of(Map.of("id", "secret")), "phone", 5550170, "limit", 3))));
        List<Message> prompt = List.of(Message.system("secret"),
                new Message(Role.USER, "a secret", Map.of("name", "secret")),
                call, new Message(Role.TOOL, "secret", Map.of("tool_call_id", "c1")));
        try (Recorder recorder = Recorder.open(folder, text -> text.replaceAll("secret|555\\d+", "X"))) {
            recorder.correct(recorder.record("m", prompt, "the secret"), new Triage(Team.BILLING, "secret"));
        }
        assertThat(stored()).doesNotContain("secret", "5550170").contains("\"limit\":3", "\"tool_call_id\":\"c1\"");
        assertThat(rows(folder, FeedbackForm.REPLY_JUDGEMENTS))
                .containsExactly("X|{\"team\":\"BILLING\",\"contact\":\"X\"}|true", "X|the X|false");
        try (RowReader reader = DataFiles.open(folder.resolve("records.jsonl"), false)) {
            assertThat(reader.next().orElseThrow().fields().at("/prompt/2/tool_calls/0/function/name").asString())
                    .isEqualTo("find");
        }
    }

    @Test
    void failuresAreCountedAndLoggedWithoutTheText() throws IOException {
        List<String> log = new CopyOnWriteArrayList<>();
        Handler handler = new Handler() {
            @Override public void publish(LogRecord row) { log.add(row.getMessage() + " " + row.getThrown()); }

            @Override public void flush() {}

            @Override public void close() {}
        };
        Logger logger = Logger.getLogger("dev.hone");
        logger.addHandler(handler);
        Recorder recorder = Recorder.open(folder, text -> {
            if (text.contains("secret")) { throw new IllegalStateException(text); }
            return text;
        });
        try (recorder) {
            String id = recorder.record("m", "Hi", "Hello");
            assertThat(recorder.rate(recorder.record("m", "secret", "a"), true)).isFalse();
            assertThat(recorder.contains(recorder.recordClass("m", "secret", "a"))).isFalse();
            assertThat(recorder.correct(id, "secret")).isFalse();
            recorder.close();
            assertThat(recorder.rate(id, true)).isFalse();
            assertThat(recorder.contains(recorder.record("m", "secret", "a"))).isFalse();
        } finally {
            logger.removeHandler(handler);
        }
        assertThat(recorder.failures()).isEqualTo(5);
        assertThat(log).filteredOn(line -> line.contains(folder.toString())).hasSize(4);
        assertThat(log + stored()).doesNotContain("secret").contains("IllegalStateException");
    }

    @Test
    void threadsGetTheirOwnIdsAlsoIfInterrupted() throws Exception {
        try (Recorder recorder = Recorder.open(folder); ExecutorService threads = Executors.newFixedThreadPool(8)) {
            List<Future<Boolean>> done = threads
                    .invokeAll(IntStream.range(0, 64).<Callable<Boolean>>mapToObj(i -> () -> {
                        Thread.currentThread().interrupt();
                        return recorder.correct(
                                recorder.record("same", "m", List.of(Message.user("q" + i)), "a", false), "c" + i);
                    }).toList());
            assertThat(done).allMatch(Future::resultNow);
            assertThat(recorder.contains("same")).isTrue();
        }
        assertThat(rows(folder, FeedbackForm.DEMONSTRATIONS))
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, 64).mapToObj(i -> "q" + i + "|c" + i).toList());
    }

    @Test
    void cutAndDamagedRowsAreLeftOut() throws IOException {
        try (Recorder recorder = Recorder.open(folder)) {
            recorder.rate(recorder.record("m", "q", "a"), true);
        }
        for (String name : List.of("records.jsonl", "annotations.jsonl")) {
            Files.writeString(folder.resolve(name), "damaged\n{\"id\":\"cu", StandardOpenOption.APPEND);
        }
        assertThat(rows(folder, FeedbackForm.DEMONSTRATIONS)).containsExactly("q|a");
        assertThat(DataFolder.notes(List.of(folder.toString()))).filteredOn(note -> note.contains("line 2")).hasSize(2);
        try (Recorder recorder = Recorder.open(folder)) {
            recorder.rate(recorder.record("m", "r", "b"), true);
        }
        assertThat(rows(folder, FeedbackForm.DEMONSTRATIONS)).containsExactly("q|a", "r|b");
    }

    @Test
    void refusesMistakes() throws IOException {
        try (Recorder recorder = Recorder.open(folder.resolve("one"))) {
            assertThatThrownBy(() -> Recorder.open(folder.resolve("one"))).isInstanceOf(ConfigException.class)
                    .hasMessageContaining("its own folder");
            String id = recorder.record("m", "q", "a");
            assertThatThrownBy(() -> recorder.rate(id, 4)).hasMessageContaining("from 0 (bad) to 1");
            assertThatThrownBy(() -> recorder.rate(id, Double.NaN)).isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> recorder.correct(id, " ")).hasMessageContaining("blank");
        }
        assertThatThrownBy(() -> Recorder.open(folder)).hasMessageContaining("an empty folder");
        Path file = Files.writeString(folder.resolve("file"), "");
        assertThatThrownBy(() -> Recorder.open(file)).isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("a writable folder");
    }
}
