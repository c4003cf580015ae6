package dev.hone.rollout.chat;

import module java.base;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.Token;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.text.Message;

/**
 * A finished reply.
 *
 * @param text the reply without reasoning and tool calls
 * @param reasoning text that the model generated before the reply; can be empty
 * @param tokens all tokens with their log-probs, including an end token; empty if the reply was read as a whole
 * @param malformed whether the reply ends inside its reasoning, or its text contains a tool call that cannot be read or
 *         that names an unknown tool
 */
public record Reply(String text, String reasoning, List<ToolCall> calls, End end, Rollout rollout, List<Token> tokens,
        boolean malformed) {
    /** The reply as a turn of a conversation. Its calls have no ids, and a malformed reply has no text. */
    public Message toMessage() {
        return Message.assistant(malformed ? "" : text).withReasoning(reasoning)
                .withToolCalls(calls.stream().map(call -> call.withId("")).toList());
    }

    /** Why a reply ended. */
    public enum End {
        /** An end token or a stop string. */
        STOP,
        /** The length limit. */
        LENGTH,
        /** The reply contains tool calls, and the model needs their results. */
        TOOL_CALLS
    }
}
