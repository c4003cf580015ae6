package dev.hone.rollout;

import module java.base;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.model.HubConfig;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Packed;

/** A small random model whose heads fill whole vectors, and prompts for it. */
public final class SmallModel {
    static final int VOCABULARY = 26;

    private SmallModel() {}

    public static Decoder make(long seed) { return make(seed, DType.FLOAT32); }

    static Decoder make(long seed, DType dtype) { return Decoder.random(HubConfig.parse("""
            {"model_type": "qwen2", "hidden_size": 64, "num_hidden_layers": 2, "num_attention_heads": 4,
             "num_key_value_heads": 2, "intermediate_size": 48, "vocab_size": 26, "max_position_embeddings": 200,
             "initializer_range": 0.3, "tie_word_embeddings": true}"""), seed, dtype, Device.CPU); }

    public static RolloutEngine engine(Decoder model, int slots) {
        return new RolloutEngine(model, new EngineLimits(slots, Long.MAX_VALUE, Long.MAX_VALUE), Optional.empty());
    }

    public static List<PromptTokens> prompts(int count) {
        Random random = new Random(9);
        return PromptTokens.of(Stream.generate(() -> random.ints(1 + random.nextInt(20), 0, VOCABULARY).toArray())
                .limit(count).toList());
    }

    /** log π(t) at each position of a rollout's completion by the full forward, [tokens][V]. */
    public static double[][] logProbs(Decoder model, Rollout rollout, double temperature) {
        int vocabulary = model.vocabulary();
        int[] prompt = rollout.promptIds();
        int[] ids = java.util.Arrays.copyOf(prompt, prompt.length + rollout.completionIds().length);
        System.arraycopy(rollout.completionIds(), 0, ids, prompt.length, rollout.completionIds().length);
        try (Scope scope = Scope.open()) {
            TokenBatch rows = TokenBatch.of(new Packed(ids, new int[]{0, ids.length}, new float[ids.length]),
                    vocabulary, Device.CPU);
            float[] all = model.head().logits(model.hidden(Tape.inference(), rows)).div(temperature).logSoftmax(-1)
                    .toFloats();
            double[][] at = new double[rollout.completionIds().length][vocabulary];
            for (int i = 0; i < at.length; i++) {
                for (int id = 0; id < vocabulary; id++) { at[i][id] = all[(prompt.length - 1 + i) * vocabulary + id]; }
            }
            return at;
        }
    }
}
