package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Sha256;

/**
 * Size and digest of a data file when the run read it.
 *
 * @param path the path as the user specified it
 * @param bytes file size
 * @param sha256 SHA-256 in lower-case hexadecimal digits
 */
public record FileDigest(String path, long bytes, String sha256) {
    /**
     * Reads a file once and computes its digest.
     *
     * @throws java.io.UncheckedIOException if the file cannot be read
     */
    public static FileDigest of(Path path) {
        try (InputStream raw = Files.newInputStream(path);
                DigestInputStream digested = new DigestInputStream(raw, Sha256.newDigest())) {
            long bytes = digested.transferTo(OutputStream.nullOutputStream());
            return new FileDigest(path.toString(), bytes,
                    HexFormat.of().formatHex(digested.getMessageDigest().digest()));
        } catch (IOException failure) {
            throw AtomicFiles.unreadable(path, failure);
        }
    }
}
