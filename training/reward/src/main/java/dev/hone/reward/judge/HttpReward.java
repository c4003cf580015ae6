package dev.hone.reward.judge;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.BatchReward;
import dev.hone.reward.Guard;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardSpec;
import dev.hone.reward.Score;
import dev.hone.text.Message;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends completions to an HTTP service for scoring. A request that fails after all attempts makes its completions
 * unusable.
 */
public final class HttpReward implements BatchReward, AutoCloseable {
    /** Python writes {@code NaN} and {@code Infinity}. Such a score makes only its completion unusable. */
    private static final JsonMapper JSON = JsonMapper.builder().enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();

    private final Settings settings;
    private final HttpService service;

    /** @param token sent with every request, never printed */
    public HttpReward(Settings settings, Optional<String> token) {
        this.settings = settings;
        this.service = new HttpService(URI.create(settings.url()), token, new HttpService.Limits(settings.timeout(),
                settings.retries(), settings.backoff(), settings.maxResponseBytes()));
    }

    /** Unlimited, since each request has its own time limit. */
    @Override public Calling calling() { return Calling.UNLIMITED; }

    @Override public List<Score> scoreAll(List<RewardInput> inputs) {
        List<Callable<List<Score>>> batches = new ArrayList<>();
        for (int from = 0; from < inputs.size(); from += settings.batchSize()) {
            List<RewardInput> batch = inputs.subList(from, Math.min(inputs.size(), from + settings.batchSize()));
            batches.add(() -> {
                HttpService.Reply reply = service.post(request(batch));
                return reply.body().map(body -> scores(body, batch.size(), settings.style()))
                        .orElseGet(() -> Guard.all(batch.size(), Score.unusable(reply.failure())));
            });
        }
        return HttpService.together(batches, settings.concurrency()).stream().flatMap(List::stream).toList();
    }

    private byte[] request(List<RewardInput> inputs) {
        ObjectNode request = JSON.createObjectNode();
        boolean scores = settings.style() == Settings.Style.SCORES;
        ArrayNode prompts = request.putArray("prompts");
        ArrayNode texts = request.putArray(scores ? "completions" : "query");
        ArrayNode facts = request.putArray(scores ? "facts" : "labels");
        if (scores) { request.putPOJO("answers", inputs.stream().map(RewardInput::answer).toList()); }
        for (RewardInput input : inputs) {
            prompts.add(input.prompt());
            texts.add(scores ? input.completion() : input.prompt() + input.completion());
            if (scores) {
                ObjectNode row = facts.addObject();
                new TreeMap<>(input.facts()).forEach(row::put);
            } else {
                facts.add(input.fact("label").or(() -> input.fact("answer")).orElse(""));
            }
        }
        if (scores && inputs.stream().anyMatch(input -> !input.messages().isEmpty())) {
            request.set("messages", JSON.valueToTree(
                    inputs.stream().map(input -> input.messages().stream().map(Message::toRequest).toList()).toList()));
        }
        if (scores && inputs.stream().anyMatch(input -> !input.parts().calls().isEmpty())) {
            request.putPOJO("tool_calls", inputs.stream().map(HttpReward::calls).toList());
        }
        return JSON.writeValueAsBytes(request);
    }

    private static List<Map<String, Object>> calls(RewardInput input) {
        return input.parts().toMessage(0).toolCalls().stream().map(Message.Call::toMap).toList();
    }

    /**
     * Reads one score per completion: a number, a list of numbers for its tokens, or null for a missing score.
     * OpenRLHF's services return {@code rewards}, and also {@code scores} from 0 to 1 for selecting prompts.
     */
    private static List<Score> scores(byte[] body, int count, Settings.Style style) {
        try {
            JsonNode answer = JSON.readTree(body);
            List<String> names = style == Settings.Style.OPENRLHF
                    ? List.of("rewards", "scores")
                    : List.of("scores", "rewards");
            JsonNode list = answer.path(names.get(answer.has(names.getFirst()) ? 0 : 1));
            if (!list.isArray()) {
                return Guard.all(count, Score.unusable("the service's answer has no list named scores or rewards"));
            }
            if (list.size() != count) {
                return Guard.all(count, Score.unusable("the service returned a wrong number of scores"));
            }
            List<Score> scores = new ArrayList<>();
            list.forEach(each -> scores.add(score(each)));
            return scores;
        } catch (JacksonException notJson) {
            return Guard.all(count, Score.unusable("the service's answer is not JSON"));
        }
    }

    private static Score score(JsonNode node) {
        if (node.isNumber()) { return Score.of(node.doubleValue()); }
        if (node.isArray() && node.valueStream().allMatch(JsonNode::isNumber)) {
            float[] values = new float[node.size()];
            for (int t = 0; t < values.length; t++) { values[t] = (float) node.get(t).doubleValue(); }
            return Score.dense(values);
        }
        return Score
                .unusable(node.isNull()
                        ? "the service returned no score"
                        : "the service returned a score that is not a"
                                + " number");
    }

    @Override public void close() { service.close(); }

    /** Settings of an HTTP scoring service. */
    @SettingGroup("http")
    public record Settings(
            @Setting(required = true, doc = "URL to which batches are posted: http:// or https://.")
            String url,
            @Setting(value = "scores", doc = "Request format: scores = {prompts, completions, facts, messages},"
                    + " which /v1/score of hone serve accepts; openrlhf = {query, prompts, labels}."
                    + " The response is {\"scores\": […]} or {\"rewards\": […]}; if it has"
                    + " both, openrlhf reads rewards.")
            Style style,
            @Setting(value = "30", above = 0, doc = "Timeout of one request in seconds.")
            double timeout,
            @Setting(value = "3", min = 0, max = 20, doc = "Retries after a failed connection, a timeout, or the status"
                    + " codes 408, 429 and 5xx.")
            int retries,
            @Setting(value = "0.5", min = 0, doc = "Seconds before the first retry; the delay doubles with each further"
                    + " retry.")
            double backoff,
            @Setting(value = "64", min = 1, doc = "Completions per request.")
            int batchSize,
            @Setting(value = "4", min = 1, doc = "Number of concurrent requests.")
            int concurrency,
            @Setting(doc = "Name of the environment variable with a token, sent as Authorization: Bearer; empty = none.")
            String tokenEnv,
            @Setting(value = "16777216", min = 1, doc = "Maximum response size in bytes.")
            int maxResponseBytes,
            @Setting(value = "false", doc = "Whether a model gives the scores. hone train then protects the policy as"
                    + " with reward_model.")
            boolean learned) implements RewardSpec {
        /** The request format. */
        public enum Style {
            SCORES, OPENRLHF
        }

        public Settings { HttpService.require(new Checks(), "url", url, !tokenEnv.isEmpty()).done(); }

        /** @throws dev.hone.config.ConfigException if the environment variable is not set */
        @Override
        public RewardFunction open() { return new HttpReward(this, HttpService.token("token_env", tokenEnv)); }
    }
}
