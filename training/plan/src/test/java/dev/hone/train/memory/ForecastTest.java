package dev.hone.train.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.model.HubConfig;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.AdapterSpec;
import dev.hone.model.adapter.PrefixSpec;
import dev.hone.model.adapter.PromptSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.IlqlModel;
import dev.hone.model.head.QValueHeads;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.ParameterCount;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.collective.RankThreads;
import dev.hone.tensor.quantised.QuantisedMatrix;
import dev.hone.testkit.Golden;
import dev.hone.train.memory.Forecast.Part;
import dev.hone.train.optim.GradientSum;
import dev.hone.train.optim.LearningSettings;
import dev.hone.train.optim.Optimizer;
import dev.hone.train.optim.OptimizerKind;
import dev.hone.train.optim.ParameterGroups;
import dev.hone.train.optim.ParameterPlan;
import dev.hone.train.optim.Shards;
import dev.hone.train.settings.ForecastSettings;
import dev.hone.train.settings.TrainingSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a forecast is made of; how near it comes is measured by {@code ForecastStudy} in bench. */
class ForecastTest {
    private static final String BEGINNING = "before the first step, during quantisation";
    private static final Path MODEL = Golden.path("runs", "init");

    private static List<Part> writing(String... settings) {
        return forecast("ppo", settings).moments().getLast().parts();
    }

    /** Two have half of the layers and caches each, of twice as many answers; of a token they add up two rows a layer. */
    @Test
    void answersCanBeWrittenTogether() {
        String[] alone = {"--devices", "4", "--sharding", "zero3", "--device", "a100-80", "--rows", "8",
                "--bus_bandwidth", "1"};
        String[] together = Stream.concat(Stream.of(alone), Stream.of("--tensor_parallel_size", "2"))
                .toArray(String[]::new);
        double layers = 2.0 * census().projected();
        assertThat(part(writing(alone), "weights gathered from other devices")).isBetween(0.5 * layers, 0.75 * layers);
        assertThat(part(writing(together), "this device's shard of every layer")).isCloseTo(0.5 * layers, within(1e-6));
        assertThat(part(writing(together), "KV cache of 4")).isEqualTo(part(writing(alone), "KV cache of 2"));
        double sums = 2 * census().load().layers() * 256 * (Forecast.LATENCY + 4 * 32 * 2 / 1e9);
        assertThat(forecast("ppo", alone).seconds().get("rollout") - forecast("ppo", together).seconds().get("rollout"))
                .isCloseTo(256 * 0.5 * layers / 1e9 - sums, within(1e-9));
        assertThatThrownBy(() -> forecast("dpo", "--devices", "2", "--tensor_parallel_size", "2"))
                .hasMessageContaining("tensor_parallel_size: found 2, expected at most 1");
    }

    /** 100 GFLOP/s, of which half is reached, and 1 GB/s. */
    private static final ForecastSpeed SPEED = new ForecastSpeed(1e11, 0.5, 1e9, "given");

    private static ParameterCount census() { return ParameterCount.of(HubConfig.read(MODEL)); }

    private static ForecastSettings settings(String objective, String... settings) {
        List<String> words = new ArrayList<>(List.of("--model", MODEL.toString(), "--objective", objective));
        words.addAll(List.of(settings));
        if (!words.contains("--dtype")) { words.addAll(List.of("--dtype", "bf16")); }
        return ConfigReader.of(List.of(ForecastSettings.class)).parse(words).get(ForecastSettings.class);
    }

    private static Forecast forecast(String objective, String... settings) {
        return Forecast.of(settings(objective, settings), SPEED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"models/deberta-v3_seqcls", "models/mpnet_seqcls", "encoder_decoder/t5"})
    void relativePositionsNeedWholeMatricesOfScoresOnEveryDevice(String model) {
        ModelSize size = ModelSize.of(HubConfig.read(Golden.path(model)));
        long matrix = 4L * size.count().load().heads() * 512 * 512 * Float.BYTES;
        for (Device device : List.of(Device.CPU, Device.cuda(0))) {
            StepMemory step = new StepMemory(size.count().load(), StepMemory.Adapting.NONE, Float.BYTES,
                    StepMemory.Sequences.on(device, size.spec(), size.relative(), 512, true, 0), 0);
            assertThat(step.working(4 * 512, StepMemory.Keeping.ALL)).isBetween(5 * matrix, 9 * matrix);
        }
    }

