package dev.hone.stored;

import module java.base;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts the records that an annotator has open. Versions up to {@code 2d411023} shuffled the answers with another seed.
 * A browser may still show them in that order, and its rating refers to their places.
 */
public final class StoredOrders {
    private StoredOrders() {}

    /** The seeds of the records whose answers are not in today's order, by id, for a row of {@code open.jsonl}. */
    public static JsonNode seeds(JsonNode row) {
        if (row.has("seeds")) { return row.path("seeds"); }
        Stream<String> ids = row.has("legacy_order")
                ? row.path("legacy_order").valueStream().map(id -> id.asString(""))
                : row.path("items").propertyNames().stream();
        ObjectNode seeds = JsonNodeFactory.instance.objectNode();
        ids.forEach(id -> seeds.put(id, 31L * id.hashCode() + row.path("annotator").asString("").hashCode()));
        return seeds;
    }
}
