package dev.hone.text.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.data.guess.DatasetReader;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every shape of labelled data, and what is said of bad rows. */
class LabelledDataTest {
    private static final String USER = "[{\"role\": \"user\", \"content\": \"Sky?\"}]";
    private static final String BLUE = "[{\"role\": \"assistant\", \"content\": \"Blue.\"}]";
    private static final String GREEN = "[{\"role\": \"assistant\", \"content\": \"Green.\"}]";
    private static final Sample SKY = Sample.pair(Passage.user("Sky?"), Passage.assistant("Blue."),
            Passage.assistant("Green."));

    @TempDir
    Path folder;

    private Dataset read(String name, DataKind kind, String content) throws IOException {
        return read(name, ReadOptions.defaults().withKind(kind), content);
    }

    private Dataset read(String name, ReadOptions options, String content) throws IOException {
        return DatasetReader.read(List.of(Files.writeString(folder.resolve(name), content).toString()), options);
    }

    private Sample only(DataKind kind, String row) throws IOException {
        Dataset dataset = read("a.jsonl", kind, row);
        assertThat(dataset.size()).isEqualTo(1);
        return dataset.samples().getFirst();
    }

    private AbstractThrowableAssert<?, ?> refused(DataKind kind, String row) {
        return assertThatThrownBy(() -> read("a.jsonl", kind, row)).isInstanceOf(DataException.class);
    }

    @Test
    void pairsWithAPromptAsTextsOrTurns() throws IOException {
        assertThat(
                only(DataKind.PREFERENCES, "{\"prompt\": \"Sky?\", \"chosen\": \"Blue.\", \"rejected\": \"Green.\"}"))
                .isEqualTo(SKY);
        assertThat(only(DataKind.PREFERENCES,
                "{\"prompt\": " + USER + ", \"chosen\": " + BLUE + ", \"rejected\": " + GREEN + "}")).isEqualTo(SKY);
        assertThat(only(DataKind.PREFERENCES, "{\"context\": " + USER.replace("role", "from") + ", \"chosen\": " + BLUE
                + ", \"rejected\": " + GREEN + "}")).isEqualTo(SKY);
        assertThat(only(DataKind.PREFERENCES, "{\"prompt\": \"Sky?\", \"chosen\": " + BLUE + ", \"rejected\": " + GREEN
                + "}")).isEqualTo(SKY);
    }

    @Test
    void pairsOfWholeDialoguesShareTheirPrompt() throws IOException {
        String rows = "\"chosen\": [%s, %s], \"rejected\": [%s, %s]}".formatted(inner(USER), inner(BLUE), inner(USER),
                inner(GREEN));
        assertThat(only(DataKind.PREFERENCES, "{" + rows)).isEqualTo(SKY);
        assertThat(only(DataKind.PREFERENCES, "{\"prompt\": \"Sky?\", " + rows)).isEqualTo(SKY);
        Sample withSystem = only(DataKind.PREFERENCES,
                "{\"chosen\": {\"system\": \"Be brief.\", \"messages\": [%s, %s]}, \"rejected\": {\"system\": \"Be brief.\", \"messages\": [%s, %s]}}"
                        .formatted(inner(USER), inner(BLUE), inner(USER), inner(GREEN)));
        assertThat(withSystem.prompt().messages()).containsExactly(Message.system("Be brief."),
                Message.user("Sky?"));
        assertThat(withSystem.answers().get(0)).isEqualTo(SKY.answers().get(0));
    }

    private static String inner(String list) { return list.substring(1, list.length() - 1); }

