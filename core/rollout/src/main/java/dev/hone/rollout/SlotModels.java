package dev.hone.rollout;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.PrepackedWeights;
import dev.hone.rollout.DecodingRules.BatchKey;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.kernel.DecodeCache.Extension;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.kernel.DecodeCache.Parked;
import dev.hone.text.image.Prompt;

/**
 * The policy and, if a request needs one, a guide or a draft model. Both read the same tokens into the same
 * slots. Instead of a guide, a constraint can use a head on the policy's hidden states.
 */
final class SlotModels implements AutoCloseable {
    private final List<Part> parts = new ArrayList<>();
    private final Optional<UnaryOperator<Tensor>> reader;
    private final Optional<RankCommands> others;
    private int capacity;

    /** @param split whether the model is only a part for this rank, which is closed with the caches */
    private record Part(Decoder model, DecodeCache cache, Optional<PrepackedWeights> layout, boolean split) {
        /** Replaces the tokens that the model lacks. A draft model can have fewer unused rows than the policy. */
        int[] known(int[] tokens) {
            int vocabulary = model.vocabulary();
            int[] known = tokens.clone();
            for (int i = 0; i < known.length; i++) { known[i] = known[i] < vocabulary ? known[i] : 0; }
            return known;
        }

        Prompt known(Prompt tokens) { return new Prompt(known(tokens.ids()), tokens.images()); }

        void close() {
            layout.ifPresent(PrepackedWeights::close);
            cache.close();
            if (split) { model.close(); }
        }
    }

    /**
     * Scores of the next token for some rows, [N, V] each.
     *
     * @param guide scores of the guide, or of a constraint's head on the policy's hidden states
     */
    record Scores(Tensor policy, Optional<Tensor> guide) {
        static Scores joined(List<Scores> parts) {
            return new Scores(Tensors.cat(parts.stream().map(Scores::policy).toList(), 0), parts.getFirst().guide
                    .map(any -> Tensors.cat(parts.stream().map(part -> part.guide.orElseThrow()).toList(), 0)));
        }

        Scores each(UnaryOperator<Tensor> change) { return new Scores(change.apply(policy), guide.map(change)); }

        Scores row(int row) { return each(rows -> rows.narrow(0, row, 1)); }

        void close() {
            policy.close();
            guide.ifPresent(Tensor::close);
        }
    }

    /**
     * @param slots number of slots in each cache
     * @param capacity tokens per slot
     * @param layoutBytes memory for a copy of the guide's weights; the caller copies the policy's weights
     * @param others sends commands to ranks with other parts of the policy
     */
    SlotModels(Decoder policy, BatchKey key, int slots, int capacity, long layoutBytes,
            Optional<RankCommands> others) {
        this.others = others;
        this.reader = key.reader().flatMap(LogitsProcessor::reader);
        this.capacity = capacity;
        others.ifPresent(ranks -> ranks.open(slots, capacity));
        parts.add(new Part(policy, cache(policy, slots, capacity), Optional.empty(), false));
        key.guide().ifPresent(model -> {
            boolean split = others.isEmpty() && ranks().size() > 1 && model.splits(ranks().size());
            Decoder guide = split ? model.part(ranks()) : model;
            parts.add(new Part(guide, cache(guide, slots, capacity),
                    Optional.of(PrepackedWeights.of(guide, slots, layoutBytes)), split));
        });
    }

    private static DecodeCache cache(Decoder model, int slots, int capacity) {
        DecodeCache cache = model.cache(slots, capacity);
        if (model.needsNoPadding()) { cache.omitIdleRows(); }
        return cache;
    }

    /** The ranks that generate together, each with a part of the policy. */
    Collective ranks() { return parts.getFirst().model.ranks(); }

    /**
     * The ranks that choose each token and then use the choice of the first rank. If the first rank leads the others by
     * commands, it chooses for all.
     */
    Collective choosers() { return others.isPresent() ? Collective.ALONE : ranks(); }

    /** The tokens of a prompt with their log-probs. */
    List<Token> report(Prompt prompt, int top, int version) {
        others.ifPresent(ranks -> ranks.report(prompt));
        return TopTokens.ofPrompt(parts.getFirst().model, prompt, top, version);
    }

    int slots() { return parts.getFirst().cache.slots(); }

    /** The maximum number of tokens per slot. */
    int capacity() { return capacity; }

    /** Changes the number of slots and their capacity. Running sequences continue. */
    void resize(int slots, int tokens) {
        others.ifPresent(ranks -> ranks.resize(slots, tokens));
        parts.forEach(part -> part.cache.resize(slots, tokens));
        capacity = tokens;
    }

    /**
     * Reads sequences into new slots.
     *
     * @param prompts number of prompt tokens in each sequence
     */
    Scores read(List<Prompt> sequences, int[] prompts) {
        others.ifPresent(ranks -> ranks.read(sequences, prompts));
        return scores(part -> part.model.prefillPrompts(sequences.stream().map(part::known).toList(), prompts,
                part.cache));
    }

    /** Reads more tokens into the last slot and returns the scores of the next token. */
    Scores extend(Prompt tokens) {
        return scores(part -> part.model.extend(part.cache.live() - 1, part.known(tokens), part.cache)
                .narrow(0, tokens.length() - 1L, 1));
    }

