package dev.hone.testkit;

import module java.base;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Locates the golden fixtures: the folder of the environment variable {@code HONE_GOLDEN} when it is set, else the
 * copies in this module. Both have one layout, and nothing about a fixture may be hard-coded in a test.
 */
public final class Golden {
    private static final JsonMapper JSON = new JsonMapper();

    private Golden() {}

    /** The root folder of the fixtures. */
    public static Path root() {
        String chosen = System.getenv("HONE_GOLDEN");
        if (chosen != null && !chosen.isBlank()) { return Path.of(chosen); }
        return Clone.path("testkit/src/main/resources/golden");
    }

    /** A file or folder below the root, for example {@code path("models", "llama")}. */
    public static Path path(String first, String... more) {
        return Stream.of(more).reduce(root().resolve(first), Path::resolve, Path::resolve);
    }

    /**
     * The sorted sub-folders of a folder below the root, for example every tokenizer of {@code folders("tokenizers")}.
     */
    public static List<Path> folders(String name) {
        try (Stream<Path> children = Files.list(root().resolve(name))) {
            return children.filter(Files::isDirectory).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A JSON file read whole. */
    public static JsonNode json(Path file) { return JSON.readTree(file.toFile()); }
}
