package dev.hone.text.tokenizer;

import module java.base;
import dev.hone.config.io.JsonNodes;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The BPE of SentencePiece as a {@code tokenizer.json}. SentencePiece always merges the two neighbours that form the
 * token with the highest score. A list of merges sorted by these scores gives the same result.
 */
public final class ScoredBpe {
    private static final String SPACE = "\u2581";

    private ScoredBpe() {}

    /**
     * Creates the file without its vocabulary and added tokens.
     *
     * @param unknown id of the token for unknown text
     * @param spaced whether a space is added before each text
     * @param leftmost whether equal scores are merged as by SentencePiece, and not in the order of their ids
     */
    public static ObjectNode json(List<String> tokens, List<Float> scores, int unknown, boolean spaced,
            boolean leftmost) {
        ObjectNode root = JsonNodes.object(JsonMapper.shared().readTree("""
                {"version": "1.0", "normalizer": {"type": "Sequence", "normalizers": []},
                 "decoder": {"type": "Sequence", "decoders": [
                     {"type": "Replace", "pattern": {"String": "\u2581"}, "content": " "}, {"type": "ByteFallback"},
                     {"type": "Fuse"}]},
                 "model": {"type": "BPE", "fuse_unk": true, "byte_fallback": true, "ignore_merges": false}}"""));
        ArrayNode steps = root.withArray("/normalizer/normalizers");
        if (spaced) {
            steps.addObject().put("type", "Prepend").put("prepend", SPACE);
            root.withArray("/decoder/decoders").addObject().put("type", "Strip").put("content", " ").put("start", 1)
                    .put("stop", 0);
        }
        steps.addObject().put("type", "Replace").put("content", SPACE).putObject("pattern").put("String", " ");
        ArrayNode merges = root.withObject("/model").put("unk_token", tokens.get(unknown)).putArray("merges");
        merges(tokens, scores, leftmost).forEach(merge -> merges.addArray().add(merge.left).add(merge.right));
        return root;
    }

    private record Merge(String left, String right, float score) {}

    /**
     * Among equal scores, SentencePiece takes the leftmost pair. A run of spaces therefore grows from its start, which a
     * list reproduces if it prefers the longer left side.
     */
    private static List<Merge> merges(List<String> tokens, List<Float> scores, boolean leftmost) {
        Set<String> known = new HashSet<>(tokens);
        List<Merge> merges = new ArrayList<>();
        for (int id = 0; id < tokens.size(); id++) {
            String token = tokens.get(id);
            for (int end = 1; end < token.length(); end++) {
                Merge merge = new Merge(token.substring(0, end), token.substring(end), scores.get(id));
                if (known.contains(merge.left) && known.contains(merge.right)) { merges.add(merge); }
            }
        }
        Comparator<Merge> rising = Comparator.comparingDouble(Merge::score);
        if (leftmost) { rising = rising.thenComparingInt(merge -> merge.left.length()); }
        merges.sort(rising.reversed());
        return merges;
    }
}
