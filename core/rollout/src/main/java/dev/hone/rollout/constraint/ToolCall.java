package dev.hone.rollout.constraint;

import module java.base;

/**
 * A function call that a model requests.
 *
 * @param arguments JSON values by parameter name
 */
public record ToolCall(String name, Map<String, Object> arguments) {
    public ToolCall { arguments = Collections.unmodifiableMap(new LinkedHashMap<>(arguments)); }
}
