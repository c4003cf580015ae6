package dev.hone.train.online;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.head.ScorerLoader;
import dev.hone.model.layer.Quantisation;
import dev.hone.objective.advantage.ValueBins;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.head.ActorCritic;
import dev.hone.model.head.Critic;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.hub.Models;
import dev.hone.objective.policy.Ppo;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.text.tokenizer.TokenSet;
import dev.hone.train.data.Batch;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.loop.SequenceStep;
import dev.hone.train.loop.TrainStep;
import dev.hone.train.online.step.ImportanceWeights;
import dev.hone.train.online.step.RolloutInputBuilder;
import dev.hone.train.plan.Corrections;
import dev.hone.train.run.OnlineRuns;
import dev.hone.train.run.SftJobTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** PPO within a mask: the gradient of what can be drawn, by hand; what was drawn is what is read; the mask moves. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
class NlpoTest {
    private static final int[] PROMPT = {5, 7, 9};
    private static final int[] ARMS = {40, 77, 200};
    private static final double[] WORTH = {1, -0.5, 0.25};
    private static final double TEMPERATURE = 0.8;

    @TempDir
    Path folder;

    private static ActorCritic model() {
        Decoder policy = Models.decoder(RecipeRuns.POLICY, DType.FLOAT32, Device.CPU);
        return new ActorCritic(policy, List.of(Critic.separate("critic",
                new ScorerLoader(RecipeRuns.POLICY, DType.FLOAT32, Device.CPU, Quantisation.NONE)
                        .start(HeadOptions.reward(5), Optional.empty()))));
    }

    /**
     * A bandit whose arms are three tokens of the vocabulary: each arm as often as π(·)/π(V) draws it, the expected
     * gradient by the scores is that of −E[r], −p_a·(r_a − E[r])/τ, and nothing outside of V. The policy's own gradient
     * would have p_a·π(V) there.
     */
    @Test
    void theExpectedGradientIsThatOfTheExpectedRewardWithinTheMask() {
        try (ActorCritic model = model(); Scope scope = Scope.open()) {
            Decoder policy = model.policy();
            Example any = Example.of(PROMPT, List.of(new int[]{ARMS[0]}));
            TokenBatch rows = TokenBatch.of(any.packed(), policy.vocabulary(), Device.CPU);
            float[] state = policy.hidden(Tape.inference(), rows).select(0, PROMPT.length - 1).toFloats();
            float[] scores = policy.head().logits(policy.hidden(Tape.inference(), rows)).select(0, PROMPT.length - 1)
                    .toFloats();
            double[] p = Arrays.stream(ARMS).mapToDouble(arm -> Math.exp(scores[arm] / TEMPERATURE)).toArray();
            double mass = Arrays.stream(p).sum();
            List<Example> draws = new ArrayList<>();
            double expected = 0;
            for (int a = 0; a < p.length; a++) {
                p[a] /= mass;
                expected += p[a] * WORTH[a];
                draws.add(Example.of(PROMPT, List.of(new int[]{ARMS[a]})).withAllowed(List.of(TokenSet.of(ARMS)))
                        .with(Column.BEHAVIOUR, new float[]{(float) Math.log(p[a])})
                        .with(Column.ADVANTAGE, new float[]{(float) WORTH[a]})
                        .with(Column.WEIGHT, new float[]{(float) p[a]}).with(Column.VALUE, new float[1])
                        .with(Column.RETURN, new float[1]));
            }
            TrainStep.Result result = new SequenceStep<>(
                    new RolloutInputBuilder(model, ForwardOptions.PLAIN,
                            new RolloutInputBuilder.Reading(TEMPERATURE, 1, false, ValueBins.NONE, Optional.empty(),
                                    ImportanceWeights.of(Corrections.NONE)),
                            ModelPlacement.everywhere(Collective.ALONE)),
                    new Ppo(0.2, 0.2, 0, 0, 10))
                    .train(new Batch(List.of(draws), 0, List.of(), Map.of()), 1, 0);

            assertThat(result.loss()).isCloseTo(-expected / 3, within(1e-6));
            assertThat(result.metrics().reported().get("mask/size")).isEqualTo(3);
            double whole = Arrays.stream(toDoubles(scores)).map(score -> Math.exp(score / TEMPERATURE)).sum();
            assertThat(result.metrics().reported().get("mask/kept_mass")).isCloseTo(mass / whole, within(1e-6));
            assertThat(mass / whole).isLessThan(0.1);
            float[] gradient = policy.head().weight().gradient().orElseThrow().reshape(-1).toFloats();
            for (int token = 0; token < policy.vocabulary(); token++) {
                int arm = Arrays.binarySearch(ARMS, token);
                double byScore = arm < 0 ? 0 : -p[arm] * (WORTH[arm] - expected) / TEMPERATURE / 3;
                // the head is the embedding, whose rows of the prompt have a gradient from below, too
                for (int d = 0; d < state.length && Arrays.binarySearch(PROMPT, token) < 0; d++) {
                    assertThat((double) gradient[token * state.length + d]).as("%d", token)
                            .isCloseTo(byScore * state[d], within(arm < 0 ? 0 : 1e-6));
                }
            }
            model.parameters().forEach(Parameter::clearGradient);
        }
    }