    /**
     * Whether parked sequences can be extended. If the first rank leads others by commands, no sequences are parked.
     */
    boolean extendsSequences() {
        return others.isEmpty() && parts.stream().allMatch(part -> part.model.extendsSequences());
    }

    /** Whether the first tokens of a parked sequence can be resumed without the rest. */
    boolean shortens() { return parts.stream().allMatch(part -> part.cache.shortens()); }

    /**
     * Whether the policy alone can read proposals and take them back, with the results of single steps. Ranks would
     * disagree on the number of proposals. Some rotary positions depend on the length of the whole sequence.
     */
    boolean checksProposals() {
        return parts.size() == 1 && reader.isEmpty() && ranks().size() == 1 && shortens()
                && !parts.getFirst().model.spec().attention().rotatesByLength();
    }

    /**
     * Whether a row needs the same forward passes each time. Drafts and cached prompts divide its tokens into other
     * passes, which round differently. In 16 bits, that often changes the text of a seed.
     */
    boolean needsFixedPasses(ActiveRow row) { return row.seeded() && parts.getFirst().model.dtype().bytes() == 2; }

    /** The number of tokens in a slot. */
    int length(int slot) { return parts.getFirst().cache.length(slot); }

    List<Parked> park(int slot) { return parts.stream().map(part -> part.cache.park(slot)).toList(); }

    /** Copies the first tokens of a parked sequence to a new slot. */
    void resume(List<Parked> parked, int tokens) {
        for (int i = 0; i < parts.size(); i++) { parts.get(i).cache.resume(parked.get(i), tokens); }
    }

    /** Copies all tokens of a slot to a new one. Unlike {@link #repeat}, it also copies a resumed sequence. */
    void copy(int slot) {
        List<Parked> parked = park(slot);
        try {
            resume(parked, length(slot));
        } finally {
            parked.forEach(Parked::close);
        }
    }

    /** Reads one token per slot. */
    Scores decode(int[] tokens) {
        others.ifPresent(ranks -> ranks.decode(tokens));
        if (reader.isPresent()) { return scores(part -> part.model.decode(tokens, part.cache)); }
        return both(part -> part.model.decodeLogits(part.known(tokens), part.cache));
    }

    /** Reads a token into the only slot of the guide and returns its next scores, [1, V]. */
    Tensor decodeGuide(int token) {
        Part guide = parts.getLast();
        return guide.model.decodeLogits(guide.known(new int[]{token}), guide.cache);
    }

    /** Reads tokens into the only slot of the policy and returns its scores after each of them, [tokens, V]. */
    Tensor extendPolicy(int[] tokens) {
        Part policy = parts.getFirst();
        return policy.model.extendLogits(0, Prompt.of(tokens, List.of()), policy.cache);
    }

    /** Whether {@link #extendPolicy(List, int[])} can read more than one slot. */
    boolean extendsTogether() { return parts.getFirst().model.extendsTogether(parts.getFirst().cache); }

    /** As {@link Decoder#extendsExactly}. */
    boolean extendsExactly() { return parts.getFirst().model.extendsExactly(parts.getFirst().cache); }

    /** As {@link #extendPolicy(int[])}, for extensions that cover all slots. The tokens are those of each in turn. */
    Tensor extendPolicy(List<Extension> extensions, int[] tokens) {
        Part policy = parts.getFirst();
        if (tokens.length == policy.cache.live() && extensions.size() == tokens.length) {
            return decode(tokens).policy;
        }
        return policy.cache.live() == 1
                ? extendPolicy(tokens)
                : policy.model.extendLogits(extensions, tokens, policy.cache);
    }

    /** Keeps only the first tokens of a slot. */
    void shorten(int slot, int tokens) { parts.forEach(part -> part.cache.truncate(slot, tokens)); }

    int vocabulary() { return parts.getFirst().model.vocabulary(); }

    private Scores scores(Function<Part, Tensor> hidden) {
        if (reader.isEmpty()) { return both(part -> part.model.head().logits(hidden.apply(part))); }
        Part policy = parts.getFirst();
        Tensor states = hidden.apply(policy);
        return new Scores(policy.model.head().logits(states), reader.map(head -> head.apply(states)));
    }

    private Scores both(Function<Part, Tensor> logits) {
        List<Tensor> all = parts.stream().map(logits).toList();
        return new Scores(all.getFirst(), all.stream().skip(1).findFirst());
    }

    /** Removes all slots from an index on, for example after prompts could not be read. */
    void truncate(int live) {
        others.ifPresent(ranks -> ranks.truncate(live));
        parts.forEach(part -> {
            while (part.cache.live() > live) { part.cache.remove(part.cache.live() - 1); }
        });
    }

    void repeat(int slot, int length, int copies) {
        others.ifPresent(ranks -> ranks.repeat(slot, length, copies));
        parts.forEach(part -> part.cache.repeat(slot, length, copies));
    }

    void remove(int slot) {
        others.ifPresent(ranks -> ranks.remove(slot));
        parts.forEach(part -> part.cache.remove(slot));
    }

    @Override public void close() {
        others.ifPresent(RankCommands::close);
        parts.forEach(Part::close);
    }
}