    @Test
    void aQuantisedFolderIsDenseOnlyIfItsMatricesTrain() {
        HubConfig awq = HubConfig.read(Golden.path("quantised", "awq"));
        ParameterCount codes = ParameterCount.of(awq);
        double dense = 2.0 * codes.parameters();
        double saved = codes.projected() * (2 - (4 + 32.0 / 32) / 8); // 4 bits, and a scale for 32 weights
        Forecast lora = Forecast.of(settings("sft", "--train_mode", "lora"), SPEED, path -> awq);
        assertThat(part(lora, "policy: weights")).isCloseTo(dense - saved, within(1e-6));
        Forecast full = Forecast.of(settings("gkd"), SPEED, path -> awq);
        assertThat(part(full, "policy: weights")).isEqualTo(dense);
        assertThat(part(full, "teacher: weights")).isCloseTo(dense - saved, within(1e-6));
    }

    /** Only the moments and the master copy grow with a matrix. The rest, such as Adafactor's rows, is rounded up. */
    @ParameterizedTest
    @EnumSource(OptimizerKind.class)
    void theStateOfEachOptimizerIsAsForecast(OptimizerKind kind) {
        LearningSettings learning = ConfigReader.record(LearningSettings.class,
                Map.of("optim", kind.names().getFirst()));
        for (DType dtype : List.of(DType.FLOAT32, DType.BFLOAT16)) {
            try (Parameter matrix = new Parameter("matrix", Scope.owned(() -> Tensors.zeros(dtype, 256, 256)));
                    Optimizer optimizer = learning.optimizer(ParameterGroups.of(List.of(matrix)))) {
                assertThat(optimizer.bytes() / (256.0 * 256)).as("%s", dtype)
                        .isCloseTo(Forecast.stateBytes(kind, dtype.bytes()), within(0.11));
            }
        }
    }

    private static double part(Forecast forecast, String name) { return part(forecast.peak().parts(), name); }

    private static double part(List<Part> parts, String name) {
        return parts.stream().filter(part -> part.name().startsWith(name)).mapToDouble(Part::bytes).sum();
    }

    /** A run's own plan of 8 rows of 64 tokens, 256 together, of what is kept in float32. */
    private static MemoryPlan plan(Model model, ParameterPlan chosen) {
        TrainingSettings training = ConfigReader.of(List.of(TrainingSettings.class))
                .parse(List.of("--gradient_checkpointing", "off")).get(TrainingSettings.class);
        return MemoryPlan.of(model, training, new MemoryPlan.Cut(64, 64, 512, 256, Collective.ALONE, true),
                model.parameterCount() * 8,
                chosen.frozenLayers());
    }

    private static ParameterPlan chosen(Model model, int layers) {
        return ParameterPlan.of(model,
                ConfigReader.record(LearningSettings.class, Map.of("num_layers_unfrozen", layers)), 0);
    }

    private static Forecast planned(String objective, String... settings) {
        List<String> words = new ArrayList<>(List.of("--dtype", "fp32", "--rows", "8", "--max_length", "64",
                "--max_completion_length", "1", "--microbatch_tokens", "256", "--checkpoints", "false"));
        words.addAll(List.of(settings));
        return forecast(objective, words.toArray(String[]::new));
    }

