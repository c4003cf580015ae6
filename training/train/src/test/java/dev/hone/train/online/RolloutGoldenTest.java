package dev.hone.train.online;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.head.ActorCritic;
import dev.hone.model.hub.Models;
import dev.hone.objective.KlEstimator;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.advantage.Advantage;
import dev.hone.objective.advantage.Advantage.GroupRelative;
import dev.hone.objective.advantage.Advantage.LeaveOneOut;
import dev.hone.objective.advantage.KlController;
import dev.hone.objective.advantage.RewardShaping;
import dev.hone.objective.advantage.ValueBins;
import dev.hone.objective.registry.Objectives;
import dev.hone.tensor.DType;
import dev.hone.tensor.TestDevice;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.safetensors.Fixture;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.train.data.Batch;
import dev.hone.train.data.EpochBatches;
import dev.hone.train.data.Microbatches;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.loop.SequenceStep;
import dev.hone.train.loop.StepReport;
import dev.hone.train.loop.Trainer;
import dev.hone.train.loop.TrainerGoldenTest;
import dev.hone.train.offline.ReferenceModel;
import dev.hone.train.online.experience.AdvantageMaker;
import dev.hone.train.online.experience.ExperienceMaker;
import dev.hone.train.online.experience.OptimalValues;
import dev.hone.train.online.step.ImportanceWeights;
import dev.hone.train.online.step.RolloutInputBuilder;
import dev.hone.train.optim.Optimizer;
import dev.hone.train.plan.AdvantagePlan;
import dev.hone.train.plan.Corrections;
import dev.hone.train.settings.RolloutSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Whole runs of TRL's GRPO and RLOO trainers, replayed from their batches: what is made of rewards, and what is
 * learned.
 */
@Tag("golden")
class RolloutGoldenTest {
    private static final Map<String, String> COMMANDS = Map.of("GRPOTrainer", "grpo", "RLOOTrainer", "rloo");
    private static final Set<String> SETTINGS = Set.of("loss_type");
    private static final int PAD = Golden.json(Golden.path("runs", "init", "config.json")).get("pad_token_id").asInt();

    static Stream<Path> runs() {
        return Golden.folders("runs").stream().filter(run -> Files.exists(run.resolve("rewards.safetensors")));
    }

    private static JsonNode golden(Path run) { return Golden.json(run.resolve("golden.json")); }

    private static String command(JsonNode golden) { return COMMANDS.get(golden.get("trainer").asString()); }

    /** TRL's GRPO multiplies the distance by the ratio only when asked to. */
    @SuppressWarnings("unchecked") // both are objectives on rollouts
    private static Objective<RolloutInputs> objective(JsonNode golden) {
        JsonNode options = golden.get("options");
        Map<String, Object> settings = new HashMap<>();
        SETTINGS.stream().filter(options::has).forEach(key -> settings.put(key, options.get(key).asString()));
        if (command(golden).equals("grpo")) { settings.put("beta", options.path("beta").asDouble(0)); }
        return (Objective<RolloutInputs>) Objectives.find(command(golden)).orElseThrow().make(settings);
    }

    @ParameterizedTest
    @MethodSource("runs")
    void whatIsLearnedIsTrls(Path run) {
        JsonNode golden = golden(run);
        for (boolean sharesPrompt : List.of(false, true)) {
            try (ActorCritic model = policy(); Fixture batches = Fixture.open(run.resolve("batches.safetensors"))) {
                Replay replay = Replay.of(model, golden);
                try (Optimizer optimizer = replay.optimizer) {
                    for (int step = 0; step < golden.get("history").size() && has(golden, step); step++) {
                        List<Example> rows = GoldenRollouts.of(batches, step).rows(sharesPrompt);
                        replay.step(
                                new Batch(EpochBatches.inOrder(rows, sharesPrompt ? 70 : 10_000), 0, List.of(),
                                        Map.of()),
                                step);
                    }
                }
                replay.end(run);
            }
        }
    }

