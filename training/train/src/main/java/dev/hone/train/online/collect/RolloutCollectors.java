package dev.hone.train.online.collect;

import module java.base;
import dev.hone.environment.EpisodeSource;
import dev.hone.environment.Policy;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.GenerationListener;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.TokenText;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.TokenSet;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.data.Microbatches;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.loop.Run;
import dev.hone.train.settings.RolloutSettings;

/**
 * Creates the rollout collectors of a run, which share rewards and ranks.
 *
 * @param neighbours ranks that generate together; each has a part of every layer
 * @param seed of the random draws
 * @param episodes plays episodes with the policy; empty for single completions
 * @param int8 whether the models sample with a copy of their weights in 8 bits
 */
public record RolloutCollectors(RolloutSettings rollouts, TokenText text, StoppingCriteria stop, Judges judges,
        Collective ranks, Optional<Collective> neighbours, ModelPlacement placement, long seed,
        Optional<Episodes> episodes, boolean int8) {
    /**
     * A source of episodes, with the tokenizer and the template of the policy.
     *
     * @param store for episodes that cannot be played again
     */
    public record Episodes(EpisodeSource source, Tokenizer tokenizer, ChatTemplate template, EpisodeStore store) {
        /** Reads each turn alone, so that episodes do not depend on the time that tools take. */
        RolloutCollector.Player player(Decoder policy, RolloutCollectors engines, EngineLimits limits) {
            return new RolloutCollector.Player(source,
                    new Policy(engines.engine(policy, limits.readingAlone()), tokenizer, template),
                    source.isRepeatable() ? Optional.empty() : Optional.of(store));
        }
    }

    /**
     * Generates completions on several ranks together. Each rank loads a {@linkplain Decoder#part part} of the model for
     * the generation and receives the completions of its prompts.
     */
    private record JointWriter(Decoder model, RolloutCollectors engines,
            Collective ranks) implements RolloutCollector.Writer {
        @Override public List<Rollout> generate(List<PromptTokens> own, GenerationConfig generation) {
            List<List<PromptTokens>> all = Microbatches.gather(ranks, own, PromptTokens.class);
            List<PromptTokens> prompts = all.stream().flatMap(List::stream).toList();
            if (prompts.isEmpty()) { return List.of(); }
            int samples = generation.samplesPerPrompt();
            int from = samples * all.subList(0, ranks.rank()).stream().mapToInt(List::size).sum();
            try (Decoder part = model.part(ranks)) {
                return List.copyOf(
                        engines.engine(part, EngineLimits.of(part.device())).generate(prompts, generation).subList(from,
                                from + samples * own.size()));
            }
        }
    }

    /** Ends the generation if the thread is interrupted. */
    private static final GenerationListener INTERRUPTIBLE = new GenerationListener() {
        @Override public void onToken(int prompt, int sample, int token) {
            if (Thread.currentThread().isInterrupted()) {
                throw new CancellationException("interrupted while completions were generated");
            }
        }
    };

    /** Separates the random draws of other models from the policy's. */
    private static final long OTHER = 0x5DEECE66DL;

    public static RolloutCollectors of(Run run, RolloutSettings rollouts, TokenText text, StoppingCriteria stop,
            Judges judges,
            long seed, Optional<Episodes> episodes) {
        int together = rollouts.tensorParallelSize();
        return new RolloutCollectors(rollouts, text, stop, judges, run.ranks(),
                together == 1 ? Optional.empty() : Optional.of(run.ranks().split(run.ranks().rank() / together)),
                run.placement().isApart() && !judges.backbones().isEmpty()
                        ? run.placement()
                        : ModelPlacement.everywhere(run.ranks()),
                seed, episodes, false);
    }

    /** The same collectors, with exact weights or with weights in 8 bits. */
    public RolloutCollectors withInt8(boolean rounds) {
        return new RolloutCollectors(rollouts, text, stop, judges, ranks, neighbours, placement, seed, episodes,
                rounds);
    }

    private RolloutEngine engine(Decoder model, EngineLimits limits) {
        return int8
                ? RolloutEngine.int8(model, limits, Optional.of(text))
                : new RolloutEngine(model, limits, Optional.of(text));
    }

    /** Collects completions of the policy. */
    public RolloutCollector of(Decoder policy) {
        return collector(policy, new RolloutCollector.Drawing(rollouts, stop, seed), episodes);
    }

    /**
     * Collects completions of a copy of the policy, on a thread that can be interrupted.
     *
     * @param copies number of copies that work at the same time, together with the trainer
     */
    public RolloutCollector background(Decoder copy, int copies) {
        EngineLimits limits = EngineLimits.of(copy.device()).sharedBy(2 * copies);
        RolloutEngine engine = engine(copy, limits);
        return new RolloutCollector((prompts, generation) -> engine.generate(prompts, generation, INTERRUPTIBLE),
                episodes.map(each -> each.player(copy, this, limits)),
                new RolloutCollector.Drawing(rollouts, stop, seed), judges.rewards(), judges.costs(), ranks, placement,
                false);
    }

    /** Collects completions of the policy, sampled from the tokens that a mask allows. */
    public RolloutCollector masked(Decoder policy, MaskPolicy mask) {
        TokenSet ends = TokenSet.of(stop.tokens().stream().mapToInt(Integer::intValue).toArray());
        return collector(policy, new RolloutCollector.Drawing(rollouts, stop, seed,
                generation -> mask.before(generation, rollouts.minNewTokens(), ends)), episodes);
    }

    /**
     * Collects completions of another model, or of the policy with changed logits. Their random draws are independent
     * of the policy's.
     */
    public RolloutCollector rival(Decoder model, LogitsProcessor constraint) {
        AllowedTokens support = AllowedTokens.WHOLE.withMinNewTokens(rollouts.minNewTokens())
                .withConstraint(constraint);
        return collector(model,
                new RolloutCollector.Drawing(rollouts, stop, seed ^ OTHER, generation -> support), Optional.empty());
    }

    private RolloutCollector collector(Decoder model, RolloutCollector.Drawing drawing, Optional<Episodes> plays) {
        RolloutCollector.Writer writer = neighbours
                .filter(group -> model.splits(group.size())).<RolloutCollector.Writer>map(
                        group -> new JointWriter(model, this, group))
                .orElseGet(() -> engine(model, EngineLimits.of(model.device()))::generate);
        return new RolloutCollector(writer,
                plays.map(each -> each.player(model, this, EngineLimits.of(model.device()))), drawing, judges.rewards(),
                judges.costs(), ranks, placement, false);
    }
}
