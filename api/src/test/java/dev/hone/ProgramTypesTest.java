package dev.hone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.hone.rollout.QueueFullException;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.PromptTooLongException;
import dev.hone.rollout.chat.Replies;
import dev.hone.rollout.chat.ReplyOptions;
import dev.hone.text.Message;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A model learns lists of annotated records for records as inputs, and answers many inputs in one call. */
@Tag("slow")
class ProgramTypesTest {
    record Mail(String text, @JsonIgnore String sender) {}

    record Item(@JsonProperty("id") String orderId, @JsonIgnore String note) {}

    record Row(Mail mail, List<Item> items) {}

    private static final List<Row> ROWS = List.of(new Row(new Mail("Hello", "secret"), List.of()),
            new Row(new Mail("Where is A7?", "secret"), List.of(new Item("A7", null))),
            new Row(new Mail("B2 and one more", "secret"), List.of(new Item("B2", null), new Item(null, null))));

    @TempDir
    static Path folder;
    private static Trained tuned;

    @BeforeAll
    static void train() {
        tuned = Tiny.steps(150, Hone.train(Tiny.MODEL), folder.resolve("run")).examples(ROWS, Row::mail, Row::items)
                .structuredEvalExamples(ROWS, row -> row.mail(), Row::items)
                .run();
    }

    @Test
    void answersWhatItHasLearned() throws IOException {
        try (Stream<Path> rows = Files.list(folder.resolve("run/rows"))) {
            assertThat(rows.toList()).hasSize(2)
                    .allSatisfy(file -> assertThat(file).content().doesNotContain("secret"));
        }
        assertThat(Hone.evaluate(tuned).examples(ROWS, Row::mail, Row::items).results().score("accuracy")).isEqualTo(1);
        try (LanguageModel model = LanguageModel.open(tuned)) {
            List<Mail> mails = ROWS.stream().map(Row::mail).toList();
            assertThat(model.answerLists(mails, Item.class)).isEqualTo(ROWS.stream().map(Row::items).toList());
            assertThat(model.answerList(mails.get(1), Item.class)).containsExactly(new Item("A7", null));
            assertThat(model.answer(mails.get(2), Item[].class)).containsExactlyElementsOf(ROWS.get(2).items());
        }
    }

    /** The model has learned {@code id}, as if an earlier version had ignored the annotation of this record. */
    @Test
    void aModelWithJavasNamesKeepsAnswering() throws IOException {
        record Renamed(@JsonProperty("order_number") String id) {}
        try (LanguageModel model = LanguageModel.open(tuned)) {
            assertThat(model.answerList(ROWS.get(1).mail(), Renamed.class)).containsExactly(new Renamed("A7"));
        }
        assertThat(Hone.evaluate(tuned)
                .structuredExamples(ROWS.subList(1, 2), row -> row.mail(), _ -> List.of(new Renamed("A7")))
                .out(folder.resolve("renamed")).results().score("accuracy")).isEqualTo(1);
        Path withoutSchema = Files.createDirectory(folder.resolve("without-schema"));
        try (Stream<Path> files = Files.list(tuned.model())) {
            for (Path file : files.toList()) { Files.copy(file, withoutSchema.resolve(file.getFileName())); }
        }
        JsonNode record = JsonMapper.shared().readTree(withoutSchema.resolve("hone.json"));
        assertThat(record.withObject("/settings").remove("answer_schema")).isNotNull();
        Files.writeString(withoutSchema.resolve("hone.json"), record.toString());
        try (LanguageModel model = LanguageModel.open(withoutSchema)) {
            assertThat(model.answerList(ROWS.get(1).mail(), Renamed.class)).containsExactly(new Renamed("A7"));
        }
    }

    /** A record without annotations gives the rows that earlier versions wrote for the annotated one. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRunThatBeganWithJavasNamesResumesWithThem(boolean storedSchema, @TempDir Path out) throws IOException {
        record Former(String id) {}
        record Renamed(@JsonProperty("order_number") String id) {}
        List<String> ids = List.of("A7", "B2");
        Tiny.steps(4, Hone.train(Tiny.MODEL), out).examples(ids, id -> "Order " + id, Former::new)
                .evalExamples(ids, id -> "Is it " + id, Former::new).with("stop_at", 2).run();
        if (!storedSchema) { Files.delete(out.resolve("answer-schema.json")); }
        Trained resumed = Tiny.steps(4, Hone.train(Tiny.MODEL), out).examples(ids, id -> "Order " + id, Renamed::new)
                .evalExamples(ids, id -> "Is it " + id, Renamed::new).resume(true).run();
        assertThat(resumed.model().resolve("hone.json")).content().contains("\"id\"").doesNotContain("order_number");
    }

    @Test
    void manyInputsKeepTheirOrderAlsoWithAShortQueue() {
        List<Mail> mails = IntStream.range(0, 150).mapToObj(i -> ROWS.get(i % 3).mail()).toList();
        try (LanguageModel model = Hone.open(tuned, with -> with.maxWaiting(2))) {
            List<String> single = ROWS.stream().map(row -> model.answer(row.mail(), String.class)).toList();
            assertThat(single).doesNotHaveDuplicates();
            assertThat(model.answers(mails))
                    .isEqualTo(IntStream.range(0, 150).mapToObj(i -> single.get(i % 3)).toList());
            assertThat(model.answers(List.of("Hi", List.of(Message.user("Hi")), ChatRequest.of("Hi")), DayOfWeek.class))
                    .hasSize(3).containsOnly(model.answer("Hi", DayOfWeek.class));
            assertThat(model.answers(List.of())).isEmpty();
        }
    }

    @Test
    void throwsTheDocumentedExceptions() {
        LanguageModel model = Hone.open(tuned, with -> with.maxWaiting(1));
        List<Replies> others = new ArrayList<>();
        try (model) {
            assertThatThrownBy(() -> model.answers(List.of("Hi", "secret ".repeat(model.positions()))))
                    .isInstanceOf(PromptTooLongException.class).hasMessageContaining("index 1")
                    .hasMessageNotContaining("secret");
            try {
                assertThatThrownBy(() -> {
                    while (others.size() < 100_000) {
                        others.add(model.ask(ChatRequest.of("Hi").with(ReplyOptions.DEFAULT.withMaxTokens(50))));
                    }
                }).isInstanceOf(QueueFullException.class).hasMessageContaining("maxWaiting");
            } finally {
                others.forEach(Replies::close);
            }
        }
        assertThatThrownBy(() -> model.answers(List.of("Hi"), DayOfWeek.class))
                .isInstanceOf(CancellationException.class)
                .hasMessage("the model is closed");
    }

    @Test
    void rowsOfRecordsHaveNoIgnoredComponents() {
        record Sample(String prompt, Mail completion, @JsonIgnore Object internal) {}
        assertThat(Values.columns(new Sample("q", new Mail("a", "secret"), null)))
                .isEqualTo(Map.of("prompt", "q", "completion", Map.of("text", "a")));
    }
}