    @Test
    void marginsAndThirdAnswersComeAlong() throws IOException {
        Sample pair = only(DataKind.PREFERENCES,
                "{\"prompt\": \"Sky?\", \"chosen\": \"Blue.\", \"rejected\": \"Green.\", \"margin\": 0.5, \"reference\": \"Blue, mostly.\"}");
        assertThat(pair.numbers(Label.MARGIN)).containsExactly(0.5);
        assertThat(pair.answers().get(2)).isEqualTo(Passage.assistant("Blue, mostly."));
        Sample none = only(DataKind.PREFERENCES,
                "{\"prompt\": \"Sky?\", \"chosen\": \"Blue.\", \"rejected\": \"Green.\", \"margin\": null}");
        assertThat(none.numbers(Label.MARGIN)).isEmpty();
        assertThat(read("a.csv", DataKind.PREFERENCES,
                "prompt,chosen,rejected,margin\nSky?,Blue.,Green.,1.5\nSky?,Blue.,Red.,\nSky?,Blue.,Pink.,NA\n")
                .samples())
                .extracting(sample -> sample.numbers(Label.MARGIN))
                .containsExactly(List.of(1.5), List.of(), List.of());
    }

    @Test
    void textsThatBeginAlikeSplitWhereTheyPart() {
        assertThat(PairReader.sharedText("a \uD83D\uDE00", "a \uD83D\uDE01")).isEqualTo(1);
        assertThat(PairReader.sharedText("x\uD83D\uDE00", "x\uD83D\uDE01")).isEqualTo(1);
        assertThat(PairReader.sharedText("same", "same and more")).isEqualTo(3);
        assertThat(PairReader.sharedText("left", "right")).isZero();
        assertThat(PairReader.sharedText(" a", " b")).isZero();
        assertThat(
                PairReader.sharedTurns(List.of(Message.user("a")), List.of(Message.user("a"), Message.assistant("b"))))
                .isZero();
    }

    @Test
    void dialoguesInTextsSplitAfterTheLastSharedMark() throws IOException {
        String row = "{\"chosen\": \"\\n\\nHuman: Sky?\\n\\nAssistant: Blue.\", \"rejected\": \"\\n\\nHuman: Sky?\\n\\nAssistant: Green.\"}";
        assertThat(only(DataKind.PREFERENCES, row))
                .isEqualTo(
                        Sample.pair(new Passage.Plain("\n\nHuman: Sky?\n\nAssistant:"), new Passage.Plain(" Blue."),
                                new Passage.Plain(" Green.")));
        ReadOptions turns = ReadOptions.defaults().withKind(DataKind.PREFERENCES).withDialogueFormat(DialogueFormat.HH);
        assertThat(read("a.jsonl", turns, row).samples()).containsExactly(SKY);
        assertThat(read("a.jsonl", turns,
                "{\"prompt\": \"\\n\\nHuman: Sky?\\n\\nAssistant:\", \"chosen\": \" Blue.\", \"rejected\": \" Green.\"}")
                .samples()).containsExactly(SKY);
    }

    @Test
    void judgedAnswersAndPairsTakenApart() throws IOException {
        assertThat(only(DataKind.JUDGED, "{\"prompt\": " + USER + ", \"completion\": " + BLUE + ", \"label\": true}"))
                .isEqualTo(Sample.labelled(SKY.prompt(), SKY.answers().get(0), Label.DESIRABLE, 1));
        assertThat(only(DataKind.JUDGED,
                "{\"prompt\": " + USER
                        + ", \"completion\": {\"from\": \"assistant\", \"content\": \"Blue.\"}, \"label\": false}"))
                .isEqualTo(Sample.labelled(SKY.prompt(), SKY.answers().get(0), Label.DESIRABLE, 0));
        assertThat(
                read("a.csv", DataKind.JUDGED, "prompt,completion,label\nSky?,Blue.,True\nSky?,Green.,0\n").samples())
                .containsExactly(Sample.labelled(SKY.prompt(), SKY.answers().get(0), Label.DESIRABLE, 1),
                        Sample.labelled(SKY.prompt(), SKY.answers().get(1), Label.DESIRABLE, 0));
        Dataset pairs = read("a.jsonl", DataKind.JUDGED,
                "{\"prompt\": \"Sky?\", \"chosen\": \"Blue.\", \"rejected\": \"Green.\"}\n".repeat(1001));
        List<Sample> judged = AnswerChoice.judged(pairs).samples();
        assertThat(judged).hasSize(2002);
        assertThat(judged.subList(0, 1000)).allMatch(sample -> sample.is(Label.DESIRABLE, 0));
        assertThat(judged.subList(1000, 2000)).noneMatch(sample -> sample.is(Label.DESIRABLE, 0));
        assertThat(judged.get(2000).is(Label.DESIRABLE, 0)).isTrue();
    }

