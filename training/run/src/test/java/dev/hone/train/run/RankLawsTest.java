package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.objective.registry.Objectives;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardFunction;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.collective.RankThreads;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.testkit.Golden;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.optim.Shards;
import dev.hone.train.report.RunVerdict;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Ranks take parts of the same steps: what is learned does not depend on how many there are. */
@Tag("slow")
class RankLawsTest {
    /** In float64, where sums in another order differ far behind it. */
    private static final double MILLIONTH = 1e-6;

    @TempDir
    Path folder;

    static Stream<String> labelled() { return Objectives.all().stream().map(Objectives.Entry::name); }

    static Stream<String> online() { return Objectives.online().stream().map(Objectives.Entry::name); }

    /** On two ranks of two rows each; more ranks are tried with the settings below. */
    @ParameterizedTest
    @MethodSource("labelled")
    void filesTeachTheSame(String command) throws Exception { learnFromFiles(List.of(1, 2), command); }

    /** Adapters, packed rows, rows that are compared, a reference that moves. */
    @ParameterizedTest
    @CsvSource({"sft, --train_mode lora --lora_dropout 0 --packing --max_length 64", "dpo, --loss_type aot",
            "dpo, --sync_ref_model"})
    void settingsChangeNothingOfThat(String command, String settings) throws Exception {
        learnFromFiles(command, settings.split(" "));
    }

    /** Several micro-batches a rank, adapters, codes, matrices that are stepped whole, weights beside those in use. */
    @ParameterizedTest
    @CsvSource({"sft, zero1, --microbatch_tokens 24", "sft, zero2, --microbatch_tokens 24 --optim muon",
            "dpo, zero2, --train_mode lora --lora_dropout 0 --optim_offload",
            "sft, zero2, --train_mode qlora --lora_dropout 0",
            "sft, zero2, --optim schedule_free_adamw --lr_scheduler_type constant",
            "sft, zero3, --microbatch_tokens 24 --optim schedule_free_adamw --lr_scheduler_type constant",
            "dpo, zero3, --train_mode qlora --lora_dropout 0", "dpo, zero3, --sync_ref_model",
            "dpo, zero3, --train_mode lora --lora_dropout 0 --init_lora_weights pissa"})
    void whoKeepsWhatChangesNothing(String command, String sharding, String settings) throws Exception {
        learnFromFiles(List.of(1, 3), command, (settings + " --sharding " + sharding).split(" "));
    }

    /** Of a model that ranks share, each reads what it keeps; where all have to be looked at, one matrix at a time. */
    @Test
    void aModelThatIsSharedIsNowhereWhole() throws Exception {
        List<List<Long>> here = RankThreads.run(2, ranks -> {
            List<Tensor> left = new ArrayList<>();
            try (Decoder whole = Decoder.load(RecipeRuns.POLICY, DType.FLOAT32, Device.CPU);
                    Decoder model = CheckpointSource.leaving(left,
                            () -> Decoder.load(RecipeRuns.POLICY, DType.FLOAT32, Device.CPU));
                    Shards shards = Shards.of(ranks, ranks, parameter -> 0, model.parameters())) {
                List<Tensor> matrices = model.matrices().stream().flatMap(List::stream).toList();
                assertThat(matrices).hasSameElementsAs(left).noneMatch(Tensor::isPlain);
                assertThat(RankStart.length(model.parameters())).isEqualTo(RankStart.length(whole.parameters()));
                assertThat(matrices).noneMatch(Tensor::isPlain);
                shards.spread(model.parameters(), List.of(model), rank -> true);
                List<Tensor> local = matrices.stream().filter(Tensor::isPlain).toList();
                for (int i = 0; i < whole.parameters().size(); i++) {
                    Tensor value = model.parameters().get(i).value();
                    value.unshard();
                    assertThat(value.toFloats()).isEqualTo(whole.parameters().get(i).value().toFloats());
                    value.reshard();
                }
                shards.meet();
                return Stream.of(local, matrices).map(each -> each.stream().mapToLong(Tensor::count).sum()).toList();
            }
        });
        assertThat(here.getFirst().getFirst() + here.getLast().getFirst()).isEqualTo(here.getFirst().getLast());
        assertThat(here).noneMatch(each -> each.getFirst() == 0);
    }

