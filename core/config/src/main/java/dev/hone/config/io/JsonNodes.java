package dev.hone.config.io;

import module java.base;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.exc.JsonNodeException;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and casts JSON nodes. Jackson has checked casts only since 3.1, and Spring Boot 4.0 can select Jackson 3.0. Its
 * mapper loads 400 classes, so the files of a classifier are read without one.
 */
public final class JsonNodes {
    private JsonNodes() {}

    /**
     * Reads a file as a mapper with this factory does.
     *
     * @return a missing node for an empty document
     * @throws JacksonException if the document is no JSON
     */
    public static JsonNode read(JsonFactory factory, Path file) {
        return document(factory.createParser(ObjectReadContext.empty(), file.toFile()));
    }

    /** As {@link #read}, for a text. */
    public static JsonNode parse(JsonFactory factory, String text) {
        return document(factory.createParser(ObjectReadContext.empty(), text));
    }

    private static JsonNode document(JsonParser parser) {
        try (parser) {
            if (parser.nextToken() == null) { return JsonNodeFactory.instance.missingNode(); }
            JsonNode root = value(parser);
            if (parser.nextToken() != null) {
                throw new StreamReadException(parser, "found more text after the JSON value");
            }
            return root;
        }
    }

    /** Reads the value that begins at the parser's token. The parser limits its depth. */
    public static JsonNode value(JsonParser parser) {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                ObjectNode object = nodes.objectNode();
                for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                    parser.nextToken();
                    object.set(name, value(parser));
                }
                yield object;
            }
            case START_ARRAY -> {
                ArrayNode array = nodes.arrayNode();
                while (parser.nextToken() != JsonToken.END_ARRAY) { array.add(value(parser)); }
                yield array;
            }
            case VALUE_NUMBER_INT -> switch (parser.getNumberType()) {
                case INT -> nodes.numberNode(parser.getIntValue());
                case LONG -> nodes.numberNode(parser.getLongValue());
                default -> nodes.numberNode(parser.getBigIntegerValue());
            };
            case VALUE_NUMBER_FLOAT -> nodes.numberNode(parser.getDoubleValue());
            case VALUE_STRING -> nodes.stringNode(parser.getString());
            case VALUE_TRUE, VALUE_FALSE -> nodes.booleanNode(parser.getBooleanValue());
            default -> nodes.nullNode();
        };
    }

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
