package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubFolder;

/**
 * Computes digests of model and adapter folders. Two folders have the same digest if their configuration and weights
 * are equal. Each folder is read once.
 */
public final class FolderDigests {
    /** A smaller file could be read and changed again within one tick of the file system's clock. */
    static final int LARGE_BYTES = 64 << 20;
    private static final int CHUNK_BYTES = 1 << 18;
    /** The SHA-256 of large files. The stages of a pipeline read the same models. */
    private static final Map<Version, String> OF_LARGE_FILES = new ConcurrentHashMap<>();

    private final Map<Path, String> known = new HashMap<>();

    private record Version(Path file, Optional<Object> inode, long bytes, FileTime modified) {}

    private interface Reader {
        String digest(Path file) throws IOException;
    }

    /** Returns a SHA-256 over the digests of all configuration and weight files. */
    public String of(Path folder) {
        return known.computeIfAbsent(folder.toAbsolutePath().normalize(), each -> read(each, FolderDigests::sha256));
    }

    /** Like {@link #of}, but from checksums. Without instructions for SHA-256, these are over ten times as fast. */
    static String checksum(Path folder) { return read(folder, FolderDigests::checksums); }

    private static String read(Path folder, Reader reader) {
        MessageDigest digest = FileDigest.newSha256();
        for (Path file : files(folder)) {
            try {
                digest.update(reader.digest(file).getBytes(StandardCharsets.UTF_8));
            } catch (IOException failure) {
                throw RunFiles.unreadable(file, failure);
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    private static List<Path> files(Path folder) {
        List<Path> pickled = HubFolder.pickledWeights(folder);
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".safetensors") || file.endsWith("config.json")
                    || file.endsWith(AdapterFolder.CONFIG) || pickled.contains(file)).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list " + folder, e);
        }
    }

    private static String sha256(Path file) throws IOException {
        BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
        if (found.size() < LARGE_BYTES) { return FileDigest.of(file).sha256(); }
        Version version = new Version(file, Optional.ofNullable(found.fileKey()), found.size(),
                found.lastModifiedTime());
        return OF_LARGE_FILES.computeIfAbsent(version, _ -> FileDigest.of(file).sha256());
    }

    /** The CRC-32C after each chunk of a file. */
    private static String checksums(Path file) throws IOException {
        StringBuilder all = new StringBuilder();
        CRC32C checksum = new CRC32C();
        byte[] chunk = new byte[CHUNK_BYTES];
        try (InputStream in = Files.newInputStream(file)) {
            for (int bytes; (bytes = in.readNBytes(chunk, 0, chunk.length)) > 0;) {
                checksum.update(chunk, 0, bytes);
                all.append(HexFormat.of().toHexDigits((int) checksum.getValue()));
            }
        }
        return all.toString();
    }
}