    /** From rewards on everything is ours: advantages, log-probs of reference and policy, metrics. */
    @ParameterizedTest
    @MethodSource("runs")
    void whatIsMadeOfRewardsIsTrls(Path run) {
        JsonNode golden = golden(run);
        int passes = golden.get("options").path("num_iterations").asInt(1);
        try (ActorCritic model = policy();
                Decoder reference = decoder();
                Fixture batches = Fixture.open(run.resolve("batches.safetensors"));
                Fixture rewards = Fixture.open(run.resolve("rewards.safetensors"))) {
            Replay replay = Replay.of(model, golden);
            AdvantagePlan method = method(golden);
            AdvantageMaker maker = new AdvantageMaker(model,
                    method.kl().beta() > 0 || method.referenceInLoss()
                            ? Optional.of(ReferenceModel.itself(reference))
                            : Optional.empty(),
                    method, GoldenRewards.totals(weights(golden), method), Corrections.NONE, OptimalValues.NONE,
                    rollouts(golden), new Microbatches(50, Collective.ALONE),
                    ModelPlacement.everywhere(Collective.ALONE),
                    true);
            try (Optimizer optimizer = replay.optimizer) {
                ExperienceMaker.Result made = null;
                Map<String, Double> metrics = Map.of();
                for (int step = 0; step < golden.get("history").size() && has(golden, step); step++) {
                    if (step % passes == 0) {
                        GoldenRollouts expected = GoldenRollouts.of(batches, step);
                        GoldenRewards judged = GoldenRewards.of(expected, new GoldenRewards.Table(
                                GoldenRollouts.floats(rewards, "step" + step / passes + ".rewards_per_function"),
                                weights(golden)), new GoldenRewards.Models(model, reference), method);
                        made = maker.make(judged.groups(), new ExperienceMaker.Turn(0, 0));
                        compare(made.rows(), expected, golden.get("run").asString() + ", step " + (step + 1));
                        metrics = new LinkedHashMap<>(judged.scores().metrics());
                        metrics.putAll(made.metrics());
                    }
                    replay.step(new Batch(List.of(made.rows()), 0, List.of(), step % passes == 0 ? metrics : Map.of()),
                            step);
                }
            }
            replay.end(run);
        }
    }

    private static boolean has(JsonNode golden, int step) { return golden.get("history").get(step).has("loss"); }

    private static Decoder decoder() {
        return Models.decoder(Golden.path("runs", "init"), DType.FLOAT32, TestDevice.HERE);
    }

    private static ActorCritic policy() { return new ActorCritic(decoder(), List.of()); }

    /** Steps that are compared with the history of a run. */
    private record Replay(JsonNode golden, ActorCritic model, Optimizer optimizer, Trainer trainer,
            Set<Boolean> padded) {
        static Replay of(ActorCritic model, JsonNode golden) {
            JsonNode options = golden.get("options");
            Optimizer optimizer = TrainerGoldenTest.optimizer(options, model.parameters());
            RolloutInputBuilder builder = new RolloutInputBuilder(model, ForwardOptions.PLAIN,
                    new RolloutInputBuilder.Reading(1, options.get("max_completion_length").asInt(), false,
                            ValueBins.NONE, Optional.empty(), ImportanceWeights.of(Corrections.NONE)),
                    ModelPlacement.everywhere(Collective.ALONE));
            return new Replay(golden, model, optimizer, TrainerGoldenTest.trainer(model.parameters(),
                    new SequenceStep<>(builder, objective(golden)), optimizer, options), new HashSet<>());
        }

        void end(Path run) { if (!padded.contains(true)) { TrainerGoldenTest.weights(model.parameters(), run, 1e-4); } }

        void step(Batch batch, int step) {
            JsonNode expected = golden.get("history").get(step);
            String where = golden.get("run").asString() + ", step " + (step + 1);
            StepReport report = trainer.step(batch).report();
            assertThat(report.loss()).as("loss of %s", where).isCloseTo(expected.get("loss").asDouble(), within(2e-5));
            padded.add(pads(batch));
            if (!pads(batch)) {
                double norm = expected.get("grad_norm").asDouble();
                assertThat(report.gradientNorm()).as("norm of %s", where).isCloseTo(norm, within(1e-3 * norm));
            }
            int compared = 0;
            for (Map.Entry<String, Double> metric : report.more().entrySet()) {
                if (expected.has(metric.getKey())) {
                    double value = expected.get(metric.getKey()).asDouble();
                    assertThat(metric.getValue()).as("%s of %s", metric.getKey(), where).isCloseTo(value,
                            within(2e-4 + 2e-4 * Math.abs(value)));
                    compared++;
                }
            }
            assertThat(compared).as("metrics of %s", where).isGreaterThanOrEqualTo(batch.metrics().isEmpty() ? 6 : 12);
        }
    }

