package dev.hone.model;

import module java.base;
import dev.hone.tensor.gguf.GgufFile;

/**
 * Presents a GGUF file as a model folder. The configuration, tokenizer and chat template are extracted once into the
 * cache, with a text file that contains the path of the weights.
 */
public final class GgufFolder {
    /** Name of the text file with the GGUF file's path. */
    private static final String SOURCE = "weights.txt";

    private GgufFolder() {}

    /**
     * The extracted folder of a GGUF file, or of a {@code .pth} file of RWKV; any other path is returned unchanged.
     * Each part of a split file stands for the whole model.
     *
     * @throws ModelException if the architecture is not supported
     * @throws dev.hone.tensor.gguf.GgufException if the file is damaged
     * @throws dev.hone.text.DataException if the tokenizer is not supported
     */
    public static Path of(Path path) {
        if (!GgufFile.isOne(path)) { return RwkvFolder.of(path); }
        Path first = GgufFile.parts(path).getFirst();
        return DerivedFolder.of(Files.exists(first) ? first : path, "gguf", "2", GgufFolder::extract);
    }

    private static void extract(Path file, Path made) throws IOException {
        try (GgufFile gguf = GgufFile.open(file)) {
            HubFolder.write(made.resolve("config.json"), GgufArchitecture.of(gguf).config(gguf));
            HubFolder.write(made.resolve(GgufGeneration.FILE), GgufGeneration.config(gguf.metadata()));
            GgufTokenizer.write(gguf.metadata(), made);
            Files.writeString(made.resolve(SOURCE), file.toString());
        }
    }

    /** The GGUF file with the weights of an extracted folder, or its first part; empty for any other folder. */
    public static Optional<Path> weights(Path folder) {
        Path source = folder.resolve(SOURCE);
        try {
            return DerivedFolder.isOne(folder) && Files.isRegularFile(source)
                    ? Optional.of(Path.of(Files.readString(source)))
                    : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(source + " cannot be read: " + e.getMessage(), e);
        }
    }
}
