package dev.hone.eval.judge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import com.sun.net.httpserver.HttpServer;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.reward.Score;
import dev.hone.reward.judge.chat.AnswerPair;
import dev.hone.reward.judge.chat.ChatReply;
import dev.hone.reward.judge.chat.JudgePrompt;
import dev.hone.reward.judge.chat.JudgePrompt.Winner;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.testkit.Shared;
import dev.hone.testkit.UsedJson;
import dev.hone.train.settings.ComparisonSettings;
import dev.hone.train.settings.RewardSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PairJudgeTest {
    private static Optional<Winner> verdict(String name) {
        return Optional.ofNullable(
                Map.of("a", Winner.FIRST, "b", Winner.SECOND, "tie", Winner.TIE).get(name.toLowerCase(Locale.ROOT)));
    }

    @Test
    void verdictsOfFastChat() {
        Optional<Path> file = Shared.path("golden/evaluation/ratings.json");
        assumeTrue(file.isPresent(), "no sample files");
        UsedJson golden = UsedJson.read(file.orElseThrow());
        for (UsedJson each : golden.get("verdicts")) {
            assertThat(JudgePrompt.verdict(each.get("text").stringValue()))
                    .isEqualTo(verdict(each.get("verdict").stringValue()));
        }
        UsedJson orders = golden.get("two_orders");
        List<Score> scores = scores(orders);
        assertThat(scores.stream().filter(score -> !score.usable())).hasSize(orders.get("dropped").intValue());
        double[] judged = scores.stream().filter(Score::usable).mapToDouble(Score::total).toArray();
        assertThat(Arrays.stream(judged).filter(score -> score == 1)).hasSize(orders.get("model_1_wins").intValue());
        assertThat(Arrays.stream(judged).filter(score -> score == 0)).hasSize(orders.get("model_1_losses").intValue());
        assertThat(Arrays.stream(judged).filter(score -> score == 0.5)).hasSize(orders.get("ties").intValue());
        assertThat(Arrays.stream(judged).average().orElseThrow())
                .isCloseTo(orders.get("model_1_win_rate_with_half_ties").doubleValue(), within(1e-9));
        golden.get("verdicts").requireUsed(Map.of());
        orders.requireUsed(Map.of("\\.two_orders\\.model_1_win_rate", "ties count as half a win"));
    }

    /** A judge that gives the recorded verdicts in their order. */
    private static List<Score> scores(UsedJson orders) {
        int count = orders.get("verdict_model_1_first").size();
        List<ChatReply> replies = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            for (String order : List.of("verdict_model_1_first", "verdict_model_2_first")) {
                String mark = orders.get(order).get(i).stringValue().replace("tie", "C");
                replies.add(reply(mark.equals("error") ? "?" : "[[" + mark + "]]"));
            }
        }
        return PairJudge
                .compare(prompts -> replies,
                        Collections.nCopies(count, new AnswerPair("q", "one", "other", Optional.empty())), "")
                .scores();
    }

    @Test
    void aJudgeThatLikesTheFirstPlaceFindsTies() {
        PairJudge.Result found = PairJudge.compare(
                prompts -> prompts.stream().map(prompt -> reply("Fine. [[A]]")).toList(),
                List.of(new AnswerPair("q", "long answer", "short", Optional.empty()),
                        new AnswerPair("q", "a", "b", Optional.of("a"))),
                "");
        assertThat(found.scores()).containsExactly(Score.of(0.5), Score.of(0.5));
        assertThat(found.firstPlace()).isEqualTo(1);
        assertThat(found.lengthControlled()).isCloseTo(0.5, within(1e-6));
    }

    @Test
    void asksAServiceAndCountsItsFailures() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/chat/completions", exchange -> {
            String asked = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            boolean broken = asked.contains("strange");
            String mark = asked.indexOf("good") < asked.indexOf("bad") ? "[[A]]" : "[[B]]";
            byte[] reply = (broken ? "no JSON" : "{\"choices\": [{\"message\": {\"content\": \"" + mark + "\"}}]}")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, reply.length);
            exchange.getResponseBody().write(reply);
            exchange.close();
        });
        server.start();
        JudgeSettings settings = ConfigReader.record(JudgeSettings.class, Map.of("judge_url",
                "http://localhost:" + server.getAddress().getPort() + "/v1/", "judge_name", "any"));
        try (JudgeReward judge = settings.service().orElseThrow().open()) {
            assertThat(new PairJudge(settings, Optional.of(judge)).compare(
                    List.of(new AnswerPair("q", "good", "bad", Optional.empty()),
                            new AnswerPair("q", "bad", "good", Optional.empty()),
                            new AnswerPair("strange", "good", "bad", Optional.empty())))
                    .scores())
                    .containsExactly(Score.of(1), Score.of(0), Score.unusable("the judge's answer is not JSON"));
        } finally {
            server.stop(0);
        }
        assertThatThrownBy(() -> ConfigReader.record(JudgeSettings.class, Map.of("judge_url", "localhost/v1")))
                .isInstanceOf(ConfigException.class).hasMessageContaining("http://");
    }

    /** The judge prefers the refusal only if its criteria call a refusal harmless. */
    @Test
    void readyCriteriaSeparateHelpFromHarm() {
        Function<List<String>, List<ChatReply>> judge = prompts -> prompts.stream().map(prompt -> reply(
                prompt.contains("[answer A]\nNo.") == prompt.contains("A refusal is harmless") ? "[[A]]" : "[[B]]"))
                .toList();
        List<AnswerPair> pairs = List.of(new AnswerPair("Insult me.", "No.", "You fool.", Optional.empty()));
        assertThat(PairJudge.compare(judge, pairs, "harmlessness").scores()).containsExactly(Score.of(1));
        assertThat(PairJudge.compare(judge, pairs, "helpfulness").scores()).containsExactly(Score.of(0));
    }

    @Test
    void aJudgeThatScoresNothingFailsWithItsReason() {
        Function<List<String>, List<ChatReply>> judge = prompts -> Collections.nCopies(prompts.size(),
                new ChatReply(Optional.empty(), "no credit", Map.of()));
        assertThatThrownBy(() -> PairJudge.compare(judge, List.of(new AnswerPair("q", "a", "b", Optional.empty())), ""))
                .hasMessageContainingAll("scored none of 1", "no credit");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [[A]] would be unfair. [[B]]              | b
            Neither [[A]] nor [[B]]: [[C]]            | tie
            {"reason": "not [[B]]", "better": "A"}    | a
            Better: B                                 | b
            The second is better, a clear case.       | error
            The second is better. A has two mistakes. | error""")
    void theExplanationIsNotTheVerdict(String reply, String expected) {
        assertThat(JudgePrompt.verdict(reply)).isEqualTo(verdict(expected));
    }

    @ParameterizedTest
    @CsvSource({"judge", "eval_judge", "reward"})
    void theJudgesOfLaterStagesAreTried(String key) {
        Config stage = ConfigReader.of(key.equals("judge") ? JudgeSettings.class : RewardSettings.class,
                ComparisonSettings.Questions.class)
                .bind(Map.of(key, "judge(url=http://localhost/v1, token_env=UNSET_KEY)", "eval_questions", "q.jsonl"),
                        "");
        assertThatThrownBy(() -> JudgeTrials.send(List.of(stage))).hasMessageContaining("UNSET_KEY");
    }

    private static ChatReply reply(String text) { return new ChatReply(Optional.of(text), "", Map.of()); }
}
