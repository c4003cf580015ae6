package dev.hone.serve.openai;

import static dev.hone.serve.Waiting.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.environment.Environment;
import dev.hone.environment.EpisodeLimits;
import dev.hone.environment.EpisodePlayer;
import dev.hone.environment.Observation;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.ModelFolder;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.Score;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.serve.openai.TestSampler.Answer;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.collective.RankThreads;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.tensor.safetensors.SafetensorsWriter;
import dev.hone.testkit.Golden;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.data.UnavailableException;
import dev.hone.train.report.RunHistory;
import dev.hone.train.report.RunListener;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.TrainingJob.RunContext;
import dev.hone.train.settings.Methods;
import java.awt.image.BufferedImage;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Runs whose completions come from samplers. */
@Tag("slow")
class SamplerRunTest {
    private static final Path MODEL = Golden.path("runs", "init");
    private static final RewardFunction EVEN = input -> Score
            .of(Arrays.stream(input.completionIds()).filter(id -> id % 2 == 0).count() / 8.0);
    private static final String GRPO = "grpo --num_generations 4";
    private static final Answer FINE = new Answer(200, StringNode.valueOf("fine"));

    @TempDir
    private Path folder;
    private final List<TestSampler> samplers = new ArrayList<>();

    @BeforeEach
    void prompts() throws IOException {
        Files.write(folder.resolve("prompts.jsonl"), IntStream.range(0, 32)
                .mapToObj(i -> "{\"prompt\": \"What is %d plus %d?\"}".formatted(i % 3, i)).toList());
    }

    @AfterEach
    void stopSamplers() { samplers.forEach(TestSampler::close); }

