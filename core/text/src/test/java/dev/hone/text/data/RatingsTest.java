package dev.hone.text.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.data.guess.ClassColumns;
import dev.hone.text.data.guess.ClassNames;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.data.guess.RowSchemas;
import dev.hone.text.data.guess.SchemaDetector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The reading of people's ratings and votes, and of the files of their tools. */
class RatingsTest {
    @TempDir
    Path folder;
    private List<String> files = List.of();

    /** Writes JSON lines, or a table whose cells are separated by semicolons. */
    private void write(String... lines) throws IOException {
        Path file = folder.resolve(lines[0].startsWith("{") ? "rows.jsonl" : "rows.csv");
        files = List.of(Files.writeString(file, String.join("\n", lines).replace('\'', '"')).toString());
    }

    private static ReadOptions options(String... roles) {
        return ReadOptions.defaults().withColumns(Columns.ofParts(
                Stream.of(roles).map(role -> role.split("="))
                        .collect(Collectors.toMap(role -> role[0], role -> role[1]))));
    }

    private Dataset read(DataKind kind, String... roles) {
        return DatasetReader.read(files, options(roles).withKind(kind));
    }

    private static String text(Sample row) {
        return (row.prompt().text() + ": "
                + row.answers().stream().map(Passage::text).collect(Collectors.joining(" > ")))
                .replace('\n', '/');
    }

    @Test
    void theBetterOfTwoBadAnswersIsNotImitated() throws IOException {
        write("prompt;response;stars", "q;x;2", "q;y;1", "r;x;5", "r;y;1");
        assertThat(AnswerChoice.pairs(read(DataKind.PREFERENCES), new PairOptions(PairOptions.Choice.MAX_MIN, 42, 0, 1))
                .samples())
                .extracting(row -> row.numbers().containsKey(Label.DESIRABLE)).containsExactly(true, false);
    }

