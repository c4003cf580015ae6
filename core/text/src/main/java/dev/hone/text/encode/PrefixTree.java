package dev.hone.text.encode;

import module java.base;
import dev.hone.text.image.ImageTokens;

/**
 * Finds the sequences that begin alike, and packs them as branches. Sequences keep their order, and each one stores at
 * least its last token.
 */
public final class PrefixTree {
    /** A branch copies the keys before it. It must therefore save some tokens, and this part of its length. */
    private static final int LEAST_TOKENS = 4;
    private static final int LEAST_PART = 32;

    private final List<Node> nodes = new ArrayList<>();
    private final NavigableMap<int[], Integer> sorted = new TreeMap<>(Arrays::compare);
    private int tokens;
    private int saved;

    /** A complete sequence with its entries of {@link Packed#parents} and {@link Packed#shared}. */
    private record Node(Encoded sequence, int parent, int shared) {}

    public static PrefixTree of(Packed sequences) {
        PrefixTree tree = new PrefixTree();
        tree.add(sequences);
        return tree;
    }

    /** Appends sequences. A branch among them shares at least as many tokens as before. */
    public void add(Packed sequences) {
        int first = nodes.size();
        for (int n = 0; n < sequences.sequences(); n++) {
            Encoded sequence = sequences.sequence(n);
            int known = sequences.shared()[n];
            Node node = attach(sequence);
            if (node.shared < known) {
                int parent = first + sequences.parents()[n];
                while (nodes.get(parent).shared >= known) { parent = nodes.get(parent).parent; }
                node = new Node(sequence, parent, known);
            }
            sorted.putIfAbsent(sequence.ids(), nodes.size());
            nodes.add(node);
            tokens += sequence.length() - node.shared;
            saved += node.shared - known;
        }
    }

    /** The longest common beginning is that with a neighbour in lexicographic order. */
    private Node attach(Encoded sequence) {
        int[] ids = sequence.ids();
        int parent = -1;
        int shared = 0;
        for (var neighbour : Arrays.asList(sorted.floorEntry(ids), sorted.higherEntry(ids))) {
            if (neighbour == null) { continue; }
            int mismatch = Arrays.mismatch(neighbour.getKey(), ids);
            int common = Math.min(ids.length - 1, mismatch < 0 ? ids.length : mismatch);
            while (common > 0 && ImageTokens.isImage(ids[common])) { common--; } // an image is computed as a whole
            if (common > shared) {
                shared = common;
                parent = neighbour.getValue();
            }
        }
        while (parent >= 0) {
            Node above = nodes.get(parent);
            if (shared - above.shared >= Math.max(LEAST_TOKENS, (ids.length - above.shared) / LEAST_PART)) { break; }
            shared = Math.min(shared, above.shared);
            parent = above.parent;
        }
        return new Node(sequence, parent, shared);
    }

    /** The number of added tokens that need no computation. */
    public int saved() { return saved; }

    /** All sequences. A shared token has the weight of the sequence that stores it. */
    public Packed packed() {
        int[] ids = new int[tokens];
        float[] weight = new float[tokens];
        int[] starts = new int[nodes.size() + 1];
        for (int n = 0; n < nodes.size(); n++) {
            Node node = nodes.get(n);
            int stored = node.sequence.length() - node.shared;
            System.arraycopy(node.sequence.ids(), node.shared, ids, starts[n], stored);
            System.arraycopy(node.sequence.weight(), node.shared, weight, starts[n], stored);
            starts[n + 1] = starts[n] + stored;
        }
        return new Packed(ids, starts, weight, nodes.stream().mapToInt(Node::parent).toArray(),
                nodes.stream().mapToInt(Node::shared).toArray());
    }
}
