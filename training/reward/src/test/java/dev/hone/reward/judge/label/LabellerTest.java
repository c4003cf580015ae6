package dev.hone.reward.judge.label;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;

import dev.hone.config.ConfigReader;
import dev.hone.reward.NamedReward;
import dev.hone.reward.judge.chat.JudgeException;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.testkit.ChatMock;
import dev.hone.text.DataException;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Passage;
import dev.hone.text.data.ReadMode;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.DatasetReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** Judges here count the letter "a" in an answer. */
class LabellerTest {
    private static final JsonMapper JSON = new JsonMapper();

    @TempDir
    Path folder;

    private static JudgeReward judge(ChatMock mock, String mode) {
        return new JudgeReward(ConfigReader.record(JudgeReward.Settings.class,
                Map.of("url", mock.url(), "mode", mode, "model", "judge-1", "lowest", 0, "backoff", 0.001)),
                Optional.empty());
    }

    private static long letters(String question, String answer) {
        return question.split("\\[/?" + answer + "]", -1)[1].chars().filter(c -> c == 'a').count();
    }

    private static String reply(String question) {
        if (!question.contains("[answer A]")) { return "{\"score\": " + letters(question, "answer") + "}"; }
        long a = letters(question, "answer A");
        long b = letters(question, "answer B");
        return "{\"better\": \"" + (a == b ? "tie" : a > b ? "A" : "B") + "\"}";
    }

    private List<String> label(Labeller labeller, String... rows) throws IOException {
        Path file = Files.write(folder.resolve("in.jsonl"), List.of(rows));
        List<String> out = new ArrayList<>();
        labeller.label(
                DatasetReader.read(List.of(file.toString()), ReadOptions.defaults(), ReadMode.ANY_KIND).samples(),
                row -> out.add(JSON.writeValueAsString(row)));
        return out;
    }

    private Dataset read(List<String> rows, DataKind kind) throws IOException {
        Path file = Files.write(folder.resolve("out.jsonl"), rows);
        return DatasetReader.read(List.of(file.toString()), ReadOptions.defaults().withKind(kind));
    }

    @Test
    void pairsAreOrderedByTheJudgeAndComparedWithTheData() throws IOException {
        try (ChatMock mock = new ChatMock(LabellerTest::reply); JudgeReward judge = judge(mock, "pairs")) {
            Labeller labeller = new Labeller(NamedReward.of("judge", judge));
            List<String> rows = label(labeller, "{\"prompt\":\"q\",\"chosen\":\"aa\",\"rejected\":\"b\"}",
                    "{\"prompt\":\"q\",\"chosen\":\"b\",\"rejected\":\"a\"}",
                    "{\"prompt\":\"q\",\"chosen\":\"a\",\"rejected\":\"ba\"}",
                    "{\"prompt\":\"q\",\"responses\":[\"\",\"aaa\"]}");
            assertThat(rows).containsExactly(
                    "{\"prompt\":\"q\",\"chosen\":\"aa\",\"rejected\":\"b\",\"labelled_by\":\"judge-1\"}",
                    "{\"prompt\":\"q\",\"chosen\":\"a\",\"rejected\":\"b\",\"labelled_by\":\"judge-1\"}",
                    "{\"prompt\":\"q\",\"chosen\":\"aaa\",\"rejected\":\"\",\"labelled_by\":\"judge-1\"}");
            assertThat(labeller.left()).containsOnly(Map.entry("the judge found a tie", 1));
            assertThat(labeller.agreement()).hasValue(new Agreement(3, 0.5, 1 / 3.0));
            assertThat(read(rows.subList(0, 2), DataKind.PREFERENCES).size()).isEqualTo(2);
        }
    }

    /** As hone evaluate writes answers of two models. */
    @Test
    void theAgreementOnTwoModelsIsAWinRate() throws IOException {
        String row = "{\"prompt\":\"q\",\"before\":{\"completion\":\"%s\",\"reward\":1},\"after\":{\"completion\":\"%s\"}}";
        try (ChatMock mock = new ChatMock(LabellerTest::reply); JudgeReward judge = judge(mock, "pairs")) {
            Labeller labeller = new Labeller(NamedReward.of("judge", judge));
            assertThat(label(labeller, row.formatted("b", "a"), row.formatted("b", "aa"), row.formatted("a", "b"),
                    row.formatted("a", "a"))).hasSize(3);
            assertThat(labeller.agreement()).hasValue(new Agreement(4, 0.625, 0.25));
        }
    }