    private static void assertSame(Forecast forecast, MemoryPlan plan) {
        assertThat(forecast.peak().total() - StepMemory.PROCESS).isCloseTo(plan.fixedBytes() + plan.stepBytes(),
                within(1.0));
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1, 2})
    void aRunPlansItsStepsByTheSameNumbers(int layers) {
        try (Decoder policy = Models.decoder(MODEL, DType.FLOAT32, Device.CPU)) {
            assertThat(census().parameters()).isEqualTo(policy.parameterCount());
            assertSame(planned("sft", "--num_layers_unfrozen", "" + layers), plan(policy, chosen(policy, layers)));
        }
    }

    /** A teacher as large as the student, unless its config.json is given; an adapter's base teaches itself. */
    @Test
    void aTeacherStaysInMemory() {
        assertThat(part(forecast("gkd"), "teacher: weights")).isEqualTo(2.0 * census().parameters());
        assertThat(part(forecast("gkd", "--train_mode", "lora"), "teacher")).isZero();
        ParameterCount larger = ParameterCount.of(HubConfig.read(Golden.path("distill", "runs").resolve("teacher")));
        assertThat(part(
                forecast("gkd", "--train_mode", "lora", "--teacher_model",
                        Golden.path("distill", "runs").resolve("teacher").toString()),
                "teacher: weights")).isEqualTo(2.0 * larger.parameters());
    }

    @Test
    void soDoesOneOfVirtualTokens() {
        for (AdapterSpec spec : List.of(new PromptSpec(7, new PromptSpec.Random(), List.of()),
                new PrefixSpec(7, OptionalInt.empty(), List.of()))) {
            String mode = spec instanceof PromptSpec ? "prompt_tuning" : "prefix_tuning";
            try (Decoder policy = Models.decoder(MODEL, DType.FLOAT32, Device.CPU);
                    Adapter adapter = Adapter.fresh(policy, spec, "base", 1)) {
                Forecast forecast = planned("sft", "--train_mode", mode, "--num_virtual_tokens", "7");
                assertThat(part(forecast, "policy: optimizer")).isEqualTo(policy.parameterCount() * 8.0);
                assertThat(part(forecast, "policy: adapter")).isEqualTo(numbers(adapter.parameters()) * 4.0);
                assertSame(forecast, plan(policy, chosen(policy, -1)));
                assertThat(forecast.peak().total())
                        .isGreaterThan(
                                planned("sft", "--train_mode", mode, "--num_virtual_tokens", "1").peak().total());
            }
        }
    }

    @Test
    void soDoesOneWithHeadsForQAndV() {
        Decoder policy = Models.decoder(MODEL, DType.FLOAT32, Device.CPU);
        try (IlqlModel both = new IlqlModel(policy, QValueHeads.fresh(policy, 2, 1))) {
            assertSame(planned("ilql"), plan(both, chosen(both, -1)));
        }
    }

    @Test
    void headsForQAndVAreCounted() {
        Forecast memory = forecast("ilql", "--checkpoints", "false");
        assertThat(names("ilql")).containsExactly("policy");
        try (Decoder policy = Models.decoder(MODEL, DType.BFLOAT16, Device.CPU);
                QValueHeads heads = QValueHeads.fresh(policy, 2, 1)) {
            double all = numbers(heads.parameters().toList());
            double trained = all - numbers(heads.followers());
            List<Part> parts = moment(memory, "during the backward pass");
            assertThat(part(parts, "heads for Q and V: weights and target copies")).isCloseTo(4 * all, within(0.5));
            assertThat(part(parts, "heads for Q and V: optimizer")).isCloseTo(8 * trained, within(0.5));
            assertThat(part(parts, "heads for Q and V: gradients")).isCloseTo(4 * trained, within(0.5));
            double saved = part(moment(forecast("ilql"), "during the backward pass"), "checkpoint");
            assertThat(saved - census().parameters() * 14.0).isCloseTo(4 * all + 8 * trained, within(0.5));
        }
    }

    /** The reference counts what it owns, the policy what it trains. */
    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1, 2})
    void aReferenceOfSharedLowerLayersCostsWhatTrains(int layers) {
        List<Part> parts = moment(forecast("grpo", "--dtype", "fp32", "--reference", "true", "--num_layers_unfrozen",
                "" + layers), "during the backward pass");
        try (Decoder policy = Models.decoder(MODEL, DType.FLOAT32, Device.CPU)) {
            chosen(policy, layers);
            assertThat(part(parts, "policy: weights")).isEqualTo(4.0 * numbers(policy.parameters()));
            assertThat(part(parts, "policy: gradients")).isEqualTo(4.0 * policy.parameterCount());
            assertThat(part(parts, "policy: optimizer")).isEqualTo(8.0 * policy.parameterCount());
            assertThat(part(parts, "reference: weights")).isEqualTo(4.0 * policy.parameterCount());
            assertThat(part(parts, "checkpoint"))
                    .isEqualTo(4.0 * numbers(policy.parameters()) + 8.0 * policy.parameterCount());
        }
    }

    @Test
    void frozenLayersKeepNothing() {
        List<Part> all = moment(forecast("sft"), "at the end of the forward pass");
        List<Part> one = moment(forecast("sft", "--num_layers_unfrozen", "1"), "at the end of the forward pass");
        assertThat(part(one, "activations")).isEqualTo(part(all, "activations") / 2);
    }

    @Test
    void aMaskPolicyReadsAlong() {
        List<Part> masked = moment(forecast("nlpo"), "while completions are generated");
        List<Part> plain = moment(forecast("ppo"), "while completions are generated");
        assertThat(names("nlpo")).containsExactly("policy", "critic", "reference", "mask policy");
        assertThat(part(masked, "mask policy: weights")).isEqualTo(census().parameters() * 2.0);
        assertThat(part(masked, "KV cache")).isEqualTo(2 * part(plain, "KV cache"));
        assertThat(part(masked, "checkpoint") - part(plain, "checkpoint")).isEqualTo(census().parameters() * 2.0);
    }

    @Test
    void stepsOnTheCpuReadACopyOfTheMatricesThatAreNotPacked() {
        double head = 2.0 * census().vocabulary() * census().load().hidden();
        assertThat(copied()).isEqualTo(census().projected() * 2.0 + head);
        assertThat(copied("--train_mode", "qlora"))
                .isEqualTo(CheckpointSource.packsDense(DType.BFLOAT16, Device.CPU) ? 0 : head);
        assertThat(copied("--dtype", "fp32")).isEqualTo(2 * copied());
        assertThat(copied("--device", "h100")).isZero();
    }

    /** Parameters are dealt out whole, so that ranks differ: what the largest has is what the plan says. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void ofSeveralDevicesThePlanNamesTheLargest(int devices) throws Exception {
        List<Double> kept = RankThreads.run(devices, ranks -> {
            try (Decoder model = Models.decoder(MODEL, DType.FLOAT32, Device.CPU);
                    Shards shards = Shards.of(ranks, ranks, parameter -> 0, model.parameters())) {
                double owned = numbers(model.parameters().stream().filter(shards::owns).toList());
                Parameter embedding = model.parameters().getFirst(); // its gradient is there until the end
                double others = shards.owns(embedding) ? 0 : embedding.value().count();
                shards.spread(model.parameters(), List.of(model), rank -> true);
                double weights = numbers(
                        model.parameters().stream().filter(each -> !each.value().isSharded()).toList());
                shards.meet();
                return 4 * weights + (8 + 4) * owned + 4 * others;
            }
        });
        Forecast forecast = planned("sft", "--devices", "" + devices, "--sharding", "zero3");
        List<Part> parts = moment(forecast, "during the backward pass");
        long largest = Collections.max(census().matrices());
        double found = part(parts, "policy") + part(parts, "gradient buffers")
                - GradientSum.underWay(census().parameters(), largest, devices, true);
        assertThat(found).isCloseTo(Collections.max(kept), withinPercentage(3)); // norms are not dealt out by the plan
    }

    @Test
    void gradientsThatTravelTakeRoomUntilTheyAreThere() {
        double all = 4.0 * census().parameters();
        String[] two = {"--devices", "2", "--sharding", "zero1"};
        List<Part> one = moment(planned("sft", two), "during the backward pass");
        List<Part> several = moment(
                forecast("sft", "--devices", "2", "--sharding", "zero1", "--dtype", "fp32", "--rows",
                        "8", "--max_length", "64", "--max_completion_length", "1", "--microbatch_tokens", "64"),
                "during the backward pass");
        assertThat(part(one, "policy: gradients")).isBetween(0.5 * all, 0.6 * all);
        assertThat(part(several, "policy: gradients")).isEqualTo(all); // they are summed over ranks after the last
        assertThat(part(one, "gradient buffers")).isGreaterThan(all);
        assertThat(part(moment(planned("sft"), "during the backward pass"), "gradient buffers")).isZero();
    }

    @Test
    void quantisedWeightsAreSpreadOnlyWhenAllAreRead() {
        String[] spread = {"--devices", "8", "--sharding", "zero3"};
        assertThat(planned("sft", spread).moments()).extracting(Forecast.Moment::name).doesNotContain(BEGINNING);
        List<Part> codes = moment(planned("sft", Stream.concat(Stream.of(spread), Stream.of("--train_mode", "qlora"))
                .toArray(String[]::new)), BEGINNING);
        assertThat(part(codes, "weights gathered from other devices")).isPositive();
    }

    private static double copied(String... settings) {
        return part(moment(forecast("grpo", settings), "while completions are generated"), "copy of weights");
    }

    private static long numbers(List<Parameter> parameters) {
        return parameters.stream().mapToLong(parameter -> parameter.value().count()).sum();
    }

    private static List<Part> moment(Forecast memory, String name) {
        return memory.moments().stream().filter(moment -> moment.name().equals(name)).findFirst().orElseThrow()
                .parts();
    }

    private static HubConfig large() { return HubConfig.parse("""
            {"model_type": "llama", "vocab_size": 32000, "hidden_size": 4096, "intermediate_size": 11008,
             "num_hidden_layers": 32, "num_attention_heads": 32}"""); }

    @Test
    void aSeparateCriticStartsFromThePolicyUnlessAValueModelIsGiven() {
        Function<String, Double> weights = key -> part(Forecast.of(settings("ppo", key, "large"), SPEED,
                path -> path.equals(MODEL) ? HubConfig.read(path) : large()), "critic: weights");
        assertThat(weights.apply("--reward_model")).isEqualTo(2.0 * census().scoring().parameters());
        assertThat(weights.apply("--value_model")).isEqualTo(2.0 * ParameterCount.of(large()).scoring().parameters());
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "rft", "online-dpo", "xpo", "gkd"})
    void everyMethodThatGeneratesHasACache(String method) {
        assertThat(part(moment(forecast(method), "while completions are generated"), "KV cache of 8")).isPositive();
        assertThat(forecast(method).seconds().get("rollout")).isPositive();
    }

    @Test
    void onlySelectedCompletionsAreTrained() {
        assertThat(part(moment(forecast("raft", "--rows", "16"), "at the end of the forward pass"),
                "activations of 2048 tokens")).isPositive();
    }

    @Test
    void generationLeavesGapsInTheHeap() {
        String ahead = "at the end of the forward pass";
        var generated = moment(forecast("raft", "--rows", "16"), ahead);
        var read = moment(forecast("sft", "--rows", "2"), ahead);
        assertThat(part(generated, "activations")).isEqualTo(part(read, "activations"));
        double gaps = part(read, "process: memory fragmentation");
        assertThat(part(generated, "process: memory fragmentation")).isGreaterThan(gaps).isLessThanOrEqualTo(2 * gaps);
    }

    @Test
    void aGpuHasTheSlotsOfItsEngine() {
        assertThat(part(writing("--device", "h100", "--rows", "1024"), "KV cache of 512")).isPositive();
    }

    @Test
    void onAGpuMicroBatchesFillTheMemoryAndLongRowsAreRecomputed() {
        BiFunction<String, String, Double> peak = (device, length) -> Forecast.of(settings("sft", "--device", device,
                "--train_mode", "lora", "--max_length", length, "--rows", "64"), SPEED, path -> large())
                .peak().total();
        assertThat(peak.apply("a100-40", "300")).isBetween(34e9, 40e9);
        assertThat(peak.apply("a100-80", "300")).isBetween(72e9, 80e9);
        assertThat(peak.apply("rtx4090", "4096")).isBetween(20e9, 24e9);
    }

    @Test
    void eachMethodHasItsModels() {
        assertThat(names("ppo")).containsExactly("policy", "critic", "reference");
        assertThat(names("ppo", "--critic", "shared")).containsExactly("policy", "reference");
        assertThat(names("grpo")).containsExactly("policy", "reference");
        assertThat(names("grpo", "--reference", "false")).containsExactly("policy");
        assertThat(names("grpo", "--reference", "true")).containsExactly("policy", "reference");
        assertThat(names("rloo", "--train_mode", "lora")).containsExactly("policy");
        assertThat(names("online-dpo")).containsExactly("policy", "reference");
        assertThat(names("online-dpo", "--train_mode", "lora")).containsExactly("policy");
        assertThat(names("xpo", "--train_mode", "lora")).containsExactly("policy", "reference");
        assertThat(names("ppo-lag")).containsExactly("policy", "critic", "cost critic", "reference");
        assertThat(names("dpo")).containsExactly("policy");
    }

    private static List<String> names(String objective, String... settings) {
        return forecast(objective, settings).models().stream().filter(model -> model.weights() > 0)
                .map(ModelMemory::name).toList();
    }

    @Test
    void aPromptCountsOnceWhereItIsShared() {
        String[] lengths = {"--max_length", "100", "--max_completion_length", "30"};
        assertThat(forecast("dpo", lengths).rowTokens()).isEqualTo(70 + 2 * 30);
        assertThat(forecast("reward", lengths).rowTokens()).isEqualTo(70 + 2 * 30);
        assertThat(forecast("grpo", lengths).rowTokens()).isEqualTo(70 + 8 * 30);
        assertThat(forecast("sft", lengths).rowTokens()).isEqualTo(100);
        assertThat(forecast("dpo", "--max_length", "100", "--max_completion_length", "30", "--train_mode", "lora")
                .rowTokens())
                .isEqualTo(70 + 2 * 30);
    }

    @Test
    void aDeviceWithMemoryOfItsOwnHoldsNoHeapAndNoCopies() {
        Forecast here = forecast("sft");
        Forecast there = forecast("sft", "--device", "a100-40");
        assertThat(part(here, "checkpoint")).isPositive();
        assertThat(part(there, "checkpoint")).isZero();
        assertThat(part(here, "process: memory fragmentation")).isPositive();
        assertThat(part(there, "process: memory fragmentation")).isZero();
        assertThat(part(there, "policy: weights")).isEqualTo(part(here, "policy: weights"));
    }

    @Test
    void whatAModeKeepsIsWhatItNeeds() {
        Forecast full = forecast("sft", "--checkpoints", "false");
        Forecast lora = forecast("sft", "--checkpoints", "false", "--train_mode", "lora");
        Forecast qlora = forecast("sft", "--checkpoints", "false", "--train_mode", "qlora");
        Forecast saving = forecast("sft");
        assertThat(part(full, "policy: optimizer")).isEqualTo(census().parameters() * 12.0);
        assertThat(part(lora, "policy: optimizer")).isEqualTo(census().adapter(16) * 12.0);
        assertThat(part(lora, "policy: weights")).isEqualTo(census().parameters() * 2.0);
        assertThat(part(qlora, "policy: weights")).isLessThan(part(lora, "policy: weights"));
        assertThat(part(saving, "checkpoint")).isEqualTo(census().parameters() * 14.0);
        assertThat(part(full, "checkpoint")).isZero();
    }

    @Test
    void layersThatAreComputedTwiceTakeLess() {
        double kept = forecast("sft", "--checkpoints", "false", "--rows", "64").peak().total();
        double again = forecast("sft", "--checkpoints", "false", "--rows", "64", "--gradient_checkpointing", "true")
                .peak().total();
        assertThat(again).isLessThan(kept);
    }

    @Test
    void aStepTakesItsProductsAtTheSpeedGiven() {
        ParameterCount model = census();
        double tokens = 8 * 64;
        double attention = (double) model.load().layers() * model.load().hidden() * 64;
        double forward = 2 * tokens * (model.projected() + 512 * 32 + attention);
        Forecast full = forecast("sft", "--rows", "8", "--max_length", "64", "--max_completion_length", "1");
        assertThat(full.seconds().get("optimisation")).isCloseTo(3 * forward / 5e10, within(1e-9));
    }

    @Test
    void oneRowIsWrittenAsFastAsWeightsAreRead() {
        String[] shape = {"--rows", "1", "--num_generations", "1", "--max_length", "64", "--max_completion_length",
                "32"};
        double wide = rollout("fp32", shape);
        ParameterCount model = census();
        assertThat(wide).isCloseTo(32 * 4 * (model.parameters() + 64 * model.cachedPerToken()) / 1e9, within(1e-9));
        assertThat(rollout("bf16", shape)).isCloseTo(wide / 2, within(1e-9));
    }

    private static double rollout(String dtype, String... shape) {
        List<String> words = new ArrayList<>(List.of(shape));
        words.addAll(List.of("--dtype", dtype));
        return forecast("grpo", words.toArray(String[]::new)).seconds().get("rollout");
    }

    @Test
    void frozenWeightsTakeWhatTheOpenModelTakes(@TempDir Path folder) {
        HubConfig config = HubConfig.parse("""
                {"model_type": "llama", "vocab_size": 512, "hidden_size": 256, "intermediate_size": 256,
                 "num_hidden_layers": 1, "num_attention_heads": 4}""");
        try (Decoder random = Decoder.random(config, 1, DType.FLOAT32, Device.CPU)) {
            ModelFolder.save(random, folder, ModelFolder.Format.of(DType.BFLOAT16));
        }
        for (String mode : List.of("lora", "qlora")) {
            Forecast forecast = Forecast.of(settings("grpo", "--dtype", "fp32", "--train_mode", mode), SPEED,
                    path -> HubConfig.read(folder));
            try (Decoder open = Models.decoder(folder, DType.FLOAT32, Device.CPU,
                    mode.equals("lora") ? Quantisation.NONE : Quantisation.NF4)) {
                long bytes = open.parameters().stream().mapToLong(each -> each.value().residentBytes()).sum()
                        + open.quantised().stream().flatMap(each -> each.matrices().stream())
                                .mapToLong(QuantisedMatrix::bytes).sum();
                assertThat(part(forecast, "policy: weights")).as(mode).isCloseTo(bytes, withinPercentage(1)); // norms are widened
            }
        }
    }
}
