package dev.hone.rollout.constraint;

import module java.base;
import dev.hone.text.tokenizer.TokenSet;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.text.tokenizer.Vocabulary;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of each token in a vocabulary, sorted so that tokens with the same start are neighbours. Special tokens
 * have no bytes. Create it once per tokenizer.
 */
public final class TokenTexts {
    /** If more tokens are allowed, no text is forced. Most of this number is for tokens of white space. */
    private static final int MOST_FORCED = 256;

    private static final String ANCHOR = "a";
    private static final int PROBES = 64;
    private static final Pattern BYTE = Pattern.compile("<0x([0-9A-Fa-f]{2})>");

    private final int[] ids;
    private final byte[][] texts;
    /** The number of bytes at the start of each token that are equal to the previous token. */
    private final int[] common;
    /** The index of each id in the sorted tokens; -1 for special tokens. */
    private final int[] places;
    private final boolean dropsFirstSpace;

    private TokenTexts(SortedMap<byte[], List<Integer>> tokens, Tokenizer tokenizer) {
        List<Map.Entry<byte[], Integer>> all = tokens.entrySet().stream()
                .flatMap(entry -> entry.getValue().stream().map(id -> Map.entry(entry.getKey(), id))).toList();
        ids = all.stream().mapToInt(Map.Entry::getValue).toArray();
        texts = all.stream().map(Map.Entry::getKey).toArray(byte[][]::new);
        common = new int[ids.length];
        for (int i = 1; i < ids.length; i++) {
            int mismatch = Arrays.mismatch(texts[i - 1], texts[i]);
            common[i] = mismatch < 0 ? texts[i].length : mismatch;
        }
        places = new int[tokenizer.vocabulary().size()];
        Arrays.fill(places, -1);
        for (int i = 0; i < ids.length; i++) { places[ids[i]] = i; }
        dropsFirstSpace = IntStream.range(0, ids.length)
                .filter(i -> texts[i].length > 1 && texts[i][0] == ' ' && texts[i][1] > ' ').limit(1)
                .anyMatch(i -> !tokenizer.decode(new int[]{ids[i]}).startsWith(" "));
    }

    /** Whether the tokenizer removes a space at the start of a text, as SentencePiece does. */
    public boolean dropsFirstSpace() { return dropsFirstSpace; }

    public static TokenTexts of(Tokenizer tokenizer) {
        Vocabulary vocabulary = tokenizer.vocabulary();
        IntFunction<Optional<byte[]>> decoded = decoder(tokenizer);
        IntFunction<Optional<byte[]>> form = Stream
                .<Function<String, Optional<byte[]>>>of(TokenTexts::ofByteAlphabet, TokenTexts::ofPieces)
                .<IntFunction<Optional<byte[]>>>map(each -> id -> vocabulary.token(id).flatMap(each))
                .filter(each -> fits(each, decoded, vocabulary)).findFirst().orElse(decoded);
        SortedMap<byte[], List<Integer>> tokens = new TreeMap<>(Arrays::compareUnsigned);
        for (int id = 0; id < vocabulary.size(); id++) {
            if (vocabulary.token(id).isEmpty() || vocabulary.isSpecial(id)) { continue; }
            int token = id;
            form.apply(id).or(() -> decoded.apply(token)).filter(bytes -> bytes.length > 0)
                    .ifPresent(bytes -> tokens.computeIfAbsent(bytes, any -> new ArrayList<>()).add(token));
        }
        return new TokenTexts(tokens, tokenizer);
    }

    /**
     * Whether a decoder for token names gives the same bytes as the tokenizer. Checks tokens from the whole vocabulary.
     */
    private static boolean fits(IntFunction<Optional<byte[]>> form, IntFunction<Optional<byte[]>> decoded,
            Vocabulary vocabulary) {
        int step = Math.max(1, vocabulary.size() / PROBES);
        return IntStream.iterate(0, id -> id < vocabulary.size(), id -> id + step)
                .filter(id -> vocabulary.token(id).isPresent() && !vocabulary.isSpecial(id))
                .allMatch(id -> decoded.apply(id).isEmpty()
                        || form.apply(id).filter(read -> Arrays.equals(read, decoded.apply(id).orElseThrow()))
                                .isPresent());
    }

