package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.DecodeGraphs;
import dev.hone.tensor.Device;
import dev.hone.tensor.Gpu;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.VectorStepAttention.StepRows;

/**
 * Keys and values of sequences during generation, updated in place.
 *
 * <p>Each layer has keys [slots, Hkv, room / tile, K, tile] and values [slots, Hkv, room, K]. A tile has as many keys
 * as the kernel reads at once. The {@code room} grows with the longest sequence, in steps: products over a part of a
 * wider room are two to four times slower than over a whole one, and oneDNN creates a new kernel for every new shape
 * (about 1.5 ms each). Lengths and batch sizes are therefore rounded up to few values.
 */
public final class KvCache extends DecodeCache {
    /** The largest tile. The room of a sequence is a multiple of this number of tokens. */
    static final int TILE = 64;

    private final AttentionShape shape;
    private final DType dtype;
    private final Device device;
    private final int tile;
    private final boolean atOnce;
    private final List<Tensor> keys = new ArrayList<>();
    private final List<Tensor> values = new ArrayList<>();
    private final DecodeGraphs graphs;
    private int room = TILE;
    /** Number of tokens per slot that have memory, at least the room. */
    private int width;

    /**
     * As {@link Kernels#cache}. On a GPU, all memory is allocated at once, because repeated growth would fragment it.
     */
    KvCache(AttentionShape shape, int slots, int capacity, int before, DType dtype, Device device, int tile) {
        this(shape, slots, capacity, before, dtype, device, tile, !device.isCpu());
    }

    /**
     * @param atOnce whether to allocate the whole capacity now; otherwise the cache grows with its longest sequence
     */
    KvCache(AttentionShape shape, int slots, int capacity, int before, DType dtype, Device device, int tile,
            boolean atOnce) {
        super(slots, capacity, before);
        this.atOnce = atOnce;
        this.width = atOnce ? room(before + capacity) : room;
        this.shape = shape;
        this.dtype = dtype;
        this.device = device;
        this.tile = tile;
        this.graphs = new DecodeGraphs(device);
        for (int layer = 0; layer < shape.windows().size(); layer++) {
            keys.add(Scope.owned(() -> emptyKeys(slots)));
            values.add(Scope.owned(() -> emptyValues(slots)));
        }
    }

    /** Creates a cache with tiles of one key, whose unused room has finite numbers. */
    public static KvCache plain(AttentionShape shape, int slots, int capacity, int before, DType dtype, Device device) {
        return new KvCache(shape, slots, capacity, before, dtype, device, 1);
    }

    /** Returns the maximum size of one slot in bytes. */
    public static long slotBytes(AttentionShape shape, int capacity, DType dtype) {
        return 2L * shape.windows().size() * shape.keyHeads() * shape.size() * room(capacity) * dtype.bytes();
    }

    /** Rounds a number of tokens up to whole tiles. */
    public static int room(int tokens) { return Math.ceilDiv(tokens, TILE) * TILE; }

    private Tensor emptyKeys(int slots) { return allocate(slots, shape.keyHeads(), width / tile, shape.size(), tile); }

    private Tensor emptyValues(int slots) { return allocate(slots, shape.keyHeads(), width, shape.size()); }

    /**
     * The attention of whole tiles ignores all numbers beyond a row's length, so they need no zeros. Pages that no token
     * reaches then take no memory.
     */
    private Tensor allocate(long... sizes) {
        return separate() ? Tensors.empty(dtype, device, sizes) : Tensors.zeros(dtype, device, sizes);
    }

    AttentionShape shape() { return shape; }

    @Override public boolean separate() { return tile == TILE; }

    /** Returns the number of tokens for which every slot has room now. */
    public int room() { return room; }

    /** Returns the number of tokens per slot that have memory. */
    int width() { return width; }

    /** Returns the CUDA graphs of the decoding steps, which hold the addresses of this cache. */
    public DecodeGraphs graphs() { return graphs; }

    DType dtype() { return dtype; }

    Device device() { return device; }

