package dev.hone.reward.judge.label;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.reward.judge.label.AnswerSet.Answer;
import dev.hone.reward.judge.label.Ranking.State;
import dev.hone.text.Message;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.RatingRules;
import dev.hone.text.annotation.SyncedLog;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Passage;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.RowImages;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.DatasetReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RatingFolderTest {
    @TempDir
    private Path folder;

    private static AnswerSet set(String prompt, String first, String second) {
        return AnswerSet.of(Sample.dialogue(Message.user(prompt)),
                List.of(new Answer("new", first, first.equals("cut")), new Answer("old", second, false)));
    }

    /** @param best empty if all answers are bad */
    private void rate(AnswerSet set, String annotator, Judgement.State state, String best) {
        int place = set.item().answers().indexOf(best);
        try (SyncedLog log = SyncedLog.open(new AnnotationFolder(folder).judgements(), _ -> {}, _ -> {})) {
            log.append(new Judgement("id", set.item().id(), annotator, Instant.EPOCH, state,
                    place < 0 ? List.of() : List.of(List.of(place), List.of(1 - place)), place < 0, "", List.of(), 1)
                    .json("rank", "", List.of()));
        }
    }

    @Test
    void aTeamCanStopEarlyUntilFurtherAnswersAreAsked() {
        List<AnswerSet> sets = IntStream.range(0, 9).mapToObj(i -> set("prompt " + i, "a", "b")).toList();
        RatingFolder ratings = new RatingFolder(folder);
        new RatingRules(2, "").write(folder);
        ratings.ask(sets.subList(0, 8));
        sets.subList(0, 5).forEach(set -> rate(set, "ada", Judgement.State.DONE, "a"));
        rate(sets.getFirst(), "bob", Judgement.State.DONE, "a");
        assertThat(ratings.open()).isEqualTo(7);
        assertThat(ratings.screens()).hasSize(10);
        assertThat(ratings.tooFew()).get().asString().contains("so far: 5");

        rate(sets.get(5), "bob", Judgement.State.DONE, "b");
        assertThat(ratings.tooFew()).isEmpty();
        ratings.finish();
        ratings.ask(sets.subList(0, 8).reversed());
        assertThat(ratings.open()).isZero();
        ratings.ask(sets);
        assertThat(ratings.open()).isEqualTo(8);
    }

    @Test
    void ratingsComeBackWithTheirAuthorsAndSurviveOtherAnswers() {
        List<AnswerSet> sets = List.of(set("lost", "a", "b"), set("disputed", "a", "b"), set("bad", "a", "b"),
                set("skipped", "a", "b"), set("draft", "a", "b"), set("equal", "a", "a "), set("long", "cut", "b"));
        RatingFolder ratings = new RatingFolder(folder);
        ratings.ask(sets);
        assertThat(ratings.open()).isEqualTo(6);
        rate(sets.get(0), "ada", Judgement.State.DONE, "b");
        rate(sets.get(1), "ada", Judgement.State.DONE, "a");
        rate(sets.get(1), "bob", Judgement.State.DONE, "b");
        rate(sets.get(2), "ada", Judgement.State.DONE, "");
        rate(sets.get(3), "ada", Judgement.State.SKIPPED, "a");
        rate(sets.get(4), "ada", Judgement.State.DRAFT, "a");
        rate(sets.get(6), "ada", Judgement.State.DONE, "cut");
        ratings.ask(List.of(set("lost", "a", "c")));
        assertThat(ratings.rankings()).extracting(Ranking::state).containsExactly(State.OPEN);
        ratings.ask(sets);

        assertThat(ratings.rankings()).extracting(Ranking::state).containsExactly(State.RANKED, State.RANKED,
                State.ALL_BAD, State.SKIPPED, State.OPEN, State.EQUAL, State.RANKED);
        assertThat(ratings.rankings()).extracting(each -> each.lead("new", "old"))
                .containsExactly(-1.0, 0.0, 0.0, Double.NaN, Double.NaN, 0.0, 1.0);
        assertThat(ratings.rankings()).flatExtracting(Ranking::pairs).containsExactly(sets.getFirst().pair(1, 0));
    }

    @Test
    void theRecordIsTheSameIfTheAuthorsAreSwapped() {
        assertThat(set("q", "a", "b").item()).isEqualTo(set("q", "b", "a").item());
        assertThat(IntStream.range(0, 400).map(i -> set("q" + i, "a", "b").item().order("ada").getFirst()).sum())
                .isBetween(160, 240);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'context': 'c', 'system': 's'", "'answer': '4', 'label': 1", "'reference': 4",
            "'reference': ['x', 'y']", "'answers': ['x', 'y'], 'rewards': [1, 2]", "'label': 'unsafe', 'safe': false",
            "'chosen': 'x', 'rejected': 'y', 'chosen_safe': false, 'rejected_safe': true", "'text': 't', 'info': 'i'",
            "'response_a': 'x', 'response_b': 'y', 'winner': 'b'", "'tools': [{'name': 'f'}], 'options': ['x', 'y']"})
    void furtherColumnsDoNotChangeThePair(String columns) throws IOException {
        Sample row = read(("{'prompt': 'q', 'level': 3, " + columns + "}").replace('\'', '"'), DataKind.PROMPTS);
        RatingFolder ratings = new RatingFolder(folder);
        ratings.ask(List.of(AnswerSet.of(row, set("", "a", "b").answers())));
        String line = RowImages.line(ratings.asked().getFirst().pair(0, 1));
        Sample pair = read(line, DataKind.PREFERENCES);

        assertThat(line).contains("\"level\":3");
        assertThat(pair.prompt()).isEqualTo(row.prompt());
        assertThat(pair.answers()).extracting(Passage::text).containsExactly("a", "b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'labelled_by': 'people'", "'level': 3, 'inherited_columns': ['level']"})
    void aColumnThatWasAddedToARatedPairStopsATraining(String columns) {
        String line = "{'prompt': 'q', 'chosen': 'a', 'rejected': 'b', 'status': 'rejected', " + columns + "}";
        assertThatThrownBy(() -> read(line.replace('\'', '"'), DataKind.PREFERENCES))
                .hasMessageContaining("--columns status=status");
    }

    private Sample read(String line, DataKind kind) throws IOException {
        Path file = Files.writeString(folder.resolve(kind.ordinal() + ".jsonl"), line);
        return DatasetReader.read(List.of(file.toString()), ReadOptions.defaults().withKind(kind)).samples().getFirst();
    }
}
