package dev.hone.runtime;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.Role;
import org.jspecify.annotations.Nullable;

/** Applies a program's function to every part of a message that can be private. */
final class Redactor {
    private final UnaryOperator<String> function;

    /** The program's function has failed. It has no cause, because the message of a cause can quote the text. */
    static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1;

        Failure(String message) { super(message); }
    }

    Redactor(UnaryOperator<String> function) { this.function = function; }

    String text(String text) {
        Optional<String> redacted;
        try {
            redacted = Optional.ofNullable(function.apply(text));
        } catch (RuntimeException | StackOverflowError failure) { // regular expressions overflow on long texts
            throw new Failure("the redactor threw " + failure.getClass().getName());
        }
        return redacted.orElseThrow(() -> new Failure("the redactor returned null"));
    }

    /** Keeps the role, the text and the tool calls. Other fields, such as a user's name, are dropped. */
    Message message(Message message) {
        Map<String, Object> extras = new HashMap<>(message.extras());
        extras.keySet().retainAll(message.role() == Role.TOOL ? Set.of("tool_call_id", "name") : Set.of());
        return new Message(message.role(), text(message.content()), extras).withToolCalls(message.toolCalls().stream()
                .map(call -> Message.Call
                        .of(Map.of("id", call.id(), "name", call.name(), "arguments", object(call.arguments()))))
                .toList());
    }

    private Map<String, @Nullable Object> object(Map<?, ?> object) {
        Map<String, @Nullable Object> copy = new LinkedHashMap<>();
        object.forEach((key, value) -> copy.put(text(String.valueOf(key)), value(value)));
        return copy;
    }

    private @Nullable Object value(@Nullable Object value) {
        return switch (value) {
            case null -> null;
            case Map<?, ?> object -> object(object);
            case Collection<?> list -> list.stream().map(this::value).toList();
            case Object other -> {
                String text = text(other.toString());
                boolean literal = other instanceof Number || other instanceof Boolean;
                yield literal && text.equals(other.toString()) ? other : text;
            }
        };
    }
}
