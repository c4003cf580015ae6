package dev.hone.reward.judge.chat;

import module java.base;

import dev.hone.config.io.Log;
import dev.hone.config.io.Notice;
import dev.hone.config.io.TryParse;
import dev.hone.reward.judge.HttpService;
import dev.hone.reward.judge.ServiceResponse;
import dev.hone.text.Message;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/**
 * The client of all judges: a chat model behind an OpenAI-compatible endpoint. Each paid reply is stored when it
 * arrives. A failure that concerns one prompt becomes a reply without text. A failure of the service, and the end of
 * the token budget, throw a {@link JudgeException}.
 */
public final class ChatService implements AutoCloseable {
    /** Refusals that concern one prompt: it is too long, or a filter has stopped it. */
    private static final Pattern OF_PROMPT = Pattern.compile("(?i)context[ _](?:length|size|window)|prompt is too long"
            + "|input token count|request too large|content[ _](?:filter|policy|management)|flagged|invalid_prompt");
    /** No prompt causes these statuses. */
    private static final Set<Integer> OF_SERVICE = Set.of(401, 404, 407, 429, 502, 503, 529, ServiceResponse.UNTRUSTED);
    /** The service keeps failing if this many requests fail without a known cause, and at least one in ten. */
    private static final int MOST_UNEXPLAINED = 10;
    /** A service has cut a prompt if it has read less than this share of the low estimate. */
    private static final double LEAST_READ = 0.7;
    /** No context is this small. Some services count only the tokens that their prefix cache lacks. */
    private static final int SMALLEST_CONTEXT = 250;

    private final HttpService service;
    private final Optional<StoredReplies> cache;
    private final TokenBudget budget;
    /** Names the model in messages. */
    private final String role;
    /** The form of the requests that each model has accepted. */
    private final Map<String, Set<RequestChange>> accepted = new ConcurrentHashMap<>();
    private final AtomicLong paid = new AtomicLong();
    private final AtomicLong reused = new AtomicLong();
    private final AtomicLong unexplained = new AtomicLong();

    /** The consequence of a response. */
    enum Outcome {
        /** The model has replied, perhaps without a usable text. */
        REPLIED,
        /** The service has refused or cut this prompt. Another setting of the service can change that. */
        PROMPT_FAILED,
        /** The cause can be the prompt or the service. */
        UNEXPLAINED
    }

    /** @param names of the model, as the response gives them */
    record Result(Outcome outcome, ChatReply reply, JudgeIdentity names) {
        Result(Outcome outcome, String failure) { this(outcome, ChatReply.failed(failure), JudgeIdentity.UNKNOWN); }

        boolean isReply() { return outcome == Outcome.REPLIED; }
    }

    /**
     * @param url base URL of the API, usually ending in {@code /v1}
     * @param token sent with each request
     * @param cache file of replies
     * @param budget maximum number of input and output tokens for this object; 0 = unlimited
     */
    public ChatService(String url, Optional<String> token, HttpService.Limits limits, Optional<Path> cache,
            long budget) {
        this(url, token, limits, cache, budget, StoredReplies.Probe.OF_TEXTS, Log.NOTICES, "judge");
    }

    ChatService(String url, Optional<String> token, HttpService.Limits limits, Optional<Path> cache, long budget,
            StoredReplies.Probe probe, Consumer<String> notes, String role) {
        this.role = role;
        URI address = HttpService.route(url, "/chat/completions");
        this.cache = cache.map(file -> new StoredReplies(file, address, this::send, probe, notes));
        this.service = new HttpService(address, token, limits);
        this.budget = new TokenBudget(budget);
    }

    /** Returns the stored reply of the service's current model, or else sends the request. */
    public ChatReply ask(ChatRequest request) throws InterruptedException {
        if (cache.isPresent()) {
            cache.get().check(List.of(request));
            Optional<ChatReply> stored = cache.get().find(request);
            if (stored.isPresent()) {
                reused.incrementAndGet();
                return stored.get();
            }
            cache.get().identify(request);
        }
        Result result = send(request);
        if (result.isReply()) { cache.ifPresent(file -> file.add(request, result)); }
        if (result.outcome() == Outcome.UNEXPLAINED && keepsFailing(request)) {
            throw failing(result.reply().failure());
        }
        return result.reply();
    }

    /**
     * Returns the replies in the order of the requests. Equal requests are sent once. The first request to the service
     * is sent alone.
     */
    List<ChatReply> askAll(List<ChatRequest> requests, int concurrency) {
        Map<ChatRequest, ChatReply> replies = new ConcurrentHashMap<>();
        Consumer<Stream<ChatRequest>> fetch = some -> HttpService.together(
                some.<Callable<Boolean>>map(each -> () -> replies.put(each, ask(each)) == null).toList(), concurrency);
        Stream<ChatRequest> unanswered = unanswered(requests);
        if (paid.get() == 0) { fetch.accept(unanswered.limit(1)); }
        fetch.accept(requests.stream().distinct().filter(each -> !replies.containsKey(each)));
        return requests.stream().map(each -> Objects.requireNonNull(replies.get(each))).toList();
    }

    /** The different requests that have no stored reply. */
    Stream<ChatRequest> unanswered(List<ChatRequest> requests) {
        try {
            if (cache.isPresent()) { cache.get().check(requests); }
        } catch (InterruptedException stopped) {
            throw cancelled();
        }
        return requests.stream().distinct().filter(request -> cache.flatMap(file -> file.find(request)).isEmpty());
    }