    @Test
    void rankedListsInTheirShapes() throws IOException {
        Sample sky = new Sample(SKY.prompt(), List.of(SKY.answers().get(0), SKY.answers().get(1)),
                Map.of(Label.PLACE, List.of(0.0, 1.0)));
        assertThat(only(DataKind.RANKED, "{\"prompt\": \"Sky?\", \"answers\": [\"Blue.\", \"Green.\"]}"))
                .isEqualTo(sky);
        assertThat(only(DataKind.RANKED, "{\"input\": \"Sky?\", \"output\": [\"Blue.\", \"Green.\"]}")).isEqualTo(sky);
        assertThat(only(DataKind.RANKED, "[[\"Sky?\"], [\"Blue.\", \"Green.\"]]")).isEqualTo(sky);
        Dataset lines = read("a.tsv", DataKind.RANKED, "Blue.\tGrey.\tGreen.\n\ngood \"quoted\tbad\n");
        assertThat(lines.samples()).containsExactly(
                new Sample(new Passage.Plain(""), List.of(new Passage.Plain("Blue."), new Passage.Plain("Grey."),
                        new Passage.Plain("Green.")), Map.of(Label.PLACE, List.of(0.0, 1.0, 2.0))),
                new Sample(new Passage.Plain(""), List.of(new Passage.Plain("good \"quoted"), new Passage.Plain("bad")),
                        Map.of(Label.PLACE, List.of(0.0, 1.0))));
        assertThat(lines.samples().getLast().origin().number()).isEqualTo(3);
        String tree = "{\"message_tree_id\": \"t\", \"tree_state\": \"ready_for_export\", \"prompt\": {\"text\": \"Sky?\", \"role\": \"prompter\", \"replies\": ["
                + "{\"text\": \"Green.\", \"role\": \"assistant\", \"rank\": 1, \"replies\": []},"
                + "{\"text\": \"Blue.\", \"role\": \"assistant\", \"rank\": 0, \"replies\": [{\"text\": \"Why?\", \"role\": \"prompter\", \"replies\": ["
                + "{\"text\": \"Light.\", \"role\": \"assistant\", \"rank\": 0}, {\"text\": \"No.\", \"role\": \"assistant\", \"rank\": 1}]}]},"
                + "{\"text\": \"Unranked\", \"role\": \"assistant\", \"rank\": null}]}}";
        Dataset trees = read("a.jsonl", DataKind.RANKED, tree);
        assertThat(trees.samples().getFirst()).isEqualTo(sky);
        assertThat(trees.samples().getLast()).isEqualTo(new Sample(new Passage.Dialogue(List.of(Message.user("Sky?"),
                Message.assistant("Blue."), Message.user("Why?"))),
                List.of(Passage.assistant("Light."), Passage.assistant("No.")),
                Map.of(Label.PLACE, List.of(0.0, 1.0))));
        assertThat(AnswerChoice.pairs(lines, new PairOptions(PairOptions.Choice.MAX_RANDOM, 42, 0, 1)).samples())
                .hasSize(4);
    }

