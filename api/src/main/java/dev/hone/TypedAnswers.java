package dev.hone;

import module java.base;
import dev.hone.rollout.constraint.AnswerType;
import org.jspecify.annotations.Nullable;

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
    Optional<String> schema() {
        return Optional.ofNullable(type).filter(each -> !each.type().equals(String.class))
                .map(each -> each.schema().toString());
    }

    /** The type of the answers, after a row has been read. */
    AnswerType<Object> type() { return Objects.requireNonNull(type); }
}
