package dev.hone.rollout;

import module java.base;
import dev.hone.config.io.Activity;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.LogitsProcessor.Written;
import dev.hone.rollout.sampling.Sampler;
import dev.hone.rollout.sampling.Uniform;
import dev.hone.text.image.Prompt;
import dev.hone.text.tokenizer.TokenSet;

/** A completion that waits for a slot or is being generated. Only the thread that drives the engine changes it. */
final class ActiveRow {
    private static final int ROOM = 16;

    private final DecodingRules rules;
    private final CacheKey cacheKey;
    private final boolean seeded;
    private final Prompt prompt;
    private final DrawKey key;
    private final int limit;
    private final ReportedLogProbs reported;
    private final TokenListener listener;
    private final Optional<Conversation> conversation;
    private final PendingRollout result;
    private int[] ids = new int[ROOM];
    private float[] logProbs = new float[ROOM];
    private float[] policyLogProbs = new float[ROOM];
    private final List<TokenSet> supports = new ArrayList<>();
    private int count;
    private int[] versions = new int[ROOM];
    private Optional<StopReason> stop = Optional.empty();
    private boolean continued;
    private boolean readsWhole;

    /**
     * @param limit maximum number of new tokens
     * @param conversation the conversation that the row continues
     * @param queue contains the row until it gets a slot
     */
    ActiveRow(DecodingRules rules, Reuse reuse, Prompt prompt, DrawKey key, int limit, ReportedLogProbs reported,
            TokenListener listener, Optional<Conversation> conversation, RequestQueue queue) {
        this.rules = rules;
        this.cacheKey = new CacheKey(rules.batch(), reuse.digest());
        this.seeded = reuse.seeded();
        this.prompt = prompt;
        this.key = key;
        this.limit = limit;
        this.reported = reported;
        this.listener = listener;
        this.conversation = conversation;
        this.result = new PendingRollout(queue);
    }

    DecodingRules rules() { return rules; }

    int[] prompt() { return prompt.ids(); }

    boolean hasImages() { return !prompt.images().isEmpty(); }

    /** As {@link Prompt#boundary}. */
    int boundary(int at) { return prompt.boundary(at); }

    ReportedLogProbs reported() { return reported; }

    TokenListener listener() { return listener; }

    Optional<Conversation> conversation() { return conversation; }

    PendingRollout result() { return result; }

    /** The maximum number of tokens in prompt and completion. */
    int longest() { return prompt().length + limit; }

    /** The current number of tokens in prompt and completion. */
    int length() { return prompt().length + count; }

    /** The number of generated tokens. */
    int count() { return count; }

    /**
     * Called when the row gets a slot.
     *
     * @param resumed whether the slot continues a parked sequence
     */
    void admitted(boolean resumed) { continued = resumed || count > 0; }

    /**
     * Whether the slot contains more than a prompt that was read in one pass. Other samples cannot copy such a slot.
     */
    boolean continued() { return continued; }

    /** The owner of its parked sequence: the conversation, or the row itself. */
    Object owner() { return conversation.isPresent() ? conversation.get() : this; }

    /** Whether the prompt must be read in one pass, because there is no memory to park a part of it. */
    boolean readsWhole() { return readsWhole; }

    void readsWhole(boolean whole) { readsWhole = whole; }

    /** Only rows with equal keys share cached prompts and drafts. */
    CacheKey cacheKey() { return cacheKey; }

    /** As in {@link Reuse}. */
    boolean seeded() { return seeded; }

    /** A token of the completion. */
    int token(int index) { return ids[index]; }

    int lastToken() { return ids[count - 1]; }

    /** The sampler's input for the next token, given the tokens that a constraint allows. */
    Sampler.Question question(TokenSet allowed) { return question(allowed, new int[0]); }

    /** As {@link #question(TokenSet)}, for the token after some proposed ones. */
    Sampler.Question question(TokenSet allowed, int[] proposed) {
        int position = count + proposed.length;
        int[] seen = rules.sampler().penalises()
                ? IntStream
                        .concat(prompt.text(), IntStream.concat(Arrays.stream(ids, 0, count), Arrays.stream(proposed)))
                        .toArray()
                : new int[0];
        return new Sampler.Question(allowed, rules.banned(position), seen,
                Uniform.of(rules.generation().sampling().seed(), key.prompt(), key.sample(), key.drawn() + position));
    }

    void add(Sampler.Choice choice, int version) {
        if (count == ids.length) {
            ids = Arrays.copyOf(ids, 2 * count);
            logProbs = Arrays.copyOf(logProbs, 2 * count);
            policyLogProbs = Arrays.copyOf(policyLogProbs, 2 * count);
            versions = Arrays.copyOf(versions, 2 * count);
        }
        ids[count] = choice.token();
        logProbs[count] = choice.logProb();
        versions[count] = version;
        policyLogProbs[count++] = choice.policyLogProb();
        if (rules.generation().support().kept()) { supports.add(choice.support()); }
        stop = rules.stop().reason(prompt(), ids, count, limit);
        LogitsProcessor constraint = rules.constraint();
        boolean goesOn = stop.filter(reason -> reason != StopReason.LENGTH).isEmpty();
        if (constraint != LogitsProcessor.NONE && goesOn && constraint.complete(written(Optional.empty()))) {
            stop = Optional.of(StopReason.COMPLETE);
        }
    }

    Written written(Optional<float[]> guideScores) {
        return new Written(key.prompt(), key.sample(), prompt(), Arrays.copyOf(ids, count), guideScores);
    }

    /** Whether the row needs no further token, because it is complete, was cancelled or has failed. */
    boolean isOver() { return stop.isPresent() || result.isDone(); }

    /** The tokens of prompt and completion. */
    int[] sequence() {
        int[] all = Arrays.copyOf(prompt(), prompt().length + count);
        System.arraycopy(ids, 0, all, prompt().length, count);
        return all;
    }

    /** The {@link #sequence} with its images. */
    Prompt input() { return new Prompt(sequence(), prompt.images()); }

    /** The request for the tokens that are still missing. */
    Request rest() {
        GenerationConfig all = rules.generation();
        int room = limit - count;
        int least = Math.clamp(all.support().minNewTokens() - count, 0, room);
        return new Request(sequence(), new GenerationConfig(room, 1, all.sampling(), all.stop(),
                all.support().withMinNewTokens(least), room), key.after(count));
    }

    /** Completes the future, unless the request was cancelled or has failed. */
    void finish() {
        if (result.isDone()) { return; }
        try {
            int[] written = Arrays.copyOf(ids, count);
            StopReason reason = stop.orElseThrow();
            Rollout rollout = new Rollout(key.prompt(), key.sample(), prompt(), written, Arrays.copyOf(logProbs, count),
                    Arrays.copyOf(policyLogProbs, count), List.copyOf(supports), reason,
                    rules.stop().text(prompt(), written, reason), new int[0], Arrays.copyOf(versions, count));
            listener.onFinished(rollout);
            Activity.count(1, "answers");
            result.complete(rollout);
        } catch (RuntimeException | Error failure) {
            result.completeExceptionally(failure);
        }
    }
}
