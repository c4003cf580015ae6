package dev.hone.train.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.PrefixSharing;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.ScorerLoader;
import dev.hone.model.hub.Models;
import dev.hone.model.layer.Quantisation;
import dev.hone.objective.PreferenceObjective;
import dev.hone.objective.ScoreInputs.ScorePairInputs;
import dev.hone.objective.UnpairedObjective;
import dev.hone.objective.registry.Objectives;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.TestDevice;
import dev.hone.tensor.TokenStatistic;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.safetensors.Fixture;
import dev.hone.testkit.Golden;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packer;
import dev.hone.train.data.Batch;
import dev.hone.train.data.Microbatches;
import dev.hone.train.loop.SequenceStep;
import dev.hone.train.loop.StepReport;
import dev.hone.train.loop.TrainStep;
import dev.hone.train.loop.Trainer;
import dev.hone.train.loop.TrainerGoldenTest;
import dev.hone.train.optim.Optimizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Whole runs of TRL's preference trainers, replayed from their batches, with and without a shared prompt. */
@Tag("golden")
class PreferenceGoldenTest {
    private static final Map<String, String> COMMANDS = Map.of("DPOTrainer", "dpo", "KTOTrainer", "kto", "CPOTrainer",
            "cpo", "ORPOTrainer", "orpo");
    private static final Set<String> SETTINGS = Set.of("beta", "loss_type", "cpo_alpha", "simpo_gamma",
            "label_smoothing", "undesirable_weight", "desirable_weight", "center_rewards_coefficient");

    static Stream<Path> runs() {
        return Golden.folders("runs").stream().filter(run -> Files.exists(run.resolve("final.safetensors"))
                && Files.exists(run.resolve("golden.json")));
    }

    static Stream<Path> policies() { return runs().filter(run -> COMMANDS.containsKey(trainer(run))); }

    static Stream<Path> rewards() { return runs().filter(run -> trainer(run).equals("RewardTrainer")); }

    private static String trainer(Path run) {
        return Golden.json(run.resolve("golden.json")).get("trainer").asString();
    }