    /** Two ranks take the tokens of the same rows, alone or beside another two. */
    @ParameterizedTest
    @CsvSource({"4, sft, --microbatch_tokens 24",
            "2, sft, --train_mode lora --lora_dropout 0 --gradient_checkpointing on", "4, dpo, --loss_type aot",
            "4, kto, --sharding zero3", "2, reward, --microbatch_tokens 24 --sharding zero3", "2, ilql, --seed 7",
            "2, gkd, --microbatch_tokens 24"})
    void rowsCanBeShared(int ranks, String command, String settings) throws Exception {
        learnFromFiles(List.of(1, ranks), 2, command, settings.split(" "));
    }

    /** The longest row goes through all ranks before the first step, with all that they send then. */
    @ParameterizedTest
    @CsvSource({"none, 2", "zero3, 1"})
    void whatIsTriedFirstTeachesNothing(String sharding, int context) throws Exception {
        RecipeRuns runs = RecipeRuns.in(folder);
        List<String> rows = new ArrayList<>(Files.readAllLines(runs.data("dpo")));
        rows.add(rows.getFirst().replace("What is", "What, and this is a long question, is ".repeat(40)));
        Path data = runs.write("long", rows);
        for (int size : List.of(1, 2)) {
            int together = Math.min(size, context);
            List<String> words = runs.words("on" + size, RecipeRuns.POLICY, data, "--max_steps", "4", "--learning_rate",
                    "1e-3", "--dtype", "fp64", "--shuffle_dataset", "false", "--max_length", "4096", "--sharding",
                    sharding, "--context_parallel_size", String.valueOf(together));
            runs.told().reset();
            RankThreads.run(size, together, ranks -> Recipes.job(RecipeRuns.settings("dpo", words),
                    new TrainingJob.RunContext(words, new PrintStream(runs.told(), true), () -> false, ranks)).run());
            assertThat(runs.told().toString(StandardCharsets.UTF_8)).contains("dry run of the longest micro-batch");
        }
        requireSame("on1", "on2");
    }

    private void learnFromFiles(String command, String... settings) throws Exception {
        learnFromFiles(List.of(1, 4), command, settings);
    }

    private void learnFromFiles(List<Integer> sizes, String command, String... settings) throws Exception {
        learnFromFiles(sizes, 1, command, settings);
    }

    private void learnFromFiles(List<Integer> sizes, int context, String command, String... settings)
            throws Exception {
        RecipeRuns runs = RecipeRuns.in(folder);
        Path data = runs.data(command);
        List<String> more = new ArrayList<>(List.of("--max_steps", "2", "--learning_rate", "1e-3", "--eval_split",
                "0.25", "--eval_steps", "2", "--dtype", "fp64"));
        if (command.equals("reward-bins")) { more.addAll(List.of("--reward_bins", "2")); }
        if (command.equals("sft")) { more.addAll(List.of("--prompt_field", "prompt", "--completion_field", "chosen")); }
        if (Set.of("gkd", "gold", "minillm", "sdft", "opd").contains(command)) {
            // another model than the student: losses of absolute differences have a kink where both agree
            Path teacher = runs.withTokenizer(Golden.path("distill", "runs").resolve("teacher"));
            more.addAll(List.of("--teacher_model", teacher.toString(), "--lmbda", command.equals("opd") ? "1" : "0.5",
                    "--max_new_tokens", "6",
                    "--temperature", "1.5"));
        }
        more.addAll(List.of(settings));
        for (int size : sizes) {
            List<String> words = new ArrayList<>(
                    runs.words("on" + size, RecipeRuns.POLICY, data, more.toArray(String[]::new)));
            int together = Math.min(size, context);
            words.addAll(List.of("--context_parallel_size", String.valueOf(together)));
            RankThreads.run(size, together, ranks -> Recipes.job(RecipeRuns.settings(command, words),
                    new TrainingJob.RunContext(words, new PrintStream(runs.told(), true), () -> false, ranks)).run());
        }
        for (int size : sizes.subList(1, sizes.size())) { requireSame("on1", "on" + size); }
    }

