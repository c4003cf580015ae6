package dev.hone.model.backbone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.model.family.Families;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.TestDevice;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.kernel.DecodeCache.Parked;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** However a sequence came into a cache, what follows it is what follows the sequence read as a whole. */
@Tag("slow")
class CacheReaderTest {
    static Stream<Path> models() {
        return Golden.folders("models").stream()
                .filter(folder -> Files.exists(folder.resolve("generation_config.json")));
    }

    @ParameterizedTest
    @MethodSource("models")
    @Tag("golden")
    void extendedParkedAndResizedSequencesGoOnAsIfReadWhole(Path folder) {
        String family = Golden.json(folder.resolve("config.json")).get("model_type").asString();
        assumeTrue(Families.decoders().contains(family), "family " + family + " is not there yet");
        try (Decoder model = Decoder.load(folder, DType.FLOAT32, TestDevice.HERE); Scope scope = Scope.open()) {
            if (!model.extendsSequences()) { return; }
            int length = Math.min(model.spec().size().positions(), 80);
            Random random = new Random(5);
            int[] ids = random.ints(length, 0, model.vocabulary()).toArray();
            int[] other = random.ints(length, 0, model.vocabulary()).toArray();
            Tensor expected = whole(model, ids);
            try (DecodeCache cache = model.cache(2, length); DecodeCache later = model.cache(1, length)) {
                model.prefill(List.of(Arrays.copyOf(other, 9), Arrays.copyOf(ids, 7)), cache);
                Tensor middle = model.extend(1, Arrays.copyOfRange(ids, 7, length - 12), cache);
                DecoderGoldenTest.near(model.head().logits(middle), rows(expected, 7, length - 12), "extended");
                cache.resize(5, length);
                model.decode(new int[]{other[9], ids[length - 12]}, cache);
                try (Parked parked = cache.park(1)) {
                    cache.remove(1);
                    assertThat(later.resume(parked, length - 11)).isZero();
                    later.resize(3, length);
                    DecoderGoldenTest.near(model.decodeLogits(new int[]{ids[length - 11]}, later),
                            rows(expected, length - 11, length - 10), "resumed");
                    // the rest at once, in a cache with others
                    int slot = cache.resume(parked, length - 11);
                    Tensor end = model.extend(slot, Arrays.copyOfRange(ids, length - 11, length), cache);
                    DecoderGoldenTest.near(model.head().logits(end), rows(expected, length - 11, length), "to the end");
                    cuts(model, cache, parked, ids, expected);
                }
                DecoderGoldenTest.near(model.decodeLogits(lasts(cache, other), cache).narrow(0, 0, 1),
                        rows(whole(model, other), 10, 11), "a neighbour");
            }
        }
    }

    /** A shorter beginning of a parked sequence, and of one in a slot. */
    private static void cuts(Decoder model, DecodeCache cache, Parked parked, int[] ids, Tensor expected) {
        if (!cache.shortens()) {
            assertThatThrownBy(() -> cache.resume(parked, 5)).hasMessageContaining("expected all of them");
            cache.remove(1);
            return;
        }
        cache.truncate(1, 20);
        DecoderGoldenTest.near(model.head().logits(model.extend(1, Arrays.copyOfRange(ids, 20, 24), cache)),
                rows(expected, 20, 24), "truncated");
        cache.remove(1);
        int slot = cache.resume(parked, 13);
        DecoderGoldenTest.near(model.head().logits(model.extend(slot, Arrays.copyOfRange(ids, 13, 16), cache)),
                rows(expected, 13, 16), "the beginning alone");
        cache.remove(slot);
    }

    private static int[] lasts(DecodeCache cache, int[] other) {
        int[] tokens = new int[cache.live()];
        tokens[0] = other[10];
        return tokens;
    }

    private static Tensor rows(Tensor all, int from, int to) { return all.narrow(0, from, to - from); }

    private static Tensor whole(Decoder model, int[] ids) {
        return model.head().logits(model.hidden(dev.hone.tensor.autograd.Tape.inference(),
                dev.hone.model.TokenBatch.of(DecoderGoldenTest.pack(List.of(ids)), model.vocabulary(),
                        TestDevice.HERE)));
    }
}