    /**
     * Writes the keys and values of a prompt into its slot, virtual tokens first. Threads can fill different slots in
     * parallel.
     */
    void fill(int layer, int slot, KeysValues read) {
        Tensor slotKeys = keys.get(layer).select(0, slot); // [Hkv, room / tile, K, tile]
        long length = read.keys().size(1);
        long tiles = length / tile;
        if (tiles > 0) {
            slotKeys.narrow(1, 0, tiles).copyFrom(read.keys().narrow(1, 0, tiles * tile)
                    .reshape(shape.keyHeads(), tiles, tile, shape.size()).transpose(2, 3));
        }
        if (tiles * tile < length) {
            slotKeys.select(1, tiles).narrow(2, 0, length - tiles * tile)
                    .copyFrom(read.keys().narrow(1, tiles * tile, length - tiles * tile).transpose(1, 2));
        }
        values.get(layer).select(0, slot).narrow(1, 0, length).copyFrom(read.values());
    }

    @Override protected void makeRoom(int longest) {
        if (longest <= room) { return; }
        int before = room;
        room = room(longest);
        graphs.expire();
        if (room <= width) { return; }
        width = atOnce ? Math.max(room, room(before() + capacity())) : room;
        change(slots(), before);
    }

    @Override protected void changeSlots(int slots) {
        int most = room(before() + capacity());
        if (most < width) {
            width = most;
            room = Math.min(room, most);
            graphs.expire();
        }
        change(slots, room);
    }

    private void change(int slots, int kept) {
        for (int layer = 0; layer < keys.size(); layer++) {
            replace(keys, layer, this::emptyKeys, slots, kept, tile);
            replace(values, layer, this::emptyValues, slots, kept, 1);
            Gpu.releaseMemory(device); // the larger blocks of the next layer cannot reuse these
        }
    }

    /**
     * @param kept maximum number of tokens to copy from each live slot
     * @param unit tokens for each index of the third axis
     */
    private void replace(List<Tensor> rooms, int layer, IntFunction<Tensor> empty, int slots, int kept, int unit) {
        try (Scope scope = Scope.open(); Tensor old = rooms.get(layer)) {
            Tensor other = empty.apply(slots);
            int count = separate() ? 1 : live(); // a GPU copies all slots with one kernel
            for (int slot = 0; slot < live(); slot += count) {
                int used = Math.ceilDiv(separate() ? Math.min(kept, batchLength(slot)) : kept, unit);
                other.narrow(0, slot, count).narrow(2, 0, used).copyFrom(old.narrow(0, slot, count).narrow(2, 0, used));
            }
            rooms.set(layer, Scope.release(other));
        }
    }

    /** Returns the keys and values that some rows attend to in a layer. */
    VectorStepAttention.Kept kept(int layer, int first, StepRows rows) {
        return new VectorStepAttention.Kept(keys.get(layer).memory(), values.get(layer).memory(),
                dtype == DType.BFLOAT16, width, first, rows, shape.windows().get(layer));
    }

    /**
     * Returns the indices of tokens in the keys and values, which are seen as rows of K numbers: int64 [n·Hkv].
     */
    public Tensor places(int[] slots, int[] positions) {
        int heads = shape.keyHeads();
        long[] places = new long[slots.length * heads];
        for (int i = 0; i < places.length; i++) {
            places[i] = ((long) slots[i / heads] * heads + i % heads) * width + positions[i / heads];
        }
        return Tensors.of(places).to(device);
    }

    /**
     * As {@link #places(int[], int[])}, for one token of each of several adjacent slots, without a copy from the host.
     *
     * @param positions [n] int64 on the device of the cache
     */
    Tensor places(int first, Tensor positions) {
        long rows = positions.count();
        long slot = (long) shape.keyHeads() * width;
        return Tensors.range(first * slot, (first + rows) * slot, width, device).view(rows, shape.keyHeads())
                .add(positions.view(rows, 1)).view(-1);
    }