    /** Decodes the text that a token adds; empty if it contains only a part of a character. */
    private static IntFunction<Optional<byte[]>> decoder(Tokenizer tokenizer) {
        int[] anchor = tokenizer.encode(ANCHOR);
        String before = tokenizer.decodeWithoutSpecialTokens(anchor);
        return id -> {
            int[] both = Arrays.copyOf(anchor, anchor.length + 1);
            both[anchor.length] = id;
            String text = tokenizer.decodeWithoutSpecialTokens(both);
            return text.startsWith(before) && text.indexOf('\uFFFD') < 0
                    ? Optional.of(text.substring(before.length()).getBytes(StandardCharsets.UTF_8))
                    : Optional.empty();
        };
    }

    /** Decodes a token of byte-level BPE, which writes each byte as a visible character; empty for other tokens. */
    private static Optional<byte[]> ofByteAlphabet(String token) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int i = 0; i < token.length(); i++) {
            int value = ByteAlphabet.VALUES.getOrDefault(token.charAt(i), -1);
            if (value < 0) { return Optional.empty(); }
            bytes.write(value);
        }
        return Optional.of(bytes.toByteArray());
    }

    /** Decodes a SentencePiece token, which writes a space as ▁ and single bytes in hexadecimal. */
    private static Optional<byte[]> ofPieces(String token) {
        Matcher single = BYTE.matcher(token);
        return Optional.of(single.matches()
                ? new byte[]{(byte) Integer.parseInt(single.group(1), 16)}
                : token.replace('▁', ' ').getBytes(StandardCharsets.UTF_8));
    }

    /**
     * The characters of byte-level BPE. Visible Latin-1 characters represent themselves; all other bytes have
     * characters from U+0100 on.
     */
    private static final class ByteAlphabet {
        private static final Map<Character, Integer> VALUES = new HashMap<>();

        static {
            char free = '\u0100';
            for (int value = 0; value < 256; value++) {
                boolean visible = value >= '!' && value <= '~' || value >= '\u00A1' && value != '\u00AD';
                VALUES.put(visible ? (char) value : free++, value);
            }
        }
    }

    /** The bytes of a token, which can be a part of a character; empty for special tokens. */
    public byte[] bytes(int id) {
        return id >= places.length || places[id] < 0 ? new byte[0] : texts[places[id]].clone();
    }

    /** The state after a token; null if the token is not allowed. Special tokens do not change the state. */
    Automaton.@Nullable State after(Automaton.State from, int id) {
        if (id >= places.length || places[id] < 0) { return from; }
        Automaton.State state = from;
        for (byte value : texts[places[id]]) {
            Automaton.State next = state.after(Byte.toUnsignedInt(value));
            if (next == null) { return null; }
            state = next;
        }
        return state;
    }

    /** The tokens whose whole text is allowed next. */
    TokenSet continuing(Automaton.State state) {
        BitSet fitting = new BitSet();
        List<Automaton.State> reached = new ArrayList<>(List.of(state)); // index = number of bytes read
        int failed = Integer.MAX_VALUE; // length of a start that is not allowed
        for (int i = 0; i < ids.length; i++) {
            if (common[i] >= failed) { continue; }
            failed = Integer.MAX_VALUE;
            while (reached.size() > common[i] + 1) { reached.removeLast(); }
            byte[] text = texts[i];
            for (int at = reached.size() - 1; at < text.length && failed == Integer.MAX_VALUE; at++) {
                Automaton.State next = reached.getLast().after(Byte.toUnsignedInt(text[at]));
                if (next == null) {
                    failed = at + 1;
                } else {
                    reached.add(next);
                }
            }
            if (failed == Integer.MAX_VALUE) { fitting.set(ids[i]); }
        }
        return TokenSet.of(fitting);
    }

    /**
     * The longest of a few allowed tokens, if the others are its beginnings. They are ways to write one text, and a
     * model usually takes the longest. Optional white space is ignored.
     */
    OptionalInt forced(TokenSet allowed) {
        if (allowed.size(Integer.MAX_VALUE) > MOST_FORCED) { return OptionalInt.empty(); }
        int[] ids = allowed.ids();
        int[] visible = IntStream.of(ids).filter(id -> bytes(id).length > 0 && (bytes(id)[0] & 0xff) > ' ').toArray();
        int[] candidates = visible.length > 0 ? visible : ids;
        OptionalInt longest = IntStream.of(candidates).reduce((a, b) -> bytes(b).length > bytes(a).length ? b : a);
        for (int id : candidates) {
            byte[] beginning = bytes(id);
            if (!Arrays.equals(beginning, 0, beginning.length, bytes(longest.getAsInt()), 0, beginning.length)) {
                return OptionalInt.empty();
            }
        }
        return longest;
    }
}
