package dev.hone.config.io;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

class DiskMapTest {
    @Test
    void keepsTheLatestValueOfEachKey() {
        DiskMap map = new DiskMap();
        Map<Long, byte[]> expected = new HashMap<>();
        Random random = new Random(1);
        for (int i = 0; i < 4000; i++) {
            byte[] value = new byte[random.nextInt(20)];
            random.nextBytes(value);
            long key = random.nextLong(-1500, 1500) * 0x9E3779B97F4A7C15L;
            map.put(key, value);
            expected.put(key, value);
        }
        expected.forEach((key, value) -> assertThat(map.get(key).orElseThrow()).isEqualTo(value));
        assertThat(map.get(1)).isEmpty();
    }

    @Test
    void forgetsUnusedValuesBeyondItsLimit() {
        DiskMap map = new DiskMap(1000);
        for (int key = 0; key < 100; key++) {
            map.put(key, new byte[100]);
            assertThat(map.get(0)).isPresent();
        }
        assertThat(IntStream.range(0, 100).filter(key -> map.get(key).isPresent()).count()).isBetween(2L, 10L);
    }
}
