package dev.hone.tensor.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.kernel.VectorStepAttention.StepRows;
import dev.hone.tensor.natives.NativeKernels;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NativeKernelsTest {
    private static final int SHAPES = Integer.getInteger("hone.shapes", 40);
    private static final Set<String> AVX2 = Set.of("avx2", "fma");

    /** Otherwise a broken build would only skip the other tests. */
    @Test
    void aMachineWithACompilerGetsTheLibrary() {
        assumeTrue(
                Files.isExecutable(Path.of("/usr/bin/cc")) && !NativeKernels.variants(Machine.instructions()).isEmpty()
                        && System.getProperty("hone.kernels") == null);
        assertThat(NativeKernels.isLoaded()).as(NativeKernels.choice().text()).isTrue();
    }

    @Test
    void theVariantFitsProcessorAndJvm() {
        Set<String> skylake = Set.of("avx2", "fma", "avx512bw");
        Set<String> newer = Set.of("avx2", "fma", "avx512bw", "avx512_vnni");
        assertThat(reason(newer, 16, null)).contains("no native kernels for avx512vnni,", "C compiler");
        assertThat(reason(Set.of("avx2", "fma", "avx512bw", "avx512_vnni", "avx512_bf16"), 16, null))
                .contains("for avx512bf16,");
        assertThat(reason(skylake, 16, null)).contains("for avx512,");
        assertThat(reason(newer, 8, null)).contains("for avx2,");
        assertThat(reason(Set.of("fp", "asimd"), 4, null)).contains("for neon,");
        assertThat(reason(Set.of("avx"), 8, null)).contains("Linux with AVX2");
        assertThat(reason(AVX2, 4, null)).contains("Linux with AVX2");
        assertThat(reason(AVX2, 16, null)).contains("Linux with AVX2");
        assertThat(NativeKernels.choose("java", AVX2, 8, getClass().getClassLoader()).library()).isEmpty();
    }

    @Test
    void aLibraryThatCannotBeLoadedLeavesTheJavaKernels() {
        assertThat(reason(AVX2, 8, new byte[0])).contains("could not be loaded");
        assertThat(reason(AVX2, 8, "no library".repeat(99).getBytes(StandardCharsets.UTF_8)))
                .contains("could not be loaded");
    }

    @Test
    void aLibraryWithAWrongProductIsNotUsed(@TempDir Path folder) throws Exception {
        assumeTrue(NativeKernels.isLoaded() && Files.isExecutable(Path.of("/usr/bin/cc")));
        Files.write(folder.resolve("idle.c"),
                Stream.of("pack rows arrange panels direct round integers score mix exp attend causal_forward"
                        .split(" "))
                        .map(name -> "void hone_" + name + "(void) {}").toList());
        assertThat(new ProcessBuilder("/usr/bin/cc", "-shared", "-o", "idle", "idle.c").directory(folder.toFile())
                .start().waitFor()).isZero();
        assertThat(reason(AVX2, 8, Files.readAllBytes(folder.resolve("idle")))).contains("differs from that in Java");
    }

    private static String reason(Set<String> instructions, int lanes, byte[] library) {
        NativeKernels.Choice choice = NativeKernels.choose("native", instructions, lanes, new ClassLoader() {
            @Override public InputStream getResourceAsStream(String name) {
                return library == null ? null : new ByteArrayInputStream(library);
            }
        });
        assertThat(choice.library()).isEmpty();
        return choice.text();
    }

    @Test
    void aStepAttendsAsLibtorchDoes() {
        assumeTrue(NativeKernels.isLoaded(), NativeKernels.choice().text());
        Random random = new Random(1);
        for (int i = 0; i < SHAPES; i++) {
            int keyHeads = random.nextInt(1, 4);
            AttentionShape shape = new AttentionShape(keyHeads * random.nextInt(1, 9), keyHeads,
                    16 * random.nextInt(1, 7), List.of(random.nextBoolean() ? 0 : random.nextInt(1, 150)));
            DType type = i % 2 == 0 ? DType.FLOAT32 : DType.BFLOAT16;
            try (Scope scope = Scope.open(); KvCache cache = cache(shape, type)) {
                random.ints(random.nextInt(1, 6), 1, 260).boxed().toList()
                        .forEach(length -> read(cache, length, random));
                cache.advance();
                Tensor qkv = normal(random, cache.batch(), shape.width()).to(type);
                float[] found = attend(cache, qkv, StepRows.of(cache, 0, cache.batch()));
                for (int slot = 0, width = shape.heads() * shape.size(); slot < cache.live(); slot++) {
                    assertThat(Arrays.copyOfRange(found, slot * width, (slot + 1) * width)).as("%s", shape)
                            .containsExactly(expected(cache, slot, qkv.select(0, slot).narrow(0, 0, width)),
                                    within(type == DType.FLOAT32 ? 1e-5f : 1f / 64));
                }
            }
        }
    }

    private static float[] expected(KvCache cache, int slot, Tensor queries) {
        AttentionShape shape = cache.shape();
        int length = cache.batchLength(slot);
        int tokens = shape.windows().getFirst() == 0 ? length : Math.min(length, shape.windows().getFirst());
        KeysValues seen = cache.seen(0, slot, length).part(length - tokens, tokens).each(all -> all.to(DType.FLOAT32));
        return queries.to(DType.FLOAT32).reshape(shape.keyHeads(), shape.group(), shape.size())
                .bmm(seen.keys().transpose(1, 2)).mul(shape.scale()).softmax(-1).bmm(seen.values()).toFloats();
    }

    /** Copies, removals and truncations in random order must never let a row read the tokens of another sequence. */
    @Test
    void readingASharedPromptOnceChangesNothing() {
        assumeTrue(NativeKernels.isLoaded(), NativeKernels.choice().text());
        Random random = new Random(2);
        AttentionShape shape = new AttentionShape(4, 2, 16, List.of(0));
        int sharing = 0;
        try (KvCache cache = cache(shape, DType.FLOAT32)) {
            for (int step = 0; step < 300; step++) {
                try (Scope scope = Scope.open()) {
                    change(cache, random);
                    cache.advance();
                    Tensor qkv = normal(random, cache.batch(), shape.width());
                    StepRows rows = StepRows.of(cache, 0, cache.batch());
                    int[] liveRows = IntStream.range(0, cache.live()).toArray();
                    sharing += (int) IntStream.of(liveRows).filter(row -> rows.holder(row, KvCache.TILE) != row)
                            .count();
                    assertThat(attend(cache, qkv, rows)).isEqualTo(
                            attend(cache, qkv,
                                    new StepRows(rows.lengths(), rows.slots(), liveRows, new int[liveRows.length],
                                            liveRows)));
                }
            }
        }
        assertThat(sharing).isGreaterThan(100);
    }

    private static void change(KvCache cache, Random random) {
        int slot = random.nextInt(Math.max(1, cache.live()));
        switch (cache.live() == 0 ? 0 : cache.live() == cache.slots() ? random.nextInt(3, 5) : random.nextInt(5)) {
            case 0 -> read(cache, random.nextInt(60, 200), random);
            case 1 -> cache.repeat(slot, cache.length(slot), 1);
            case 2 -> cache.repeat(slot, Math.max(1, cache.length(slot) - random.nextInt(30)), 1);
            case 3 -> cache.truncate(slot, Math.max(1, cache.length(slot) - random.nextInt(30)));
            default -> {
                if (cache.live() > 1) { cache.remove(slot); }
            }
        }
    }

    private static KvCache cache(AttentionShape shape, DType type) {
        return Kernels.of(Device.CPU).cache(shape, 8, 600, 0, type);
    }

    private static void read(KvCache cache, int length, Random random) {
        long[] size = {cache.shape().keyHeads(), length, cache.shape().size()};
        cache.fill(0, cache.beginPrefill(new int[]{length}),
                new KeysValues(normal(random, size), normal(random, size)));
    }

    private static float[] attend(KvCache cache, Tensor qkv, StepRows rows) {
        return VectorStepAttention.apply(qkv, cache.kept(0, 0, rows), cache.shape(), Optional.empty()).toFloats();
    }

    private static Tensor normal(Random random, long... shape) {
        return RandomKey.of(random.nextLong()).normal(1, DType.FLOAT32, Device.CPU, shape);
    }
}
