package dev.hone.rollout.draft;

import module java.base;

/**
 * Counts which tokens have followed short sequences of tokens in earlier answers, as SuffixDecoding (arXiv 2411.04975)
 * does. The counts stay in memory. Those that were not used for the longest time are forgotten.
 *
 * @param <K> only answers with equal keys share their counts
 */
public final class EarlierAnswers<K> {
    /** The lengths of the counted sequences. */
    public static final List<Integer> LENGTHS = List.of(1, 2, 3, 5, 8);
    /** Each takes about 150 bytes. */
    public static final int MOST_CONTEXTS = 1 << 16;
    /** Of a longer answer, only the beginning counts, so that it does not displace all others. */
    private static final int MOST_TOKENS = 1024;

    private final Map<Context, Successors> counts = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Context, Successors> eldest) { return size() > MOST_CONTEXTS; }
    };

    /** @param tokens a hash; a collision can only cause a wrong proposal */
    private record Context(Object key, long tokens) {
        static Context of(Object key, int[] sequence, int end, int length) {
            long hash = length;
            for (int i = end - length; i < end; i++) {
                hash = Long.rotateLeft((hash + sequence[i]) * 0x9E3779B97F4A7C15L, 31);
            }
            return new Context(key, hash);
        }

        @Override public int hashCode() { return Long.hashCode(tokens) + key.hashCode(); }

        @Override public boolean equals(Object other) {
            return other instanceof Context context && tokens == context.tokens && key.equals(context.key);
        }
    }

    /** The two most frequent tokens after a context. A new token replaces the second one. */
    public static final class Successors {
        /** Counts are halved here, so that recent answers weigh more. */
        private static final int MOST = 64;

        private int token = -1;
        private int count;
        private int second = -1;
        private int secondCount;
        private int total;

        /** The most frequent token. */
        public int token() { return token; }

        /** How often this token has followed. */
        public int count() { return count; }

        /** How often any token has followed. */
        public int total() { return total; }

        private void add(int next) {
            if (next == token) {
                count++;
            } else {
                secondCount = next == second ? secondCount + 1 : 1;
                second = next;
            }
            if (secondCount > 0 && secondCount >= count) {
                int former = count;
                second = token;
                token = next;
                count = secondCount;
                secondCount = former;
            }
            if (++total == MOST) {
                total /= 2;
                count = Math.ceilDiv(count, 2);
                secondCount /= 2;
            }
        }
    }

    /** Counts the tokens of a sequence from {@code first} on. */
    public void add(K key, int[] sequence, int first) {
        for (int end = first; end < Math.min(sequence.length, first + MOST_TOKENS); end++) {
            for (int length : LENGTHS) {
                if (length > end) { break; }
                counts.computeIfAbsent(Context.of(key, sequence, end, length), _ -> new Successors())
                        .add(sequence[end]);
            }
        }
    }

    /** What has followed the {@code length} tokens before {@code end}. */
    public Optional<Successors> after(K key, int[] sequence, int end, int length) {
        return length > end
                ? Optional.empty()
                : Optional.ofNullable(counts.get(Context.of(key, sequence, end, length)));
    }

    public int size() { return counts.size(); }
}
