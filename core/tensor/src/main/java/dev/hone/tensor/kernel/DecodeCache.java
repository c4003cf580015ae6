package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.tensor.Tensor;

/**
 * The cached state of sequences during generation. Live sequences occupy the slots 0 to {@link #live()} - 1. A prefill
 * and {@link #repeat} add slots after them. {@link #remove} moves the last live slot into the gap, so that a decoding
 * step never computes a finished sequence.
 */
public abstract class DecodeCache implements AutoCloseable {
    private final int before;
    private int capacity;
    private int[] lengths;
    private int[] prompts;
    private Origin[] origins;
    /** For each slot, the shift of the rotary positions from each length on. The maps never change. */
    private final Map<Integer, NavigableMap<Integer, Integer>> shifts = new HashMap<>();
    private int live;
    private boolean roundsBatch = true;

    /** Slots with the same source begin with copies of the same state, as far as both have its {@code tokens}. */
    record Origin(Object source, int tokens) {
        Origin within(int length) { return new Origin(source, Math.min(tokens, length)); }
    }

    /**
     * @param slots maximum number of sequences
     * @param capacity maximum number of tokens per sequence, without virtual tokens
     * @param before number of virtual tokens in front of every sequence
     */
    protected DecodeCache(int slots, int capacity, int before) {
        this.capacity = capacity;
        this.before = before;
        this.lengths = new int[slots];
        this.prompts = new int[slots];
        this.origins = new Origin[slots];
    }

    /** Makes room for live sequences of up to {@code longest} tokens, virtual ones included. */
    protected abstract void makeRoom(int longest);

    /**
     * Copies the state of one sequence into {@code count} slots, from {@code to} on.
     *
     * @param length number of tokens to copy, virtual ones included: all tokens, or at most the prompt
     */
    protected abstract void copy(int from, int to, int count, int length);

    /** Changes the number of slots, and frees the memory beyond the capacity. The state of the live slots stays. */
    protected abstract void changeSlots(int slots);

    /**
     * Changes the size of the cache during generation.
     *
     * @param slots at least the number of live sequences
     * @param capacity maximum number of tokens per sequence, without virtual ones
     */
    public void resize(int slots, int capacity) {
        int longest = Arrays.stream(lengths, 0, live).max().orElse(before) - before;
        if (slots < Math.max(1, live) || capacity < longest) {
            throw new IllegalArgumentException("a cache for " + slots + " sequences of " + capacity
                    + " tokens: it holds " + live + " of up to " + longest);
        }
        boolean shorter = capacity < this.capacity;
        this.capacity = capacity;
        if (slots != slots() || shorter) {
            changeSlots(slots);
            lengths = Arrays.copyOf(lengths, slots);
            prompts = Arrays.copyOf(prompts, slots);
            origins = Arrays.copyOf(origins, slots);
        }
    }

    /**
     * The cached state of one sequence, outside a cache. The caller of {@link #park} closes it.
     *
     * @param length number of tokens, virtual ones included
     * @param prompt as {@link DecodeCache#prompt}
     * @param tensors state of all layers, in the order of the cache that created them
     * @param shifts as {@link DecodeCache#shift(int, int, int)} has set them, by length
     */
    public record Parked(int length, int prompt, List<Tensor> tensors,
            NavigableMap<Integer, Integer> shifts) implements AutoCloseable {
        public long bytes() { return tensors.stream().mapToLong(each -> each.count() * each.dtype().bytes()).sum(); }

        @Override public void close() { tensors.forEach(Tensor::close); }
    }

    /** Copies the state of a live slot; the caller owns the tensors. */
    protected abstract List<Tensor> copyOut(int slot, int length);

    /** Copies the state of a sequence from another cache of the same model into a slot. */
    protected abstract void copyIn(int slot, List<Tensor> kept, int length);

    /** Returns whether the cache can remove the last tokens of a sequence and keep the earlier ones. */
    public abstract boolean shortens();

    /** Copies a live sequence, to continue it later in this cache or another one of the same model. */
    public Parked park(int slot) {
        requireLive(slot);
        return new Parked(lengths[slot], prompts[slot], copyOut(slot, lengths[slot]), shifts(slot));
    }

    /**
     * Adds a live slot for a parked sequence.
     *
     * @param tokens number of tokens to restore, without virtual ones; all of them unless the cache {@link #shortens}
     * @return the slot
     */
    public int resume(Parked parked, int tokens) {
        int length = before + tokens;
        requireFree(1);
        requireCapacity(length);
        requireShorter(length, parked.length);
        int slot = live++;
        lengths[slot] = length;
        prompts[slot] = Math.min(length, parked.prompt);
        origins[slot] = new Origin(new Object(), length);
        keepShifts(slot, parked.shifts);
        makeRoom();
        copyIn(slot, parked.tensors, length);
        return slot;
    }

