package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.tensor.system.SystemFacts;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The plan of a whole pipeline. Large models have only a configuration and a tokenizer. */
@Tag("slow")
class WholePlanTest {
    private static final Shape B1 = new Shape(128_256, 2048, 8192, 16, 32, 8);
    private static final Shape B7 = new Shape(32_000, 4096, 11_008, 32, 32, 32);
    private static final Shape B8 = new Shape(128_256, 4096, 14_336, 32, 32, 8);
    private static final Shape B14 = new Shape(152_064, 5120, 13_824, 48, 40, 8);
    private static final Shape B70 = new Shape(128_256, 8192, 28_672, 80, 64, 8);
    private static final String SHORTFALL = "(the stage \\S+|merging the result) lacks [\\d,.]+ [MG]B of ";
    private static final List<String> METHODS = List.of("grpo", "ppo", "rloo", "raft");

    @TempDir
    Path folder;

    private record Shape(int vocabulary, int hidden, int inner, int layers, int heads, int keyHeads) {
        Path write(Path parent) throws IOException {
            Path model = TinyRlhf.copy(Cli.MODEL, parent.resolve("large"));
            Files.delete(model.resolve("model.safetensors"));
            Files.writeString(model.resolve("config.json"), """
                    {"model_type": "llama", "vocab_size": %s, "hidden_size": %s, "intermediate_size": %s,
                     "num_hidden_layers": %s, "num_attention_heads": %s, "num_key_value_heads": %s, "dtype": "bfloat16",
                     "max_position_embeddings": 8192, "tie_word_embeddings": false, "eos_token_id": 505}"""
                    .formatted(vocabulary, hidden, inner, layers, heads, keyHeads));
            return model;
        }
    }

    /** A later flag replaces an earlier one of the same name. */
    private static String joined(String... flags) {
        Map<String, String> byName = new LinkedHashMap<>();
        for (String flag : String.join(" ", flags).strip().split(" +(?=--)")) { byName.put(flag.split(" ")[0], flag); }
        return String.join(" ", byName.values());
    }

    private static Cli run(String flags, Object... first) {
        return Cli.run(Stream.concat(Stream.of(first).map(String::valueOf),
                Stream.of(flags.split(" ")).filter(word -> !word.isEmpty())).toArray(String[]::new));
    }

    private Cli plan(Shape shape, String flags) throws IOException {
        return run(flags, "plan", "rlhf", "--model", shape.write(folder), "--preferences", TinyRlhf.in(folder).pairs(),
                "--out", folder.resolve("run"));
    }

