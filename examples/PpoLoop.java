import module java.base;
import dev.hone.model.hub.Models;
import dev.hone.model.head.Critic;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.TokenBatch;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.Device;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.text.encode.Encoded;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.text.encode.Packer;
import dev.hone.train.optim.AdamW;
import dev.hone.train.optim.GradientClip;
import dev.hone.train.optim.Optimizer;

/**
 * Proximal policy optimisation (arXiv 1707.06347), written out: rollout, reward, generalised advantages, clipped
 * surrogate, backward pass, optimizer step. Hone.ppo does the same with a trainer. docs/java.md says how to run it.
 *
 * <p>Leaves out: the KL penalty (subtract kl_coef·(log π − log π_ref) from the reward of each token), mini-batches,
 * checkpoints and metrics. The reward is the share of vowels, which even a model with 25,000 parameters can raise.
 */
public final class PpoLoop {
    private static final double CLIP = 0.2;

    private PpoLoop() {}

    public static void main() {
        Path folder = Path.of("testkit/src/main/resources/golden/runs/init");
        Tokenizer tokenizer = Tokenizer.load(folder);
        List<PromptTokens> prompts = PromptTokens
                .of(List.of(tokenizer.encode("A word: "), tokenizer.encode("A song: ")));
        try (Decoder policy = Models.decoder(folder, ComputeDType.AUTO.on(Device.CPU), Device.CPU);
                Critic critic = Critic.shared("critic", policy, 1, 0, 1)) {
            List<Parameter> parameters = new ArrayList<>(policy.parameters());
            parameters.addAll(critic.parameters());
            RolloutEngine engine = new RolloutEngine(policy, tokenizer::decodeWithoutSpecialTokens);
            try (Optimizer optimizer = new Optimizer(parameters, new AdamW(0.9, 0.999, 1e-8, 0))) {
                for (int step = 1; step <= 20; step++) {
                    List<Rollout> rollouts = engine.generate(prompts,
                            new GenerationConfig(12, 16, Sampling.of(1, step), StoppingCriteria.NEVER));
                    double[] scores = rollouts.stream().mapToDouble(r -> reward(r.text().orElse(""))).toArray();
                    Experience experience = judge(policy, critic, rollouts, scores);
                    for (int trainStep = 0; trainStep < 2; trainStep++) {
                        learn(policy, critic, rollouts, experience);
                        optimizer.step(1e-2, GradientClip.factor(GradientClip.norm(parameters), 1));
                        parameters.forEach(Parameter::clearGradient);
                    }
                    System.out.printf("step %d: reward %.3f%n", step, Arrays.stream(scores).average().orElse(0));
                }
            }
        }
    }

    private static double reward(String text) {
        long vowels = text.chars().filter(c -> "aeiou".indexOf(c) >= 0).count();
        return (double) vowels / Math.max(1, text.chars().filter(Character::isLetter).count());
    }

    /** The sampled tokens of a step, packed, with their values from before the update. */
    private record Experience(float[] logProbs, float[] advantages, float[] returns) {}

    /** Computes advantages from the critic's values (arXiv 1506.02438), from the last token of each answer to its first. */
    private static Experience judge(Decoder policy, Critic critic, List<Rollout> rollouts, double[] scores) {
        try (Scope scope = Scope.open()) {
            Statistics statistics = read(Tape.inference(), policy, critic, rollouts);
            float[] values = statistics.values().reshape(-1).indexSelect(0, statistics.rows().predictors()).toFloats();
            float[] advantages = new float[values.length];
            float[] returns = new float[values.length];
            int end = 0;
            for (int i = 0; i < scores.length; i++) {
                int start = end;
                end += rollouts.get(i).completionIds().length;
                double next = 0;
                for (int t = end - 1; t >= start; t--) {
                    double delta = (t == end - 1 ? scores[i] : values[t + 1]) - values[t];
                    next = delta + 0.95 * next;
                    advantages[t] = (float) next;
                    returns[t] = (float) next + values[t];
                }
            }
            return new Experience(statistics.logProbs().toFloats(), advantages, returns);
        }
    }

    /** Adds the gradients of min(ρ·A, clip(ρ)·A) and of the critic's error to the parameters. */
    private static void learn(Decoder policy, Critic critic, List<Rollout> rollouts, Experience seen) {
        try (Scope scope = Scope.open()) {
            Tape tape = Tape.training(RandomKey.of(1));
            Statistics statistics = read(tape, policy, critic, rollouts);
            Tensor logProbs = statistics.logProbs().leaf();
            Tensor values = statistics.values().leaf();
            Tensor ratio = logProbs.sub(Tensors.of(seen.logProbs())).exp();
            Tensor raw = Tensors.of(seen.advantages()).sub(Tensors.of(seen.advantages()).mean());
            Tensor advantages = raw.div(raw.square().mean().sqrt().add(1e-8));
            Tensor gain = ratio.mul(advantages).minimum(ratio.clamp(1 - CLIP, 1 + CLIP).mul(advantages));
            Tensor error = values.reshape(-1).indexSelect(0, statistics.rows().predictors())
                    .sub(Tensors.of(seen.returns()));
            error.square().mean().mul(0.5).sub(gain.mean()).backward();
            tape.addGradient(statistics.logProbs(), logProbs.grad());
            tape.addGradient(statistics.values(), values.grad());
            tape.run();
        }
    }

    /** log π of each sampled token [P], and the value of the state at every token [T, 1]. */
    private record Statistics(TokenBatch rows, Tensor logProbs, Tensor values) {}

    private static Statistics read(Tape tape, Decoder policy, Critic critic, List<Rollout> rollouts) {
        List<Encoded> texts = new ArrayList<>();
        for (Rollout rollout : rollouts) {
            int[] ids = IntStream.concat(Arrays.stream(rollout.promptIds()), Arrays.stream(rollout.completionIds()))
                    .toArray();
            float[] counts = new float[ids.length];
            Arrays.fill(counts, rollout.promptIds().length, ids.length, 1);
            texts.add(new Encoded(ids, counts));
        }
        TokenBatch rows = TokenBatch.of(Packer.batch(texts), policy.vocabulary(), policy.device());
        Tensor hidden = policy.hidden(tape, rows);
        return new Statistics(rows, policy.head().readings(tape, hidden, rows).logProbs(),
                critic.values(tape, rows, hidden, ForwardOptions.PLAIN));
    }
}
