package dev.hone.nullgpu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import module java.base;
import dev.hone.cli.main.Main;
import dev.hone.tensor.Machine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * All stages and verdicts of {@code hone rlhf} end with two steps each, and the allocator's peak is within 15 % of the
 * plan. The null device gives equal scores, which fail every gate. So the pipeline skips its gate, which then runs alone.
 * No stage can win the comparison either. So the pipeline first runs without it, and merges a stage's adapter.
 */
@ExtendWith(NullDevice.class)
class RlhfSizesTest {
    private static final String LARGE = "null-gpu.large";
    private static final SparseModel SCALED = new SparseModel("llama", 32_000, 4096, 14_336, 2, 32, 8);
    /** A word that is one token. */
    private static final String WORD = " the";
    /** The first tokens are single characters. Samples of them differ, so a training must compute each one. */
    private static final String LETTERS = "90";
    private static final int REFUSED = 3;
    private static final double MOST_DISK_OF_7B = 45;

    @TempDir
    Path folder;

    /** @param answer tokens of the preferred answers */
    record Job(String name, SparseModel model, int gpus, int gibibytes, String method, int answer) {}

    /** Two layers of an 8 B model. This GPU cannot train beside a second copy. Merging would write 2.8 GB. */
    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void aScaledJob() throws Exception {
        compare(new Job("scaled", SCALED, 1, 3, "grpo", 40), "--merge_adapter false --comparisons 12");
    }

    static Stream<Job> jobs() {
        return Stream.of(new Job("8b", SparseModel.LLAMA_8B, 1, 24, "grpo", 180),
                new Job("8b-long", SparseModel.LLAMA_8B, 1, 24, "grpo", 1000),
                new Job("14b", SparseModel.QWEN2_14B, 1, 24, "grpo", 180),
                new Job("7b-grpo", SparseModel.LLAMA_7B, 2, 40, "grpo", 180),
                new Job("7b-ppo", SparseModel.LLAMA_7B, 2, 40, "ppo", 180))
                .filter(job -> job.name.matches(System.getProperty("null-gpu.job", ".*")));
    }

    @ParameterizedTest
    @MethodSource("jobs")
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    @EnabledIfSystemProperty(named = LARGE, matches = "true")
    void aJobAtItsRealSize(Job job) throws Exception { compare(job, System.getProperty("null-gpu.flags", "")); }

    static Stream<Job> drawnJobs() {
        return LongStream.range(0, Long.getLong("hone.plans", 8)).mapToObj(SplittableRandom::new).map(random -> new Job(
                "drawn", new SparseModel("llama", 32_000, 2048, 8192, random.nextInt(2, 9), 16, 4),
                random.nextInt(1, 3),
                random.nextInt(1, 4), List.of("grpo", "ppo", "rloo", "raft").get(random.nextInt(4)),
                random.nextInt(20, 400)));
    }

    @ParameterizedTest
    @MethodSource("drawnJobs")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    @EnabledIfSystemProperty(named = LARGE, matches = "true")
    void aDrawnJobIsRefusedAtItsStartOrAllStagesEnd(Job job) throws Exception {
        NullDevice.Ran ran = run(job, "");
        if (ran.code() == REFUSED) {
            assertThat(ran.text()).contains("the pipeline does not fit", "All stages fit");
        } else {
            assertEnded(job, ran);
        }
    }

    private void compare(Job job, String flags) throws Exception {
        NullDevice.Ran ran = run(job, flags);
        assertEnded(job, ran);
        double planned = gigabytes(ran, "GPU memory");
        double peak = NullDevice.peak(folder.resolve("peaks")) / 1e9;
        System.out.printf(Locale.ROOT, "%s: peak %.2f GB, plan %.1f GB%n", job.name, peak, planned);
        assertThat(peak).isCloseTo(planned, withinPercentage(15));
        assertThat(gigabytes(ran, "resident memory")).isLessThanOrEqualTo(gigabytes(ran, "main memory"));
        if (job.model.equals(SparseModel.LLAMA_7B)) {
            assertThat(gigabytes(ran, "files")).isLessThanOrEqualTo(MOST_DISK_OF_7B)
                    .isCloseTo(gigabytes(ran, "disk space"), withinPercentage(15));
        }
    }