    private static Optional<String> find(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1)).findFirst();
    }

    /** The flags of {@code hone plan} for the remedy in a refusal. */
    private static String remedy(String refusal) {
        assertThat(refusal).containsPattern(SHORTFALL).contains("All stages fit");
        return find("All stages fit if you run .* with (--.*)\\.", refusal).orElseGet(
                () -> find("All stages fit on (\\S+),", refusal).map(gpu -> "--device " + gpu).orElse("")
                        + " --main_memory " + find("with ([\\d.]+) GB of main", refusal).orElseThrow());
    }

    private static void assertFits(Cli plan) {
        assertThat(plan.code()).as(plan.err()).isZero();
        assertThat(plan.out()).contains("all stages fit");
    }

    @Test
    void rentedGpusGetTimeMemoryAndDiskWithoutWeights() throws IOException {
        Cli plan = plan(B7, "--device a100-40 --devices 16");
        assertFits(plan);
        assertThat(plan.out()).containsPattern("time +GPU memory +main memory +disk space")
                .containsPattern("(?s)sft +16 .*reward +16 .*gate +1 .*grpo +16 .*merging the result +1 ")
                .contains("the whole pipeline takes about", "tokens on average (training");
        assertThat(Double.parseDouble(find("([\\d.]+) GB of disk space", plan.out()).orElseThrow())).isBetween(13.0,
                45.0);
        assertThat(folder.resolve("run")).doesNotExist();
    }

    @Test
    void theComparisonNeedsRoomForEachLengthOfTheUpdate() throws IOException {
        List<Double> gigabytes = new ArrayList<>();
        for (String lengths : List.of("0.5", "0.5 0.7")) {
            Cli plan = plan(B1, "--device h100 --train_mode full --compare.update_lengths " + lengths);
            assertFits(plan);
            gigabytes.add(Double.valueOf(find("(?m)^ *compare .* ([\\d.]+) GB$", plan.out()).orElseThrow()));
        }
        assertThat(gigabytes.getLast() - gigabytes.getFirst()).isBetween(5.85, 6.15); // 1.5 B weights in fp32
    }

    @Test
    void theComparisonExpectsAnswersAsLongAsThoseOfSft() throws IOException {
        List<String> times = new ArrayList<>();
        for (int limit : List.of(128, 2048)) {
            Cli plan = plan(B7, "--device a100-40 --devices 16 --max_completion_length " + limit);
            times.add(find("whole pipeline takes .*compare (\\d+ \\w+)", plan.out()).orElseThrow());
        }
        assertThat(times.getLast()).isEqualTo(times.getFirst());
    }

    @Test
    void thePlanWarnsIfSamplingForTheRaterExceedsTheBudget() throws IOException {
        Path model = B7.write(folder);
        Path pairs = TinyRlhf.in(folder).pairs();
        Function<String, Cli> plan = budget -> run("--device a100-40 --rater people --time_budget " + budget, "plan",
                "rlhf", "--model", model, "--preferences", pairs);
        assertThat(plan.apply("1m").out()).contains("the pipeline will take about", "does not shorten rate.");
        Cli ample = plan.apply("1d");
        assertFits(ample);
        assertThat(ample.out()).doesNotContain("although its time_budget");
        assertThat(ample.err()).containsOnlyOnce("learning_rate assumes");
    }

    @Test
    void theFirstStageQuantisesIfTheLastOneNeedsIt() throws IOException {
        Cli plan = plan(B8, "--device rtx4090 --main_memory 24 --max_completion_length 1504");
        assertFits(plan);
        assertThat(plan.err()).contains("because with LoRA the stage grpo lacks")
                .containsPattern("stage sft: .*--train_mode qlora");
    }

    @Test
    void mergingCountsInTheMainMemory() throws IOException {
        String flags = "--device rtx4090 --main_memory 6 --grpo.merge_adapter true";
        String refusal = plan(B14, flags).refusal();
        assertThat(refusal).containsPattern("the stage grpo lacks .* of main memory").doesNotContain("of GPU memory");
        assertFits(plan(B14, joined(flags, remedy(refusal))));
    }

    @Test
    void qloraOnACpuDoesNotFillTheMemory() throws IOException {
        Cli plan = plan(B1,
                "--device cpu --dtype fp32 --main_memory 64 --train_mode qlora --max_completion_length 128");
        assertFits(plan);
        assertThat(Double.parseDouble(find("grpo: about ([\\d.]+) GB", plan.out()).orElseThrow())).isLessThan(8);
    }

    private Path file(Path model, String stages) throws IOException {
        return Files.writeString(folder.resolve("stages.yaml"), "out: $folder/run\nmodel: " + model + "\ndata: "
                + TinyRlhf.in(folder).pairs() + "\nstages:\n" + stages);
    }

    @Test
    void aFileIsPlannedWithItsGateAndItsJudge() throws IOException {
        try (ServerSocketChannel judge = ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0))) {
            planFile(judge.socket().getLocalPort());
            judge.configureBlocking(false);
            assertThat(judge.accept()).as("a request to the judge").isNull();
        }
    }

    private void planFile(int judgePort) throws IOException {
        Path file = file(B14.write(folder), """
                - {command: reward, train_mode: qlora, merge_adapter: true}
                - {command: gate, reward_model: previous}
                - command: grpo
                  train_mode: qlora
                  max_steps: 5
                  per_device_train_batch_size: 16
                  reward: judge(url=http://127.0.0.1:%s/v1, model=m, mode=score)
                """.formatted(judgePort));
        Cli plan = run("--device rtx4090", "plan", file);
        assertFits(plan);
        assertThat(plan.out()).containsPattern("gate +1 ").contains("the judge will get about 80 requests");
        assertThat(run("--device rtx4090 --reward.train_mode lora", "plan", "pipeline", file).refusal())
                .contains("the stage reward lacks", "the stage gate lacks");
    }

    @Test
    void aConflictWithAnEarlierAdapterEndsTheRunBeforeItsFirstStage() throws IOException {
        Path file = file(Cli.MODEL, """
                - {command: dpo, train_mode: lora}
                - {command: reward, train_mode: lora, lora_layers_to_transform: [1]}
                """);
        assertThat(run("", "pipeline", file).refusal()).contains("stage reward: lora_layers_to_transform")
                .doesNotContain("hone-plan");
        assertThat(folder.resolve("run/dpo")).doesNotExist();
    }

    @Test
    void aRunRefusesALaterStageThatCannotFit() throws IOException {
        Path file = file(Cli.MODEL, "- {command: dpo}\n- {command: reward, model: '" + B1.write(folder) + "'}\n");
        assertThat(withMainMemory(8, () -> run("", "pipeline", file)).refusal())
                .containsPattern("the stage reward lacks .* GB of main memory").contains("with --train_mode lora");
        assertThat(folder.resolve("run/dpo")).doesNotExist();
    }

    /** {@code -Dhone.plans=40} draws more jobs. */
    static LongStream seeds() { return LongStream.range(0, Long.getLong("hone.plans", 3)); }

    private static <T> T draw(SplittableRandom random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aLargeJobFitsOrGetsARemedyThatFits(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        Shape shape = draw(random, List.of(B1, B7, B8, B14, B70));
        String flags = joined("--device", draw(random, List.of("rtx4090", "a100-40", "h100")),
                "--devices", draw(random, List.of("1", "2", "16")), "--method", draw(random, METHODS),
                "--main_memory", draw(random, List.of("8", "24", "256")),
                "--max_completion_length", draw(random, List.of("272", "1504")));
        Cli plan = plan(shape, flags);
        assertFits(plan.code() == 0 ? plan : plan(shape, joined(flags, remedy(plan.refusal()))));
    }

    /** The process itself takes 0.42 GB, so these sizes lie around the need of a tiny job. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aJobIsRefusedAtItsStartOrAllStagesRun(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        String flags = joined("--max_steps 2 --method", draw(random, METHODS),
                draw(random, List.of("", "--lora_r 4", "--lora_r 4 --merge_adapter false", "--train_mode qlora",
                        "--sft.lora_r 4 --sft.merge_adapter false --reward.train_mode full")));
        TinyRlhf job = TinyRlhf.in(folder);
        Path out = folder.resolve("run");
        double memory = draw(random, List.of(0.42, 0.5, 1.0, 8.0));
        Cli plan = withMainMemory(memory,
                () -> run("", Stream.concat(Stream.of("plan"), job.words(out, flags).stream()).toArray()));
        Cli run = withMainMemory(memory, () -> job.run(out, flags));
        assertThat(run.code()).as(flags + "\n" + plan.err() + run.err()).isEqualTo(plan.code());
        if (run.code() == 0) {
            assertThat(out.resolve(flags.split(" ")[3]).resolve("verdict.json")).exists();
        } else {
            assertThat(run.refusal()).containsPattern(SHORTFALL + "|stage reward: train_mode");
            assertThat(out.resolve("sft")).doesNotExist();
        }
    }

    private static Cli withMainMemory(double gigabytes, Supplier<Cli> command) {
        long bytes = (long) (gigabytes * 1e9);
        SystemFacts host = (SystemFacts) Proxy.newProxyInstance(SystemFacts.class.getClassLoader(),
                new Class<?>[]{SystemFacts.class}, (_, method, arguments) -> method.getName().equals("memory")
                        ? new SystemFacts.Memory(bytes, bytes, bytes)
                        : method.invoke(SystemFacts.LOCAL, arguments));
        return ScopedValue.where(SystemFacts.TRIED, host).call(command::get);
    }
}
