package dev.hone.rollout.chat;

import module java.base;
import dev.hone.rollout.pick.BestOf;
import dev.hone.text.data.Passage;

/**
 * Holds back the events of all candidates, and then releases those of the picked ones. With n replies, candidate c of
 * reply r is the sample c·n + r.
 */
final class PickedEvents {
    private final BestOf bestOf;
    private final Passage.Dialogue prompt;
    private final int replies;
    private final List<Replies.Event> held = new ArrayList<>();
    private final Map<Integer, Reply> finished = new TreeMap<>();
    private final Queue<Replies.Event> released = new ArrayDeque<>();
    private int discardedTokens;

    PickedEvents(BestOf bestOf, Passage.Dialogue prompt, int replies) {
        this.bestOf = bestOf;
        this.prompt = prompt;
        this.replies = replies;
    }

    /** The number of candidates for all replies. */
    int samples() { return Math.multiplyExact(replies, bestOf.candidates()); }

    int discardedTokens() { return discardedTokens; }

    boolean hasNext() { return !released.isEmpty(); }

    Optional<Replies.Event> next() { return Optional.ofNullable(released.poll()); }

    /** After the end of the last candidate, this call waits for the scores. */
    void add(Replies.Event event) {
        held.add(event);
        if (event instanceof Replies.Finished end) { finished.put(end.sample(), end.reply()); }
        if (finished.size() < samples()) { return; }
        Set<Integer> picked = IntStream.range(0, replies).mapToObj(this::pick).collect(Collectors.toSet());
        held.stream().filter(each -> picked.contains(each.sample())).map(this::renumbered).forEach(released::add);
        finished.keySet().removeAll(picked);
        discardedTokens = finished.values().stream().mapToInt(reply -> reply.tokens().size()).sum();
    }

    private int pick(int reply) {
        List<BestOf.Candidate> candidates = finished.entrySet().stream()
                .filter(each -> each.getKey() % replies == reply).map(Map.Entry::getValue)
                .map(each -> new BestOf.Candidate(each.toMessage(),
                        each.end() != Reply.End.LENGTH && !each.malformed()))
                .toList();
        return bestOf.pick(prompt, candidates) * replies + reply;
    }

    private Replies.Event renumbered(Replies.Event event) {
        int reply = event.sample() % replies;
        return switch (event) {
            case Replies.PromptRead read -> new Replies.PromptRead(reply, read.tokens());
            case Replies.Written part -> new Replies.Written(reply, part.reasoning(), part.text(), part.token());
            case Replies.Finished end -> new Replies.Finished(reply, end.reasoning(), end.text(), end.reply());
        };
    }
}
