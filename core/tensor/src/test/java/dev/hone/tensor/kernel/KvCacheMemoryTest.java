package dev.hone.tensor.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import org.junit.jupiter.api.Test;

class KvCacheMemoryTest {
    private static final AttentionShape SHAPE = new AttentionShape(4, 2, 8, List.of(0, 70));

    private static KvCache cache(boolean atOnce) {
        return new KvCache(SHAPE, 3, 200, 0, DType.FLOAT32, Device.CPU, 1, atOnce);
    }

    /** As on a GPU, where blocks that were given back are too small for every later one. */
    @Test
    void memoryThatIsTakenAtOnceGivesTheSameAndIsNeverTakenAgain() {
        try (KvCache growing = cache(false); KvCache whole = cache(true); Scope scope = Scope.open()) {
            for (KvCache cache : List.of(growing, whole)) { cache.beginPrefill(new int[]{5, 60}); }
            Tensor first = whole.values(0);
            RandomKey random = RandomKey.of(3);
            for (int token = 0; token < 120; token++) {
                growing.advance();
                whole.advance();
                Tensor qkv = random.normal(1, DType.FLOAT32, Device.CPU, growing.batch(), SHAPE.width());
                for (int layer = 0; layer < 2; layer++) {
                    assertThat(next(whole, qkv, layer)).containsExactly(next(growing, qkv, layer));
                }
            }
            assertThat(growing.room()).isEqualTo(192).isEqualTo(whole.room());
            assertThat(whole.values(0)).isSameAs(first);
        }
    }

    private static float[] next(KvCache cache, Tensor qkv, int layer) {
        return ReferenceAttention
                .decode(cache, 0, cache.batch(), Optional.empty(), Optional.empty(), Tensors.indices(cache.newest()))
                .attend(qkv, layer).toFloats();
    }

    @Test
    void aSmallerCapacityFreesMemoryAndKeepsTheLiveRows() {
        for (int tile : new int[]{1, KvCache.TILE}) {
            try (KvCache cache = new KvCache(SHAPE, 3, 200, 0, DType.FLOAT32, Device.CPU, tile);
                    Scope scope = Scope.open()) {
                Tensor state = RandomKey.of(3).normal(1, DType.FLOAT32, Device.CPU, 2, 70, 8);
                cache.fill(0, cache.beginPrefill(new int[]{70}), new KeysValues(state, state));
                cache.remove(cache.beginPrefill(new int[]{200}));
                cache.resize(3, 100);
                assertThat(cache.values(0).size(2)).isEqualTo(128);
                KeysValues kept = cache.seen(0, 0, 70);
                assertThat(kept.keys().toFloats()).isEqualTo(kept.values().toFloats()).isEqualTo(state.toFloats());
            }
        }
    }

    @Test
    void aBatchCanLeaveOutIdleRows() {
        KvCache part = KvCache.plain(SHAPE, 4, 9, 0, DType.FLOAT32, Device.CPU);
        try (DecodeCache.Composite cache = new DecodeCache.Composite(4, 9, 0,
                List.of(new DecodeCache.Composite.Part(part, 4)))) {
            cache.beginPrefill(new int[]{2, 5, 3});
            assertThat(cache.batch()).isEqualTo(4);
            cache.omitIdleRows();
            assertThat(cache.part(0).newest()).containsExactly(1, 4, 2);
        }
    }
}
