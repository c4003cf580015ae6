package dev.hone.text.data.file;

import module java.base;

/** Detects the encoding of text files. UTF-8, UTF-16, UTF-32 and Windows-1252 are supported. */
final class Encodings {
    private static final List<String> OTHERS = List.of("windows-1252", "windows-1251", "GB18030", "Shift_JIS");
    private static final int CONTEXT_BYTES = 12;

    private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");
    /** Bytes of common characters in UTF-8, which Western text in Windows-1252 does not have. */
    private static final Pattern UTF_8 = Pattern.compile("[\\xC2\\xC3][\\x80-\\xBF]|\\xE2[\\x80-\\xBF]{2}|\\xF0\\x9F");
    /** What other encodings look like in Windows-1252: a long run of accents, or a capital or symbol inside a word. */
    private static final Pattern GARBLED = Pattern.compile("[^\\p{ASCII}\\p{P}\\xA0€]{4}|\\p{Ll}[\\p{Lu}&&\\P{ASCII}]"
            + "|\\p{L}[^\\p{ASCII}\\p{L}‘’“”–—…´·×°\\xA0\\xAD]\\p{L}|[ƒˆ˜¤¦¨¬¯¸]");

    private Encodings() {}

    /** Decodes a line that has a character for each byte. Empty if it has undefined bytes or characters in UTF-8. */
    static Optional<String> windows1252(String bytes) {
        String text = new String(bytes.getBytes(StandardCharsets.ISO_8859_1), WINDOWS_1252);
        return text.contains("\uFFFD") || UTF_8.matcher(bytes).find() ? Optional.empty() : Optional.of(text);
    }

    /** Whether lines are Western text in Windows-1252. At most a tenth of their words beyond ASCII may look garbled. */
    static boolean isWindows1252(List<String> lines) {
        int words = 0;
        int garbled = 0;
        for (String line : lines) {
            Optional<String> text = windows1252(line);
            if (text.isEmpty()) { return false; }
            for (String word : text.get().split("[\\s,;]+")) {
                if (!isAscii(word)) {
                    words++;
                    garbled += GARBLED.matcher(word).find() ? 1 : 0;
                }
            }
        }
        return garbled * 10 <= words;
    }

    static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) { if (text.charAt(i) >= 0x80) { return false; } }
        return true;
    }

    /** The bytes of a text as UTF-8 without a byte-order mark. */
    static InputStream utf8(BufferedInputStream in) throws IOException {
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
        if (charset.isEmpty()) { return in; }
        Reader text = new InputStreamReader(in, Charset.forName(charset).newDecoder());
        return new BufferedInputStream(new Recoded(text), 1 << 16);
    }

    /** Text as UTF-8 bytes. */
    private static final class Recoded extends InputStream {
        private final Reader text;
        private final char[] characters = new char[1 << 13];
        /** 1 if the buffer begins with the first half of a surrogate pair. */
        private int held;
        private boolean begun;
        private byte[] bytes = {};
        private int at;

        Recoded(Reader text) { this.text = text; }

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

    /** Describes the first byte of a line that is not UTF-8, and its surroundings in other encodings. */
    static String problem(byte[] line) {
        int bad = 0;
        ByteBuffer bytes = ByteBuffer.wrap(line);
        if (StandardCharsets.UTF_8.newDecoder().decode(bytes, CharBuffer.allocate(line.length), true).isError()) {
            bad = bytes.position();
        }
        int from = bad;
        // ASCII is the same in all of them
        while (from > 0 && bad - from < CONTEXT_BYTES && line[from - 1] > 0) { from--; }
        byte[] excerpt = Arrays.copyOfRange(line, from, Math.min(line.length, bad + CONTEXT_BYTES));
        return String.format(Locale.ROOT, "not UTF-8 text: byte %d of the line is 0x%02X%s", bad + 1, line[bad],
                OTHERS.stream().flatMap(name -> reading(name, excerpt).stream())
                        .collect(Collectors.joining(", ", " (it could be ", ")")));
    }

    private static Optional<String> reading(String charset, byte[] bytes) {
        if (!Charset.isSupported(charset)) { return Optional.empty(); }
        CharBuffer text = CharBuffer.allocate(bytes.length);
        // The last character may be cut.
        boolean wrong = Charset.forName(charset).newDecoder().decode(ByteBuffer.wrap(bytes), text, false).isError();
        return wrong ? Optional.empty() : Optional.of("\"" + text.flip().toString().strip() + "\" in " + charset);
    }
}
