package dev.hone.rollout.sampling;

import module java.base;
import dev.hone.text.tokenizer.TokenSet;

/**
 * Restricts a completion to one of several token sequences. Each token is sampled from the possible continuations. With
 * end tokens, one of them follows each sequence, so that the policy can choose between a sequence and a longer one with
 * the same start. Without end tokens, the completion ends with the last token of the sequence.
 */
public final class Choices implements LogitsProcessor {
    private final Node root = new Node();
    private final Set<Integer> ends;

    /** A position in the sequences. */
    private static final class Node {
        private final Map<Integer, Node> next = new HashMap<>();
        private boolean whole;
    }

    /**
     * @param sequences the allowed completions, without end tokens
     * @param ends tokens that end a completion; can be empty
     */
    public Choices(Collection<int[]> sequences, Set<Integer> ends) {
        Sampling.require(!sequences.isEmpty(), "the list of choices", "empty", "at least one");
        this.ends = Set.copyOf(ends);
        sequences.forEach(this::add);
        if (ends.isEmpty()) { sequences.forEach(this::requireNoLonger); }
    }

    private void add(int[] sequence) {
        Sampling.require(sequence.length > 0, "a choice", "empty", "at least one token");
        Node node = root;
        for (int id : sequence) {
            Sampling.require(id >= 0 && !ends.contains(id), "a token of a choice", id, "a token id, not an end token");
            node = node.next.computeIfAbsent(id, key -> new Node());
        }
        node.whole = true;
    }

    private void requireNoLonger(int[] sequence) {
        Sampling.require(at(sequence).next.isEmpty(), "a choice of " + sequence.length + " tokens",
                "a prefix of a longer choice",
                "an end token to distinguish them, or choices that are not prefixes of each other");
    }

    /** The number of tokens in the longest choice, including the end token if there is one. */
    public int longest() { return depth(root) + (ends.isEmpty() ? 0 : 1); }

    private static int depth(Node node) {
        return node.next.values().stream().mapToInt(each -> 1 + depth(each)).max().orElse(0);
    }

    private Node at(int[] ids) {
        Node node = root;
        for (int id : ids) {
            Node next = node.next.get(id);
            if (next == null) { throw new IllegalArgumentException("token " + id + " continues none of the choices"); }
            node = next;
        }
        return node;
    }

    @Override public TokenSet allowed(Written written) {
        Node node = at(written.ids());
        Stream<Integer> ended = node.whole ? ends.stream() : Stream.of();
        return TokenSet.of(IntStream.concat(node.next.keySet().stream().mapToInt(Integer::intValue),
                ended.mapToInt(Integer::intValue)).toArray());
    }

    @Override public boolean complete(Written written) { return ends.isEmpty() && at(written.ids()).whole; }
}
