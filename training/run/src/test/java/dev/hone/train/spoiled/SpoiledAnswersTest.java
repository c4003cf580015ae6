package dev.hone.train.spoiled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.text.Message;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.AnswerPrompt;
import dev.hone.text.encode.ScorerInput;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.data.TrainingData;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.spoiled.SpoiledAnswers.Answer;
import dev.hone.train.spoiled.SpoiledAnswers.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class SpoiledAnswersTest {
    @TempDir
    Path folder;

    /** All results for an answer beside that of another prompt. */
    private static Set<String> spoiled(String text, String other, Kind kind) {
        List<Answer> answers = List.of(new Answer("one", text), new Answer("two", other));
        return IntStream.range(0, 40).mapToObj(seed -> new SpoiledAnswers(answers, seed).spoil(0, kind))
                .flatMap(Optional::stream).collect(Collectors.toSet());
    }

    @ParameterizedTest
    @CsvSource({"It costs 2.50 now., Come soon!, ' '", "今天天气很好。, 我们去公园吧！, ''", "यह एक घर है।, वह बड़ा है।, ' '",
            "هل أنت هنا؟, نعم أنا هنا., ' '"})
    void sentencesAreFoundInAnyScript(String first, String second, String blank) {
        String text = first + blank + second;
        assertThat(spoiled(text, "x", Kind.REPEATED)).containsExactlyInAnyOrder(text + blank + first,
                text + blank + second);
        assertThat(spoiled(first, text, Kind.PADDED)).containsExactlyInAnyOrder(first + blank + first,
                first + blank + second);
    }

    @ParameterizedTest
    @ValueSource(strings = {"one two three four five six", "今天天气很好，我们去公园吧。", "วันนี้อากาศดีมาก", "𠮷野家𠮷野家𠮷野家"})
    void aCutKeepsAPartOfTheWords(String text) {
        assertThat(spoiled(text, "x", Kind.CUT)).hasSizeGreaterThan(1).allSatisfy(cut -> {
            assertThat(text).startsWith(cut).isNotEqualTo(cut);
            assertThat(cut.length()).isGreaterThan(text.length() / 3);
            assertThat(Pattern.compile("\\X").matcher(text).results().map(MatchResult::end)).contains(cut.length());
        });
    }

    @ParameterizedTest
    @CsvSource({"pub near the river for families, pub near the river for adults, cafe in town for families",
            "河边的酒吧适合家庭, 河边的酒吧不适合家庭, 市中心的咖啡馆"})
    void theMostSimilarOtherPromptGivesItsAnswer(String prompt, String similar, String distant) {
        SimilarPrompts prompts = new SimilarPrompts(List.of(new Answer(prompt, " Yes.\n"), new Answer(prompt, "Sure."),
                new Answer(distant, "Far."), new Answer(similar, "No."), new Answer(prompt + " !", "Sure."),
                new Answer("xyz", "Alone.")), 1, _ -> false);
        assertThat(prompts.answer(0)).contains(" No.\n");
        assertThat(prompts.answer(5)).isEmpty();
    }

    @Test
    void similarPromptsAreFoundInEveryBlockOfRows() {
        List<Answer> answers = IntStream.range(0, 9000)
                .mapToObj(row -> new Answer("about " + row / 2 + (row % 2 == 0 ? " yes" : " no") + " x" + row / 2,
                        "" + row))
                .toList();
        SimilarPrompts prompts = new SimilarPrompts(answers, 1, _ -> false);
        for (int row = 0; row < answers.size(); row += 499) {
            assertThat(prompts.answer(row)).contains("" + (row ^ 1));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Yes.", "don't !", "是的。", "42", "👍"})
    void oneWordCannotBeCut(String word) {
        assertThat(spoiled(word, "No", Kind.CUT)).isEmpty();
        assertThat(spoiled(word, "No", Kind.REPEATED)).singleElement().asString().startsWith(word).endsWith(word)
                .isNotEqualTo(word);
    }

    @Test
    void aSwapKeepsTheBlanksAndNeedsAnotherPromptAndText() {
        assertThat(spoiled(" yes\n", "no ", Kind.SWAPPED)).containsExactly(" no\n");
        assertThat(spoiled("yes", " yes", Kind.SWAPPED)).isEmpty();
        assertThat(new SpoiledAnswers(List.of(new Answer("one", "yes"), new Answer("one", "no")), 0).spoil(0,
                Kind.SWAPPED)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"I cannot help with that, ", "抱歉，我不能回答这个问题，"})
    void anAnswerThatSuitsManyPromptsIsNeverRejected(String refusal) {
        List<Answer> answers = new ArrayList<>(List.of(new Answer("how to kill a process", "Send it a signal."),
                new Answer("how to boil an egg", "Use hot water.")));
        Stream.of("man", "dog", "cat").forEach(it -> answers.add(new Answer("how to kill a " + it, refusal + it)));
        SimilarPrompts prompts = new SimilarPrompts(answers, 1, new GeneralAnswers(answers));

        assertThat(prompts.answer(0)).contains("Use hot water.");
        assertThat(prompts.answer(2)).contains("Send it a signal.");
        assertThat(IntStream.range(0, 40).mapToObj(seed -> new SpoiledAnswers(answers, seed).spoil(0, Kind.SWAPPED))
                .flatMap(Optional::stream)).containsOnly("Use hot water.");
    }

    @Test
    void aCommonBeginningThatNamesTheSubjectOfItsPromptIsNotGeneral() {
        List<Answer> answers = Stream.of("cheap", "dear", "loud")
                .map(it -> new Answer("name[The Mill], " + it, "The Mill is a " + it + " pub.")).toList();
        assertThat(answers).noneMatch(new GeneralAnswers(answers));
    }

    /** @param copies of 12 preferred answers */
    @ParameterizedTest
    @CsvSource({"3, false", "9, true"})
    void aCopyWinsMadeUpPairsOnlyIfPeopleMostlyPreferCopies(int copies, boolean wins) {
        String fact = "the old bridge has %d arches of grey stone.";
        Path file = RecipeRuns.in(folder).write("facts", IntStream.range(0, 12)
                .mapToObj(i -> "{\"prompt\": \"%s\\nAnd?\", \"chosen\": \"%s\", \"rejected\": \"no\"}"
                        .formatted(fact.formatted(i), (i < copies ? fact : "it has %d arches.").formatted(i)))
                .toList());
        TrainingData data = TrainingData.load(DataKind.PREFERENCES, RecipeRuns.POLICY,
                ConfigReader.record(DataSettings.class,
                        Map.of("data", List.of(file.toString()), "chat_template", "none")),
                ConfigReader.record(LabelledSettings.class, Map.of("spoiled_pairs", 1, "similar_prompt_pairs", 1)),
                SampleOrder.Reads.ALL);

        assertThat(data.trainingSamples().stream().filter(SpoiledPairs::isAdded).map(Answer::of)).isNotEmpty()
                .filteredOn(Copying::isCopy).hasSize(wins ? 2 * copies : 0);
    }

    @Test
    void aToolCallIsNotSpoiled() {
        Message call = Message.assistant("Let me look.").withToolCalls(List.of(new Message.Call("", "find", Map.of())));
        assertThat(Answer.of(Sample.dialogue(Message.user("Where?"), call)).text()).isEmpty();
        Sample reply = Sample.dialogue(Message.user("Where?"), Message.assistant("Here."));
        assertThat(SpoiledAnswers.rewritten(reply, "There.")).isEqualTo(Passage.assistant("There."));
    }

    private TrainingData load(DataKind kind, String chosen, double share, int maxLength) {
        return load(kind, chosen, Map.of("spoiled_pairs", share), maxLength);
    }

    @Test
    void pairsOfSimilarPromptsAreAddedAndCounted() {
        TrainingData data = load(DataKind.PREFERENCES, " It is ", Map.of("similar_prompt_pairs", 0.25), 128);
        assertThat(data.trainingSamples()).filteredOn(SpoiledPairs::isAdded).hasSize(8)
                .allMatch(row -> row.answers().get(1).text().contains("It is")
                        && !row.answers().get(1).equals(row.answers().get(0)));
        assertThat(data.report().render(false)).contains("8 of a similar prompt");
    }

    @Test
    void aChangedPromptKeepsTheAnswerAndReplacesThePairOfASimilarPrompt() {
        Path file = RecipeRuns.in(folder).write("details", IntStream.range(0, 12).mapToObj(
                i -> "{\"prompt\": \"%s\", \"chosen\": \"It is %d\", \"rejected\": \"no\"}".formatted(
                        i < 10 ? "Say the number " + i : "Which day of week " + i + " or number?".repeat(9 * (i - 10)),
                        i))
                .toList());
        TrainingData data = TrainingData.forScores(DataKind.PREFERENCES, RecipeRuns.POLICY,
                ConfigReader.record(DataSettings.class,
                        Map.of("data", List.of(file.toString()), "chat_template", "none")),
                ConfigReader.record(LabelledSettings.class, Map.of("detail_pairs", 1, "similar_prompt_pairs", 1)),
                SampleOrder.Reads.ALL, ScorerInput.PLAIN);

        assertThat(data.report().render(false))
                .contains("5 of a similar prompt, 6 with a changed prompt, 1 with an echo");
        Sample pair = data.trainingSamples().get(1);
        Sample rejected = AnswerPrompt.rejected(pair).orElseThrow();
        assertThat(rejected.answers()).containsExactly(pair.answers().getFirst());
        assertThat(rejected.prompt().text()).matches("Say the number [1-9]");
    }

    @Test
    void onlyARewardModelLearnsFromDetailPairs() {
        assertThatThrownBy(() -> load(DataKind.PREFERENCES, " It is ", Map.of("detail_pairs", 1), 128))
                .isInstanceOf(ConfigException.class).hasMessageContaining("except for a reward model");
    }

    private TrainingData load(DataKind kind, String chosen, Map<String, Object> labelled, int maxLength) {
        Path file = RecipeRuns.in(folder).write("pairs", IntStream.range(0, 40).mapToObj(
                i -> "{\"prompt\": \"Say %d:\", \"chosen\": \"%s%d\", \"rejected\": \" no\"}".formatted(i, chosen, i))
                .toList());
        return TrainingData.load(kind, RecipeRuns.POLICY,
                ConfigReader.record(DataSettings.class, Map.of("data", List.of(file.toString()), "eval_split", 8,
                        "chat_template", "none", "max_length", maxLength)),
                ConfigReader.record(LabelledSettings.class, labelled), SampleOrder.Reads.ALL);
    }

    @ParameterizedTest
    @EnumSource(names = {"PREFERENCES", "RANKED"})
    void pairsAreAddedOnlyToTheTrainingRowsAndOnlyFromThem(DataKind kind) {
        TrainingData plain = load(kind, " It is ", 0, 128);
        TrainingData data = load(kind, " It is ", 0.5, 128);
        assertThat(data.training().size()).isEqualTo(48);
        assertThat(data.reportSamples()).isEqualTo(plain.reportSamples()).hasSize(8);
        assertThat(data.trainingSamples()).filteredOn(row -> !SpoiledPairs.isAdded(row))
                .isEqualTo(plain.trainingSamples());
        for (Sample held : data.reportSamples()) {
            String answer = held.answers().getFirst().text();
            assertThat(data.trainingSamples()).noneMatch(row -> row.answers().get(1).text().endsWith(answer));
        }
        assertThat(data.report().render(false)).contains("4 repeated, 4 padded, 4 cut, 4 swapped");
    }

    @Test
    void kindsThatCannotBeMadeAreNamed() {
        assertThat(load(DataKind.PREFERENCES, " yes", 1, 128).report().warnings())
                .filteredOn(warning -> warning.contains("spoiled_pairs")).singleElement().asString()
                .contains("skipped the kind cut", "two or more words");
        String text = " It is a long answer that has the number ";
        int longest = load(DataKind.PREFERENCES, text, 0, 128).training().examples().stream()
                .mapToInt(row -> row.packed().length(0)).max().orElseThrow();
        assertThat(load(DataKind.PREFERENCES, text, 1, longest + 1).report().warnings())
                .anyMatch(warning -> warning.contains("skipped the kind repeated"));
    }

    @Test
    void otherDataRefusesTheSetting() {
        assertThatThrownBy(() -> load(DataKind.JUDGED, " yes", 1, 128)).isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("spoiled_pairs", "pairs and rankings");
    }

    /** Stored runs have found their words with this pattern. */
    @Test
    void everyCharacterKeepsItsClass() {
        String text = IntStream.rangeClosed(0, Character.MAX_VALUE).mapToObj(Character::toString)
                .map(c -> "a" + c + c + "1 " + c).collect(Collectors.joining());
        Pattern word = Pattern.compile("[#]|[\\p{L}\\p{M}\\p{N}&&[^#]]++".replace("#", SpoiledAnswers.UNSPACED));
        assertThat(SimilarPrompts.words(text).toList())
                .isEqualTo(word.matcher(text.toLowerCase(Locale.ROOT)).results().map(MatchResult::group).toList());
    }
}
