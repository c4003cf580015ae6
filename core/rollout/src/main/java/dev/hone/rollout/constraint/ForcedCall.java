package dev.hone.rollout.constraint;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.TemplateException;
import dev.hone.text.template.ChatTemplate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Forces a model to call a tool. It contains the start of the reply and the grammar of the rest: a JSON object with a
 * name and with arguments that match the tool's schema.
 *
 * @param begin the mark before a call in the model's chat template; empty if the template uses another format for calls
 */
public record ForcedCall(String begin, Grammar grammar) {
    private static final String NAME = "probe_7f3a";
    private static final String KEY = "key_7f3a";

    /**
     * A call of one of these tools.
     *
     * @param tools parameter schemas by tool name
     * @throws IllegalArgumentException if a schema is invalid or not supported
     */
    public static ForcedCall of(Map<String, JsonNode> tools, Optional<ChatTemplate> template) {
        Optional<String> written = template.flatMap(ForcedCall::written);
        String arguments = written.filter(text -> text.contains("\"parameters\"")).map(any -> "parameters")
                .orElse("arguments");
        List<Grammar> calls = new ArrayList<>();
        tools.forEach((name, schema) -> {
            try {
                calls.add(Grammar.sequence(
                        Grammar.text("{\"name\": " + JsonMapper.shared().writeValueAsString(name) + ", \"" + arguments
                                + "\": "),
                        JsonSchema.grammar(schema), Grammar.text("}")));
            } catch (IllegalArgumentException mistake) {
                throw new IllegalArgumentException("the parameters of " + name + ": " + mistake.getMessage(), mistake);
            }
        });
        // Many tokenizers join the last braces and the line break. Without that token, a model does not end its last argument.
        return new ForcedCall(written.map(text -> text.substring(0, text.indexOf('{'))).orElse(""),
                Grammar.sequence(Grammar.choice(calls), Grammar.optional(Grammar.text("\n"))));
    }

    /** The template's text of a JSON call, from the end of the reasoning to the first argument. */
    private static Optional<String> written(ChatTemplate template) {
        List<?> tools = List.of(Map.of("type", "function", "function", Map.of("name", "other", "description", "",
                "parameters", Map.of("type", "object", "properties", Map.of()))));
        Message question = Message.user("Question");
        try {
            String prompt = template.render(List.of(question), new ChatTemplate.Options(true, false, tools, Map.of()))
                    .text();
            Message reply = Message.assistant("")
                    .withToolCalls(List.of(new Message.Call(Message.Call.id(0), NAME, Map.of(KEY, "v"))));
            String text = template.render(List.of(question, reply),
                    new ChatTemplate.Options(false, false, tools, Map.of())).text();
            int name = text.indexOf(NAME);
            int key = text.indexOf(KEY);
            if (!text.startsWith(prompt) || name < 0 || key < 0) { return Optional.empty(); }
            return Optional.of(template.replyFormat().read(prompt, text.substring(prompt.length(), key)).text())
                    .filter(call -> call
                            .matches("(?s)[^{]*\\{\\s*\"name\": \"" + NAME + "\", \"(arguments|parameters)\": \\{.*"));
        } catch (TemplateException refused) {
            return Optional.empty();
        }
    }
}
