package dev.hone.environment;

import module java.base;
import dev.hone.environment.guard.HarmlessText;

/**
 * Describes a function to the model.
 *
 * @param parameters JSON schema of the arguments, as JSON values
 */
public record ToolSpec(String name, String description, Map<String, Object> parameters) {
    public ToolSpec { parameters = Collections.unmodifiableMap(new LinkedHashMap<>(parameters)); }

    ToolSpec harmless(HarmlessText guard) { return new ToolSpec(guard.of(name), guard.of(description), parameters); }

    /** The form of OpenAI and of chat templates. */
    public Map<String, Object> json() {
        Map<String, Object> function = new LinkedHashMap<>();
        function.put("name", name);
        function.put("description", description);
        function.put("parameters", parameters);
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("type", "function");
        json.put("function", function);
        return json;
    }
}