    private TestSampler start(String kind, Path model, DType dtype, int port) {
        try {
            samplers.add(new TestSampler(kind, model, dtype, folder, port));
            return samplers.getLast();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private TestSampler start(String kind) { return start(kind, MODEL, DType.FLOAT32, 0); }

    private static String on(TestSampler... some) {
        return " --samplers " + Arrays.stream(some).map(TestSampler::url).collect(Collectors.joining(","));
    }

    private void run(String out, String line) { run(out, line, Collective.ALONE, context -> context); }

    private void run(String out, String line, Collective ranks, UnaryOperator<RunContext> more) {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        String method = words.removeFirst();
        Map.of("model", MODEL, "data", folder.resolve("prompts.jsonl"), "out", folder.resolve(out), "dtype", "fp32",
                "chat_template", "chatml", "per_device_train_batch_size", 8, "max_completion_length", 8,
                "learning_rate", 3e-3, "max_steps", 3).forEach((key, value) -> {
                    if (!words.contains("--" + key)) { words.addAll(List.of("--" + key, value.toString())); }
                });
        words.addAll(List.of("--logging_steps", "1", "--samples", "0", "--tensorboard", "false"));
        RunContext context = new RunContext(words, new PrintStream(OutputStream.nullOutputStream()), () -> false,
                ranks);
        Recipes.job(Methods.settings(method, words), more.apply(context), List.of(NamedReward.of("even", EVEN)),
                List.of()).run();
    }

    private static UnaryOperator<RunContext> afterStep(long wanted, Runnable action) {
        return context -> context.with(new RunListener() {
            @Override public void step(long step, Map<String, Double> values) { if (step == wanted) { action.run(); } }
        });
    }

    private double[] curve(String out, String metric) {
        return RunHistory.read(folder.resolve(out).resolve("metrics.jsonl")).curve(metric).ys();
    }

    private List<JsonNode> rollouts(String out) throws IOException {
        Path file = folder.resolve(out).resolve("rollouts.jsonl");
        return Files.exists(file)
                ? Files.readAllLines(file).stream().map(JsonMapper.shared()::readTree).toList()
                : List.of();
    }

    private List<String> completions(String out) throws IOException {
        return rollouts(out).stream().map(row -> Stream.of("step", "prompt", "completion", "turns", "stop", "reward")
                .map(key -> row.path(key).toString()).collect(Collectors.joining(" "))).toList();
    }

    private void assertLikeLocal(String out) throws IOException {
        assertThat(completions(out)).isNotEmpty().isEqualTo(completions("local"));
        assertThat(curve(out, "loss")).containsExactly(curve("local", "loss"), within(1e-5));
        assertThat(curve(out, "grad_norm")).containsExactly(curve("local", "grad_norm"), within(1e-3));
    }

    @ParameterizedTest
    @ValueSource(strings = {" --beta 0.04 --num_iterations 2 --max_steps 4",
            " --train_mode lora --temperature 0.7 --top_p 0.9 --min_new_tokens 2 --shortest_limit 4 --stop_strings e,o",
            " --max_staleness 1 --max_steps 4"})
    void grpoHasTheCompletionsAndLossesOfTheLocalRun(String settings) throws IOException {
        TestSampler one = start("hone");
        TestSampler two = start("hone");
        run("local", GRPO + settings);
        run("remote", GRPO + settings + on(one, two));
        assertLikeLocal("remote");
        assertThat(one.completions()).isNotEmpty().hasSameSizeAs(two.completions());
        assertThat(folder.resolve("remote/sampler-weights")).doesNotExist();
        assertThat(one.models()).containsExactly("base");
    }

    @ParameterizedTest
    @ValueSource(strings = {"vllm", "sglang"})
    void rolloutsHaveNoSuppressedTokens(String kind) throws IOException {
        Path model = folder.resolve("suppressing");
        HubFolder.copyCompanions(MODEL, model);
        List.of("config.json", "model.safetensors").forEach(name -> HubFolder.copy(MODEL, model, name));
        Tokenizer tokenizer = Tokenizer.load(MODEL);
        Set<Integer> kept = Set.of(tokenizer.encode("x")[0], tokenizer.encode("y")[0]);
        List<Integer> others = IntStream.range(0, HubConfig.read(MODEL).count("vocab_size"))
                .filter(id -> !kept.contains(id)).boxed().toList();
        Files.writeString(model.resolve("generation_config.json"), "{\"suppress_tokens\": " + others + "}");
        String line = GRPO + " --max_steps 1 --model " + model;
        run("local", line + " --max_staleness 1");
        run("remote", line + on(start(kind))); // the server's model has no list
        for (String out : List.of("local", "remote")) {
            assertThat(rollouts(out)).isNotEmpty()
                    .allMatch(row -> row.path("completion").asString().matches("[xy]{8}"));
        }
    }

    @Test
    void withoutImportanceWeightsTheModelIsTheSameBitForBit() throws IOException {
        run("local", GRPO);
        run("remote", GRPO + " --importance_sampling_mode none" + on(start("hone")));
        assertThat(folder.resolve("remote/model/model.safetensors"))
                .hasSameBinaryContentAs(folder.resolve("local/model/model.safetensors"));
        assertThat(rollouts("remote")).allMatch(row -> row.get("version").intValue() == row.get("step").intValue() - 1);
    }

    /** Asks for a second reply. */
    private static final class Partner implements Environment {
        private int replies;

        @Override public Observation call(ToolCall call) { throw new IllegalStateException("there are no tools"); }

        @Override
        public Observation reply(String text) { return ++replies == 2 ? Observation.end() : Observation.of("more"); }
    }

    @Test
    void episodesAreThoseOfTheLocalRunAndStayOnOneSampler() throws IOException {
        TestSampler one = start("hone");
        TestSampler two = start("hone");
        String line = GRPO + " --max_completion_length 48 --stop_strings e,o,t --max_steps 2";
        UnaryOperator<RunContext> plays = context -> context
                .with(new EpisodePlayer((task, seed) -> new Partner(), EpisodeLimits.DEFAULT));
        run("local", line, Collective.ALONE, plays);
        run("remote", line + on(one, two), Collective.ALONE, plays);
        assertLikeLocal("remote");
        assertThat(curve("remote", "episodes/turns")[0]).isGreaterThan(1.5);
        Function<TestSampler, Set<String>> groups = sampler -> sampler.completions().stream()
                .map(request -> request.at("/vllm_xargs/hone_draw/0") + " " + request.at("/vllm_xargs/hone_draw/1"))
                .collect(Collectors.toSet());
        assertThat(groups.apply(one)).hasSize(2).doesNotContainAnyElementsOf(groups.apply(two));
    }

    @Test
    void everyMethodOnRewardsUsesTheSamplers() {
        TestSampler sampler = start("hone");
        for (String method : List.of("gmpo --train_mode qlora", "rloo --kl_coef 0.1", "reinforce", "reinforce++", "ppo",
                "ppo-lag --cost length(target=5)", "a2c", "a2po --num_value_samples 2", "flowrl", "target-po", "trpo",
                "nlpo --top_mask 1", "sdpo --success_reward_threshold 0.5",
                "raft", "rft", "online-dpo", "xpo", "nash-md")) {
            sampler.calls.clear();
            String out = method.split(" ")[0];
            run(out, method + " --max_steps 2 --save_steps 0" + on(sampler));
            assertThat(sampler.completions()).as(method).hasSizeGreaterThanOrEqualTo(8);
            assertThat(curve(out, "samplers/logp_difference")).as(method).containsExactly(new double[2], within(1e-4));
        }
    }

    @ParameterizedTest
    @CsvSource({"vllm,full --top_k 50", "vllm,lora --temperature 0.8", "sglang,full --temperature 0.8 --top_k 50",
            "sglang,lora --temperature 0.8 --use_rslora true --lora_target_modules re:.*(q|down)_proj"})
    void theRoutesOfOtherServersCarryTokensAndWeights(String kind, String mode) throws IOException {
        TestSampler sampler = start(kind);
        sampler.processed = mode.contains("temperature");
        run("run", GRPO + " --stop_strings ee --train_mode " + mode + on(sampler) + "/v1");
        assertThat(curve("run", "sampling/sampling_logp_difference/max")).containsExactly(new double[3], within(1e-4));
        assertThat(rollouts("run").stream().limit(4).map(row -> row.get("completion"))).doesNotHaveDuplicates();
        assertThat(sampler.models()).containsExactly("base");
    }

    @Test
    void importanceWeightsAndTheReportShowASamplerWithAnotherNumberType() {
        run("run", GRPO + on(start("hone", MODEL, DType.BFLOAT16, 0)));
        for (String metric : List.of("samplers/logp_difference", "sampling/sampling_logp_difference/mean")) {
            assertThat(Arrays.stream(curve("run", metric))).hasSize(3).allMatch(gap -> gap > 1e-4 && gap < 0.05);
            assertThat(folder.resolve("run/report.html")).content().contains("<code>" + metric);
        }
        assertThat(curve("run", "sampling/importance_sampling_ratio/max")[0]).isGreaterThan(1.0001);
    }

    @Test
    void noCompletionIsOlderThanMaxStaleness() throws IOException {
        run("run", GRPO + " --max_staleness 3 --max_steps 7 --train_mode lora" + on(start("hone"), start("hone")));
        assertThat(rollouts("run")).hasSize(7 * 8).extracting(row -> row.get("step").intValue() - 1
                - row.get("version").intValue()).allMatch(age -> age >= 0 && age <= 3).anyMatch(age -> age > 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"full", "lora"})
    void aSamplerThatIsKilledAndStartedAgainLosesNoPrompt(String mode) throws IOException {
        TestSampler steady = start("hone");
        TestSampler killed = start("hone");
        killed.fault = (path, request, server) -> {
            if (killed.completions().size() >= 6) { killed.kill(); } // in the middle of the second generation
            return server.call();
        };
        int port = killed.port();
        String line = GRPO + " --max_steps 6 --train_mode " + mode;
        run("local", line);
        run("remote", line + on(steady, killed), Collective.ALONE, afterStep(3, () -> {
            TestSampler again = start("hone", MODEL, DType.FLOAT32, port);
            patiently().until(() -> again.calls.stream().anyMatch(call -> call.path().equals("/v1/completions")));
        }));
        assertLikeLocal("remote");
        assertThat(curve("remote", "samplers/retries")[1]).isPositive();
        assertThat(curve("remote", "samplers/available")).startsWith(2, 1, 1).endsWith(2);
        assertThat(samplers.getLast().completions()).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2,0", "2,1"})
    void withoutSamplersTheRunWritesACheckpointAndEnds(int size, int staleness) throws Exception {
        TestSampler gone = start("hone");
        String line = GRPO + " --max_steps 5 --save_steps 0 --sharding zero3 --max_staleness " + staleness;
        gone.fault = (path, request, server) -> {
            if (gone.completions().size() > 2 * 8) { gone.kill(); }
            return server.call();
        };
        RankThreads.run(size, ranks -> assertThatThrownBy(
                () -> run("remote", line + " --sampler_timeout 1" + on(gone), ranks, context -> context))
                .isInstanceOf(UnavailableException.class).hasMessageContainingAll("no sampler has answered for 1 s",
                        gone.url(), "The progress of 2 steps is saved"));
        String again = line + " --resume true" + on(start("hone"));
        RankThreads.run(size, ranks -> {
            run("remote", again, ranks, context -> context);
            return true;
        });
        run("local", line);
        if (staleness == 0) { assertLikeLocal("remote"); } // otherwise the lost generation has newer weights
        assertThat(rollouts("remote")).extracting(row -> row.get("prompt"))
                .isEqualTo(rollouts("local").stream().map(row -> row.get("prompt")).toList());
    }

    private void assertRefused(TestSampler sampler, String settings, int steps, String message) throws IOException {
        assertThatThrownBy(() -> run("run", GRPO + settings + on(sampler)))
                .isInstanceOf(UnavailableException.class).hasMessageContainingAll(sampler.url(), message);
        assertThat(rollouts("run")).hasSize(8 * steps);
    }

    /** A copy of the model's folder with one change in a file. */
    private Path changed(String file, UnaryOperator<String> change) throws IOException {
        Path copy = SmallServer.folder(Files.createDirectory(folder.resolve("other")));
        Files.writeString(copy.resolve(file), change.apply(Files.readString(copy.resolve(file))));
        return copy;
    }

    @ParameterizedTest
    @CsvSource({"lora,64,has another model", "full,48,contains another model"})
    void anotherModelIsFound(String mode, int width, String message) throws IOException {
        Path other = changed("config.json",
                text -> text.replace("\"intermediate_size\": 64", "\"intermediate_size\": " + width));
        try (Decoder random = Decoder.random(HubConfig.read(other), 7, DType.FLOAT32, Device.CPU)) {
            ModelFolder.save(random, other, ModelFolder.Format.of(DType.FLOAT32));
        }
        assertRefused(start("hone", other, DType.FLOAT32, 0), " --train_mode " + mode, 0, message);
    }

    @Test
    void anotherTokenizerIsFound() throws IOException {
        Path other = changed("tokenizer.json", text -> {
            JsonNode all = JsonMapper.shared().readTree(text);
            ObjectNode ids = all.at("/model/vocab").asObject();
            JsonNode first = ids.get("a");
            ids.set("a", ids.get("b")).set("b", first);
            return all.toString();
        });
        assertRefused(start("hone", other, DType.FLOAT32, 0), "", 0, "has another tokenizer");
    }

    @Test
    void aServerWithoutLogProbsIsFound() throws IOException {
        TestSampler sampler = start("vllm");
        sampler.fault = (path, request, server) -> {
            request.remove("logprobs");
            return server.call();
        };
        assertRefused(sampler, "", 0, "does not return the id and the log-prob of each token");
    }

    /** The second step changes the log-probs by far less than the tolerance. */
    @ParameterizedTest
    @CsvSource({"/collective_rpc,1", "/update_weight_version,0"})
    void weightsThatWereNotReloadedAreFound(String ignored, int steps) throws IOException {
        TestSampler sampler = start("vllm");
        sampler.fault = (path, request, server) -> path.equals(ignored) ? FINE : server.call();
        assertRefused(sampler, " --learning_rate 1e-5", steps, "has not reloaded its weights");
    }

    @ParameterizedTest
    @CsvSource({"--temperature 0.7,--logprobs-mode processed_logprobs", "--top_p 0.9,--logprobs-mode raw_logprobs"})
    void logProbsOfAnotherDistributionAreFound(String settings, String remedy) throws IOException {
        TestSampler sampler = start("vllm");
        sampler.processed = settings.contains("top_p");
        assertRefused(sampler, " " + settings, 0, remedy);
    }

    @ParameterizedTest
    @CsvSource({"/collective_rpc,404,VLLM_SERVER_DEV_MODE=1", "/v1/models,401,sampler_token_env"})
    void aRefusalNamesItsRemedy(String route, int status, String remedy) throws IOException {
        TestSampler sampler = start("vllm");
        sampler.fault = (path, request, server) -> path.equals(route)
                ? new Answer(status, StringNode.valueOf("no"))
                : server.call();
        assertRefused(sampler, "", 0, remedy);
    }

    @Test
    void promptsWithImagesAreRefused() throws IOException {
        ImageIO.write(new BufferedImage(32, 32, BufferedImage.TYPE_INT_RGB), "png",
                folder.resolve("black.png").toFile());
        Files.writeString(folder.resolve("prompts.jsonl"), "{\"prompt\": \"What is this?\", \"image\": \"black.png\"}");
        Path model = Golden.path("vision", "smolvlm");
        assertThatThrownBy(() -> run("run",
                GRPO + " --samplers http://127.0.0.1:1 --model " + model + " --chat_template "
                        + model.resolve("chat_template.jinja")))
                .isInstanceOf(ConfigException.class).hasMessageContaining("no value if prompts have images");
    }

    @Test
    void busyAndEarlyAnswersAreAskedAgain() throws IOException {
        TestSampler sampler = start("hone");
        AtomicBoolean busy = new AtomicBoolean(true);
        sampler.fault = (path, request, server) -> {
            if (!TestSampler.isCompletion(request)) { return server.call(); }
            if (busy.getAndSet(false)) { return new Answer(429, StringNode.valueOf("later")); }
            request.put("max_tokens", Math.min(5, request.get("max_tokens").intValue()));
            return server.call();
        };
        run("local", GRPO + " --max_steps 1");
        run("remote", GRPO + " --max_steps 1 --sampler_concurrency 2" + on(sampler));
        assertLikeLocal("remote");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"nlpo --samplers http://127.0.0.1:1 | 1 with samplers",
            "grpo --samplers http://127.0.0.1:1 --train_mode prompt_tuning | virtual tokens",
            "grpo --samplers http://127.0.0.1:1 --sampler_format adapter | model with train_mode full",
            "grpo --samplers 127.0.0.1:1 | http://", "grpo --sampler_tolerance 1 | an address",
            "grpo --samplers http://127.0.0.1:1,http://127.0.0.1:1/v1 | each address once"})
    void unsuitableSettingsAreRefused(String line, String message) {
        assertThatThrownBy(() -> run("run", line)).isInstanceOf(ConfigException.class).hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({"vllm,--init_lora_weights pissa --lora_r 12,--max-lora-rank of at least 24",
            "vllm,--use_dora true,set sampler_format to model",
            "vllm,--lora_r 32 --lora_target_modules lm_head,--enable-lora-embedding-modules",
            "sglang,--lora_alpha_pattern q_proj=4,does not apply alpha_pattern",
            "sglang,--top_k 1 --temperature 0.7,no top_k of 1"})
    void whatAServerCannotDoIsRefusedAtOnce(String kind, String settings, String remedy) throws IOException {
        assertRefused(start(kind), " --train_mode lora --sampler_timeout 20 " + settings, 0, remedy);
    }

    @Test
    void theTrainerAppliesStopStringsThatVllmDoesNotTake() throws IOException {
        run("run", GRPO + " --max_steps 1 --stop_strings zz1,zz2,zz3,zz4,e" + on(start("vllm")));
        assertThat(rollouts("run")).anyMatch(row -> row.get("stop").stringValue().contains("string"));
    }

    /** A fixture with the tokenizer of these runs. Its tables repeat their rows for the additional tokens. */
    private Path withTokenizer(Path weights) {
        Path copy = folder.resolve("copy");
        long known = HubConfig.read(weights).count("vocab_size");
        long rows = HubConfig.read(MODEL).count("vocab_size");
        HubFolder.copyCompanions(MODEL, copy);
        HubFolder.write(copy.resolve("config.json"), HubConfig.read(weights).json().put("vocab_size", rows));
        try (SafetensorsFile file = SafetensorsFile.ofModel(weights)) {
            List<SafetensorsEntry> entries = new ArrayList<>();
            for (String name : file.names()) {
                long[] shape = file.info(name).shape();
                byte[] stored = file.data(name).toArray(ValueLayout.JAVA_BYTE);
                boolean table = name.contains("embed_tokens") || name.contains("lm_head");
                byte[] bytes = new byte[(int) (table ? stored.length / known * rows : stored.length)];
                for (int i = 0; i < bytes.length; i++) { bytes[i] = stored[i % stored.length]; }
                if (table) { shape[0] = rows; }
                entries.add(SafetensorsEntry.of(name, file.info(name).dtype(), shape, MemorySegment.ofArray(bytes)));
            }
            SafetensorsWriter.write(copy.resolve("model.safetensors"), entries);
        }
        return copy;
    }

    @Test
    void aQuantisedFolderSendsAnAdapterOrNeedsADenseServer() throws IOException {
        Path model = withTokenizer(Golden.path("quantised", "awq"));
        TestSampler sampler = start("vllm", model, DType.FLOAT32, 0);
        run("adapter", GRPO + " --max_steps 2 --train_mode qlora --model " + model + on(sampler));
        assertThat(curve("adapter", "samplers/logp_difference")).containsExactly(new double[2], within(1e-4));
        assertRefused(sampler, " --model " + model, 0, "a dense copy of the model");
    }

    @Test
    void stackedExpertsAreDeclaredToVllm() throws IOException {
        Path model = withTokenizer(Golden.path("mixed_models", "gpt_oss"));
        TestSampler sampler = start("vllm", model, DType.FLOAT32, 0);
        run("run", GRPO + " --max_steps 1 --train_mode lora --model " + model + on(sampler));
        assertThat(sampler.calls).anyMatch(call -> call.request().has("is_3d_lora_weight"));
    }
}
