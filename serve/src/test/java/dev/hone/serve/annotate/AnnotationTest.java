package dev.hone.serve.annotate;

import static dev.hone.serve.Waiting.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;

import dev.hone.config.ConfigException;
import dev.hone.runtime.Recorder;
import dev.hone.serve.Json;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.text.annotation.Item;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.train.settings.ColumnSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

class AnnotationTest {
    private static final String ROWS = """
            {"prompt": "first", "responses": ["good", "bad", "<b>worst</b>"]}
            {"prompt": "second", "responses": ["yes", "no"]}
            """;

    @TempDir
    private Path folder;

    private Path out() { return folder.resolve("out"); }

    private AnnotationServer start(String rows, Map<String, ?> settings) throws IOException {
        return AnnotationServer.start(Files.writeString(folder.resolve("data.jsonl"), rows), out(), 0, settings,
                Optional.empty());
    }

    /** Places of answers as shown, in the wanted order. */
    private static List<List<Integer>> ranked(JsonNode record, String... order) {
        List<String> shown = record.path("answers").valueStream().map(each -> each.asString("")).toList();
        return Arrays.stream(order).map(group -> Arrays.stream(group.split("=")).map(shown::indexOf).toList()).toList();
    }

    private static Map<String, Object> judgement(JsonNode record, String annotator, Object... more) {
        Map<String, Object> judgement = Json.object("id", UUID.randomUUID().toString(), "annotator", annotator, "item",
                record.path("item").asString(""), "state", "done");
        judgement.putAll(Json.object(more));
        return judgement;
    }

    private Dataset rows(String file, DataKind kind) {
        return DatasetReader.read(List.of(out().resolve(file).toString()), ReadOptions.defaults().withKind(kind));
    }

    @Test
    void repliesOfARecorderAreRatedAsDataOrInItsFolder() throws IOException {
        Path feedback = folder.resolve("feedback");
        try (Recorder recorder = Recorder.open(feedback)) {
            recorder.correct(recorder.record("m", "first", "wrong"), "right");
            recorder.record("m", "second", "unrated");
            try (AnnotationServer server = AnnotationServer.start(feedback, out(), 0, Map.of(), Optional.empty())) {
                assertThat(server.annotation().task()).isEqualTo(Task.YES_NO);
                assertThat(server.annotation().left()).isEqualTo(2);
                assertThat(server.post("/annotate/next", Map.of("annotator", "Ada")).path("answers"))
                        .hasToString("[\"wrong\"]");
            }
        }
        assertThatThrownBy(
                () -> AnnotationServer.start(feedback, feedback, 0, Map.of("data", List.of(), "task", "rank"),
                        Optional.empty()))
                .hasMessageContaining("yes_no");
        try (AnnotationServer server = AnnotationServer.start(feedback, feedback, 0, Map.of("data", List.of()),
                Optional.empty())) {
            JsonNode open = server.post("/annotate/next", Map.of("annotator", "Ada"));
            assertThat(
                    server.post("/annotate/judge", judgement(open, "Ada", "scores", List.of(1))).path("item").isNull())
                    .isTrue();
        }
        assertThat(DatasetReader.read(List.of(feedback.toString()), ReadOptions.defaults()).samples())
                .map(sample -> sample.answers().getFirst().text()).containsExactly("right", "unrated");
    }

