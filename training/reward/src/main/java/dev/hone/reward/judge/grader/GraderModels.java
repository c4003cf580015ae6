package dev.hone.reward.judge.grader;

import module java.base;
import dev.hone.reward.judge.chat.ChatService;

/**
 * The chat models available as judges.
 *
 * @param names maps the model name in a grader to the service's name; empty for models that are not allowed
 */
public record GraderModels(ChatService service, Function<String, Optional<String>> names) {}
