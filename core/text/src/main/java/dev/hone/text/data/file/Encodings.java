package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.DataException;

/** Converts text to UTF-8 if a byte-order mark or the user names its encoding. See also {@link EncodingDetector}. */
final class Encodings {
    private static final List<Encoding> SUGGESTED = List.of(Encoding.WESTERN, Encoding.CHINESE, Encoding.BIG5,
            Encoding.SHIFT_JIS, Encoding.KOREAN, Encoding.EUC_JP, Encoding.CYRILLIC, Encoding.CENTRAL_EUROPEAN);
    private static final int EXAMPLE_LENGTH = 24;
    /** Replaces bytes that a decoder refuses. It is not a character of Unicode. */
    private static final char INVALID = '\uFFFF';
    /** Files with these names usually have Microsoft's additions. Java would take some of them for IBM's code pages. */
    private static final Map<String, String> MICROSOFT = Map.of(
            "gbk|gb2312|(cp|ms|windows)?936", "x-mswin-936",
            "big5|(cp|ms|windows)?950", "x-windows-950",
            "shiftjis|sjis|(cp|ms|windows)?932", "windows-31j",
            "euckr|(cp|ms|windows)?949", "x-windows-949",
            "(cp|ms|windows)?874", "x-windows-874",
            "utf8(sig|bom)?", "UTF-8");

    private Encodings() {}

    /** The encoding that the option {@code encoding} of an input names. */
    static Charset named(String name, String input) {
        String plain = name.toLowerCase(Locale.ROOT).replaceAll("[-_ ]", "");
        try {
            return Charset.forName(MICROSOFT.entrySet().stream().filter(entry -> plain.matches(entry.getKey()))
                    .map(Map.Entry::getValue).findFirst().orElse(name));
        } catch (IllegalArgumentException unknown) {
            throw new DataException("data " + input + ": the encoding \"" + name + "\" is unknown, expected a name such"
                    + " as utf-8, gbk, big5, shift_jis, euc-kr or windows-1252", unknown);
        }
    }

    /** How the user names the encoding of a file. */
    static String option(Path file, String encoding) { return "\"" + file + "(encoding=" + encoding + ")\""; }

    /** Decodes a line that has a character for each byte. Empty if it has undefined bytes. */
    static Optional<String> decode(String line, Charset charset) {
        try {
            return Optional.of(
                    charset.newDecoder().decode(ByteBuffer.wrap(line.getBytes(StandardCharsets.ISO_8859_1)))
                            .toString());
        } catch (CharacterCodingException undefined) {
            return Optional.empty();
        }
    }