    /**
     * Whether the policy drew the padding token, from which PyTorch's embedding takes no gradient whatever it stands
     * for. We know no padding: it is a token like others. In these runs that happens in the last step, if at all.
     */
    private static boolean pads(Batch batch) {
        return batch.rows().stream().flatMap(row -> drawn(row).boxed()).anyMatch(id -> id == PAD);
    }

    /** The tokens of the answers. */
    private static IntStream drawn(Example row) {
        return IntStream.range(0, row.packed().tokens()).filter(i -> row.packed().weight()[i] != 0)
                .map(i -> row.packed().ids()[i]);
    }

    private static double[] weights(JsonNode golden) {
        JsonNode given = golden.get("options").path("reward_weights");
        return given.isMissingNode()
                ? new double[]{1, 1}
                : new double[]{given.get(0).asDouble(), given.get(1).asDouble()};
    }

    private static RolloutSettings rollouts(JsonNode golden) {
        JsonNode options = golden.get("options");
        return ConfigReader.record(RolloutSettings.class, Map.of("max_completion_length",
                options.get("max_completion_length").asInt(), "num_iterations",
                options.path("num_iterations").asInt(1)));
    }

    private static AdvantagePlan method(JsonNode golden) {
        JsonNode options = golden.get("options");
        boolean compares = command(golden).equals("grpo");
        List<Double> range = new ArrayList<>();
        options.path("reward_clip_range").forEach(bound -> range.add(bound.asDouble()));
        Advantage advantage = compares
                ? new GroupRelative(GroupRelative.Scale.valueOf(
                        options.path("scale_rewards").asString("group").toUpperCase(Locale.ROOT)),
                        GroupRelative.Aggregation.valueOf(options.path("multi_objective_aggregation")
                                .asString("sum_then_normalize").toUpperCase(Locale.ROOT)))
                : new LeaveOneOut(options.path("normalize_advantages").asBoolean(false));
        return new AdvantagePlan(
                new RewardShaping(KlEstimator.K1, Optional.empty(), range, Optional.empty()),
                KlController.fixed(compares ? 0 : options.path("beta").asDouble(0.05)), advantage, ValueBins.NONE,
                objective(golden).needs().contains(Need.REFERENCE), false, 0, Optional.empty(),
                false);
    }

    private static void compare(List<Example> rows, GoldenRollouts expected, String where) {
        List<List<Integer>> groups = expected.groups();
        for (int g = 0; g < groups.size(); g++) {
            for (int i = 0; i < groups.get(g).size(); i++) {
                int place = groups.get(g).get(i);
                for (float advantage : numbers(rows.get(g), Column.ADVANTAGE, i)) {
                    assertThat(advantage).as("advantage %d of %s", place, where)
                            .isCloseTo(expected.advantages()[place], within(1e-4f));
                }
                if (expected.old().isPresent()) {
                    assertThat(numbers(rows.get(g), Column.BEHAVIOUR, i)).as("old of %s", where)
                            .containsExactly(expected.old().get()[place], within(1e-4f));
                }
                if (expected.reference().isPresent()) {
                    assertThat(numbers(rows.get(g), Column.REFERENCE, i)).as("reference of %s", where)
                            .containsExactly(expected.reference().get()[place], within(1e-4f));
                }
            }
        }
    }

    private static float[] numbers(Example row, Column column, int answer) {
        return row.packed().split(row.column(column)).get(answer);
    }
}
