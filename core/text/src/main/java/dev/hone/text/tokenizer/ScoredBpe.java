package dev.hone.text.tokenizer;

import module java.base;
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
     */
    public static ObjectNode json(List<String> tokens, List<Float> scores, int unknown, boolean spaced) {
        ObjectNode root = JsonMapper.shared().readTree("""
                {"version": "1.0", "normalizer": {"type": "Sequence", "normalizers": []},
                 "decoder": {"type": "Sequence", "decoders": [
                     {"type": "Replace", "pattern": {"String": "\u2581"}, "content": " "}, {"type": "ByteFallback"},
                     {"type": "Fuse"}]},
                 "model": {"type": "BPE", "fuse_unk": true, "byte_fallback": true, "ignore_merges": false}}""")
                .asObject();
        ArrayNode steps = root.withArray("/normalizer/normalizers");
        if (spaced) {
            steps.addObject().put("type", "Prepend").put("prepend", SPACE);
            root.withArray("/decoder/decoders").addObject().put("type", "Strip").put("content", " ").put("start", 1)
                    .put("stop", 0);
        }
        steps.addObject().put("type", "Replace").put("content", SPACE).putObject("pattern").put("String", " ");
        ArrayNode merges = root.withObject("/model").put("unk_token", tokens.get(unknown)).putArray("merges");
        Set<String> known = new HashSet<>(tokens);
        IntStream.range(0, tokens.size()).boxed().sorted(Comparator.comparing(scores::get, Comparator.reverseOrder()))
                .map(tokens::get).forEach(token -> {
                    for (int end = 1; end < token.length(); end++) {
                        if (known.contains(token.substring(0, end)) && known.contains(token.substring(end))) {
                            merges.addArray().add(token.substring(0, end)).add(token.substring(end));
                        }
                    }
                });
        return root;
    }
}
