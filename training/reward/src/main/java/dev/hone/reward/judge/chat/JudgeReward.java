package dev.hone.reward.judge.chat;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Notice;
import dev.hone.config.io.TryParse;
import dev.hone.reward.BatchReward;
import dev.hone.reward.References;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardSpec;
import dev.hone.reward.Score;
import dev.hone.reward.judge.HttpService;
import dev.hone.reward.judge.chat.JudgePrompt.Winner;
import dev.hone.text.Message;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A chat model as the judge of rewards, labels, evaluations and verdicts. It scores each answer, or compares answers to
 * the same prompt in both orders. Its methods throw a {@link JudgeException} if the service keeps failing.
 */
public final class JudgeReward implements BatchReward, AutoCloseable {
    private static final AnswerPair TRIAL = new AnswerPair("What is 2 + 2?", "4", "5", Optional.empty());
    /** The scores of one model for one answer can differ by this share of their range. */
    private static final double NOISE = 0.15;

    private final Settings settings;
    private final JudgePrompt prompt;
    private final JsonNode extraBody;
    private final ChatService service;
    private final Consumer<String> notes;
    private final String role;
    /** Whether a forecast covers all batches, so that they need no plans of their own. */
    private volatile boolean forecast;

    /**
     * The scores of answers.
     *
     * @param written the scores by the replies' texts alone; they differ only if probabilities decide
     * @param verdicts of the compared pairs
     */
    public record Judged(List<Score> scores, List<Score> written, List<PairVerdict> verdicts) {}

    /** Opens a judge that reports nothing. */
    public JudgeReward(Settings settings, Optional<String> token) {
        this(settings, token, settings.cache(), _ -> {}, "judge");
    }

    /**
     * @param token sent with each request, never printed
     * @param cache file of the replies
     * @param notes receives the expected and the used tokens
     * @param role names the model in messages
     */
    public JudgeReward(Settings settings, Optional<String> token, Optional<Path> cache, Consumer<String> notes,
            String role) {
        this.role = role;
        this.settings = settings;
        this.notes = notes;
        this.prompt = new JudgePrompt(
                Criteria.named(settings.criteria()).map(ready -> "Judge by " + ready + ".").orElse(settings.criteria()),
                settings.lowest(), settings.highest());
        this.extraBody = JsonMapper.shared().readTree(settings.extraBody());
        this.service = new ChatService(settings.url(), token, new HttpService.Limits(settings.timeout(),
                settings.retries(), settings.backoff(), 1 << 24), cache, settings.tokenBudget(),
                new StoredReplies.Probe(_ -> request(TRIAL), this::agree), notes, role);
    }

    public Settings settings() { return settings; }

    /** Runs on the caller's thread, so that a {@link JudgeException} ends the run. Requests have their own limits. */
    @Override public Calling calling() { return Calling.HERE; }

    /** Sends one short request. If replies are stored, a failure is only a warning, because they may be enough. */
    public void trial() {
        service.trial(request(TRIAL)).filter(reply -> !verdict(reply, reply).score().usable())
                .ifPresent(_ -> Notice.warning("judge", "the judge's reply to a trial request has no score or verdict."
                        + " Small models need structured=true, and reasoning models cannot use probabilities=true")
                        .sendTo(notes));
    }

    /** Whether two replies to one request mean the same. Those without a score or a verdict need equal texts. */
    private boolean agree(ChatReply one, ChatReply other) {
        List<Double> values = Stream.of(one, other).flatMap(reply -> reply.text().stream())
                .flatMap(text -> settings.mode() == Mode.SCORE
                        ? prompt.readScore(text).stream().boxed()
                        : JudgePrompt.verdict(text).map(Winner::points).stream())
                .toList();
        return values.size() == 2
                ? Math.abs(values.getFirst() - values.getLast()) <= NOISE
                : one.text().equals(other.text());
    }

    @Override public List<Score> scoreAll(List<RewardInput> inputs) {
        return scoreAll(inputs, inputs.stream().map(input -> List.of(input.messages(), input.prompt())).toList());
    }

