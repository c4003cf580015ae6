package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.DataException;
import org.jspecify.annotations.Nullable;

/** The lines of a text file in UTF-8, which end in LF, CR or both, with a look ahead. */
final class Lines implements AutoCloseable {
    private final Path file;
    private final BufferedReader in;
    private final Deque<String> ahead = new ArrayDeque<>();
    private long number;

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
        return line == null || isAscii(line) ? line : decoded(line);
    }

    private static boolean isAscii(String line) {
        for (int i = 0; i < line.length(); i++) { if (line.charAt(i) >= 0x80) { return false; } }
        return true;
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
