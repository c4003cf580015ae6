package dev.hone.rollout;

import module java.base;
import dev.hone.tensor.kernel.DecodeCache.Parked;

/**
 * Cached keys and values of sequences that may be continued. A request that starts with the same tokens reads only the
 * remaining ones. If memory runs out, the least recently used sequences are removed first.
 */
final class ParkedSequences {
    /**
     * Minimum number of matching tokens, unless they are half of the request. With fewer, it is better to read the
     * prompt again together with others.
     */
    private static final int LEAST = 256;

    /**
     * Maximum number of sequences without a conversation. Short ones would take very long to fill the memory, and every
     * request searches all of them.
     */
    private static final int MOST_REQUESTS = 256;

    /**
     * Memory for sequences without a conversation that have fewer than {@link #LEAST} tokens. Most are never continued,
     * and reading one again is quick.
     */
    private static final long SHORT_BYTES = 128L << 20;

    private final long mostBytes;
    private final boolean shared;
    /** The most recently used entry is the last one. */
    private final List<Entry> entries = new ArrayList<>();

    /**
     * @param owner the {@link Conversation} or the request; entries of requests are removed when the driver leaves
     * @param ids the cached tokens
     * @param parts caches of the policy and its guide
     */
    private record Entry(CacheKey key, Object owner, int[] ids, List<Parked> parts, long bytes) {
        boolean isShortRequest() { return ids.length < LEAST && !(owner instanceof Conversation); }

        /**
         * The number of cached tokens that a request can use. The last token is always read, because its scores are
         * needed.
         */
        int common(CacheKey other, int[] sequence, boolean shortens) {
            if (!key.equals(other)) { return 0; }
            int end = Math.min(ids.length, sequence.length - 1);
            int differs = Arrays.mismatch(ids, 0, end, sequence, 0, end);
            int common = differs < 0 ? end : differs;
            return common == ids.length || shortens ? common : 0;
        }

        void close() { parts.forEach(Parked::close); }
    }

    /**
     * @param shared whether a request may continue the sequences of others. This is faster, but its rounding then
     *         depends on the order of the requests.
     */
    ParkedSequences(long mostBytes, boolean shared) {
        this.mostBytes = mostBytes;
        this.shared = shared;
    }

    private Stream<Entry> usableBy(Object owner) {
        return entries.stream().filter(entry -> shared || entry.owner == owner);
    }

    /**
     * The number of cached tokens at the start of a request; 0 if it is better to read all tokens.
     *
     * @param owner the conversation or the request
     */
    synchronized int known(CacheKey key, Object owner, int[] sequence, boolean shortens) {
        return usableBy(owner).mapToInt(entry -> {
            int common = entry.common(key, sequence, shortens);
            return entry.owner == owner || common >= Math.min(LEAST, sequence.length / 2) ? common : 0;
        }).max().orElse(0);
    }

    /**
     * Copies the cached start of a request to a new slot.
     *
     * @return false if the tokens are no longer cached, because another thread has closed their conversation
     */
    synchronized boolean resume(CacheKey key, Object owner, int[] sequence, int known, SlotModels models) {
        Optional<Entry> found = usableBy(owner)
                .filter(each -> each.common(key, sequence, models.shortens()) >= known).findFirst();
        found.ifPresent(entry -> {
            models.resume(entry.parts, known);
            entries.remove(entry);
            entries.add(entry);
        });
        return found.isPresent();
    }

    /**
     * Stores a sequence and removes entries that it extends.
     *
     * @return whether there is enough memory
     */
    synchronized boolean keep(CacheKey key, Object owner, int[] ids, List<Parked> parts) {
        Entry entry = new Entry(key, owner, ids, parts, parts.stream().mapToLong(Parked::bytes).sum());
        int[] longer = Arrays.copyOf(ids, ids.length + 1);
        removeIf(old -> (old.owner == owner || !(old.owner instanceof Conversation))
                && old.common(key, longer, false) == old.ids.length);
        long free = mostBytes - entry.bytes();
        if (free < 0 || owner instanceof Conversation open && open.isClosed()) {
            entry.close();
            return false;
        }
        while (entries.stream().mapToLong(Entry::bytes).sum() > free) { entries.removeFirst().close(); }
        if (entry.isShortRequest()) { limitShortRequests(SHORT_BYTES - entry.bytes); }
        entries.add(entry);
        List<Entry> requests = entries.stream().filter(each -> !(each.owner instanceof Conversation)).toList();
        if (requests.size() > MOST_REQUESTS) { removeIf(each -> each == requests.getFirst()); }
        return true;
    }

    private void limitShortRequests(long bytes) {
        long kept = 0;
        for (int i = entries.size() - 1; i >= 0; i--) {
            if (!entries.get(i).isShortRequest()) { continue; }
            kept += entries.get(i).bytes;
            if (kept > bytes) { entries.remove(i).close(); }
        }
    }

    synchronized void forget(Conversation owner) { removeIf(entry -> entry.owner == owner); }

    /** Removes sequences that belong to no conversation. */
    synchronized void forgetRequests() {
        removeIf(entry -> !(entry.owner instanceof Conversation));
    }

    /** Removes all sequences, because the weights have changed. */
    synchronized void clear() {
        removeIf(entry -> true);
    }

    private void removeIf(Predicate<Entry> condition) {
        List<Entry> gone = entries.stream().filter(condition).toList();
        entries.removeAll(gone);
        gone.forEach(Entry::close);
    }
}