    @Test
    void aFailedSaveReleasesTheFolderAndAnInterruptDoesNotFailIt() throws IOException {
        AnnotationServer server = start(ROWS, Map.of());
        Path obstacle = Files.createDirectories(out().resolve("pairs.jsonl.tmp/obstacle"));
        JsonNode first = server.post("/annotate/next", Map.of("annotator", "Ada"));
        server.post("/annotate/judge", judgement(first, "Ada", "groups", ranked(first, "good", "<b>worst</b>=bad")));
        assertThatThrownBy(server::close).isInstanceOf(UncheckedIOException.class);
        Files.delete(obstacle);
        Files.delete(obstacle.getParent());
        start(ROWS, Map.of()).close();

        Files.delete(out().resolve("pairs.jsonl"));
        Thread.currentThread().interrupt();
        try {
            server.annotation().close();
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
        assertThat(out().resolve("pairs.jsonl")).isNotEmptyFile();
    }

    @Test
    void ranksBecomeTheRowsThatTrainingReads() throws IOException {
        try (AnnotationServer server = start(ROWS, Map.of())) {
            JsonNode first = server.post("/annotate/next", Map.of("annotator", "Ada"));
            JsonNode second = server.post("/annotate/judge", judgement(first, "Ada", "groups",
                    ranked(first, "good", "<b>worst</b>=bad"), "text", "much better"));
            JsonNode end = server.post("/annotate/judge", judgement(second, "Ada", "groups", ranked(second, "yes=no")));
            assertThat(end.path("item").isNull()).isTrue();
        }
        assertThat(rows("pairs.jsonl", DataKind.PREFERENCES).samples())
                .allSatisfy(pair -> assertThat(pair.prompt().messages()).containsExactly(Message.user("first")))
                .map(pair -> pair.answers().getFirst().text() + " > " + pair.answers().getLast().text())
                .containsExactly("good > bad", "good > <b>worst</b>", "much better > good");
        assertThat(rows("rankings.jsonl", DataKind.RANKED).samples()).singleElement().satisfies(ranking -> assertThat(
                ranking.answers().stream().map(Passage::text)).containsExactly("good", "bad"));
        assertThat(rows("demonstrations.jsonl", DataKind.DEMONSTRATIONS).samples().getFirst().messages())
                .containsExactly(Message.user("first"), Message.assistant("much better"));
        assertThat(rows("trees.jsonl", DataKind.RANKED).samples().getFirst()).satisfies(tree -> {
            assertThat(tree.answers().stream().map(Passage::text)).containsExactly("good", "bad", "<b>worst</b>");
            assertThat(tree.numbers(Label.PLACE)).containsExactly(0.0, 1.0, 1.0);
        });
    }

    @Test
    void allBadYieldsNoPair() throws IOException {
        try (AnnotationServer server = start(ROWS, Map.of())) {
            JsonNode first = server.post("/annotate/next", Map.of("annotator", "Ada"));
            server.post("/annotate/judge", judgement(first, "Ada", "all_bad", true));
        }
        assertThat(out().resolve("pairs.jsonl")).doesNotExist();
        assertThat(out().resolve("annotations.jsonl")).content().contains("\"all_bad\":true", "\"order\"");
    }

    @Test
    void labelsAndScores() throws IOException {
        String single = "{\"prompt\": \"p\", \"completion\": \"c\"}\n";
        try (AnnotationServer server = start(single, Map.of())) {
            assertThat(server.annotation().task()).isEqualTo(Task.YES_NO);
            JsonNode record = server.post("/annotate/next", Map.of("annotator", "Ada"));
            assertThat(server.post("/annotate/judge", judgement(record, "Ada", "scores", List.of(2))).path("error")
                    .path("message").asString("")).contains("from 0 to 1");
            server.post("/annotate/judge", judgement(record, "Ada", "scores", List.of(0)));
        }
        assertThat(rows("labels.jsonl", DataKind.JUDGED).samples().getFirst().is(Label.DESIRABLE, 0)).isFalse();
        Path other = folder.resolve("scale");
        try (AnnotationServer server = start(ROWS, Map.of("task", "scale", "out", other.toString()))) {
            JsonNode record = server.post("/annotate/next", Map.of("annotator", "Ada"));
            List<Integer> scores = record.path("answers").valueStream()
                    .map(each -> each.asString("").equals("good") ? 5 : 1).toList();
            server.post("/annotate/judge", judgement(record, "Ada", "scores", scores));
        }
        assertThat(other.resolve("scores.jsonl")).content().contains("[\"good\",\"bad\",\"<b>worst</b>\"]",
                "[5.0,1.0,1.0]");
    }

    @Test
    void twoPeopleGetDifferentRecordsAndASurplusRatingCancelsNothing() throws IOException {
        try (AnnotationServer server = start(ROWS, Map.of())) {
            JsonNode ada = server.post("/annotate/next", Map.of("annotator", "Ada"));
            JsonNode bob = server.post("/annotate/next", Map.of("annotator", "Bob"));
            assertThat(ada.path("item")).isNotEqualTo(bob.path("item"));
            assertThat(server.post("/annotate/next", Map.of("annotator", "Eve")).path("item").isNull()).isTrue();
            server.post("/annotate/judge", judgement(ada, "Ada", "groups", ranked(ada, "good", "bad", "<b>worst</b>")));
            JsonNode same = Json.MAPPER.readTree(Json.text(Json.object("item", ada.path("item"), "answers",
                    new Item(ada.path("item").asString(""), List.of(), List.of("good", "bad", "<b>worst</b>"), "",
                            Set.of())
                            .order("Bob").stream().map(List.of("good", "bad", "<b>worst</b>")::get).toList())));
            assertThat(server
                    .post("/annotate/judge",
                            judgement(same, "Bob", "groups", ranked(same, "bad", "good", "<b>worst</b>")))
                    .at("/error/message").asString()).contains("Somebody else", "your drafts");
            assertThat(server.annotation().status("Bob")).containsEntry("drafts", 1L);
        }
        assertThat(rows("pairs.jsonl", DataKind.PREFERENCES).samples()).hasSize(3)
                .noneMatch(pair -> pair.answers().getLast().text().equals("good"));
    }

    @Test
    void undoOpensTheRecordAgainAfterARestartToo() throws IOException {
        String item;
        try (AnnotationServer server = start(ROWS, Map.of())) {
            JsonNode first = server.post("/annotate/next", Map.of("annotator", "Ada"));
            item = first.path("item").asString("");
            server.post("/annotate/judge", judgement(first, "Ada", "groups", ranked(first, "good", "bad",
                    "<b>worst</b>")));
        }
        try (AnnotationServer server = start("{\"prompt\": \"other\", \"responses\": [\"a\", \"b\"]}\n", Map.of())) {
            assertThat(server.annotation().done()).isEqualTo(1);
            JsonNode again = server.post("/annotate/undo", Map.of("annotator", "Ada"));
            assertThat(again.path("item").asString("")).isEqualTo(item);
            assertThat(again.path("judgement").path("groups").size()).isEqualTo(3);
            assertThat(server.annotation().done()).isZero();
            assertThat(server.post("/annotate/undo", Map.of("annotator", "Ada")).path("error").path("message")
                    .asString("")).isEqualTo("there is nothing to undo");
        }
        assertThat(out().resolve("pairs.jsonl")).isEmptyFile();
    }

    @Test
    void anotherTaskNeedsAnotherFolder() throws IOException {
        try (AnnotationServer server = start(ROWS, Map.of())) {
            JsonNode first = server.post("/annotate/next", Map.of("annotator", "Ada"));
            server.post("/annotate/judge", judgement(first, "Ada", "all_bad", true));
        }
        assertThatThrownBy(() -> start(ROWS, Map.of("task", "scale"))).isInstanceOf(ConfigException.class)
                .hasMessageContaining("rank, as before");
        start(ROWS, Map.of()).close();
    }

    @Test
    void aModelWritesTheAnswersAndATrainedOneThoseThatNobodyHasSeen() throws Exception {
        String prompts = IntStream.range(0, 5).mapToObj(i -> "{\"prompt\": \"p" + i + "\"}\n")
                .collect(Collectors.joining());
        Path data = Files.writeString(folder.resolve("prompts.jsonl"), prompts);
        try (AnnotationServer server = AnnotationServer.start(data, out(), 0, Map.of(), Optional.of(model("old")))) {
            JsonNode first = waiting(server, "old");
            server.post("/annotate/judge", judgement(first, "Ada", "groups", List.of(List.of(0), List.of(1))));
            server.annotation().change(model("new"));
            waiting(server, "new");
        }
        assertThat(out().resolve("annotations.jsonl")).content().contains("\"model\":\"old\"");
    }

    @Test
    void linesOfATextFileArePrompts() throws IOException {
        Path lines = Files.writeString(folder.resolve("prompts.txt"), "Hello\nGood morning\n");
        assertThat(ItemReader.read(List.of(lines.toString()), ColumnSettings.defaults(), (_, _) -> {}, _ -> {}).stream()
                .map(Item::prompt)).containsExactly(
                        List.of(Message.user("Hello")), List.of(Message.user("Good morning")));
    }

    @Test
    void truncatedAnswersAreMarkedAndNeverChosen() throws Exception {
        Path prompts = Files.writeString(folder.resolve("prompts.txt"), "first\nsecond\n");
        Path out = folder.resolve("truncated");
        try (AnnotationServer server = AnnotationServer.start(prompts, out, 0, Map.of(), Optional.of(model("m")))) {
            for (boolean prefersTruncated : List.of(true, false)) {
                JsonNode next = waiting(server, "m");
                int cut = next.at("/answers/0").asString().equals("m 2") ? 0 : 1;
                assertThat(next.path("truncated").valueStream().map(JsonNode::asBoolean)).containsExactly(cut == 0,
                        cut == 1);
                int best = prefersTruncated ? cut : 1 - cut;
                server.post("/annotate/judge", Map.of("id", "j" + prefersTruncated, "annotator", "Eve", "item",
                        next.path("item").asString(), "state", "done", "groups",
                        List.of(List.of(best), List.of(1 - best))));
            }
        }
        assertThat(Files.readAllLines(out.resolve("pairs.jsonl"))).singleElement().asString()
                .containsSubsequence("chosen", "m 1", "rejected", "m 2");
    }

    @Test
    void theModelGetsTheTemplateVariablesOfARow(@TempDir Path place) throws Exception {
        Path data = Files.writeString(place.resolve("rows.jsonl"), """
                {"prompt": [{"role": "user", "content": "Why?"}], "chat_template_kwargs": {"enable_thinking": false}}
                """);
        CompletableFuture<Passage.Dialogue> asked = new CompletableFuture<>();
        AnswerWriter writer = new AnswerWriter() {
            @Override public String model() { return "first"; }

            @Override public List<List<Answer>> write(List<Passage.Dialogue> prompts, int round) {
                asked.complete(prompts.getFirst());
                return List.of(List.of(new Answer("One", false), new Answer("Two", false)));
            }
        };
        try (var _ = AnnotationServer.start(data, place.resolve("out"), 0, Map.of(), Optional.of(writer))) {
            assertThat(asked.get(1, TimeUnit.MINUTES).variables()).containsEntry("enable_thinking", false);
        }
    }

    private static AnswerWriter model(String name) {
        return new AnswerWriter() {
            @Override public String model() { return name; }

            @Override public List<List<Answer>> write(List<Passage.Dialogue> prompts, int round) {
                return new AbstractList<>() { // slow, so that a change of the model meets a half-stored batch
                    @Override
                    public List<Answer> get(int index) {
                        LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
                        return List.of(new Answer(name + " 1", false), new Answer(name + " 2", true));
                    }

                    @Override
                    public int size() { return prompts.size(); }
                };
            }
        };
    }

    private static JsonNode waiting(AnnotationServer server, String model) throws IOException, InterruptedException {
        return patiently().until(() -> server.post("/annotate/next", Map.of("annotator", "Eve")),
                next -> next.path("answers").path(0).asString("").startsWith(model));
    }

    private static List<String> turns(JsonNode record) {
        return record.path("prompt").valueStream().map(turn -> turn.path("content").asString("")).toList();
    }

    private static JsonNode write(AnnotationServer server, String annotator, String text, String... before)
            throws IOException {
        JsonNode record = server.post("/annotate/next", Map.of("annotator", annotator));
        assertThat(turns(record)).containsExactly(before);
        return server.post("/annotate/judge", judgement(record, annotator, "text", text));
    }

    @Test
    void writtenPromptsAndRepliesGrowATreeThatSurvivesARestart() throws IOException {
        Map<String, Object> settings = Map.of("data", List.of(), "new_prompts", 1, "annotators_per_record", 2);
        try (AnnotationServer server = start("", settings)) {
            write(server, "Ada", "Q1");
            write(server, "Ada", "A1", "Q1");
            write(server, "Ada", "wrong", "Q1", "A1");
            server.post("/annotate/undo", Map.of("annotator", "Ada"));
            write(server, "Ada", "Q2", "Q1", "A1");
        }
        try (AnnotationServer server = start("", Map.of("data", List.of(), "annotators_per_record", 2))) {
            assertThat(write(server, "Ada", "A2", "Q1", "A1", "Q2").path("item").isNull()).as("four turns").isTrue();
            write(server, "Bob", "Q1");
            write(server, "Bob", "B1", "Q1");
        }
        assertThat(rows("demonstrations.jsonl", DataKind.DEMONSTRATIONS).samples())
                .extracting(row -> row.messages().stream().map(turn -> turn.role().text().charAt(0) + turn.content())
                        .toList())
                .containsExactlyInAnyOrder(List.of("uQ1", "aA1", "uQ2", "aA2"), List.of("uQ1", "aB1"));
        assertThat(rows("written-prompts.jsonl", DataKind.PROMPTS).samples()).extracting(row -> row.prompt().text())
                .containsExactly("Q1", "Q1\nA1\nQ2");
        assertThat(Files.readAllLines(out().resolve("trees.jsonl"))).hasSize(1);
        JsonNode root = Golden.json(out().resolve("trees.jsonl")).path("prompt");
        assertThat(root.findValuesAsString("text")).containsExactly("Q1", "A1", "Q2", "A2", "B1");
        assertThat(root.at("/replies/1/parent_id")).isEqualTo(root.path("message_id"));
        assertThat(root.at("/replies/0/replies/0/role").asString("")).isEqualTo("prompter");
    }

    @Test
    void theConversationsOfTheDataAreContinued() throws IOException {
        try (AnnotationServer server = start("{\"prompt\": \"Q1\", \"completion\": \"A1\"}", Map.of("task", "tree"))) {
            write(server, "Ada", "Q2", "Q1", "A1");
            write(server, "Ada", "A2", "Q1", "A1", "Q2");
            assertThat(server.annotation().left()).isZero();
        }
        assertThat(rows("demonstrations.jsonl", DataKind.DEMONSTRATIONS).samples()).singleElement()
                .satisfies(row -> assertThat(row.messages()).hasSize(4));
    }
}
