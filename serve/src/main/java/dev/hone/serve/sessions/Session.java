package dev.hone.serve.sessions;

import module java.base;
import dev.hone.environment.Episode;
import dev.hone.environment.EpisodeEnd;
import dev.hone.environment.EpisodeLimits;
import dev.hone.environment.Task;
import dev.hone.reward.Score;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.Replies;
import dev.hone.serve.ApiException;
import dev.hone.serve.Json;
import dev.hone.serve.openai.ChatRoute;
import dev.hone.serve.openai.ResponseStore;
import dev.hone.text.Message;
import org.jspecify.annotations.Nullable;

/**
 * One episode of an agent. It ends with a reward, when the agent has ended, or when the time is over. After a limit on
 * calls or tokens the model answers no more, but the agent can still end by itself. Any thread can use a session.
 */
final class Session {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int BYTES = 24;

    private final String id = "s_" + random();
    private final String key = random();
    private final Task task;
    private final int sample;
    private final SessionModel.Rules rules;
    private final EpisodeLimits limits;
    private final Recording recording = new Recording();
    private final ResponseStore responses = new ResponseStore();
    private final SessionModel model;
    private final Map<Replies, String> running = new IdentityHashMap<>();
    private final CompletableFuture<Boolean> over = new CompletableFuture<>();
    private final Map<String, Double> parts = new TreeMap<>();
    private int calls;
    private volatile long begun;
    private boolean ended;
    private @Nullable EpisodeEnd limit;
    private @Nullable Score reward;
    private @Nullable String failure;

    Session(Task task, int sample, SessionModel.Rules rules, EpisodeLimits limits) {
        this.task = task;
        this.sample = sample;
        this.rules = rules;
        this.limits = limits;
        this.model = new SessionModel(rules.with(task.variables()),
                new dev.hone.rollout.DrawKey(task.index(), sample, 0), recording);
    }

