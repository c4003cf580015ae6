package dev.hone.serve.sessions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import com.openai.errors.BadRequestException;
import com.openai.models.responses.ResponseCreateParams;
import dev.hone.environment.Episode;
import dev.hone.environment.EpisodeLimits;
import dev.hone.reward.Score;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.ReportedLogProbs;
import dev.hone.rollout.Request;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.Token;
import dev.hone.rollout.TokenListener;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.serve.RawClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Agents with OpenAI's own client, unchanged, as episodes of a training. */
@Tag("slow")
class RecordedAgentsTest {
    @TempDir
    private static Path folder;
    private static SmallPolicy small;

    @BeforeAll
    static void open() throws IOException { small = SmallPolicy.open(folder); }

    @AfterAll
    static void close() { small.close(); }

    private static Score reward(Episode episode) { return episode.reward().orElseThrow(); }

    @Test
    void anAgentOfTheResponsesApiMakesOneRow() {
        Episode episode = small.play(SmallPolicy.agent(client -> {
            ResponseCreateParams first = ResponseCreateParams.builder().model("any").maxOutputTokens(12).input("Hi")
                    .build();
            client.responses().create(first.toBuilder().input("More")
                    .previousResponseId(client.responses().create(first).id()).build());
        }, Optional.of(Score.of(1))));
        assertThat(episode.metrics()).containsEntry("episodes/turns", 2.0).containsEntry("episodes/rows", 1.0);
    }

    @Test
    void aConversationIsOneRowWithTheSampledTokens() {
        Episode episode = small.play(SmallPolicy.agent(client -> {
            SmallPolicy.talk(client, 3);
        }, Optional.of(Score.of(0.5))));
        assertThat(reward(episode)).isEqualTo(Score.of(0.5));
        assertThat(episode.task()).isEqualTo(3);
        assertThat(episode.rows()).hasSize(1);
        assertThat(episode.turns()).hasSize(5);
        assertThat(episode.metrics()).containsEntry("episodes/turns", 3.0).containsEntry("episodes/end/done", 1.0);
        Rollout row = episode.rows().getFirst();
        assertThat(row.promptIds()).isEqualTo(small.task(3, "Hi").promptIds());
        assertThat(row.observed()).hasSize(4);
        String added = small.policy().tokenizer()
                .decode(Arrays.copyOfRange(row.completionIds(), row.observed()[0], row.observed()[1]));
        assertThat(added).endsWith("\n<|im_start|>user\nMore<|im_end|>\n<|im_start|>assistant\n");
        assertThat(row.logProbs()).hasSize(sampled(row).length).hasSameSizeAs(row.versions());
        double[] read = readAgain(row);
        int[] places = sampled(row);
        for (int i = 0; i < places.length; i++) {
            assertThat((double) row.policyLogProbs()[i]).isCloseTo(read[row.promptIds().length + places[i]],
                    within(1e-4));
        }
    }

    /** The places of sampled tokens in the completion. */
    private static int[] sampled(Rollout row) {
        float[] weights = row.weights();
        return IntStream.range(0, weights.length).filter(i -> weights[i] == 1).toArray();
    }

    /** log π of each token of a row, read as one text. */
    private static double[] readAgain(Rollout row) {
        int[] ids = Recording.joined(row.promptIds(), row.completionIds());
        List<Double> read = new ArrayList<>();
        CompletableFuture<Rollout> done = small.policy().engine().submit(new Request(ids,
                new GenerationConfig(1, 1, Sampling.GREEDY, StoppingCriteria.NEVER), DrawKey.of(0),
                new ReportedLogProbs(true, 0), Optional.empty()), new TokenListener() {
                    @Override
                    public void onToken(Token token) {}

                    @Override
                    public void onPrompt(List<Token> prompt) {
                        prompt.forEach(token -> read.add((double) token.policyLogProb()));
                    }
                });
        small.policy().engine().drive(done::isDone);
        return read.stream().mapToDouble(value -> value).toArray();
    }

    @Test
    void oneCallDrawsLikeThePlainPolicy() {
        Episode episode = small.play(SmallPolicy.agent(client -> {
            client.chat().completions()
                    .create(SmallPolicy.question("Hi").maxCompletionTokens(40).temperature(0.0).build());
        }, Optional.empty()));
        Rollout plain = small.policy().engine().generate(List.of(new PromptTokens(3, small.task(3, "Hi").promptIds())),
                small.generation(1).withMaxNewTokens(40)).getFirst();
        assertThat(episode.reward()).isEmpty();
        assertThat(episode.rows().getFirst().completionIds()).isEqualTo(plain.completionIds());
    }

    @Test
    void anotherHistoryBeginsAnotherRow() {
        Episode episode = small.play(SmallPolicy.agent(client -> {
            SmallPolicy.talk(client, 2);
            client.chat().completions().create(SmallPolicy.question("Hi").addAssistantMessage("I said this.")
                    .addUserMessage("More").build());
            client.chat().completions().create(SmallPolicy.question("A title?").putAdditionalHeader("X-Hone-Train",
                    "false").build());
        }, Optional.of(Score.of(1))));
        assertThat(episode.rows()).hasSize(2);
        Rollout changed = episode.rows().getLast();
        assertThat(small.policy().tokenizer().decode(changed.promptIds())).contains("I said this.");
        assertThat(changed.observed()).isEmpty();
        assertThat(changed.completionIds()).hasSizeLessThanOrEqualTo(12);
    }

