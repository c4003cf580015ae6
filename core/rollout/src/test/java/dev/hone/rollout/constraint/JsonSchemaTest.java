package dev.hone.rollout.constraint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

@Tag("slow")
class JsonSchemaTest {
    private static Automaton automaton(String schema) {
        return new Automaton(JsonSchema.grammar(JsonMapper.shared().readTree(schema)));
    }

    static boolean fits(Automaton automaton, String text) { return automaton.matches(text); }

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
            {"type":"integer","multipleOf":5,"maximum":40} | 0 35 -105                    | 3 45 12
            {"type":"number","multipleOf":0.25}       | 1 0.75 -2.5                       | 0.3 1.26
            {"type":"integer","multipleOf":1.5}       | 3 -6                              | 1 1.5
            {"type":"array","items":{"type":"string"},"uniqueItems":true} | [] ["a","ab","a,]"] ["a",\u00a0"b"] | ["a","a"] ["a","b","a"] ["a",]
            {"type":"array","items":{"type":"number"},"uniqueItems":true,"minItems":2} | [1,10,1.5] [0,-0.5] | [1] [1,1] [1,1.0] [0,-0] [10,1e1]
            {"type":"array","items":[{"type":"integer"},{"type":"boolean"}]} | [1,true]   | [1] [true,1]
            {"type":"object","propertyNames":{"enum":["a","b"]},"additionalProperties":{"type":"integer"}} | {} {"b":1} | {"c":1} {"a":"x"}
            {"type":"object","propertyNames":{"type":"string","enum":["a"]},"required":["a"]} | {"a":1} | {}
            {"type":"object","patternProperties":{"^x\\\\d$":{"type":"null"}}} | {"x1":null} | {"y":null} {"x1":1}
            {"anyOf":[{"not":{}},{"type":"null"}]}    | null                              | 1
            {"type":"string","pattern":"^(?!^[-+.]*$)[+-]?0*\\\\d*\\\\.?\\\\d*$"} | "1.5" "-.5" "3" | "" "-" "+." "a"
            {"type":"string","pattern":"^(?=.*\\\\d)\\\\p{L}+\\\\d*$","maxLength":3} | "ä1" "汉字2" | "ab" "abc1" "1"
            {"allOf":[{"type":"string","pattern":"^a"},{"pattern":"z$"}]} | "az" "abz"     | "ab" "bz"
            {"type":"string","format":"ipv6"}         | "::" "::1" "fe80::1:2" "1:2:3:4:5:6:7:8" | ":::" "1::2::3" "1:2:3" "g::"
            {"type":"string","format":"duration"}     | "P3D" "PT1H30M" "P1Y2M3DT4S" "P2W" | "P" "PT" "P1H" "3D"
            {"type":"string","format":"hostname"}     | "localhost" "my-host.example.org" | "-a" "a..b" "a_b" ""
            {"type":"string","format":"uri","minLength":1,"maxLength":30} | "https://a.org/b?c=1#d" | "a.org" "https://example.org/a/very/long/path"
            {"type":"object","id":"urn:A","properties":{"id":{"type":"integer","required":true},"next":{"type":"object","$ref":"urn:A"}}} | {"id":1,"next":{"id":2}} | {} {"id":1,"next":{}}
            {"$ref":"#/$defs/n","$defs":{"n":{"properties":{"of":{"oneOf":[{"$ref":"#/$defs/n"},{"const":1}],"discriminator":{}}}}}} | {"of":{"of":1}} | {"of":2}
            {"$ref":"#/$defs/n","$defs":{"n":{"properties":{"of":{"allOf":[{"$ref":"#/$defs/n"}],"type":"object"}}}}} | {"of":{"of":{}}} | {"of":2}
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
            {"properties":{"a":{"not":{"const":1}}}}           | #/properties/a has not
            {"type":"string","format":"colour"}                | #/format is "colour"
            {"type":"number","multipleOf":0}                   | expected a number above 0
            {"$ref":"http://localhost/schema"}                 | expected a location in the same schema
            {"$ref":"#/$defs/a"}                               | which the schema does not have
            {"type":"string","pattern":"(?<=a)"}               | a special group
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
            {"type":"string","format":"date","maxLength":9}
            {"type":"array","minItems":2,"maxItems":1}""")
    void aSchemaThatNoAnswerFitsIsRefused(String schema) {
        assertThatThrownBy(() -> automaton(schema)).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no text matches");
    }

    /** Texts that follow the allowed bytes at random. Each of them must be able to end. */
    static List<String> drawn(Automaton automaton, int count) {
        Random random = new Random(2);
        List<String> texts = new ArrayList<>();
        while (texts.size() < count) {
            ByteArrayOutputStream text = new ByteArrayOutputStream();
            Automaton.State state = automaton.start();
            while (!state.mayEnd()) {
                Automaton.State from = state;
                int[] allowed = IntStream.range(0, 256).filter(value -> from.after(value) != null).toArray();
                assertThat(allowed).as("the bytes after %s", text).isNotEmpty();
                int value = allowed[random.nextInt(allowed.length)];
                text.write(value);
                state = Objects.requireNonNull(state.after(value));
            }
            texts.add(text.toString(StandardCharsets.UTF_8));
        }
        return texts;
    }

    @Test
    void everyFormatCanEnd() {
        for (String format : StringFormats.names()) {
            assertThat(drawn(automaton("{\"format\":\"" + format + "\",\"maxLength\":45}"), 3))
                    .allSatisfy(text -> assertThat(JsonMapper.shared().readTree(text).isString()).isTrue());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"enum":["a","ab","b"]}
            {"type":"integer","minimum":-2,"maximum":11}
            {"type":"number","minimum":-1,"maximum":1,"multipleOf":0.5}
            {"type":"object","properties":{"a":{"type":"boolean"},"b":{"enum":[0,10]}}}""")
    void setsHaveNoDuplicatesAndNoDeadEnds(String item) {
        for (String text : drawn(automaton("{\"uniqueItems\":true,\"minItems\":3,\"items\":" + item + "}"), 30)) {
            assertThat(JsonMapper.shared().readTree(text).valueStream().toList()).hasSizeGreaterThan(2)
                    .doesNotHaveDuplicates();
        }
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
