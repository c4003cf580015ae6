package dev.hone.serve.sessions;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.Role;

/**
 * A task for an agent, with the address of its model. The calls to this address become the episode.
 *
 * @param session address of the episode for {@code reward} and {@code end}, which need the key of the training
 * @param apiKey for {@link #baseUrl} alone
 * @param row index of the task
 * @param sample index of the episode among those of the task, from 0
 * @param messages of the prompt; a plain text becomes a message of the user
 * @param facts other columns of the row, such as {@code answer}; do not pass them to the model
 */
public record AgentTask(String session, String apiKey, int row, int sample, List<Message> messages,
        Map<String, String> facts) {
    public AgentTask {
        messages = List.copyOf(messages);
        facts = Map.copyOf(facts);
    }

    /** The base URL for clients of OpenAI's API. */
    public String baseUrl() { return session + "/v1"; }

    /** The messages in the form of OpenAI's API. */
    List<Map<String, Object>> json() { return messages.stream().map(Message::toMap).toList(); }

    /** The last message of the user. */
    public String prompt() {
        return messages.reversed().stream().filter(message -> message.role() == Role.USER).map(Message::content)
                .findFirst().orElse("");
    }
}