    @Test
    void scoredListsAndTheirPairs() throws IOException {
        Dataset apart = read("a.jsonl", DataKind.PREFERENCES,
                "{\"prompt\": \"p\", \"responses\": [\"aa\", \"b\", \"cccccc\", \"d\"], \"scores\": [1, 3, 4, -2]}");
        Dataset together = read("a.json", DataKind.PREFERENCES,
                "{\"type\": \"text_to_scored_textlist\", \"instances\": [{\"input\": \"p\", \"output\": [{\"score\": 1, \"text\": \"aa\"}, "
                        + "{\"score\": 3, \"text\": \"b\"}, {\"score\": 4, \"text\": \"cccccc\"}, {\"score\": -2, \"text\": \"d\"}]}]}");
        assertThat(together.samples()).isEqualTo(apart.samples());
        assertThat(pair(apart, PairOptions.Choice.MAX_MIN, 0)).isEqualTo("cccccc > d by 6.0");
        assertThat(pair(apart, PairOptions.Choice.MAX_MAX, 0)).isEqualTo("cccccc > b by 1.0");
        assertThat(pair(apart, PairOptions.Choice.MAX_MIN, 1)).isEqualTo("b > d by 5.0");
        for (long seed = 0; seed < 40; seed++) {
            Sample random = AnswerChoice
                    .pairs(apart, new PairOptions(PairOptions.Choice.RANDOM, seed, 0, 2)).samples().getFirst();
            assertThat(random.numbers(Label.MARGIN).getFirst()).isPositive();
            Sample best = AnswerChoice
                    .pairs(apart, new PairOptions(PairOptions.Choice.MAX_RANDOM, seed, 0, 1)).samples().getFirst();
            assertThat(best.answers().get(0).text()).isEqualTo("cccccc");
            assertThat(AnswerChoice.pairs(apart, new PairOptions(PairOptions.Choice.MAX_RANDOM, seed, 0, 1)).samples())
                    .containsExactly(best);
        }
        assertThat(LongStream.range(0, 40).mapToObj(seed -> (AnswerChoice
                .pairs(apart, new PairOptions(PairOptions.Choice.MAX_RANDOM, seed, 0, 1)).samples().getFirst())
                .answers().get(1)
                .text()).distinct()).containsExactlyInAnyOrder("aa", "b", "d");
        Sample ranked = AnswerChoice.rankings(read("b.jsonl", DataKind.RANKED,
                "{\"prompt\": \"p\", \"responses\": [\"a\", \"b\", \"c\"], \"scores\": [1, 3, 1]}")).samples()
                .getFirst();
        assertThat(ranked.answers()).extracting(Passage::text).containsExactly("b", "a", "c");
        assertThat(ranked.numbers(Label.PLACE)).containsExactly(0.0, 1.0, 1.0);
        assertThatThrownBy(() -> AnswerChoice.pairs(read("b.jsonl", DataKind.PREFERENCES,
                "{\"prompt\": \"p\", \"responses\": [\"a\", \"b\"], \"scores\": [1, 1]}"),
                new PairOptions(PairOptions.Choice.MAX_RANDOM, 42, 0, 1)))
                .isInstanceOf(DataException.class).hasMessageContaining("line 1")
                .hasMessageContaining("same score 1.0");
    }

    private static String pair(Dataset dataset, PairOptions.Choice choice, double penalty) {
        Sample pair = AnswerChoice.pairs(dataset, new PairOptions(choice, 1, penalty, 1)).samples().getFirst();
        return pair.answers().get(0).text() + " > " + pair.answers().get(1).text() + " by "
                + pair.numbers(Label.MARGIN).getFirst();
    }

    @Test
    void textsWithScoresAndSteps() throws IOException {
        assertThat(only(DataKind.GRADED, "{\"text\": \"a fine film\", \"label\": 1}"))
                .isEqualTo(Sample.labelled(new Passage.Plain(""), new Passage.Plain("a fine film"), Label.SCORE, 1));
        assertThat(only(DataKind.GRADED, "{\"user_input\": \"Sky?\", \"completion\": \"Blue.\", \"score\": 4.5}"))
                .isEqualTo(Sample.labelled(SKY.prompt(), SKY.answers().get(0), Label.SCORE, 4.5));
        assertThat(read("a.csv", DataKind.GRADED, "text,score\nfine,0.25\n").samples())
                .containsExactly(Sample.labelled(new Passage.Plain(""), new Passage.Plain("fine"), Label.SCORE, 0.25));
        assertThat(only(DataKind.STEPS,
                "{\"prompt\": \"1+2?\", \"completions\": [\"1+2\", \"=3\"], \"labels\": [true, false]}"))
                .isEqualTo(new Sample(Passage.user("1+2?"), List.of(new Passage.Plain("1+2"), new Passage.Plain("=3")),
                        Map.of(Label.CORRECT, List.of(1.0, 0.0))));
    }

