package dev.hone.serve.openai;

import module java.base;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.text.TemplateException;

/** Handles requests whose variables the chat template refuses. Only rendering shows which values a template accepts. */
final class TemplateOptions {
    private static final String EFFORT = "reasoning_effort";
    /** In rising order. */
    private static final List<String> EFFORTS = List.of("minimal", "low", "medium", "high", "xhigh", "max");
    /** The fields of Anthropic's Messages API that set a variable. */
    private static final Map<String, String> ANTHROPIC = Map.of(EFFORT, "output_config.effort", "enable_thinking",
            "thinking", "thinking_budget", "thinking.budget_tokens");

    private TemplateOptions() {}

    /** Uses a request. If the template refuses its effort, takes the nearest accepted one, and of two the higher. */
    static <T> T withNearestEffort(ChatRequest chat, Function<ChatRequest, T> use) {
        try {
            return use.apply(chat);
        } catch (TemplateException refused) {
            int asked = EFFORTS.indexOf(String.valueOf(chat.variables().get(EFFORT)));
            List<String> others = EFFORTS.reversed().stream().filter(_ -> asked >= 0)
                    .sorted(Comparator.comparingInt(effort -> Math.abs(EFFORTS.indexOf(effort) - asked))).skip(1)
                    .toList();
            for (String effort : others) {
                try {
                    return use.apply(with(chat, EFFORT, Optional.of(effort)));
                } catch (TemplateException again) {
                    refused.addSuppressed(again);
                }
            }
            throw refused;
        }
    }

    /**
     * Uses a request. If the template refuses it because of a variable, the error names the field that sets it.
     *
     * @param render renders a request without other effects
     */
    static <T> T explained(ChatRequest chat, Function<ChatRequest, T> use, Consumer<ChatRequest> render) {
        try {
            return use.apply(chat);
        } catch (TemplateException refused) {
            List<String> efforts = EFFORTS.stream()
                    .filter(effort -> accepts(render, with(chat, EFFORT, Optional.of(effort)))).toList();
            if (!efforts.isEmpty()) {
                throw refusal(refused, chat, EFFORT, "use one of " + String.join(", ", efforts));
            }
            for (String name : new TreeSet<>(chat.variables().keySet())) {
                if (accepts(render, with(chat, name, Optional.empty()))) {
                    throw refusal(refused, chat, name, "change it or leave it out");
                }
            }
            throw refused;
        }
    }

    private static TemplateException refusal(TemplateException cause, ChatRequest chat, String name, String remedy) {
        String field = name.equals(EFFORT) ? "the field " + EFFORT : "chat_template_kwargs." + name;
        Object value = chat.variables().get(name);
        return new TemplateException("the model's chat template refuses "
                + (value == null ? "requests without " + name : name + "=" + value) + " (" + cause.getMessage() + "): "
                + remedy + ". A request sets it with " + field
                + (ANTHROPIC.containsKey(name) ? ", or in the Messages API with " + ANTHROPIC.get(name) : ""), cause);
    }

    private static boolean accepts(Consumer<ChatRequest> render, ChatRequest chat) {
        try {
            render.accept(chat);
            return true;
        } catch (TemplateException refused) {
            return false;
        }
    }

    /** @param value empty removes the variable */
    private static ChatRequest with(ChatRequest chat, String name, Optional<String> value) {
        Map<String, Object> variables = new HashMap<>(chat.variables());
        variables.remove(name);
        value.ifPresent(text -> variables.put(name, text));
        return new ChatRequest(chat.messages(), chat.tools(), chat.choice(), chat.schema(), chat.continues(), variables,
                chat.options());
    }
}
