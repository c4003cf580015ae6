package dev.hone.config.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class JsonNodesTest {
    private static final JsonFactory FACTORY = JsonFactory.builder().enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();
    private static final JsonMapper MAPPER = JsonMapper.builder().enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();
    private static final String DOCUMENT = """
            {"a": [1, -3000000000, 123456789012345678901, 1e-5, 2.0, Infinity], "b": {"c": null, "d": [[], {}]},
             "e": "x\\n\\u00e4", "f": true, "f": false}""";

    /** Empty if the reader refuses the text. */
    private static Optional<JsonNode> tree(Supplier<JsonNode> reader) {
        try {
            return Optional.of(reader.get());
        } catch (JacksonException refused) {
            return Optional.empty();
        }
    }

    private static boolean readsAsTheMapper(String text) {
        Optional<JsonNode> expected = tree(() -> MAPPER.readTree(text));
        assertThat(tree(() -> JsonNodes.parse(FACTORY, text))).as(text).isEqualTo(expected);
        return expected.isPresent();
    }

    @Test
    void readsAndRefusesTheSameTextsAsAMapper() {
        for (int length = 0; length <= DOCUMENT.length(); length++) { readsAsTheMapper(DOCUMENT.substring(0, length)); }
        assertThat(readsAsTheMapper(DOCUMENT)).isTrue();
        assertThat(readsAsTheMapper(DOCUMENT + " {}")).isFalse();
        Random random = new Random(1);
        int valid = 0;
        for (int i = 0; i < 2000; i++) {
            char[] text = DOCUMENT.toCharArray();
            text[random.nextInt(text.length)] = text[random.nextInt(text.length)];
            valid += readsAsTheMapper(new String(text)) ? 1 : 0;
        }
        assertThat(valid).isBetween(100, 1900);
    }

    @Test
    void refusesDeepNesting() {
        assertThatThrownBy(() -> JsonNodes.parse(FACTORY, "[".repeat(100_000))).isInstanceOf(JacksonException.class)
                .hasMessageContaining("depth");
    }
}
