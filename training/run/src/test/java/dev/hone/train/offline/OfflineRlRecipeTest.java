package dev.hone.train.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.head.IlqlModel;
import dev.hone.model.head.QValueHeads;
import dev.hone.model.hub.Models;
import dev.hone.objective.IlqlInputs;
import dev.hone.objective.policy.Ilql;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.Perturbed;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.text.DataException;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packer;
import dev.hone.text.tokenizer.HubTokenizer;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.data.Batch;
import dev.hone.train.data.EpochBatches;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.loop.SequenceStep;
import dev.hone.train.run.RunSummary;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Learning from given answers with rewards: the loss, its gradients, whole runs, and what the heads are good for. */
@Tag("slow")
class OfflineRlRecipeTest {
    private static final Ilql OBJECTIVE = new Ilql(0.7, 0.9, 0.1, 0.5, 0.8);

    @TempDir
    Path folder;

    private RecipeRuns runs;

    @BeforeEach
    void runs() { runs = RecipeRuns.in(folder); }

    private static IlqlModel model(DType dtype) {
        Decoder policy = Models.decoder(RecipeRuns.POLICY, dtype, Device.CPU);
        return new IlqlModel(policy, QValueHeads.fresh(policy, 2, 3));
    }

    /** Three answers of 3, 1 and 4 tokens, with a reward at each token. */
    private static List<Example> rows() {
        Random random = new Random(6);
        List<Example> rows = new ArrayList<>();
        for (int length : new int[]{3, 1, 4}) {
            int prompt = 2 + length % 2;
            float[] weight = new float[prompt + length];
            Arrays.fill(weight, prompt, weight.length, 1);
            float[] rewards = new float[length];
            for (int i = 0; i < length; i++) { rewards[i] = (float) random.nextGaussian(); }
            rows.add(new Example(
                    Packer.batch(List.of(new Encoded(random.ints(weight.length, 0, 500).toArray(), weight))))
                    .with(Column.REWARD, rewards));
        }
        return rows;
    }

    private static SequenceStep<IlqlInputs> trainStep(IlqlModel model) {
        return new SequenceStep<>(new IlqlInputBuilder(model, ForwardOptions.PLAIN), OBJECTIVE);
    }

    private static Batch batch(int microbatchTokens) {
        return new Batch(EpochBatches.inOrder(rows(), microbatchTokens), 0, List.of(), Map.of());
    }

    /** The formula, token by token in double precision, from what model and heads say of each row alone. */
    @Test
    void theLossIsThatOfAPlainComputation() {
        try (IlqlModel model = model(DType.FLOAT32)) {
            perturb(model);
            double sum = 0;
            int tokens = 0;
            for (Example row : rows()) {
                sum += plain(model, row);
                tokens += row.column(Column.REWARD).length;
            }
            assertThat(trainStep(model).evaluate(batch(10_000)).loss()).isCloseTo(sum / tokens, within(1e-4));
            assertThat(trainStep(model).evaluate(batch(1)).loss()).isCloseTo(sum / tokens, within(1e-4));
        }
    }

    /** Slow copies that differ from their heads. */
    private static void perturb(IlqlModel model) {
        try (Scope scope = Scope.open()) {
            model.actionValues().followers().forEach(parameter -> parameter.value().mulInPlace(1.3));
        }
    }

    private static double plain(IlqlModel model, Example row) {
        try (Scope scope = Scope.open()) {
            TokenBatch rows = TokenBatch.of(row.packed(), model.policy().vocabulary(), Device.CPU);
            Tape tape = Tape.inference();
            Tensor hidden = model.policy().hidden(tape, rows);
            float[] v = model.actionValues().values(tape, hidden).reshape(-1).toFloats();
            float[] slow = model.actionValues().targets(hidden, rows).toFloats();
            float[] logProbs = model.policy().head().logProbs(tape, hidden, rows).toFloats();
            double sum = 0;
            int length = row.column(Column.REWARD).length;
            int first = row.packed().tokens() - length - 1;
            for (int t = 0; t < length; t++) {
                double next = t + 1 < length ? v[first + t + 1] : 0;
                double gap = slow[t] - v[first + t];
                sum += Math.abs(0.7 - (gap < 0 ? 1 : 0)) * gap * gap - 0.5 * logProbs[t] * Math.exp(0.8 * gap);
                for (var head : model.actionValues().heads()) {
                    var said = head.readings(tape, hidden, rows);
                    double error = said.values().toFloats()[t] - row.column(Column.REWARD)[t] - 0.9 * next;
                    sum += error * error + 0.1 * said.crossEntropies().toFloats()[t];
                }
            }
            return sum;
        }
    }