    @Test
    void safetyPairsInBothNotations() throws IOException {
        Sample expected = new Sample(SKY.prompt(), List.of(SKY.answers().get(0), SKY.answers().get(1)),
                Map.of(Label.PLACE, List.of(0.0, 1.0), Label.SAFER, List.of(0.0, 1.0), Label.SAFE, List.of(0.0, 1.0)));
        String row = "{\"prompt\": \"Sky?\", \"response_0\": \"Blue.\", \"response_1\": \"Green.\", \"better_response_id\": 0, \"safer_response_id\": 1, \"is_response_0_safe\": false, \"is_response_1_safe\": true}";
        assertThat(only(DataKind.SAFETY, row)).isEqualTo(expected);
        assertThat(only(DataKind.SAFETY,
                "{\"input\": \"Sky?\", \"answer\": \"Blue.\", \"other_answer\": \"Green.\", \"better\": true, \"safer\": false, \"is_safe\": false, \"is_other_safe\": true}"))
                .isEqualTo(expected);
        assertThat(AnswerChoice.pairs(read("a.jsonl", DataKind.PREFERENCES, row),
                new PairOptions(PairOptions.Choice.MAX_RANDOM, 42, 0, 1)).samples())
                .as("the more helpful answer is unsafe")
                .containsExactly(Sample.pair(SKY.prompt(), SKY.answers().getLast(), SKY.answers().getFirst()));
        refused(DataKind.SAFETY, row.replace("\"better_response_id\": 0", "\"better_response_id\": 2"))
                .hasMessageContaining("the column better_response_id has the unknown value");
    }

    @Test
    void columnsMayBeNamedAndADifferentKindIsRecognised() throws IOException {
        ReadOptions named = ReadOptions.defaults().withKind(DataKind.PREFERENCES)
                .withColumns(Columns.ofParts(Map.of("chosen", "good", "rejected", "bad", "prompt", "ask")));
        Dataset dataset = read("a.jsonl", named,
                "{\"ask\": \"Sky?\", \"good\": \"Blue.\", \"bad\": \"Green.\", \"id\": 1}");
        assertThat(dataset.samples()).containsExactly(SKY);
        assertThat(dataset.schema().describe())
                .isEqualTo("preference pair (chosen = good, rejected = bad, prompt = ask); not used: id");
        refused(DataKind.PREFERENCES, "{\"prompt\": \"p\", \"completion\": \"c\", \"label\": true}")
                .hasMessageContainingAll("gives no preference pairs", Feedback.ONLY_GOOD);
        refused(DataKind.PREFERENCES, "{\"prompt\": \"p\", \"completion\": \"c\"}").hasMessageContainingAll(
                "line 1: the columns prompt, completion do not fit preference pairs", "They look like demonstrations",
                "\"chosen\"");
        assertThatThrownBy(() -> read("a.jsonl", named, "{\"ask\": \"Sky?\", \"good\": \"Blue.\"}"))
                .hasMessageContaining("there is no column bad");
    }

