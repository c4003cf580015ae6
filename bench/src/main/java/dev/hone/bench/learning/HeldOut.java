package dev.hone.bench.learning;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.QValueHeads;
import dev.hone.model.hub.Models;
import dev.hone.reward.Rewards.MissingScores;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Rewards.RewardLimits;
import dev.hone.reward.RewardScores;
import dev.hone.reward.Rewards;
import dev.hone.reward.registry.RewardRules;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.sampling.Perturbed;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Packer;
import dev.hone.text.encode.PromptEncoder;
import dev.hone.text.tokenizer.HubTokenizer;

/**
 * Evaluates a model on the held-out prompts of a task. Each prompt gets one answer at temperature 1, with the same
 * random numbers for all models. Measures the reward, the scores of the judges, and the distance from the base model, Σ
 * log π − log π_base over an answer.
 */
final class HeldOut implements AutoCloseable {
    private static final long SEED = 1000;
    private static final int EXAMPLE_ANSWERS = 6;
    private static final double ADVANTAGE = 4;

    private final Task task;
    private final Decoder base;
    private final HubTokenizer tokenizer;
    private final List<Sample> prompts;
    private final Rewards rewards;
    private final List<AutoCloseable> opened = new ArrayList<>();

    HeldOut(Task task) {
        this.task = task;
        this.base = Models.decoder(task.base(), DType.FLOAT32, Device.CPU);
        opened.add(base);
        this.tokenizer = HubTokenizer.load(task.base());
        this.prompts = Dataset.read(List.of(task.heldOut().toString()),
                ReadOptions.defaults().withKind(DataKind.PROMPTS)).samples();
        List<NamedReward> named = new ArrayList<>(RewardRules.parse(List.of(task.reward())).stream()
                .map(it -> it.open(opened)).toList());
        task.judges().rules()
                .forEach(rule -> RewardRules.parse(List.of(rule)).forEach(it -> named.add(it.open(opened))));
        named.addAll(task.judges().given());
        this.rewards = new Rewards(named, RewardLimits.defaults(), MissingScores.LEAVE_OUT);
    }

    /** Returns means over the answers by name. Writes some answers to {@code examplesFile}. */
    Map<String, Double> measure(Path model, Path examplesFile) throws IOException {
        try (Decoder policy = Models.decoder(model, DType.FLOAT32, Device.CPU)) {
            List<Rollout> rollouts = answers(policy, model);
            List<RewardInput> inputs = rollouts.stream()
                    .map(it -> RewardInput.of(prompts.get(it.prompt()).messages(), it, Map.of())).toList();
            RewardScores scores = rewards.score(inputs);
            Map<String, Double> means = new LinkedHashMap<>();
            scores.byName().forEach((name, all) -> means.put(name,
                    all.stream().mapToDouble(score -> score.total()).average().orElseThrow()));
            if (!QValueHeads.areIn(model)) { // only if the policy was sampled without Q heads
                means.put("kl", (logProbs(policy, rollouts) - logProbs(base, rollouts)) / rollouts.size());
            }
            means.put("tokens", rollouts.stream().mapToInt(it -> it.completionIds().length).average().orElseThrow());
            means.put("ended", rollouts.stream().mapToInt(it -> it.stop() == StopReason.END_TOKEN ? 1 : 0).average()
                    .orElseThrow());
            Files.write(examplesFile,
                    inputs.stream().limit(EXAMPLE_ANSWERS).map(it -> it.prompt() + " |" + it.completion()).toList());
            return means;
        }
    }

    /**
     * Samples answers from the policy. If the model has Q and V heads, their advantages also influence the sampling.
     */
    private List<Rollout> answers(Decoder policy, Path model) {
        PromptEncoder encoder = new PromptEncoder(tokenizer, Optional.empty());
        List<PromptTokens> asked = PromptTokens
                .of(prompts.stream().map(prompt -> encoder.encode(prompt.messages())).toList());
        RolloutEngine engine = new RolloutEngine(policy, tokenizer::decodeWithoutSpecialTokens);
        GenerationConfig plain = new GenerationConfig(task.longest(), 1, Sampling.of(1, SEED),
                StoppingCriteria.at(tokenizer.vocabulary().eos().orElseThrow()));
        if (!QValueHeads.areIn(model)) { return engine.generate(asked, plain); }
        try (QValueHeads heads = QValueHeads.forWriting(model, policy)) {
            return engine.generate(asked,
                    plain.with(AllowedTokens.WHOLE.withConstraint(Perturbed.by(heads, ADVANTAGE))));
        }
    }

    /** Returns the sum of the log-probs of all answers. */
    private static double logProbs(Decoder model, List<Rollout> rollouts) {
        List<Encoded> texts = new ArrayList<>();
        for (Rollout rollout : rollouts) {
            int start = rollout.promptIds().length;
            int[] ids = Arrays.copyOf(rollout.promptIds(), start + rollout.completionIds().length);
            System.arraycopy(rollout.completionIds(), 0, ids, start, rollout.completionIds().length);
            float[] counts = new float[ids.length];
            Arrays.fill(counts, start, ids.length, 1);
            texts.add(new Encoded(ids, counts));
        }
        try (Scope scope = Scope.open()) {
            TokenBatch rows = TokenBatch.of(Packer.batch(texts), model.vocabulary(), model.device());
            float[] logProbs = model.head().readings(Tape.inference(), model.hidden(Tape.inference(), rows), rows)
                    .logProbs().toFloats();
            double sum = 0;
            for (float logProb : logProbs) { sum += logProb; }
            return sum;
        }
    }

    @Override public void close() {
        opened.forEach(each -> {
            try {
                each.close();
            } catch (Exception e) {
                throw new IllegalStateException("cannot close " + each, e);
            }
        });
    }
}
