package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.DataException;
import org.jspecify.annotations.Nullable;

/** The lines of a text file in UTF-8 or Windows-1252, which end in LF, CR or both, with a look ahead. */
final class Lines implements AutoCloseable {
    /** Number of characters used to detect the encoding. */
    private static final int LOOK = 1 << 16;

    private final Path file;
    private final BufferedReader in;
    private final Deque<String> ahead = new ArrayDeque<>();
    private long number;
    /** The first line beyond ASCII, at which the encoding is detected. */
    private String sample = "";
    private boolean windows1252;

    Lines(Path file, InputStream in) {
        this.file = file;
        // ISO 8859-1 keeps every byte, so that an error in UTF-8 affects only its own line.
        this.in = new BufferedReader(new LineLimit(file, new InputStreamReader(in, StandardCharsets.ISO_8859_1)),
                1 << 16);
    }

    /** Rejects a file without line breaks before it fills the memory. */
    private static final class LineLimit extends FilterReader {
        private static final int LONGEST = 1 << 26;
        private final Path file;
        private int length;

        LineLimit(Path file, Reader in) {
            super(in);
            this.file = file;
        }

        @Override public int read(char[] buffer, int from, int count) throws IOException {
            int read = super.read(buffer, from, count);
            int open = from + read - 1; // back to the last line break
            while (open >= from && buffer[open] != '\n' && buffer[open] != '\r') { open--; }
            length = open < from ? length + Math.max(0, read) : from + read - 1 - open;
            if (length > LONGEST) {
                throw new DataException(file + " has a line of more than " + LONGEST
                        + " characters: expected rows separated by line breaks; check that this is a text file");
            }
            return read;
        }
    }

    /** The next line in ISO 8859-1, which has a character for each byte; null at the end. */
    @Nullable
    String bytes() {
        String line = ahead.isEmpty() ? read() : ahead.remove();
        number += line == null ? 0 : 1;
        return line;
    }

    /** The next line; null at the end. */
    @Nullable
    String text() {
        String line = bytes();
        if (line == null || Encodings.isAscii(line)) { return line; }
        detectEncoding(line);
        if (!windows1252) { return decoded(line); }
        return Encodings.windows1252(line).orElseThrow(() -> new DataException(here()
                + ": the line is not in Windows-1252, as earlier lines are; save the whole file as UTF-8"));
    }

    private void detectEncoding(String line) {
        if (!sample.isEmpty()) { return; }
        sample = line;
        ByteBuffer bytes = ByteBuffer.wrap(line.getBytes(StandardCharsets.ISO_8859_1));
        windows1252 = StandardCharsets.UTF_8.newDecoder().decode(bytes, CharBuffer.allocate(line.length()), true)
                .isError()
                && Encodings.isWindows1252(Stream.concat(Stream.of(line), ahead(LOOK).stream()).toList());
    }

    /** A message with an example if the first lines are in Windows-1252, since similar encodings look the same. */
    String encodingNote() {
        ahead(LOOK).stream().filter(line -> !Encodings.isAscii(line)).findFirst().ifPresent(this::detectEncoding);
        if (!windows1252) { return ""; }
        String words = Stream.of(Encodings.windows1252(sample).orElse("").split("[\\s,;\"]+"))
                .filter(word -> !Encodings.isAscii(word)).collect(Collectors.joining(" "));
        return "read as Windows-1252; if \"" + CellReader.shortened(words) + "\" looks wrong, save the file as UTF-8";
    }

    /** Decodes a line that {@link #bytes} returned. */
    String decoded(String line) {
        byte[] bytes = line.getBytes(StandardCharsets.ISO_8859_1);
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new DataException(here() + ": " + Encodings.problem(bytes)
                    + "; save the file as UTF-8 (in Excel \"CSV UTF-8\"), or convert it with iconv", e);
        }
    }

    /** The next lines as {@link #bytes} returns them, until they have some number of characters. */
    List<String> ahead(int characters) {
        int found = ahead.stream().mapToInt(String::length).sum();
        while (found < characters) {
            String line = read();
            if (line == null) { break; }
            ahead.add(line);
            found += line.length() + 1;
        }
        return List.copyOf(ahead);
    }

    private @Nullable String read() {
        try {
            return in.readLine();
        } catch (IOException e) {
            throw RowReader.unreadable(file, e);
        }
    }

    /** The place of the line that was read last. */
    Origin here() { return Origin.line(file, number); }

    @Override public void close() throws IOException { in.close(); }
}
