package dev.hone.text.tokenizer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import module java.base;
import dev.hone.text.DataException;

/**
 * The vocabulary file of RWKV's World models: one byte string per line in Python's syntax. In {@code
 * rwkv_vocab_v20230424.txt} each line has the id, the string and its number of bytes ({@code 261 '\n\n' 2}). In the
 * {@code vocab.txt} of RWKV 5 and 6 the id is the line number ({@code b'\n\n'}). Id 0 ends a text and has no bytes.
 */
final class TrieFile {
    static final String NAME = "rwkv_vocab_v20230424.txt";
    /** BERT's list of words has the same name. */
    private static final String SHARED_NAME = "vocab.txt";
    private static final Pattern FIRST = Pattern.compile("\\d+ b?['\"].*|b['\"].*");
    private static final Pattern LINE = Pattern.compile("(?:(\\d{1,7}) )?(b?)(['\"])(.+)\\3(?: (\\d{1,7}))?");
    private static final String ESCAPES = "abfnrtv\\'\"";
    private static final String ESCAPED = "\u0007\b\f\n\r\t\u000B\\'\"";

    private static final byte[] NONE = new byte[0];

    private TrieFile() {}

    /** The vocabulary file of a model folder, if there is one. */
    static Optional<Path> in(Path folder) {
        Path file = folder.resolve(NAME);
        Path shared = folder.resolve(SHARED_NAME);
        return Files.isRegularFile(file) ? Optional.of(file) : Optional.of(shared).filter(TrieFile::holdsByteStrings);
    }

    private static boolean holdsByteStrings(Path file) {
        if (!Files.isRegularFile(file)) { return false; }
        try (BufferedReader reader = Files.newBufferedReader(file, ISO_8859_1)) {
            return FIRST.matcher(Objects.requireNonNullElse(reader.readLine(), "")).matches();
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    /**
     * The bytes of each id; empty for 0 and for unused ids.
     *
     * @throws DataException for an invalid line, and if one of the 256 bytes has no token
     */
    static List<byte[]> read(Path file) {
        List<String> lines;
        try {
            lines = Files.readAllLines(file);
        } catch (IOException e) {
            throw unreadable(file, e);
        }
        List<byte[]> pieces = new ArrayList<>(List.of(NONE));
        BitSet single = new BitSet();
        for (int i = 0; i < lines.size(); i++) {
            Matcher line = LINE.matcher(lines.get(i));
            boolean numbered = line.matches() && line.group(1) != null;
            int id = numbered ? Integer.parseInt(line.group(1)) : i;
            byte[] piece = line.matches() ? bytes(line.group(4), line.group(3), !line.group(2).isEmpty()) : NONE;
            int length = line.matches() && line.group(5) != null ? Integer.parseInt(line.group(5)) : -1;
            while (pieces.size() <= id) { pieces.add(NONE); }
            if (piece.length == 0 || length != (numbered ? piece.length : -1) || pieces.get(id).length > 0) {
                throw new DataException(file + ", line " + (i + 1) + ": found " + lines.get(i) + ", expected a unique"
                        + " id, a Python byte string and its length in bytes, such as 261 '\\n\\n' 2, or only the"
                        + " string; copy the file again");
            }
            if (id > 0) { pieces.set(id, piece); }
            if (id > 0 && piece.length == 1) { single.set(Byte.toUnsignedInt(piece[0])); }
        }
        if (single.cardinality() < BpeSettings.BYTES) {
            throw new DataException(
                    "%s has no token for the byte 0x%02x: expected one for each of the 256; copy the file again"
                            .formatted(file, single.nextClearBit(0)));
        }
        return pieces;
    }

    /** The value of a Python literal; empty if it is invalid. */
    private static byte[] bytes(String literal, String quote, boolean raw) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int at = 0; at < literal.length();) {
            int c = literal.codePointAt(at);
            at += Character.charCount(c);
            if (c == quote.charAt(0) || raw && c > 0x7F) { return NONE; }
            if (c == '\\') {
                char kind = at < literal.length() ? literal.charAt(at++) : ' ';
                int digits = kind == 'x' ? 2 : kind == 'u' && !raw ? 4 : kind == 'U' && !raw ? 8 : 0;
                int known = ESCAPES.indexOf(kind);
                if (digits == 0 ? known < 0 : at + digits > literal.length()) { return NONE; }
                try {
                    c = digits == 0 ? ESCAPED.charAt(known) : HexFormat.fromHexDigits(literal, at, at + digits);
                } catch (IllegalArgumentException e) {
                    return NONE;
                }
                at += digits;
            }
            if (raw) {
                bytes.write(c);
            } else if (Character.isValidCodePoint(c)) {
                bytes.writeBytes(Character.toString(c).getBytes(UTF_8));
            } else {
                return NONE;
            }
        }
        return bytes.toByteArray();
    }

    /** The text of a token; a Python literal if it is only a part of a character. */
    static String text(byte[] piece) {
        String text = new String(piece, UTF_8);
        return Arrays.equals(text.getBytes(UTF_8), piece) ? text : literal(piece);
    }

    /** A byte string in Python's syntax, in ASCII. */
    private static String literal(byte[] piece) {
        StringBuilder literal = new StringBuilder("b'");
        for (byte value : piece) {
            boolean plain = value >= ' ' && value <= '~' && value != '\'' && value != '\\';
            literal.append(plain ? Character.toString(value) : "\\x%02x".formatted(value));
        }
        return literal.append('\'').toString();
    }

    /** The lines of a file with these byte strings, shorter ones first, as in RWKV's own files. */
    static List<String> lines(List<byte[]> pieces) {
        List<byte[]> sorted = new ArrayList<>(pieces);
        sorted.sort(Comparator.<byte[]>comparingInt(piece -> piece.length).thenComparing(Arrays::compareUnsigned));
        return IntStream.range(0, sorted.size())
                .mapToObj(i -> (i + 1) + " " + literal(sorted.get(i)) + " " + sorted.get(i).length).toList();
    }

    private static DataException unreadable(Path file, IOException e) {
        return new DataException("cannot read " + file + ": " + e + "; copy the file again", e);
    }
}
