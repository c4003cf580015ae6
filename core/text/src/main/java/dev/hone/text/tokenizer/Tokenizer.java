package dev.hone.text.tokenizer;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.decision.LongTexts;
import dev.hone.text.DataException;

/**
 * Converts text to token ids and back. Implementations are thread-safe and never pad, truncate or use the network. A
 * {@link HubTokenizer} refuses a text of more than 4 million characters with a {@link DataException}.
 */
public interface Tokenizer {
    /**
     * Opens the tokenizer of a model folder.
     *
     * @throws DataException if it is missing or damaged, with advice
     */
    static Tokenizer load(Path modelFolder) {
        VocabularyReader reader = new VocabularyReader(modelFolder);
        return reader.isTrie() ? TrieTokenizer.load(reader) : HubTokenizer.load(modelFolder);
    }

    /**
     * The file with the tokenizer of a folder: {@code tokenizer.json}, otherwise the vocabulary of an RWKV model or of
     * an older BERT, GPT-2, RoBERTa, T5 or ChatGLM.
     */
    static Optional<Path> file(Path folder) {
        return Optional.of(folder.resolve("tokenizer.json")).filter(Files::isRegularFile)
                .or(() -> TrieFile.in(folder)).or(() -> SlowTokenizer.in(folder));
    }

    /**
     * The content of {@code tokenizer.json}, converted from the files of an older tokenizer if necessary.
     *
     * @throws DataException for a folder without a tokenizer, and for RWKV, which has no such form
     */
    static byte[] json(Path folder) { return new VocabularyReader(folder).json(); }

    /**
     * The ids of a text without added special tokens. Special tokens inside the text ({@code <|im_end|>}) have their
     * own id.
     */
    int[] encode(String text);

    /** The ids of a text with the special tokens that the tokenizer adds, such as a begin token. */
    int[] encodeWithSpecialTokens(String text);

    /** Like {@link #encode}, with the range of each token. */
    TokenSpans encodeWithSpans(String text);

    /**
     * The text of ids, including special tokens.
     *
     * @throws DataException if an id is not in the vocabulary
     */
    String decode(int[] ids);

    /** The text of ids, without special tokens. Sampled ids beyond the vocabulary have no text either. */
    String decodeWithoutSpecialTokens(int[] ids);

    Vocabulary vocabulary();

    /** Measures and cuts texts that may be too long to tokenize. */
    @Internal
    default LongTexts longTexts() { return new LongTexts(text -> text.isEmpty() ? 0 : encode(text).length); }
}
