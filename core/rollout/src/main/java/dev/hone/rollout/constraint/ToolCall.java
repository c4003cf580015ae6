package dev.hone.rollout.constraint;

import module java.base;
import dev.hone.text.Message;

/**
 * A function call that a model requests.
 *
 * @param arguments JSON values by parameter name. The value null is an empty {@link Optional}.
 */
public record ToolCall(String name, Map<String, Object> arguments) {
    public ToolCall { arguments = Collections.unmodifiableMap(new LinkedHashMap<>(arguments)); }

    public static ToolCall of(Message.Call call) {
        Map<String, Object> arguments = new LinkedHashMap<>();
        call.arguments().forEach((name, value) -> arguments.put(name, value == null ? Optional.empty() : value));
        return new ToolCall(call.name(), arguments);
    }

    /** @param id links the call to its result; can be empty */
    public Message.Call withId(String id) { return new Message.Call(id, name, new LinkedHashMap<>(arguments)); }
}
