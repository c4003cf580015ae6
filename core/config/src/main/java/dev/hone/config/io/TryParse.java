package dev.hone.config.io;

import module java.base;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Parses input that may be something else. The result is empty if the input is invalid. */
public final class TryParse {
    private TryParse() {}

    /** A blank text gives a missing node. */
    public static Optional<JsonNode> json(ObjectMapper mapper, String text) {
        try {
            return Optional.of(mapper.readTree(text));
        } catch (JacksonException invalid) {
            return Optional.empty();
        }
    }

    /** Also empty if the file cannot be read. */
    public static Optional<JsonNode> json(ObjectMapper mapper, Path file) {
        try {
            return Optional.of(mapper.readTree(Files.readAllBytes(file)));
        } catch (IOException | JacksonException invalid) {
            return Optional.empty();
        }
    }

    public static Optional<Double> number(String text) {
        try {
            return Optional.of(Double.parseDouble(text));
        } catch (NumberFormatException invalid) {
            return Optional.empty();
        }
    }

    /** A glob is no valid path on Windows. */
    public static Optional<Path> path(String text) {
        try {
            return Optional.of(Path.of(text));
        } catch (InvalidPathException invalid) {
            return Optional.empty();
        }
    }
}
