package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.DataException;
import org.jspecify.annotations.Nullable;

/** The lines of a text file in UTF-8 or a detected {@link Encoding}, which end in LF, CR or both, with a look ahead. */
final class Lines implements AutoCloseable {
    /** Number of characters used to detect the encoding. */
    private static final int LOOK = 1 << 16;

    private final Path file;
    private final BufferedReader in;
    private final List<String> ahead = new ArrayList<>();
    private long number;
    /** The first line beyond ASCII, at which the encoding is detected. */
    private String sample = "";
    /** Empty for UTF-8, and if the encoding is unclear. */
    private Optional<Encoding> encoding = Optional.empty();
    private List<Encoding> possible = List.of();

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
        String line = ahead.isEmpty() ? read() : ahead.removeFirst();
        number += line == null ? 0 : 1;
        return line;
    }

    /** The next line; null at the end. */
    @Nullable
    String text() {
        String line = bytes();
        if (line == null || Encodings.isAscii(line)) { return line; }
        if (sample.isEmpty()) { detectEncoding(Stream.concat(Stream.of(line), ahead.stream()).toList()); }
        if (encoding.isEmpty()) { return decoded(line); }
        Encoding known = encoding.get();
        return known.decode(line).orElseThrow(() -> new DataException(here() + ": the line is not in " + known
                + ", as the lines from \"" + example(known) + "\" on seem to be; name the encoding as in "
                + Encodings.option(file, "NAME") + ", or save the whole file as UTF-8"));
    }

    /** @param next the lines that were read, from the first one beyond ASCII on */
    private void detectEncoding(List<String> next) {
        sample = next.getFirst();
        List<String> lines = new ArrayList<>();
        int length = 0;
        for (int i = 0; length < LOOK; i++) {
            String line = i < next.size() ? next.get(i) : readAhead();
            if (line == null) { break; }
            length += line.length() + 1;
            if (!Encodings.isAscii(line)) { lines.add(line); }
        }
        // A short line in another encoding can be valid UTF-8 by chance.
        long unicode = lines.stream().filter(line -> Encodings.decode(line, StandardCharsets.UTF_8).isPresent())
                .count();
        if (unicode * 2 >= lines.size()) { return; }
        EncodingDetector detector = new EncodingDetector(lines);
        encoding = detector.detect();
        if (encoding.isEmpty()) { possible = detector.possible(); }
    }

    /** A message with an example if the first lines are not in UTF-8, since similar encodings look the same. */
    String encodingNote() {
        ahead(LOOK);
        return encoding.map(known -> "read as " + known + "; if \"" + example(known) + "\" looks wrong, name the"
                + " encoding as in " + Encodings.option(file, "NAME")).orElse("");
    }

    private String example(Encoding known) {
        return CellReader
                .shortened(EncodingDetector.words(known.decode(sample).orElse("")).collect(Collectors.joining(" ")));
    }

    /** Decodes a line that {@link #bytes} returned as UTF-8. */
    String decoded(String line) {
        return Encodings.decode(line, StandardCharsets.UTF_8)
                .orElseThrow(() -> new DataException(here() + ": " + Encodings.problem(file, line, possible)));
    }

    /** The next lines, until they have some number of characters. A line that cannot be decoded keeps its bytes. */
    List<String> ahead(int characters) {
        List<String> texts = new ArrayList<>();
        int found = 0;
        for (int i = 0; found < characters && (i < ahead.size() || readAhead() != null); i++) {
            String line = ahead.get(i);
            if (!Encodings.isAscii(line)) {
                if (sample.isEmpty()) { detectEncoding(List.copyOf(ahead.subList(i, ahead.size()))); }
                line = (encoding.isPresent()
                        ? encoding.get().decode(line)
                        : Encodings.decode(line, StandardCharsets.UTF_8)).orElse(line);
            }
            texts.add(line);
            found += line.length() + 1;
        }
        return texts;
    }

    private @Nullable String readAhead() {
        String line = read();
        if (line != null) { ahead.add(line); }
        return line;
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