    static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) { if (text.charAt(i) >= 0x80) { return false; } }
        return true;
    }

    /**
     * The bytes of a text as UTF-8 without a byte-order mark. Without a mark or a named encoding, they do not change.
     *
     * @param named counts if the file has no mark
     */
    static InputStream utf8(BufferedInputStream in, Path file, Optional<Charset> named) throws IOException {
        in.mark(4);
        byte[] first = in.readNBytes(4);
        in.reset();
        String start = HexFormat.of().formatHex(first);
        if (start.startsWith("efbbbf")) {
            in.skipNBytes(3);
            return in;
        }
        // Without a mark, two ASCII characters at the beginning show the zero bytes of UTF-16.
        String charset = start.startsWith("fffe0000")
                ? "UTF-32LE"
                : start.startsWith("0000feff")
                        ? "UTF-32BE"
                        : start.startsWith("fffe") || start.matches("(?!00)..00(?!00)..00")
                                ? "UTF-16LE"
                                : start.startsWith("feff") || start.matches("00(?!00)..00(?!00)..")
                                        ? "UTF-16BE"
                                        : "";
        Optional<Charset> known = charset.isEmpty() ? named : Optional.of(Charset.forName(charset));
        return known.isEmpty() ? in : new BufferedInputStream(new Recoded(in, known.get(), file), 1 << 16);
    }

    /** Text as UTF-8 bytes. */
    private static final class Recoded extends InputStream {
        private final Reader text;
        private final Charset charset;
        private final Path file;
        private final char[] characters = new char[1 << 13];
        /** 1 if the buffer begins with the first half of a surrogate pair. */
        private int held;
        private boolean begun;
        private byte[] bytes = {};
        private int at;
        private long line = 1;

        Recoded(InputStream in, Charset charset, Path file) {
            this.text = new InputStreamReader(in, charset.newDecoder().replaceWith(String.valueOf(INVALID))
                    .onMalformedInput(CodingErrorAction.REPLACE).onUnmappableCharacter(CodingErrorAction.REPLACE));
            this.charset = charset;
            this.file = file;
        }

        @Override public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override public int read(byte[] target, int from, int count) throws IOException {
            while (at == bytes.length) { if (!fill()) { return -1; } }
            int copied = Math.min(count, bytes.length - at);
            System.arraycopy(bytes, at, target, from, copied);
            at += copied;
            return copied;
        }

        private boolean fill() throws IOException {
            int read = text.read(characters, held, characters.length - held);
            if (read < 0) { return false; }
            int count = held + read;
            for (int i = held; i < count; i++) {
                if (characters[i] == INVALID) {
                    throw new DataException(Origin.line(file, line) + ": the line is not text in the encoding "
                            + charset
                            + "; name the right one as in " + option(file, "NAME") + ", or copy the file again if it is"
                            + " damaged");
                }
                line += characters[i] == '\n' ? 1 : 0;
            }
            held = Character.isHighSurrogate(characters[count - 1]) ? 1 : 0;
            int mark = !begun && characters[0] == '\uFEFF' ? 1 : 0;
            begun = true;
            bytes = new String(characters, mark, count - held - mark).getBytes(StandardCharsets.UTF_8);
            at = 0;
            if (held > 0) { characters[0] = characters[count - 1]; }
            return true;
        }

        @Override public void close() throws IOException { text.close(); }
    }

    /**
     * Describes the first byte of a line that is not UTF-8, shows the text there in other encodings, and names the remedy.
     *
     * @param line has a character for each byte
     * @param possible the encodings that fit the lines around it
     */
    static String problem(Path file, String line, List<Encoding> possible) {
        ByteBuffer bytes = ByteBuffer.wrap(line.getBytes(StandardCharsets.ISO_8859_1));
        StandardCharsets.UTF_8.newDecoder().decode(bytes, CharBuffer.allocate(line.length()), true);
        int bad = bytes.position();
        int from = bad;
        // ASCII is the same in all of them
        while (from > 0 && bad - from < EXAMPLE_LENGTH / 2 && line.charAt(from - 1) < 0x80) { from--; }
        // The encodings that fit come first, and among these the ones with the strictest rules.
        List<Encoding> order = Stream.concat(
                possible.stream().sorted(Comparator.comparing(Encoding::script).reversed()), SUGGESTED.stream())
                .distinct().toList();
        Map<String, Encoding> readings = new LinkedHashMap<>();
        for (Encoding encoding : order) {
            encoding.decode(line.substring(from)).ifPresent(text -> readings.putIfAbsent(example(text), encoding));
        }
        String examples = readings.entrySet().stream().limit(SUGGESTED.size())
                .map(reading -> "\"" + reading.getKey() + "\" in " + reading.getValue())
                .collect(Collectors.joining(", "));
        return String.format(Locale.ROOT,
                "not UTF-8 text: byte %d of the line is 0x%02X, and the encoding is unclear%s;"
                        + " name it as in %s, or save the file as UTF-8 (in Excel \"CSV UTF-8\")",
                bad + 1, (int) line.charAt(bad),
                examples.isEmpty() ? "" : " (it could be " + examples + ")",
                option(file, readings.values().stream().findFirst().map(Encoding::toString).orElse("NAME")));
    }

    private static String example(String text) {
        return text.codePoints().limit(EXAMPLE_LENGTH).mapToObj(Character::toString).collect(Collectors.joining())
                .strip();
    }
}
