package dev.hone.train.online;

import dev.hone.train.data.PromptText;
import dev.hone.train.loop.Subject;
import dev.hone.train.online.collect.RolloutCollector;

/**
 * A policy that learns from the rewards of its completions.
 *
 * @param collector has the run's rewards and its settings for sampling
 * @param samples completions per prompt in training
 */
public record RewardedPolicy(RolloutCollector collector, PromptText text, int samples) implements Subject {}