    /** Writes new keys and values [n, Hkv, K] to their {@link #places}. */
    public void write(int layer, Tensor places, Tensor newKeys, Tensor newValues) {
        if (tile == 1) {
            keys.get(layer).view(-1, shape.size()).indexCopyInPlace(0, places, newKeys.reshape(-1, shape.size()));
        } else { // the numbers of a key are a column of its tile
            long area = (long) shape.size() * tile;
            Tensor firsts = Tensors
                    .of(LongStream.of(places.toLongs()).map(place -> place / tile * area + place % tile).toArray());
            keys.get(layer).view(-1).indexCopyInPlace(0,
                    firsts.view(-1, 1).add(Tensors.range(0, area, tile, device)).view(-1), newKeys.reshape(-1));
        }
        values.get(layer).view(-1, shape.size()).indexCopyInPlace(0, places, newValues.reshape(-1, shape.size()));
    }

    /** Returns the keys and values of some rows, [rows·Hkv, room, K]; a view if a tile is one key. */
    public KeysValues heads(int layer, int first, int rows) {
        long[] all = {(long) rows * shape.keyHeads(), room, shape.size()};
        return new KeysValues(
                keys.get(layer).narrow(0, first, rows).narrow(2, 0, room / tile).transpose(3, 4).reshape(all),
                values.get(layer).narrow(0, first, rows).narrow(2, 0, room).view(all));
    }

    /** Returns all memory of some rows as [rows·Hkv·width, 1, K]. Requires tiles of one key. */
    KeysValues flat(int layer, int first, int rows) {
        return new KeysValues(keys.get(layer).narrow(0, first, rows).view(-1, 1, shape.size()),
                values.get(layer).narrow(0, first, rows).view(-1, 1, shape.size()));
    }

    /** Copies the keys and values of a slot's first tokens, virtual ones included. */
    public KeysValues seen(int layer, int slot, int length) {
        return new KeysValues(keys.get(layer).select(0, slot).narrow(1, 0, Math.ceilDiv(length, tile)).transpose(2, 3)
                .reshape(shape.keyHeads(), -1, shape.size()).narrow(1, 0, length).copy(),
                values.get(layer).select(0, slot).narrow(1, 0, length).copy());
    }

    @Override public boolean shortens() { return true; }

    /** Returns the keys of all layers, then the values. */
    @Override protected List<Tensor> copyOut(int slot, int length) {
        return Stream.concat(keys.stream().map(layer -> used(layer, slot, Math.ceilDiv(length, tile))),
                values.stream().map(layer -> used(layer, slot, length))).toList();
    }

    private static Tensor used(Tensor all, int slot, int length) {
        return Scope.owned(() -> all.select(0, slot).narrow(1, 0, length).copy());
    }

    @Override protected void copyIn(int slot, List<Tensor> kept, int length) {
        for (int layer = 0; layer < keys.size(); layer++) {
            fill(keys.get(layer), slot, kept.get(layer), Math.ceilDiv(length, tile));
            fill(values.get(layer), slot, kept.get(keys.size() + layer), length);
        }
    }

    private static void fill(Tensor all, int slot, Tensor kept, int length) {
        try (Scope scope = Scope.open()) {
            all.select(0, slot).narrow(1, 0, length).copyFrom(kept.narrow(1, 0, length));
        }
    }

    /** [slots, Hkv, width, K]. */
    Tensor values(int layer) { return values.get(layer); }

    @Override protected void copy(int from, int to, int count, int length) {
        keys.forEach(layer -> copy(layer, Math.ceilDiv(length, tile), from, to, count));
        values.forEach(layer -> copy(layer, length, from, to, count));
    }

    /** Closes its views, which would keep the old memory during a later change of size. */
    private static void copy(Tensor all, int length, int from, int to, int count) {
        try (Scope scope = Scope.open()) {
            Tensor used = all.narrow(2, 0, length);
            used.narrow(0, to, count).copyFrom(used.narrow(0, from, 1));
        }
    }

    @Override public void close() {
        keys.forEach(Tensor::close);
        values.forEach(Tensor::close);
        graphs.close();
    }
}
