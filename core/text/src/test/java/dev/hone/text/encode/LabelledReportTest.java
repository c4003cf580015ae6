package dev.hone.text.encode;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.text.data.AnswerChoice;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LabelledReportTest {
    private static final Tokenizer TOKENIZER = ExampleEncoderTest.tokenizers().getFirst();

    @TempDir
    Path folder;

    private Dataset read(DataKind kind, String content) throws IOException {
        return DatasetReader.read(List.of(Files.writeString(folder.resolve("a.jsonl"), content).toString()),
                ReadOptions.defaults().withKind(kind));
    }

    private static DataReport report(Dataset dataset, DataKind kind) {
        return DataReport.of(dataset, encoder().encode(dataset, kind), kind, TOKENIZER, EncodeOptions.of(200));
    }

    private static ExampleEncoder encoder() {
        return new ExampleEncoder(TOKENIZER, Optional.empty(), EncodeOptions.of(200));
    }

    /** Dialogues as HH-RLHF writes them. */
    private static String dialogues(int rows) {
        return IntStream.range(0, rows).mapToObj(i -> {
            String before = "\\n\\nHuman: question " + i
                    + "?\\n\\nAssistant: Please say more.\\n\\nHuman: why?\\n\\nAssistant:";
            return "{\"chosen\": \"" + before + " I think it is because of the weather.\", \"rejected\": \"" + before
                    + (i == 0 ? " I think it is because of the weather." : " No.") + "\"}";
        }).collect(Collectors.joining("\n"));
    }

    @Test
    void pairsAreCountedAndTheirTrapsNamed() throws IOException {
        Dataset dataset = read(DataKind.PREFERENCES, dialogues(10));
        EncodedDataset pairs = encoder().encode(dataset, DataKind.PREFERENCES);
        DataReport report = report(dataset, DataKind.PREFERENCES);
        assertThat(pairs.counts().equal()).isEqualTo(1);
        assertThat(report.shares()).containsEntry("equal answers", 0.1).containsEntry("longer chosen", 1.0)
                .containsEntry("shorter chosen", 0.0).containsEntry("with margin", 0.0);
        assertThat(report.lengths().keySet()).containsExactly("prompt", "chosen", "rejected");
        assertThat(report.lengths().get("prompt").maximum())
                .isEqualTo(pairs.examples().stream().mapToInt(Example::promptLength).max().orElseThrow());
        assertThat(report.warnings())
                .anyMatch(warning -> warning.contains("the longer answer is the better one in 100.0 %"))
                .anyMatch(warning -> warning.contains("1 pairs have two equal answers"));
        String text = report.render(false);
        assertThat(text).contains("preference pair (chosen, rejected)", "pairs of equal answers 1", "longer chosen",
                "  chosen: ", "  rejected: ", "⟦", "warning: the longer answer");
        int[] answer = Arrays.copyOfRange(pairs.examples().getFirst().sequence(0).ids(),
                pairs.examples().getFirst().promptLength(), pairs.examples().getFirst().sequence(0).length());
        assertThat(TOKENIZER.decodeWithoutSpecialTokens(answer)).isEqualTo(" I think it is because of the weather.");
    }

    @Test
    void aBalancedSetHasNothingToWarnOf() throws IOException {
        Dataset dataset = read(DataKind.PREFERENCES,
                "{\"prompt\": \"p \", \"chosen\": \"a\", \"rejected\": \"a longer one\"}\n{\"prompt\": \"p \", \"chosen\": \"a longer one\", \"rejected\": \"a\"}\n");
        assertThat(report(dataset, DataKind.PREFERENCES).warnings()).isEmpty();
    }

    @Test
    void negativeMarginsAndLopsidedVerdictsAreNamed() throws IOException {
        Dataset negative = read(DataKind.PREFERENCES,
                "{\"prompt\": \"p \", \"chosen\": \"a\", \"rejected\": \"b\", \"margin\": -1}");
        assertThat(report(negative, DataKind.PREFERENCES).warnings())
                .anyMatch(warning -> warning.contains("1 pairs have a negative margin"));
        Dataset judged = read(DataKind.JUDGED, IntStream.range(0, 10)
                .mapToObj(i -> "{\"prompt\": \"p\", \"completion\": \"c%d\", \"label\": %b}".formatted(i, i < 9))
                .collect(Collectors.joining("\n")));
        DataReport report = report(judged, DataKind.JUDGED);
        assertThat(report.shares()).containsEntry("desirable", 0.9);
        assertThat(report.lengths().keySet()).containsExactly("prompt", "desirable", "undesirable");
        assertThat(report.warnings()).anyMatch(warning -> warning.contains("unbalanced, 9 against 1"));
    }

    @Test
    void otherKindsHaveTheirNumbersToo() throws IOException {
        Dataset ranked = AnswerChoice.rankings(read(DataKind.RANKED,
                "{\"prompt\": \"p \", \"responses\": [\"aaaa bbbb\", \"b\", \"c\"], \"scores\": [3, 1, 1]}"));
        assertThat(report(ranked, DataKind.RANKED).shares())
                .containsEntry("longer best", 1.0).containsEntry("with ties", 1.0);
        Dataset graded = read(DataKind.GRADED,
                "{\"text\": \"fine\", \"label\": 1}\n{\"text\": \"poor\", \"label\": 0}\n");
        assertThat(report(graded, DataKind.GRADED).shares())
                .containsEntry("score 0.0", 0.5).containsEntry("score 1.0", 0.5);
        Dataset same = read(DataKind.GRADED, "{\"text\": \"fine\", \"label\": 1}\n");
        assertThat(report(same, DataKind.GRADED).warnings())
                .anyMatch(warning -> warning.contains("all rows have the score 1.0"));
        Dataset safety = read(DataKind.SAFETY,
                "{\"prompt\": \"p\", \"response_0\": \"a\", \"response_1\": \"b\", \"better_response_id\": 0, \"safer_response_id\": 1, \"is_response_0_safe\": false, \"is_response_1_safe\": true}");
        assertThat(report(safety, DataKind.SAFETY).shares())
                .containsEntry("safe answers", 0.5).containsEntry("better is safer", 0.0);
        Dataset steps = read(DataKind.STEPS,
                "{\"prompt\": \"p\", \"completions\": [\"a\", \"b\", \"c\", \"d\"], \"labels\": [true, true, true, false]}");
        assertThat(report(steps, DataKind.STEPS).shares())
                .containsEntry("correct steps", 0.75);
    }
}
