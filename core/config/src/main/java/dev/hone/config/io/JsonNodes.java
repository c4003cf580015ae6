package dev.hone.config.io;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.exc.JsonNodeException;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Checked casts of JSON nodes. Jackson has them only since 3.1, and Spring Boot 4.0 can select Jackson 3.0. */
public final class JsonNodes {
    private JsonNodes() {}

    /** @throws JsonNodeException if the node is no object */
    public static ObjectNode object(JsonNode node) {
        if (node instanceof ObjectNode object) { return object; }
        throw JsonNodeException.from(node, "found JSON of the type %s, expected an object", node.getNodeType());
    }

    /** @throws JsonNodeException if the node is no array */
    public static ArrayNode array(JsonNode node) {
        if (node instanceof ArrayNode array) { return array; }
        throw JsonNodeException.from(node, "found JSON of the type %s, expected an array", node.getNodeType());
    }
}
