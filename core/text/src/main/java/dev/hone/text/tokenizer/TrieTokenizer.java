package dev.hone.text.tokenizer;

import static java.nio.charset.StandardCharsets.UTF_8;

import module java.base;
import dev.hone.text.DataException;

/**
 * The tokenizer of RWKV's World models: it splits a text from left to right into the longest byte strings of the
 * vocabulary. Special tokens are matched first, as in other tokenizers. The ids equal those of {@code TRIE_TOKENIZER}
 * in the Python package {@code rwkv}, with which the models were trained.
 */
public final class TrieTokenizer implements Tokenizer {
    private final List<byte[]> pieces;
    private final ByteTrie trie;
    private final Vocabulary vocabulary;
    private final Map<String, Integer> added;
    private final Pattern marks;
    private final int[] leading;

    private TrieTokenizer(List<byte[]> pieces, Vocabulary vocabulary, boolean beginsTexts) {
        this.pieces = pieces;
        this.trie = new ByteTrie(pieces);
        this.vocabulary = vocabulary;
        this.added = IntStream.range(0, vocabulary.size()).filter(id -> !isPiece(id)).boxed()
                .filter(id -> !vocabulary.token(id).orElse("").isEmpty())
                .collect(Collectors.toMap(id -> vocabulary.token(id).orElseThrow(), id -> id, Math::max));
        this.marks = Pattern.compile(added.keySet().stream().sorted(Comparator.comparing(String::length).reversed())
                .map(Pattern::quote).collect(Collectors.joining("|")));
        this.leading = beginsTexts ? vocabulary.bos().stream().toArray() : new int[0];
    }

    /** @throws DataException if the vocabulary file is damaged, with the place */
    static TrieTokenizer load(VocabularyReader reader) {
        List<byte[]> pieces = TrieFile.read(reader.file());
        return new TrieTokenizer(pieces, reader.read(pieces), reader.beginsTexts());
    }

    @Override public int[] encode(String text) { return cut(text).ids(); }

    @Override public int[] encodeWithSpecialTokens(String text) {
        return IntStream.concat(IntStream.of(leading), IntStream.of(encode(text))).toArray();
    }

    @Override public TokenSpans encodeWithSpans(String text) {
        Cut cut = cut(text);
        int[] starts = new int[cut.size];
        int[] ends = new int[cut.size];
        int index = 0; // of the character in which a token starts
        int before = 0; // bytes before that character
        int from = 0;
        for (int i = 0; i < cut.size; i++) {
            for (int width = width(text, index); before + width <= from; width = width(text, index)) {
                before += width;
                index += width == 4 ? 2 : 1;
            }
            starts[i] = index;
            from += cut.lengths[i];
            int end = index;
            for (int reached = before; reached < from; end += width(text, end) == 4 ? 2 : 1) {
                reached += width(text, end);
            }
            ends[i] = end;
        }
        return new TokenSpans(cut.ids(), starts, ends);
    }

    @Override public String decode(int[] ids) { return decode(ids, id -> false); }

    /** An end token that is ordinary text, such as the blank line in RWKV's chats, is omitted only at the end. */
    @Override public String decodeWithoutSpecialTokens(int[] ids) {
        int last = ids.length - 1;
        boolean ended = last >= 0 && isPiece(ids[last]) && vocabulary.eos().equals(OptionalInt.of(ids[last]));
        return decode(vocabulary.known(ended ? Arrays.copyOf(ids, last) : ids),
                id -> !isPiece(id) && vocabulary.isSpecial(id));
    }

    @Override public Vocabulary vocabulary() { return vocabulary; }

    private boolean isPiece(int id) { return id < pieces.size() && pieces.get(id).length > 0; }

    /** The tokens of a text with their numbers of bytes. */
    private static final class Cut {
        int[] ids = new int[16];
        int[] lengths = new int[16];
        int size;

        void add(int id, int length) {
            if (size == ids.length) {
                ids = Arrays.copyOf(ids, 2 * size);
                lengths = Arrays.copyOf(lengths, 2 * size);
            }
            ids[size] = id;
            lengths[size++] = length;
        }

        int[] ids() { return Arrays.copyOf(ids, size); }
    }

    private Cut cut(String text) {
        String whole = CodePoints.withoutUnpairedSurrogates(text);
        Cut cut = new Cut();
        int from = 0;
        for (Matcher mark = marks.matcher(whole); mark.find(); from = mark.end()) {
            cut(whole.substring(from, mark.start()), cut);
            cut.add(added.getOrDefault(mark.group(), 0), mark.group().getBytes(UTF_8).length);
        }
        cut(whole.substring(from), cut);
        return cut;
    }

    private void cut(String plain, Cut cut) {
        byte[] bytes = plain.getBytes(UTF_8);
        for (int at = 0; at < bytes.length;) {
            int id = trie.longest(bytes, at);
            cut.add(id, pieces.get(id).length);
            at += pieces.get(id).length;
        }
    }

    /** Number of bytes of the character at an index; an unpaired surrogate has those of U+FFFD. */
    private static int width(String text, int index) {
        int c = index < text.length() ? text.codePointAt(index) : 0;
        return c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
    }

    private String decode(int[] ids, IntPredicate left) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int i = 0; i < ids.length; i++) {
            vocabulary.require(ids[i], i);
            if (isPiece(ids[i])) {
                bytes.writeBytes(pieces.get(ids[i]));
            } else if (!left.test(ids[i])) { bytes.writeBytes(vocabulary.token(ids[i]).orElse("").getBytes(UTF_8)); }
        }
        return bytes.toString(UTF_8);
    }
}
