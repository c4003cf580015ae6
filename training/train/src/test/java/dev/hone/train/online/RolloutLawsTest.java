package dev.hone.train.online;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.backbone.TokenHead;
import dev.hone.model.head.ActorCritic;
import dev.hone.model.head.Critic;
import dev.hone.model.head.DistinctTargets;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.PrefixSharing;
import dev.hone.model.head.ScorerLoader;
import dev.hone.model.hub.Models;
import dev.hone.model.layer.Quantisation;
import dev.hone.objective.KlEstimator;
import dev.hone.objective.Objective;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.advantage.Advantage.MeanBaseline;
import dev.hone.objective.advantage.KlController;
import dev.hone.objective.advantage.RewardShaping;
import dev.hone.objective.advantage.ValueBins;
import dev.hone.objective.registry.Objectives;
import dev.hone.reward.Score;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.kernel.FusedCrossEntropy;
import dev.hone.testkit.Floats;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.Origin;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.Packer;
import dev.hone.train.data.Batch;
import dev.hone.train.data.EpochBatches;
import dev.hone.train.data.Microbatches;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.data.PromptRow;
import dev.hone.train.loop.SequenceStep;
import dev.hone.train.loop.TrainStep;
import dev.hone.train.offline.CompletionReader;
import dev.hone.train.offline.ReferenceModel;
import dev.hone.train.online.collect.Attempt;
import dev.hone.train.online.collect.RolloutGroup;
import dev.hone.train.online.experience.AdvantageMaker;
import dev.hone.train.online.experience.ExperienceMaker;
import dev.hone.train.online.experience.OptimalValues;
import dev.hone.train.online.experience.RolloutReader;
import dev.hone.train.online.step.ImportanceWeights;
import dev.hone.train.online.step.RolloutInputBuilder;
import dev.hone.train.plan.AdvantagePlan;
import dev.hone.train.plan.Corrections;
import dev.hone.train.settings.RolloutSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How answers are laid out and cut changes nothing, and what is read of them is what a plain computation says. */
@Tag("slow")
class RolloutLawsTest {
    private static final int LIMIT = 9;
    private static final double COLD = 0.7;

    /** Where values come from. */
    enum Kind {
        NONE, SHARED, SHARED_LAYERS, SEPARATE, SHARED_BINS, SEPARATE_BINS;

        ValueBins bins() {
            return name().endsWith("BINS") ? new ValueBins(11, List.of(-2.0, 3.0), 0.75) : ValueBins.NONE;
        }
    }

    private static ActorCritic model(Kind kind) {
        Decoder policy = Models.decoder(Golden.path("runs", "init"), DType.FLOAT32, Device.CPU);
        return new ActorCritic(policy, switch (kind) {
            case NONE -> List.of();
            case SHARED, SHARED_LAYERS, SHARED_BINS -> List.of(Critic.shared("critic", policy, kind.bins().outputs(),
                    kind == Kind.SHARED_LAYERS ? 1 : 0, 5));
            case SEPARATE, SEPARATE_BINS ->
                List.of(Critic.separate("critic",
                        new ScorerLoader(Golden.path("runs", "init"), DType.FLOAT32, Device.CPU, Quantisation.NONE)
                                .start(HeadOptions.reward(5).withLabels(kind.bins().outputs()), Optional.empty())));
        });
    }

    /** Three prompts with 4, 1 and 3 answers, of which some tokens do not count; the single answer is as good as expected. */
    private static List<Example> rows(boolean sharesPrompt, boolean critic) {
        Random random = new Random(3);
        List<Example> rows = new ArrayList<>();
        for (int answers : new int[]{4, 1, 3}) {
            int[] prompt = random.ints(3 + answers, 0, 500).toArray();
            List<int[]> completions = IntStream.range(0, answers)
                    .mapToObj(i -> random.ints(1 + random.nextInt(LIMIT), 0, 500).toArray()).toList();
            List<Map<Column, float[]>> answerColumns = completions.stream()
                    .map(ids -> answer(random, ids.length, critic))
                    .toList();
            if (answers == 1) {
                answerColumns.getFirst().replace(Column.ADVANTAGE, new float[completions.getFirst().length]);
            }
            if (sharesPrompt) {
                rows.add(row(prompt, completions, answerColumns));
            } else {
                for (int i = 0; i < answers; i++) {
                    rows.add(row(prompt, completions.subList(i, i + 1), answerColumns.subList(i, i + 1)));
                }
            }
        }
        return rows;
    }