    /**
     * Central differences in float64 along random directions. What the loss holds fixed stays fixed here too: the
     * targets come
     * of values that the loss does not differentiate, so γ is 0 and the policy's weight does not depend on the heads.
     */
    @Test
    void gradientsAreThoseOfTheLoss() {
        Ilql fixed = new Ilql(0.7, 0, 0.1, 0.5, 0);
        try (IlqlModel model = model(DType.FLOAT64)) {
            for (Parameter each : model.actionValues().followers()) {
                each.value().fill(0); // slow Qs of 0 whatever the states
            }
            SequenceStep<IlqlInputs> trainStep = new SequenceStep<>(
                    new IlqlInputBuilder(model, ForwardOptions.PLAIN),
                    fixed);
            trainStep.train(batch(20), 1, 0);
            List<Parameter> trained = model.parameters().stream().filter(Parameter::trainable).toList();
            assertThat(trained).allMatch(parameter -> parameter.gradient().isPresent());
            assertThat(model.actionValues().followers()).allMatch(parameter -> parameter.gradient().isEmpty());
            for (Parameter parameter : trained) {
                boolean head = parameter.name().contains("_head"); // attention rounds its weights to float32
                double[] slopes = slopes(parameter, head ? 1e-6 : 5e-5, () -> trainStep.evaluate(batch(10_000)).loss());
                assertThat(slopes[0]).as(parameter.name()).isCloseTo(slopes[1],
                        within(head ? 1e-5 * (1 + Math.abs(slopes[1])) : 5e-3 + 2e-3 * Math.abs(slopes[1])));
            }
            trained.forEach(Parameter::clearGradient);
        }
    }

    /** Along one direction: by the gradient, and by differences. */
    private static double[] slopes(Parameter parameter, double step, java.util.function.DoubleSupplier loss) {
        try (Scope scope = Scope.open()) {
            Random random = new Random(parameter.name().hashCode());
            double[] direction = new double[(int) parameter.value().count()];
            Arrays.setAll(direction, i -> random.nextGaussian());
            Tensor along = dev.hone.tensor.Tensors.of(direction).reshape(parameter.value().shape());
            double expected = parameter.gradient().orElseThrow().to(DType.FLOAT64).mul(along).sum().item();
            parameter.value().addInPlace(along, step);
            double above = loss.getAsDouble();
            parameter.value().addInPlace(along, -2 * step);
            double below = loss.getAsDouble();
            parameter.value().addInPlace(along, step);
            return new double[]{expected, (above - below) / (2 * step)};
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--train_mode lora --lora_r 4 --dtype bf16", "--train_mode qlora --lora_r 4",
            "--dtype bf16 --optim adamw_8bit", "--num_layers_unfrozen 1", "--two_qs false --eval_split 0.25",
            "--optim_fused_backward true --max_grad_norm 0", "--gradient_checkpointing on --neftune_noise_alpha 5",
            "--train_mode lora --lora_r 4 --merge_adapter true", "--optim muon", "--head_learning_rate 1e-2"})
    void aRunThatIsStoppedAndResumedEqualsAnUnbrokenOneBitForBit(String line) {
        Path data = runs.data("ilql");
        List<String> settings = new ArrayList<>(line.isEmpty() ? List.of() : List.of(line.split(" ")));
        settings.addAll(List.of("--max_steps", "6", "--num_train_epochs", "3", "--learning_rate", "3e-3", "--alpha",
                "0.3", "--steps_for_target_q_sync", "2"));
        String[] words = settings.toArray(String[]::new);
        RunSummary whole = runs.run("ilql", "whole", RecipeRuns.POLICY, data, words);
        AtomicInteger steps = new AtomicInteger();
        runs.run("ilql", () -> steps.incrementAndGet() == 3, runs.words("broken", RecipeRuns.POLICY, data, words));
        settings.addAll(List.of("--resume", "true"));
        RunSummary broken = runs.run("ilql", "broken", RecipeRuns.POLICY, data, settings.toArray(String[]::new));
        assertThat(broken.steps()).isEqualTo(6);
        assertThat(heads(broken.model())).isEqualTo(heads(whole.model()));
        assertThat(runs.history("broken").curve("loss").ys()).isEqualTo(runs.history("whole").curve("loss").ys());
        Map<String, List<Float>> heads = heads(whole.model());
        assertThat(heads.get("target_q_heads.0.2.weight")).isNotEqualTo(heads.get("q_heads.0.2.weight"));
        try (Decoder policy = Models.decoder(whole.model(), DType.FLOAT32, Device.CPU);
                QValueHeads slow = QValueHeads.forWriting(whole.model(), policy)) {
            assertThat(slow.followers()).hasSize(line.contains("two_qs") ? 4 : 8);
        }
    }

