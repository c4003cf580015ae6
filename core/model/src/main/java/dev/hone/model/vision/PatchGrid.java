package dev.hone.model.vision;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.text.Pixels;

/**
 * The patches of a tile. They are ordered by blocks, so that the patches of a token are adjacent rows. Blocks and their
 * members are in row order.
 *
 * @param block the side of a block in patches
 */
record PatchGrid(int rows, int columns, int block) {
    int count() { return rows * columns; }

    int row(int patch) { return patch / (block * columns) * block + patch % (block * block) / block; }

    int column(int patch) { return patch % (block * columns) / (block * block) * block + patch % block; }

    /** The bytes of the patches, [P, 3, size²]. */
    Tensor bytes(Pixels tile, int size, Device device) {
        byte[] bytes = new byte[count() * Pixels.CHANNELS * size * size];
        int out = 0;
        for (int patch = 0; patch < count(); patch++) {
            int corner = (row(patch) * tile.width() + column(patch)) * size;
            for (int channel = 0; channel < Pixels.CHANNELS; channel++) {
                for (int pixel = 0; pixel < size * size; pixel++) {
                    int at = corner + pixel / size * tile.width() + pixel % size;
                    bytes[out++] = tile.rgb()[Pixels.CHANNELS * at + channel];
                }
            }
        }
        return Tensors.copyOf(MemorySegment.ofArray(bytes), DType.UINT8, count(), Pixels.CHANNELS, (long) size * size)
                .to(device);
    }

    /** The patches of each square window with this side in blocks. */
    Collection<List<Integer>> windows(int side) {
        int patches = side * block;
        return IntStream.range(0, count()).boxed().collect(Collectors.groupingBy(
                patch -> row(patch) / patches * columns + column(patch) / patches, TreeMap::new, Collectors.toList()))
                .values();
    }
}
