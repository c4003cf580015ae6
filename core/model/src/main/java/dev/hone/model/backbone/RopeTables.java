package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.RopeSpec;
import dev.hone.model.layer.RopeTable;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.kernel.Rotation;

/** The rotary positions of all layers. Layers with equal angles share a table. */
final class RopeTables implements AutoCloseable {
    private final List<Optional<RopeTable>> kinds;
    private final int[] ofLayer;

    RopeTables(List<Optional<RopeSpec>> layers, DType dtype, Device device) {
        List<Optional<RopeSpec>> distinct = layers.stream().distinct().toList();
        this.kinds = distinct.stream().map(spec -> spec.map(one -> new RopeTable(one, dtype, device))).toList();
        this.ofLayer = layers.stream().mapToInt(distinct::indexOf).toArray();
    }

    /** The angles of each distinct table. */
    List<Optional<Rotation>> angles(Function<RopeTable, Rotation> of) {
        return kinds.stream().map(kind -> kind.map(of)).toList();
    }

    /** Makes one object from the angles of each distinct table. The result returns the object for a layer. */
    <T> IntFunction<T> byLayer(List<Optional<Rotation>> angles, Function<Optional<Rotation>, T> make) {
        List<T> made = angles.stream().map(make).toList();
        return layer -> made.get(ofLayer[layer]);
    }

    RopeTable table(int layer) { return kinds.get(ofLayer[layer]).orElseThrow(); }

    void reserve(int length) { tables().forEach(table -> table.reserve(length)); }

    private Stream<RopeTable> tables() { return kinds.stream().flatMap(Optional::stream); }

    @Override public void close() { tables().forEach(RopeTable::close); }
}