    private static Example row(int[] prompt, List<int[]> completions, List<Map<Column, float[]>> answers) {
        Example row = Example.of(prompt, completions);
        for (Column column : answers.getFirst().keySet()) {
            row = row.with(column, answers.stream().map(answer -> answer.get(column)).toList());
        }
        return row;
    }

    private static Map<Column, float[]> answer(Random random, int tokens, boolean critic) {
        float[] weights = new float[tokens];
        Arrays.fill(weights, random.nextInt(4) == 0 ? 0 : 1);
        Map<Column, float[]> answer = new EnumMap<>(Column.class);
        answer.put(Column.BEHAVIOUR, numbers(random, tokens, -6.2f, 0.3f));
        answer.put(Column.REFERENCE, answer.get(Column.BEHAVIOUR));
        answer.put(Column.ADVANTAGE, numbers(random, tokens, 0, 1));
        answer.put(Column.WEIGHT, weights);
        if (critic) {
            answer.put(Column.VALUE, numbers(random, tokens, 0, 1));
            answer.put(Column.RETURN, numbers(random, tokens, 1, 1));
        }
        return answer;
    }

    private static float[] numbers(Random random, int count, float mean, float spread) {
        float[] numbers = new float[count];
        for (int i = 0; i < count; i++) { numbers[i] = mean + spread * (float) random.nextGaussian(); }
        return numbers;
    }

    @SuppressWarnings("unchecked") // an objective on rollouts
    private static Objective<RolloutInputs> objective(String line) {
        String[] words = line.split(" ");
        Map<String, Object> settings = new HashMap<>();
        for (int i = 1; i < words.length; i += 2) {
            settings.put(words[i], words[i + 1].matches("[0-9.]+") ? Double.valueOf(words[i + 1]) : words[i + 1]);
        }
        return (Objective<RolloutInputs>) Objectives.find(words[0]).orElseThrow().make(settings);
    }

    /** Loss, metrics and gradients of a step. */
    private record Taken(double loss, Map<String, Double> metrics, Map<String, float[]> gradients) {
        static Taken of(String line, Kind kind, boolean sharesPrompt, int microbatchTokens) {
            return of(line, kind, rows(sharesPrompt, kind != Kind.NONE), microbatchTokens);
        }

        static Taken of(String line, Kind kind, List<Example> rows, int microbatchTokens) {
            Objective<RolloutInputs> objective = objective(line);
            boolean entropy = objective.needs().contains(dev.hone.objective.Need.ENTROPY);
            try (ActorCritic model = model(kind)) {
                SequenceStep<RolloutInputs> trainStep = new SequenceStep<>(
                        new RolloutInputBuilder(model, ForwardOptions.PLAIN,
                                new RolloutInputBuilder.Reading(COLD, LIMIT, entropy, kind.bins(), Optional.empty(),
                                        ImportanceWeights.of(Corrections.NONE)),
                                ModelPlacement.everywhere(Collective.ALONE)),
                        objective);
                TrainStep.Result result = trainStep
                        .train(new Batch(EpochBatches.inOrder(rows, microbatchTokens), 0, List.of(), Map.of()), 1, 0);
                return new Taken(result.loss(), result.metrics().reported(), gradients(model.parameters()));
            }
        }

        private static Map<String, float[]> gradients(List<Parameter> parameters) {
            Map<String, float[]> gradients = new TreeMap<>();
            for (Parameter parameter : parameters) {
                try (Scope scope = Scope.open()) {
                    parameter.gradient().ifPresent(
                            gradient -> gradients.put(parameter.name(), gradient.reshape(-1).toFloats()));
                }
            }
            parameters.forEach(Parameter::clearGradient);
            return gradients;
        }