    /** @param groups a key for each input; only answers with equal keys are compared with each other */
    public List<Score> scoreAll(List<RewardInput> inputs, List<?> groups) {
        if (!forecast) { plan(requests(inputs, groups)); }
        return judge(inputs, groups).scores();
    }

    /** A reward for one batch whose answers are compared only within these groups. The caller reports the {@link #plan}. */
    public BatchReward within(List<?> groups) { return new Grouped(this, groups); }

    private record Grouped(JudgeReward judge, List<?> groups) implements BatchReward {
        @Override
        public List<Score> scoreAll(List<RewardInput> inputs) { return judge.judge(inputs, groups).scores(); }

        @Override public Calling calling() { return judge.calling(); }
    }

    /** Like {@link #scoreAll(List, List)}, for a caller that has reported its own {@link #plan}. */
    public Judged judge(List<RewardInput> inputs, List<?> groups) {
        if (settings.mode() == Mode.SCORE) {
            List<Score> scores = ask(requests(inputs, groups).toList()).stream().map(this::score).toList();
            return new Judged(scores, scores, List.of());
        }
        Tournament tournament = Tournament.of(groups, settings.opponents());
        List<PairVerdict> verdicts = verdicts(pairs(inputs, tournament));
        return new Judged(tournament.scores(verdicts.stream().map(PairVerdict::score).toList()),
                tournament.scores(verdicts.stream().map(PairVerdict::written).toList()), verdicts);
    }

    /** Finds the better answer of each pair. With {@code mode=score}, the higher score wins. */
    public List<PairVerdict> compare(List<AnswerPair> pairs) {
        plan(requests(pairs));
        return verdicts(pairs);
    }

    private List<PairVerdict> verdicts(List<AnswerPair> pairs) {
        return PairVerdict.ofAll(pairs, orders -> ask(orders.stream().map(this::request).toList()), this::verdict);
    }

    private PairVerdict verdict(ChatReply one, ChatReply swapped) {
        return settings.mode() == Mode.SCORE
                ? PairVerdict.of(score(one), score(swapped))
                : PairVerdict.of(one, swapped);
    }

    private Score score(ChatReply reply) {
        if (reply.text().isEmpty()) { return Score.unusable("the judge did not answer: " + reply.failure()); }
        OptionalDouble score = prompt.readScore(reply.text().get());
        return score.isPresent()
                ? Score.of(score.getAsDouble())
                : Score.unusable("the judge's reply has no score in the range");
    }

    private List<AnswerPair> pairs(List<RewardInput> inputs, Tournament tournament) {
        return tournament.matches().stream()
                .map(match -> pair(inputs.get(match.first()), inputs.get(match.second()))).toList();
    }

    private AnswerPair pair(RewardInput first, RewardInput second) {
        return new AnswerPair(JudgePrompt.question(first),
                first.answerWithCalls(), second.answerWithCalls(),
                settings.fact().isEmpty() ? Optional.empty() : References.text(first, settings.fact()));
    }

    /** The requests that {@link #judge} needs. */
    public Stream<ChatRequest> requests(List<RewardInput> inputs, List<?> groups) {
        return settings.mode() == Mode.SCORE
                ? inputs.stream().map(input -> request(pair(input, input)))
                : requests(pairs(inputs, Tournament.of(groups, settings.opponents())));
    }

    private Stream<ChatRequest> requests(List<AnswerPair> pairs) {
        return pairs.stream().flatMap(pair -> pair.orders().stream()).map(this::request);
    }

    /** With {@code mode=score}, the request has only the first answer. */
    private ChatRequest request(AnswerPair pair) {
        boolean scores = settings.mode() == Mode.SCORE;
        List<Message> messages = scores
                ? prompt.score(pair.question(), pair.first(), pair.reference())
                : settings.probabilities() ? prompt.letter(pair) : prompt.compare(pair);
        Optional<JsonNode> schema = settings.structured()
                ? Optional.of(scores ? prompt.scoreSchema() : prompt.verdictSchema())
                : Optional.empty();
        return new ChatRequest(settings.model(), messages, settings.probabilities() ? 1 : settings.maxTokens(),
                settings.temperature(), OptionalLong.empty(), schema, settings.probabilities(), extraBody);
    }

