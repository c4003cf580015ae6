package dev.hone.environment;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Packed;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.TokenSet;
import dev.hone.text.tokenizer.Tokenizer;

/** A small random model that must write given replies. */
record Scripted(Decoder model, Tokenizer tokenizer, ChatTemplate template, int end) implements AutoCloseable {
    static Scripted of(Tokenizer tokenizer, ChatTemplate template, String end) {
        Decoder model = Decoder.random(HubConfig.parse("""
                {"model_type": "qwen2", "hidden_size": 16, "num_hidden_layers": 1, "num_attention_heads": 2,
                 "num_key_value_heads": 1, "intermediate_size": 16, "vocab_size": %d, "max_position_embeddings": 6000,
                 "initializer_range": 0.3, "tie_word_embeddings": true}"""
                .formatted(tokenizer.vocabulary().size())), 5, DType.FLOAT32, Device.CPU);
        Engine.threads(1); // faster for so small a model
        return new Scripted(model, tokenizer, template, tokenizer.encode(end)[0]);
    }

    Policy policy() {
        return new Policy(new RolloutEngine(model, new EngineLimits(8, Long.MAX_VALUE, 0).readingAlone(),
                Optional.of(tokenizer::decodeWithoutSpecialTokens)), tokenizer, template);
    }

    /** Settings with which each episode consists of these replies. The last one repeats. */
    GenerationConfig replies(int tokens, int samples, String... replies) {
        return replies(tokens, samples, Set.of(end), Arrays.stream(replies).map(reply -> {
            int[] ids = tokenizer.encode(reply);
            int[] ended = Arrays.copyOf(ids, ids.length + 1);
            ended[ids.length] = end;
            return ended;
        }).toList());
    }

    /**
     * Settings with which each episode consists of these replies.
     *
     * @param ends tokens that end a reply
     * @param written tokens of the replies, with their end tokens
     */
    GenerationConfig replies(int tokens, int samples, Set<Integer> ends, List<int[]> written) {
        Map<Integer, NavigableSet<Integer>> turns = new HashMap<>();
        LogitsProcessor script = state -> {
            NavigableSet<Integer> lengths = turns.computeIfAbsent(31 * state.prompt() + state.sample(),
                    any -> new TreeSet<>());
            lengths.add(state.promptIds().length);
            int turn = lengths.headSet(state.promptIds().length).size();
            int[] reply = written.get(Math.min(turn, written.size() - 1));
            return TokenSet.of(reply[Math.min(state.ids().length, reply.length - 1)]);
        };
        return new GenerationConfig(tokens, samples, Sampling.of(1, 3), new StoppingCriteria(ends, List.of()))
                .with(AllowedTokens.WHOLE.withConstraint(script));
    }

    /** The model's log-prob of each sampled token in one forward pass of a training. */
    float[] logProbs(Rollout rollout) {
        int[] prompt = rollout.promptIds();
        int[] ids = Arrays.copyOf(prompt, prompt.length + rollout.completionIds().length);
        System.arraycopy(rollout.completionIds(), 0, ids, prompt.length, rollout.completionIds().length);
        int known = model.vocabulary();
        try (Scope scope = Scope.open()) {
            TokenBatch rows = TokenBatch.of(new Packed(ids, new int[]{0, ids.length}, new float[ids.length]), known,
                    Device.CPU);
            float[] all = model.head().logits(model.hidden(Tape.gradients(), rows)).logSoftmax(-1).toFloats();
            float[] weights = rollout.weights();
            int[] sampled = IntStream.range(0, weights.length).filter(i -> weights[i] != 0).toArray();
            float[] policyLogProbs = new float[sampled.length];
            for (int i = 0; i < policyLogProbs.length; i++) {
                int place = prompt.length + sampled[i];
                policyLogProbs[i] = all[(place - 1) * known + ids[place]];
            }
            return policyLogProbs;
        }
    }

    @Override public void close() { model.close(); }
}
