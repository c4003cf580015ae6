package dev.hone.model.ollama;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.Role;

/** A sample conversation in which every text is a marker, so that it can be found in the rendered prompt. */
final class Dialogue {
    static final String SYSTEM = "zqsystem";
    /**
     * Each letter is a message: u = user, a = reply, A = reply with reasoning, c = call, C = call with reasoning, d = two
     * calls, m = call with a remark, M = the same with reasoning, t = result of a tool.
     */
    static final List<String> PLAIN = List.of("u", "uau", "uauauau", "uAuAu", "au", "auau");
    static final List<String> WITH_CALLS = List.of("uct", "uctct", "uctau", "uctAu", "uctu", "uauct", "uctctauctau",
            "udtt",
            "udttau", "umtmt", "umtmtau", "uCtCt", "uCtCtau", "uMtMt", "uMtMtau");

    /** The kinds of text that a message can have, and the end of the prompt. */
    enum Kind {
        USER, REASONING, REPLY, REMARK, CALL, RESULT, END;

        String quoted() { return "\"" + name().toLowerCase(Locale.ROOT) + "\""; }
    }

    /**
     * One text of a message.
     *
     * @param marker the text; for a call, the name of the function
     * @param conditions the Go conditions about its message that hold
     */
    record Slot(Kind kind, String marker, Set<String> conditions) {
        /** The id of a call or result. Some templates require nine letters or digits. */
        String id() { return marker.replace("zqtext", "zqcall"); }

        /** The function that a result names. */
        String tool() { return marker.replace("zqtext", "zqtool"); }
    }

    private final List<Message> messages = new ArrayList<>();
    private final List<Slot> slots = new ArrayList<>();

    /** @param callText writes the calls of these functions, for templates that expect them in the content */
    Dialogue(String letters, Optional<Function<List<String>, String>> callText) {
        for (int i = 0; i < letters.length(); i++) {
            char letter = letters.charAt(i);
            Set<String> conditions = new HashSet<>();
            if (i >= letters.lastIndexOf('u')) { conditions.add("ge $i $question"); }
            if (i == letters.length() - 1) { conditions.add("eq $i $last"); }
            if (letters.substring(i).matches("[^ut][ut]*")) { conditions.add("eq $i $reply"); }
            if ("cCdmM".indexOf(letter) >= 0) { conditions.add("$m.ToolCalls"); }
            messages.add(switch (letter) {
                case 'u' -> Message.user(slot(Kind.USER, conditions).marker);
                case 't' -> result(slot(Kind.RESULT, conditions));
                default -> reply(letter, conditions, callText);
            });
        }
    }

    /** The quote shows whether the template writes the result as JSON. */
    private static Message result(Slot slot) {
        return new Message(Role.TOOL, slot.marker + "\"", Map.of("tool_call_id", slot.id(), "name", slot.tool()));
    }

    private Message reply(char letter, Set<String> conditions, Optional<Function<List<String>, String>> callText) {
        String reasoning = Character.isUpperCase(letter) ? slot(Kind.REASONING, conditions).marker : "";
        char form = Character.toLowerCase(letter);
        String content = form == 'a' || form == 'm'
                ? slot(form == 'a' ? Kind.REPLY : Kind.REMARK, conditions).marker
                : "";
        List<Message.Call> calls = new ArrayList<>();
        while (form != 'a' && calls.size() < (form == 'd' ? 2 : 1)) {
            Slot call = slot(Kind.CALL, conditions);
            calls.add(new Message.Call(call.id(), call.marker, new LinkedHashMap<>(ToolSyntax.ARGUMENTS)));
        }
        Message message = calls.isEmpty() || callText.isEmpty()
                ? Message.assistant(content).withToolCalls(calls)
                : Message.assistant(content + callText.get().apply(calls.stream().map(Message.Call::name).toList()));
        return reasoning.isEmpty() ? message : message.withReasoning(reasoning);
    }

    private Slot slot(Kind kind, Set<String> conditions) {
        slots.add(new Slot(kind, "zqtext" + (100 + slots.size()), conditions));
        return slots.getLast();
    }

    List<Message> messages() { return messages; }

    List<Slot> slots() { return slots; }

    /** Whether a text has a marker of a dialogue or of its tools. */
    static boolean hasMarker(String text) {
        return Stream.of("text1", "call1", "tool1", "system", "first", "second")
                .anyMatch(word -> text.toLowerCase(Locale.ROOT).contains("zq" + word));
    }
}