    @Test
    void answersGetScoresThatTrainingReads() throws IOException {
        try (ChatMock mock = new ChatMock(LabellerTest::reply); JudgeReward judge = judge(mock, "score")) {
            Labeller labeller = new Labeller(NamedReward.of("judge", judge));
            List<String> one = label(labeller, "{\"messages\":[{\"role\":\"user\",\"content\":\"q\"},"
                    + "{\"role\":\"assistant\",\"content\":\"a\"}],\"score\":3}",
                    "{\"prompt\":\"q\",\"completion\":\"aaaaa\",\"score\":4}",
                    "{\"prompt\":\"q\",\"completion\":\"" + "a".repeat(11) + "\",\"score\":4}");
            assertThat(one).hasSize(2).last().isEqualTo(
                    "{\"prompt\":\"q\",\"completion\":\"aaaaa\",\"score\":0.5,\"labelled_by\":\"judge-1\"}");
            assertThat(labeller.left()).containsOnlyKeys("the judge's reply has no score in the range");
            assertThat(labeller.agreement()).hasValue(new Agreement(1, 1, 0));
            List<String> many = label(labeller, "{\"prompt\":\"q\",\"responses\":[\"a\",\"b\",\"aa\"]}");
            assertThat(many.getFirst()).contains("\"scores\":[0.1,0.0,0.2]");
            assertThat(read(many, DataKind.PREFERENCES).size()).isEqualTo(1);
            assertThat(labeller.rows()).isEqualTo(3);
        }
    }

    @Test
    void aJudgeThatScoresNothingEndsTheLabellingEarly() throws IOException {
        try (ChatMock mock = new ChatMock(_ -> "404 {\"error\": {\"message\": \"No model judge-1\"}}");
                JudgeReward judge = judge(mock, "score")) {
            String[] rows = Collections.nCopies(200, "{\"prompt\":\"q\",\"completion\":\"a\"}").toArray(String[]::new);
            assertThatThrownBy(() -> label(new Labeller(NamedReward.of("judge", judge)), rows))
                    .isInstanceOf(JudgeException.class)
                    .hasMessageContaining("HTTP 404: No model judge-1");
            assertThat(mock.asked).hasSize(1);
        }
    }

    @Test
    void aRowWithoutAnAnswerIsNamed() throws IOException {
        try (ChatMock mock = new ChatMock(LabellerTest::reply); JudgeReward judge = judge(mock, "score")) {
            assertThatThrownBy(() -> label(new Labeller(NamedReward.of("judge", judge)), "{\"prompt\":\"q\"}"))
                    .isInstanceOf(DataException.class)
                    .hasMessageContaining("in.jsonl, line 1").hasMessageContaining("the row has no answer");
        }
    }

    @Test
    void dialoguesGrowFromSeedTasks() throws Exception {
        AtomicInteger count = new AtomicInteger();
        try (ChatMock mock = new ChatMock(question -> {
            if (question.contains("{\"tasks\"")) {
                return "{\"tasks\": [\"Name a river\", \"Name a river\", \"Count to " + count.incrementAndGet()
                        + " in words x"
                        + count.get() + " y" + count.get() + "\"]}";
            }
            return question.contains("user's next message") ? "And more?" : "Answer to: " + question;
        }); JudgeReward judge = judge(mock, "score")) {
            TaskWriter writer = new TaskWriter(judge, List.of("Write a poem about rain"), 2, 1);
            List<String> rows = new ArrayList<>();
            assertThat(writer.write(3, row -> rows.add(JSON.writeValueAsString(row)))).isEqualTo(3);
            assertThat(read(rows, DataKind.DEMONSTRATIONS).samples().getFirst().messages())
                    .extracting(message -> message.content())
                    .containsExactly("Name a river", "Answer to: Name a river", "And more?", "Answer to: And more?");
            assertThat(writer.left()).containsEntry("too similar to another task", 3);
        }
    }