    @ParameterizedTest
    @MethodSource("policies")
    void replaysPolicies(Path run) {
        for (boolean sharesPrompt : List.of(false, true)) {
            JsonNode golden = Golden.json(run.resolve("golden.json"));
            Object objective = objective(COMMANDS.get(trainer(run)), golden.get("options"));
            try (Decoder policy = Models.decoder(Golden.path("runs", "init"), DType.FLOAT32, TestDevice.HERE);
                    Decoder reference = Models.decoder(Golden.path("runs", "init"), DType.FLOAT32, TestDevice.HERE);
                    Fixture batches = Fixture.open(run.resolve("batches.safetensors"))) {
                CompletionReader reader = new CompletionReader(policy, ForwardOptions.PLAIN, Optional.empty(), 1,
                        TokenStatistic.ALL);
                if (objective instanceof UnpairedObjective judged) {
                    replay(run, policy, new SequenceStep<>(new UnpairedInputBuilder(reader), judged),
                            prefix -> judged(batches, prefix, reference));
                } else if (objective instanceof PreferenceObjective pairs) {
                    replay(run, policy, new SequenceStep<>(new PairInputBuilder(reader), pairs),
                            prefix -> pairs(batches, prefix, reference, pairs, sharesPrompt));
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("rewards")
    void replaysRewardModels(Path run) {
        for (boolean sharesPrompt : List.of(false, true)) {
            JsonNode options = Golden.json(run.resolve("golden.json")).get("options");
            @SuppressWarnings("unchecked")
            var objective = (dev.hone.objective.Objective<ScorePairInputs>) objective("reward", options);
            try (RewardModel model = new ScorerLoader(Golden.path("runs", "init_reward"), DType.FLOAT32,
                    TestDevice.HERE, Quantisation.NONE).start(HeadOptions.reward(1), Optional.empty());
                    Fixture batches = Fixture.open(run.resolve("batches.safetensors"))) {
                ScoreKind<ScorePairInputs> kind = ScoreKind.of(objective);
                replay(run, model,
                        new SequenceStep<>(new RewardModelRecipe.ScoreInputBuilder<>(model, ForwardOptions.PLAIN, kind,
                                PrefixSharing.training(model.backbone())),
                                objective),
                        prefix -> encodedPairs(batches, prefix).stream().map(pair -> kind.row(pair, sharesPrompt))
                                .toList());
            }
        }
    }

    private interface Micro {
        List<Example> rows(String prefix);
    }

    private static void replay(Path run, Model model, TrainStep trainStep, Micro source) {
        JsonNode golden = Golden.json(run.resolve("golden.json"));
        JsonNode options = golden.get("options");
        try (Optimizer optimizer = TrainerGoldenTest.optimizer(options, model.parameters())) {
            Trainer trainer = TrainerGoldenTest.trainer(model.parameters(), trainStep, optimizer, options);
            int accumulation = golden.get("gradient_accumulation_steps").asInt();
            for (int step = 0; step < options.get("max_steps").asInt(); step++) {
                List<List<Example>> microbatches = new ArrayList<>();
                for (int micro = 0; micro < accumulation; micro++) {
                    microbatches.add(source.rows("step" + step + ".micro" + micro + "."));
                }
                StepReport report = trainer.step(new Batch(microbatches, 0, List.of(), Map.of())).report();
                compare(report, golden, step);
            }
        }
        weights(model.parameters(), run, options.get("optim").asString().equals("sgd") ? 1e-6 : 1e-4);
    }

    /**
     * Mean logits are compared where TRL takes them as we do: over the completions' tokens of the whole step. Its CPO
     * and ORPO take them over prompts and padding as well, and under accumulation it averages the micro-batches' means.
     */
    private static void compare(StepReport report, JsonNode golden, int step) {
        JsonNode expected = golden.get("history").get(step);
        String where = golden.get("run").asString() + ", step " + (step + 1);
        boolean logits = golden.get("gradient_accumulation_steps").asInt() == 1
                && Set.of("DPOTrainer", "KTOTrainer").contains(golden.get("trainer").asString());
        assertThat(report.loss()).as("loss of %s", where).isCloseTo(expected.get("loss").asDouble(), within(2e-5));
        double norm = expected.get("grad_norm").asDouble();
        assertThat(report.gradientNorm()).as("norm of %s", where).isCloseTo(norm, within(1e-3 * norm));
        assertThat(report.learningRate()).isCloseTo(expected.get("learning_rate").asDouble(), within(1e-12));
        // While the policy equals its reference, the processor's rounding decides which answer wins.
        boolean tied = expected.path("rewards/margins").asDouble(1) == 0;
        int compared = 0;
        for (Map.Entry<String, Double> metric : report.more().entrySet()) {
            if (tied && metric.getKey().equals("rewards/accuracies")) { continue; }
            if (expected.has(metric.getKey()) && (logits || !metric.getKey().startsWith("logits/"))) {
                double value = expected.get(metric.getKey()).asDouble();
                assertThat(metric.getValue()).as("%s of %s", metric.getKey(), where).isCloseTo(value,
                        within(2e-4 + 2e-4 * Math.abs(value)));
                compared++;
            }
        }
        assertThat(compared).as("metrics of %s", where).isGreaterThanOrEqualTo(3);
    }

    private static Object objective(String command, JsonNode options) {
        Map<String, Object> settings = new HashMap<>();
        for (String key : SETTINGS) {
            if (options.has(key)) {
                settings.put(key,
                        options.get(key).isNumber() ? options.get(key).doubleValue() : options.get(key).asString());
            }
        }
        return Objectives.find(command).orElseThrow().make(settings);
    }

    private static List<Example> pairs(Fixture batches, String prefix, Decoder reference, PreferenceObjective objective,
            boolean sharesPrompt) {
        return new CompletionReader(reference, 1).withReference(encodedPairs(batches, prefix).stream()
                .map(pair -> PreferenceRecipe.pair(pair, objective.needs()).shared(sharesPrompt)).toList(),
                new Microbatches(100, Collective.ALONE));
    }

    private static List<Example> judged(Fixture batches, String prefix, Decoder reference) {
        List<Encoded> encoded = rows(batches, prefix, "");
        int[] labels = batches.ints(prefix + "label");
        CompletionReader references = new CompletionReader(reference, 1);
        List<Example> others = references.withReference(
                rows(batches, prefix, "KL_").stream().map(row -> answer(row, Map.of())).toList(),
                new Microbatches(100, Collective.ALONE));
        List<Example> rows = references.withReference(IntStream.range(0, encoded.size())
                .mapToObj(i -> answer(encoded.get(i), Map.of(Label.DESIRABLE, List.of((double) labels[i])))).toList(),
                new Microbatches(100, Collective.ALONE));
        return IntStream.range(0, rows.size()).mapToObj(i -> rows.get(i).withMismatched(others.get(i))).toList();
    }

    private static Example answer(Encoded row, Map<Label, List<Double>> numbers) {
        return new Example(Packer.batch(List.of(row)), promptLength(row), numbers);
    }

    /** [chosen; rejected] in one tensor, or each in its own. */
    private static List<Example> encodedPairs(Fixture batches, String prefix) {
        List<Encoded> chosen;
        List<Encoded> rejected;
        if (batches.names().contains(prefix + "chosen_input_ids")) {
            chosen = rows(batches, prefix, "chosen_");
            rejected = rows(batches, prefix, "rejected_");
        } else {
            List<Encoded> both = rows(batches, prefix, "");
            chosen = both.subList(0, both.size() / 2);
            rejected = both.subList(both.size() / 2, both.size());
        }
        List<Example> pairs = new ArrayList<>();
        for (int i = 0; i < chosen.size(); i++) {
            int common = java.util.Arrays.mismatch(chosen.get(i).ids(), rejected.get(i).ids());
            int prompt = Math.min(common, Math.min(promptLength(chosen.get(i)), promptLength(rejected.get(i))));
            pairs.add(new Example(Packer.branched(List.of(chosen.get(i), rejected.get(i)), prompt), prompt, Map.of()));
        }
        return pairs;
    }

    private static int promptLength(Encoded row) {
        int length = 0;
        while (length < row.length() && row.weight()[length] == 0) { length++; }
        return length;
    }

    private static List<Encoded> rows(Fixture batches, String prefix, String name) {
        int[] ids = batches.ints(prefix + name + "input_ids");
        int[] mask = batches.ints(prefix + name + "attention_mask");
        boolean labelled = batches.names().contains(prefix + name + "labels");
        boolean masked = batches.names().contains(prefix + name + "completion_mask");
        int[] weights = labelled
                ? batches.ints(prefix + name + "labels")
                : masked ? batches.ints(prefix + name + "completion_mask") : mask;
        int width;
        try (Scope scope = Scope.open()) {
            width = (int) batches.get(prefix + name + "input_ids").size(1);
        }
        List<Encoded> rows = new ArrayList<>();
        for (int start = 0; start < ids.length; start += width) {
            List<Integer> kept = new ArrayList<>();
            for (int i = start; i < start + width; i++) { if (mask[i] != 0) { kept.add(i); } }
            float[] weight = new float[kept.size()];
            for (int t = 1; t < weight.length; t++) {
                weight[t] = labelled ? weights[kept.get(t)] >= 0 ? 1 : 0 : weights[kept.get(t)];
            }
            rows.add(new Encoded(kept.stream().mapToInt(i -> ids[i]).toArray(), weight));
        }
        return rows;
    }

    private static void weights(List<Parameter> parameters, Path run, double tolerance) {
        TrainerGoldenTest.weights(parameters, run, tolerance);
    }
}