    private static double[] toDoubles(float[] values) {
        double[] wide = new double[values.length];
        Arrays.setAll(wide, i -> values[i]);
        return wide;
    }

    private double[] metric(OnlineRuns runs, String out, String name) { return runs.history(out).curve(name).ys(); }

    /** The stated bound is 1e-3 nats a token; where both are float32 it is rounding. */
    @ParameterizedTest
    @ValueSource(strings = {"--top_mask 0.5", "--top_mask 0.9 --top_k 40 --temperature 1.3",
            "--top_mask 0.7 --min_new_tokens 4 --critic shared", "--top_mask 0.5 --train_mode lora --lora_r 4",
            "--top_mask 0.5 --train_mode qlora --lora_r 4"})
    void whatTheSamplerSawIsWhatTheTrainerReads(String line) {
        OnlineRuns runs = OnlineRuns.in(folder);
        runs.run("nlpo", "run", (line + " --min_tokens_to_keep 1 --max_steps 1 --max_completion_length 12").split(" "));
        // Integer products round the levels of NF4 to multiples of 1 / 4095, which adds relative noise of 0.75 / 4095
        // (see PackedMatrixTest). Eight products add √8 times that, and logits of up to 2 turn it into 1e-3 nats.
        assertThat(metric(runs, "run", "sampling/sampling_logp_difference/max")[0])
                .isLessThan(line.contains("qlora") ? 1e-3 : 2e-4);
        assertThat(Math.abs(metric(runs, "run", "objective/kl")[0])).isLessThan(1e-4);
        assertThat(metric(runs, "run", "val/ratio")[0]).isCloseTo(1, within(1e-6));
        assertThat(metric(runs, "run", "mask/size")[0]).isBetween(2.0, line.contains("top_k") ? 40.0 : 400.0);
        assertThat(metric(runs, "run", "mask/kept_mass")[0]).isBetween(line.contains("top_k") ? 0.1 : 0.45, 1.0);
    }

