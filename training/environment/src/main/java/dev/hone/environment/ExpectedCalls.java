package dev.hone.environment;

import module java.base;
import dev.hone.reward.Score;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares the calls of a model with those in the data. The row has the tools in the column {@code tools}, and the
 * expected calls in {@code answers}, {@code answer} or {@code calls}: a list of objects with {@code name} and
 * {@code arguments}. If an object has a {@code result}, the model reads it.
 */
final class ExpectedCalls implements Environment {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final List<String> COLUMNS = List.of("answers", "answer", "calls");

    private final List<Expected> left = new ArrayList<>();
    private boolean wrong;

    /** @param arguments in the form of {@link #comparable} */
    private record Expected(String name, @Nullable Object arguments, Optional<String> result) {}

    /** @throws IllegalArgumentException if the row has no tools or no calls */
    ExpectedCalls(Task task) {
        if (task.tools().isEmpty()) {
            throw new IllegalArgumentException("the row has no tools: expected the column tools with their"
                    + " descriptions");
        }
        String column = COLUMNS.stream().filter(task.facts()::containsKey).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the row has no expected calls: expected one of the"
                        + " columns " + COLUMNS));
        List<JsonNode> expected;
        try {
            JsonNode list = JSON.readTree(task.facts().get(column));
            expected = list.isArray() ? list.valueStream().toList() : List.of(list);
        } catch (JacksonException text) {
            throw new IllegalArgumentException(
                    "column " + column + " is not JSON: expected a list of calls with name and arguments",
                    text);
        }
        for (JsonNode entry : expected) {
            Message.Call call;
            try {
                call = Message.Call.of(JSON.convertValue(entry, Object.class));
            } catch (DataException mistake) {
                throw new IllegalArgumentException("column " + column + ": " + mistake.getMessage(), mistake);
            }
            left.add(new Expected(call.name(), comparable(call.arguments()),
                    entry.optional("result").map(each -> each.isString() ? each.stringValue() : each.toString())));
        }
    }

    /** Numbers are equal if their values are: 5 and 5.0. */
    private static @Nullable Object comparable(@Nullable Object value) {
        return switch (value) {
            case Double number when !Double.isFinite(number) -> number;
            case Number number -> new BigDecimal(number.toString()).stripTrailingZeros();
            case Map<?, ?> map -> {
                Map<Object, @Nullable Object> all = new HashMap<>();
                map.forEach((name, each) -> all.put(name, comparable(each)));
                yield all;
            }
            case List<?> list -> list.stream().map(each -> Optional.ofNullable(comparable(each))).toList();
            case Optional<?> none -> comparable(none.orElse(null));
            case null, default -> value;
        };
    }

    @Override public Observation call(ToolCall call) {
        Object arguments = comparable(call.arguments());
        Optional<Expected> match = left.stream()
                .filter(each -> each.name.equals(call.name()) && Objects.equals(each.arguments, arguments)).findFirst();
        wrong |= match.isEmpty();
        if (match.isEmpty()) { return new Observation("", true); }
        left.remove(match.get());
        Optional<String> result = match.get().result;
        return new Observation(result.orElse("ok"), left.isEmpty() && result.isEmpty());
    }

    @Override public void malformed(String problem) { wrong = true; }

    @Override public Optional<Score> reward() { return Optional.of(Score.of(!wrong && left.isEmpty())); }
}
