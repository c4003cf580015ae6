package dev.hone.text.encode;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;

import dev.hone.testkit.Golden;
import dev.hone.text.encode.TokenAlignment.Span;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenAlignmentTest {
    private final Tokenizer one = Tokenizer.load(Golden.path("runs", "init"));
    private final Tokenizer other = Tokenizer.load(Golden.path("distill", "runs").resolve("teacher_llama3"));

    /** What a stretch says is the same for both, whatever it is cut into, and nothing is left out. */
    @ParameterizedTest
    @ValueSource(strings = {"The capital of France is Paris.", "  two  spaces, a\n\nbreak", "naïve 你好！ 👩‍🚀 é",
            "<|im_start|>user\nHi<|im_end|>\n<|im_start|>assistant\nHello.<|im_end|>\n"})
    void bothSayTheSame(String text) {
        int[] ids = one.encode(text);
        TokenAlignment aligned = TokenAlignment.of(ids, one, other);
        int from = 0;
        StringBuilder all = new StringBuilder();
        for (Span span : aligned.spans()) {
            String said = one.decode(Arrays.copyOfRange(ids, span.from(), span.to()));
            assertThat(other.decode(Arrays.copyOfRange(aligned.ids(), span.otherFrom(), span.otherTo())))
                    .isEqualTo(said);
            assertThat(span.from()).isEqualTo(from);
            from = span.to();
            all.append(said);
        }
        assertThat(all).hasToString(text);
        assertThat(aligned.spans().size()).isGreaterThan(3);
    }

    @Test
    void aTokenizerWithItselfIsCutEverywhere() {
        int[] ids = one.encode("Two and two is four.");
        TokenAlignment aligned = TokenAlignment.of(ids, one, one);
        assertThat(aligned.ids()).isEqualTo(ids);
        assertThat(aligned.spans()).hasSize(ids.length).last()
                .isEqualTo(new Span(ids.length - 1, ids.length, ids.length - 1, ids.length));
    }

    /** A policy may write a word in other pieces than its tokenizer would. */
    @Test
    void unusualCutsAreKept() {
        int[] letters = "four".chars().flatMap(letter -> Arrays.stream(one.encode(Character.toString(letter))))
                .toArray();
        TokenAlignment aligned = TokenAlignment.of(letters, one, one);
        assertThat(aligned.spans().getLast().to()).isEqualTo(4);
        assertThat(aligned.ids()).isEqualTo(one.encode("four"));
    }
}
