package dev.hone.text.tokenizer;

import module java.base;

/** A trie of byte strings, which finds the longest match at a position. */
final class ByteTrie {
    /** Hash table of edges as node * 256 + byte + 1; 0 marks a free slot. */
    private final int[] edges;
    private final int[] children;
    private final int[] tokenAt;
    private int nodes = 1;

    /** @param pieces bytes by id; empty ones are ignored */
    ByteTrie(List<byte[]> pieces) {
        int bytes = pieces.stream().mapToInt(piece -> piece.length).sum();
        edges = new int[Integer.highestOneBit(bytes + 1) * 2];
        children = new int[edges.length];
        tokenAt = new int[bytes + 1];
        for (int id = 0; id < pieces.size(); id++) {
            int node = 0;
            for (byte value : pieces.get(id)) { node = grow(node, value); }
            tokenAt[node] = node == 0 ? 0 : id;
        }
    }

    /** The id of the longest string at position {@code at}; 0 if none matches. */
    int longest(byte[] bytes, int at) {
        int found = 0;
        for (int node = 0; at < bytes.length; at++) {
            node = children[place(node, bytes[at])];
            if (node == 0) { break; }
            found = tokenAt[node] == 0 ? found : tokenAt[node];
        }
        return found;
    }

    private int grow(int node, byte value) {
        int place = place(node, value);
        if (edges[place] == 0) {
            edges[place] = edge(node, value);
            children[place] = nodes++;
        }
        return children[place];
    }

    /** The slot of an edge, or the free slot at which its search ends. */
    private int place(int node, byte value) {
        int edge = edge(node, value);
        int place = edge * 0x9E3779B9 >>> Integer.numberOfLeadingZeros(edges.length) + 1;
        while (edges[place] != 0 && edges[place] != edge) { place = place + 1 & edges.length - 1; }
        return place;
    }

    private static int edge(int node, byte value) { return (node << 8 | Byte.toUnsignedInt(value)) + 1; }
}