    /** Sends a request that must get a text, without the cache. Empty if it fails, but stored replies may be enough. */
    Optional<ChatReply> trial(ChatRequest request) {
        try {
            Result result = send(request);
            if (result.reply().text().isEmpty()) { throw failing(result.reply().failure()); }
            cache.ifPresent(file -> file.tried(request, result));
            return Optional.of(result.reply());
        } catch (JudgeException failure) {
            cache.filter(file -> !file.isEmpty()).orElseThrow(() -> failure).failed(request, failure);
            return Optional.empty();
        } catch (InterruptedException stopped) {
            throw cancelled();
        }
    }

    private static CancellationException cancelled() {
        Thread.currentThread().interrupt();
        return new CancellationException("interrupted while waiting for the judge");
    }

    /** A harmless prompt in the same form shows whether the service still works. */
    private boolean keepsFailing(ChatRequest failed) throws InterruptedException {
        return unexplained.incrementAndGet() >= Math.max(MOST_UNEXPLAINED, (paid.get() + reused.get()) / 10)
                || send(failed.with(List.of(Message.user("Reply with OK.")))).outcome() != Outcome.REPLIED;
    }

    private Result send(ChatRequest request) throws InterruptedException {
        long most = request.mostTokens();
        if (!budget.reserve(most)) {
            throw stopped(String.format(Locale.ROOT, "has used %,d of its %,d tokens, and the next request could take"
                    + " %,d. %s", budget.spent(), budget.limit(), most,
                    most > budget.limit() ? "Raise token_budget" : "Each start has a new token_budget"));
        }
        long used = 0;
        try {
            ServiceResponse response = post(request);
            if (!response.succeeded()) { return refused(response); }
            JsonNode body = TryParse.json(JsonMapper.shared(), response.text()).orElse(MissingNode.getInstance());
            if (!body.at("/choices/0").isObject()) { // some gateways report errors with HTTP 200
                return refused(new ServiceResponse(response.status(), response.body(), body.isMissingNode()
                        ? "the judge's answer is not JSON"
                        : "the service's answer has no choices[0].message: " + service.explanation(response.body())));
            }
            paid.incrementAndGet();
            used = body.at("/usage/total_tokens").asLong(most);
            return read(body, request);
        } finally {
            budget.settle(most, used);
        }
    }

    /** Repeats a request without the optional parts that the service refuses. Only a success changes later requests. */
    private ServiceResponse post(ChatRequest request) throws InterruptedException {
        Set<RequestChange> known = accepted.computeIfAbsent(request.model(), _ -> ConcurrentHashMap.newKeySet());
        Set<RequestChange> changes = new TreeSet<>(known);
        while (true) {
            ServiceResponse response = service.exchange(request.json(changes));
            if (response.succeeded()) {
                changes.stream().filter(known::add)
                        .forEach(each -> Log.notice(Notice.warning("judge", each.warning())));
                return response;
            }
            Optional<RequestChange> next = RequestChange.after(response).filter(change -> !changes.contains(change)
                    && !Arrays.equals(request.json(Set.of(change)), request.json(Set.of()))).findFirst();
            if (next.isEmpty() || concernsPrompt(response)) { return response; }
            changes.add(next.get());
        }
    }

    private static boolean concernsPrompt(ServiceResponse response) {
        return response.status() == 413 || OF_PROMPT.matcher(response.text()).find();
    }

    private Result refused(ServiceResponse response) {
        if (response.isOutOfCredit()) {
            throw stopped("has no credit left (" + response.failure() + "). Add credit, or wait for a new quota");
        }
        if (concernsPrompt(response)) { return new Result(Outcome.PROMPT_FAILED, response.failure()); }
        if (OF_SERVICE.contains(response.status())) { throw failing(response.failure()); }
        return new Result(Outcome.UNEXPLAINED, response.failure());
    }

    private Result read(JsonNode body, ChatRequest request) {
        long read = body.at("/usage/prompt_tokens").asLong(0);
        long cached = body.at("/usage/prompt_tokens_details/cached_tokens").asLong(0);
        if (read >= Math.max(SMALLEST_CONTEXT, cached) && read < LEAST_READ * request.leastInputTokens()) {
            return new Result(Outcome.PROMPT_FAILED, String.format(Locale.ROOT, "the service has cut the prompt to %,d"
                    + " tokens; raise its context length (Ollama: OLLAMA_CONTEXT_LENGTH)", read));
        }
        return ChatReply
                .read(body.at("/choices/0"), request,
                        text -> service.explanation(text.getBytes(StandardCharsets.UTF_8)))
                .map(reply -> new Result(Outcome.REPLIED, reply, JudgeIdentity.ofResponse(body)))
                .orElseGet(() -> new Result(Outcome.UNEXPLAINED, request.logProbs()
                        ? "the reply has no log-probs; remove probabilities=true"
                        : "the reply has no text"));
    }

    private JudgeException failing(String failure) {
        return stopped("fails (" + failure + "). Check the service and the " + role + "'s settings");
    }

    private JudgeException stopped(String cause) {
        return new JudgeException("the " + role + " at " + service.address().getAuthority() + " " + cause + "." + cache
                .filter(file -> !file.isEmpty()).map(file -> " Its replies are stored in " + file.file()
                        + ". To continue, repeat the command, or resume the training.")
                .orElse(""));
    }

    /** Input and output tokens used so far. */
    public long spent() { return budget.spent(); }

    /** The requests and tokens so far, as a sentence. */
    String usage() {
        return String.format(Locale.ROOT, "the %s used %,d tokens in %,d request%s", role, spent(), paid.get(),
                paid.get() == 1 ? "" : "s")
                + cache.filter(_ -> reused.get() > 0)
                        .map(file -> String.format(Locale.ROOT, "; %,d replies came from %s", reused.get(),
                                file.file()))
                        .orElse("");
    }

    @Override public void close() { service.close(); }
}