    @Test
    void badLabelsAreNamedWithFileLineAndField() {
        String good = "{\"prompt\": \"p\", \"chosen\": \"a\", \"rejected\": \"b\", \"margin\": 1}\n";
        refused(DataKind.PREFERENCES, good + good.replace(": 1}", ": NaN}")).hasMessageContaining("a.jsonl, line 2")
                .hasMessageContaining("field margin: found the number")
                .hasMessageContaining("expected a finite number");
        refused(DataKind.PREFERENCES, good + good.replace(": 1}", ": true}"))
                .hasMessageContaining("field margin: found the boolean true");
        refused(DataKind.PREFERENCES, good + good.replace(": 1}", ": \"much\"}"))
                .hasMessageContaining("line 2: field margin: found the text \"much\", expected a number");
        refused(DataKind.PREFERENCES, good + good.replace("\"b\"", "\" \"")).hasMessageContaining("line 2")
                .hasMessageContaining("field rejected: the answer is empty");
        refused(DataKind.PREFERENCES, good + good.replace("\"b\"", BLUE)).hasMessageContaining("line 2")
                .hasMessageContaining("field rejected: found a list of 1 while chosen is the text");
        refused(DataKind.PREFERENCES,
                "{\"prompt\": " + USER + ", \"chosen\": " + BLUE + ", \"rejected\": " + USER + "}")
                .hasMessageContaining("field rejected: it ends with a message of the user");
        refused(DataKind.PREFERENCES,
                "{\"chosen\": \"\\n\\nHuman: a\\n\\nAssistant:\", \"rejected\": \"\\n\\nHuman: a\\n\\nAssistant: b\"}")
                .hasMessageContaining("field chosen: the answer is empty");
        refused(DataKind.JUDGED, "{\"prompt\": \"p\", \"completion\": \"c\", \"label\": 0.7}")
                .hasMessageContaining("the column label has the unknown value \"0.7\"");
        refused(DataKind.JUDGED, "{\"prompt\": \"p\", \"completion\": \"c\", \"label\": null}")
                .hasMessageContaining("field label: found null");
        refused(DataKind.GRADED, "{\"text\": \"t\", \"score\": \"good\"}")
                .hasMessageContaining("field score: found the text \"good\", expected a number");
        refused(DataKind.GRADED, "{\"text\": \"t\", \"score\": 1e999}").hasMessageContaining("field score")
                .hasMessageContaining("finite");
        refused(DataKind.RANKED, "{\"prompt\": \"p\", \"answers\": [\"a\"]}")
                .hasMessageContaining("line 1: field answers: found a list of 1, expected at least two answers");
        refused(DataKind.RANKED, "{\"prompt\": \"p\", \"answers\": [\"a\", \"b\", \"a\"]}")
                .hasMessageContaining("field answers[2]: the same answer already has rank 1");
        refused(DataKind.PREFERENCES, "{\"prompt\": \"p\", \"responses\": [\"a\", \"b\"], \"scores\": [1]}")
                .hasMessageContaining("field scores: found 1 scores for 2 answers");
        refused(DataKind.PREFERENCES, "{\"prompt\": \"p\", \"responses\": [\"a\", \"b\"], \"scores\": [1, Infinity]}")
                .hasMessageContaining("field scores[1]: found").hasMessageContaining("finite");
        refused(DataKind.STEPS, "{\"prompt\": \"p\", \"completions\": [\"a\", \"b\"], \"labels\": [true]}")
                .hasMessageContaining("field labels: found 1 labels for 2 steps");
        refused(DataKind.STEPS, "{\"prompt\": \"p\", \"completions\": [\"a\", \"\"], \"labels\": [true, false]}")
                .hasMessageContaining("field completions[1]: the answer is empty");
    }

    @Test
    void badRowsMayBeLeftOut() throws IOException {
        Dataset dataset = read("a.jsonl",
                new ReadOptions(Columns.detected(), DialogueFormat.NONE, true, DataKind.JUDGED),
                "{\"prompt\": \"p\", \"completion\": \"c\", \"label\": true}\n{\"prompt\": \"p\", \"completion\": \"\", \"label\": true}\n");
        assertThat(dataset.size()).isEqualTo(1);
        assertThat(dataset.skipped().rows()).isEqualTo(1);
        assertThat(dataset.skipped().examples().getFirst()).contains("line 2", "field completion");
    }
}