    @Test
    void theMaskMovesWithThePolicy() {
        OnlineRuns runs = OnlineRuns.in(folder);
        String[] settings = {"--max_steps", "7", "--learning_rate", "2e-2", "--min_tokens_to_keep", "1", "--top_mask",
                "0.5", "--target_update_iterations", "3", "--save_steps", "0", "--kl_coef", "0"};
        runs.run("nlpo", "run", settings);
        assertThat(metric(runs, "run", "mask/refreshes")).containsExactly(0, 0, 0, 1, 1, 1, 2);
        double[] kept = metric(runs, "run", "mask/kept_mass");
        // at least the share where the mask is the policy, whatever it has become; elsewhere any
        for (int renewed : new int[]{0, 3, 6}) {
            assertThat(kept[renewed]).as(Arrays.toString(kept)).isGreaterThan(0.5 - 1e-4);
        }
        String[] never = settings.clone();
        never[9] = "100";
        runs.run("nlpo", "never", never);
        assertThat(metric(runs, "never", "mask/refreshes")).containsOnly(0);
        assertThat(metric(runs, "never", "reward")).startsWith(Arrays.copyOf(metric(runs, "run", "reward"), 3))
                .isNotEqualTo(metric(runs, "run", "reward"));
    }

    @Test
    void withoutAMaskItIsPpo() {
        OnlineRuns runs = OnlineRuns.in(folder);
        String[] settings = {"--max_steps", "4", "--learning_rate", "1e-3", "--num_iterations", "2"};
        runs.run("ppo", "ppo", settings);
        runs.run("nlpo", "nlpo", "--max_steps", "4", "--learning_rate", "1e-3", "--num_iterations", "2", "--top_mask",
                "1");
        assertThat(SftJobTest.weights(folder.resolve("nlpo"))).isEqualTo(SftJobTest.weights(folder.resolve("ppo")));
    }

    /** The saved policy has no mask, so what it is worth is measured without one. */
    @Test
    void heldOutPromptsAreAnsweredWithoutTheMask() {
        OnlineRuns runs = OnlineRuns.in(folder);
        for (String command : List.of("ppo", "nlpo --top_mask 0.1 --min_tokens_to_keep 1")) {
            String[] words = (command + " --max_steps 3 --learning_rate 1e-12 --eval_split 0.5 --eval_steps 1")
                    .split(" ");
            runs.run(words[0], words[0], Arrays.copyOfRange(words, 1, words.length));
        }
        assertThat(metric(runs, "nlpo", "eval_reward")).isEqualTo(metric(runs, "ppo", "eval_reward"));
        assertThat(metric(runs, "nlpo", "reward")).isNotEqualTo(metric(runs, "ppo", "reward"));
    }

    /**
     * The mask policy of an adapter is another adapter, and checkpoints hold both: the fourth generation draws by
     * the second mask.
     */
    @Test
    void anAdapterIsStoppedAndResumedBitForBit() throws Exception {
        OnlineRuns runs = OnlineRuns.in(folder);
        List<String> settings = new ArrayList<>(List.of("--max_steps", "7", "--learning_rate", "1e-2", "--train_mode",
                "lora", "--lora_r", "4", "--min_tokens_to_keep", "1", "--top_mask", "0.5",
                "--target_update_iterations", "2", "--save_steps", "0"));
        Path data = runs.prompts();
        runs.run("nlpo", () -> false, OnlineRuns.EVEN, runs.words("whole", data, settings.toArray(String[]::new)));
        AtomicInteger steps = new AtomicInteger();
        runs.run("nlpo", () -> steps.incrementAndGet() == 3, OnlineRuns.EVEN,
                runs.words("broken", data, settings.toArray(String[]::new)));
        settings.addAll(List.of("--resume", "true"));
        runs.run("nlpo", () -> false, OnlineRuns.EVEN, runs.words("broken", data, settings.toArray(String[]::new)));
        assertThat(metric(runs, "broken", "reward")).isEqualTo(metric(runs, "whole", "reward"));
        assertThat(metric(runs, "broken", "loss")).isEqualTo(metric(runs, "whole", "loss"));
        assertThat(Files.readAllBytes(folder.resolve("broken/model/adapter_model.safetensors")))
                .isEqualTo(Files.readAllBytes(folder.resolve("whole/model/adapter_model.safetensors")));
        assertThat(metric(runs, "whole", "mask/refreshes")).containsExactly(0, 0, 1, 1, 2, 2, 3);
    }
}
