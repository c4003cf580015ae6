package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubFolder;

/**
 * Computes digests of model and adapter folders. Two folders have the same digest if their configuration and weights
 * are equal. Each folder is read once.
 */
public final class FolderDigests {
    private final Map<Path, String> known = new HashMap<>();

    /** Returns a SHA-256 over the digests of all configuration and weight files. */
    public String of(Path folder) {
        return known.computeIfAbsent(folder.toAbsolutePath().normalize(), FolderDigests::read);
    }

    private static String read(Path folder) {
        MessageDigest digest = FileDigest.newSha256();
        List<Path> pickled = HubFolder.pickledWeights(folder);
        try (Stream<Path> files = Files.list(folder)) {
            files.filter(file -> file.toString().endsWith(".safetensors") || file.endsWith("config.json")
                    || file.endsWith(AdapterFolder.CONFIG) || pickled.contains(file)).sorted()
                    .forEach(file -> digest.update(FileDigest.of(file).sha256().getBytes(StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list " + folder, e);
        }
        return HexFormat.of().formatHex(digest.digest());
    }
}