    private static Map<String, List<Float>> heads(Path model) {
        Map<String, List<Float>> all = new TreeMap<>();
        try (SafetensorsFile file = SafetensorsFile.open(model.resolve(QValueHeads.FILE))) {
            for (String name : file.names()) {
                List<Float> values = new ArrayList<>();
                var data = file.data(name);
                for (long i = 0; i < data.byteSize() / 4; i++) {
                    values.add(data.getAtIndex(java.lang.foreign.ValueLayout.JAVA_FLOAT_UNALIGNED, i));
                }
                all.put(name, values);
            }
        }
        return all;
    }

    @Test
    void anotherRunGoesOnWithTheHeads() {
        Path data = runs.data("ilql");
        RunSummary first = runs.run("ilql", "first", RecipeRuns.POLICY, data, "--max_steps", "3", "--learning_rate",
                "1e-2");
        RunSummary still = runs.run("ilql", "still", first.model(), data, "--max_steps", "1", "--learning_rate",
                "1e-60"); // too small for float32
        assertThat(heads(still.model())).isEqualTo(heads(first.model()));
        assertThatThrownBy(() -> runs.run("ilql", "one", first.model(), data, "--max_steps", "1", "--two_qs", "false"))
                .isInstanceOf(ModelException.class).hasMessageContainingAll("2 Q heads", "expected 1", "two_qs true");
    }

    /**
     * A word of four letters, each drawn at random and mostly a bad one; a word earns the share of its good letters. No
     * answer of the data need be perfect for the heads to know the good letter of each place.
     */
    @Test
    void byItsHeadsAPolicyEarnsMoreThanItsDataAndMoreThanItDidAtFirst() {
        Random random = new Random(2);
        List<String> rows = new ArrayList<>();
        double earned = 0;
        for (int i = 0; i < 96; i++) {
            StringBuilder word = new StringBuilder();
            for (int place = 0; place < 4; place++) {
                word.append(random.nextInt(10) < 3 ? 'Q' : random.nextBoolean() ? 'Z' : 'X');
            }
            double reward = earned(word.toString());
            earned += reward / 96;
            rows.add("{\"prompt\": \"Spell:\", \"completion\": \"%s\", \"reward\": %s}".formatted(word, reward));
        }
        Path data = runs.write("words", rows);
        RunSummary summary = runs.run("ilql", "run", RecipeRuns.POLICY, data, "--max_steps", "120", "--learning_rate",
                "5e-3", "--per_device_train_batch_size", "32", "--alpha", "0.2", "--steps_for_target_q_sync", "1",
                "--lr_scheduler_type", "constant", "--num_train_epochs", "100");
        double before = written(RecipeRuns.POLICY, 0);
        double imitated = written(summary.model(), 0);
        double guided = written(summary.model(), 4);
        assertThat(earned).isBetween(0.2, 0.4);
        assertThat(guided).as("data %s, before %s, imitation %s", earned, before, imitated).isGreaterThan(0.74);
        assertThat(before).isLessThan(earned);
        assertThat(imitated).isLessThan(guided);
    }