    /** A request with any messages, for example to generate data. */
    public ChatRequest request(List<Message> messages, OptionalLong seed) {
        return new ChatRequest(settings.model(), messages, settings.maxTokens(), settings.temperature(), seed,
                Optional.empty(), false, extraBody);
    }

    /** A request for a reply that follows a schema, with room for at least some tokens. */
    public ChatRequest request(List<Message> messages, JsonNode schema, int tokens) {
        return new ChatRequest(settings.model(), messages, Math.max(tokens, settings.maxTokens()),
                settings.temperature(),
                OptionalLong.empty(), Optional.of(schema), false, extraBody);
    }

    /** Returns a reply to each request, in order. */
    public List<ChatReply> ask(List<ChatRequest> requests) {
        return service.askAll(requests, settings.concurrency());
    }

    /** Reports the number and the tokens of the requests that have no stored reply. */
    public void plan(Stream<ChatRequest> requests) {
        LongSummaryStatistics input = new LongSummaryStatistics();
        LongSummaryStatistics output = new LongSummaryStatistics();
        service.unanswered(requests.toList()).forEach(request -> {
            input.accept(request.expectedInputTokens());
            output.accept(request.maxTokens());
        });
        notes.accept(String.format(Locale.ROOT, "the %s will get %,d requests, with about %,d input tokens and at"
                + " most %,d output tokens", role, input.getCount(), input.getSum(), output.getSum()));
    }

    /**
     * Reports the requests and tokens of a training's steps. Later batches report no plan.
     *
     * @param prompts in all steps
     * @param answers to each prompt
     */
    public void forecast(long prompts, int answers, long promptTokens, long answerTokens) {
        boolean scores = settings.mode() == Mode.SCORE;
        int matches = Tournament.of(Collections.nCopies(answers, 0), settings.opponents()).matches().size();
        forecast("the training steps", prompts * (scores ? answers : 2L * matches), request(TRIAL),
                promptTokens + (scores ? 1 : 2) * answerTokens);
    }

    /**
     * Reports requests whose texts are not written yet.
     *
     * @param moreTokens input tokens that each request can have in addition to those of the example
     */
    public void forecast(String purpose, long requests, ChatRequest example, long moreTokens) {
        forecast = true;
        notes.accept(String.format(Locale.ROOT, "for %s, the %s will get about %,d requests, with up to %,d input"
                + " tokens and %,d output tokens", purpose, role, requests,
                requests * (example.expectedInputTokens() + moreTokens), requests * example.maxTokens()));
    }

    /** The sentence of a forecast, from a model that gets no request. */
    public static String forecast(Settings settings, String role, Consumer<JudgeReward> forecast) {
        List<String> notes = new ArrayList<>();
        try (JudgeReward judge = new JudgeReward(settings, Optional.empty(), Optional.empty(), notes::add, role)) {
            forecast.accept(judge);
            return notes.getFirst();
        }
    }

    /** Tokens that the judge has used so far. */
    public long spent() { return service.spent(); }

    /** Reports the requests and tokens so far. */
    public void reportUsage() { notes.accept(service.usage()); }

    @Override public void close() {
        service.close();
        reportUsage();
    }

    /** Whether to score single answers or compare pairs. */
    public enum Mode {
        SCORE, PAIRS
    }

