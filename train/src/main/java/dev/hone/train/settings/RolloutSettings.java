package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.environment.Environments;
import dev.hone.environment.EpisodeLimits;
import dev.hone.environment.EpisodePlayer;
import dev.hone.environment.EpisodeSource;
import dev.hone.environment.EpisodeSources;
import dev.hone.rollout.sampling.Sampling;

/**
 * How the policy generates completions during RL. {@code per_device_train_batch_size} times
 * {@code gradient_accumulation_steps} is the number of completions per step.
 */
@SettingGroup("Rollouts")
public record RolloutSettings(
        @Setting(doc = "Completions per prompt. Default: 8 for methods that compare groups of completions, 2"
                + " for methods that compare each completion with the others, otherwise 1.") Optional<Integer> numGenerations,
        @Setting(value = "256", min = 1, aliases = {
                "max_new_tokens",
                "response_length"}, doc = "Maximum length of a completion in tokens.") int maxCompletionLength,
        @Setting(value = "0", min = 0, doc = "Minimum length of a completion in tokens: end tokens are not"
                + " sampled before.") int minNewTokens,
        @Setting(min = 1, doc = "Draw a separate length limit for each completion, between shortest_limit and"
                + " max_completion_length, so that the policy does not adapt to one length. Default: all completions"
                + " have the limit max_completion_length.") Optional<Integer> shortestLimit,
        @Setting(above = 0, doc = "Sampling temperature; log-probs are computed at this temperature. Default:"
                + " 0.85 for raft and rft, 0.9 for online-dpo, xpo and nash-md, otherwise 1.") Optional<Double> temperature,
        @Setting(value = "1", above = 0, max = 1, doc = "Sample from the smallest set of tokens with this total"
                + " probability.") double topP,
        @Setting(value = "0", min = 0, doc = "Sample from the k most probable tokens; 0 = all.") int topK,
        @Setting(value = "0", min = 0, max = 1, doc = "Sample from tokens with at least this share of the"
                + " highest token probability.") double minP,
        @Setting(doc = "Texts that end a completion, in addition to the model's end tokens.") List<String> stopStrings,
        @Setting(value = "1", min = 1, doc = "Number of optimizer steps into which the completions of a"
                + " generation are divided.") int numMiniBatches,
        @Setting(value = "1", min = 1, aliases = "num_ppo_epochs", doc = "Passes over the completions of a"
                + " generation.") int numIterations,
        @Setting(value = "0", min = 0, doc = "Limit for the policy's change within a generation, as half the"
                + " mean squared log-ratio per token. If a step exceeds 1.5 times the limit, this step and the rest of"
                + " the generation are skipped. 0 = no limit.") double generationKlLimit,
        @Setting(value = "false", doc = "Leave out completions that max_completion_length has truncated.") boolean maskTruncatedCompletions,
        @Setting(value = "false", doc = "Replace groups in which all rewards are equal, and which therefore"
                + " have no gradient, by completions of other prompts (DAPO).") boolean dynamicSampling,
        @Setting(value = "0", min = 0, doc = "Number of earlier groups to keep, those with the largest"
                + " advantages. One of them replaces each new group in which all rewards are equal. 0 = off.") int replayBufferSize,
        @Setting(value = "1", min = 1, aliases = "vllm_tensor_parallel_size", doc = "Number of devices that split every"
                + " layer during generation, for models that do not fit on one device. Changes memory and speed, not"
                + " the result.") int tensorParallelSize,
        @Setting(value = "true", doc = "Write every completion with its rewards to rollouts.jsonl.") boolean logCompletions) {
    public RolloutSettings {
        stopStrings = List.copyOf(stopStrings);
        new Checks().require(numGenerations.orElse(1) >= 1, "num_generations", numGenerations, "at least 1")
                .require(minNewTokens <= maxCompletionLength, "min_new_tokens", minNewTokens,
                        "at most max_completion_length (" + maxCompletionLength + ")")
                .require(shortestLimit.orElse(maxCompletionLength) <= maxCompletionLength
                        && shortestLimit.orElse(maxCompletionLength) >= minNewTokens, "shortest_limit", shortestLimit,
                        "from min_new_tokens to max_completion_length (" + maxCompletionLength + ")")
                .done();
    }

    /** The same settings with the method's default temperature, if the temperature is not set. */
    public RolloutSettings usually(double usual) {
        return new RolloutSettings(numGenerations, maxCompletionLength, minNewTokens, shortestLimit,
                Optional.of(temperature.orElse(usual)), topP, topK, minP, stopStrings, numMiniBatches,
                numIterations, generationKlLimit, maskTruncatedCompletions, dynamicSampling, replayBufferSize,
                tensorParallelSize, logCompletions);
    }

    /** The temperature for sampling and log-probs. */
    public double drawnAt() { return temperature.orElse(1.0); }

    /** Optimizer steps per generation. */
    public long steps() { return (long) numMiniBatches * numIterations; }

    /** @param seed of the generation */
    public Sampling sampling(long seed) { return new Sampling(drawnAt(), topK, topP, minP, 1, seed); }

    /** Completions that are made while the policy learns from earlier ones. */
    @SettingGroup("Asynchronous rollouts")
    public record Asynchronous(
            @Setting(value = "0", min = 0, doc = "Number of generations that are sampled and scored in the background"
                    + " while the policy trains on earlier ones. The sampler's weights are then this many generations"
                    + " old. 0 = generation and training alternate.") int maxStaleness,
            @Setting(doc = "Importance weight of each token's gradient: its probability under the policy before the"
                    + " step, divided by its probability under the sampler's weights. token_truncate and"
                    + " sequence_truncate limit this ratio to importance_sampling_cap; token_mask and sequence_mask"
                    + " leave out tokens or sequences above the cap. The ratio of a sequence is the product over its"
                    + " tokens. Default: token_truncate with max_staleness, otherwise none.") Optional<Correction> importanceSamplingMode,
            @Setting(value = "3", above = 0, aliases = "importance_sampling_clip_max", doc = "Maximum importance weight.") double importanceSamplingCap) {
        /** How importance weights correct for the difference between sampler and policy. */
        public enum Correction {
            NONE, TOKEN_TRUNCATE, TOKEN_MASK, SEQUENCE_TRUNCATE, SEQUENCE_MASK
        }

        public static final Asynchronous OFF = new Asynchronous(0, Optional.empty(), 3);

        public boolean isOn() { return maxStaleness > 0; }

        /** The correction, or its default. */
        public Correction correction() {
            return importanceSamplingMode.orElse(isOn() ? Correction.TOKEN_TRUNCATE : Correction.NONE);
        }
    }

    /** Tools and environments, with which the policy plays episodes of several turns. */
    @SettingGroup("Environment")
    public record Environment(
            @Setting(doc = "Environment with tools in which the policy plays episodes: a Java class, a .java file, the"
                    + " ws:// address of an OpenEnv server, mcp:COMMAND or mcp:URL for the tools of an MCP server, tools for"
                    + " calls that are compared with the column answers, or agent:COMMAND or agents:PORT for agents with code"
                    + " of their own. docs/agents.md describes them.") Optional<String> environment,
            @Setting(value = "10", min = 1, doc = "Maximum number of replies in an episode.") int maxTurns,
            @Setting(value = "20", min = 0, aliases = "max_tool_calling_iterations", doc = "Maximum number of tool calls in"
                    + " an episode.") int maxToolCalls,
            @Setting(value = "4000", min = 1, doc = "Maximum length of a tool result in characters; the rest is cut.") int maxToolResult,
            @Setting(value = "30", above = 0, doc = "Maximum time in seconds for a tool call, or for another step of the"
                    + " environment.") double toolTimeout,
            @Setting(value = "600", above = 0, doc = "Maximum time in seconds for an episode.") double episodeTimeout,
            @Setting(value = "64", min = 1, doc = "Maximum number of environments that are open at the same time.") int maxEnvironments) {
        public Environment {
            environment.ifPresent(name -> new Checks().require(!name.isBlank(), "environment", name, "a name").done());
        }

        /** The limits of an episode. */
        public EpisodeLimits limits() {
            return new EpisodeLimits(maxTurns, maxToolCalls, maxToolResult, seconds(toolTimeout),
                    seconds(episodeTimeout),
                    maxEnvironments);
        }

        private static Duration seconds(double seconds) {
            return Duration.ofMillis(Math.max(1, Math.round(seconds * 1000)));
        }

        /**
         * Finds the environment; empty if there is none.
         *
         * @throws dev.hone.config.ConfigException if it does not exist or has no tools
         */
        public Optional<EpisodeSource> source() {
            return environment.map(name -> {
                try {
                    return EpisodeSources.find(name, limits())
                            .orElseGet(() -> new EpisodePlayer(Environments.named(name), limits()));
                } catch (IllegalArgumentException mistake) {
                    new Checks().require(false, "environment", name, "an environment",
                            String.valueOf(mistake.getMessage())).done();
                    throw mistake;
                }
            });
        }
    }
}
