package dev.hone.train.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HostCopyTest {
    @ParameterizedTest
    @EnumSource(DType.class)
    void everyBitOfEveryTypeIsKept(DType dtype) {
        byte[] bits = new byte[35 * dtype.bytes()];
        new Random(dtype.ordinal()).nextBytes(bits);
        if (dtype == DType.BOOL) { for (int i = 0; i < bits.length; i++) { bits[i] &= 1; } }
        try (Scope scope = Scope.open(); HostCopy copy = new HostCopy()) {
            List<SafetensorsEntry> copied = copy
                    .fill(Map.of("w", Tensors.copyOf(MemorySegment.ofArray(bits), dtype, 5, 7)));
            assertThat(bytes(copied, "w")).isEqualTo(bits);
            assertThat(copied.getFirst().dtype()).isEqualTo(dtype);
            assertThat(copied.getFirst().shape()).containsExactly(5, 7);
        }
    }

    @Test
    void stridedViewsScalarsAndEmptyTensorsAreCopiedInTheirOrder() {
        try (Scope scope = Scope.open(); HostCopy copy = new HostCopy()) {
            Tensor matrix = Tensors.of(new float[]{1, 2, 3, 4, 5, 6}, 2, 3);
            Map<String, Tensor> named = new LinkedHashMap<>();
            named.put("z.turned", matrix.t());
            named.put("scalar", matrix.sum());
            named.put("empty", Tensors.zeros(DType.FLOAT32, 0, 4));
            named.put("a.column", matrix.narrow(1, 1, 1));
            for (List<SafetensorsEntry> entries : List.of(copy.fill(named), HostCopy.lent(named))) {
                assertThat(entries).extracting(SafetensorsEntry::name).containsExactly("z.turned", "scalar", "empty",
                        "a.column");
                assertThat(floats(entries, "z.turned")).containsExactly(1, 4, 2, 5, 3, 6);
                assertThat(floats(entries, "scalar")).containsExactly(21);
                assertThat(floats(entries, "empty")).isEmpty();
                assertThat(floats(entries, "a.column")).containsExactly(2, 5);
            }
        }
    }

    @Test
    void laterChangesShowInWhatIsLentAndNotInACopy() {
        try (Scope scope = Scope.open(); HostCopy copy = new HostCopy()) {
            Tensor weight = Tensors.full(1, DType.FLOAT32, 4);
            List<SafetensorsEntry> copied = copy.fill(Map.of("w", weight));
            List<SafetensorsEntry> lent = HostCopy.lent(Map.of("w", weight));
            weight.fill(2);
            assertThat(floats(copied, "w")).containsOnly(1);
            assertThat(floats(lent, "w")).containsOnly(2);
        }
    }

    @Test
    void whatLiesElsewhereIsFetchedWhenItsTurnComes() {
        try (Scope scope = Scope.open(); HostCopy copy = new HostCopy()) {
            Tensor there = Tensors.of(new float[]{1, 2, 3, 4, 5, 6}, 3, 2);
            Tensor weight = there.copy();
            AtomicInteger read = new AtomicInteger();
            weight.shard((place, axis, start, length) -> {
                read.incrementAndGet();
                place.copyFrom(there.narrow(axis, start, length));
            });
            assertThat(floats(copy.fill(Map.of("w", weight)), "w")).containsExactly(1, 2, 3, 4, 5, 6);
            List<SafetensorsEntry> lent = HostCopy.lent(Map.of("w", weight));
            assertThat(read).hasValue(1);
            assertThat(floats(lent, "w")).containsExactly(1, 2, 3, 4, 5, 6);
            assertThat(weight.sum().item()).isNaN();
        }
    }

    @Test
    void theMemoryIsUsedAgain() {
        try (Scope scope = Scope.open(); HostCopy copy = new HostCopy()) {
            long address = address(copy.fill(CheckpointSamples.tensors(1, 3, 1000)));
            long reserved = copy.reservedBytes();
            for (int step = 2; step < 20; step++) {
                List<SafetensorsEntry> copied = copy.fill(CheckpointSamples.tensors(step, step % 3 + 1, 1000));
                assertThat(floats(copied, "layer.0")).containsOnly(step);
                assertThat(address(copied)).isEqualTo(address);
            }
            assertThat(copy.reservedBytes()).isEqualTo(reserved);
            copy.fill(CheckpointSamples.tensors(20, 4, 1000));
            assertThat(copy.reservedBytes()).isGreaterThanOrEqualTo(16_000);
            copy.close();
            assertThat(copy.reservedBytes()).isZero();
        }
    }

    @Test
    void aNameThatNoFileCanHoldIsRefusedBeforeAnythingChanges() {
        try (Scope scope = Scope.open(); HostCopy copy = new HostCopy()) {
            List<SafetensorsEntry> copied = copy.fill(CheckpointSamples.tensors(1, 1, 8));
            assertThatThrownBy(() -> copy.fill(Map.of("__metadata__", Tensors.full(1, DType.FLOAT32, 2))))
                    .isInstanceOf(SafetensorsException.class);
            assertThat(floats(copied, "layer.0")).containsOnly(1);
        }
    }

    private static long address(List<SafetensorsEntry> entries) {
        long[] address = new long[1];
        entries.getFirst().source().lend(piece -> address[0] = piece.address());
        return address[0];
    }

    private static byte[] bytes(List<SafetensorsEntry> entries, String name) {
        byte[][] bytes = new byte[1][];
        entries.stream().filter(entry -> entry.name().equals(name)).findFirst().orElseThrow().source()
                .lend(piece -> bytes[0] = piece.toArray(ValueLayout.JAVA_BYTE));
        return bytes[0];
    }

    private static float[] floats(List<SafetensorsEntry> entries, String name) {
        return MemorySegment.ofArray(bytes(entries, name)).toArray(ValueLayout.JAVA_FLOAT_UNALIGNED);
    }
}
