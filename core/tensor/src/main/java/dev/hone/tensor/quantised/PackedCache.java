package dev.hone.tensor.quantised;

import static java.nio.file.StandardOpenOption.WRITE;

import module java.base;
import dev.hone.tensor.gguf.GgmlType;

/**
 * Keeps packed matrices of GGUF files in a folder, because reading them is faster than packing them. A file's
 * name has checksums of the source's blocks, so no file is stale. It ends with a checksum of its name and its tiles. A
 * damaged or missing file only costs time.
 */
public final class PackedCache {
    /** Must grow with each change of the tiles' content. */
    private static final int FORMAT = 1;
    private static final long LEAST_BYTES = 1 << 16;
    private static final Duration KEPT = Duration.ofDays(14);
    /** Bytes of the disk that stay free for models and checkpoints. */
    private static final long RESERVE = 20L << 30;

    private final Path folder;
    private final long reserve;
    private boolean tidied;

    public PackedCache(Path folder) { this(folder, RESERVE); }

    PackedCache(Path folder, long reserve) {
        this.folder = folder;
        this.reserve = reserve;
    }

    PackedMatrix matrix(GgmlType type, MemorySegment blocks, PackedLayout layout, Supplier<PackedMatrix> pack) {
        long bytes = (long) layout.tiles() * layout.tileBytes();
        if (bytes < LEAST_BYTES || Math.max(bytes, blocks.byteSize()) > Integer.MAX_VALUE / 2) { return pack.get(); }
        Path file = folder.resolve(FORMAT + "-" + type + "-" + layout.rows() + "x" + layout.columns() + "-"
                + Long.toHexString(sum(new CRC32C(), blocks) << Integer.SIZE | sum(new CRC32(), blocks)));
        return read(file, layout, bytes).orElseGet(() -> {
            PackedMatrix packed = pack.get();
            if (packed.isFinite()) { write(file, packed.memory().asSlice(0, bytes)); }
            return packed;
        });
    }

    private static long sum(Checksum checksum, MemorySegment bytes) {
        checksum.update(bytes.asByteBuffer());
        return checksum.getValue();
    }

    private static ByteBuffer ending(Path file, MemorySegment tiles) {
        Checksum named = new CRC32C();
        named.update(String.valueOf(file.getFileName()).getBytes(StandardCharsets.UTF_8));
        return ByteBuffer.allocate(Long.BYTES).putLong(0, sum(named, tiles));
    }

    private static Optional<PackedMatrix> read(Path file, PackedLayout layout, long bytes) {
        try (FileChannel in = FileChannel.open(file)) {
            ByteBuffer ending = ByteBuffer.allocate(Long.BYTES);
            if (!fill(in, bytes, ending)) { return Optional.empty(); }
            long size = layout.tileBytes();
            PackedMatrix matrix = TileWriter.fill(layout, new int[0], (memory, from,
                    end) -> fill(in, from * size, memory.asSlice(from * size, (end - from) * size).asByteBuffer()));
            if (matrix.isFinite() && ending.flip().equals(ending(file, matrix.memory().asSlice(0, bytes)))) {
                boolean _ = file.toFile().setLastModified(System.currentTimeMillis());
                return Optional.of(matrix);
            }
            matrix.close();
            return Optional.empty();
        } catch (IOException missing) {
            return Optional.empty();
        }
    }

    /** Returns whether the file had enough bytes. */
    private static boolean fill(FileChannel in, long start, ByteBuffer buffer) {
        try {
            while (buffer.hasRemaining()) { if (in.read(buffer, start + buffer.position()) < 0) { return false; } }
            return true;
        } catch (IOException unreadable) {
            return false;
        }
    }

    private void write(Path file, MemorySegment tiles) {
        try {
            Files.createDirectories(folder);
            if (!tidied) { tidy(); }
            if (folder.toFile().getUsableSpace() < reserve) { return; }
            Path partial = Files.createTempFile(folder, null, null); // only its owner can read it
            try {
                try (FileChannel out = FileChannel.open(partial, WRITE)) {
                    ByteBuffer[] parts = {tiles.asByteBuffer(), ending(file, tiles)};
                    while (parts[1].hasRemaining()) { out.write(parts); }
                }
                Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(partial);
            }
        } catch (IOException | DirectoryIteratorException fullOrReadOnly) {
            // the next start packs the matrix again
        }
    }

    private void tidy() throws IOException {
        tidied = true;
        long oldest = Instant.now().minus(KEPT).toEpochMilli();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) { if (file.toFile().lastModified() < oldest) { Files.deleteIfExists(file); } }
        }
    }
}
