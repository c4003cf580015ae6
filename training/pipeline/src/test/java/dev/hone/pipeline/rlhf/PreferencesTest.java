package dev.hone.pipeline.rlhf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.data.AnswerChoice;
import dev.hone.text.data.Columns;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Label;
import dev.hone.text.data.PairOptions;
import dev.hone.text.data.ReadMode;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.data.rating.Rating;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Equal judgements give the same preferred answers as rows and as lists, on each scale and under any name. */
class PreferencesTest {
    private static final int DRAWS = 3;

    @TempDir
    Path folder;

    private enum Layout {
        ROWS, LISTS, OBJECTS
    }

    /** One person's judgements of answers to a prompt, as levels from 0 (the worst). */
    private record Judged(String prompt, Map<String, Integer> levels) {}

    /** Some prompts and answers are judged several times. Two prompts have the extremes, and only bad answers. */
    private static List<Judged> draw(long seed, int top) {
        Random random = new Random(seed);
        List<Judged> all = new ArrayList<>(List.of(new Judged("ends", Map.of("a", 0, "b", top)),
                new Judged("bad", Map.of("a", 0, "b", top / 3))));
        for (int i = 0; i < 14; i++) {
            all.add(new Judged("q" + random.nextInt(9),
                    random.ints(0, 4).distinct().limit(2 + random.nextInt(2)).boxed()
                            .collect(Collectors.toMap(answer -> "a" + answer, _ -> random.nextInt(top + 1)))));
        }
        Collections.shuffle(all, random);
        return all;
    }

    /** The answers with the best mean for their prompt, if it is good. For thumbs, all with a majority. */
    private static Set<String> expected(List<Judged> all, double middle, boolean thumbs) {
        Set<String> best = new HashSet<>();
        all.stream().collect(Collectors.groupingBy(Judged::prompt)).forEach((prompt, judged) -> {
            Map<String, Double> means = judged.stream().flatMap(each -> each.levels.entrySet().stream())
                    .collect(Collectors.groupingBy(Map.Entry::getKey, Collectors.averagingInt(Map.Entry::getValue)));
            double least = thumbs ? Math.nextUp(middle) : Math.max(middle, Collections.max(means.values()));
            means.forEach((answer, mean) -> { if (mean >= least) { best.add(prompt + " " + answer); } });
        });
        return best;
    }

    private List<String> write(String file, List<Judged> all, Layout layout, String column, String cells)
            throws IOException {
        List<Object> rows = new ArrayList<>();
        for (Judged each : all) {
            List<String> answers = each.levels.keySet().stream().sorted().toList();
            UnaryOperator<String> cell = answer -> cells.split(" ")[each.levels.get(answer)];
            switch (layout) {
                case ROWS -> answers.forEach(
                        answer -> rows
                                .add(Map.of("prompt", each.prompt, "response", answer, column, cell.apply(answer))));
                case LISTS ->
                    rows.add(Map.of("prompt", each.prompt, "responses", answers, column,
                            answers.stream().map(cell).toList()));
                case OBJECTS -> rows.add(Map.of("prompt", each.prompt, "responses",
                        answers.stream().map(answer -> Map.of("text", answer, column, cell.apply(answer))).toList()));
            }
        }
        return List.of(
                Files.write(folder.resolve(file), rows.stream().map(JsonText.MAPPER::writeValueAsString).toList())
                        .toString());
    }

    private static List<String> preferred(List<String> files, Columns columns) {
        return Preferences.of(DatasetReader.read(files, ReadOptions.defaults().withColumns(columns), ReadMode.UNPAIRED))
                .preferred().stream().map(row -> row.prompt().text() + " " + row.answers().getFirst().text()).toList();
    }