    /** Settings of a judge behind an OpenAI-compatible endpoint. */
    @SettingGroup("judge")
    public record Settings(
            @Setting(required = true, doc = "Base URL of the service, such as http://localhost:8000/v1.")
            String url,
            @Setting(doc = "Model name at the service; empty = the service's only model.")
            String model,
            @Setting(value = "score", doc = "score: one score for each answer. pairs: answers to one prompt are compared, each pair in both orders, and the reward is the share of comparisons won.")
            Mode mode,
            @Setting(value = "Judge how correct, helpful and clear the answer is.", textFile = true, doc = "Criteria for a good answer,"
                    + " as a text or a .txt or .md file. helpfulness and harmlessness select ready criteria.")
            String criteria,
            @Setting(doc = "Column with a reference answer for the judge; empty = none.")
            String fact,
            @Setting(value = "1", doc = "Worst score. Rewards are scaled to the range from 0 to 1.")
            double lowest,
            @Setting(value = "10", doc = "Best score.")
            double highest,
            @Setting(value = "3", min = 1, doc = "With pairs: compare each answer with this many following ones,"
                    + " in a ring.")
            int opponents,
            @Setting(value = "false", doc = "Whether the service must constrain the judge's replies to a JSON schema."
                    + " Small models need this; hone serve, vLLM, llama.cpp and OpenAI support it.")
            boolean structured,
            @Setting(value = "false", doc = "With pairs: decide by the probabilities of the letters A and B, averaged"
                    + " over both orders. The reply is one token, and the service must return log-probs.")
            boolean probabilities,
            @Setting(files = true, doc = "Files with pairs that people have labelled. Hone first reports how often the"
                    + " judge agrees with them.")
            List<String> testData,
            @Setting(value = "{}", doc = "JSON object with further fields of each request, such as reasoning_effort."
                    + " null removes a field.")
            String extraBody,
            @Setting(value = "0", min = 0, doc = "Temperature of the judge.")
            double temperature,
            @Setting(value = "512", min = 1, doc = "Maximum length of the judge's reply in tokens.")
            int maxTokens,
            @Setting(value = "0", min = 0, doc = "Maximum number of input and output tokens that the judge may use in"
                    + " each start. The command ends before it would exceed this budget; 0 = no limit.")
            long tokenBudget,
            @Setting(doc = "File that stores the judge's replies, so that no request is paid twice. Default: a file"
                    + " at the command's output.")
            Optional<Path> cache,
            @Setting(value = "8", min = 1, doc = "Maximum number of concurrent requests. Timeouts lower it.")
            int concurrency,
            @Setting(value = "120", above = 0, doc = "Timeout of one request in seconds.")
            double timeout,
            @Setting(value = "5", min = 0, max = 20, doc = "Retries after a failed connection, a timeout, or the status"
                    + " codes 408, 429 and 5xx.")
            int retries,
            @Setting(value = "1", min = 0, doc = "Seconds before the first retry; the delay doubles with each further"
                    + " retry.")
            double backoff,
            @Setting(doc = "Name of the environment variable with the service's key, sent as Authorization: Bearer; empty = none.")
            String tokenEnv) implements RewardSpec {
        /** Hone reads and counts the replies by these fields. */
        private static final List<String> OWN_FIELDS = List.of("model", "messages", "stream", "n", "max_tokens",
                "max_completion_tokens");

        public Settings {
            testData = List.copyOf(testData);
            Optional<JsonNode> fields = TryParse.json(JsonMapper.shared(), extraBody).filter(JsonNode::isObject);
            HttpService.require(new Checks(), "url", url, !tokenEnv.isEmpty())
                    .require(lowest < highest, "highest", highest, "a number above lowest (" + lowest + ")")
                    .require(!probabilities || mode == Mode.PAIRS && !structured, "probabilities", true,
                            "mode=pairs, without structured")
                    .require(fields.isPresent(), "extra_body", extraBody, "a JSON object in single quotes",
                            "Write it as in extra_body='{\"reasoning_effort\": \"low\"}'.")
                    .require(fields.stream().noneMatch(each -> OWN_FIELDS.stream().anyMatch(each::has)), "extra_body",
                            extraBody, "none of the fields " + String.join(", ", OWN_FIELDS),
                            "Set model and max_tokens in judge(…).")
                    .done();
        }

        /** The judge's name in results. The query of the URL is left out, because it can contain a key. */
        public String label() { return model.isEmpty() ? url.replaceFirst("\\?.*", "") : model; }

        /** @throws dev.hone.config.ConfigException if the environment variable is not set */
        public Optional<String> token() { return HttpService.token("token_env", tokenEnv); }

        @Override public JudgeReward open() { return new JudgeReward(this, token()); }
    }
}
