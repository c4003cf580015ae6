package dev.hone.serve.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.environment.Episode;
import dev.hone.reward.Score;
import dev.hone.serve.RawClient;
import dev.hone.serve.ServerSettings;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Agents that run already take tasks, work with their own key, and report rewards with the key of the training. */
class AgentRoutesTest {
    private static final String KEY = "the-key-of-this-test";

    @TempDir
    private static Path folder;
    private static SmallPolicy small;

    @BeforeAll
    static void open() throws IOException { small = SmallPolicy.open(folder); }

    @AfterAll
    static void close() { small.close(); }

    /** What an agent does with the routes of a server. */
    private interface Work {
        void with(Caller caller) throws Exception;
    }

    private record Caller(RawClient client) {
        RawClient.Answer post(String key, String path, String body) throws IOException {
            return client.send("POST", path, body.replace('\'', '"'), "Content-Type: application/json",
                    "Authorization: Bearer " + key);
        }

        JsonNode json(String key, String path, String body) throws IOException {
            RawClient.Answer answer = post(key, path, body);
            assertThat(answer.status()).as(answer.body()).isEqualTo(200);
            return JsonMapper.shared().readTree(answer.body());
        }
    }

    private static Episode played(Work work) throws Exception {
        try (RecordedAgents agents = RecordedAgents.waiting(SmallPolicy.LIMITS, ServerSettings.local(), KEY);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> working = threads.submit(() -> {
                work.with(new Caller(new RawClient(URI.create(agents.url()))));
                return true;
            });
            Episode episode = agents.play(List.of(small.task(5, "Hi")), small.policy(), small.generation(1)).getFirst();
            working.get();
            return episode;
        }
    }

    private static final String QUESTION = "{'messages':[{'role':'user','content':'Hi'}],'max_tokens':3}";

    @Test
    void anAgentTakesATaskAndIsRewarded() throws Exception {
        Episode episode = played(caller -> {
            JsonNode task = caller.json(KEY, "/sessions", "{'row':5}");
            assertThat(task.path("messages").path(0).path("content").asString()).isEqualTo("Hi");
            assertThat(task.path("facts").path("answer").asString()).isEqualTo("4");
            String sessionKey = task.path("api_key").asString();
            String session = "/sessions/" + task.path("id").asString();
            assertThat(task.path("base_url").asString()).endsWith(session + "/v1");

            caller.json(sessionKey, session + "/v1/chat/completions", QUESTION);
            assertThat(caller.post("another-key", session + "/v1/chat/completions", QUESTION).status()).isEqualTo(401);
            assertThat(caller.post(sessionKey, session + "/reward", "{'reward':100}").status()).isEqualTo(401);
            assertThat(caller.post(sessionKey, session + "/end", "").status()).isEqualTo(401);
            assertThat(caller.post(sessionKey, "/sessions", "").status()).isEqualTo(401);

            RawClient.Answer seen = caller.client().send("GET", session, "", "Authorization: Bearer " + KEY);
            JsonNode call = JsonMapper.shared().readTree(seen.body()).path("calls").path(0);
            assertThat(call.path("token_ids").size()).isEqualTo(call.path("logprobs").size()).isBetween(1, 3);

            assertThat(caller.post(KEY, session + "/reward", "{'points':1}").body()).contains("reward is missing");
            caller.json(KEY, session + "/reward", "{'reward':0.7,'parts':{'tests':0.5}}");
            caller.json(KEY, session + "/reward", "{'reward':0.7}");
            assertThat(caller.post(sessionKey, session + "/v1/chat/completions", QUESTION).status()).isEqualTo(409);
            assertThat(caller.post(KEY, session + "/reward", "{'reward':0.9}").body())
                    .contains("already has the reward 0.7");
        });
        assertThat(episode.reward()).contains(Score.of(0.7));
        assertThat(episode.metrics()).containsEntry("rewards/tests", 0.5);
        assertThat(episode.rows()).hasSize(1);
    }

    @Test
    void anEndWithoutARewardLeavesTheScoreToTheTraining() throws Exception {
        Episode episode = played(caller -> {
            JsonNode task = caller.json(KEY, "/sessions", "");
            String session = "/sessions/" + task.path("id").asString();
            caller.json(task.path("api_key").asString(), session + "/v1/chat/completions", QUESTION);
            caller.json(KEY, session + "/end", "");
            caller.json(KEY, session + "/end", "");
            assertThat(caller.post(KEY, session + "/reward", "{'reward':1}").status()).isEqualTo(409);
        });
        assertThat(episode.reward()).isEmpty();
        assertThat(episode.turns()).hasSize(1);
    }
}
