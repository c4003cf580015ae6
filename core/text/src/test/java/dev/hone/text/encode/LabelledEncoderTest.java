package dev.hone.text.encode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.testkit.Golden;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.Shape;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.text.template.TestRenderer;
import dev.hone.text.tokenizer.HubTokenizer;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class LabelledEncoderTest {
    private static final int WINDOW = 10_000;
    private static final String DIALOGUE = "\n\nHuman: what is it?\n\nAssistant: A river.\n\nHuman: why?\n\nAssistant:";

    static List<Tokenizer> tokenizers() { return ExampleEncoderTest.tokenizers(); }

    private static Tokenizer any() { return tokenizers().getFirst(); }

    private static Dataset dataset(Sample... samples) { return ExampleEncoderTest.dataset(Shape.PREFERENCE, samples); }

    private static ExampleEncoder plain(Tokenizer tokenizer, int window) {
        return new ExampleEncoder(tokenizer, Optional.empty(), EncodeOptions.of(window));
    }

    private static Example pair(ExampleEncoder encoder, Sample pair) {
        return encoder.encode(dataset(pair), DataKind.PREFERENCES).examples().getFirst();
    }

    private static Sample raw(String prompt, String chosen, String rejected) {
        return Sample.pair(new Passage.Plain(prompt), new Passage.Plain(chosen), new Passage.Plain(rejected));
    }

    @ParameterizedTest
    @MethodSource("tokenizers")
    void bothSidesBeginWithThePromptsTokensAndEndWithOneEndToken(Tokenizer tokenizer) {
        int eos = tokenizer.vocabulary().eos().getAsInt();
        for (Sample sample : List.of(raw(DIALOGUE, " It flows.", " I do not know."),
                raw("the mod", "el learns", "em beeps"),
                Sample.pair(Passage.user("2+2? "), Passage.assistant("four"), Passage.assistant("five")))) {
            Example pair = pair(plain(tokenizer, WINDOW), sample);
            int[] prompt = new PlainTokens(tokenizer, true).prompt(sample.prompt().text());
            assertThat(pair.promptLength()).isEqualTo(prompt.length);
            for (Encoded row : List.of(pair.sequence(0), pair.sequence(1))) {
                assertThat(row.ids()).startsWith(prompt).endsWith(eos);
                assertThat(row.weight()).isEqualTo(weights(prompt.length, row.length()));
                assertThat(Arrays.stream(row.ids()).filter(id -> id == eos).count()).isEqualTo(1);
            }
            assertThat(tokenizer.decodeWithoutSpecialTokens(pair.sequence(0).ids()).replace(" ", ""))
                    .isEqualTo(tokenizer.decodeWithoutSpecialTokens(tokenizer.encode(sample.prompt().text()
                            + sample.answers().get(0).text())).replace(" ", ""));
        }
    }

    private static float[] weights(int from, int length) {
        float[] weight = new float[length];
        Arrays.fill(weight, Math.max(1, from), length, 1);
        return weight;
    }

    @ParameterizedTest
    @MethodSource("tokenizers")
    void turnsAreEncodedAsForDemonstrations(Tokenizer tokenizer) {
        List<Message> prompt = List.of(Message.system("Be brief."), Message.user("Name a river."),
                Message.assistant("The Nile."), Message.user("Another?"));
        for (TestRenderer.Marks marks : TestRenderer.Marks.values()) {
            TestRenderer renderer = TestRenderer.of(tokenizer, marks);
            Example pair = pair(new ExampleEncoder(tokenizer, Optional.of(renderer), EncodeOptions.of(WINDOW)),
                    Sample.pair(new Passage.Dialogue(prompt), Passage.assistant("The Rhine."),
                            Passage.assistant("No.")));
            int[] opened = tokenizer.encode(renderer.render(prompt, true).text());
            assertThat(pair.promptLength()).isEqualTo(opened.length);
            assertThat(pair.sequence(1).ids()).startsWith(opened);
            List<Message> whole = new ArrayList<>(prompt);
            whole.add(Message.assistant("The Rhine."));
            Encoded demonstration = new ExampleEncoder(tokenizer, Optional.of(renderer),
                    EncodeOptions.of(LossMode.COMPLETION_ONLY, WINDOW))
                    .encode(Sample.dialogue(whole, List.of()));
            if (PlainTokens.startsWith(demonstration.ids(), opened)) {
                assertThat(pair.sequence(0).ids()).isEqualTo(demonstration.ids());
                assertThat(pair.sequence(0).weight()).as("marks %s", marks).isEqualTo(demonstration.weight());
            }
        }
    }

    @Test
    void turnsOfTheUserInsideAnAnswerCarryNoLoss() {
        Tokenizer tokenizer = any();
        for (TestRenderer.Marks marks : List.of(TestRenderer.Marks.NONE, TestRenderer.Marks.WITH_END)) {
            TestRenderer renderer = TestRenderer.of(tokenizer, marks);
            Passage answer = new Passage.Dialogue(List.of(Message.assistant("First."), Message.user("And then?"),
                    Message.assistant("Last.")));
            Example pair = pair(new ExampleEncoder(tokenizer, Optional.of(renderer), EncodeOptions.of(WINDOW)),
                    Sample.pair(Passage.user("Tell."), answer, Passage.assistant("No.")));
            Encoded all = new ExampleEncoder(tokenizer, Optional.of(renderer),
                    EncodeOptions.of(LossMode.ASSISTANT_ONLY, WINDOW))
                    .encode(Sample.dialogue(Message.user("Tell."), Message.assistant("First."),
                            Message.user("And then?"), Message.assistant("Last.")));
            assertThat(pair.sequence(0).ids()).isEqualTo(all.ids());
            assertThat(pair.sequence(0).weight()).isEqualTo(all.weight());
        }
    }

    @Test
    void everyGoldenTemplateGivesBothSidesOnePrompt() {
        int seen = 0;
        for (Path folder : Golden.folders("chat")) {
            Tokenizer tokenizer = HubTokenizer.load(Golden.root()
                    .resolve(Golden.json(folder.resolve("golden.json")).get("tokenizer").asString()));
            ConversationRenderer renderer = ConversationRenderer.of(ChatTemplate.ofModelFolder(folder).orElseThrow());
            Sample sample = Sample.pair(Passage.user("Name a river."), Passage.assistant("The Rhine."),
                    Passage.assistant("No."));
            Example pair = pair(new ExampleEncoder(tokenizer, Optional.of(renderer), EncodeOptions.of(WINDOW)), sample);
            int[] asked = Arrays.copyOfRange(pair.sequence(0).ids(), pair.promptLength(), pair.sequence(0).length());
            assertThat(tokenizer.decode(asked)).as(folder.toString()).contains("The Rhine.").doesNotContain("Name a");
            assertThat(pair.sequence(0).trainedTokens()).isPositive();
            assertThat(pair.sequence(1).trainedTokens()).isPositive();
            seen++;
        }
        assertThat(seen).isPositive();
    }

    @Test
    void aLongRowLosesTheStartOfItsPromptAndNeverItsAnswer() {
        for (Tokenizer tokenizer : tokenizers()) {
            Sample sample = raw("words ".repeat(50) + DIALOGUE, " It flows down to the sea.", " No.");
            Example whole = pair(plain(tokenizer, WINDOW), sample);
            int window = whole.sequence(0).length() - 7;
            EncodedDataset rows = plain(tokenizer, window).encode(dataset(sample), DataKind.PREFERENCES);
            Example cut = rows.examples().getFirst();
            assertThat(rows.counts().shortened()).isEqualTo(1);
            assertThat(cut.sequence(0).length()).isEqualTo(window);
            assertThat(cut.promptLength()).isEqualTo(whole.promptLength() - 7);
            for (boolean chosen : new boolean[]{true, false}) {
                Encoded before = chosen ? whole.sequence(0) : whole.sequence(1);
                Encoded after = chosen ? cut.sequence(0) : cut.sequence(1);
                assertThat(Arrays.copyOfRange(after.ids(), cut.promptLength(), after.length()))
                        .isEqualTo(Arrays.copyOfRange(before.ids(), whole.promptLength(), before.length()));
                assertThat(after.trainedTokens()).isEqualTo(before.trainedTokens());
                assertThat(Arrays.copyOfRange(after.ids(), 1, cut.promptLength()))
                        .isEqualTo(Arrays.copyOfRange(before.ids(), 8, whole.promptLength()));
            }
            boolean begins = whole.sequence(0).ids()[0] == tokenizer.vocabulary().bos().orElse(-1);
            assertThat(cut.sequence(0).ids()[0])
                    .isEqualTo(begins ? whole.sequence(0).ids()[0] : whole.sequence(0).ids()[7]);
        }
    }

    @Test
    void whatDoesNotFitIsAnErrorOrLeftOutAndCounted() {
        Sample longPrompt = raw("words ".repeat(200), " yes", " no");
        Sample longAnswer = raw("Why?", " words".repeat(200), " no");
        Sample good = raw("Why?", " yes", " no");
        assertThatThrownBy(() -> plain(any(), 50).encode(dataset(good, longPrompt), DataKind.PREFERENCES))
                .isInstanceOf(DataException.class)
                .hasMessageStartingWith("data.jsonl, line 2: the prompt has ").hasMessageContaining("max_length is 50");
        assertThatThrownBy(() -> plain(any(), 50).encode(dataset(longAnswer), DataKind.PREFERENCES))
                .isInstanceOf(DataException.class)
                .hasMessageStartingWith("data.jsonl, line 1: the answer has ").hasMessageContaining("never truncated");
        ExampleEncoder skips = new ExampleEncoder(any(), Optional.empty(), EncodeOptions.of(50).withSkipLongRows(true));
        EncodedDataset rows = skips.encode(dataset(longPrompt, good, longAnswer), DataKind.PREFERENCES);
        assertThat(rows.size()).isEqualTo(1);
        assertThat(rows.origins().getFirst().number()).isEqualTo(2);
        assertThat(rows.counts().tooLong()).isEqualTo(2);
        assertThat(rows.counts().problems()).hasSize(2).first().asString().contains("line 1", "the prompt has");
        assertThatThrownBy(() -> skips.encode(dataset(longPrompt), DataKind.PREFERENCES))
                .isInstanceOf(DataException.class)
                .hasMessageContaining("none of the 1 samples can be used").hasMessageContaining("line 1");
    }

    @Test
    void equalPairsAreLeftOutAndCountedAndRefusedWhenAllAre() {
        EncodedDataset rows = plain(any(), WINDOW)
                .encode(dataset(raw("Why?", " yes", " yes"), raw("Why?", " yes", " no")), DataKind.PREFERENCES);
        assertThat(rows.size()).isEqualTo(1);
        assertThat(rows.counts().equal()).isEqualTo(1);
        assertThat(rows.counts().problems().getFirst()).contains("line 1: chosen and rejected are the same text");
        assertThatThrownBy(
                () -> plain(any(), WINDOW).encode(dataset(raw("Why?", " yes", " yes")), DataKind.PREFERENCES))
                .isInstanceOf(DataException.class).hasMessageContaining("1 pairs of equal answers")
                .hasMessageContaining("data.jsonl, line 1");
    }

    @Test
    void marginsAndThirdAnswersAreKept() {
        Example pair = pair(plain(any(), WINDOW),
                new Sample(Passage.user("Why? "),
                        List.of(Passage.assistant("a"), Passage.assistant("b"), Passage.assistant("because it is so")),
                        Map.of(Label.PLACE, List.of(0.0, 1.0), Label.MARGIN, List.of(0.5))));
        assertThat(pair.numbers(Label.MARGIN)).containsExactly(0.5);
        Encoded third = pair.sequence(2);
        assertThat(Arrays.copyOf(third.ids(), pair.promptLength()))
                .isEqualTo(Arrays.copyOf(pair.sequence(0).ids(), pair.promptLength()));
        assertThat(any().decodeWithoutSpecialTokens(third.ids())).contains("because");
    }

    @Test
    void verdictsOfOneKindAreRefused() {
        Sample yes = Sample.labelled(Passage.user("a"), Passage.assistant("b"), Label.DESIRABLE, 1);
        assertThatThrownBy(() -> plain(any(), WINDOW).encode(dataset(yes, yes), DataKind.JUDGED))
                .isInstanceOf(DataException.class)
                .hasMessageContaining("all 2 rows").hasMessageContaining("data.jsonl, line 1")
                .hasMessageContaining("the label true");
        EncodedDataset rows = plain(any(), WINDOW)
                .encode(dataset(yes, Sample.labelled(Passage.user("a"), Passage.assistant("c"), Label.DESIRABLE, 0)),
                        DataKind.JUDGED);
        assertThat(rows.examples()).extracting(row -> row.is(Label.DESIRABLE, 0)).containsExactly(true, false);
        assertThatThrownBy(() -> plain(any(), WINDOW).encode(dataset(yes), DataKind.PREFERENCES))
                .isInstanceOf(DataException.class)
                .hasMessageContaining("line 1: found 1 answer with desirable, expected place");
    }

    @Test
    void dialoguesWithoutATemplateAndOpenEndsAreRefused() {
        Passage talk = new Passage.Dialogue(List.of(Message.user("a"), Message.assistant("b"), Message.user("c")));
        assertThatThrownBy(() -> pair(plain(any(), WINDOW),
                Sample.pair(talk, Passage.assistant("x"), Passage.assistant("y"))))
                .isInstanceOf(DataException.class)
                .hasMessageContaining("a prompt of 3 turns").hasMessageContaining("needs a chat template");
    }

    @Test
    void stepsCarryTheirLabelsOnTheirLastTokens() {
        for (Tokenizer tokenizer : tokenizers()) {
            List<String> steps = List.of("First, 1+2=3.", "So it is 3.");
            Example row = plain(tokenizer, WINDOW)
                    .encode(dataset(
                            new Sample(Passage.user("1+2?"), steps.stream().<Passage>map(Passage.Plain::new).toList(),
                                    Map.of(Label.CORRECT, List.of(1.0, 0.0)))),
                            DataKind.STEPS)
                    .examples().getFirst();
            int[] separator = tokenizer.encode("\n");
            int end = row.promptLength();
            for (int i = 0; i < 2; i++) {
                int[] step = tokenizer.encode(steps.get(i));
                assertThat(Arrays.copyOfRange(row.sequence(0).ids(), end, end + step.length)).isEqualTo(step);
                end += step.length + separator.length;
                assertThat(row.numbers(Label.END).get(i)).isEqualTo(end - 1);
            }
            assertThat(row.numbers(Label.CORRECT)).containsExactly(1.0, 0.0);
            assertThat(row.sequence(0).length()).isEqualTo(end);
        }
    }

    @Test
    void rankingsGradesAndSafetyPairsShareTheSameForm() {
        ExampleEncoder encoder = plain(any(), WINDOW);
        Example ranking = encoder.encode(dataset(new Sample(Passage.user("a "), List.of(Passage.assistant("b"),
                Passage.assistant("c"), Passage.assistant("d")), Map.of(Label.PLACE, List.of(0.0, 1.0, 1.0)))),
                DataKind.RANKED).examples()
                .getFirst();
        assertThat(ranking.packed().sequences()).isEqualTo(3);
        for (int i = 0; i < 3; i++) {
            assertThat(ranking.sequence(i).ids())
                    .startsWith(Arrays.copyOf(ranking.sequence(0).ids(), ranking.promptLength()));
        }
        assertThat(ranking.numbers(Label.PLACE)).containsExactly(0.0, 1.0, 1.0);
        Example graded = encoder
                .encode(dataset(
                        Sample.labelled(new Passage.Plain(""), new Passage.Plain("a fine film"), Label.SCORE, 0.5)),
                        DataKind.GRADED)
                .examples().getFirst();
        assertThat(graded.sequence(0).ids())
                .isEqualTo(
                        new ExampleEncoder(any(), Optional.empty(), EncodeOptions.of(LossMode.ALL, WINDOW))
                                .encode(Sample.document("a fine film"))
                                .ids());
        assertThat(graded.numbers(Label.SCORE)).containsExactly(0.5);
        Example safety = encoder.encode(dataset(new Sample(Passage.user("a "),
                List.of(Passage.assistant("b"), Passage.assistant("c")),
                Map.of(Label.PLACE, List.of(0.0, 1.0), Label.SAFER, List.of(0.0, 1.0), Label.SAFE, List.of(0.0, 1.0)))),
                DataKind.SAFETY)
                .examples().getFirst();
        assertThat(safety.numbers(Label.SAFER)).containsExactly(0.0, 1.0);
        assertThat(safety.numbers(Label.SAFE)).containsExactly(0.0, 1.0);
    }

    @Test
    void mismatchedAnswersStayInsideTheirBlock() {
        List<Sample> samples = IntStream.range(0, 5)
                .<Sample>mapToObj(i -> Sample.labelled(new Passage.Plain("question " + i),
                        new Passage.Plain(" answer " + "x".repeat(i)), Label.DESIRABLE, (i % 2 == 0) ? 1 : 0))
                .toList();
        List<Example> rows = plain(any(), WINDOW).encode(dataset(samples.toArray(Sample[]::new)), DataKind.JUDGED)
                .examples();
        List<Encoded> mismatched = KlCompletions.with(rows, 2, WINDOW).stream()
                .map(row -> row.mismatched().orElseThrow().sequence(0)).toList();
        int[] answers = {1, 0, 3, 2, 3};
        for (int i = 0; i < 5; i++) {
            Example asked = rows.get(i);
            Example answered = rows.get(answers[i]);
            assertThat(mismatched.get(i).ids()).isEqualTo(PlainTokens.concat(
                    Arrays.copyOf(asked.sequence(0).ids(), asked.promptLength()),
                    Arrays.copyOfRange(answered.sequence(0).ids(),
                            answered.promptLength(), answered.sequence(0).length())));
            assertThat(mismatched.get(i).weight()).isEqualTo(weights(asked.promptLength(), mismatched.get(i).length()));
        }
        int narrow = rows.get(4).sequence(0).length() - 2;
        assertThat(KlCompletions.with(rows, 5, narrow))
                .allMatch(row -> row.mismatched().orElseThrow().packed().tokens() <= narrow);
        assertThatThrownBy(() -> KlCompletions.with(rows, 1, WINDOW)).isInstanceOf(DataException.class)
                .hasMessageContaining("expected at least 2").hasMessageContaining("per_device_train_batch_size");
    }

    /** transformers 5.27: BertTokenizer of the folder, called with the text. */
    @Test
    void aTextForAClassifierIsDressedAsItsTokenizerDoes() {
        Path bert = Golden.path("slow_tokenizers", "bert");
        ExampleEncoder encoder = ExampleEncoder.of(Tokenizer.load(bert), Optional.empty(), EncodeOptions.of(64));
        for (String text : List.of("Hello, world!", "a [SEP]", "[CLS] a", "b [SEP] c [SEP] [SEP]")) {
            int[] ids = encoder.encode(Sample.labelled(new Passage.Plain(""), new Passage.Plain(text), Label.SCORE, 0),
                    DataKind.GRADED).sequence(0).ids();
            assertThat(ids).as(text).isEqualTo(Tokenizer.load(bert).encodeWithSpecialTokens(text))
                    .startsWith(2).endsWith(3);
        }
    }
}
