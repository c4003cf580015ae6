package dev.hone.reward.judge.chat;

import module java.base;
import dev.hone.config.UrlKeys;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Sha256;
import dev.hone.text.Message;

/**
 * The replies in a cache that the service's current model has written. One trial request for each model name shows
 * whether the model is still the same. Only if that leaves a doubt, a few stored requests are sent again. Thread-safe.
 */
final class StoredReplies {
    /** The most requests that are sent again. If the first half agrees, the others are not. */
    private static final int REPEATED = 6;
    /** So many changed replies must come out alike once more, because some services answer at random. */
    private static final int CONFIRMED = 2;

    private final ReplyCache cache;
    private final String address;
    private final Sender service;
    private final Probe probe;
    private final Consumer<String> notes;
    /** By the model's name in requests. */
    private final Map<String, JudgeIdentity> current = new ConcurrentHashMap<>();
    /** The models whose trial has failed. Their stored replies may be enough for a command. */
    private final Set<String> unavailable = ConcurrentHashMap.newKeySet();

    /** Sends a request without the cache. */
    interface Sender {
        ChatService.Result send(ChatRequest request) throws InterruptedException;
    }

    /**
     * The means to recognise a model.
     *
     * @param trial makes the trial request for the model of another request
     * @param agree whether two replies to one request have the same meaning
     */
    record Probe(UnaryOperator<ChatRequest> trial, BiPredicate<ChatReply, ChatReply> agree) {
        static final Probe OF_TEXTS = new Probe(
                request -> request.with(List.of(Message.user("What is 2 + 2? Explain it in one sentence."))),
                (one, other) -> one.text().equals(other.text()));
    }

    StoredReplies(Path file, URI address, Sender service, Probe probe, Consumer<String> notes) {
        this.cache = new ReplyCache(file);
        this.address = address.toString();
        this.service = service;
        this.probe = probe;
        this.notes = notes;
    }

    Path file() { return cache.file(); }

    boolean isEmpty() { return cache.isEmpty(); }

    /** A key in the address does not count, because users replace it when its credit ends. */
    private String key(ChatRequest request) { return ReplyCache.key(UrlKeys.masked(address), request); }

    /** Older caches have digests of the whole address. */
    private Optional<ReplyCache.Entry> entry(ChatRequest request) {
        return cache.find(key(request)).or(() -> cache.find(ReplyCache.key(address, request)));
    }

    /** The reply of the current model, after a {@link #check} of the request. */
    Optional<ChatReply> find(ChatRequest request) {
        JudgeIdentity now = current.get(request.model());
        return entry(request).filter(entry -> now == null
                ? unavailable.contains(request.model()) && !cache.isReplaced(entry.judge())
                : cache.isSame(entry.judge(), now).orElse(false)).map(ReplyCache.Entry::reply);
    }

    /** Stores a reply, after {@link #identify}. */
    void add(ChatRequest request, ChatService.Result result) {
        JudgeIdentity now = Objects.requireNonNull(current.get(request.model()));
        cache.add(key(request), new ReplyCache.Entry(result.reply(), now), now.differences(result.names()));
    }

    /** Sends the trial for the model of a request, unless that is done. */
    synchronized void identify(ChatRequest request) throws InterruptedException {
        if (!current.containsKey(request.model())) { tried(request, service.send(probe.trial().apply(request))); }
    }

    /** Takes the result of a trial. */
    void tried(ChatRequest request, ChatService.Result result) {
        ChatReply reply = result.reply();
        String signs = List
                .of(UrlKeys.masked(address), request.model(), reply.text(), new TreeMap<>(reply.firstTokens()))
                .toString();
        current.putIfAbsent(request.model(),
                result.names().withTrial(Sha256.hex(signs.getBytes(StandardCharsets.UTF_8))));
    }

    /** Takes the failure of a trial. */
    void failed(ChatRequest request, JudgeException failure) {
        if (unavailable.add(request.model())) {
            Notice.warning("judge", "going on with stored replies, although " + failure.getMessage()).sendTo(notes);
        }
    }

    /** Decides whether the stored replies to these requests count. */
    synchronized void check(List<ChatRequest> requests) throws InterruptedException {
        Map<JudgeIdentity, Set<ChatRequest>> byJudge = new LinkedHashMap<>();
        requests.forEach(request -> entry(request)
                .map(entry -> byJudge.computeIfAbsent(entry.judge(), _ -> new LinkedHashSet<>()))
                .filter(some -> some.size() < REPEATED).ifPresent(some -> some.add(request)));
        for (Map.Entry<JudgeIdentity, Set<ChatRequest>> each : byJudge.entrySet()) {
            ChatRequest first = each.getValue().iterator().next();
            try {
                if (!unavailable.contains(first.model())) { identify(first); }
            } catch (JudgeException failure) {
                failed(first, failure);
            }
            JudgeIdentity now = current.get(first.model());
            if (now != null && cache.isSame(each.getKey(), now).isEmpty()) {
                compare(each.getKey(), now, List.copyOf(each.getValue()));
            }
        }
    }

    private void compare(JudgeIdentity former, JudgeIdentity now, List<ChatRequest> stored)
            throws InterruptedException {
        Map<ChatRequest, ChatService.Result> fresh = new LinkedHashMap<>();
        boolean same = cache.varying(former).containsAll(former.differences(now))
                && (former.trial().equals(now.trial()) || repliesAlike(stored, fresh));
        cache.compared(former, now, same);
        if (same) { return; }
        fresh.forEach(this::add);
        notes.accept("the model of the judge has changed, so its former replies in " + file() + " do not count");
    }

    /** @param fresh receives the new replies */
    private boolean repliesAlike(List<ChatRequest> stored, Map<ChatRequest, ChatService.Result> fresh)
            throws InterruptedException {
        Map<ChatRequest, ChatReply> changed = new LinkedHashMap<>();
        for (ChatRequest request : stored) {
            if (changed.isEmpty() && fresh.size() == REPEATED / 2) { break; }
            ChatService.Result result = service.send(request);
            if (!result.isReply()) { continue; }
            fresh.put(request, result);
            if (!probe.agree().test(entry(request).orElseThrow().reply(), result.reply())) {
                changed.put(request, result.reply());
            }
        }
        if (2 * changed.size() < fresh.size()) { return true; }
        for (Map.Entry<ChatRequest, ChatReply> each : changed.entrySet().stream().limit(CONFIRMED).toList()) {
            if (!probe.agree().test(each.getValue(), service.send(each.getKey()).reply())) { return true; }
        }
        return false;
    }
}
