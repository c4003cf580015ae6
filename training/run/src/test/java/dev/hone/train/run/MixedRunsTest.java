package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.objective.registry.MethodKind;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.NewModel;
import dev.hone.model.layer.StoredTensors;
import dev.hone.objective.registry.Objectives;
import dev.hone.reward.NamedReward;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.collective.RankThreads;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.tensor.safetensors.SafetensorsWriter;
import dev.hone.testkit.Golden;
import dev.hone.train.loop.RecipeRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Whole runs with mixed stacks, wrappers and quantised folders. */
@Tag("slow")
class MixedRunsTest {
    private static final ModelFolder.Format FLOAT32 = ModelFolder.Format.of(DType.FLOAT32);

    @TempDir
    Path folder;

    static List<Path> models() { return Golden.folders("mixed_models"); }

    @ParameterizedTest
    @MethodSource("models")
    void resumedEqualsUnbrokenAndTwoRanksEqualOne(Path weights) throws Exception {
        RecipeRuns runs = RecipeRuns.in(folder);
        Path model = withTokenizer(weights);
        Path data = runs.data("dpo");
        // the balance of experts is computed for each micro-batch, so it depends on the number of ranks
        String[] settings = {"--max_steps", "2", "--learning_rate", "1e-3", "--router_aux_loss_coef", "0", "--dtype",
                "fp64"};
        runs.run("dpo", () -> false, with(runs.words("whole", model, data, settings), "--save_steps", "1"));
        try (Stream<Path> files = Files.walk(folder.resolve("whole"))) { // as a kill before the last checkpoint leaves it
            for (Path file : files.map(folder.resolve("whole")::relativize).toList()) {
                if (!file.startsWith("checkpoint-2") && !file.startsWith("model")) {
                    Files.copy(folder.resolve("whole").resolve(file), folder.resolve("broken").resolve(file));
                }
            }
        }
        runs.run("dpo", () -> false, with(runs.words("broken", model, data, settings), "--resume", "true"));
        assertThat(runs.told().toString(StandardCharsets.UTF_8)).contains("resuming after step 1");
        assertThat(folder.resolve("broken/model/model.safetensors"))
                .hasSameBinaryContentAs(folder.resolve("whole/model/model.safetensors"));
        assertThat(names(folder.resolve("whole/model"))).isEqualTo(names(weights));

        List<String> shared = with(runs.words("two", model, data, settings), "--sharding", "zero3");
        RankThreads.run(2, ranks -> Recipes.job(RecipeRuns.settings("dpo", shared),
                new TrainingJob.RunContext(shared, new PrintStream(runs.told(), true), () -> false, ranks)).run());
        for (String metric : List.of("loss", "grad_norm")) {
            assertThat(runs.history("two").curve(metric).ys()).as(metric).usingComparatorWithPrecision(1e-4)
                    .containsExactly(runs.history("whole").curve(metric).ys());
        }
    }

    /** Each method runs with one family, in turn. {@code -Dhone.shift=N} pairs them differently. */
    static Stream<Arguments> methods() {
        List<Objectives.Entry> all = Objectives.commands();
        int shift = Integer.getInteger("hone.shift", 0);
        return IntStream.range(0, all.size())
                .mapToObj(i -> Arguments.of(all.get(i).name(), models().get((i + shift) % models().size())));
    }

    @ParameterizedTest
    @MethodSource("methods")
    void everyMethodTrains(String method, Path weights) {
        Path model = withTokenizer(weights);
        List<String> settings = new ArrayList<>(List.of("--max_steps", "1", "--learning_rate", "1e-3"));
        settings.addAll(switch (method) {
            case "sft" -> List.of("--prompt_field", "prompt", "--completion_field", "chosen", "--packing", "true");
            case "reward-bins" -> List.of("--reward_bins", "2");
            case "ppo-lag" -> List.of("--cost", "length(target=5)");
            case "sdpo" -> List.of("--success_reward_threshold", "0.5");
            case "trpo" -> List.of("--cg_max_steps", "2", "--line_search_max_iter", "30");
            default -> List.<String>of();
        });
        RecipeRuns runs = RecipeRuns.in(folder);
        Optional<Objectives.Entry> labelled = Objectives.all().stream().filter(each -> each.name().equals(method))
                .findFirst();
        if (labelled.filter(each -> each.kind() == MethodKind.DISTILLATION).isPresent()) {
            settings.addAll(
                    List.of("--teacher_model", quantised().toString(), "--lmbda", "1", "--max_new_tokens", "4"));
        }
        RunSummary summary = labelled.isPresent()
                ? runs.run(method, "run", model, runs.data(method), settings.toArray(String[]::new))
                : online(method, model, settings.toArray(String[]::new));
        assertThat(summary.metrics().get("loss")).isFinite();
        assertThat(changedLayers(model, summary.model())).contains(0, 1);
        assertThat(DoubleStream.of(runs.history("run").curve("sampling/sampling_logp_difference/mean").ys()))
                .allMatch(difference -> difference < 1e-3);
    }

    /** On this model, the KL divergence of a short step is far above its quadratic estimate. */
    @Test
    void aLongLineSearchMovesAllLayers() { everyMethodTrains("trpo", Golden.path("mixed_models", "qwen3_next")); }

