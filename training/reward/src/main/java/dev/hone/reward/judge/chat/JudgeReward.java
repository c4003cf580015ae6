package dev.hone.reward.judge.chat;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.BatchReward;
import dev.hone.reward.References;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardSpec;
import dev.hone.reward.Score;
import dev.hone.reward.judge.HttpService;
import dev.hone.text.Message;
import tools.jackson.databind.JsonNode;

/**
 * A chat model as a judge. It scores each answer, or compares answers to the same prompt in pairs. Each pair is judged
 * in both orders; contradicting verdicts count as a tie.
 */
public final class JudgeReward implements BatchReward, AutoCloseable {
    private final Settings settings;
    private final JudgePrompt prompt;
    private final ChatService service;

    /** @param token sent with each request, never printed */
    public JudgeReward(Settings settings, Optional<String> token) {
        this.settings = settings;
        this.prompt = new JudgePrompt(
                Criteria.named(settings.criteria()).map(ready -> "Judge by " + ready + ".").orElse(settings.criteria()),
                settings.lowest(), settings.highest());
        this.service = new ChatService(settings.url(), token, new HttpService.Limits(settings.timeout(),
                settings.retries(), settings.backoff(), 1 << 24), settings.cache(), settings.tokenBudget());
    }

    /**
     * Runs on the caller's thread, so that a {@link BudgetError} ends the run. The requests use separate threads with
     * their own time limits.
     */
    @Override public Calling calling() { return Calling.HERE; }

    @Override public List<Score> scoreAll(List<RewardInput> inputs) {
        return scoreAll(inputs, inputs.stream().map(input -> List.of(input.messages(), input.prompt())).toList());
    }

    /** @param groups a key for each input; only answers with equal keys are compared with each other */
    public List<Score> scoreAll(List<RewardInput> inputs, List<?> groups) {
        return settings.mode() == Mode.SCORE
                ? HttpService.together(inputs.stream().<Callable<Score>>map(input -> () -> rated(input)).toList(),
                        settings.concurrency())
                : compared(inputs, groups);
    }

    /** Tokens that the judge has used so far. */
    public long spent() { return service.spent(); }

    private Score rated(RewardInput input) throws InterruptedException {
        ChatService.Reply reply = ask(prompt.score(question(input), input.answerWithCalls(), reference(input)),
                prompt.scoreSchema());
        if (reply.text().isEmpty()) { return Score.unusable("the judge did not answer: " + reply.failure()); }
        OptionalDouble score = prompt.readScore(reply.text().get());
        return score.isPresent()
                ? Score.of(score.getAsDouble())
                : Score.unusable("the judge's reply has no score in the range");
    }

    /** Returns the prompt. If it has several turns, each one begins with its role. */
    private static String question(RewardInput input) {
        return input.messages().size() < 2 ? input.prompt() : JudgePrompt.dialogue(input.messages());
    }

    private Optional<String> reference(RewardInput input) {
        return settings.fact().isEmpty() ? Optional.empty() : References.text(input, settings.fact());
    }

    public Settings settings() { return settings; }

    /** Sends any messages to the model, for example to generate data. */
    public ChatService.Reply ask(List<Message> messages, long seed) throws InterruptedException {
        return service.ask(new ChatService.Question(settings.model(), messages, settings.maxTokens(),
                settings.temperature(), OptionalLong.of(seed)));
    }

    private ChatService.Reply ask(List<Message> messages, JsonNode schema) throws InterruptedException {
        return service.ask(new ChatService.Question(settings.model(), messages, settings.maxTokens(),
                settings.temperature(), OptionalLong.empty(),
                settings.structured() ? Optional.of(schema) : Optional.empty()));
    }

    /** Indices of two answers to the same prompt. */
    private record Pair(int first, int second) {}