    @Test
    void repeatedRequests() {
        List<String> texts = new ArrayList<>();
        Episode episode = small.play(SmallPolicy.agent(client -> {
            var params = SmallPolicy.question("Hi").build();
            var first = client.chat().completions().create(params);
            var marked = client.chat().completions()
                    .create(params.toBuilder().putAdditionalHeader("x-stainless-retry-count", "1").build());
            var anew = client.chat().completions().create(params);
            for (var each : List.of(first, marked, anew)) {
                texts.add(each.choices().getFirst().message().content().orElse(""));
            }
            client.chat().completions().create(
                    params.toBuilder().addMessage(anew.choices().getFirst().message()).addUserMessage("More")
                            .build());
        }, Optional.of(Score.of(1))));
        assertThat(texts.get(1)).isEqualTo(texts.get(0));
        assertThat(texts.get(2)).isNotEqualTo(texts.get(0));
        assertThat(episode.rows()).hasSize(1); // the answer that nothing continued is left out
        assertThat(episode.rows().getFirst().text().orElseThrow()).startsWith(texts.get(2).strip());
    }

    @Test
    void limitsEndAnEpisode() {
        EpisodeLimits two = new EpisodeLimits(2, 20, 4000, Duration.ofSeconds(30), Duration.ofMinutes(10), 8);
        List<String> refused = new ArrayList<>();
        Agent eager = SmallPolicy.agent(client -> {
            try {
                SmallPolicy.talk(client, 100);
            } catch (BadRequestException stopped) {
                refused.add(stopped.getMessage());
                throw stopped; // agents seldom expect this
            }
        }, Optional.empty());
        Episode episode = small.play(RecordedAgents.start(eager, two));
        assertThat(episode.rows()).singleElement().returns(StopReason.LENGTH, Rollout::stop);
        assertThat(episode.metrics()).containsEntry("episodes/end/turns", 1.0);
        EpisodeLimits many = new EpisodeLimits(100, 20, 4000, Duration.ofSeconds(30), Duration.ofMinutes(10), 8);
        Episode full = small.play(RecordedAgents.start(eager, many));
        assertThat(full.metrics()).containsEntry("episodes/end/tokens", 1.0);
        assertThat(full.rows().getFirst().completionIds().length).isBetween(100, 200);
        assertThat(refused.getFirst()).contains("max_turns, 2 calls");
        assertThat(refused.getLast()).contains("max_completion_length, 200 tokens");
    }

    @Test
    void anAgentThatNeverEnds() {
        // the first call of all loads classes, which may take longer than the limit below
        small.play(SmallPolicy.agent(client -> SmallPolicy.talk(client, 1), Optional.of(Score.of(1))));
        EpisodeLimits soon = new EpisodeLimits(9, 20, 4000, Duration.ofSeconds(30), Duration.ofSeconds(5), 8);
        CountDownLatch interrupted = new CountDownLatch(1);
        Episode hanging = small.play(RecordedAgents.start(SmallPolicy.agent(client -> {
            SmallPolicy.talk(client, 1);
            try {
                Thread.sleep(Duration.ofHours(1));
            } finally {
                Thread.sleep(200); // play() must wait for an agent that cleans up
                interrupted.countDown();
            }
        }, Optional.empty()), soon));
        assertThat(hanging.metrics()).containsEntry("episodes/end/time", 1.0);
        assertThat(hanging.rows()).hasSize(1);
        assertThat(interrupted.getCount()).isZero();
    }

    @Test
    void agentsThatFailOrDoNothingAreLeftOut() {
        Episode crashed = small.play(SmallPolicy.agent(client -> {
            SmallPolicy.talk(client, 1);
            throw new IOException("the disk is full");
        }, Optional.empty()));
        assertThat(reward(crashed)).isEqualTo(Score.unusable("the agent failed: IOException"));
        assertThat(reward(small.play(task -> Optional.of(Score.of(1)))))
                .isEqualTo(Score.unusable("the agent did not call the model"));
    }

    @Test
    void callsAfterTheEndAreRefused() throws IOException {
        List<AgentTask> tasks = new ArrayList<>();
        Agent agent = SmallPolicy.agent(client -> SmallPolicy.talk(client, 1), Optional.of(Score.of(1)));
        RecordedAgents agents = RecordedAgents.start(task -> {
            tasks.add(task);
            return agent.work(task);
        }, SmallPolicy.LIMITS);
        try (agents) {
            agents.play(List.of(small.task(0, "Hi")), small.policy(), small.generation(1));
            URI late = URI.create(tasks.getFirst().baseUrl());
            RawClient.Answer answer = new RawClient(late).send("POST", late.getPath() + "/chat/completions",
                    "{\"messages\":[{\"role\":\"user\",\"content\":\"Hi\"}]}", "Content-Type: application/json",
                    "Authorization: Bearer " + tasks.getFirst().apiKey());
            assertThat(answer.status()).isEqualTo(409);
            assertThat(answer.header("x-should-retry")).isEqualTo("false");
        }
    }
}