    /** Some methods have four ranks, of which two take the same rows at a time. They also evaluate. */
    @ParameterizedTest
    @MethodSource("online")
    void rewardsTeachTheSame(String command) throws Exception {
        OnlineRuns runs = OnlineRuns.in(folder);
        Path prompts = runs.prompts();
        int most = Set.of("grpo", "ppo", "sdpo", "online-dpo").contains(command) ? 4 : 2;
        for (int size : List.of(1, most)) {
            List<String> words = runs.words("on" + size, prompts, "--max_steps", "2", "--learning_rate", "1e-3",
                    "--dtype", "fp64", "--context_parallel_size", String.valueOf(size == 4 ? 2 : 1));
            if (most == 4) { words.addAll(List.of("--eval_split", "0.25", "--eval_steps", "2")); }
            if (command.equals("ppo-lag")) { words.addAll(List.of("--cost", "length(target=5)")); }
            if (command.equals("trpo")) { words.addAll(List.of("--cg_max_steps", "2")); }
            if (command.equals("sdpo")) { words.addAll(List.of("--success_reward_threshold", "0.5")); }
            RankThreads.run(size, size == 4 ? 2 : 1,
                    ranks -> Recipes.job(RecipeRuns.settings(command, words),
                            new TrainingJob.RunContext(words, new PrintStream(runs.told(), true), () -> false, ranks),
                            List.of(NamedReward.of("own", OnlineRuns.EVEN)), List.of()).run());
        }
        requireSame("on1", "on" + most);
    }

    /** Neighbours take the same rows, each through its own models: alone, in pairs, one model each. */
    @ParameterizedTest
    @CsvSource({"ppo, 2, 'policy,critic', zero3", "ppo, 4, 'policy+critic,reference', zero1",
            "ppo, 3, 'policy,critic,reference', zero3", "ppo-lag, 4, 'policy+reference,critic', zero2",
            "grpo, 2, 'policy,reference+reward', zero3"})
    void whoComputesWhatChangesNothing(String command, int ranks, String models, String sharding) throws Exception {
        OnlineRuns runs = OnlineRuns.in(folder);
        Path prompts = runs.prompts();
        Path judge = RecipeRuns.POLICY;
        if (models.contains("reward")) {
            RecipeRuns files = RecipeRuns.in(folder);
            judge = files.run("reward", () -> false,
                    files.words("judge", RecipeRuns.POLICY, files.data("reward"), "--max_steps", "1")).model();
        }
        for (int size : List.of(1, ranks)) {
            List<String> words = new ArrayList<>(runs.words("on" + size, prompts, "--max_steps", "2", "--learning_rate",
                    "1e-3", "--dtype", "fp64", "--microbatch_tokens", "40", "--sharding", sharding, "--model_placement",
                    models));
            if (models.contains("reward")) {
                words.addAll(List.of("--beta", "0.1", "--reward", "model(path=" + judge + ",dtype=fp64)"));
            }
            words.addAll(command.equals("ppo-lag") ? List.of("--cost", "length(target=5)") : List.of());
            run(command, size, words, rank -> () -> false);
        }
        requireSame("on1", "on" + ranks);
    }

    /** Two ranks have a part of every layer each, of the policy and of who else writes or is asked. */
    @ParameterizedTest
    @CsvSource({"4, grpo, --sharding zero3", "2, ppo, --sharding zero3", "2, grpo, --train_mode lora --lora_dropout 0",
            "4, ppo, --train_mode lora --use_dora true --lora_dropout 0 --sharding zero3",
            "2, nash-md, --sharding zero3",
            "2, nlpo, --sharding none", "2, ppo, --sharding zero3 --critic shared --num_value_layers_unfrozen 1"})
    void answersCanBeWrittenTogether(int ranks, String command, String settings) throws Exception {
        OnlineRuns runs = OnlineRuns.in(folder);
        Path prompts = runs.prompts();
        List<Integer> judged = new ArrayList<>();
        for (int size : List.of(1, ranks)) {
            List<String> words = runs.words("on" + size, prompts, "--max_steps", "2", "--learning_rate", "1e-3",
                    "--eval_split", "0.25", "--eval_steps", "2", "--dtype", "fp64", "--samples", "1",
                    "--tensor_parallel_size", String.valueOf(Math.min(size, 2)));
            words.addAll(List.of(settings.split(" ")));
            AtomicInteger calls = new AtomicInteger();
            run(command, size, words, rank -> () -> false, input -> {
                calls.incrementAndGet();
                return OnlineRuns.EVEN.score(input);
            });
            judged.add(calls.get());
        }
        assertThat(judged).containsOnly(judged.getFirst());
        assertThat(RunVerdict.read(folder.resolve("on" + ranks)).orElseThrow().answers()).isNotEmpty()
                .isEqualTo(RunVerdict.read(folder.resolve("on1")).orElseThrow().answers());
        requireSame("on1", "on" + ranks);
        assertThat(completions("on" + ranks)).isEqualTo(completions("on1")).hasSizeGreaterThan(8);
    }

