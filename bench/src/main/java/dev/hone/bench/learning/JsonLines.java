package dev.hone.bench.learning;

import module java.base;
import tools.jackson.databind.json.JsonMapper;

/** Writes JSON Lines files. */
final class JsonLines {
    static final JsonMapper JSON = new JsonMapper();

    private JsonLines() {}

    static void write(Path file, List<? extends Map<String, ?>> rows) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, rows.stream().map(JSON::writeValueAsString).toList());
    }

    static void texts(Path file, String column, List<String> texts) throws IOException {
        write(file, texts.stream().map(text -> Map.of(column, text)).toList());
    }
}