    /** The layers with a weight that a run has changed. The first one shows that the gradient has passed all mixers. */
    private static Set<Integer> changedLayers(Path initial, Path trained) {
        Set<Integer> layers = new TreeSet<>();
        try (StoredTensors before = StoredTensors.ofModel(initial);
                StoredTensors after = StoredTensors.ofModel(trained);
                Scope scope = Scope.open()) {
            for (String name : after.names()) {
                Matcher layer = Pattern.compile("layers\\.(\\d+)\\.").matcher(name);
                String former = before.contains(name) ? name : name.replace("model.", "model.language_model."); // scorers have no wrapper
                if (layer.find() && before.contains(former)
                        && after.read(name).sub(before.read(former)).abs().max().item() > 1e-6) {
                    layers.add(Integer.parseInt(layer.group(1)));
                }
            }
        }
        return layers;
    }

    /** The second step samples with the changed adapter, from a cache. Training reads shared prompts. */
    @ParameterizedTest
    @MethodSource("models")
    void theSamplerAndTheTrainerAgreeWithAnAdapter(Path weights) {
        online("grpo", withTokenizer(weights), "--max_steps", "2", "--learning_rate", "1e-2", "--train_mode", "lora",
                "--num_generations", "4");
        double[] differences = OnlineRuns.in(folder).history("run").curve("sampling/sampling_logp_difference/mean")
                .ys();
        assertThat(DoubleStream.of(differences)).hasSize(2).allMatch(difference -> difference < 1e-3);
    }

    @ParameterizedTest
    @CsvSource({"tensor_parallel_size, 2, has a recurrent state", "context_parallel_size, 2, has a recurrent state",
            "train_mode, prefix_tuning, expected prompt_tuning or lora"})
    void whatARecurrentStateRulesOutIsRefusedBeforeTheFirstStep(String key, String value, String reason) {
        OnlineRuns runs = OnlineRuns.in(folder);
        List<String> words = runs.words("run", runs.prompts(), "--" + key, value);
        words.set(words.indexOf("--model") + 1, withTokenizer(Golden.path("mixed_models", "lfm2")).toString());
        assertThatThrownBy(() -> RankThreads.run(2, key.startsWith("context") ? 2 : 1,
                ranks -> Recipes
                        .job(RecipeRuns.settings("grpo", words),
                                new TrainingJob.RunContext(words, new PrintStream(runs.told(), true), () -> false,
                                        ranks),
                                List.of(NamedReward.of("own", OnlineRuns.EVEN)), List.of())
                        .run()))
                .rootCause().hasMessageContaining(reason);
        assertThat(folder.resolve("run", "metrics.jsonl")).doesNotExist();
    }

    private RunSummary online(String method, Path model, String... settings) {
        OnlineRuns runs = OnlineRuns.in(folder);
        List<String> words = runs.words("run", runs.prompts(), settings);
        words.set(words.indexOf("--model") + 1, model.toString());
        return runs.run(method, () -> false, OnlineRuns.EVEN, words);
    }

    /** A fixture with the tokenizer of the policy, and as many rows in its tables as that needs. */
    private Path withTokenizer(Path weights) {
        Path model = folder.resolve("base");
        NewModel.resize(weights, HubConfig.read(RecipeRuns.POLICY).count("vocab_size"), Map.of(), model, FLOAT32);
        HubFolder.copyCompanions(RecipeRuns.POLICY, model);
        return model;
    }

    @Test
    void fullTrainingConvertsAQuantisedFolderAndAnAdapterDoesNot() {
        RecipeRuns runs = RecipeRuns.in(folder);
        Path model = quantised();
        Path data = runs.data("dpo");
        runs.run("dpo", "lora", model, data, "--max_steps", "1", "--train_mode", "lora");
        assertThat(runs.told().toString(StandardCharsets.UTF_8)).doesNotContain("converts");
        runs.run("dpo", "full", model, data, "--max_steps", "2", "--learning_rate", "1e-2");
        assertThat(runs.told().toString(StandardCharsets.UTF_8)).contains("quantised (mxfp4): full training converts");
        String experts = "model.layers.0.mlp.experts.down_proj";
        try (StoredTensors trained = StoredTensors.ofModel(folder.resolve("full/model"));
                StoredTensors dense = StoredTensors.ofModel(Golden.path("mixed_models", "gpt_oss"));
                Scope scope = Scope.open()) {
            assertThat(trained.read(experts).sub(dense.read(experts)).abs().max().item()).isBetween(1e-3, 0.05);
        }
    }

    /** The MXFP4 fixture with as many rows in its tables as the tokenizer needs. */
    private Path quantised() {
        Path given = Golden.path("mixed_models", "gpt_oss").resolve("mxfp4");
        Path model = folder.resolve("quantised");
        int rows = HubConfig.read(RecipeRuns.POLICY).count("vocab_size");
        NewModel.resize(given, rows, Map.of(), folder.resolve("grown"), FLOAT32);
        HubFolder.copyCompanions(RecipeRuns.POLICY, model);
        HubFolder.write(model.resolve("config.json"), HubConfig.read(given).json().put("vocab_size", rows));
        try (SafetensorsFile codes = SafetensorsFile.ofModel(given);
                SafetensorsFile grown = SafetensorsFile.ofModel(folder.resolve("grown"))) {
            SafetensorsWriter.write(model.resolve("model.safetensors"), codes.names().stream().map(name -> {
                SafetensorsFile from = grown.contains(name) ? grown : codes;
                return SafetensorsEntry.of(name, from.info(name).dtype(), from.info(name).shape(), from.data(name));
            }).toList());
        }
        return model;
    }

    private static List<String> with(List<String> words, String... more) {
        return Stream.concat(words.stream(), Stream.of(more)).toList();
    }

    private static Set<String> names(Path model) {
        try (SafetensorsFile file = SafetensorsFile.ofModel(model)) {
            return Set.copyOf(file.names());
        }
    }
}
