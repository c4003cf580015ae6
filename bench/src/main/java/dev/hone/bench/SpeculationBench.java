package dev.hone.bench;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.PrepackedWeights;
import dev.hone.model.hub.Models;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.DraftModel;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.text.Message;
import dev.hone.text.encode.PromptEncoder;
import java.lang.management.ManagementFactory;

/**
 * Tokens per second of processor time for one sequence on one thread in float32, with and without a draft model.
 * Arguments: the folders of the model and of the draft model, and the length of a completion.
 */
public final class SpeculationBench {
    private static final String QUESTION = "Explain in detail how plants make their food.";

    private SpeculationBench() {}

    public static void main(String[] args) {
        Engine.threads(1);
        ModelText text = ModelText.open(Path.of(args[0]), "");
        List<PromptTokens> prompt = PromptTokens.of(
                List.of(new PromptEncoder(text.tokenizer(), text.template()).encode(List.of(Message.user(QUESTION)))));
        int length = Integer.parseInt(args[2]);
        try (Decoder model = Models.decoder(Path.of(args[0]), DType.FLOAT32, Device.CPU);
                Decoder draft = Models.decoder(Path.of(args[1]), DType.FLOAT32, Device.CPU);
                PrepackedWeights _ = PrepackedWeights.of(model, 1, Long.MAX_VALUE);
                PrepackedWeights _ = PrepackedWeights.of(draft, 1, Long.MAX_VALUE)) {
            RolloutEngine engine = new RolloutEngine(model);
            for (int tokens : List.of(0, 2)) { // warms up the compiler
                engine.generate(prompt, drafted(new GenerationConfig(length / 4, 1, Sampling.of(0.7, 0),
                        StoppingCriteria.NEVER), model, draft, tokens));
            }
            for (double temperature : List.of(0.0, 0.7)) {
                GenerationConfig plain = new GenerationConfig(length, 1, Sampling.of(temperature, 1),
                        StoppingCriteria.NEVER);
                for (int tokens : List.of(0, 2, 4)) {
                    System.out.printf(Locale.ROOT, "temperature %.1f, %d proposals: %s%n", temperature, tokens,
                            measure(engine, prompt, drafted(plain, model, draft, tokens)));
                }
            }
        }
    }

    private static GenerationConfig drafted(GenerationConfig plain, Decoder model, Decoder draft, int tokens) {
        return tokens == 0
                ? plain
                : plain.with(
                        AllowedTokens.WHOLE.withConstraint(new DraftModel(model, draft, tokens, LogitsProcessor.NONE)));
    }

    /** Times the tokens after the first one. Equal hashes show equal texts. */
    private static String measure(RolloutEngine engine, List<PromptTokens> prompt, GenerationConfig config) {
        List<Long> times = new ArrayList<>();
        Rollout rollout = engine
                .generate(prompt, config,
                        (_, _, _) -> times.add(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime()))
                .getFirst();
        double accepted = config.support().constraint() instanceof DraftModel draft ? draft.acceptance().orElse(0) : 0;
        return String.format(Locale.ROOT, "%.1f tokens/s, %.0f %% accepted, hash %08x",
                (times.size() - 1) * 1e9 / (times.getLast() - times.getFirst()), 100 * accepted,
                Arrays.hashCode(rollout.completionIds()));
    }
}
