package dev.hone;

import module java.base;
import dev.hone.rollout.constraint.AnswerType;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Converts the answers of a program's rows to text. The first answer determines the type. */
final class TypedAnswers<T> implements Function<T, String> {
    private final Function<? super T, String> prompt;
    private final Function<? super T, ?> answer;
    private @Nullable AnswerType<Object> type;

    TypedAnswers(Function<? super T, String> prompt, Function<? super T, ?> answer) {
        this.prompt = prompt;
        this.answer = answer;
    }

    @Override public String apply(T row) {
        Object value = Values.present("the answer", answer.apply(row));
        if (type == null) { type = AnswerType.ofValue(value); }
        return type.text(Values.present("the prompt", prompt.apply(row)), value);
    }

    /** The JSON schema to which a program constrains these answers; empty for strings, and before a row has been read. */
    Optional<JsonNode> schema() {
        return Optional.ofNullable(type).filter(each -> !each.type().equals(String.class))
                .map(AnswerType::schema);
    }
}
