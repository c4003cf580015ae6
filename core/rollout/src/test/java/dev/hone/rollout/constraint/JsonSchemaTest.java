package dev.hone.rollout.constraint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

class JsonSchemaTest {
    private static Automaton automaton(String schema) {
        return new Automaton(JsonSchema.grammar(JsonMapper.shared().readTree(schema)));
    }

    static boolean fits(Automaton automaton, String text) {
        Automaton.State state = automaton.start();
        for (byte value : text.getBytes(StandardCharsets.UTF_8)) {
            state = state.after(Byte.toUnsignedInt(value));
            if (state == null) { return false; }
        }
        return state.mayEnd();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"type":"object","properties":{"a":{"type":"integer"},"b":{"type":"string"}},"required":["a"]} | {"a":1} {"a":-20,"b":"x"} {"a":1,\u00a0"b":""} | {} {"b":"x"} {"a":1.5} {"a":1,"c":2} {"a":01} {"a":1,}
            {"type":"object"}                         | {} {"x":[1,{"y":null}]}           | [] 1
            {"type":"object","properties":{}}         | {}                                | {"x":1}
            {"type":"object","additionalProperties":{"type":"boolean"}} | {} {"x":true}    | {"x":1}
            {"type":"array","items":{"type":"boolean"},"minItems":1,"maxItems":2} | [true] [true,false] | [] [1] [true,true,true] [true,]
            {"type":"array","prefixItems":[{"type":"integer"},{"type":"boolean"}],"items":false} | [1,true] | [1] [1,true,2] [true,1]
            {"enum":["red","green",3,null]}           | "red" 3 null                      | "blue" "re" 4
            {"type":"string","enum":["red",3]}        | "red"                             | 3
            {"const":{"a":[1]}}                       | {"a":[1]}                         | {"a":[2]}
            {"type":["integer","null"]}               | 5 null                            | "5" 5.5
            {"type":"string","nullable":true}         | "a" null                          | 1
            {"anyOf":[{"type":"string"},{"type":"object","properties":{"a":{"type":"integer"}},"required":["a"]}]} | "a" {"a":1} | 1 {}
            {"type":"string","minLength":2,"maxLength":3} | "ab" "äöü" "\\"\\n"           | "a" "abcd" "ab
            {"type":"string","pattern":"^[a-c]{2}(x¦yz)?$"} | "ab" "cbx" "aayz"           | "ad" "abc" "abxx"
            {"type":"string","pattern":"\\\\d"}       | "a1b" "1"                         | "ab"
            {"type":"string","pattern":"^[^\\"]*$"}   | "ab" "é€😀"                        | "\\""
            {"type":"string","format":"date"}         | "2024-02-29" "2025-12-31"         | "2023-02-29" "2024-04-31" "24-1-1"
            {"type":"integer","minimum":5,"maximum":120} | 5 99 120                       | 4 121 -5 05 500
            {"type":"integer","exclusiveMinimum":-3,"exclusiveMaximum":2} | -2 0 1        | -3 2 10
            {"type":"number","minimum":0.5,"maximum":1} | 0.5 0.75 1 1.0                  | 0.4 1.1 0 2 10 1.
            {"type":"number","exclusiveMinimum":0}    | 0.001 7                           | 0 -1 0.0
            {"allOf":[{"properties":{"a":{"type":"integer"}},"required":["a"]},{"properties":{"b":{"const":1}},"required":["b"]}],"type":"object"} | {"a":1,"b":1} | {"a":1} {"b":1}
            {"$ref":"#/$defs/tree","$defs":{"tree":{"type":"object","properties":{"kids":{"type":"array","items":{"$ref":"#/$defs/tree"}}}}}} | {} {"kids":[{},{"kids":[]}]} | {"kids":{}}
            true                                      | 1 "a" [] {"a":{}} null -0.5e-3    | nul {"a"} [1""")
    void readsWhatFitsAndNothingElse(String schema, String good, String bad) {
        Automaton automaton = automaton(schema.replace('¦', '|'));
        for (String text : good.split(" ")) {
            assertThat(fits(automaton, text.replace('\u00a0', ' '))).as(text).isTrue();
        }
        for (String text : bad.split(" ")) { assertThat(fits(automaton, text)).as(text).isFalse(); }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"type":"text"}                                    | #/type is "text", expected object, array
            {"properties":{"a":{"not":{}}}}                    | #/properties/a has not
            {"type":"array","uniqueItems":true}                | uniqueItems
            {"$ref":"http://localhost/schema"}                 | expected a location in the same schema
            {"$ref":"#/$defs/a"}                               | which the schema does not have
            {"type":"string","pattern":"(?=a)"}                | a special group
            {"type":"string","pattern":"(a"}                   | an unclosed group
            {"type":"string","pattern":"[b-a]"}                | a wrong range
            {"type":"string","minLength":-1}                   | expected a whole number
            {"anyOf":3}                                        | expected a list
            {"allOf":[{"type":"string"},{"type":"integer"}]}   | combines two values of type
            3                                                  | expected a schema""")
    void namesWhatItCannotKeep(String schema, String words) {
        assertThatThrownBy(() -> automaton(schema)).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(words);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"enum":[]}
            false
            {"type":"integer","minimum":3,"maximum":2}
            {"type":"object","properties":{"self":{"$ref":"#"}},"required":["self"]}
            {"$ref":"#"}
            {"type":"array","minItems":2,"maxItems":1}""")
    void aSchemaThatNoAnswerFitsIsRefused(String schema) {
        assertThatThrownBy(() -> automaton(schema)).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no text matches");
    }

    /** Draws bytes at random: whatever is allowed must lead to valid JSON in the end. */
    @Test
    void everyWayLeadsToValidJson() {
        Automaton automaton = automaton(
                """
                        {"type":"object","required":["n","s","l"],"properties":{
                          "n":{"type":"number","minimum":-12.5,"maximum":340}, "s":{"type":"string","maxLength":6},
                          "l":{"type":"array","maxItems":3,"items":{"anyOf":[{"type":"integer"},{"format":"date-time","type":"string"}]}},
                          "o":{"type":"string","pattern":"^[\\\\W]{1,3}$"}}}""");
        Random random = new Random(1);
        for (int i = 0; i < 300; i++) {
            ByteArrayOutputStream text = new ByteArrayOutputStream();
            Automaton.State state = automaton.start();
            while (state.mayContinue()) {
                int value = random.nextInt(256);
                Automaton.State next = state.after(value);
                if (next != null) {
                    text.write(value);
                    state = next;
                }
            }
            assertThat(state.mayEnd()).isTrue();
            var json = JsonMapper.shared().readTree(text.toString(StandardCharsets.UTF_8));
            assertThat(json.get("n").asDouble()).isBetween(-12.5, 340.0);
            assertThat(json.get("s").stringValue().codePointCount(0, json.get("s").stringValue().length()))
                    .isLessThanOrEqualTo(6);
            assertThat(text.toString(StandardCharsets.UTF_8)).doesNotContain("\uFFFD\uFFFD\uFFFD");
        }
    }
}
