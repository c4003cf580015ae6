package dev.hone.text.encode;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.data.Columns;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.DialogueFormat;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.Shape;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.template.TestRenderer;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataReportTest {
    private static final Sample SHORT = Sample.dialogue(Message.user("Hi\nyou"), Message.assistant("Yes"));
    private static final Sample LONG = Sample.dialogue(Message.user("Hi"),
            Message.assistant("many words ".repeat(300)));

    private final Tokenizer tokenizer = ExampleEncoderTest.tokenizers().getFirst();

    private DataReport report(TestRenderer renderer, EncodeOptions options, Sample... samples) {
        Dataset dataset = ExampleEncoderTest.dataset(Shape.MESSAGES, samples);
        return DataReport.of(dataset,
                new ExampleEncoder(tokenizer, Optional.of(renderer), options).encode(dataset, DataKind.DEMONSTRATIONS),
                DataKind.DEMONSTRATIONS, tokenizer, options);
    }

    private TestRenderer good() { return TestRenderer.of(tokenizer, TestRenderer.Marks.WITH_END_AND_BREAK); }

    @Test
    void soundDataHasNoWarningAndShowsWhatIsTrained() {
        DataReport report = report(good(), EncodeOptions.of(LossMode.ASSISTANT_ONLY, 1000), SHORT, SHORT);
        assertThat(report.warnings()).isEmpty();
        assertThat(report.facts().get("turn ends")).startsWith("100.0 %");
        assertThat(report.rows()).hasSize(2);
        String shown = report.rows().getFirst().row().tokens().stream().filter(TokenView.Shown::trained)
                .map(TokenView.Shown::text).reduce("", String::concat);
        assertThat(shown.strip()).isEqualTo("Yes" + good().end());
        String text = report.render(false);
        assertThat(text).contains("schema          messages", "samples         2\n")
                .contains("⟦").contains("│█")
                .doesNotContain("warning").doesNotContain("\u001B");
        assertThat(report.render(true)).contains("\u001B[1;32m").doesNotContain("⟦");
    }

    @Test
    void tokensThatShareACharacterAreJoined() {
        DataReport report = report(good(), EncodeOptions.of(LossMode.ASSISTANT_ONLY, 1000),
                Sample.dialogue(Message.user("Hi"), Message.assistant("屏幕很好 😀")));
        assertThat(report.render(false).replace("|", "")).contains("屏幕很好 😀");
    }

    @Test
    void dataThatNeverEndsATurnIsSaid() {
        TestRenderer endless = new TestRenderer("", TestRenderer.Marks.WITH_END);
        DataReport report = report(endless, EncodeOptions.of(LossMode.ASSISTANT_ONLY, 1000), SHORT, SHORT);
        assertThat(report.facts().get("turn ends")).startsWith("0.0 %");
        assertThat(report.warnings()).singleElement().asString().contains("will not learn to stop")
                .contains("chat template");
        assertThat(report.render(false)).contains("warning: no row ends with a trained end token");
    }

    @Test
    void truncationAndDroppedSamplesAreSaid() {
        Sample late = Sample.dialogue(Message.user("many words ".repeat(300)), Message.assistant("Yes"));
        DataReport report = report(good(), EncodeOptions.of(LossMode.ASSISTANT_ONLY, 100), LONG, LONG, SHORT, late);
        assertThat(report.facts().get("samples")).contains("shortened 3", "without a trained token 1");
        assertThat(report.facts().get("turn ends")).startsWith("33.3 %");
        assertThat(report.warnings()).hasSize(3).anyMatch(
                warning -> warning.contains(
                        "75.0 % of the samples are longer than max_length 100 and are truncated at their end"))
                .anyMatch(warning -> warning.contains("only 33.3 % of the rows have their end token"))
                .anyMatch(warning -> warning.contains("1 samples have no trained token"));
        assertThat(report.rows().getFirst().row().render(false).length()).isLessThan(2000);
        DataReport cut = report(good(), EncodeOptions.of(LossMode.ASSISTANT_ONLY, 100), LONG);
        assertThat(cut.warnings()).anyMatch(warning -> warning.contains("every sample is truncated; raise max_length"));
    }

    @Test
    void doubledBeginTokensAndBadRowsAreSaid(@TempDir Path folder) throws IOException {
        Tokenizer begins = ExampleEncoderTest.tokenizers().stream()
                .filter(candidate -> candidate.vocabulary().bos().isPresent()
                        && candidate.encodeWithSpecialTokens("a")[0] == candidate.vocabulary().bos().getAsInt())
                .findFirst().orElseThrow();
        String bos = begins.vocabulary().token(begins.vocabulary().bos().getAsInt()).orElseThrow();
        Path file = Files.writeString(folder.resolve("a.jsonl"),
                "{\"text\": \"" + bos + "twice\"}\n{\"text\": \"once\"}\nnothing\n");
        Dataset dataset = DatasetReader.read(List.of(file.toString()),
                new ReadOptions(Columns.detected(), DialogueFormat.NONE, true));
        EncodeOptions options = EncodeOptions.of(LossMode.ALL, 100);
        DataReport report = DataReport.of(dataset,
                new ExampleEncoder(begins, Optional.empty(), options).encode(dataset, DataKind.DEMONSTRATIONS),
                DataKind.DEMONSTRATIONS,
                begins,
                options);
        assertThat(report.warnings()).hasSize(2)
                .anyMatch(warning -> warning.contains("1 rows begin with two begin tokens"))
                .anyMatch(warning -> warning.contains("1 rows were skipped") && warning.contains("line 3"));
    }

    @Test
    void theHistogramCountsEverySampleInBinsOfEqualWidth() {
        LengthHistogram histogram = LengthHistogram.of(new int[]{0, 9, 10, 19, 95, 95, 95, 99});
        assertThat(histogram.bins()).hasSize(10)
                .startsWith(new LengthHistogram.Bin(0, 9, 2), new LengthHistogram.Bin(10, 19, 2))
                .endsWith(new LengthHistogram.Bin(90, 99, 4));
        assertThat(List.of(histogram.minimum(), histogram.median(), histogram.percentile95(), histogram.maximum()))
                .containsExactly(0, 19, 99, 99);
        String[] lines = histogram.render().split("\n");
        assertThat(lines[0]).isEqualTo("   0 –  9 │" + "█".repeat(20) + " 2");
        assertThat(lines[4]).isEqualTo("  40 – 49 │ 0");
        assertThat(lines[9]).isEqualTo("  90 – 99 │" + "█".repeat(40) + " 4");
        assertThat(LengthHistogram.of(new int[]{5}).bins()).hasSize(6);
    }

    @Test
    void controlCharactersOfTheDataNeverReachTheTerminal() {
        TokenView view = new TokenView(List.of(new TokenView.Shown("a\u001B[2J\u009B", false),
                new TokenView.Shown("\n", true), new TokenView.Shown("b", true)));
        assertThat(view.render(false)).isEqualTo("a\u241B[2J\u2421⟦⏎|b⟧");
        assertThat(view.render(true)).isEqualTo("\u001B[2ma\u241B[2J\u2421\u001B[0m\u001B[1;32m⏎|b\u001B[0m");
    }
}
