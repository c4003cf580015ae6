package dev.hone.tensor.quantised;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.gguf.GgmlType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PackedCacheTest {
    private static final int ROWS = 1030;

    @TempDir
    Path folder;

    /** The checksum of the tiles of a seeded matrix. */
    private static long packed(GgmlType type, int seed, Optional<PackedCache> cache) {
        byte[] blocks = new byte[ROWS * 512 / type.count() * type.bytes()];
        new Random(seed).nextBytes(blocks);
        for (int i = 0; i < blocks.length; i++) { blocks[i] &= 0x3f; } // finite scales
        try (Scope scope = Scope.open();
                PackedMatrix matrix = Packing.of(
                        new BlockMatrix(type,
                                Tensors.copyOf(MemorySegment.ofArray(blocks), DType.UINT8, ROWS, blocks.length / ROWS)),
                        cache).orElseThrow()) {
            assertThat(matrix.isFinite()).isTrue();
            Checksum sum = new CRC32C();
            sum.update(matrix.memory().asByteBuffer());
            return sum.getValue();
        }
    }

    private long cached(int seed) { return packed(GgmlType.Q4_K, seed, Optional.of(new PackedCache(folder, 0))); }

    private static long fresh(int seed) { return packed(GgmlType.Q4_K, seed, Optional.empty()); }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    @Test
    void theSecondStartReadsTheFileAndOtherWeightsGetTheirOwn() throws IOException {
        assertThat(cached(1)).isEqualTo(fresh(1));
        Path file = files().getFirst();
        Files.write(file, new byte[1], StandardOpenOption.APPEND); // a mark that a new file would lack
        long marked = Files.size(file);
        assertThat(cached(1)).isEqualTo(fresh(1));
        assertThat(file).hasSize(marked);
        assertThat(cached(2)).isEqualTo(fresh(2)).isNotEqualTo(fresh(1));
        assertThat(files()).hasSize(2);
    }

    @Test
    void aDamagedShortOrForeignFileIsMadeAgain() throws IOException {
        cached(2);
        byte[] foreign = Files.readAllBytes(files().getFirst());
        Files.delete(files().getFirst());
        cached(1);
        Path file = files().getFirst();
        byte[] intact = Files.readAllBytes(file);
        byte[] flipped = intact.clone();
        flipped[intact.length / 2] ^= 1;
        for (byte[] bytes : List.of(flipped, Arrays.copyOf(intact, 1000), new byte[0], foreign)) {
            Files.write(file, bytes);
            assertThat(cached(1)).isEqualTo(fresh(1));
            assertThat(files()).containsExactly(file);
            assertThat(Files.readAllBytes(file)).isEqualTo(intact);
        }
    }

    @Test
    void aFullOrUnwritableCacheChangesNothing() throws IOException {
        assertThat(packed(GgmlType.Q4_K, 1, Optional.of(new PackedCache(folder, Long.MAX_VALUE)))).isEqualTo(fresh(1));
        assertThat(files()).isEmpty();
        Path blocked = Files.createFile(folder.resolve("no-folder")).resolve("packed");
        assertThat(packed(GgmlType.Q4_K, 1, Optional.of(new PackedCache(blocked, 0)))).isEqualTo(fresh(1));
    }

    @Test
    void filesThatWereNotUsedForWeeksGoWhenAnotherIsWritten() throws IOException {
        cached(1);
        Path unused = files().getFirst();
        cached(2);
        for (Path file : files()) { Files.setLastModifiedTime(file, FileTime.from(Instant.EPOCH)); }
        cached(2);
        cached(3);
        assertThat(files()).hasSize(2).doesNotContain(unused);
    }

    /** If this fails, raise {@code PackedCache.FORMAT}, because users have files with the former tiles. */
    @Test
    void theTilesAreThoseOfTheFormat() {
        assertThat(Stream.of(GgmlType.values()).filter(GgmlType::isQuantised)
                .mapToLong(type -> packed(type, 1, Optional.empty())).sum()).isEqualTo(23_079_577_766L);
    }
}
