package dev.hone.text.data.file;

import module java.base;

import com.github.luben.zstd.ZstdInputStream;
import dev.hone.text.DataException;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.IOUtils;
import org.apache.commons.io.function.IOFunction;
import org.apache.commons.io.input.BOMInputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Opens a text file, from any supported compression. It is UTF-8, unless its byte-order mark or the user says otherwise.
 *
 * @param compression the ending of its name, {@code gz} or {@code zst}, or any other text if it has none
 * @param encoding the one that the user has named
 */
record TextFile(Path file, String compression, Optional<Charset> encoding) {
    private static final int BUFFER = 1 << 16;
    /** The characters from which the syntax of a file is found. */
    static final int HEAD = 1 << 18;
    /** Rows that are copied from a chat or a README stand between two such lines. */
    static final String FENCE = "```";
    private static final int LONGEST_ROW = 1 << 26;
    /** Files with these names usually have Microsoft's additions. Java would take some of them for IBM's code pages. */
    private static final Map<String, String> MICROSOFT = Map.of("gbk|gb2312|(cp|ms|windows)?936", "x-mswin-936",
            "big5|(cp|ms|windows)?950", "x-windows-950", "shiftjis|sjis|(cp|ms|windows)?932", "windows-31j",
            "euckr|(cp|ms|windows)?949", "x-windows-949", "(cp|ms|windows)?874", "x-windows-874", "utf8(sig|bom)?",
            "UTF-8");

    /** The encoding that the option {@code encoding} of an input names. */
    static Charset charset(String name, String input) {
        String plain = name.toLowerCase(Locale.ROOT).replaceAll("[-_ ]", "");
        try {
            return Charset.forName(MICROSOFT.entrySet().stream().filter(entry -> plain.matches(entry.getKey()))
                    .map(Map.Entry::getValue).findFirst().orElse(name));
        } catch (IllegalArgumentException unknown) {
            throw new DataException("data " + input + ": the encoding \"" + name + "\" is unknown, expected a name such"
                    + " as utf-8, gbk, big5, shift_jis, euc-kr or windows-1252", unknown);
        }
    }

    /** Whether the content is Parquet in spite of the name. */
    boolean isParquet() {
        try (BufferedInputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            return first(in, 4).equals("PAR1");
        } catch (IOException e) {
            throw RowReader.unreadable(file, e);
        }
    }

    /** Opens the file from its beginning. */
    Text open() { return new Text(decoded(UnaryOperator.identity()), this); }

    private Reader decoded(UnaryOperator<CharsetDecoder> setup) {
        try {
            BufferedInputStream raw = new BufferedInputStream(Files.newInputStream(file), BUFFER);
            try {
                BOMInputStream in = BOMInputStream.builder().setInputStream(decompressed(raw))
                        .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE,
                                ByteOrderMark.UTF_32LE, ByteOrderMark.UTF_32BE)
                        .get();
                return new InputStreamReader(in,
                        setup.apply(Charset.forName(
                                in.hasBOM() ? in.getBOMCharsetName() : encoding.map(Charset::name).orElse("UTF-8"))
                                .newDecoder()));
            } catch (IOException | RuntimeException e) {
                raw.close();
                throw e;
            }
        } catch (IOException e) {
            throw RowReader.unreadable(file, e);
        }
    }

    /** The characters of a file. Its failures are {@link DataException}s. */
    static final class Text extends FilterReader {
        private final TextFile source;
        /** The characters that the current row may still have. */
        private long left = Long.MAX_VALUE;

        private Text(Reader in, TextFile source) {
            super(in);
            this.source = source;
        }

        /** Limits the next row, so that a file without line breaks does not fill the memory. */
        void beginRow() { left = LONGEST_ROW; }

        /** The next line of a buffer around this text; null at the end. */
        @Nullable
        String line(BufferedReader buffered) {
            beginRow();
            try {
                return buffered.readLine();
            } catch (IOException e) {
                throw RowReader.unreadable(source.file, e);
            }
        }

        @Override public int read(char[] buffer, int from, int count) {
            if (left < 0) {
                throw new DataException(source.file + " has a line of more than " + LONGEST_ROW
                        + " characters: expected"
                        + " rows separated by line breaks; check that this is a text file, and that its quotes are closed");
            }
            try {
                int read = super.read(buffer, from, count);
                left -= read;
                return read;
            } catch (CharacterCodingException e) {
                throw source.undecodable(e);
            } catch (IOException e) {
                throw RowReader.unreadable(source.file, e);
            }
        }
    }

    /** A decoder does not report the place of its failure. So a second one marks the place with a code that is no character. */
    private DataException undecodable(CharacterCodingException cause) {
        try (BufferedReader in = new BufferedReader(
                new Text(decoded(decoder -> decoder.replaceWith("\uFFFF").onMalformedInput(CodingErrorAction.REPLACE)
                        .onUnmappableCharacter(CodingErrorAction.REPLACE)), this))) {
            long line = 1;
            for (int code = in.read(), last = 0; code >= 0 && code != 0xFFFF; last = code, code = in.read()) {
                line += code == '\r' || code == '\n' && last != '\r' ? 1 : 0;
            }
            return new DataException(Origin.line(file, line) + ": the line is not "
                    + encoding.map(_ -> "text in the named encoding").orElse("UTF-8 text")
                    + ". Name the file's encoding, as in \"" + file
                    + "(encoding=windows-1252)\" or (encoding=gbk), or save it as UTF-8 (in Excel: \"CSV UTF-8\")",
                    cause);
        } catch (IOException e) {
            return RowReader.unreadable(file, e);
        }
    }

    /** Decompresses by the first bytes, since some programs drop the ending of the name. */
    private InputStream decompressed(BufferedInputStream raw) throws IOException {
        String first = first(raw, 4);
        if (first.startsWith("\u001f\u008b")) { return new GZIPInputStream(raw, BUFFER); }
        if (first.startsWith("(\u00b5/\u00fd")) { return new ZstdInputStream(raw); }
        if (!first.isEmpty() && (compression.equals("gz") || compression.equals("zst"))) {
            throw new DataException(file + " cannot be read as ." + compression
                    + ": it is not compressed; remove this ending from its name, or copy the file again if it is damaged");
        }
        if (encoding.isEmpty()) { OtherFormat.refuse(file, first(raw, OtherFormat.LONGEST)); }
        return raw;
    }

    /** The first bytes in ISO 8859-1. */
    private static String first(BufferedInputStream in, int count) throws IOException {
        in.mark(count);
        String first = new String(in.readNBytes(count), StandardCharsets.ISO_8859_1);
        in.reset();
        return first;
    }

    /** The beginning of the text. */
    String head() {
        return read(text -> {
            char[] head = new char[HEAD];
            return new String(head, 0, IOUtils.read(text, head));
        });
    }

    <T> T read(IOFunction<Text, T> reader) {
        try (Text text = open()) {
            return reader.apply(text);
        } catch (IOException e) {
            throw RowReader.unreadable(file, e);
        }
    }

    /** Opens a JSON parser at the beginning of the file. */
    JsonParser json() { return JsonText.MAPPER.createParser(open()); }
}