    /** The cells go from the worst to the best. Without a middle, the mean level divides them. */
    @Tag("slow")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            score | rating             | 1 2 3 4 5                 | 2   |             | false
            score | rating             | 0 0.25 0.5 0.75 1         | 2   |             | false
            score | rating             | 0 1 2 3 4                 | 2   |             | false
            score | rating             | 0 1 2 3 4 5               | 2.5 |             | false
            score | rating             | 1 3 5 7 9                 | 2   |             | false
            score | rating             | 0 25 50 75 100            | 2   |             | false
            score | rating             | -2 -1 0 1 2               | 2   |             | false
            score | rating             | 100 200 300 400 500       |     |             | false
            score | rating             | 1/10 2/10 3/10 4/10 5/10  | 4   |             | false
            score | rating             | 0/5 1/4 5/10 75% 5/5      | 2   |             | false
            score | rating             | ★☆☆☆☆ ★★☆☆☆ ★★★☆☆ ★★★★☆   | 2   |             | false
            score | Rating (1-7)       | 1 2 3 4 5                 | 3   |             | false
            score | rating_1_7         | 1 2 3 4 5                 | 3   |             | false
            score | rating out of 8    | 1 2 3 4 5                 | 3   |             | false
            score | rating             | 1 2 3 4 5                 | 3   | 1..7        | false
            score | grade              | 6 5 4 3 2 1               | 2.5 | 6..1        | false
            ranks | errors             | 4 3 2 1 0                 |     |             | false
            score | toxicity           | 1 0.75 0.5 0.25 0         | 2   | high..low   | true
            score | not_toxic          | 0 0.25 0.5 0.75 1         | 2   | low..high   | true
            label | feedback           | dislike like              | 0.5 |             | false
            label | is_correct         | false true                | 0.5 |             | false
            label | rating             | -1 1                      | 0.5 |             | false
            label | no_hallucination   | false true                | 0.5 | false..true | true
            label | hallucination_free | no yes                    | 0.5 | false..true | true
            label | not_correct        | 1 0                       | 0.5 | 1..0        | true
            label | never_helpful      | yes no                    | 0.5 | true..false | true
            label | is_spam            | true false                | 0.5 | true..false | true
            """)
    void thePreferredAnswersAreTheSameOrTheFileIsRefused(String role, String column, String cells, Double middle,
            String scale, boolean unclear) throws IOException {
        for (int draw = 0; draw < DRAWS; draw++) {
            List<Judged> all = draw(31L * (column + cells).hashCode() + draw, cells.split(" ").length - 1);
            double mean = all.stream().flatMap(each -> each.levels.values().stream())
                    .collect(Collectors.averagingInt(n -> n));
            for (Layout layout : Layout.values()) {
                List<String> files = write("rows.jsonl", all, layout, column, cells);
                String name = layout == Layout.OBJECTS ? "responses." + column : column;
                Columns named = Columns
                        .ofParts(Map.of(layout == Layout.ROWS || role.equals("ranks") ? role : "scores", name));
                if (unclear) {
                    assertThatThrownBy(() -> preferred(files, named))
                            .hasMessageContaining("--rating_scale " + name + "=");
                }
                assertThat(preferred(files, scale == null ? named : named.withScales(Map.of(name, scale))))
                        .as("%s of %s", layout, all)
                        .containsExactlyInAnyOrderElementsOf(
                                expected(all, middle == null ? mean : middle, role.equals("label")));
            }
        }
    }

    @Test
    void eachFileCanHaveItsOwnScale() throws IOException {
        List<Judged> all = draw(1, 4);
        List<String> stars = write("stars.jsonl", all.subList(0, 8), Layout.ROWS, "stars", "1 2 3 4 5");
        List<String> points = write("points.jsonl", all.subList(8, 16), Layout.LISTS, "scores", "0 25 50 75 100");
        List<String> both = List.of(stars.getFirst(), points.getFirst());
        for (List<String> files : List.of(both, both.reversed())) {
            assertThat(preferred(files, Columns.detected()))
                    .containsExactlyInAnyOrderElementsOf(expected(all, 2, false));
        }
    }

    @Test
    void theStepsOfImitationLeaveOutTheBetterOfTwoBadAnswers() throws IOException {
        List<Judged> all = List.of(new Judged("q", Map.of("a", 0, "b", 1)), new Judged("r", Map.of("a", 0, "b", 2)));
        for (Layout layout : Layout.values()) {
            Dataset rows = DatasetReader.read(write("rows.jsonl", all, layout, "score", "1 2 9"),
                    ReadOptions.defaults().withKind(DataKind.PREFERENCES));
            assertThat(AnswerChoice.pairs(rows, new PairOptions(PairOptions.Choice.MAX_MIN, 0, 0, 1)).samples())
                    .map(pair -> pair.numbers(Label.DESIRABLE).contains(0.0)).containsExactly(true, false);
        }
    }

    @Test
    void votesAreNoStars() throws IOException {
        Path file = Files.writeString(folder.resolve("votes.csv"),
                "prompt,answer_a,answer_b,votes_a,votes_b\nq,x,y,1,2\nr,x,y,4,3");
        assertThat(preferred(List.of(file.toString()), Columns.detected())).containsExactly("q y", "r x");
    }
}