        void equalTo(Taken other) {
            assertThat(loss).isCloseTo(other.loss, within(1e-5));
            assertThat(metrics.keySet()).isEqualTo(other.metrics.keySet());
            metrics.forEach((name, value) -> assertThat(value).as(name).isCloseTo(other.metrics.get(name),
                    within(1e-4)));
            assertThat(gradients.keySet()).isEqualTo(other.gradients.keySet());
            gradients.forEach((name, values) -> assertThat(Floats.largestDifference(values, other.gradients.get(name)))
                    .as(name).isLessThanOrEqualTo(2e-5f));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"grpo beta 0.1", "grpo loss_type grpo entropy_coef 0.1", "grpo loss_type dr_grpo",
            "grpo importance_sampling_level sequence", "grpo top_entropy_quantile 0.5", "gmpo", "rloo", "reinforce",
            "reinforce++"})
    void layoutAndCutChangeNothing(String line) {
        Taken whole = Taken.of(line, Kind.NONE, true, 10_000);
        assertThat(whole.gradients).isNotEmpty();
        Taken.of(line, Kind.NONE, true, 1).equalTo(whole);
        Taken.of(line, Kind.NONE, false, 10_000).equalTo(whole);
        Taken.of(line, Kind.NONE, false, 1).equalTo(whole);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ppo", "ppo entropy_coef 0.1", "a2c"})
    void layoutAndCutChangeNothingWithACritic(String line) {
        for (Kind kind : EnumSet.complementOf(EnumSet.of(Kind.NONE))) {
            Taken whole = Taken.of(line, kind, true, 10_000);
            Taken.of(line, kind, true, 1).equalTo(whole);
            Taken.of(line, kind, false, 10_000).equalTo(whole);
            assertThat(whole.gradients.keySet()).anyMatch(name -> name.contains("score") || name.contains("value"));
        }
    }

    /** Four of five completions begin alike, and three are equal. Each has its own advantages and weights. */
    private static List<Example> repeating(boolean critic) {
        Random random = new Random(4);
        int[] prompt = random.ints(6, 0, 500).toArray();
        int[] usual = random.ints(LIMIT, 0, 500).toArray();
        List<int[]> completions = List.of(usual, new int[]{7, 8}, usual, Arrays.copyOf(usual, 6), usual);
        return List.of(
                row(prompt, completions, completions.stream().map(ids -> answer(random, ids.length, critic)).toList()));
    }

    @ParameterizedTest
    @CsvSource({"grpo beta 0.1 entropy_coef 0.1, NONE", "ppo, SHARED_LAYERS", "ppo, SEPARATE"})
    void equalCompletionsAreComputedOnceWithTheSameLossAndGradients(String line, Kind kind) {
        List<Example> rows = repeating(kind != Kind.NONE);
        Taken.of(line, kind, rows, 10_000)
                .equalTo(Taken.of(line, kind, List.of(rows.getFirst().shared(false)), 10_000));
        try (ActorCritic model = model(kind); Scope scope = Scope.open()) {
            Packed sequences = rows.getFirst().packed();
            TokenBatch computed = PrefixSharing.ofCompletions(sequences, model.policy()).input(sequences,
                    model.policy());
            assertThat(computed.tokens()).as("a repeated completion keeps its last row").isEqualTo(6 + LIMIT + 2 + 3);
            assertThat(DistinctTargets.of(sequences, computed).rows().predicted()).isEqualTo(LIMIT + 2);
            CompletionReader reference = new CompletionReader(model.policy(), COLD);
            near(reference.sampledLogProbs(rows, new Microbatches(99, Collective.ALONE)),
                    reference.logProbs(rows, new Microbatches(99, Collective.ALONE)));
        }
    }

    @Test
    void aPaddedBatchStaysPaddedWithoutItsRepeatedTargets() {
        try (Decoder policy = Models.decoder(Golden.path("runs", "init"), DType.BFLOAT16, Device.CPU);
                Scope scope = Scope.open()) {
            List<Example> rows = Collections.nCopies(5, repeating(false).getFirst());
            Packed sequences = Packer.join(rows.stream().map(Example::packed).toList());
            TokenBatch computed = PrefixSharing.training(policy).input(sequences, policy);
            DistinctTargets targets = DistinctTargets.of(sequences, computed);
            assertThat(targets.rows().predicted()).isEqualTo(64);
            assertThat(Arrays.copyOf(targets.expand(Tape.inference(), targets.rows().targets()).toLongs(),
                    sequences.trained())).isEqualTo(Arrays.copyOf(computed.targets().toLongs(), sequences.trained()));
        }
    }

    @ParameterizedTest
    @EnumSource(value = Kind.class, names = {"SHARED", "SEPARATE"})
    void theValueLossReachesThePolicyWhereItsStatesAreShared(Kind kind) {
        Taken with = Taken.of("ppo vf_coef 1", kind, true, 10_000);
        Taken without = Taken.of("ppo vf_coef 0", kind, true, 10_000);
        String embedding = "model.embed_tokens.weight";
        boolean same = Arrays.equals(with.gradients.get(embedding), without.gradients.get(embedding));
        assertThat(same).isEqualTo(kind == Kind.SEPARATE);
    }

    @ParameterizedTest
    @EnumSource(value = Kind.class, mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void valuesAndLogProbsDoNotDependOnTheLayout(Kind kind) {
        try (ActorCritic model = model(kind)) {
            List<float[]> shared = said(model, kind, true, Column.VALUE);
            List<float[]> apart = said(model, kind, false, Column.VALUE);
            near(shared, apart);
            near(said(model, kind, true, Column.BEHAVIOUR),
                    said(model, kind, false, Column.BEHAVIOUR));
            assertThat(shared.getFirst()[0]).as("the first values are those of the same state")
                    .isCloseTo(shared.get(1)[0], within(1e-5f));
        }
    }

    private static List<float[]> said(ActorCritic model, Kind kind, boolean sharesPrompt,
            Column what) {
        return new RolloutReader(model, COLD, kind.bins(), new Microbatches(30, Collective.ALONE),
                ModelPlacement.everywhere(Collective.ALONE)).reading(rows(sharesPrompt, false)).get()
                .stream().map(row -> row.packed().split(row.column(what)))
                .flatMap(List::stream)
                .toList();
    }

    private static void near(List<float[]> actual, List<float[]> expected) {
        assertThat(actual).hasSameSizeAs(expected);
        for (int i = 0; i < actual.size(); i++) {
            assertThat(actual.get(i)).containsExactly(expected.get(i), within(1e-4f));
        }
    }

    @Test
    void logProbsAtATemperatureAndWholeDistancesAreThoseOfAPlainComputation() {
        try (ActorCritic model = model(Kind.NONE);
                Decoder other = Models.decoder(Golden.path("runs", "init"), DType.FLOAT32, Device.CPU);
                Scope scope = Scope.open()) {
            for (Parameter parameter : other.parameters()) { parameter.value().copyFrom(parameter.value().mul(0.9)); }
            List<Example> rows = rows(false, false);
            List<List<float[]>> distances = new RolloutReader(model, COLD, ValueBins.NONE,
                    new Microbatches(20, Collective.ALONE), ModelPlacement.everywhere(Collective.ALONE))
                    .divergence(rows,
                            ReferenceModel.itself(other));
            List<float[]> logProbs = said(model, Kind.NONE, false, Column.BEHAVIOUR);
            List<Example> referred = new CompletionReader(other, COLD).withReference(rows,
                    new Microbatches(20, Collective.ALONE));
            for (int r = 0; r < rows.size(); r++) {
                Example row = rows.get(r);
                TokenBatch one = TokenBatch.of(Packer.join(List.of(row.packed())), other.vocabulary(), Device.CPU);
                double[][] p = plain(model.policy(), one);
                double[][] q = plain(other, one);
                for (int t = 0; t < row.answerLength(0); t++) {
                    int at = row.promptLength() + t - 1;
                    int token = row.packed().ids()[at + 1];
                    assertThat((double) logProbs.get(r)[t]).isCloseTo(p[at][token], within(1e-4));
                    assertThat((double) referred.get(r).column(Column.REFERENCE)[t]).isCloseTo(q[at][token],
                            within(1e-4));
                    double kl = IntStream.range(0, other.vocabulary())
                            .mapToDouble(v -> Math.exp(p[at][v]) * (p[at][v] - q[at][v]))
                            .sum();
                    assertThat((double) distances.get(r).getFirst()[t]).isCloseTo(kl, within(1e-4));
                    assertThat(kl).isPositive();
                }
            }
        }
    }

    /** The head's own backward against libtorch's of the same numbers. */
    @Test
    void theGradientOfEntropyAtATemperatureIsLibtorchs() {
        try (ActorCritic model = model(Kind.NONE); Scope scope = Scope.open()) {
            Decoder policy = model.policy();
            TokenBatch rows = TokenBatch.of(Packer.join(rows(true, false).stream().map(Example::packed).toList()),
                    policy.vocabulary(),
                    Device.CPU);
            Tensor hidden = policy.hidden(Tape.inference(), rows).detach();
            Random random = new Random(8);
            Tensor byEntropy = Tensors.of(numbers(random, (int) rows.predicted(), 0, 1));
            Tensor byLogProbs = Tensors.of(numbers(random, (int) rows.predicted(), 0, 1));
            Tape tape = Tape.gradients();
            tape.track(hidden);
            FusedCrossEntropy.Readings said = policy.head().readings(tape, hidden, rows,
                    new TokenHead.Reading(COLD, true));
            Tensor entropy = said.entropy().mul(1);
            tape.addGradient(said.entropy(), byEntropy.copy());
            tape.addGradient(said.logProbs(), byLogProbs.copy());
            tape.run();

            Tensor states = hidden.leaf();
            Tensor table = policy.head().weight().value().leaf();
            Tensor logProbs = states.indexSelect(0, rows.predictors()).matmul(table.transpose(0, 1)).mul(1 / COLD)
                    .logSoftmax(-1);
            Tensor expected = logProbs.exp().mul(logProbs).sum(-1, false).neg();
            Tensor targetLogProbs = logProbs.gather(1, rows.targets().reshape(-1, 1)).reshape(-1);
            expected.mul(byEntropy).sum().add(targetLogProbs.mul(byLogProbs).sum()).backward();
            assertThat(entropy.toFloats()).containsExactly(expected.detach().toFloats(), within(1e-4f));
            assertThat(tape.gradient(hidden).reshape(-1).toFloats())
                    .containsExactly(states.grad().reshape(-1).toFloats(), within(1e-5f));
            assertThat(policy.head().weight().gradient().orElseThrow().reshape(-1).toFloats())
                    .containsExactly(table.grad().reshape(-1).toFloats(), within(1e-4f));
            policy.parameters().forEach(Parameter::clearGradient);
        }
    }

    /** [T][V] log-probs at the temperature, in double precision from the scores on. */
    private static double[][] plain(Decoder decoder, TokenBatch rows) {
        Tensor logits = decoder.head().logits(decoder.hidden(Tape.inference(), rows));
        int width = (int) logits.size(1);
        float[] all = logits.reshape(-1).toFloats();
        double[][] said = new double[all.length / width][width];
        for (int t = 0; t < said.length; t++) {
            double sum = 0;
            for (int v = 0; v < width; v++) { sum += Math.exp(all[t * width + v] / COLD); }
            for (int v = 0; v < width; v++) { said[t][v] = all[t * width + v] / COLD - Math.log(sum); }
        }
        return said;
    }

    /** A generation is priced by the weight that stood when it was written; what it showed steers the next one. */
    @Test
    void theSteeredPriceHoldsFromTheNextGenerationOn() {
        KlController start = new KlController(0.5, 1e-3, 10);
        try (ActorCritic model = model(Kind.NONE);
                Decoder other = Models.decoder(Golden.path("models", "llama"), DType.FLOAT32, Device.CPU)) {
            AdvantageMaker maker = new AdvantageMaker(model, Optional.of(ReferenceModel.itself(other)),
                    new AdvantagePlan(
                            new RewardShaping(KlEstimator.K1, Optional.empty(), List.of(), Optional.empty()), start,
                            ConfigReader.record(MeanBaseline.class, Map.of()), ValueBins.NONE, false, false, 0,
                            Optional.empty(), false),
                    UnaryOperator.identity(), Corrections.NONE, OptimalValues.NONE,
                    ConfigReader.record(RolloutSettings.class, Map.of()), new Microbatches(100, Collective.ALONE),
                    ModelPlacement.everywhere(Collective.ALONE), true);
            List<RolloutGroup> groups = List.of(group());
            double first = shaped(maker, groups);
            double distance = (2.0 - first) / 0.5;
            assertThat(distance).isNotCloseTo(0, within(0.1));
            double beta = start.after(distance, 1).beta();
            assertThat(beta).isNotEqualTo(0.5);
            assertThat(shaped(maker, groups)).isCloseTo(2 - beta * distance, within(1e-3));
        }
    }

    private static double shaped(AdvantageMaker maker, List<RolloutGroup> groups) {
        return maker.make(groups, new ExperienceMaker.Turn(0, 0)).metrics().get("objective/rlhf_reward");
    }

    private static RolloutGroup group() {
        int[] prompt = {5, 9, 7};
        int[] ids = {4, 8, 2, 6};
        float[] said = {-0.3f, -0.2f, -0.4f, -0.1f};
        Rollout rollout = new Rollout(0, 0, prompt, ids, said, said, List.of(), StopReason.LENGTH, Optional.of(""));
        return new RolloutGroup(
                new PromptRow(0, Sample.dialogue(Message.user("")).at(new Origin(Path.of("none"), 1, "row")), prompt),
                List.of(rollout), List.of(new Score.Value(2)), List.of(), Map.of(), List.of(Attempt.of(rollout)));
    }
}
