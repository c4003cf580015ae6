package dev.hone.rollout.pick;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.hub.Models;
import dev.hone.rollout.QueueFullException;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.chat.ReplyOptions;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import dev.hone.testkit.TinyReward;
import dev.hone.text.Message;
import dev.hone.text.data.Passage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BestOfTest {
    private static final Path MODEL = Golden.path("runs", "init");
    private static final Passage.Dialogue PROMPT = new Passage.Dialogue(List.of(Message.user("Why?")));
    private static final ReplyOptions SHORT = ReplyOptions.DEFAULT.withMaxTokens(6);

    private final List<String> notes = new ArrayList<>();

    /** An answer is its own score, and an empty one has the highest. Dots mark an answer that is cut off. */
    private int pick(String... answers) {
        return pick((_, all) -> all.stream().map(Message::content)
                .mapToDouble(text -> text.isBlank() ? 100 : Double.parseDouble(text)).toArray(), answers);
    }

    private int pick(BestOf.Scorer scorer, String... answers) {
        return new BestOf(answers.length, scorer, notes::add).pick(PROMPT, Stream.of(answers)
                .map(text -> new BestOf.Candidate(Message.assistant(text.replace("…", "")), !text.endsWith("…")))
                .toList());
    }

    private static LocalModel open() {
        return LocalModel.open(MODEL, () -> Models.decoder(MODEL, DType.FLOAT32, Device.CPU), "chatml", 16);
    }

    @Test
    void theFirstOfTheHighestScoresWins() {
        assertThat(pick("1", "1", "3", "3.0", "2")).isEqualTo(2);
        assertThat(pick("NaN", "-5", "NaN")).isEqualTo(1);
        assertThat(notes).isEmpty();
        assertThat(pick("NaN", "+NaN")).isZero();
        assertThat(notes).singleElement().asString().contains("usual answer", "NaN");
    }

    @Test
    void aCutOffOrEmptyAnswerWinsOnlyIfAllAre() {
        assertThat(pick("9…", " \n", "1", "2", "8…")).isEqualTo(3);
        assertThat(pick("1…", "3…", "2…")).isEqualTo(1);
    }

    @Test
    void theRewardModelNeverScoresAPartOfADialogue(@TempDir Path folder) throws IOException {
        String tooLong = "word ".repeat(200);
        try (AnswerScorer scorer = AnswerScorer.open(TinyReward.write(folder), DType.FLOAT32, Device.CPU, Map.of())) {
            assertThat(pick(scorer, "So.", tooLong)).isZero();
            assertThat(notes).isEmpty();
            assertThat(pick(scorer, tooLong, "So.")).isZero();
            assertThat(notes).singleElement().asString().contains("usual answer", "too long", "at most 128");
            Passage.Dialogue begun = PROMPT.with(List.of(Message.user("Why?"), Message.assistant("It is")));
            assertThat(scorer.scores(begun, List.of(Message.assistant(" so."))))
                    .isEqualTo(scorer.scores(PROMPT, List.of(Message.assistant("It is so."))));
        }
    }

    /** The second call finds the prompt in the cache, so its candidates copy a resumed sequence. */
    @Test
    void aFunctionPicksFromTheUsualAnswerAndSamples() {
        ChatRequest request = ChatRequest.of("Why?").with(SHORT);
        List<String> seen = new ArrayList<>();
        try (LocalModel model = open()) {
            LocalModel picking = model.withBestOf(4, (messages, answer) -> {
                assertThat(messages).isEqualTo(request.messages());
                seen.add(answer.content());
                return seen.size() % 4;
            });
            String picked = picking.answer(request).text();
            assertThat(seen).hasSize(4).startsWith(model.answer(request).text()).element(2).isEqualTo(picked);
            StringBuilder streamed = new StringBuilder();
            picking.stream(request, streamed::append);
            assertThat(streamed).hasToString(picked);
            assertThat(seen.subList(4, 8)).isEqualTo(seen.subList(0, 4));
            assertThat(picking.answers(Collections.nCopies(6, request))).hasSize(6).containsOnly(picked);
        }
    }

    @Test
    void eachCandidateFollowsTheType() {
        List<String> seen = new ArrayList<>();
        try (LocalModel model = open()) {
            DayOfWeek day = model.withBestOf(8, (_, answer) -> {
                seen.add(answer.content().replace("\"", "").strip());
                return seen.size();
            }).answer("When?", DayOfWeek.class);
            assertThat(seen).map(DayOfWeek::valueOf).hasSizeGreaterThan(1).last().isEqualTo(day);
        }
    }

    @Test
    void candidatesCountTowardsTheQueue() {
        try (LocalModel model = open()) {
            assertThatThrownBy(() -> model.withBestOf(17, (_, _) -> 0).answer("Why?"))
                    .isInstanceOf(QueueFullException.class);
            assertThat(model.load().waiting()).isZero();
            assertThatThrownBy(() -> model.withBestOf(0, (_, _) -> 0)).hasMessageContaining("at least 1");
        }
    }
}
