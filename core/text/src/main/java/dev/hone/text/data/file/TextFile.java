package dev.hone.text.data.file;

import module java.base;
import com.github.luben.zstd.ZstdInputStream;
import dev.hone.text.DataException;
import tools.jackson.core.JsonParser;

/**
 * Opens a text file as UTF-8, from any supported compression and encoding.
 *
 * @param compression the ending of its name, {@code gz} or {@code zst}, or any other text if it has none
 * @param encoding the one that the user has named
 */
record TextFile(Path file, String compression, Optional<Charset> encoding) {
    private static final int BUFFER = 1 << 16;
    private static final int HEAD = 1 << 18;

    /** Whether the content is Parquet in spite of the name. */
    boolean isParquet() {
        try (BufferedInputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            return first(in, 4).equals("PAR1");
        } catch (IOException e) {
            throw RowReader.unreadable(file, e);
        }
    }

    /** Opens the file from its beginning. */
    InputStream open() {
        try {
            BufferedInputStream raw = new BufferedInputStream(Files.newInputStream(file), BUFFER);
            try {
                return Encodings.utf8(new BufferedInputStream(decompressed(raw), BUFFER), file, encoding);
            } catch (IOException | RuntimeException e) {
                raw.close();
                throw e;
            }
        } catch (IOException e) {
            throw RowReader.unreadable(file, e);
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
        OtherFormat.refuse(file, first(raw, OtherFormat.LONGEST));
        return raw;
    }

    /** The first bytes in ISO 8859-1. */
    private static String first(BufferedInputStream in, int count) throws IOException {
        in.mark(count);
        String first = new String(in.readNBytes(count), StandardCharsets.ISO_8859_1);
        in.reset();
        return first;
    }

    /** The beginning of the text; invalid bytes are replaced. */
    String head() {
        try (InputStream in = open()) {
            return new String(in.readNBytes(HEAD), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw RowReader.unreadable(file, e);
        }
    }

    /** The lines at the beginning of the text. */
    List<String> firstLines() {
        try (Lines lines = new Lines(file, open())) {
            return lines.ahead(HEAD);
        } catch (IOException e) {
            throw RowReader.unreadable(file, e);
        }
    }

    /** Opens a JSON parser at the beginning of the file. */
    JsonParser json() { return JsonText.MAPPER.createParser(open()); }
}
