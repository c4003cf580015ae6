package dev.hone;

import module java.base;
import dev.hone.rollout.constraint.AnswerType;
import dev.hone.rollout.constraint.TrainedAnswers;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Converts the answers of a program's rows to text. The first answer determines the type; for lists, the first entry. The
 * schema allows null for each property that is null in a row.
 */
final class TypedAnswers<T> implements Function<T, String> {
    private final Function<? super T, String> prompt;
    private final Function<? super T, ?> answer;
    private final Set<String> nulls = new HashSet<>();
    private TrainedAnswers trained = TrainedAnswers.NONE;
    private @Nullable AnswerType<Object> type;

    TypedAnswers(Function<? super T, String> prompt, Function<? super T, ?> answer) {
        this.prompt = prompt;
        this.answer = answer;
    }

    /** Uses the names and the nulls of an earlier training. */
    void follow(TrainedAnswers earlier) {
        trained = earlier;
        type = null;
    }

    @Override public String apply(T row) {
        Object value = Values.present("the answer", answer.apply(row));
        boolean empty = value instanceof Collection<?> entries && entries.isEmpty();
        AnswerType<Object> known = type != null ? type : AnswerType.ofValue(value, trained);
        if (!empty) { type = known; }
        return known.text(Values.present("the prompt", prompt.apply(row)), value, nulls);
    }

    /** The JSON schema to which a program constrains these answers; empty for strings, and before a row has been read. */
    Optional<JsonNode> schema() {
        return Optional.ofNullable(type).filter(each -> !each.type().equals(String.class))
                .map(each -> each.withNulls(nulls).schema());
    }
}
