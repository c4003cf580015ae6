package dev.hone.hub;

import module java.base;
import dev.hone.config.io.AtomicFiles;

/** Data sets that come with Hone, named {@code builtin:NAME}. */
final class BuiltInData {
    static final String PREFIX = "builtin:";
    private static final List<String> NAMES = List.of(PREFIX + "safety");

    private BuiltInData() {}

    /** Writes the rows into a cache folder, unless they are there, and returns their file. */
    static Path file(String name, Path folder) {
        if (!NAMES.contains(name)) {
            throw new HubException("there is no data set " + name + ", expected " + String.join(" or ", NAMES));
        }
        String resource = name.substring(PREFIX.length()) + ".jsonl";
        Path file = folder.resolve(resource);
        try (InputStream stream = BuiltInData.class.getResourceAsStream(resource)) {
            byte[] rows = Objects.requireNonNull(stream, resource).readAllBytes();
            if (!Files.isRegularFile(file) || !Arrays.equals(rows, AtomicFiles.read(file))) {
                AtomicFiles.createFolder(folder);
                AtomicFiles.replace(file, rows);
            }
            return file;
        } catch (IOException e) {
            throw AtomicFiles.unwritable(file, e);
        }
    }
}