    @Test
    void aModelWithoutIdeasEndsTheWriting() throws Exception {
        try (ChatMock mock = new ChatMock(_ -> "no"); JudgeReward judge = judge(mock, "score")) {
            TaskWriter writer = new TaskWriter(judge, List.of("a"), 1, 1);
            assertThatThrownBy(() -> writer.write(5, _ -> {})).isInstanceOf(JudgeException.class)
                    .hasMessageContaining("wrote no dialogue");
            assertThat(writer.left()).containsOnly(Map.entry("a reply without tasks", 10));
        }
    }

    /** The judge is right on 15 of 20 prompts, and length on 10. They differ on 15, so the lead has the error 18.5. */
    @Test
    void theTestOfAJudgeHasTheLongerAnswerAndTheOrder() throws IOException {
        String[] rows = IntStream.range(0, 20)
                .mapToObj(i -> "{\"prompt\":\"q%d\",\"chosen\":\"%s\",\"rejected\":\"axx\"}"
                        .formatted(i, i < 10 ? "aa" : i < 15 ? "aaxx" : "xxxx"))
                .toArray(String[]::new);
        Map<Function<String, String>, List<String>> expected = Map.of(LabellerTest::reply,
                List.of("75.0 % of 20", "agrees in 50.0 %", "25.0 ± 37.1 points, which can be chance",
                        "in 0.0 % of 20"),
                _ -> "A", List.of("not ahead", "changed the verdict in 100.0 % of 20"));
        for (var each : expected.entrySet()) {
            try (ChatMock mock = new ChatMock(each.getKey()); JudgeReward judge = judge(mock, "pairs")) {
                Labeller labeller = new Labeller(NamedReward.of("judge", judge));
                label(labeller, rows);
                assertThat(labeller.summary().toString()).contains(each.getValue());
            }
        }
    }

    /** As hone generate writes several completions. */
    @Test
    void aJudgeOfPairsJoinsTheRowsOfAPrompt() throws IOException {
        String row = "{\"prompt\":\"%s\",\"completion\":\"%s\"}";
        try (ChatMock mock = new ChatMock(LabellerTest::reply); JudgeReward judge = judge(mock, "pairs")) {
            assertThat(label(new Labeller(NamedReward.of("judge", judge)), row.formatted("q", "b"),
                    row.formatted("r", "a"),
                    row.formatted("q", "a"), row.formatted("r", "a"))).containsExactly(
                            "{\"prompt\":\"q\",\"chosen\":\"a\",\"rejected\":\"b\",\"labelled_by\":\"judge-1\"}");
            assertThat(mock.asked).hasSize(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"'chosen': %s, 'rejected': %s", "'responses': [%s, %s, %s], 'scores': [3, 1, 2]",
            "'responses': [%s, %s]"})
    void toolCallsAreJudgedAndKept(String answers) throws IOException {
        String call = "[{'role': 'assistant', 'tool_calls': [{'function': {'name': '%s', 'arguments': {}}}]}]";
        String row = "{'prompt': [{'role': 'user', 'content': 'q'}], 'tools': [{'name': 'aa'}], "
                + answers.formatted(call.formatted("b"), call.formatted("aa"), call.formatted("a")) + "}";
        try (ChatMock mock = new ChatMock(LabellerTest::reply); JudgeReward judge = judge(mock, "pairs")) {
            Sample pair = read(label(new Labeller(NamedReward.of("judge", judge)), row.replace('\'', '"')),
                    DataKind.PREFERENCES).samples()
                    .getFirst();
            assertThat(pair.answers()).extracting(each -> each.messages().getFirst().toolCalls().getFirst().name())
                    .containsExactlyElementsOf(
                            answers.contains("scores") ? List.of("b", "aa", "a") : List.of("aa", "b"));
            assertThat(((Passage.Dialogue) pair.prompt()).tools()).hasSize(1);
        }
    }

    @Test
    void equalAnswersNeedNoRequest() throws IOException {
        try (ChatMock mock = new ChatMock(LabellerTest::reply); JudgeReward judge = judge(mock, "score")) {
            Labeller labeller = new Labeller(NamedReward.of("judge", judge));
            label(labeller, "{\"prompt\":\"q\",\"responses\":[\"a\",\"a \"]}");
            assertThat(labeller.left()).containsOnlyKeys("the judge found a tie");
            assertThat(mock.asked).isEmpty();
        }
    }
}
