package dev.hone.nullgpu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs of 7 B models take two steps, and the allocator's peak is within 10 % of the forecast. A run is ended after its
 * second step, so it writes no checkpoint. The full fine-tuning still asks for 122 GB of free disk.
 */
@Timeout(value = 45, unit = TimeUnit.MINUTES)
@ExtendWith(NullDevice.class)
@EnabledIfSystemProperty(named = "null-gpu.large", matches = "true")
class LargeRunsTest {
    /** A word that is one token. */
    private static final String WORD = " the";
    private static final Pattern FORECAST = Pattern.compile("([\\d.]+) GB  in all");

    @TempDir
    Path folder;

    /** The devices of a run, by their name in {@code hone plan}. */
    private record Gpus(int count, String name, int gibibytes) {}

    @Test
    void sftWithQlora() throws IOException {
        compare("sft", SparseModel.LLAMA_7B, new Gpus(1, "rtx4090", 24), "{\"text\": \"%d" + WORD.repeat(1100) + "\"}",
                "--train_mode qlora --max_length 1024", "", "");
    }

    /** Its soft cap needs whole matrices of scores. */
    @Test
    void gemmaOnLongRows() throws IOException {
        compare("sft", SparseModel.GEMMA2_2B, new Gpus(1, "rtx4090", 24), "{\"text\": \"%d" + WORD.repeat(8300) + "\"}",
                "--train_mode lora --max_length 8192", "", "");
    }

    @Test
    void dpoWithQlora() throws IOException {
        compare("dpo", SparseModel.LLAMA_7B, new Gpus(1, "rtx4090", 24),
                "{\"prompt\": \"%d" + WORD.repeat(745) + "\", \"chosen\": \"a" + WORD.repeat(250)
                        + "\", \"rejected\": \"b" + WORD.repeat(250) + "\"}",
                "--train_mode qlora --max_length 1024", "", "--max_completion_length 256");
    }

    @Test
    void rlooWithARewardModel() throws IOException {
        online("rloo", SparseModel.QWEN2_7B, SparseModel.QWEN2_7B, "--num_generations 2");
    }

    @Test
    void ppoWithARewardModel() throws IOException { online("ppo", SparseModel.POLICY_6_7B, SparseModel.REWARD_2B, ""); }

    @Test
    void fullSftOnEightGpus() throws IOException {
        compare("sft", SparseModel.LLAMA_7B, new Gpus(8, "a100-40", 40), "{\"text\": \"%d" + WORD.repeat(1100) + "\"}",
                "--sharding zero3 --max_length 1024", "", "");
    }

    private void online(String method, SparseModel policy, SparseModel reward, String more) throws IOException {
        compare(method, policy, new Gpus(2, "a100-40", 40), "{\"prompt\": \"%d" + WORD.repeat(430) + "\"}",
                "--train_mode lora --sharding zero3 --max_length 512 --max_completion_length 64 " + more
                        + " --reward_model " + reward.write(folder.resolve("reward"), true),
                "--num_mini_batches 1 --num_iterations 1", "");
    }

    /**
     * Runs steps of 8 rows.
     *
     * @param row of the data, with a place for its number
     * @param both settings of the run and of the forecast
     */
    private void compare(String method, SparseModel shape, Gpus gpus, String row, String both, String ofRun,
            String ofPlan) throws IOException {
        Path model = shape.write(folder.resolve("model"), false);
        Path data = Files.write(folder.resolve("data.jsonl"), IntStream.range(0, 32).mapToObj(row::formatted).toList());
        long peak = peak(gpus, NullDevice.words((gpus.count > 1 ? "launch --devices " + gpus.count + " " : "") + method
                + " --model %s --data %s --out %s --device cuda --per_device_train_batch_size 8 --max_steps 4"
                + " --logging_steps 1 --samples 0 " + both + " " + ofRun, model, data, folder.resolve("run")));
        String plan = NullDevice
                .run(NullDevice.words("plan --model %s --objective %s --device %s --devices %s --rows 8 "
                        + both + " " + ofPlan, model, method, gpus.name, gpus.count), "")
                .text();
        Matcher forecast = FORECAST.matcher(plan);
        assertThat(forecast.find()).as(plan).isTrue();
        System.out.printf(Locale.ROOT, "%s%n%s on %s: peak %.2f GB, forecast %s GB%n", plan, method, gpus, peak / 1e9,
                forecast.group(1));
        assertThat(Double.parseDouble(forecast.group(1))).isCloseTo(peak / 1e9, withinPercentage(10));
    }

    /** The most bytes that any rank has reserved until the end of the second step. */
    private long peak(Gpus gpus, List<String> command) throws IOException {
        Path peaks = Files.createDirectory(folder.resolve("peaks"));
        Path log = folder.resolve("log");
        Process run = NullDevice.start(command, Map.of("NULL_GIB", "" + gpus.gibibytes, "NULL_DEVICES", "" + gpus.count,
                "NULL_PEAKS", peaks.toString()), false, log);
        try {
            await().atMost(Duration.ofMinutes(40)).pollInterval(Duration.ofSeconds(1))
                    .until(() -> steps() >= 2 || !run.isAlive());
            System.out.println(Files.readString(log));
            assertThat(steps()).as("finished steps").isGreaterThanOrEqualTo(2);
            assertThat(log).content().doesNotContain("ran out of memory");
        } finally {
            NullDevice.kill(run);
        }
        return NullDevice.peak(peaks);
    }

    private long steps() throws IOException {
        Path metrics = folder.resolve("run/metrics.jsonl");
        return Files.exists(metrics)
                ? Files.readAllLines(metrics).stream().filter(line -> line.contains("\"grad_norm\"")).count()
                : 0;
    }
}
