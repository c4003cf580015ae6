package dev.hone.text.tokenizer;

import module java.base;
import dev.hone.text.DataException;

/**
 * Learns a byte-level BPE vocabulary from texts. It can encode every text, because it contains all 256 bytes. Decoding
 * returns the text in normal form C. The result depends only on the texts and their order.
 *
 * <p>Of equally frequent pairs, the one with the smaller ids is merged first. Hugging Face's {@code tokenizers} does
 * the same and learns the same merges.
 */
public final class BpeTrainer {
    /** Pre-tokenization: contractions, words and single digits with the blank before them, punctuation, line ends. */
    public static final String SPLIT = "(?i:'s|'t|'re|'ve|'m|'ll|'d)|[^\\r\\n\\p{L}\\p{N}]?\\p{L}+| ?\\p{N}"
            + "| ?[^\\s\\p{L}\\p{N}]+[\\r\\n]*|\\s*[\\r\\n]+|\\s+(?!\\S)|\\s+";

    // the tokenizer library uses \s in its Unicode sense; Java requires a flag for that
    private static final Pattern PIECE = Pattern.compile(SPLIT, Pattern.UNICODE_CHARACTER_CLASS);

    private final BpeSettings settings;

    public BpeTrainer(BpeSettings settings) { this.settings = settings; }

    /**
     * Learns the vocabulary of {@code texts}, which should not contain special tokens.
     *
     * @return a tokenizer with {@code vocabularySize} entries, or fewer if no pair of tokens repeats
     * @throws DataException if the texts are empty
     */
    public BpeTokenizer train(Iterable<String> texts) {
        Map<String, Long> pieces = count(texts);
        if (pieces.isEmpty()) {
            throw new DataException("no text to train a tokenizer from: expected at least one non-empty text");
        }
        List<String> tokens = alphabet();
        tokens.sort(null);
        Map<String, Integer> ids = new HashMap<>();
        tokens.forEach(token -> ids.put(token, ids.size()));

        List<BpeTokenizer.Merge> merges = new ArrayList<>();
        BpeMerger merger = merger(pieces, ids);
        int room = settings.vocabularySize() - settings.specialTokens().size();
        while (tokens.size() < room) {
            int[] best = merger.best();
            if (best.length == 0) { break; }
            String left = tokens.get(best[0]);
            String right = tokens.get(best[1]);
            int merged = ids.computeIfAbsent(left + right, token -> {
                tokens.add(token);
                return tokens.size() - 1;
            });
            merges.add(new BpeTokenizer.Merge(left, right));
            merger.merge(best[0], best[1], merged);
        }
        return new BpeTokenizer(settings, tokens, merges);
    }

    private static Map<String, Long> count(Iterable<String> texts) {
        Map<String, Long> pieces = new TreeMap<>(); // sorted, so that the result does not depend on hash codes
        for (String text : texts) {
            Matcher matcher = PIECE.matcher(Normalizer.normalize(text, Normalizer.Form.NFC));
            while (matcher.find()) { pieces.merge(matcher.group(), 1L, Long::sum); }
        }
        return pieces;
    }

    private static BpeMerger merger(Map<String, Long> pieces, Map<String, Integer> ids) {
        int[] byteIds = alphabet().stream().mapToInt(token -> ids.getOrDefault(token, -1)).toArray();
        List<int[]> words = new ArrayList<>(pieces.size());
        for (String piece : pieces.keySet()) {
            byte[] bytes = piece.getBytes(StandardCharsets.UTF_8);
            int[] word = new int[bytes.length];
            for (int i = 0; i < bytes.length; i++) { word[i] = byteIds[Byte.toUnsignedInt(bytes[i])]; }
            words.add(word);
        }
        return new BpeMerger(words, pieces.values().stream().mapToLong(Long::longValue).toArray());
    }

    /**
     * The printable character for each byte in a byte-level vocabulary: the byte itself if it is printable, otherwise a
     * character from U+0100 on (the GPT-2 convention).
     */
    static List<String> alphabet() {
        List<String> characters = new ArrayList<>();
        int next = 0x100;
        for (int value = 0; value < BpeSettings.BYTES; value++) {
            boolean visible = value >= '!' && value <= '~' || value >= 0xA1 && value <= 0xFF && value != 0xAD;
            characters.add(Character.toString(visible ? value : next++));
        }
        return characters;
    }
}
