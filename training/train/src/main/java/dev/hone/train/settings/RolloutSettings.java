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
                + " for methods that compare each completion with the others, otherwise 1.")
        Optional<Integer> numGenerations,
        @Setting(value = "256", min = 1, aliases = {
                "max_new_tokens",
                "response_length"}, doc = "Maximum tokens per completion.")
        int maxCompletionLength,
        @Setting(value = "0", min = 0, doc = "Minimum tokens before an end token can be sampled.")
        int minNewTokens,
        @Setting(min = 1, doc = "Draw each completion's length limit between this and max_completion_length, so that"
                + " the policy does not adapt to one length.")
        Optional<Integer> shortestLimit,
        @Setting(above = 0, doc = "Temperature of sampling and log-probs. Default: 0.85 for raft and rft, 0.9 for"
                + " online-dpo, xpo and nash-md, otherwise 1.")
        Optional<Double> temperature,
        @Setting(value = "1", above = 0, max = 1, doc = "Sample from the smallest set of tokens with this total"
                + " probability.")
        double topP,
        @Setting(value = "0", min = 0, doc = "Sample from the k most probable tokens; 0 = all.")
        int topK,
        @Setting(value = "0", min = 0, max = 1, doc = "Sample from tokens with at least this share of the"
                + " highest token probability.")
        double minP,
        @Setting(doc = "Texts that end a completion, in addition to the model's end tokens.")
        List<String> stopStrings,
        @Setting(value = "1", min = 1, doc = "Optimizer steps per pass over a generation.")
        int numMiniBatches,
        @Setting(value = "1", min = 1, aliases = "num_ppo_epochs", doc = "Passes over the completions of a"
                + " generation.")
        int numIterations,
        @Setting(value = "0", min = 0, needs = {"RATIOS", "OFF_POLICY"}, doc = "Limit for the policy's change within a"
                + " generation, as half the mean squared log-ratio per token. Above 1.5 times the limit, the step and"
                + " the rest of the generation are skipped. 0 = no limit.")
        double generationKlLimit,
        @Setting(value = "false", doc = "Leave out completions that max_completion_length has truncated.")
        boolean maskTruncatedCompletions,
        @Setting(value = "false", doc = "Replace groups whose rewards are all equal by groups of other prompts (DAPO).")
        boolean dynamicSampling,
        @Setting(value = "0", min = 0, doc = "Number of earlier groups to keep, by largest advantage. They replace new"
                + " groups whose rewards are all equal. 0 = off.")
        int replayBufferSize,
        @Setting(value = "1", min = 1, aliases = "vllm_tensor_parallel_size", freeOnResume = true, doc = "Devices that"
                + " split each layer during generation, if the model does not fit on one. Changes memory and speed,"
                + " not the result.")
        int tensorParallelSize,
        @Setting(value = "true", doc = "Write every completion with its rewards to rollouts.jsonl.")
        boolean logCompletions,
        @Setting(value = "0", min = 0, needs = "EVALUATION", doc = "Training prompts that evaluations answer with the"
                + " model's own decoding, instead of sampling on the held-out prompts. The steps leave them out if"
                + " they are at most a quarter of all. 0 = off.")
        int validationPrompts) {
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
                tensorParallelSize, logCompletions, validationPrompts);
    }

    /** The temperature for sampling and log-probs. */
    public double drawnAt() { return temperature.orElse(1.0); }

    /** Optimizer steps per generation. */
    public long steps() { return (long) numMiniBatches * numIterations; }

    /** @param seed of the generation */
    public Sampling sampling(long seed) { return new Sampling(drawnAt(), topK, topP, minP, 1, seed); }

    /** Completions from other weights than the policy's: earlier ones, or rounded ones. */
    @SettingGroup("Asynchronous rollouts")
    public record Asynchronous(
            @Setting(value = "0", min = 0, doc = "Generations to sample and score ahead while the policy trains, with"
                    + " weights that are this many generations old; 0 = synchronous.")
            int maxStaleness,
            @Setting(doc = "Weight each token's gradient by the ratio of its probabilities under the policy before the"
                    + " step and under the sampler. Sequence modes use the product over all tokens. Weights above"
                    + " importance_sampling_cap are truncated or masked. Default: token_truncate with max_staleness,"
                    + " samplers or int8_rollouts, otherwise none.")
            Optional<Correction> importanceSamplingMode,
            @Setting(value = "3", above = 0, aliases = {
                    "importance_sampling_clip_max"}, needs = "IMPORTANCE", doc = "Maximum importance weight.")
            double importanceSamplingCap,
            @Setting(value = "false", doc = "Sample with a copy of the weights in 8 bits, on a CPU."
                    + " Importance weights correct the difference. Evaluations use the exact weights.")
            boolean int8Rollouts) {
        /** How importance weights correct for the difference between sampler and policy. */
        public enum Correction {
            NONE, TOKEN_TRUNCATE, TOKEN_MASK, SEQUENCE_TRUNCATE, SEQUENCE_MASK
        }

        public static final Asynchronous OFF = new Asynchronous(0, Optional.empty(), 3, false);

        public boolean isOn() { return maxStaleness > 0; }
    }

    /** Tools and environments, with which the policy plays episodes of several turns. */
    @SettingGroup("Environment")
    public record Environment(
            @Setting(doc = "Environment of the episodes: a Java class, a .java file, a ws:// address (OpenEnv),"
                    + " mcp:COMMAND, mcp:URL, tools, agent:COMMAND or agents:PORT. docs/rewards.md#tools-and-environments describes them.")
            Optional<String> environment,
            @Setting(value = "10", min = 1, needs = "ENVIRONMENT", doc = "Maximum replies per episode.")
            int maxTurns,
            @Setting(value = "20", min = 0, aliases = {
                    "max_tool_calling_iterations"}, needs = "ENVIRONMENT", doc = "Maximum tool calls per episode.")
            int maxToolCalls,
            @Setting(value = "4000", min = 1, needs = "ENVIRONMENT", doc = "Tool results are cut to this many"
                    + " characters.")
            int maxToolResult,
            @Setting(value = "30", above = 0, needs = "ENVIRONMENT", doc = "Maximum seconds per tool call or other"
                    + " step of the environment.")
            double toolTimeout,
            @Setting(value = "600", above = 0, needs = "ENVIRONMENT", doc = "Maximum seconds per episode.")
            double episodeTimeout,
            @Setting(value = "64", min = 1, needs = "ENVIRONMENT", doc = "Maximum number of open environments.")
            int maxEnvironments) {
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
