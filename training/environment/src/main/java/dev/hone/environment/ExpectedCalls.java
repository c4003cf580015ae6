package dev.hone.environment;

import module java.base;
import dev.hone.reward.Score;
import dev.hone.rollout.constraint.ToolCall;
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

    private final List<JsonNode> expected;
    private final List<Map<String, Object>> left = new ArrayList<>();
    private boolean wrong;

    /** @throws IllegalArgumentException if the row has no tools or no calls */
    ExpectedCalls(Task task) {
        if (task.tools().isEmpty()) {
            throw new IllegalArgumentException("the row has no tools: expected the column tools with their"
                    + " descriptions");
        }
        String column = COLUMNS.stream().filter(task.facts()::containsKey).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the row has no expected calls: expected one of the"
                        + " columns " + COLUMNS));
        try {
            JsonNode list = JSON.readTree(task.facts().get(column));
            this.expected = list.isArray() ? list.valueStream().toList() : List.of(list);
        } catch (JacksonException text) {
            throw new IllegalArgumentException(
                    "column " + column + " is not JSON: expected a list of calls with name and arguments",
                    text);
        }
        for (JsonNode call : expected) {
            if (!call.path("name").isString()) {
                throw new IllegalArgumentException("column " + column + " has a call without name");
            }
            JsonNode arguments = call.path("arguments");
            left.add(Map.of("name", call.get("name").stringValue(), "arguments", Objects.requireNonNull(comparable(
                    JSON.convertValue(arguments.isString() ? JSON.readTree(arguments.stringValue()) : arguments,
                            Object.class) instanceof Map<?, ?> map ? map : Map.of()))));
        }
    }

    /** Numbers are equal if their values are: 5 and 5.0. */
    private static @Nullable Object comparable(@Nullable Object value) {
        return switch (value) {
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
        Map<String, Object> made = Map.of("name", call.name(), "arguments",
                Objects.requireNonNull(comparable(call.arguments())));
        int place = left.indexOf(made);
        wrong |= place < 0;
        if (place < 0) { return new Observation("", true); }
        left.remove(place);
        Optional<String> result = expected.stream().filter(each -> each.path("name").asString("").equals(call.name()))
                .map(each -> each.path("result")).filter(each -> !each.isMissingNode()).findFirst()
                .map(each -> each.isString() ? each.stringValue() : each.toString());
        return new Observation(result.orElse("ok"), left.isEmpty() && result.isEmpty());
    }

    @Override public Optional<Score> reward() { return Optional.of(Score.of(!wrong && left.isEmpty())); }
}
