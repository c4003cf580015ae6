package dev.hone.text.tokenizer;

import module java.base;
import dev.hone.text.DataException;

/**
 * Settings for training a tokenizer.
 *
 * @param vocabularySize total number of entries: 256 bytes, the special tokens and one per merge
 * @param specialTokens tokens that are never split, in the order of their ids, which follow the merges
 * @param roles special tokens by role, with the names of the files: {@code bos_token}, {@code eos_token}, {@code
 *         pad_token}, {@code unk_token}
 * @param modelMaxLength maximum length of a row in tokens, {@code model_max_length} in the files
 * @param chatTemplate Jinja source of the chat template; can be empty
 */
public record BpeSettings(int vocabularySize, List<String> specialTokens, Map<String, String> roles, int modelMaxLength,
        String chatTemplate) {
    /** Entries of every byte-level vocabulary before the first merge. */
    static final int BYTES = 256;

    /** The roles of special tokens, in the order of the files. */
    static final List<String> ROLES = List.of("bos_token", "eos_token", "unk_token", "pad_token");

    public BpeSettings {
        specialTokens = List.copyOf(specialTokens);
        roles = Map.copyOf(roles);
        checkTokens(specialTokens, roles);
        if (vocabularySize < BYTES + specialTokens.size()) {
            throw new DataException("vocabulary size " + vocabularySize + " is too small: expected at least "
                    + (BYTES + specialTokens.size()) + " (256 bytes and " + specialTokens.size()
                    + " special tokens); choose a larger size");
        }
        if (modelMaxLength < 1) {
            throw new DataException("model_max_length " + modelMaxLength + ": expected at least 1 token");
        }
    }

    /**
     * The special tokens of the ChatML format: {@code <|im_end|>} ends turns and rows, {@code <|endoftext|>} pads and
     * separates documents; there is no begin token.
     */
    public static BpeSettings chat(int vocabularySize, int modelMaxLength, String chatTemplate) {
        return new BpeSettings(vocabularySize, List.of("<|endoftext|>", "<|im_start|>", "<|im_end|>"),
                Map.of("eos_token", "<|im_end|>", "pad_token", "<|endoftext|>"), modelMaxLength, chatTemplate);
    }

    /** The special tokens of RWKV's World models: only {@code <|endoftext|>}, which ends replies and documents. */
    public static BpeSettings world(int vocabularySize, int modelMaxLength, String chatTemplate) {
        return new BpeSettings(vocabularySize, List.of("<|endoftext|>"),
                Map.of("eos_token", "<|endoftext|>", "pad_token", "<|endoftext|>"), modelMaxLength, chatTemplate);
    }

    private static void checkTokens(List<String> tokens, Map<String, String> roles) {
        if (new LinkedHashSet<>(tokens).size() != tokens.size() || tokens.contains("")) {
            throw new DataException("special tokens " + tokens + ": expected different, non-empty texts");
        }
        new TreeMap<>(roles).forEach((role, token) -> {
            if (!ROLES.contains(role)) {
                throw new DataException("role '" + role + "' of token '" + token + "' is unknown: expected one of "
                        + String.join(", ", ROLES));
            }
            if (!tokens.contains(token)) {
                throw new DataException(role + " '" + token + "' is not among the special tokens " + tokens
                        + ": add it there");
            }
        });
    }
}