    /** Shortens a live sequence to its first {@code tokens} tokens. Requires a cache that {@link #shortens}. */
    public void truncate(int slot, int tokens) {
        requireLive(slot);
        requireShorter(before + tokens, lengths[slot]);
        lengths[slot] = before + tokens;
        prompts[slot] = Math.min(prompts[slot], lengths[slot]);
        origins[slot] = origins[slot].within(lengths[slot]);
        keepShifts(slot, shifts(slot));
    }

    private void requireShorter(int length, int known) {
        if (length <= before || length > known || length < known && !shortens()) {
            throw new IllegalArgumentException("the first " + (length - before) + " tokens of a sequence of "
                    + (known - before) + ": expected " + (shortens() ? "1 to " + (known - before) : "all of them"));
        }
    }

    /** The next tokens of one or more slots that hold the same sequence. A pass computes these tokens once. */
    public record Extension(List<Integer> slots, int tokens) {}

    /** Adds several tokens to a live sequence. The layers write their state afterwards. */
    public void extend(int slot, int tokens) {
        requireLive(slot);
        requireCapacity(lengths[slot] + tokens);
        lengths[slot] += tokens;
        prompts[slot] = lengths[slot];
        makeRoom();
    }

    /** Returns whether rows of a decoding step are independent, so that threads can compute them separately. */
    public abstract boolean separate();

    public int slots() { return lengths.length; }

    /** Returns the maximum number of tokens per sequence, without virtual ones. */
    final int capacity() { return capacity; }

    /** Returns the number of live slots, which are always the first ones. */
    public int live() { return live; }

    /** Returns the number of tokens in a live slot, without virtual ones. */
    public int length(int slot) {
        requireLive(slot);
        return lengths[slot] - before;
    }

    /** Returns the number of prompt tokens in a slot, virtual ones included; 0 for an idle slot. */
    public int prompt(int slot) { return slot < live ? prompts[slot] : 0; }

    /**
     * Returns the rotary position of a slot's next token minus its index. It is negative after an image that takes
     * fewer positions than tokens, and 0 for an idle slot.
     */
    public int shift(int slot) {
        return slot >= live || shifts(slot).isEmpty() ? 0 : shifts(slot).lastEntry().getValue();
    }

    /** Sets the {@linkplain #shift(int) shift} of a slot after a number of tokens, virtual ones included. */
    public void shift(int slot, int length, int shift) {
        NavigableMap<Integer, Integer> all = new TreeMap<>(shifts(slot));
        all.put(length, shift);
        shifts.put(slot, all);
    }

    private NavigableMap<Integer, Integer> shifts(int slot) {
        return shifts.getOrDefault(slot, Collections.emptyNavigableMap());
    }

    /** Gives a slot the shifts within its length. */
    private void keepShifts(int slot, NavigableMap<Integer, Integer> all) {
        if (all.isEmpty()) {
            shifts.remove(slot);
        } else {
            shifts.put(slot, new TreeMap<>(all.headMap(lengths[slot], true)));
        }
    }

    /** Returns the number of virtual tokens in front of every sequence. */
    public int before() { return before; }

    /**
     * Returns the number of rows in a decoding step: the live slots and some idle ones, because batch sizes are rounded
     * up to few values.
     */
    public int batch() {
        if (!roundsBatch) { return Math.max(1, live); }
        int power = Integer.highestOneBit(Math.max(1, live - 1)) * 2;
        int wanted = live == 1 ? 1 : live > 4 && live <= power * 3 / 4 ? power * 3 / 4 : power;
        return Math.min(wanted, slots());
    }

    /** Leaves idle rows out of the {@link #batch}, for products that need no kernel for each shape. */
    @Internal
    public void omitIdleRows() { roundsBatch = false; }

    /** Returns the number of tokens in a row of the batch; 1 for an idle row, which attends only to itself. */
    public int batchLength(int row) { return row < live ? lengths[row] : 1; }

    /** Returns the position of the newest token in each row of the batch, virtual tokens included. */
    public int[] newest() { return IntStream.range(0, batch()).map(row -> batchLength(row) - 1).toArray(); }

    /** Returns the lengths of the live slots in a range, virtual tokens included. */
    final int[] lengths(int first, int rows) {
        return Arrays.copyOfRange(lengths, Math.min(first, live), Math.min(first + rows, live));
    }

    /** Returns the origins of the live slots in a range. */
    final List<Origin> origins(int first, int rows) {
        return Arrays.asList(origins).subList(Math.min(first, live), Math.min(first + rows, live));
    }

    /**
     * Adds live slots for prompts. The layers write their state afterwards.
     *
     * @param tokens lengths of the prompts, virtual tokens included
     * @return the first slot
     */
    public int beginPrefill(int[] tokens) { return beginPrefill(tokens, tokens); }

