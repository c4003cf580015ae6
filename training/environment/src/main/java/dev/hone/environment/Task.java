package dev.hone.environment;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.RowTexts;

/**
 * A row of prompts, from which episodes start.
 *
 * @param index identifies the random draws of the row's episodes; different for each task of a generation
 * @param messages of the prompt; empty for plain text
 * @param tools of the row, as JSON values; see {@link dev.hone.text.data.Passage.Dialogue#tools}
 * @param promptIds tokens of the prompt
 * @param facts other columns of the row as text, such as {@code answer}
 * @param variables of the chat template for this row, such as {@code enable_thinking}
 */
public record Task(int index, List<Message> messages, List<?> tools, int[] promptIds, Map<String, String> facts,
        Map<String, Object> variables) {
    public Task {
        messages = List.copyOf(messages);
        tools = List.copyOf(tools);
        facts = RowTexts.copyOf(facts);
        variables = Map.copyOf(variables);
    }
}
