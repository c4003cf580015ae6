package dev.hone.serve.files;

import module java.base;
import dev.hone.serve.ApiException;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A page of a list, for OpenAI's query parameters {@code after}, {@code limit} and {@code order}.
 *
 * @param items in the requested order
 * @param more whether further items follow
 */
public record Page<T>(List<T> items, boolean more) {
    public Page { items = List.copyOf(items); }

    /**
     * The requested page.
     *
     * @param after last id of the previous page; empty for the first page
     * @param limit maximum number of items
     * @param ascending whether the oldest item comes first
     */
    public record Request(String after, int limit, boolean ascending) {
        /**
         * Parses query parameters.
         *
         * @param query returns the value of a parameter
         * @param usual default limit
         * @param most maximum limit
         */
        public static Request of(Function<String, Optional<String>> query, int usual, int most) {
            String limit = query.apply("limit").orElse(String.valueOf(usual));
            if (!limit.matches("\\d{1,6}") || Integer.parseInt(limit) < 1 || Integer.parseInt(limit) > most) {
                throw ApiException.badField("limit", "limit is '" + limit + "', expected a number from 1 to " + most);
            }
            String order = query.apply("order").orElse("desc");
            if (!Set.of("asc", "desc").contains(order)) {
                throw ApiException.badField("order", "order is '" + order + "', expected asc or desc");
            }
            return new Request(query.apply("after").orElse(""), Integer.parseInt(limit), order.equals("asc"));
        }
    }

    /** @param id must sort by creation time, like those of {@link Ids} */
    public static <T> Page<T> of(Collection<T> all, Function<T, String> id, Request request) {
        Comparator<String> order = request.ascending() ? Comparator.naturalOrder() : Comparator.reverseOrder();
        List<T> rest = all.stream()
                .filter(item -> request.after().isEmpty() || order.compare(id.apply(item), request.after()) > 0)
                .sorted(Comparator.comparing(id, order)).limit(request.limit() + 1L).toList();
        return new Page<>(rest.subList(0, Math.min(rest.size(), request.limit())), rest.size() > request.limit());
    }

    /** Returns the list in OpenAI's format. */
    public ObjectNode json(Function<T, ObjectNode> item) {
        ObjectNode list = JsonNodeFactory.instance.objectNode().put("object", "list");
        ArrayNode data = list.putArray("data");
        items.forEach(each -> data.add(item.apply(each)));
        list.put("first_id", data.isEmpty() ? null : data.get(0).path("id").asString());
        list.put("last_id", data.isEmpty() ? null : data.get(data.size() - 1).path("id").asString());
        return list.put("has_more", more);
    }
}