    /**
     * As {@link #beginPrefill(int[])}, for sequences that already contain a part of the completion.
     *
     * @param promptLengths number of prompt tokens in each sequence, virtual tokens included
     */
    public int beginPrefill(int[] tokens, int[] promptLengths) {
        requireFree(tokens.length);
        int first = live;
        for (int n = 0; n < tokens.length; n++) {
            lengths[first + n] = tokens[n];
            prompts[first + n] = promptLengths[n];
            origins[first + n] = new Origin(new Object(), tokens[n]);
            shifts.remove(first + n);
            requireCapacity(tokens[n]);
        }
        live += tokens.length;
        makeRoom();
        return first;
    }

    /** Adds one token to every live slot. The layers write their state afterwards. */
    public void advance() {
        for (int slot = 0; slot < live; slot++) {
            requireCapacity(lengths[slot] + 1);
            lengths[slot]++;
        }
        makeRoom();
    }

    private void makeRoom() { makeRoom(Arrays.stream(lengths, 0, live).max().orElse(1)); }

    /**
     * Adds live slots that start with the tokens of another slot, to sample several completions of one prompt.
     *
     * @param slot the live slot to copy
     * @param length number of tokens to copy: all, or at most the prompt
     * @param copies number of slots to add
     */
    public void repeat(int slot, int length, int copies) {
        if (length < 1 || length > length(slot)) {
            throw new IllegalArgumentException(
                    "repeat of " + length + " tokens: expected 1 to " + length(slot) + ", the tokens of slot " + slot);
        }
        requireFree(copies);
        if (copies > 0) {
            take(slot, live, copies, before + length);
            live += copies;
        }
    }

    /** Removes a live slot; the last live slot takes its number. */
    public void remove(int slot) {
        requireLive(slot);
        int last = live - 1;
        if (slot != last) { take(last, slot, 1, lengths[last]); }
        live = last;
    }

    private void take(int from, int to, int count, int length) {
        copy(from, to, count, length);
        Arrays.fill(lengths, to, to + count, length);
        Arrays.fill(prompts, to, to + count, Math.min(length, prompts[from]));
        Arrays.fill(origins, to, to + count, origins[from].within(length));
        for (int slot = to; slot < to + count; slot++) { keepShifts(slot, shifts(from)); }
    }

    private void requireLive(int slot) {
        if (slot < 0 || slot >= live) {
            throw new IllegalArgumentException("slot " + slot + ": expected 0 to " + (live - 1) + ", the live slots");
        }
    }

    private void requireFree(int wanted) {
        if (wanted < 0 || live + wanted > slots()) {
            throw new IllegalArgumentException(wanted + " more sequences in a cache with " + (slots() - live)
                    + " free slots of " + slots() + ": make it with more slots or remove finished ones");
        }
    }

    private void requireCapacity(int length) {
        if (length - before > capacity) {
            throw new IllegalArgumentException("a sequence of " + (length - before)
                    + " tokens, the cache has room for " + capacity + ": make it with a larger capacity");
        }
    }

    @Override public abstract void close();

    /**
     * The caches of a model whose layers keep different kinds of state. Callers change the sequences through this
     * cache; the layers read and write its parts.
     */
    public static final class Composite extends DecodeCache {
        private final List<Part> parts;

        /** @param parked the number of tensors in a {@link Parked} sequence of this cache */
        public record Part(DecodeCache cache, int parked) {}

        /** Takes ownership of empty caches with the given sizes. */
        public Composite(int slots, int capacity, int before, List<Part> parts) {
            super(slots, capacity, before);
            this.parts = List.copyOf(parts);
        }

        /** Returns a part, with the sequences of this cache. */
        public DecodeCache part(int index) {
            DecodeCache whole = this;
            DecodeCache part = parts.get(index).cache;
            part.capacity = whole.capacity;
            part.lengths = whole.lengths;
            part.prompts = whole.prompts;
            part.origins = whole.origins;
            part.live = whole.live;
            part.roundsBatch = whole.roundsBatch;
            return part;
        }

        private Stream<DecodeCache> caches() { return IntStream.range(0, parts.size()).mapToObj(this::part); }

        @Override protected void makeRoom(int longest) { caches().forEach(part -> part.makeRoom(longest)); }

        @Override protected void copy(int from, int to, int count, int length) {
            caches().forEach(part -> part.copy(from, to, count, length));
        }

        @Override protected void changeSlots(int slots) { caches().forEach(part -> part.changeSlots(slots)); }

        @Override protected List<Tensor> copyOut(int slot, int length) {
            return caches().flatMap(part -> part.copyOut(slot, length).stream()).toList();
        }

        @Override protected void copyIn(int slot, List<Tensor> kept, int length) {
            int first = 0;
            for (int index = 0; index < parts.size(); index++) {
                int end = first + parts.get(index).parked;
                part(index).copyIn(slot, kept.subList(first, end), length);
                first = end;
            }
        }

        @Override public boolean shortens() { return caches().allMatch(DecodeCache::shortens); }

        @Override public boolean separate() { return caches().allMatch(DecodeCache::separate); }

        @Override public void close() { caches().forEach(DecodeCache::close); }
    }
}
