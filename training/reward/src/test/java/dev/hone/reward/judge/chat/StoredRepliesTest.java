package dev.hone.reward.judge.chat;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;

import dev.hone.config.ConfigReader;
import dev.hone.reward.Score;
import dev.hone.testkit.ChatMock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoredRepliesTest {
    private static final int ROWS = 10;

    @TempDir
    Path folder;

    private final AtomicInteger requests = new AtomicInteger();
    private final List<String> notes = new CopyOnWriteArrayList<>();
    /** In these texts, {@code #} stands for the number of the request. */
    private volatile String model = "judge-1";
    private volatile String fingerprint = "fp-1";
    private volatile Function<String, String> reply = _ -> "Score: 1";
    private ChatMock mock;

    @BeforeEach
    void start() throws IOException {
        mock = new ChatMock(question -> """
                200 {"model": "%s", "system_fingerprint": "%s", "choices": [{"message": {"content": "%s"}}]}"""
                .formatted(model, fingerprint, reply.apply(question)).replace("#", "" + requests.incrementAndGet()));
    }

    @AfterEach
    void stop() { mock.close(); }

    private Path cache() { return folder.resolve("replies"); }

    /** Starts a command that scores the first rows. */
    private List<Double> scores(int rows) {
        mock.asked.clear();
        JudgeReward.Settings settings = ConfigReader.record(JudgeReward.Settings.class,
                Map.of("url", mock.url(), "retries", 0));
        try (JudgeReward judge = new JudgeReward(settings, Optional.empty(), Optional.of(cache()), notes::add,
                "judge")) {
            return judge.scoreAll(IntStream.range(0, rows).mapToObj(i -> JudgeRewardTest.input("q" + i, "a")).toList())
                    .stream().map(Score::total).toList();
        }
    }

    /** With new names, the reply to the trial stays, so that only the names show the change. */
    @ParameterizedTest
    @CsvSource({"judge-2, fp-1, 1", "judge-1, fp-2, 1", "judge-1, fp-1, 10", "'', '', 10"})
    void anotherModelJudgesAgainAlsoAfterAStop(String name, String print, int trialScore) {
        assertThat(scores(ROWS)).containsOnly(0.0);
        model = name;
        fingerprint = print;
        reply = question -> "Score: " + (question.contains("2 + 2") ? trialScore : 10);
        assertThat(scores(4)).containsOnly(1.0);
        assertThat(notes).anyMatch(note -> note.contains("has changed"));
        assertThat(scores(ROWS)).containsOnly(1.0);
        assertThat(mock.paid()).hasSize(ROWS - 4);
    }

    @ParameterizedTest
    @CsvSource({"judge-1, fp-1", "judge-1, fp-#", "judge-#, fp-#", "'', ''"})
    void theSameModelIsPaidOnceEvenIfItsNamesVary(String name, String print) {
        model = name;
        fingerprint = print;
        scores(4);
        scores(ROWS);
        assertThat(mock.paid()).hasSize(ROWS - 4);
        scores(ROWS);
        assertThat(mock.asked).hasSize(1);
    }

    @Test
    void otherWordsForTheSameScoresCostThreeRequests() {
        reply = _ -> "Thought #. Score: 1";
        scores(ROWS);
        reply = _ -> "Thought #. Score: 2";
        assertThat(scores(ROWS)).containsOnly(0.0);
        assertThat(mock.paid()).hasSize(3);
    }

    @Test
    void aModelThatAnswersAtRandomKeepsItsReplies() {
        scores(ROWS);
        Set<String> seen = ConcurrentHashMap.newKeySet();
        reply = question -> seen.add(question) ? "Score: 10" : "Score: 5";
        assertThat(scores(ROWS)).containsOnly(0.0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    void repliesWithoutAnIdentityAreCheckedOnce(int score) throws IOException {
        scores(ROWS);
        Files.writeString(cache(), Files.readString(cache()).replaceAll(",\"judge\":\\[.*?]", ""));
        reply = _ -> "Score: " + score;
        assertThat(scores(ROWS)).containsOnly((score - 1) / 9.0);
        assertThat(mock.paid()).hasSize(score == 1 ? 3 : ROWS + 2);
        scores(ROWS);
        assertThat(mock.paid()).isEmpty();
    }

    @Test
    void storedRepliesSufficeIfTheServiceFails() {
        scores(ROWS);
        mock.refusals.put("messages", "401");
        assertThat(scores(ROWS)).containsOnly(0.0);
        assertThat(notes).anyMatch(note -> note.contains("going on with stored replies"));
    }
}