    /** A figure from the totals of the plan, or from {@link Commands}. */
    private static double gigabytes(NullDevice.Ran ran, String resource) {
        return Double.parseDouble(Pattern.compile("(?:uses up to|measured:).* ([\\d.]+) GB of " + resource)
                .matcher(ran.text()).results().findFirst().orElseThrow().group(1));
    }

    private void assertEnded(Job job, NullDevice.Ran ran) {
        assertThat(ran.code()).as(ran.text()).isZero();
        assertThat(ran.text()).doesNotContain("out of memory").contains("(gate_accuracy)");
        for (String stage : List.of("sft", "reward", job.method)) {
            assertThat(folder.resolve("run/" + stage + "/checkpoint-2")).exists();
            assertThat(folder.resolve("run/" + stage + "/verdict.json")).exists();
        }
        assertThat(folder.resolve("run/compare/verdict.json")).exists();
        assertThat(folder.resolve("run/model")).isNotEmptyDirectory();
    }

    private NullDevice.Ran run(Job job, String flags) throws Exception {
        String answer = WORD.repeat(job.answer);
        Path pairs = Files.write(folder.resolve("pairs.jsonl"),
                IntStream.range(0, 120).mapToObj(i -> "{\"prompt\": \"" + i
                        + WORD.repeat(250) + "\", \"chosen\": \"a" + i + answer + "\", \"rejected\": \"b" + answer
                        + "\"}").toList());
        Path log = folder.resolve("log");
        Process process = NullDevice.start(Commands.class, NullDevice.words(
                "rlhf --model %s --preferences %s --devices %s --method %s --max_steps 2 --write_only " + flags
                        + " --out %s",
                job.model.write(folder.resolve("model"), false), pairs, job.gpus, job.method, folder.resolve("run")),
                Map.of("NULL_GIB", "" + job.gibibytes, "NULL_DEVICES", "" + job.gpus, "NULL_TOKENS", LETTERS,
                        "NULL_PEAKS", Files.createDirectory(folder.resolve("peaks")).toString()),
                false, log);
        try {
            NullDevice.Ran ran = new NullDevice.Ran(process.waitFor(), Files.readString(log));
            System.out.println(ran.text());
            return ran;
        } finally {
            NullDevice.kill(process);
        }
    }

    /** Writes the pipeline, runs it and then its gate, in one JVM. The last argument is the pipeline's folder. */
    static final class Commands {
        static void main(String[] words) {
            Path out = Path.of(words[words.length - 1]);
            int code = hone(List.of(words));
            Path file = out.resolve("pipeline.yaml");
            if (code == 0) { code = hone(NullDevice.words("pipeline %s --skip gate,compare", file)); }
            long bytes = size(out.toFile());
            if (code == 0) { code = hone(NullDevice.words("pipeline %s --skip gate", file)); }
            if (code == 0) {
                hone(NullDevice.words("gate --reward_model %s --data %s", out.resolve("reward/model"),
                        out.resolve("data/pairs-held-out.jsonl")));
            }
            System.out.printf(Locale.ROOT, "measured: %.1f GB of resident memory, %.1f GB of files%n",
                    Machine.peakResident() / 1e9, bytes / 1e9);
            System.exit(Files.exists(out.resolve("sft")) ? code : REFUSED);
        }

        private static long size(File file) {
            File[] parts = file.listFiles();
            return parts == null ? file.length() : Stream.of(parts).mapToLong(Commands::size).sum();
        }

        private static int hone(List<String> words) {
            return Main.run(words, InputStream.nullInputStream(), System.out, System.out);
        }
    }
}
