package dev.hone.text.tokenizer;

import module java.base;

import dev.hone.config.Internal;
import dev.hone.text.DataException;
import org.jspecify.annotations.Nullable;

/**
 * The tokens of a tokenizer, from its files.
 *
 * @see <a href="https://huggingface.co/docs/tokenizers">tokenizer.json of the Hugging Face tokenizers library</a>
 */
public final class Vocabulary {
    private final @Nullable String[] tokens;
    private final Set<Integer> special;
    private final Map<String, Integer> roles;
    private final OptionalInt begin;
    private final OptionalInt end;

    /**
     * @param tokens by id, null for unused ids
     * @param special ids of special tokens, which decoding can omit, except those with a role
     * @param roles ids of the tokens with a role: {@code bos_token}, {@code eos_token}, {@code pad_token}, …
     * @param begin token that the tokenizer adds before every text
     * @param end token that the tokenizer adds after every text
     */
    Vocabulary(@Nullable String[] tokens, Set<Integer> special, Map<String, Integer> roles, OptionalInt begin,
            OptionalInt end) {
        this.tokens = tokens;
        this.special = special;
        this.roles = Map.copyOf(roles);
        this.begin = begin;
        this.end = end;
    }

    /**
     * Reads the file from {@link Tokenizer#file}, tokenizer_config.json and special_tokens_map.json, and config.json
     * for special tokens that these files do not name.
     *
     * @throws DataException if the file is missing or unreadable
     */
    public static Vocabulary read(Path modelFolder) { return new VocabularyReader(modelFolder).read(); }

    /** The largest id + 1, including added tokens: the minimum number of rows in an embedding. */
    public int size() { return tokens.length; }

    /** The token of an id as written in the file; empty for unused ids. */
    public Optional<String> token(int id) {
        return id < 0 || id >= tokens.length ? Optional.empty() : Optional.ofNullable(tokens[id]);
    }

    /** Whether an id belongs to a special token, which decoding can omit. */
    public boolean isSpecial(int id) { return special.contains(id) || roles.containsValue(id); }

    /** The special tokens by role ({@code bos_token}, {@code eos_token}, …). */
    public Map<String, Integer> roles() { return roles; }

    /**
     * The begin token: {@code bos_token}, or the token that the tokenizer adds before every text, such as BERT's {@code
     * [CLS]}.
     */
    public OptionalInt bos() { return role("bos_token", begin); }

    /**
     * The end token of texts and replies: {@code eos_token}, or the token that the tokenizer adds after every text,
     * such as BERT's {@code [SEP]}.
     */
    public OptionalInt eos() { return role("eos_token", end); }

    /** The padding token for other tools; Hone does not use it. */
    public OptionalInt pad() { return role("pad_token", OptionalInt.empty()); }

    /** The token for unknown text. */
    public OptionalInt unk() { return role("unk_token", OptionalInt.empty()); }

    /** Leaves out the ids beyond the vocabulary. A model whose head has unused rows can sample them. */
    @Internal
    public int[] known(int[] ids) { return Arrays.stream(ids).filter(id -> id < tokens.length).toArray(); }

    /** @throws DataException if an id does not exist */
    void require(int id, int position) {
        if (id < 0 || id >= tokens.length) {
            throw new DataException("token id " + id + " at position " + position
                    + " is not in the vocabulary: expected 0 to " + (tokens.length - 1)
                    + "; do the model and the tokenizer belong together?");
        }
    }

    private OptionalInt role(String name, OptionalInt otherwise) {
        Integer id = roles.get(name);
        return id == null ? otherwise : OptionalInt.of(id);
    }

    /** Matches the names of special tokens in a text, the longest one first. */
    public Pattern specialNames() {
        String names = IntStream.range(0, size()).filter(this::isSpecial).mapToObj(this::token)
                .flatMap(Optional::stream).filter(name -> name.length() > 1)
                .sorted(Comparator.comparingInt(String::length).reversed()).map(Pattern::quote)
                .collect(Collectors.joining("|"));
        return Pattern.compile(names.isEmpty() ? "(?!)" : names);
    }

    /**
     * Describes the first id that has another token in the other vocabulary.
     *
     * @param exact whether special tokens count
     */
    public Optional<String> difference(Vocabulary other, boolean exact) {
        return IntStream.range(0, Math.min(size(), other.size()))
                .filter(id -> !token(id).equals(other.token(id)) && (exact || !isSpecial(id) && !other.isSpecial(id)))
                .mapToObj(id -> "token " + id + " is " + other.token(id).orElse("none") + ", expected "
                        + token(id).orElse("none"))
                .findFirst();
    }
}
