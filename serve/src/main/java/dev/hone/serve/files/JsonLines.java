package dev.hone.serve.files;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.serve.ApiException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Reads JSON Lines: one object per line; blank lines are allowed. */
public final class JsonLines {
    private static final JsonMapper JSON = JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();
    /** Maximum length of a line. A file with a longer line is probably not JSON Lines. */
    private static final int LONGEST = 64 << 20;

    private JsonLines() {}

    /** Receives the lines of a file. */
    @FunctionalInterface
    public interface Reader {
        /**
         * @param number from 1
         * @param row empty if the line is not a JSON object
         * @param problem reason for an empty row
         * @return whether to continue reading
         */
        boolean line(long number, Optional<ObjectNode> row, String problem) throws IOException;
    }

    /** Passes each non-blank line to the reader. */
    public static void read(Path file, Reader reader) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16)) {
            ByteArrayOutputStream line = new ByteArrayOutputStream();
            long number = 1;
            boolean first = true;
            for (int each = in.read();; each = in.read()) {
                if (each != '\n' && each >= 0) {
                    if (line.size() == LONGEST) {
                        reader.line(number, Optional.empty(), "it is longer than " + (LONGEST >> 20) + " MB");
                        return;
                    }
                    line.write(each);
                    continue;
                }
                byte[] bytes = line.toByteArray();
                line.reset();
                if (first && bytes.length >= 3 && bytes[0] == (byte) 0xEF && bytes[1] == (byte) 0xBB
                        && bytes[2] == (byte) 0xBF) {
                    bytes = Arrays.copyOfRange(bytes, 3, bytes.length); // skip the byte order mark of Windows programs
                }
                first = false;
                if (!blank(bytes) && !object(number, bytes, reader)) { return; }
                if (each < 0) { return; }
                number++;
            }
        }
    }

    private static boolean blank(byte[] line) {
        for (byte each : line) { if (each != ' ' && each != '\t' && each != '\r') { return false; } }
        return true;
    }

    private static boolean object(long number, byte[] line, Reader reader) throws IOException {
        try {
            JsonNode value = JSON.readTree(line);
            return value instanceof ObjectNode row
                    ? reader.line(number, Optional.of(row), "")
                    : reader.line(number, Optional.empty(), "it is a JSON " + kind(value) + ", not an object");
        } catch (JacksonException broken) {
            String column = broken.getLocation() == null || broken.getLocation().getColumnNr() < 1
                    ? ""
                    : " at column " + broken.getLocation().getColumnNr();
            return reader.line(number, Optional.empty(), "it is not valid JSON" + column);
        }
    }

    /** Returns the JSON type of a value: object, array, string, number, boolean or null. */
    public static String kind(JsonNode value) {
        return switch (value.getNodeType()) {
            case MISSING -> "nothing";
            default -> value.getNodeType().name().toLowerCase(Locale.ROOT);
        };
    }

    /** @throws ApiException for the first line that is not a JSON object */
    static void require(Path file) {
        boolean[] any = {false};
        try {
            read(file, (number, row, problem) -> {
                any[0] = true;
                if (row.isEmpty()) {
                    throw ApiException.badField("file", "line " + number
                            + " of the file is not a row: " + problem
                            + ". Expected JSON Lines: one JSON object on each line, in UTF-8")
                            .code("invalid_file_format");
                }
                return true;
            });
        } catch (IOException failure) {
            throw AtomicFiles.unreadable(file, failure);
        }
        if (!any[0]) {
            throw ApiException.badField("file", "the file is empty. Expected JSON Lines: one JSON object on each line")
                    .code("invalid_file_format");
        }
    }
}
