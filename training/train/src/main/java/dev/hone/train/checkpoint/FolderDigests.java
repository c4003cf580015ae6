package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Sha256;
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
    /** The stages of a pipeline read the same models. */
    private static final Map<Version, Digests> OF_LARGE_FILES = new ConcurrentHashMap<>();

    private final Map<Path, String> known = new HashMap<>();

    private record Version(Path file, Optional<Object> inode, long bytes, FileTime modified) {}

    /** @param checksums the CRC-32C after each chunk of the file */
    private record Digests(Optional<String> sha256, String checksums) {}

    /** Returns a SHA-256 over the digests of all configuration and weight files. */
    public String of(Path folder) {
        return known.computeIfAbsent(folder.toAbsolutePath().normalize(),
                each -> combine(each, file -> digests(file, true).sha256().orElseThrow()));
    }

    /** Like {@link #of}, but from checksums. Without instructions for SHA-256, these are over ten times as fast. */
    public static String checksum(Path folder) {
        return combine(folder.toAbsolutePath().normalize(), FolderDigests::fileChecksum);
    }

    /** The checksums of a file's chunks. */
    public static String fileChecksum(Path file) { return digests(file, false).checksums(); }

    private static String combine(Path folder, Function<Path, String> ofFile) {
        return Sha256
                .hex(files(folder).stream().map(ofFile).collect(Collectors.joining()).getBytes(StandardCharsets.UTF_8));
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

    private static Digests digests(Path file, boolean withSha256) {
        try {
            BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
            Version version = new Version(file, Optional.ofNullable(found.fileKey()), found.size(),
                    found.lastModifiedTime());
            Digests stored = OF_LARGE_FILES.get(version);
            if (stored != null && (stored.sha256().isPresent() || !withSha256)) { return stored; }
            Digests read = read(file, withSha256);
            if (found.size() >= LARGE_BYTES) { OF_LARGE_FILES.put(version, read); }
            return read;
        } catch (IOException failure) {
            throw AtomicFiles.unreadable(file, failure);
        }
    }

    private static Digests read(Path file, boolean withSha256) throws IOException {
        MessageDigest sha256 = Sha256.newDigest();
        CRC32C checksum = new CRC32C();
        StringBuilder checksums = new StringBuilder();
        byte[] chunk = new byte[CHUNK_BYTES];
        try (InputStream in = Files.newInputStream(file)) {
            for (int bytes; (bytes = in.readNBytes(chunk, 0, chunk.length)) > 0;) {
                if (withSha256) { sha256.update(chunk, 0, bytes); }
                checksum.update(chunk, 0, bytes);
                checksums.append(HexFormat.of().toHexDigits((int) checksum.getValue()));
            }
        }
        return new Digests(withSha256 ? Optional.of(HexFormat.of().formatHex(sha256.digest())) : Optional.empty(),
                checksums.toString());
    }
}
