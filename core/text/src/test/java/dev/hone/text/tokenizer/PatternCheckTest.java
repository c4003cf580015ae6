package dev.hone.text.tokenizer;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.hone.text.DataException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PatternCheckTest {
    /** GPT-2, Qwen2, GPT-4, GPT-4o, BLOOM, DeepSeek and digits in threes; then what only the library refuses. */
    @ParameterizedTest
    @ValueSource(strings = {
            "'s|'t|'re|'ve|'m|'ll|'d| ?\\p{L}+| ?\\p{N}+| ?[^\\s\\p{L}\\p{N}]+|\\s+(?!\\S)|\\s+",
            "(?i:'s|'t|'re|'ve|'m|'ll|'d)|[^\\r\\n\\p{L}\\p{N}]?\\p{L}+|\\p{N}| ?[^\\s\\p{L}\\p{N}]+[\\r\\n]*|\\s*[\\r\\n]+|\\s+(?!\\S)|\\s+",
            "'(?i:[sdmt]|ll|ve|re)|[^\\r\\n\\p{L}\\p{N}]?+\\p{L}++|\\p{N}{1,3}+| ?[^\\s\\p{L}\\p{N}]++[\\r\\n]*+|\\s++$|\\s*[\\r\\n]|\\s",
            "[^\\r\\n\\p{L}\\p{N}]?[\\p{Lu}\\p{Lt}\\p{Lm}\\p{Lo}\\p{M}]*[\\p{Ll}\\p{Lm}\\p{Lo}\\p{M}]+(?i:'s|'t|'re|'ve)?|\\p{N}{1,3}",
            " ?[^(\\s|[.,!?…。，、।۔،])]+", "[一-龥\\u3040-ゟ゠-ヿ]+", "(?=(\\d{3})+(?!\\d))",
            "\\p{N}{1,3}(?=(?:\\p{N}{3})*(?:\\P{N}|$))", "\\d+(?:,\\d+)*", "(?:ab|cd)*e", "", "(", ")", "a)b", "[",
            "\\",
            "a{2", "{}", "(?", "\\p{"})
    void patternsThatComeToAnEndPass(String pattern) {
        assertThatCode(() -> PatternCheck.require(pattern)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"(a+)+$", "(a|a)*b", "(a|aa)+$", "(\\w+\\s?)+$", "(?:\\p{L}+)*X", "([a-z]+|\\w)*!",
            "(x+x+)+y", "(a{1,30}){1,30}$", "(?:a?){30}a{30}", "(?:a*a?)*b"})
    void patternsThatReadATextInTooManyWaysAreRefused(String pattern) {
        assertThatThrownBy(() -> PatternCheck.require(pattern)).isInstanceOf(DataException.class)
                .hasMessageContaining("ambiguous subpattern");
    }

    @ParameterizedTest
    @ValueSource(ints = {101, 3_000, 100_000})
    void deepNestingIsRefused(int depth) {
        assertThatThrownBy(() -> PatternCheck.require("(".repeat(depth) + "a" + ")".repeat(depth)))
                .isInstanceOf(DataException.class).hasMessageContaining("deep");
    }
}