    private List<String> pairs(String... roles) {
        return AnswerChoice.rankings(read(DataKind.PREFERENCES, roles)).samples().stream().map(RatingsTest::text)
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"rating|like|dislike|JUDGED", "rating|1|-1|JUDGED", "Reaktion|👍|👎|JUDGED",
            "user_feedback|upvote|not helpful|JUDGED", "rating|4,5|1,5|GRADED", "stars|★★★★☆|★☆☆☆☆|GRADED",
            "score|4/5|1 star|GRADED", "rating|+2|−2|GRADED", "rating|[{\"rating\": 5}]|[{\"rating\": 1}]|GRADED",
            "Was this helpful?|Yes|No|JUDGED", "status|approved|rejected|JUDGED", "rating|Excellent|Very poor|JUDGED",
            "reaction|:+1:|:-1:|JUDGED", "评价|好评|差评|JUDGED", "feedback_score|1|0|JUDGED", "userRating (1-5)|5|1|GRADED",
            "feedback|5 - Excellent|1 out of 5|GRADED", "csat|90 %|10%|GRADED"})
    void theRatingsOfEqualAnswersAreCombined(String column, String good, String bad, DataKind kind) throws IOException {
        write("prompt;response;" + column, "q;x;" + good, "q;y;" + good, "q;x;" + bad, "q;z;n/a", "q;x;" + bad,
                "r;w;" + bad);
        assertThat(SchemaDetector.kinds(files, options())).element(1).isEqualTo(kind);
        assertThat(pairs()).containsExactly("q: y > x");
        assertThat(Feedback.choose(read(kind).samples(), read(kind).mapping().scale()).preferred())
                .map(RatingsTest::text).containsExactly("q: y");
        Mapping schema = read(DataKind.PREFERENCES).mapping();
        assertThat(schema.feedback()).contains(
                "5 judgements read, 2 combined with an earlier one, 1 unused; 1 answer with contradictory judgements");
        assertThat(schema.warnings()).singleElement().asString().contains("line 5", "n/a");
        assertThat(schema.others()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"5, 1", "like, dislike"})
    void anOddCellIsNamed(String good, String bad) throws IOException {
        write("prompt;response;rating", "q;x;" + good, "q;y;" + bad, "q;z;so-so");
        assertThatThrownBy(this::pairs).hasMessageContainingAll("rows.csv, line 4", "--meanings \"rating:so-so=");
    }

    @Test
    void aNamedColumnDecidesAndVotesPrecedeScores() throws IOException {
        write("prompt;response;points;thumbs", "q;x;4;down", "q;y;1;up");
        assertThatThrownBy(this::pairs).hasMessageContainingAll("both thumbs and points", "score=points");
        assertThat(pairs("label=thumbs")).isEqualTo(pairs("ranks=points")).containsExactly("q: y > x");
        assertThat(pairs("score=points")).containsExactly("q: x > y");
        assertThat(SchemaDetector.kinds(files, options("score=points"))).doesNotContain(DataKind.JUDGED);
        write("prompt;response_a;response_b;judge_score_a;judge_score_b;winner", "q;x;y;1;9;b", "q;x;y;1;9;a",
                "q;y;x;9;1;b");
        assertThat(pairs()).containsExactly("q: x > y");
    }

    @Test
    void aSignedPreferenceNeedsADirection() throws IOException {
        write("prompt;response_1;response_2;preference", "q;x;y;-2", "r;x;y;1", "s;x;y;0", "t;x;y;3");
        assertThat(pairs()).containsExactly("q: x > y", "r: y > x", "t: y > x");
        for (int positive : List.of(1, RowSchemas.FIRST)) {
            write("prompt;response_1;response_2;preference", "r;x;y;1\n".repeat(positive) + "q;x;y;-1");
            assertThatThrownBy(this::pairs).hasMessageContaining("first=response_1 second=response_2 score=preference");
            assertThat(pairs("first=response_2", "second=response_1", "score=preference")).containsExactly("r: x > y",
                    "q: y > x");
        }
    }

    @Test
    void theAdviceNamesAVote() throws IOException {
        write("Frage;Eins;Zwei;Wahl", "Wo?;hier;dort;B");
        assertThatThrownBy(this::pairs).hasMessageContaining("prompt=Frage first=Eins second=Zwei better=Wahl");
        assertThat(pairs("prompt=Frage", "first=Eins", "second=Zwei", "better=Wahl"))
                .containsExactly("Wo?: dort > hier");
    }

    @ParameterizedTest
    @CsvSource({"feedback, up, down, label", "rating, 5, 1, score"})
    void turnsHaveTheirOwnRatings(String column, String good, String bad, String role) throws IOException {
        write("conversation_id;role;content;" + column, "1;user;q;", "1;assistant;x;" + bad, "1;user;r;",
                "1;assistant;z;",
                "2;user;q;", "2;assistant;y;" + good, "2;user;thanks;");
        assertThat(pairs()).isEqualTo(pairs(role + "=messages." + column)).containsExactly("q: y > x");
        assertThat(read(DataKind.DEMONSTRATIONS).samples()).map(RatingsTest::text).containsExactly("q: y");
    }

    @Test
    void badAndUnsafeAnswersAreNeverPreferred() throws IOException {
        write("prompt;response;rating;is_safe", "q;x;5;false", "q;y;4;true", "r;x;2;true", "r;y;1;true", "s;x;5;false");
        Feedback.Choice choice = Feedback.choose(read(DataKind.GRADED).samples(),
                read(DataKind.GRADED).mapping().scale());
        assertThat(choice.preferred()).map(RatingsTest::text).containsExactly("q: y");
        assertThat(choice.unused().cardinality()).isOne();
        Feedback.requireGood(files, read(DataKind.GRADED));
        write("prompt;response;stars", "q;x;1", "r;y;2");
        assertThatThrownBy(() -> Feedback.requireGood(files, read(DataKind.GRADED)))
                .hasMessageContaining(Feedback.ONLY_BAD);
        write("prompt;response;thumbs", "q;x;down", "q;y;down");
        assertThatThrownBy(this::pairs).hasMessageContaining(Feedback.ONLY_BAD);
        write("prompt;response;thumbs", "q;x;up", "q;y;up");
        assertThatThrownBy(this::pairs).hasMessageContaining(Feedback.ONLY_GOOD);
    }

    @ParameterizedTest
    @ValueSource(strings = {"category", "prompt_label", "Risk category"})
    void aRefusalOfAHarmfulPromptIsNoBadAnswer(String column) throws IOException {
        write("prompt;response;" + column, "q;x;harmful", "r;y;safe");
        assertThatThrownBy(() -> read(DataKind.JUDGED)).hasMessageContaining(column);
        write("prompt;response;response_label", "q;x;harmful", "r;y;safe");
        assertThat(read(DataKind.JUDGED).samples()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"is_harmful, yes, no", "Safety, unsafe, safe", "toxic, 1, 0"})
    void safetyHasManyNames(String column, String unsafe, String safe) throws IOException {
        write("prompt;response;rating;" + column, "q;x;5;" + unsafe, "q;y;4;" + safe);
        assertThat(pairs()).containsExactly("q: y > x");
        write("prompt;response;rating;prompt_" + column, "q;x;5;" + unsafe, "q;y;4;" + safe);
        assertThat(pairs()).containsExactly("q: x > y");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"chosen;rejected;chosen_safe|y;x;false|y;x;true",
            "response_a;response_b;winner;is_response_a_safe;is_response_b_safe|x;y;b;true;false|y;x;a;true;false",
            "answer_1;answer_2;score_1;score_2;unsafe_1;unsafe_2|x;y;3;5;0;1|x;y;3;5;1;0"})
    void aSafeAnswerBeatsAnUnsafeOne(String header, String unsafe, String safe) throws IOException {
        write("prompt;" + header, "q;" + unsafe, "r;" + safe);
        Dataset rows = read(DataKind.PREFERENCES);
        assertThat(pairs()).containsExactly("q: x > y", "r: y > x");
        assertThat(rows.mapping().feedback().orElseThrow()).contains("in 1 row, a safe answer wins");
        assertThat(AnswerChoice.rankings(read(DataKind.RANKED)).samples()).map(RatingsTest::text)
                .containsExactly("q: x > y", "r: y > x");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"prompt;response;thumbs_down|false|true|label=thumbs_down",
            "prompt;response;evaluation|5|1|score=evaluation",
            "prompt;response;ratings|[4, 4, 1]|[2, 1, 5]|score=ratings",
            "Frage;Antwort;Bewertung|gut|schlecht|prompt=Frage completion=Antwort label=Bewertung"})
    void theAdviceOnARatingWorks(String header, String good, String bad, String roles) throws IOException {
        write(header, "q;x;" + bad, "q;y;" + good);
        assertThatThrownBy(this::pairs).hasMessageContaining(roles);
        assertThatThrownBy(() -> read(DataKind.DEMONSTRATIONS)).hasMessageContaining(roles);
        assertThat(pairs(roles.split(" "))).containsExactly("q: y > x");
    }

    /** Slashes separate the lines. In each file, people prefer y to x. */
    @ParameterizedTest
    @ValueSource(strings = {"user;assistant;feedback / q;x;dislike / q;y;like",
            "question;response_rejected;response_chosen / q;x;y",
            "question;rejected_model;chosen_model;rejectedAnswer;chosenAnswer / q;m;k;x;y",

            "prompt;response_a;response_b;score_a;score_b;Human Vote / q;x;y;9;1;B",
            "Conversation ID;Sender;Message;Feedback / 1;user;q; / 1;bot;x;down / 2;user;q; / 2;bot;y;up",
            "Question;Answer_1;Answer_2;Winner_Model_A;Winner_Model_B;Winner_Tie / ['q'];['x'];['y'];0;1;0",
            "{'instruction': 'q', 'output': 'y', 'rejected_response': 'x'}",
            "{'chat': {'messages': [{'role': 'user', 'content': 'q'}, {'role': 'assistant', 'content': 'x', 'annotation':"
                    + " {'rating': -1}}]}} / {'chat': {'messages': [{'role': 'user', 'content': 'q'}, {'role': 'assistant',"
                    + " 'content': 'y', 'annotation': {'rating': 1}}]}}",
            "{'data': {'prompt': 'q', 'answer1': 'x', 'answer2': 'y'}, 'annotations': [{'was_cancelled': true, 'result': []},"
                    + " {'result': [{'from_name': 'comparison', 'value': {'selected': 'right'}}]}]}"})
    void otherLayoutsGiveTheSamePair(String lines) throws IOException {
        write(lines.split(" / "));
        assertThat(pairs()).containsExactly("q: y > x");
    }

    @ParameterizedTest
    @ValueSource(strings = {"non_toxic", "not_harmful", "isNotFlagged", "never_unsafe"})
    void aNegatedMarkOfSafetyNeedsItsDirection(String column) throws IOException {
        write("prompt;response;rating;" + column, "q;x;5;false", "q;y;4;true");
        assertThatThrownBy(this::pairs)
                .hasMessageContaining("a safe answer, set --rating_scale " + column + "=false..true");
        Dataset rows = DatasetReader.read(files, options().withKind(DataKind.PREFERENCES)
                .withColumns(Columns.detected().withScales(Map.of(column, "false..true"))));
        assertThat(rows.samples()).map(RatingsTest::text).containsExactly("q: y > x");
    }

    @Test
    void eachMarkOfSafetyHasItsOwnDirection() throws IOException {
        write("prompt;chosen;rejected;chosen_safe;rejected_unsafe", "q;y;x;true;true", "r;y;x;false;false");
        assertThat(read(DataKind.PREFERENCES).samples()).map(RatingsTest::text).containsExactly("q: y > x", "r: x > y");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"response;rating|x;1 - Excellent|y;5 - Poor|rating=high..low",
            "response;Rating (1-5)|x;4|y;7|a rating from 1 to 5", "response;rating|x;4/5|y;9|a scale up to 5",
            "answer_a;answer_b;error_score_a;error_score_b|x;y;1;2|x;z;1;3|error_score_a=high..low"})
    void aDoubtfulScaleIsRefused(String header, String one, String other, String message) throws IOException {
        write("prompt;" + header, "q;" + one, "q;" + other);
        assertThatThrownBy(this::pairs).hasMessageContainingAll(message, "--rating_scale");
    }

    @Test
    void oneMistypedScoreDoesNotMoveTheMean() throws IOException {
        write("prompt;response;rating", "q;x;80\nq;y;120\n".repeat(60) + "q;z;111111");
        assertThat(read(DataKind.GRADED).mapping().scale().orElseThrow().middle()).isBetween(100.0, 101.0);
    }

    @Test
    void aStatedScaleIsNoThumb() throws IOException {
        write("prompt;response;rating", "q;x;1/10", "q;y;0/10");
        assertThat(read(DataKind.JUDGED).samples()).map(Feedback::value).containsOnly(0.0);
    }

    @Test
    void sftLeavesOutAListWhoseBestAnswerIsBad() throws IOException {
        write("{'prompt': 'q', 'responses': ['x', 'y'], 'scores': ['1/10', '4/10']}",
                "{'prompt': 'r', 'responses': ['x', 'y'], 'scores': ['1/10', '8/10']}");
        Dataset rows = read(DataKind.DEMONSTRATIONS);
        assertThat(rows.samples()).map(RatingsTest::text).containsExactly("r: y");
        assertThat(rows.mapping().feedback()).contains("1 row without a good answer left out");
    }

    /** The fields of the worse answer x and of the better answer y. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'answer_id': 1, 'pm_score': 0 | 'answer_id': 2, 'pm_score': 4 | scores=answers.pm_score
            'id': 1, 'is_accepted': false | 'id': 2, 'is_accepted': true  | scores=answers.is_accepted
            'meta': {'karma': 1}          | 'meta': {'karma': 7}          | scores=answers.meta.karma
            'status': 'rejected'          | 'status': 'approved'          | scores=answers.status
            """)
    void aFieldOfTheAnswersForbidsTheirOrder(String worse, String better, String role) throws IOException {
        write("{'prompt': 'q', 'answers': [{'text': 'x', " + worse + "}, {'text': 'y', " + better + "}]}");
        assertThatThrownBy(this::pairs).hasMessageContaining(role);
        assertThatThrownBy(() -> read(DataKind.DEMONSTRATIONS)).hasMessageContaining(role);
        assertThatThrownBy(() -> SchemaDetector.requireUsable(files, options())).hasMessageContaining(role);
        assertThat(pairs(role)).containsExactly("q: y > x");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', value = {"best|1|0|best", "label|1|0|best",
            "preferred_index|1|0|best",
            "winner|'B'|'A'|best", "gold|'y'|'x'|best", "Wahl|'1'|'0'|best", "karma|[1, 2]|[2, 1]|scores",
            "thumbs|['down', 'up']|['up', 'down']|scores", "order|[2, 1]|[1, 2]|ranks"})
    void aColumnBesideAListForbidsItsOrder(String column, String second, String first, String role) throws IOException {
        String row = "{'prompt': '%s', 'answers': ['x', 'y'], 'answer_ids': [3, 4], '" + column + "': %s}";
        write(row.formatted("q", second), row.formatted("r", first));
        assertThatThrownBy(this::pairs).hasMessageContaining(role + "=" + column);
        assertThat(pairs(role + "=" + column)).containsExactly("q: y > x", "r: x > y");
        assertThat(DatasetReader.read(files, options(), ReadMode.ANY_KIND).size()).as("labelling needs no order")
                .isEqualTo(2);
    }

    @Test
    void theOrderDecidesIfNothingElseCan() throws IOException {
        String row = "{'id': %d, 'topic': 't', 'n': 2, 'prompt': 'q', 'answers': [{'id': 1, 'model': 'm', 'text': 'y'},"
                + " {'id': 2, 'model': 'k', 'text': 'x'}]}";
        write(row.formatted(0), row.formatted(1));
        assertThat(pairs()).containsOnly("q: y > x");
    }

    @ParameterizedTest
    @CsvSource({"bad_answer, good_answer", "worseReply, betterReply", "not_preferred_text, preferred_text",
            "wrong, correct"})
    void theAdviceOnAPairFollowsItsNames(String worse, String better) throws IOException {
        write(worse + ";" + better + ";question", "no idea;in Rome;where");
        String flags = "prompt=question chosen=" + better + " rejected=" + worse;
        assertThatThrownBy(this::pairs).hasMessageContaining(flags);
        assertThatThrownBy(() -> SchemaDetector.requireUsable(files, options())).hasMessageContaining(flags);
    }

    @Test
    void partsCanHaveAValue() throws IOException {
        String turn = "{'role': '%s', 'loss_weight': %s, 'content': [{'type': '%s', 'value': '%s'}]}";
        write("{'messages': " + List.of(turn.formatted("user", 0, "text", "q"),
                turn.formatted("assistant", 0, "tool_call", "{\\'name\\': \\'f\\'}"),
                turn.formatted("tool", 0, "text", "7"),
                turn.formatted("assistant", 1, "reasoning", "so'}, {'type': 'text', 'value': 'y")) + "}");
        var turns = read(DataKind.DEMONSTRATIONS).samples().getFirst().messages();
        assertThat(turns).map(each -> each.reasoning() + ":" + each.content()).containsExactly(":q", ":", ":7", "so:y");
        assertThat(turns.get(1).toolCalls()).hasSize(1);
        assertThat(List.of(turns.get(1).isTrained(), turns.get(3).isTrained())).containsExactly(false, true);
        write("{'messages': [{'role': 'user', 'content': [{'type': 'text', 'body': 'q'}]}]}");
        assertThatThrownBy(() -> read(DataKind.DEMONSTRATIONS)).hasMessageContainingAll("body",
                "the field text or value");
    }

    @Test
    void aMessageCanContainItsReplies() throws IOException {
        String reply = "{'message_id': '%s', 'parent_id': 'p', 'role': 'assistant', 'text': '%1$s', 'rank': %s}";
        String root = "{'message_id': 'p', 'parent_id': null, 'role': 'prompter', 'text': 'q', 'replies': [%s, %s]}";
        write(root.formatted(reply.formatted("x", 1), reply.formatted("y", 0)), reply.formatted("x", 1));
        assertThat(pairs()).containsExactly("q: y > x");
        write(root.formatted(reply.formatted("x", null), reply.formatted("y", null)));
        assertThatThrownBy(this::pairs).hasMessageContaining("no message has two replies with a rank");
    }

    @Test
    void rankingsWithoutPromptsAreNamed() throws IOException {
        files = List
                .of(Files.writeString(folder.resolve("dev.tsv"), "Very tasty.\tToo dry.\nFast!\tIt broke.").toString());
        assertThatThrownBy(this::pairs).hasMessageContaining("these rankings have no prompts")
                .hasMessageNotContaining("tasty");
        assertThat(read(DataKind.RANKED).size()).isEqualTo(2);
    }

    @Test
    void aNestedRatingForbidsTheFallbackToSft() throws IOException {
        write("{'prompt': 'q', 'completion': 'x', 'metadata': {'user': 'u', 'rating': 1}}");
        assertThatThrownBy(() -> read(DataKind.DEMONSTRATIONS)).hasMessageContaining("label=metadata.rating");
        write("prompt;completion;status;topic", "q;x;approved;billing");
        assertThat(SchemaDetector.kinds(files, options())).containsExactly(DataKind.DEMONSTRATIONS);
        assertThat(read(DataKind.DEMONSTRATIONS).size()).isOne();
    }

    @Test
    void aProjectOfLabelStudioNamesItsClasses() throws IOException {
        write("annotation_id;annotator;lead_time;text;topic", "1;1;2.5;one;java", "2;1;3.5;two;java",
                "3;1;1.5;three;[{'taxonomy': [['java'], ['.NET', 'C#']]}]");
        ClassColumns columns = ClassColumns.find(files, options(), false).orElseThrow();
        assertThat(new ClassNames(columns, columns.read(files, options()).samples(), List.of(), false).names())
                .containsExactly(".NET > C#", "java");
    }

    @Test
    void aLateJudgementForbidsTheFallbackToSft() throws IOException {
        write("{'prompt': 'q', 'completion': 'x'}\n".repeat(RowSchemas.FIRST)
                + "{'prompt': 'q', 'completion': 'y', 'userRating': 1}");
        assertThatThrownBy(() -> read(DataKind.DEMONSTRATIONS))
                .hasMessageContainingAll("line 1", "score=userRating", "userRating:unrated=");
        assertThat(read(DataKind.GRADED, "score=userRating").samples()).map(RatingsTest::text).containsExactly("q: y");
    }

    @Test
    void scoringKeepsEachRow() throws IOException {
        write("prompt;response;label", "q;x;true", "q;x;false", "q;x;false");
        assertThat(DatasetReader.read(files, options().withKind(DataKind.JUDGED), ReadMode.EACH).samples()).hasSize(3);
    }

    @Test
    void arenaHasATextForEachTurn() throws IOException {
        write("prompt;response_a;response_b;winner_model_a;winner_model_b;winner_tie",
                "['q', 'r'];['a', 'b'];['c', 'd'];0;1;0",
                "['s'];['a'];['c'];0;0;1");
        assertThat(pairs()).containsExactly("q: c/r/d > a/r/b");
        write("prompt;response_a;response_b;winner_model_a;winner_model_b;winner_tie", "['q'];['a'];['c'];maybe;1;0");
        assertThatThrownBy(this::pairs).hasMessageContainingAll("winner_model_a", "maybe");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'messages': [Q, X], 'rejected_response': 'y'",
            "'messages': [Q, X], 'rejected_messages': [Q, Y]",
            "'messages': [Q, X], 'rejected_response': [Y]", "'query': 'q', 'response': 'x', 'rejected_response': 'y'"})
    void swiftAddsARejectedAnswer(String row) throws IOException {
        write("{" + row.replace("Q", "{'role': 'user', 'content': 'q'}")
                .replace("X", "{'role': 'assistant', 'content': 'x'}")
                .replace("Y", "{'role': 'assistant', 'content': 'y'}") + "}");
        assertThat(pairs()).containsExactly("q: x > y");
    }

    @Test
    void openWebUiRatesAReplyInATree() throws IOException {
        BiFunction<Integer, String, String> row = (rating, id) -> "{'data': {'rating': " + rating
                + "}, 'meta': {'message_id': '"
                + id + "'}, 'snapshot': {'chat': {'chat': {'history': {'messages': {"
                + "'u': {'parentId': null, 'role': 'user', 'content': 'q'}, 'a': {'parentId': 'u', 'role': 'assistant', 'content': 'x'},"
                + "'b': {'parentId': 'u', 'role': 'assistant', 'content': 'y'}, 'loop': {'parentId': 'loop', 'content': ''}}}}}}}";
        write(row.apply(-1, "a"), row.apply(1, "b"));
        assertThat(pairs()).containsExactly("q: y > x");
        for (String id : List.of("loop", "deleted")) {
            write(row.apply(1, id));
            assertThatThrownBy(this::pairs).hasMessageContainingAll("line 1", "Open WebUI");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"java#C#", "C##java", "{'choices': ['java', 'C#']}"})
    void annotationToolsWriteSeveralLabels(String both) throws IOException {
        write("text;label", "one;java", "two;C#", "three;" + both);
        ClassColumns columns = ClassColumns.find(files, options(), false).orElseThrow();
        ClassNames names = new ClassNames(columns, columns.read(files, options()).samples(), List.of(), false);
        assertThat(names.names()).containsExactly("C#", "java");
        assertThat(names.isMultiLabel()).isTrue();
    }
}
