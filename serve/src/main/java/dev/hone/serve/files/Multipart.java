package dev.hone.serve.files;

import module java.base;
import dev.hone.serve.ApiException;

/**
 * Parses a {@code multipart/form-data} body as a stream, so that large files are written to disk without being held in
 * memory. Parts can have any order, and the body's length can be unknown.
 */
public final class Multipart {
    private static final int HEADER = 8 << 10;
    private static final int PARTS = 32;
    private static final Pattern PARAMETER = Pattern
            .compile(";\\s*([\\w*]+)=(?:\"((?:[^\"\\\\]|\\\\.)*)\"|([^;\\s]*))");

    private final InputStream in;
    private final byte[] delimiter;
    private final byte[] buffer = new byte[1 << 16];
    private int at;
    private int end;
    private boolean over;
    private int parts;
    /** The current part; initially the preamble before the first boundary. */
    private Body open = new Body();

    /**
     * A part of the form.
     *
     * @param filename chosen by the client; only a label
     * @param body must be read before the next part
     */
    public record Part(String name, Optional<String> filename, InputStream body) {
        private static final int TEXT = 64 << 10;

        /** The text of a field without a file. */
        public String text() throws IOException {
            byte[] bytes = body.readNBytes(TEXT + 1);
            if (bytes.length > TEXT) { throw ApiException.badField(name, name + " is longer than " + TEXT + " bytes"); }
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    /**
     * @param contentType header of the request with the boundary
     * @throws ApiException for another content type
     */
    public Multipart(InputStream in, String contentType) {
        String boundary = parameters(contentType).getOrDefault("boundary", "");
        if (!contentType.toLowerCase(Locale.ROOT).startsWith("multipart/form-data") || boundary.isEmpty()
                || boundary.length() > 200) {
            throw ApiException.of(415, "the content type is '" + contentType.replaceAll("\\p{Cntrl}", " ")
                    + "', expected multipart/form-data with a boundary");
        }
        this.in = in;
        this.delimiter = ("\r\n--" + boundary).getBytes(StandardCharsets.ISO_8859_1);
        // the first boundary has no line break before it unless there is a preamble
        buffer[0] = '\r';
        buffer[1] = '\n';
        end = 2;
    }

    /** Returns the next part; empty after the last one. Skips the unread rest of the previous part. */
    public Optional<Part> next() throws IOException {
        open.transferTo(OutputStream.nullOutputStream());
        if (over) { return Optional.empty(); }
        String mark = line();
        if (mark.startsWith("--")) {
            over = true;
            in.transferTo(OutputStream.nullOutputStream());
            return Optional.empty();
        }
        if (++parts > PARTS) { throw ApiException.badField("body", "the form has more than " + PARTS + " parts"); }
        Map<String, String> disposition = Map.of();
        for (String header = line(); !header.isEmpty(); header = line()) {
            if (header.toLowerCase(Locale.ROOT).startsWith("content-disposition:")) {
                disposition = parameters(header);
            }
        }
        open = new Body();
        return Optional.of(new Part(disposition.getOrDefault("name", ""),
                Optional.ofNullable(disposition.get("filename")), open));
    }

    private static Map<String, String> parameters(String header) {
        Map<String, String> found = new HashMap<>();
        Matcher each = PARAMETER.matcher(header);
        while (each.find()) {
            String quoted = each.group(2);
            found.put(each.group(1).toLowerCase(Locale.ROOT), quoted == null
                    ? each.group(3)
                    : quoted.replace("%22", "\"").replaceAll("\\\\([\"\\\\])", "$1"));
        }
        return found;
    }

    private String line() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        while (true) {
            if (at == end) { fill(); }
            if (at == end) { throw broken(); }
            byte each = buffer[at++];
            if (each == '\n') { return line.toString(StandardCharsets.UTF_8).stripTrailing(); }
            if (line.size() == HEADER) { throw ApiException.badField("body", "a header of the form is too long"); }
            line.write(each);
        }
    }

    private static ApiException broken() {
        return ApiException.badField("body", "the form ends in the middle of a part: send it again");
    }

    /** Moves the unread bytes to the start of the buffer and reads more. */
    private void fill() throws IOException {
        System.arraycopy(buffer, at, buffer, 0, end - at);
        end -= at;
        at = 0;
        int read = in.read(buffer, end, buffer.length - end);
        if (read > 0) { end += read; }
    }

    /** Reads the bytes up to the next boundary. */
    private final class Body extends InputStream {
        private boolean done;

        @Override public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override public int read(byte[] to, int offset, int length) throws IOException {
            if (length == 0) { return 0; }
            while (!done) {
                int found = boundary();
                int ready = (found >= 0 ? found : Math.max(at, end - delimiter.length + 1)) - at;
                if (ready > 0) {
                    int count = Math.min(ready, length);
                    System.arraycopy(buffer, at, to, offset, count);
                    at += count;
                    return count;
                }
                if (found >= 0) {
                    at += delimiter.length;
                    done = true;
                } else {
                    int before = end - at;
                    fill();
                    if (end - at == before) { throw broken(); }
                }
            }
            return -1;
        }

        /** Returns the position of the next boundary in the buffer; -1 if the buffer does not contain it yet. */
        private int boundary() {
            for (int from = at; from <= end - delimiter.length; from++) {
                if (buffer[from] == '\r'
                        && Arrays.equals(buffer, from, from + delimiter.length, delimiter, 0, delimiter.length)) {
                    return from;
                }
            }
            return -1;
        }
    }
}
