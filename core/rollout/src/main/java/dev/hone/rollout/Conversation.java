package dev.hone.rollout;

import module java.base;
import dev.hone.rollout.sampling.TokenText;
import dev.hone.text.encode.Example;
import dev.hone.text.image.Prompt;
import dev.hone.text.tokenizer.TokenSet;

/**
 * A token sequence that grows in turns of sampled replies and appended tokens, such as tool results. Replies keep their
 * sampled tokens and are never tokenized again, so the whole sequence can be used for training.
 *
 * <p>Keys and values stay cached between turns if there is enough memory and the weights do not change. Otherwise the
 * next turn reads the whole sequence again. Any thread can use a conversation, one turn at a time. Close it to free the
 * cache.
 */
public final class Conversation implements AutoCloseable {
    private final RolloutEngine engine;
    private final Optional<TokenText> words;
    private final int[] prompt;
    private final DrawKey key;
    /** The prompt and all turns. */
    private Prompt sequence;
    private float[] logProbs = new float[0];
    private float[] policyLogProbs = new float[0];
    private int[] versions = new int[0];
    private final List<TokenSet> supports = new ArrayList<>();
    /** Start and end of each appended section. */
    private final List<Integer> observed = new ArrayList<>();
    private Optional<StopReason> stop = Optional.empty();
    private Optional<CompletableFuture<Rollout>> turn = Optional.empty();
    private volatile boolean closed;

    Conversation(RolloutEngine engine, Optional<TokenText> words, Prompt prompt, DrawKey key) {
        this.engine = engine;
        this.words = words;
        this.prompt = prompt.ids();
        this.sequence = prompt;
        this.key = key;
    }

    /**
     * Samples the next turn. If it is cancelled or fails, the conversation does not change.
     *
     * @return only the new turn; its prompt contains all earlier tokens
     * @throws IllegalStateException while another turn is being generated
     */
    public synchronized CompletableFuture<Rollout> reply(GenerationConfig generation, TokenListener listener) {
        requireIdle();
        Prompt input = new Prompt(ids(), sequence.images());
        Request request = new Request(input.ids(), generation, key.after(logProbs.length));
        CompletableFuture<Rollout> next = engine.submit(request, Reuse.SEEDED, input, new TokenListener() {
            @Override public void onToken(Token token) { listener.onToken(token); }

            @Override public void onPrompt(List<Token> tokens) { listener.onPrompt(tokens); }

            @Override public void onShortened(int maxNewTokens) { listener.onShortened(maxNewTokens); }

            @Override public void onFinished(Rollout rollout) {
                listener.onFinished(rollout);
                add(rollout);
            }
        }, Optional.of(this));
        turn = Optional.of(next);
        return next;
    }

    /** Called on the driving thread before the future completes. */
    private synchronized void add(Rollout rollout) {
        sequence = sequence.followedBy(Prompt.of(rollout.completionIds(), List.of()));
        logProbs = Example.concat(List.of(logProbs, rollout.logProbs()));
        policyLogProbs = Example.concat(List.of(policyLogProbs, rollout.policyLogProbs()));
        versions = joined(versions, rollout.versions());
        supports.addAll(rollout.supports());
        stop = Optional.of(rollout.stop());
    }

    /** Appends tokens that the model reads before the next turn. They have weight 0 in training. */
    public synchronized void append(int[] ids) {
        requireIdle();
        int from = sequence.length() - prompt.length;
        sequence = sequence.followedBy(engine.resolve(key.prompt(), ids));
        if (!observed.isEmpty() && observed.getLast() == from) {
            observed.set(observed.size() - 1, from + ids.length);
        } else {
            observed.addAll(List.of(from, from + ids.length));
        }
    }

    private void requireIdle() {
        if (closed) { throw new IllegalStateException("the conversation is closed: start a new one"); }
        if (turn.filter(last -> !last.isDone()).isPresent()) {
            throw new IllegalStateException("a reply is still being generated: wait for its future, or cancel it");
        }
    }

    /** All tokens, including the prompt. */
    public synchronized int[] ids() { return sequence.ids().clone(); }

    /**
     * All turns as one completion of the prompt.
     *
     * @throws IllegalStateException before the first reply
     */
    public synchronized Rollout rollout() {
        StopReason reason = stop.orElseThrow(
                () -> new IllegalStateException(
                        "the conversation has no reply yet: call reply and wait for its future"));
        int[] completion = Arrays.copyOfRange(sequence.ids(), prompt.length, sequence.length());
        return new Rollout(key.prompt(), key.sample(), prompt, completion, logProbs, policyLogProbs,
                List.copyOf(supports), reason, words.map(text -> text.text(completion)),
                observed.stream().mapToInt(place -> place).toArray(), versions);
    }

    boolean isClosed() { return closed; }

    /** Cancels the current turn and frees the cache. {@link #rollout} still works. */
    @Override public void close() {
        Optional<CompletableFuture<Rollout>> last;
        synchronized (this) {
            closed = true;
            last = turn;
        }
        last.ifPresent(reply -> reply.cancel(true));
        engine.forget(this);
    }

    private static int[] joined(int[] first, int[] second) {
        int[] all = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, all, first.length, second.length);
        return all;
    }
}
