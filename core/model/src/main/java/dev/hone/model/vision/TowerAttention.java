package dev.hone.model.vision;

import module java.base;
import dev.hone.model.vision.VisionSpec.Layers;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Native;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * The attention among the patches of one tile, in plain ops. It needs no mask of the squared length, because windows
 * of equal size are computed as a batch.
 */
final class TowerAttention {
    private final Layers spec;
    private final int size;
    private final DType dtype;
    private final Optional<Angles> angles;
    private final List<Batch> windows = new ArrayList<>();
    /** [P] int64, the index of each patch among the patches of all batches. */
    private final Optional<Tensor> order;

    /** [P, 1, K] each; the sines are negative for the first number of a pair. */
    private record Angles(Tensor cosines, Tensor sines) {}

    /** @param patches [count · length] int64 */
    private record Batch(int count, Tensor patches) {}

    TowerAttention(Layers spec, PatchGrid grid, DType compute, Device device) {
        this.spec = spec;
        this.size = spec.size().headSize();
        this.dtype = device.isCpu() ? compute.wide() : compute; // the CPU's fused kernel has no products in 16 bits
        this.angles = spec.ropeBase() == 0 ? Optional.empty() : Optional.of(angles(grid, device));
        this.order = spec.windows().map(each -> addWindows(grid.windows(each.side()), grid.count(), device));
    }

    /** The first half of a head's pairs turns with the row, the second with the column, unless the head is split. */
    private Angles angles(PatchGrid grid, Device device) {
        float[] cosines = new float[grid.count() * size];
        float[] sines = new float[cosines.length];
        boolean split = spec.block().splitRope();
        for (int pair = 0; pair < size / 2; pair++) {
            float frequency = (float) Math.pow(spec.ropeBase(), -4.0 * (pair % (size / 4)) / size);
            for (int patch = 0; patch < grid.count(); patch++) {
                float angle = ((pair < size / 4) != split ? grid.row(patch) : grid.column(patch)) * frequency;
                int at = patch * size + pair + pair / distance() * distance();
                cosines[at] = (float) Math.cos(angle);
                cosines[at + distance()] = cosines[at];
                sines[at] = (float) -Math.sin(angle);
                sines[at + distance()] = -sines[at];
            }
        }
        return new Angles(Tensors.of(cosines, grid.count(), 1, size).to(device),
                Tensors.of(sines, grid.count(), 1, size).to(device));
    }

    /** The distance between the two numbers of a rotary pair. */
    private int distance() { return spec.block().splitRope() ? size / 4 : size / 2; }

    private Tensor addWindows(Collection<List<Integer>> all, int patches, Device device) {
        int[] places = new int[patches];
        int place = 0;
        for (List<List<Integer>> equal : all.stream()
                .collect(Collectors.groupingBy(List::size, TreeMap::new, Collectors.toList())).values()) {
            int[] members = equal.stream().flatMap(List::stream).mapToInt(Integer::intValue).toArray();
            for (int patch : members) { places[patch] = place++; }
            windows.add(new Batch(equal.size(), Tensors.indices(members, device)));
        }
        return Tensors.indices(places, device);
    }

    /** [P, (H + 2·Hkv)·K] → [P, H·K]. */
    Tensor attend(Tensor qkv, int layer) {
        Tensor heads = turned(repeated(qkv.reshape(qkv.size(0), -1, size))).to(dtype);
        if (spec.windows().filter(each -> !each.except().contains(layer)).isEmpty()) {
            return mixed(heads, 1).to(qkv.dtype());
        }
        return Tensors.cat(windows.stream().map(batch -> mixed(heads.indexSelect(0, batch.patches), batch.count))
                .toList(), 0).indexSelect(0, order.orElseThrow()).to(qkv.dtype());
    }

    /** Gives each query head a copy of its keys and values. */
    private Tensor repeated(Tensor all) {
        int heads = spec.size().heads();
        int group = heads / spec.size().keyHeads();
        if (group == 1) { return all; }
        int[] sources = IntStream.range(0, 3 * heads).map(i -> i < heads ? i : heads + (i - heads) / group).toArray();
        return all.indexSelect(1, Tensors.indices(sources, all.device()));
    }

    private Tensor turned(Tensor all) {
        if (angles.isEmpty()) { return all; }
        long heads = spec.size().heads();
        Tensor placed = all.narrow(1, 0, 2 * heads);
        Tensor pairs = placed.reshape(-1, 2, distance());
        Tensor swapped = Tensors.cat(List.of(pairs.narrow(1, 1, 1), pairs.narrow(1, 0, 1)), 1).reshape(placed.shape());
        return Tensors.cat(List.of(placed.mul(angles.get().cosines).add(swapped.mul(angles.get().sines)).to(dtype),
                all.narrow(1, 2 * heads, heads).to(dtype)), 1);
    }

    /** Attention within sequences of equal length, [S·L, 3·H, K] → [S·L, H·K]. */
    private Tensor mixed(Tensor rows, int sequences) {
        long heads = spec.size().heads();
        Tensor all = rows.reshape(sequences, -1, 3 * heads, size).transpose(1, 2);
        return Native.maskedAttention(all.narrow(1, 0, heads), all.narrow(1, heads, heads),
                all.narrow(1, 2 * heads, heads), Tensors.zeros(dtype, rows.device(), 1, 1, 1, all.size(2)),
                spec.block().headNorms().isEmpty() ? 1 / Math.sqrt(size) : 1).transpose(1, 2).reshape(rows.size(0), -1);
    }
}
