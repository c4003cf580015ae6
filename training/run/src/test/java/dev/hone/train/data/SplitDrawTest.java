package dev.hone.train.data;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.stored.StoredRun;
import dev.hone.config.ConfigReader;
import dev.hone.text.Message;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.Origin;
import dev.hone.train.settings.DataSettings;
import org.junit.jupiter.api.Test;

class SplitDrawTest {
    private static Sample row(String file, int line, Message... turns) {
        return Sample.dialogue(turns).at(Origin.line(Path.of(file), line));
    }

    private static List<Sample> rows(String file, int count, IntFunction<String> prompt, IntFunction<String> answer) {
        return IntStream.range(0, count)
                .mapToObj(i -> row(file, i, Message.user(prompt.apply(i)), Message.assistant(answer.apply(i))))
                .toList();
    }

    private static List<Sample> held(List<Sample> rows, double split) {
        boolean[] out = DataSplit.heldOut(SplitRule.Rows.PROMPTS, rows,
                ConfigReader.record(DataSettings.class, Map.of("data", List.of("a"), "eval_split", split)));
        return IntStream.range(0, out.length).filter(i -> out[i]).mapToObj(rows::get).toList();
    }

    private static <K> Map<K, Long> counts(List<Sample> rows, Function<Sample, K> key) {
        return rows.stream().collect(Collectors.groupingBy(key, Collectors.counting()));
    }

    private static String answer(Sample row) { return row.answers().getFirst().text(); }

    @Test
    void aSortedFileGivesEachLabelItsShareInAnyOrder() {
        List<Sample> sorted = rows("a", 500, i -> "Text " + i, i -> "label " + i / 25);
        assertThat(counts(held(sorted, 0.2), SplitDrawTest::answer).values()).hasSize(20).containsOnly(5L);
        assertThat(held(sorted.reversed(), 0.2)).containsExactlyInAnyOrderElementsOf(held(sorted, 0.2));
    }

    @Test
    void everyLabelKeepsARow() {
        List<Sample> rows = rows("a", 60, i -> "Text " + i, i -> i < 10 ? "rare " + i : "usual");
        assertThat(held(rows, 0.5)).hasSize(30).extracting(SplitDrawTest::answer).containsOnly("usual");
    }

    @Test
    void allFilesGiveTheirShare() {
        List<Sample> rows = new ArrayList<>(rows("a", 90, i -> "First " + i, i -> "answer " + i));
        rows.addAll(rows("b", 10, i -> "Second " + i, i -> "reply " + i));
        assertThat(counts(held(rows, 0.2), row -> row.origin().file().toString())).isEqualTo(Map.of("a", 18L, "b", 2L));
    }

    @Test
    void copiesOfAPromptStayTogether() {
        List<String> forms = List.of("Where is box %d?", "where  is BOX %d", "Where\u00a0is ｂｏｘ %d ?");
        List<Sample> rows = rows("a", 90, i -> forms.get(i / 30).formatted(i % 30), i -> "shelf " + i % 30);
        assertThat(counts(held(rows, 30), SplitDrawTest::answer).values()).hasSize(10).containsOnly(3L);
    }

    @Test
    void theRowsOfOneDialogueStayTogetherUnlessTheyOnlyShareAGreeting() {
        List<Sample> rows = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            List<Message> turns = List.of(Message.user("Hello"), Message.assistant("Hi"),
                    Message.user("Code of shelf " + i + "?"),
                    Message.assistant("code " + i), Message.user("Thanks"), Message.assistant("Bye"));
            for (int end : new int[]{4, 6}) {
                rows.add(row("a", rows.size(), turns.subList(0, end).toArray(Message[]::new)));
            }
        }
        assertThat(counts(held(rows, 20), row -> row.prompt().messages().get(2)).values()).hasSize(10).containsOnly(2L);
    }

    @Test
    void aHeldOutBeginningOfATrainedDialogueIsALeak() {
        Sample whole = row("a", 1, Message.user("Code?"), Message.assistant("7"), Message.user("Thanks"),
                Message.assistant("Bye"));
        Sample beginning = row("b", 1, Message.user("CODE"), Message.assistant("7"));
        assertThat(DataWarnings.seen(List.of(whole), List.of(beginning))).get().asString()
                .startsWith("1 of 1 held-out rows");
        assertThat(DataWarnings.seen(List.of(whole), rows("b", 3, i -> "Code " + i, _ -> "7"))).isEmpty();
    }

    /** Stored runs have found their blanks with this pattern. */
    @Test
    void everyCharacterKeepsItsClass() {
        String text = IntStream.rangeClosed(0, Character.MAX_VALUE).mapToObj(Character::toString)
                .map(c -> "a" + c + c + "1 " + c).collect(Collectors.joining());
        assertThat(PromptGroups.withSingleBlanks(text)).isEqualTo(text.replaceAll("(?U)\\s+", " "));
    }

    @Test
    void storedRunsKeepTheLastRows() {
        List<Sample> rows = rows("a", 20, i -> "Text " + i, i -> "label " + i / 5);
        assertThat(StoredRun.split("PROMPT").during(() -> held(rows, 5))).isEqualTo(rows.subList(15, 20));
    }
}
