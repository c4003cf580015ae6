package dev.hone.text.tokenizer;

import module java.base;

/**
 * The merge loop of byte-pair encoding over distinct words with counts (Sennrich et al. 2016, arXiv:1508.07909). Pair
 * counts are updated incrementally, and the best pair comes from a heap in which outdated entries are corrected when
 * they reach the top. The cost of a merge thus depends on the words that change, not on the whole text.
 */
final class BpeMerger {
    /** Minimum count of a pair. */
    private static final long LEAST_COUNT = 2;

    private final List<int[]> words;
    private final long[] counts;
    private final Map<Long, Pair> pairs = new HashMap<>();
    private final PriorityQueue<Entry> heap = new PriorityQueue<>(
            Comparator.comparingLong(Entry::count).reversed().thenComparing(Entry::pair, Long::compareUnsigned));

    /** The count of a pair, and the words that contain it or did so earlier. */
    private static final class Pair {
        long count;
        int[] words = new int[2];
        int size;

        void heldBy(int word) {
            if (size > 0 && words[size - 1] == word) { return; }
            if (size == words.length) { words = Arrays.copyOf(words, 2 * size); }
            words[size++] = word;
        }
    }

    private record Entry(long count, long pair) {}

    /**
     * @param words distinct words as token ids
     * @param counts number of occurrences of each word
     */
    BpeMerger(List<int[]> words, long[] counts) {
        this.words = new ArrayList<>(words);
        this.counts = counts.clone();
        for (int w = 0; w < words.size(); w++) { recount(words.get(w), 0, words.get(w).length, counts[w], w); }
        pairs.forEach((key, pair) -> heap.add(new Entry(pair.count, key)));
    }

    /** The most frequent pair as {left, right}, of equal ones that with the smallest ids; empty if no pair repeats. */
    int[] best() {
        while (!heap.isEmpty()) {
            Entry entry = heap.remove();
            long now = count(entry.pair());
            if (now < LEAST_COUNT) { continue; }
            if (now == entry.count()) { return new int[]{(int) (entry.pair() >>> 32), (int) entry.pair()}; }
            heap.add(new Entry(now, entry.pair()));
        }
        return new int[0];
    }

    /** Replaces {@code left right} by {@code merged} in every word. */
    void merge(int left, int right, int merged) {
        Pair held = pairs.remove(pair(left, right));
        if (held == null) { return; }
        List<Long> made = new ArrayList<>();
        for (int i = 0; i < held.size; i++) { mergeIn(held.words[i], left, right, merged, made); }
        pairs.remove(pair(left, right)); // no word contains the pair any more
        made.stream().distinct().forEach(key -> heap.add(new Entry(count(key), key)));
    }

    private void mergeIn(int w, int left, int right, int merged, List<Long> made) {
        int[] word = words.get(w);
        int[] next = new int[word.length];
        int size = 0;
        int first = -1;
        int end = 0; // of the last position in the old word
        for (int i = 0; i < word.length; i++) {
            boolean here = word[i] == left && i + 1 < word.length && word[i + 1] == right;
            next[size++] = here ? merged : word[i];
            if (here) {
                first = first < 0 ? i : first;
                end = ++i + 1;
            }
        }
        if (first < 0) { return; }
        int from = Math.max(0, first - 1);
        int to = Math.min(word.length, end + 1);
        recount(word, from, to, -counts[w], w);
        recount(next, from, size - (word.length - to), counts[w], w);
        for (int i = from; i + 1 < size; i++) {
            if (next[i] == merged || next[i + 1] == merged) { made.add(pair(next[i], next[i + 1])); }
        }
        words.set(w, Arrays.copyOf(next, size));
    }

    /** Adds {@code change} to the pairs inside word[from, to). */
    private void recount(int[] word, int from, int to, long change, int w) {
        for (int i = from; i + 1 < to; i++) {
            Pair pair = pairs.computeIfAbsent(pair(word[i], word[i + 1]), key -> new Pair());
            pair.count += change;
            if (change > 0) { pair.heldBy(w); }
        }
    }

    private long count(long key) {
        Pair pair = pairs.get(key);
        return pair == null ? 0 : pair.count;
    }

    private static long pair(int left, int right) { return ((long) left << 32) | right; }
}
