package dev.hone.text.encode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.decision.KeptTexts;
import dev.hone.decision.LongTexts;
import dev.hone.decision.ReasoningFilter;
import dev.hone.decision.RowLayout;
import dev.hone.text.DataException;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.Shape;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.TokenSpans;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.text.tokenizer.Vocabulary;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No test may tokenize more than a small part of its long text. */
class LongRowsTest {
    private static final Tokenizer WORDS = ExampleEncoderTest.tokenizers().getFirst();
    private static final int WINDOW = 64;

    private final Counting tokenizer = new Counting(new AtomicLong());

    private record Counting(AtomicLong characters) implements Tokenizer {
        private String counted(String text) {
            characters.addAndGet(text.length());
            return text;
        }

        @Override public int[] encode(String text) { return WORDS.encode(counted(text)); }

        @Override
        public int[] encodeWithSpecialTokens(String text) { return WORDS.encodeWithSpecialTokens(counted(text)); }

        @Override public TokenSpans encodeWithSpans(String text) { return WORDS.encodeWithSpans(counted(text)); }

        @Override public String decode(int[] ids) { return WORDS.decode(ids); }

        @Override
        public String decodeWithoutSpecialTokens(int[] ids) { return WORDS.decodeWithoutSpecialTokens(ids); }

        @Override public Vocabulary vocabulary() { return WORDS.vocabulary(); }
    }

    @AfterEach
    void littleWasTokenized() { assertThat(tokenizer.characters()).hasValueLessThan(LongTexts.LONG); }

    private static String log(int characters) { return "First. " + "It is late. ".repeat(characters / 12) + "Last."; }

    private ExampleEncoder encoder(String template, EncodeOptions options) {
        return ExampleEncoder.of(tokenizer,
                ChatTemplate.of(Path.of("model"), WORDS.vocabulary(), template), options);
    }

    private static Sample demonstration(String answer) {
        return new Sample(Passage.user("Show the log."), List.of(Passage.assistant(answer)), Map.of());
    }

    @ParameterizedTest
    @CsvSource({"hh,KEEP_START,3000000", "hh,KEEP_END,3000000", "none,KEEP_START,3000000", "none,KEEP_END,3000000"})
    void aTruncatedRowHasTheTokensOfAShorterOne(String template, Truncation side, int characters) {
        ExampleEncoder encoder = encoder(template,
                EncodeOptions.of(LossMode.COMPLETION_ONLY, WINDOW).withTruncation(side));
        Encoded expected = encoder.encode(demonstration(log(3000)));
        Encoded found = encoder.encode(demonstration(log(characters)));
        assertThat(found.ids()).hasSize(WINDOW).isEqualTo(expected.ids());
        assertThat(found.weight()).isEqualTo(expected.weight());
    }

    @Test
    void theLengthOfAVeryLongRowIsEstimated() {
        int[] lengths = encoder("hh", EncodeOptions.of(LossMode.COMPLETION_ONLY, WINDOW))
                .encode(ExampleEncoderTest.dataset(Shape.PREFERENCE, demonstration(log(30_000)),
                        demonstration(log(3_000_000))), DataKind.DEMONSTRATIONS)
                .counts().lengths();
        assertThat(lengths[1] / (double) lengths[0]).isBetween(98.0, 102.0);
    }

    @ParameterizedTest
    @ValueSource(ints = {3_000_000, 20_000_000})
    void aPairIsRefused(int characters) {
        Sample pair = Sample.pair(Passage.user("Log?"), Passage.assistant(log(characters)), Passage.assistant("No."));
        assertThatThrownBy(() -> encoder("hh", EncodeOptions.of(WINDOW)).encode(pair, DataKind.PREFERENCES))
                .isInstanceOfSatisfying(LeftOutException.class, row -> assertThat(row.tooLong).isTrue())
                .hasMessageContainingAll("characters, which is far too long for max_length 64", "skip_long_rows");
    }

    @Test
    void aRowBeyondAllTokenizersIsRefused() {
        LongSamples.requireReadable(demonstration(log(3_000_000)));
        assertThatThrownBy(() -> LongSamples.requireReadable(demonstration(log(5_000_000))))
                .hasMessageContaining("expected at most 4000000");
        assertThatThrownBy(() -> encoder("hh", EncodeOptions.of(WINDOW)).encode(demonstration(log(5_000_000))))
                .hasMessageContaining("characters, which is far too long; shorten the text");
    }

    @Test
    void aPromptIsRefused() {
        assertThatThrownBy(() -> new PromptEncoder(tokenizer, Optional.empty(), 32_768).encode(log(900_000)))
                .isInstanceOf(DataException.class).hasMessageContaining("900012 characters");
        assertThatThrownBy(() -> WORDS.encode(log(5_000_000))).hasMessageContaining("at most 4000000");
    }

    @Test
    void aLongTextThatFitsStaysWhole() {
        String text = "word ".repeat(120_000);
        LongTexts words = new LongTexts(each -> each.split(" ").length);
        assertThat(words.exceeds(text, 120_000)).isFalse();
        assertThat(words.start(text, 120_000)).hasSameSizeAs(text);
        assertThat(words.exceeds(text, 100_000)).isTrue();
        assertThat(words.counter().applyAsInt(words.end(text, 100_000))).isBetween(100_001, 110_000);
    }

    @Test
    void aClassifierReadsTheStart() {
        KeptTexts kept = KeptTexts.of(log(5_000_000), " ", log(5_000_000), WINDOW, tokenizer.longTexts().counter());
        assertThat(kept.cut()).isTrue();
        assertThat(List.of(kept.first(), kept.text())).allMatch(text -> text.startsWith("First. It is late."));
        assertThat(WORDS.encode(kept.first() + " " + kept.text())).hasSizeBetween(WINDOW / 2, WINDOW);
    }

    @Test
    void anExportedScorerCutsThePromptAndRefusesTheAnswer() {
        RowLayout layout = new RowLayout(new RowLayout.Marks(new int[0], new int[]{0}, new int[0]),
                RowLayout.Frame.NONE, "", "", false, WINDOW, false, ReasoningFilter.NONE);
        assertThat(layout.row(log(5_000_000), "Yes.", tokenizer::encode).ids())
                .isEqualTo(layout.row(log(3000), "Yes.", tokenizer::encode).ids());
        assertThatThrownBy(() -> layout.row("Log?", log(5_000_000), tokenizer::encode))
                .hasMessageContaining("characters, but the model reads at most 64 tokens");
    }
}
