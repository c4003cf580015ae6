package dev.hone.text.template.jinja;

import module java.base;
import dev.hone.text.RenderedText;
import dev.hone.text.Span;
import dev.hone.text.TextSources;

/**
 * Assigns an address to every character in the messages' texts, and finds these characters in the rendered text. Used
 * for a single rendering.
 */
final class JinjaSources {
    /** Keys with identifiers or header texts, which are not the content of a message. */
    private static final Set<String> NAMES = Set.of("role", "name", "type", "id", "tool_call_id");
    private static final Set<String> REASONING = Set.of("reasoning_content", "thinking", "reasoning");

    private final List<TextSources.Field> fields = new ArrayList<>();
    private final List<Integer> starts = new ArrayList<>();
    private int next = 1;

    /** Messages whose texts have addresses. */
    List<Object> messages(List<?> messages) {
        List<Object> traced = new ArrayList<>(messages.size());
        for (Object each : messages) { traced.add(each instanceof Map<?, ?> map ? message(traced.size(), map) : each); }
        return traced;
    }

    private Map<Object, Object> message(int message, Map<?, ?> values) {
        Map<Object, Object> traced = new LinkedHashMap<>();
        Map<Object, Object> reasoning = new HashMap<>();
        values.forEach((key, value) -> {
            String name = key.toString();
            traced.put(key, REASONING.contains(name) // the same text under several names has one source
                    ? reasoning.computeIfAbsent(value, text -> traced(message, name, text))
                    : NAMES.contains(name) ? value : traced(message, name, value));
        });
        return traced;
    }

    private Object traced(int message, String name, Object value) {
        return switch (value) {
            case String text when next + text.length() < JinjaString.ADDRESS -> {
                int start = next;
                fields.add(new TextSources.Field(message, name, text));
                starts.add(start);
                next += text.length() + 1; // a gap, so that the end of a text is not adjacent to the next one
                yield JinjaString.at(text, start);
            }
            case Map<?, ?> dict -> {
                Map<Object, Object> traced = new LinkedHashMap<>();
                boolean call = dict.containsKey("arguments"); // the model writes the name of the function
                dict.forEach((key, item) -> traced.put(key, NAMES.contains(key) && !(call && key.equals("name"))
                        ? item
                        : traced(message, name, item)));
                yield traced;
            }
            case List<?> list -> list.stream().map(item -> traced(message, name, item)).toList();
            default -> value;
        };
    }

    /** The complete text with the ranges of generation blocks and the sources of its characters. */
    RenderedText rendered(JinjaString.Builder output) {
        int[] places = output.places();
        List<Span> generated = new ArrayList<>();
        List<TextSources.Piece> pieces = new ArrayList<>();
        int from = 0;
        int piece = 0;
        for (int i = 1; i <= places.length; i++) {
            boolean end = i == places.length;
            if (end || places[i] >>> 30 != places[i - 1] >>> 30) {
                if (places[from] >>> 30 != 0) { generated.add(new Span(from, i)); }
                from = i;
            }
            int before = places[i - 1] & JinjaString.ADDRESS;
            if (end || (places[i] & JinjaString.ADDRESS) != (before == 0 ? 0 : before + 1)) {
                if (before != 0) { pieces.add(piece(piece, i, places[piece] & JinjaString.ADDRESS)); }
                piece = i;
            }
        }
        return new RenderedText(output.toString(), generated, new TextSources(fields, pieces));
    }

    private TextSources.Piece piece(int start, int end, int address) {
        int found = Collections.binarySearch(starts, address);
        int field = found >= 0 ? found : -found - 2;
        return new TextSources.Piece(new Span(start, end), field, address - starts.get(field));
    }
}
