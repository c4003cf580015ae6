package dev.hone.nullgpu;

import static dev.hone.nullgpu.NullDevice.words;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Main;
import dev.hone.model.backbone.Decoder;
import dev.hone.nullgpu.NullDevice.Counter;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.DeviceSampler;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.Penalties;
import dev.hone.rollout.sampling.Sampler;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.DType;
import dev.hone.tensor.Gpu;
import dev.hone.tensor.Machine;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.AttentionShape;
import dev.hone.tensor.kernel.KvCache;
import dev.hone.testkit.Clone;
import dev.hone.text.tokenizer.TokenSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The GPUs of laptops, gaming machines and free notebooks. */
@ExtendWith(NullDevice.class)
class CommonCardsTest {
    private static final String SFT = "sft --model %s --data %s --out %s --max_steps 2 --samples 0 --verdict false";
    private static final Path ROWS = Clone.path("examples/capitals.jsonl");
    private static final long GIB = 1L << 30;

    @TempDir
    Path folder;

    private String child(Class<?> main, List<String> words, Map<String, String> environment) throws Exception {
        Path log = folder.resolve("log");
        int code = NullDevice.start(main, words, environment, false, log).waitFor();
        assertThat(code).as(Files.readString(log)).isZero();
        return Files.readString(log);
    }

    /** Runs the commands between semicolons in one JVM. */
    static final class Several {
        public static void main(String[] arguments) {
            for (String command : String.join("\n", arguments).split("\n;\n")) {
                if (Main.run(List.of(command.split("\n")), System.in, System.out, System.out) != 0) { System.exit(1); }
            }
        }
    }

    /** The newest cards. The other tests have 7.5 and 9.0, and each one compiles the kernels again. */
    @Test
    void aGamingCardKeepsEveryFastPath() throws Exception {
        assertThat(child(Main.class, words(SFT, NullDevice.MODEL, ROWS, folder.resolve("run")),
                Map.of("NULL_CC", "120", "NULL_GIB", "24"))).contains("computing in bf16")
                .doesNotContain("computing without");
    }

    @Test
    void aT4ComputesInFp16UnlessTheFamilyOverflowsAndARunKeepsItsType() throws Exception {
        Path gemma = SparseModel.TINY_GEMMA.write(folder.resolve("gemma"), false);
        Path run = folder.resolve("run");
        Path wide = folder.resolve("wide");
        String output = child(Several.class,
                words("doctor ; " + SFT + " --stop_at 1 ; " + SFT + " --stop_at 1 --dtype fp32 ; "
                        + SFT + " --resume true ; generate --model %s --prompt Hello --max_new_tokens 2",
                        NullDevice.MODEL, ROWS,
                        run, NullDevice.MODEL, ROWS, wide, NullDevice.MODEL, ROWS, wide, gemma),
                Map.of("NULL_CC", "75", "NULL_GIB", "15"));
        assertThat(output).contains("null device, compute capability 7.5, 15.0 GiB", "fp16, or fp32 for families",
                "computing in fp16: this device has compute capability 7.5",
                "computing in fp32: the run was started in fp32", "this model family can overflow in fp16")
                .containsPattern("ok +fp16 .*GFLOP/s");
        assertThat(run.resolve("metrics.jsonl")).content().contains("loss_scale");
        assertThat(NullDevice.succeeds(SFT + " --resume true", NullDevice.MODEL, ROWS, run))
                .as("on a GPU with bf16").contains("computing in fp16: the run was started in fp16");
    }

    /** Frees and allocates ever larger tensors, as a growing cache does, and prints the peak. */
    static final class Growing {
        public static void main(String[] arguments) {
            for (long size = 4; size <= 7; size++) {
                try (Scope scope = Scope.open()) {
                    Tensors.empty(DType.UINT8, NullDevice.GPU, size * GIB);
                }
            }
            System.out.println("peak " + Counter.PEAK_BYTES.value() / GIB + " GiB");
        }
    }

    @Test
    void underWslNothingSpillsIntoMainMemory() throws Exception {
        Map<String, String> wsl = Map.of("NULL_SPILL", "1", "NULL_GIB", "24", "NULL_TAKEN_GIB", "14",
                "WSL_DISTRO_NAME", "Ubuntu");
        assertThat(child(Growing.class, List.of(), wsl)).contains("peak 9 GiB");
        Map<String, String> configured = new HashMap<>(wsl);
        configured.put("PYTORCH_ALLOC_CONF", "per_process_memory_fraction:1.0");
        assertThat(child(Growing.class, List.of(), configured)).contains("peak 22 GiB");
    }

    /** Enlarges a cache of 32 layers from 8 to 12 GiB, and prints the peak. */
    static final class GrowingCache {
        public static void main(String[] arguments) {
            AttentionShape shape = new AttentionShape(32, 32, 128, Collections.nCopies(32, 0));
            try (KvCache cache = KvCache.plain(shape, 16, 1024, 0, DType.BFLOAT16, NullDevice.GPU)) {
                cache.resize(24, 1024);
            }
            System.out.println("peak " + Counter.PEAK_BYTES.value() / GIB + " GiB");
        }
    }

    @Test
    void aGrowingCacheReturnsTheOldBlocksOfEachLayer() throws Exception {
        assertThat(child(GrowingCache.class, List.of(), Map.of())).contains("peak 12 GiB");
    }

    /** The scores are those of 512 rows of Qwen3. Sorting them would take 4.8 GiB. */
    @Test
    void usualSamplingNeedsLittleMemoryAndOneSmallTransfer() {
        int rows = 512;
        Sampling qwen = Sampling.of(0.7, 1).withTopK(20).withTopP(0.95);
        List<Sampler.Question> questions = Collections.nCopies(rows,
                new Sampler.Question(TokenSet.ALL, TokenSet.of(), new int[]{1, 2, 3}, 0.5));
        for (Sampling sampling : List.of(qwen, qwen.withRepetitionPenalty(1.05))) {
            try (Scope scope = Scope.open()) {
                Tensor scores = Tensors.zeros(DType.BFLOAT16, NullDevice.GPU, rows, 151_936);
                long free = Machine.memoryAvailable(NullDevice.GPU);
                long downloaded = Counter.DOWNLOADED_BYTES
                        .during(() -> new DeviceSampler(sampling, false).tryChoose(scores, questions,
                                Collections.nCopies(questions.size(), Map.of())));
                assertThat(downloaded).isEqualTo(rows * 4L * Double.BYTES);
                assertThat(Gpu.memoryReserved(NullDevice.GPU) - (Machine.memory(NullDevice.GPU) - free))
                        .isLessThan(sampling.equals(qwen) ? GIB / 4 : GIB);
            }
        }
    }

    @Test
    void penaltiesCopyNoScoresToTheHost() {
        try (Decoder model = Decoder.load(NullDevice.MODEL, DType.BFLOAT16, NullDevice.GPU)) {
            GenerationConfig penalised = new GenerationConfig(8, 1, Sampling.of(1, 1).withRepetitionPenalty(1.1),
                    StoppingCriteria.NEVER).with(
                            AllowedTokens.WHOLE
                                    .withConstraint(
                                            new Penalties(0.5, 0.5, Map.of(7, 2.0)).with(LogitsProcessor.NONE)));
            assertThat(Counter.DOWNLOADED_BYTES.during(
                    () -> new RolloutEngine(model).generate(PromptTokens.of(List.of(new int[]{1, 2})), penalised)))
                    .isLessThan(model.vocabulary());
        }
    }
}
