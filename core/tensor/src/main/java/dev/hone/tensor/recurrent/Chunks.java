package dev.hone.tensor.recurrent;

import module java.base;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * Packed rows in chunks of equal size, for a {@link GatedRecurrence}. Each chunk continues one earlier chunk or begins a
 * sequence. A chunk ends where a branch begins, so a shared prefix is computed once. The chunks are sorted by level,
 * which is the number of chunks before them in their sequence.
 *
 * @param size C, rows of a chunk, with padding
 * @param levels the number of chunks in each level
 * @param rows [n·C] int64, the packed row at each place of the chunks; T for padding
 * @param places [T] int64, the place of each packed row
 * @param previous [n] int64, the chunk that each one continues, counted within its level; 0 in the first level
 * @param last [N] int64, the chunk with the last row of each sequence
 */
public record Chunks(int size, long[] levels, Tensor rows, Tensor places, Tensor previous, Tensor last) {
    /** The most rows of a chunk on a CPU. Smaller chunks need fewer multiplications and less padding. */
    public static final int CPU_ROWS = 32;
    /** On a GPU, larger chunks need fewer launches. */
    private static final int GPU_ROWS = 64;
    private static final int STEP = 16;

    /**
     * Splits rows into chunks. The open scope owns the tensors.
     *
     * @param predecessors [T] the row before each row, which comes earlier; -1 for the first row of a sequence
     * @param starts [N+1] offsets of the sequences
     */
    public static Chunks of(int[] predecessors, int[] starts, Device device) {
        int[] chunkOf = new int[predecessors.length];
        List<Chunk> chunks = split(predecessors, device.equals(Device.CPU) ? CPU_ROWS : GPU_ROWS, chunkOf);
        int size = Math.ceilDiv(chunks.stream().mapToInt(chunk -> chunk.length).max().orElse(1), STEP) * STEP;
        List<Chunk> sorted = chunks.stream().sorted(Comparator.comparingInt(chunk -> chunk.level)).toList();
        long[] levels = new long[sorted.getLast().level + 1];
        int[] rows = new int[sorted.size() * size];
        int[] places = new int[predecessors.length];
        int[] previous = new int[sorted.size()];
        Arrays.fill(rows, predecessors.length);
        for (int n = 0; n < sorted.size(); n++) {
            Chunk chunk = sorted.get(n);
            chunk.inLevel = (int) levels[chunk.level]++;
            previous[n] = chunk.level == 0 ? 0 : chunks.get(chunkOf[predecessors[chunk.first]]).inLevel;
            for (int i = 0; i < chunk.length; i++) {
                rows[n * size + i] = chunk.first + i;
                places[chunk.first + i] = n * size + i;
            }
        }
        int[] last = IntStream.range(1, starts.length).map(n -> places[Math.max(0, starts[n] - 1)] / size).toArray();
        return new Chunks(size, levels, Tensors.indices(rows, device), Tensors.indices(places, device),
                Tensors.indices(previous, device), Tensors.indices(last, device));
    }

    private static final class Chunk {
        final int first;
        final int level;
        int length;
        int inLevel;

        Chunk(int first, int level) {
            this.first = first;
            this.level = level;
        }
    }

    /** @param chunkOf receives the chunk of each row */
    private static List<Chunk> split(int[] predecessors, int largest, int[] chunkOf) {
        int[] successors = new int[predecessors.length];
        for (int before : predecessors) { if (before >= 0) { successors[before]++; } }
        List<Chunk> chunks = new ArrayList<>();
        for (int row = 0; row < predecessors.length; row++) {
            int before = predecessors[row];
            if (before < 0) {
                chunks.add(new Chunk(row, 0));
            } else if (before != row - 1 || successors[before] > 1 || chunks.getLast().length == largest) {
                chunks.add(new Chunk(row, chunks.get(chunkOf[before]).level + 1));
            }
            chunks.getLast().length++;
            chunkOf[row] = chunks.size() - 1;
        }
        return chunks;
    }

    /** Rows [T, H, K] as [n, H, C, K], with zeros for padding. */
    Tensor gather(Tensor packed) {
        return Scope.tidy(() -> {
            Tensor zeros = Tensors.zeros(packed.dtype(), packed.device(), 1, packed.size(1), packed.size(2));
            return Tensors.cat(List.of(packed, zeros), 0).indexSelect(0, rows)
                    .view(-1, size, packed.size(1), packed.size(2)).transpose(1, 2).contiguous();
        });
    }

    /** Chunks [n, H, C, K] as rows [T, H, K]. */
    Tensor scatter(Tensor chunks) {
        return Scope.tidy(() -> chunks.transpose(1, 2).reshape(-1, chunks.size(1), chunks.size(3))
                .indexSelect(0, places));
    }

    /** The chunks of each level. */
    List<Tensor> byLevel(Tensor chunks) { return Tensors.split(chunks, 0, levels); }
}
