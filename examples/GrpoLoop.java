import module java.base;
import dev.hone.Hone;
import dev.hone.config.ConfigReader;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.judge.ModelReward;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.Message;
import dev.hone.text.data.Passage;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Packer;
import dev.hone.train.optim.AdamW;
import dev.hone.train.optim.GradientClip;
import dev.hone.train.optim.Optimizer;

/**
 * RLHF with group-relative policy optimisation (arXiv 2402.03300), written out: sampling, reward model, advantage, loss
 * and update. A toy model learns friendly replies, with the losses of hone grpo. docs/java.md says how to run it.
 *
 * <p>Leaves out: batches, a schedule of the learning rate, checkpoints, and the checks against an exploited reward.
 */
public final class GrpoLoop {
    private static final int GROUP = 8; // completions for each prompt
    private static final int MAX_TOKENS = 8;
    private static final int ITERATIONS = 2; // updates with the same completions
    private static final double CLIP = 0.2;
    private static final double BETA = 0.05; // weight of the KL penalty

    private GrpoLoop() {}

    public static void main() {
        String toy = "cli/src/main/resources/dev/hone/cli/quickstart/base";
        Path rewardModel = Hone.reward(toy).data(Path.of("examples/friendly-pairs.jsonl")).epochs(10)
                .learningRate(1e-3).out(Path.of("runs/friendly")).overwrite(true).run().model();
        train(Path.of(toy), rewardModel, List.of("Sort 3 1 2", "What is the largest of 5 3 1?"), 20, 1e-4);
    }

    /** Returns the loss of each update. */
    static List<Double> train(Path model, Path rewardModel, List<String> questions, int rounds, double rate) {
        ModelText text = ModelText.open(model, "chatml");
        List<Passage.Dialogue> dialogues = questions.stream()
                .map(question -> new Passage.Dialogue(List.of(Message.user(question)))).toList();
        List<PromptTokens> prompts = PromptTokens.of(dialogues.stream().map(text::encode).toList());
        List<Double> losses = new ArrayList<>();
        try (Decoder policy = Models.decoder(model, DType.FLOAT32, Device.CPU);
                Decoder reference = Models.decoder(model, DType.FLOAT32, Device.CPU); // never changes
                ModelReward scorer = ConfigReader
                        .record(ModelReward.Settings.class, Map.of("path", rewardModel.toString(), "dtype", "fp32"))
                        .open();
                Optimizer optimizer = new Optimizer(policy.parameters(), new AdamW(0.9, 0.999, 1e-8, 0))) {
            RolloutEngine engine = new RolloutEngine(policy, text.tokenizer()::decodeWithoutSpecialTokens);
            for (int round = 0; round < rounds; round++) {
                // 1. The policy samples a group of completions for each prompt, with the seeds of hone grpo.
                List<Rollout> rollouts = engine.generate(prompts, new GenerationConfig(MAX_TOKENS, GROUP,
                        Sampling.of(1, 42 + 1_000_003L * round), text.stop(List.of())));

                // 2. The reward model reads each prompt with its completion, and returns one number.
                List<RewardInput> inputs = rollouts.stream()
                        .map(each -> RewardInput.of(dialogues.get(each.prompt()), each, Map.of(), text.replies()))
                        .toList();
                double[] rewards = scorer.scoreAll(inputs).stream().mapToDouble(Score::total).toArray();

                // 3. Completions that beat their group become more likely, and the others less.
                try (Scope _ = Scope.open()) { // frees the tensors of this round
                    TokenBatch rows = pack(rollouts, policy);
                    Tensor advantages = advantages(rollouts, rewards);
                    Tensor old = logProbs(Tape.inference(), policy, rows);
                    Tensor initial = logProbs(Tape.inference(), reference, rows);
                    for (int i = 0; i < ITERATIONS; i++) {
                        losses.add(update(policy, optimizer, rate, rows, now -> loss(now, old, initial, advantages)));
                    }
                }
                double mean = Arrays.stream(rewards).average().orElse(0);
                System.out.printf("reward %.3f for replies such as: %s%n", mean, inputs.getFirst().answer());
            }
        }
        return losses;
    }

    /** For each sampled token, A = (reward of its completion − mean of the group) / standard deviation of the group. */
    private static Tensor advantages(List<Rollout> rollouts, double[] rewards) {
        FloatBuffer all = FloatBuffer.allocate(rollouts.stream().mapToInt(each -> each.completionIds().length).sum());
        for (int i = 0; i < rewards.length; i++) {
            double[] group = Arrays.copyOfRange(rewards, i / GROUP * GROUP, (i / GROUP + 1) * GROUP);
            double mean = Arrays.stream(group).sum() / GROUP;
            double variance = Arrays.stream(group).map(reward -> Math.pow(reward - mean, 2)).sum() / (GROUP - 1);
            double advantage = (rewards[i] - mean) / (Math.sqrt(variance) + 1e-4);
            for (int t = 0; t < rollouts.get(i).completionIds().length; t++) { all.put((float) advantage); }
        }
        return Tensors.of(all.array());
    }

    /** The mean of β·ρ·KL − min(ρ·A, clip(ρ)·A) over the sampled tokens, with ρ = π / π_old. */
    private static Tensor loss(Tensor logProbs, Tensor oldLogProbs, Tensor referenceLogProbs, Tensor advantages) {
        Tensor ratio = logProbs.sub(oldLogProbs).exp();
        Tensor gain = ratio.mul(advantages).minimum(ratio.clamp(1 - CLIP, 1 + CLIP).mul(advantages));
        Tensor difference = referenceLogProbs.sub(logProbs);
        Tensor kl = difference.exp().sub(difference).sub(1); // keeps the policy near the reference model
        return kl.mul(ratio).mul(BETA).sub(gain).mean();
    }

    /** Takes one step of the optimizer, and returns the loss before it. */
    private static double update(Decoder policy, Optimizer optimizer, double rate, TokenBatch rows,
            UnaryOperator<Tensor> lossOf) {
        Tape tape = Tape.training(RandomKey.of(1));
        Tensor logProbs = logProbs(tape, policy, rows);
        Tensor leaf = logProbs.leaf();
        Tensor loss = lossOf.apply(leaf);
        loss.backward(); // from the loss to the log-probs
        tape.addGradient(logProbs, leaf.grad());
        tape.run(); // from the log-probs to the weights
        optimizer.step(rate, GradientClip.factor(GradientClip.norm(policy.parameters()), 1));
        policy.parameters().forEach(Parameter::clearGradient);
        return loss.item();
    }

    /** log π of each sampled token. */
    private static Tensor logProbs(Tape tape, Decoder model, TokenBatch rows) {
        return model.head().readings(tape, model.hidden(tape, rows), rows).logProbs();
    }

    /** Joins prompts and completions into one batch, in which only the sampled tokens have a weight. */
    private static TokenBatch pack(List<Rollout> rollouts, Decoder model) {
        List<Encoded> rows = new ArrayList<>();
        for (Rollout each : rollouts) {
            int[] ids = IntStream.concat(IntStream.of(each.promptIds()), IntStream.of(each.completionIds())).toArray();
            float[] weights = new float[ids.length];
            Arrays.fill(weights, each.promptIds().length, ids.length, 1);
            rows.add(new Encoded(ids, weights));
        }
        return TokenBatch.of(Packer.batch(rows), model.vocabulary(), model.device());
    }
}