    private static double earned(String word) {
        return word.chars().limit(4).filter(letter -> letter == 'Q').count() / 4.0;
    }

    private static double written(Path model, double beta) {
        Tokenizer tokenizer = HubTokenizer.load(RecipeRuns.POLICY);
        try (Decoder policy = Models.decoder(model, DType.FLOAT32, Device.CPU);
                QValueHeads heads = QValueHeads.areIn(model)
                        ? QValueHeads.forWriting(model, policy)
                        : QValueHeads.fresh(policy, 1, 1)) {
            LogitsProcessor constraint = beta > 0 ? Perturbed.by(heads, beta) : LogitsProcessor.NONE;
            GenerationConfig generation = new GenerationConfig(8, 1, Sampling.GREEDY, StoppingCriteria.at(Set.of(505)))
                    .with(AllowedTokens.WHOLE.withConstraint(constraint));
            return earned(tokenizer.decodeWithoutSpecialTokens(new RolloutEngine(policy)
                    .generate(PromptTokens.of(List.of(tokenizer.encodeWithSpecialTokens("Spell:"))), generation)
                    .getFirst().completionIds()).strip());
        }
    }

    @Test
    void rewardsAreStandardisedOverTheTrainingRowsUnlessTheyShallNot() {
        Path data = runs.data("ilql");
        runs.run("ilql", "scaled", RecipeRuns.POLICY, data, "--max_steps", "1");
        runs.run("ilql", "plain", RecipeRuns.POLICY, data, "--max_steps", "1", "--normalise_rewards", "false");
        assertThat(runs.history("scaled").curve("loss").ys()[0])
                .isNotCloseTo(runs.history("plain").curve("loss").ys()[0], within(1e-3));
        Example row = OfflineRlRecipe.rewarded(new Example(
                Packer.batch(List.of(new Encoded(new int[]{5, 6, 7}, new float[]{0, 1, 1}))), 1,
                Map.of(Label.SCORE, List.of(1.25))), 0.25, 2);
        assertThat(row.column(Column.REWARD)).containsExactly(0, 0.5f);
        assertThat(Packer.join(List.of(row.packed())).tokens()).isEqualTo(3);
    }

    @Test
    void whatCannotBeLearnedFromIsRefused() {
        assertThatThrownBy(() -> runs.run("ilql", "a", RecipeRuns.POLICY,
                runs.write("none", List.of("{\"prompt\": \"a\", \"completion\": \"b\"}"))))
                .isInstanceOf(DataException.class).hasMessageContaining("score");
        for (String bad : List.of("\"NaN\"", "null", "\"good\"", "[1]", "1e999")) {
            assertThatThrownBy(() -> runs.run("ilql", "b", RecipeRuns.POLICY, runs.write("bad", List.of(
                    "{\"prompt\": \"a\", \"completion\": \"b\", \"reward\": 1}",
                    "{\"prompt\": \"a\", \"completion\": \"c\", \"reward\": %s}".formatted(bad))))).as(bad)
                    .isInstanceOf(DataException.class).hasMessageContainingAll("bad.jsonl", "2", "reward");
        }
        assertThatThrownBy(() -> runs.run("ilql", "c", RecipeRuns.POLICY, runs.write("alike", List.of(
                "{\"prompt\": \"a\", \"completion\": \"b\", \"reward\": 1}",
                "{\"prompt\": \"a\", \"completion\": \"c\", \"reward\": 1}"))))
                .isInstanceOf(DataException.class).hasMessageContaining("have the reward 1.0");
        for (String wrong : List.of("--tau 1", "--tau 0", "--gamma 1.5", "--alpha 0", "--steps_for_target_q_sync 0",
                "--cql_scale -1")) {
            List<String> words = runs.words("d", RecipeRuns.POLICY, folder, wrong.split(" "));
            assertThatThrownBy(() -> RecipeRuns.settings("ilql", words)).isInstanceOf(ConfigException.class)
                    .hasMessageContaining(wrong.split(" ")[0].substring(2));
        }
        assertThat(Files.exists(folder.resolve("a/model"))).isFalse();
    }
}