    private static String random() {
        byte[] bytes = new byte[BYTES];
        RANDOM.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    String id() { return id; }

    Task task() { return task; }

    /** The responses of this episode. Other episodes cannot refer to them. */
    ResponseStore responses() { return responses; }

    boolean isKey(String given) {
        return MessageDigest.isEqual(key.getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
    }

    /** @param server address of the server */
    AgentTask forAgent(String server) {
        List<Message> messages = task.messages().isEmpty()
                ? List.of(Message.user(rules.words().text(task.promptIds())))
                : task.messages();
        return new AgentTask(server + "/sessions/" + id, key, task.index(), sample, messages, task.facts());
    }

    /** Starts the clock. */
    synchronized void begin() { begun = System.nanoTime(); }

    boolean isOver() { return over.isDone(); }

    /** Ends the episode if its time is over. Does not wait for calls of the agent before. */
    void checkTime() {
        if (begun == 0 || isOver() || System.nanoTime() - begun <= limits.time().toNanos()) { return; }
        synchronized (this) {
            limit = limit == null ? EpisodeEnd.TIME : limit;
            finish();
        }
    }

    /** Refuses further calls and cancels running ones. */
    private void finish() {
        ended = true;
        running.keySet().forEach(Replies::close);
        running.clear();
        model.close();
        if (over.complete(true)) { rules.policy().engine().wake(); }
    }

    /** Waits until the episode is over. */
    void await() throws InterruptedException {
        try {
            over.get();
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    // calls of the agent

    /**
     * One request to the model.
     *
     * @param body of the request as text
     * @param trained whether the policy learns from the answer
     * @param repeated whether the client says that it repeats a request
     */
    final class Exchange {
        private final String body;
        private final boolean trained;
        private final boolean repeated;
        private final List<Recording.Call> recorded = new ArrayList<>();
        private @Nullable ChatRequest asked;
        private @Nullable Replies replies;

        Exchange(String body, boolean trained, boolean repeated) {
            this.body = body;
            this.trained = trained;
            this.repeated = repeated;
        }

        ChatRoute.Answerer answerer(String name) {
            return new ChatRoute.Answerer(name, Optional.empty(), this::ask, model::bytes, this::finished);
        }

        private Replies ask(ChatRequest request) {
            synchronized (Session.this) {
                List<Recording.Call> known = repeated
                        ? recording.calls().stream().filter(call -> call.body().equals(body))
                                .sorted(Comparator.comparingInt(Recording.Call::choice)).toList()
                        : List.of();
                if (!known.isEmpty() && known.size() >= request.options().samples()) {
                    return model.repeat(request, known);
                }
                requireOpen();
                if (repeated) { // nobody waits for the former answer
                    running.entrySet().stream().filter(each -> each.getValue().equals(body))
                            .forEach(each -> each.getKey().close());
                }
                asked = request;
                try {
                    Replies begun = model.ask(request);
                    calls++;
                    running.put(begun, body);
                    replies = begun;
                    return begun;
                } catch (SessionModel.FullException full) {
                    limit = EpisodeEnd.TOKENS;
                    throw refused();
                }
            }
        }

        private void finished(Replies.Finished finished) {
            if (asked == null) { return; }
            Recording.Call call = new Recording.Call(body, asked, finished.sample(), finished.reply(), trained);
            synchronized (Session.this) {
                if (replies == null || replies.isDone()) { running.remove(replies); }
                if (ended) { throw refused(); }
                recording.add(call);
                recorded.add(call);
            }
        }

        /** The client did not receive the answer. */
        void lost() { recorded.forEach(recording::remove); }
    }

    private void requireOpen() {
        if (limit == null && calls == limits.turns()) { limit = EpisodeEnd.TURNS; }
        if (ended || limit != null) { throw refused(); }
    }

    /** Clients do not repeat requests with status 400, and those with 409 only without the header. */
    private ApiException refused() {
        EpisodeEnd reached = limit;
        if (reached == null || ended) {
            return ApiException.of(409, "the episode has ended: a new task has a new base URL and key")
                    .code("session_ended").with("x-should-retry", "false");
        }
        return ApiException.badRequest("the episode was stopped by a limit: " + (reached == EpisodeEnd.TURNS
                ? "max_turns, " + limits.turns() + " calls"
                : "max_completion_length, " + rules.generation().maxNewTokens() + " tokens"))
                .code("episode_stopped");
    }

    // the end of the episode

    /**
     * Sets the reward and ends the episode.
     *
     * @param named parts of the reward, for the metrics
     */
    synchronized void reward(Score score, Map<String, Double> named) {
        Score former = reward;
        if (former != null && !former.equals(score)) {
            throw ApiException.of(409, "the episode already has the reward " + former.total())
                    .code("already_rewarded");
        }
        if (former == null && isOver()) { throw refused(); }
        reward = score;
        parts.putAll(named);
        finish();
    }

    /** Ends the episode without a reward. Can be called several times. */
    synchronized void end() { finish(); }

    /**
     * Ends the episode of an agent that failed.
     *
     * @return whether the episode is left out. After a limit or a reward it is not, because agents then fail often.
     */
    synchronized boolean fail(String reason) {
        boolean counts = !isOver() && limit == null;
        if (counts) { failure = reason; }
        finish();
        return counts;
    }

    /** Frees the calls. */
    void forget() {
        recording.clear();
        responses.clear();
    }

    /** The episode for the training. */
    synchronized Episode episode() {
        String reason = failure;
        if (reason != null) { return Episode.unusable(task.index(), sample, reason); }
        List<Rollout> rows = recording.rows(task.index(), sample, rules.words());
        if (rows.isEmpty()) {
            return Episode.unusable(task.index(), sample, limit == EpisodeEnd.TIME
                    ? "the agent did not call the model before episode_timeout"
                    : "the agent did not call the model");
        }
        if (limit != null) { rows = cut(rows); }
        return new Episode(task.index(), sample, rows, turns(), Optional.ofNullable(reward), metrics(rows.size()));
    }

    /** Marks the last completion as truncated. */
    private static List<Rollout> cut(List<Rollout> rows) {
        Rollout last = rows.getLast();
        return Stream.concat(rows.subList(0, rows.size() - 1).stream(), Stream.of(new Rollout(last.prompt(),
                last.sample(), last.promptIds(), last.completionIds(), last.logProbs(), last.policyLogProbs(),
                last.supports(), StopReason.LENGTH, last.text(), last.observed(), last.versions()))).toList();
    }

    /** The messages of the last call after those of the task, and its reply. */
    private List<Message> turns() {
        Recording.Call last = recording.calls().stream().filter(Recording.Call::trained).toList().getLast();
        List<Message> messages = last.request().messages();
        int known = task.messages().size();
        boolean same = messages.size() >= known && messages.subList(0, known).equals(task.messages());
        return Stream.concat(messages.subList(same ? known : 0, messages.size()).stream(),
                Stream.of(last.reply().toMessage())).toList();
    }

    private Map<String, Double> metrics(int rows) {
        Map<String, Double> metrics = new LinkedHashMap<>();
        metrics.put("episodes/turns", (double) recording.calls().size());
        metrics.put("episodes/rows", (double) rows);
        EpisodeEnd end = limit == null ? EpisodeEnd.DONE : limit;
        for (EpisodeEnd each : List.of(EpisodeEnd.DONE, EpisodeEnd.TURNS, EpisodeEnd.TOKENS, EpisodeEnd.TIME)) {
            metrics.put(each.metric(), each == end ? 1.0 : 0.0);
        }
        parts.forEach((name, value) -> metrics.put("rewards/" + name, value));
        return metrics;
    }

    // for programs that look at the episode

    synchronized Map<String, Object> json() {
        return Json.object("id", id, "row", task.index(), "sample", sample, "status", isOver() ? "ended" : "open",
                "limit", Json.orNull(Optional.ofNullable(limit).map(end -> end.name().toLowerCase(Locale.ROOT))),
                "reward", Json.orNull(Optional.ofNullable(reward).filter(Score::usable).map(Score::total)),
                "calls", recording.calls().stream().map(this::json).toList(),
                "rows", recording.rows(task.index(), sample, rules.words()).stream()
                        .map(row -> Json.object("prompt_token_ids", row.promptIds(), "token_ids",
                                row.completionIds(), "mask", row.weights()))
                        .toList());
    }

    private Map<String, Object> json(Recording.Call call) {
        Rollout turn = call.turn();
        var sampling = rules.generation().sampling();
        return Json.object("request", Json.MAPPER.readTree(call.body()), "trained", call.trained(),
                "prompt_token_ids", turn.promptIds(), "token_ids", turn.completionIds(), "logprobs", turn.logProbs(),
                "finish_reason", call.reply().end().name().toLowerCase(Locale.ROOT),
                "weights_version", turn.versions().length == 0 ? 0 : turn.versions()[0],
                "sampling", Json.object("temperature", sampling.temperature(), "top_p", sampling.topP(), "top_k",
                        sampling.topK()));
    }
}