    @ParameterizedTest
    @CsvSource({"2, 4, full, 'tensor_parallel_size: found 4, expected a divisor of 2'",
            "3, 3, full, 'tensor_parallel_size: found 3, expected at most 2'",
            "2, 2, prompt_tuning, 'tensor_parallel_size: found 2, expected 1 for this model'"})
    void partsThatAModelDoesNotHaveAreRefused(int size, int together, String mode, String expected) {
        OnlineRuns runs = OnlineRuns.in(folder);
        List<String> words = runs.words("run", runs.prompts(), "--tensor_parallel_size", String.valueOf(together),
                "--train_mode", mode);
        assertThatThrownBy(() -> run("grpo", size, words, rank -> () -> false)).rootCause()
                .isInstanceOf(ConfigException.class).hasMessageContaining(expected);
        assertThat(folder.resolve("run", "metrics.jsonl")).doesNotExist();
    }

    private List<String> completions(String out) throws IOException {
        return Files.readAllLines(folder.resolve(out, "rollouts.jsonl")).stream()
                .map(line -> CheckpointJson.MAPPER.readTree(line).path("completion").asString()).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dpo", "grpo"})
    void allDrawTheSameMixture(String command) throws Exception {
        OnlineRuns runs = OnlineRuns.in(folder);
        boolean online = command.equals("grpo");
        Path rows = Path.of((online ? runs.prompts() : RecipeRuns.in(folder).data(command)) + "(share=0.7)");
        for (int size : List.of(1, 2)) {
            List<String> words = online
                    ? runs.words("on" + size, rows, "--max_steps", "4", "--learning_rate", "1e-3", "--dtype", "fp64")
                    : RecipeRuns.in(folder).words("on" + size, RecipeRuns.POLICY, rows, "--max_steps", "4",
                            "--learning_rate", "1e-3", "--dtype", "fp64");
            RankThreads.run(size,
                    ranks -> Recipes
                            .job(RecipeRuns.settings(command, words),
                                    new TrainingJob.RunContext(words, new PrintStream(runs.told(), true), () -> false,
                                            ranks),
                                    online ? List.of(NamedReward.of("own", OnlineRuns.EVEN)) : List.of(), List.of())
                            .run());
        }
        requireSame("on1", "on2");
        assertThat(runs.told().toString(StandardCharsets.UTF_8)).contains("an epoch has");
    }

    @Test
    void demonstrationsAndRehearsalBesideRewardsAreShared() throws Exception {
        OnlineRuns runs = OnlineRuns.in(folder);
        Path told = runs.write("told", IntStream.range(0, 9)
                .mapToObj(i -> "{\"prompt\": \"%d?\", \"completion\": \" yes %d\"}".formatted(i, i)).toList());
        Path answers = folder.resolve("answers.json"); // the model's own answers are loops, which are not rehearsed
        Tokenizer tokenizer = Tokenizer.load(RecipeRuns.POLICY);
        RehearsedAnswers.of(IntStream.range(0, 9).mapToObj(i -> tokenizer.encodeWithSpecialTokens(i + "?")).toList(),
                IntStream.range(0, 9).mapToObj(i -> tokenizer.encode(" It is " + i * i)).toList(), tokenizer)
                .write(answers);
        for (int size : List.of(1, 3)) {
            run("grpo", size,
                    runs.words("on" + size, runs.prompts(), "--max_steps", "4", "--learning_rate", "1e-3", "--dtype",
                            "fp64", "--num_generations", "4", "--num_mini_batches", "2", "--ptx_data", told.toString(),
                            "--ptx_batch_size", "2", "--rehearsal_rows", "2", "--rehearsal_prompts", told.toString(),
                            "--rehearsal_answers", answers.toString()),
                    rank -> () -> false);
        }
        assertThat(metrics("on3").get("rehearsal_loss")).hasSize(4).allMatch(loss -> loss > 0);
        requireSame("on1", "on3");
    }

    @ParameterizedTest
    @CsvSource({"ppo, none", "grpo, zero2", "ppo, zero3"})
    void aRunBegunOnTwoRanksEndsOnThree(String command, String sharding) throws Exception {
        OnlineRuns runs = OnlineRuns.in(folder);
        Path prompts = runs.prompts();
        String[] settings = {"--max_steps", "6", "--learning_rate", "1e-4", "--num_mini_batches", "2", "--dtype",
                "fp64",
                "--sharding", sharding};
        run(command, 1, runs.words("whole", prompts, settings), rank -> () -> false);
        AtomicInteger asked = new AtomicInteger();
        List<String> begun = new ArrayList<>(runs.words("parts", prompts, settings));
        if (sharding.equals("zero3")) { begun.addAll(List.of("--model_placement", "policy+reference,critic")); }
        run(command, 2, begun,
                rank -> () -> rank == 1 && asked.incrementAndGet() == 3); // one is told to stop, and all do
        assertThat(folder.resolve("parts", "checkpoint-3")).exists();
        List<String> again = new ArrayList<>(runs.words("parts", prompts, settings));
        again.add("--resume");
        run(command, 3, again, rank -> () -> false);
        requireSame("whole", "parts");
    }

    /** Of two ranks each sends as many numbers as the model has: half of the gradients, and half of the sums or weights. */
    @ParameterizedTest
    @ValueSource(strings = {"none", "zero1", "zero2"})
    void noMoreIsSentThanHasToBe(String sharding) throws Exception {
        RecipeRuns runs = RecipeRuns.in(folder);
        List<String> words = runs.words("run", RecipeRuns.POLICY, runs.data("dpo"), "--max_steps", "1", "--sharding",
                sharding);
        RankThreads.run(2, ranks -> Recipes.job(RecipeRuns.settings("dpo", words),
                new TrainingJob.RunContext(words, new PrintStream(runs.told(), true), () -> false, ranks)).run());
        double numbers = weights("run").length;
        assertThat(runs.history("run").last("sent_mb").orElseThrow()).isBetween(4e-6 * numbers, 4.4e-6 * numbers);
    }

    @Test
    void aCheckpointWithoutThePartOfARankIsRefused() throws Exception {
        RecipeRuns runs = RecipeRuns.in(folder);
        List<String> words = new ArrayList<>(runs.words("run", RecipeRuns.POLICY, runs.data("dpo"), "--max_steps", "1",
                "--sharding", "zero1"));
        RankThreads.run(2, ranks -> Recipes.job(RecipeRuns.settings("dpo", words),
                new TrainingJob.RunContext(words, new PrintStream(runs.told(), true), () -> false, ranks)).run());
        Path part = folder.resolve("run", "checkpoint-1", "optimizer-rank-1.safetensors");
        assertThat(part).isNotEmptyFile();
        Files.delete(part);
        words.add("--resume");
        assertThatThrownBy(() -> runs.run("dpo", () -> false, words)).isInstanceOf(CheckpointException.class)
                .hasMessageContaining("1 checkpoints, none of which can be read (see above)");
        assertThat(runs.told().toString(StandardCharsets.UTF_8)).contains("checkpoint-1 is ignored")
                .contains(part + " cannot be read (no such file or folder)");
    }

    private static void run(String command, int size, List<String> words, IntFunction<BooleanSupplier> stop)
            throws Exception {
        run(command, size, words, stop, OnlineRuns.EVEN);
    }

    private static void run(String command, int size, List<String> words, IntFunction<BooleanSupplier> stop,
            RewardFunction reward) throws Exception {
        RankThreads.run(size,
                ranks -> Recipes
                        .job(RecipeRuns.settings(command, words),
                                new TrainingJob.RunContext(words, new PrintStream(OutputStream.nullOutputStream()),
                                        stop.apply(ranks.rank()), ranks),
                                command.equals("dpo") ? List.of() : List.of(NamedReward.of("own", reward)), List.of())
                        .run());
    }

    @ParameterizedTest
    @CsvSource({"grpo, 'policy,critic', must be on the same devices", "ppo, 'critic,policy', one of policy",
            "ppo, 'policy,critc', Did you mean critic?",
            "ppo, 'policy,critic,reference', a number of devices that divides 2",
            "dpo, 'policy,reference', must be on the same devices",
            "ppo, 'policy,critic,reward', 'one of the models of this run: policy, critic'",
            "trpo, 'policy,critic', The line search updates all weights"})
    void modelsThatCannotBeApartAreToldBeforeOneIsRead(String command, String models, String told) {
        OnlineRuns runs = OnlineRuns.in(folder);
        Path data = command.equals("dpo") ? RecipeRuns.in(folder).data("dpo") : runs.prompts();
        assertThatThrownBy(() -> run(command, models.endsWith("reward") ? 3 : 2,
                command.equals("dpo")
                        ? RecipeRuns.in(folder).words("run", RecipeRuns.POLICY, data, "--sharding", "zero2",
                                "--model_placement", models)
                        : runs.words("run", data, "--sharding", "zero2", "--model_placement", models),
                rank -> () -> false)).rootCause().isInstanceOf(ConfigException.class).hasMessageContaining(told);
        assertThat(folder.resolve("run", "metrics.jsonl")).doesNotExist();
    }

    @Test
    void ranksThatWouldLearnDifferentThingsAreToldBeforeTheFirstStep() {
        RecipeRuns runs = RecipeRuns.in(folder);
        List<Path> data = List.of(runs.data("dpo"), runs.write("other", List.of(
                "{\"prompt\": \"a\", \"chosen\": \"b\", \"rejected\": \"c\"}")));
        assertThatThrownBy(() -> RankThreads.run(2, ranks -> {
            List<String> words = runs.words("run", RecipeRuns.POLICY, data.get(ranks.rank()), "--max_steps", "2",
                    "--learning_rate", ranks.isFirst() ? "1e-4" : "2e-4", "--save_steps", ranks.isFirst() ? "1" : "2");
            return Recipes.job(RecipeRuns.settings("dpo", words), new TrainingJob.RunContext(words,
                    new PrintStream(runs.told(), true), () -> false, ranks)).run();
        })).rootCause().isInstanceOf(ConfigException.class)
                .hasMessageContaining("learning_rate: found 2.0E-4, expected 1.0E-4, as on rank 0 (rank 1)")
                .hasMessageContaining("save_steps: found 2").hasMessageContaining("training rows: found 1 rows");
        assertThat(folder.resolve("run", "metrics.jsonl")).doesNotExist();
    }

    private void requireSame(String one, String other) {
        Map<String, List<Double>> expected = metrics(one);
        Map<String, List<Double>> found = metrics(other);
        assertThat(found.keySet()).isEqualTo(expected.keySet());
        expected.forEach((name, values) -> {
            for (int i = 0; i < values.size(); i++) {
                assertThat(found.get(name).get(i)).as(name + " " + i + " on " + other).isCloseTo(values.get(i),
                        within(MILLIONTH * Math.max(1, Math.abs(values.get(i)))));
            }
        });
        float[] weights = weights(one);
        float[] others = weights(other);
        assertThat(others).hasSameSizeAs(weights);
        double most = IntStream.range(0, weights.length).mapToDouble(i -> Math.abs(weights[i] - others[i])).max()
                .orElseThrow();
        assertThat(most).as("weights on " + other).isLessThan(MILLIONTH);
    }

    /** All but what is time, or was measured at one place. */
    private Map<String, List<Double>> metrics(String out) {
        var history = RecipeRuns.in(folder).history(out);
        Map<String, List<Double>> all = new TreeMap<>();
        history.names().stream()
                .filter(name -> !name.contains("time") && !name.contains("second") && !name.equals("sent_mb")
                        && !name.startsWith("ranks/"))
                .forEach(name -> all.put(name, Arrays.stream(history.curve(name).ys()).boxed().toList()));
        return all;
    }

    private float[] weights(String out) {
        try (SafetensorsFile file = SafetensorsFile.open(Stream.of("model.safetensors", "adapter_model.safetensors")
                .map(name -> folder.resolve(out, "model", name)).filter(Files::exists).findFirst().orElseThrow())) {
            List<float[]> all = file.names().stream().sorted()
                    .map(name -> file.data(name).toArray(ValueLayout.JAVA_FLOAT_UNALIGNED)).toList();
            return dev.hone.text.encode.Example.concat(all);
        }
    }
}