    /** Scores each answer by its share of won comparisons; a tie counts as half a win. */
    private List<Score> compared(List<RewardInput> inputs, List<?> keys) {
        Map<Object, List<Integer>> groups = new LinkedHashMap<>();
        for (int i = 0; i < inputs.size(); i++) { groups.computeIfAbsent(keys.get(i), _ -> new ArrayList<>()).add(i); }
        Set<Pair> pairs = new LinkedHashSet<>();
        for (List<Integer> group : groups.values()) {
            for (int i = 0; i < group.size(); i++) {
                for (int next = 1; next <= settings.opponents(); next++) {
                    int one = group.get(i);
                    int other = group.get((i + next) % group.size());
                    if (one != other) { pairs.add(new Pair(Math.min(one, other), Math.max(one, other))); }
                }
            }
        }
        List<Pair> asked = List.copyOf(pairs);
        Set<String> failures = Collections.synchronizedSet(new LinkedHashSet<>());
        List<Optional<JudgePrompt.Winner>> verdicts = HttpService.together(asked
                .stream().<Callable<Optional<JudgePrompt.Winner>>>map(
                        pair -> () -> compare(inputs.get(pair.first()), inputs.get(pair.second()), failures::add))
                .toList(), settings.concurrency());
        String missing = failures.stream().findFirst().map(failure -> "the judge did not answer: " + failure)
                .orElse("the judge gave no verdict, or there is no other answer to the prompt");
        double[] won = new double[inputs.size()];
        int[] judged = new int[inputs.size()];
        for (int i = 0; i < asked.size(); i++) {
            if (verdicts.get(i).isEmpty()) { continue; }
            double first = verdicts.get(i).get().points();
            won[asked.get(i).first()] += first;
            won[asked.get(i).second()] += 1 - first;
            judged[asked.get(i).first()]++;
            judged[asked.get(i).second()]++;
        }
        return IntStream.range(0, inputs.size()).mapToObj(i -> judged[i] > 0
                ? Score.of(won[i] / judged[i])
                : Score.unusable(missing)).toList();
    }

    /**
     * Compares two answers to one prompt in both orders; empty if a reply cannot be parsed.
     *
     * @param failures receives the reasons of failed requests
     */
    private Optional<JudgePrompt.Winner> compare(RewardInput first, RewardInput second, Consumer<String> failures)
            throws InterruptedException {
        if (first.answerWithCalls().equals(second.answerWithCalls())) { return Optional.of(JudgePrompt.Winner.TIE); }
        Optional<JudgePrompt.Winner> one = verdict(first, second, failures);
        Optional<JudgePrompt.Winner> other = verdict(second, first, failures);
        return one.flatMap(verdict -> other.map(verdict::with));
    }

    private Optional<JudgePrompt.Winner> verdict(RewardInput first, RewardInput second, Consumer<String> failures)
            throws InterruptedException {
        ChatService.Reply reply = ask(
                prompt.compare(question(first), first.answerWithCalls(), second.answerWithCalls(), reference(first)),
                prompt.verdictSchema());
        if (reply.text().isEmpty()) { failures.accept(reply.failure()); }
        return reply.text().flatMap(prompt::readVerdict);
    }

    @Override public void close() { service.close(); }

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
            @Setting(value = "Judge how correct, helpful and clear the answer is.", doc = "Criteria for a good answer,"
                    + " as instructions for the judge. helpfulness and harmlessness select ready criteria.")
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
            @Setting(value = "0", min = 0, doc = "Temperature of the judge.")
            double temperature,
            @Setting(value = "512", min = 1, doc = "Maximum length of the judge's reply in tokens.")
            int maxTokens,
            @Setting(value = "0", min = 0, doc = "Maximum number of input and output tokens that the judge may use in a"
                    + " run. The run ends before it would exceed this budget; 0 = no limit.")
            long tokenBudget,
            @Setting(doc = "File that caches the judge's replies. A request that was answered before is not sent again,"
                    + " even in later runs.")
            Optional<Path> cache,
            @Setting(value = "8", min = 1, doc = "Number of concurrent requests.")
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
        public Settings {
            HttpService.require(new Checks(), "url", url, !tokenEnv.isEmpty())
                    .require(lowest < highest, "highest", highest, "a number above lowest (" + lowest + ")").done();
        }

        /** The judge's name in results. The query of the URL is left out, because it can contain a key. */
        public String label() { return model.isEmpty() ? url.replaceFirst("\\?.*", "") : model; }

        /** @throws dev.hone.config.ConfigException if the environment variable is not set */
        @Override
        public RewardFunction open() { return new JudgeReward(this, HttpService.token("token_env", tokenEnv)); }
    }
}
