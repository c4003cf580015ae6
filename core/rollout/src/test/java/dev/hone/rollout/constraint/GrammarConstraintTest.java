package dev.hone.rollout.constraint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.rollout.sampling.LogitsProcessor.Written;
import dev.hone.testkit.Golden;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class GrammarConstraintTest {
    private static final JsonNode SCHEMA = JsonMapper.shared().readTree(
            """
                    {"type":"object","required":["name","tags"],"properties":{"name":{"type":"string","maxLength":5},
                      "tags":{"type":"array","maxItems":3,"items":{"enum":["red","blue","rot"]}},"age":{"type":"integer","maximum":99}}}""");

    private static Written written(int... ids) { return new Written(0, 0, new int[]{1}, ids, Optional.empty()); }

    /** Draws allowed tokens at random, of tokenizers that write bytes, spaces and single characters in different ways. */
    @ParameterizedTest
    @ValueSource(strings = {"gpt2_bytelevel", "llama_spm_bytefallback", "mistral_metaspace_first",
            "gemma_spm_bytefallback"})
    void everyCompletionFitsTheSchema(String name) {
        Tokenizer tokenizer = Tokenizer.load(Golden.path("tokenizers", name));
        GrammarConstraint.Compiled compiled = new GrammarConstraint.Compiled(JsonSchema.grammar(SCHEMA),
                TokenTexts.of(tokenizer), Set.of(0));
        Random random = new Random(5);
        for (int i = 0; i < 20; i++) {
            GrammarConstraint constraint = new GrammarConstraint(compiled);
            int[] ids = new int[0];
            while (!constraint.complete(written(ids))) {
                int[] allowed = constraint.allowed(written(ids)).ids();
                ids = Arrays.copyOf(ids, ids.length + 1);
                ids[ids.length - 1] = allowed[random.nextInt(allowed.length)];
            }
            JsonNode json = JsonMapper.shared().readTree(tokenizer.decodeWithoutSpecialTokens(ids));
            assertThat(json.get("name").stringValue().codePoints().count()).isLessThanOrEqualTo(5);
            assertThat(json.get("tags").valueStream().map(JsonNode::stringValue)).isSubsetOf("red", "blue", "rot");
            assertThat(json.path("age").asInt(0)).isLessThan(100);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"gpt2_bytelevel", "llama_spm_bytefallback"})
    void whereMoreCouldFollowAnEndTokenEnds(String name) {
        Tokenizer tokenizer = Tokenizer.load(Golden.path("tokenizers", name));
        GrammarConstraint constraint = new GrammarConstraint(new GrammarConstraint.Compiled(
                JsonSchema.grammar(JsonMapper.shared().readTree("{\"type\":\"integer\"}")), TokenTexts.of(tokenizer),
                Set.of(0)));
        int[] seven = tokenizer.encode("7");
        assertThat(constraint.allowed(written()).contains(0)).isFalse();
        assertThat(constraint.allowed(written(seven)).contains(0)).isTrue();
        assertThat(constraint.complete(written(seven))).isFalse();
        assertThatThrownBy(() -> constraint.allowed(written(tokenizer.encode("x"))))
                .hasMessageContaining("does not fit");
    }
}
