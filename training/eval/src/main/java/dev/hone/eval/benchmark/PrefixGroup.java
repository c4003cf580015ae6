package dev.hone.eval.benchmark;

import module java.base;

/**
 * Token sequences with a common start. The model reads the first one whole, and of each other one only the tokens after
 * its common prefix with the first. The choices of a question form such a group, and so do questions after the same
 * few-shot examples.
 */
record PrefixGroup(List<int[]> sequences) {
    /** Number of tokens that a sequence has in common with the first one; 0 for the first one. */
    int shared(int sequence) {
        return sequence == 0 ? 0 : commonPrefix(sequences.getFirst(), sequences.get(sequence));
    }

    /** Number of tokens that the model reads. */
    int tokens() {
        return IntStream.range(0, sequences.size()).map(i -> sequences.get(i).length - shared(i)).sum();
    }

    /**
     * Splits a list into the consecutive groups with the fewest tokens to read.
     *
     * @param sorted distinct sequences in lexicographic order
     * @param limit maximum number of tokens in a group, in addition to its first sequence
     */
    static List<PrefixGroup> split(List<int[]> sorted, int limit) {
        int count = sorted.size();
        int[] withPrevious = IntStream.range(0, count)
                .map(i -> i == 0 ? 0 : commonPrefix(sorted.get(i - 1), sorted.get(i))).toArray();
        long[] fewest = new long[count + 1]; // tokens to read from each sequence on, if a group starts there
        int[] ends = new int[count]; // of that group
        for (int first = count - 1; first >= 0; first--) {
            long best = fewest[first + 1];
            ends[first] = first + 1;
            int shared = Integer.MAX_VALUE;
            long added = 0;
            for (int last = first + 1; last < count; last++) {
                shared = Math.min(shared, withPrevious[last]);
                added += sorted.get(last).length - shared;
                if (shared == 0 || added > limit) { break; }
                if (added + fewest[last + 1] < best) {
                    best = added + fewest[last + 1];
                    ends[first] = last + 1;
                }
            }
            fewest[first] = sorted.get(first).length + best;
        }
        return IntStream.iterate(0, first -> first < count, first -> ends[first])
                .mapToObj(first -> new PrefixGroup(sorted.subList(first, ends[first]))).toList();
    }

    private static int commonPrefix(int[] one, int[] other) {
        int mismatch = Arrays.mismatch(one, other);
        return mismatch < 0 ? one.length : mismatch;
    }
}
