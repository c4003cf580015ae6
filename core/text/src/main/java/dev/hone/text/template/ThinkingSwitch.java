package dev.hone.text.template;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.TemplateException;

/** The variable with which a chat template requests reasoning or a direct answer. */
public final class ThinkingSwitch {
    public static final List<String> NAMES = List.of("enable_thinking", "thinking");

    private ThinkingSwitch() {}

    /** The name of a template's switch; empty if no such variable changes the prompt, or if the user has set it. */
    public static Optional<String> of(ChatTemplate template) {
        if (NAMES.stream().anyMatch(template::hasVariable)) { return Optional.empty(); }
        return NAMES.stream().filter(template::mentions).filter(
                name -> !prompt(template, Map.of(name, true)).equals(prompt(template, Map.of(name, false))))
                .findFirst();
    }

    /**
     * Whether replies do not fit the template's default prompt, so that the switch must be set. Replies without
     * reasoning fit every prompt that does not open the reasoning.
     *
     * @param reasoning whether the replies have reasoning
     */
    public static boolean isNeeded(ChatTemplate template, String name, boolean reasoning) {
        String usual = prompt(template, Map.of());
        String switched = prompt(template, Map.of(name, reasoning));
        return !switched.isEmpty() && !switched.equals(usual)
                && (reasoning || template.replyFormat().reasoning().openedBy(usual).isPresent());
    }

    /** Empty if the template refuses the variables. */
    private static String prompt(ChatTemplate template, Map<String, Object> variables) {
        try {
            return ConversationRenderer.ofTexts(template.withClock(Clock.fixed(Instant.EPOCH, ZoneOffset.UTC)))
                    .withVariables(variables).render(List.of(Message.user("Question")), true).text();
        } catch (TemplateException refused) {
            return "";
        }
    }
}
