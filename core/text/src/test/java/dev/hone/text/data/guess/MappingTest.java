package dev.hone.text.data.guess;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.AnswerChoice;
import dev.hone.text.data.Columns;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.DialogueFormat;
import dev.hone.text.data.Mapping;
import dev.hone.text.data.PairOptions;
import dev.hone.text.data.Passage;
import dev.hone.text.data.ReadOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The mapping is stated, flags correct it, and nothing is trained on a guess. */
class MappingTest {
    private static final Pattern FLAG = Pattern
            .compile("--(columns|meanings|ignore_columns|prompt_field|completion_field)"
                    + "((?: (?:\\w+=)?(?:\"[^\"]*\"|[\\w.]*\\w))(?: \\w+=(?:\"[^\"]*\"|[\\w.]*\\w))*)");

    @TempDir
    Path folder;
    private List<String> files = List.of();

    /** Writes JSON lines, or a table whose cells are separated by semicolons. */
    private void write(String... lines) throws IOException {
        boolean json = lines[0].startsWith("{");
        String text = String.join("\n", lines);
        files = List.of(Files
                .writeString(folder.resolve(json ? "rows.jsonl" : "rows.csv"), json ? text.replace('\'', '"') : text)
                .toString());
    }

    /** The columns that some flags, or a message with flags, give. */
    private static Columns columns(String flags) {
        Map<String, String> roles = new HashMap<>();
        Map<String, String> meanings = new HashMap<>();
        List<String> ignored = new ArrayList<>();
        FLAG.matcher(flags).results()
                .forEach(flag -> Pattern.compile("(?:[^ \"]|\"[^\"]*\")+").matcher(flag.group(2)).results()
                        .map(word -> word.group().replace("\"", "").split("=")).forEach(word -> {
                            switch (flag.group(1)) {
                                case "columns" -> roles.put(word[0], word[1]);
                                case "meanings" -> meanings.put(word[0], word[1]);
                                case "ignore_columns" -> ignored.add(word[0]);
                                default -> roles.put(flag.group(1).replace("_field", ""), word[0]);
                            }
                        }));
        return Columns.of("", "", "", "", roles).withMeanings(meanings).ignoring(ignored);
    }

    private Dataset read(DataKind kind, String flags) {
        return DatasetReader.read(files, new ReadOptions(columns(flags), DialogueFormat.NONE, false, kind));
    }

    private List<String> rows(DataKind kind, String flags) {
        Dataset read = read(kind, flags);
        return texts(kind == DataKind.PREFERENCES ? pairs(read) : read);
    }

    private static Dataset pairs(Dataset read) {
        return AnswerChoice.pairs(read, new PairOptions(PairOptions.Choice.MAX_MIN, 0, 0, 1));
    }

    private static List<String> texts(Dataset rows) {
        return rows.samples().stream().map(row -> (row.prompt().text() + ": "
                + row.answers().stream().map(Passage::text).collect(Collectors.joining(" > "))).replace('\n', '/'))
                .toList();
    }

    private String refusal(DataKind kind, String flags) {
        try {
            return "no refusal: " + rows(kind, flags);
        } catch (DataException refused) {
            return String.valueOf(refused.getMessage());
        }
    }

    @Test
    void itNamesEachRoleAndCountsEachValue() throws IOException {
        write("id;note;question;answer_a;answer_b;winner", "1;n;q;x;y;A", "2;n;r;x;y;A", "3;n;s;x;y;B is worse",
                "4;n;t;x;y;tie", "5;n;u;x;y;");
        assertThat(read(DataKind.PREFERENCES, "--ignore_columns note").mapping().lines()).startsWith(
                "two answers compared (first = answer_a, second = answer_b, better = winner, prompt = question); not used: id;"
                        + " ignored: note",
                "winner: \"A\" → first (2), \"\" → none (1), \"B is worse\" → first (1), \"tie\" → none (1)");
        write("prompt;response;stars", "q;x;5", "q;y;5.0", "q;z;2", "r;x;--");
        assertThat(read(DataKind.GRADED, "").mapping().lines())
                .contains("stars: \"5\" → good (2), \"--\" → none (1), \"2\" → bad (1)");
        write(Stream
                .concat(Stream.of("prompt;response;score"),
                        IntStream.range(0, 40).mapToObj(i -> "q;" + i + ";" + (60 - i)))
                .toArray(String[]::new));
        assertThat(read(DataKind.GRADED, "").mapping().lines())
                .contains("score: 21 to 49 → bad (29), 50 to 60 → good (11)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            response_a;response_b;winner | y;x;A         | x;y;B++       | winner:B++=second   | "B++" → second (1)
            response;rating              | x;dislike     | y;lovely      | rating:lovely=good  | "lovely" → good (1)
            response;stars               | x;1           | y;top         | stars:top=5         | "top" → good (1)
            response;rating;is_safe      | y;4;true      | x;5;doubtful  | is_safe:doubtful=unsafe | "doubtful" → unsafe (1)
            """)
    void anUnknownValueRefusesTheFileUntilItHasAMeaning(String header, String known, String odd, String meaning,
            String shown)
            throws IOException {
        write("prompt;" + header, ("q;" + known + "\n").repeat(RowSchemas.FIRST + 1) + "q;" + odd);
        assertThatThrownBy(() -> DatasetReader.read(files,
                new ReadOptions(Columns.detected(), DialogueFormat.AUTO, true, DataKind.PREFERENCES)))
                .hasMessageContainingAll("line 103", "--meanings \"" + meaning.substring(0, meaning.indexOf('=')));
        String flag = "--meanings \"" + meaning + "\"";
        assertThat(rows(DataKind.PREFERENCES, flag)).containsExactly("q: y > x");
        assertThat(read(DataKind.PREFERENCES, flag).mapping().lines()).anyMatch(line -> line.contains(shown));
    }

    @Test
    void aMeaningForAnotherColumnIsRefused() throws IOException {
        write("prompt;response", "q;Yes");
        String flag = "--meanings \"response:Yes=good\"";
        assertThatThrownBy(
                () -> Mapping.requireUsed(columns(flag), List.of(read(DataKind.DEMONSTRATIONS, flag).mapping())))
                .hasMessageContaining("meanings names response");
    }

    @Test
    void aStatusStopsTheRunUntilItIsMappedOrIgnored() throws IOException {
        String approved = "q;y;x;A;Approved\n";
        write("prompt;response_a;response_b;winner;AssignmentStatus", approved.repeat(RowSchemas.FIRST + 1));
        assertThat(rows(DataKind.PREFERENCES, "")).containsExactly("q: y > x");
        write("prompt;response_a;response_b;winner;AssignmentStatus",
                approved.repeat(101) + "q;y;x;B;Rejected\n".repeat(102));
        String message = refusal(DataKind.PREFERENCES, "");
        assertThat(message).contains("line 103", "--columns status=AssignmentStatus",
                "--ignore_columns AssignmentStatus");
        assertThat(rows(DataKind.PREFERENCES, "--ignore_columns AssignmentStatus")).containsExactly("q: x > y");
        assertThat(rows(DataKind.PREFERENCES, "--columns status=AssignmentStatus")).containsExactly("q: y > x");
        assertThat(read(DataKind.PREFERENCES, "--columns status=AssignmentStatus").mapping().lines())
                .contains("AssignmentStatus: \"Rejected\" → dropped (102), \"Approved\" → kept (101)");
        write("prompt;chosen;rejected;was_cancelled", "q;y;x;false", "r;x;y;true");
        assertThat(rows(DataKind.PREFERENCES, refusal(DataKind.PREFERENCES, "").replaceFirst("To train.*", "")))
                .containsExactly("q: y > x");
    }

    @Test
    void theExchangesOfAConversationAreJoinedIfTheUserSaysSo() throws IOException {
        String header = "conversation_id;created_at;query;answer;rating";
        write(header, "1;2026-03-02 10:00;q;x;", "2;2026-03-02 10:00;r;x;like", "1;2026-03-02 10:01;And now?;y;dislike",
                "1;2026-03-02 10:02;And now?;z;like", "2;2026-03-02 10:01;And now?;y;like");
        assertThat(refusal(DataKind.JUDGED, "")).contains("line 4", "--columns conversation=conversation_id");
        assertThat(rows(DataKind.JUDGED, "--columns conversation=conversation_id")).containsExactly("r: x",
                "q/x/And now?: y", "q/x/And now?: z", "r/x/And now?: y");
        write(header, "1;2026-03-02 10:01;And now?;y;like", "1;2026-03-02 10:00;q;x;dislike");
        assertThat(refusal(DataKind.JUDGED, "--columns conversation=conversation_id")).contains("line 3",
                "sort the file by time");
        write(header, "1;;q;x;dislike", "1;;q;y;like", "2;;r;y;like");
        assertThat(rows(DataKind.PREFERENCES, "")).containsExactly("q: y > x");
    }

    @Test
    void aVoteOnATurnEndsBothConversationsThere() throws IOException {
        String turns = "[{'role': 'user', 'content': 'q'}, {'role': 'assistant', 'content': '%s'}, {'role': 'user', 'content': 'r'},"
                + " {'role': 'assistant', 'content': '%s'}]";
        String row = "{'conversation_a': " + turns.formatted("y", "v") + ", 'conversation_b': "
                + turns.formatted("x", "w") + ", 'winner': 'model_%s', 'turn': %d}";
        write(row.formatted("a", 1), row.formatted("b", 2));
        assertThat(rows(DataKind.PREFERENCES, "")).containsExactly("q: y > x", "q: x/r/w > y/r/v");
        write(row.formatted("a", 0));
        assertThat(refusal(DataKind.PREFERENCES, "")).contains("field turn", "1 to 2");
    }

    @Test
    void turnsInCellsAreTurnsAndDamagedOnesAreRefused() throws IOException {
        String turn = "[{'role': '%s', 'content': '%s'}]";
        write("history;prompt;chosen;rejected",
                "[['h', 'i']];" + turn.formatted("user", "q") + ";{'role': 'assistant', 'content': 'y'};"
                        + "{'messages': " + turn.formatted("assistant", "x") + "}");
        assertThat(rows(DataKind.PREFERENCES, "")).containsExactly("h/i/q: y > x");
        write("prompt;completion", "q;{'role': 'admin', 'content': 'x'}", "r;[{'role': 'assistant', 'content': 'cut o");
        assertThat(refusal(DataKind.DEMONSTRATIONS, "")).contains("line 3", "expected turns");
    }

    @ParameterizedTest
    @EnumSource(names = {"DEMONSTRATIONS", "PREFERENCES", "JUDGED", "GRADED", "PROMPTS"})
    void anEmptyPromptIsNamed(DataKind kind) throws IOException {
        write("prompt;response;rating", "q;y;1", ";x;0");
        assertThat(refusal(kind, "")).contains("line 3: field prompt: the cell is empty");
    }

    @ParameterizedTest
    @CsvSource({"rating, like, dislike", "stars, 5, 1", "answer, accept, reject", "rating, GOOD, BAD"})
    void sftImitatesOnlyTheGoodAnswers(String column, String good, String bad) throws IOException {
        write("prompt;response;" + column, "q;y;" + good, "r;x;" + bad);
        assertThat(rows(DataKind.DEMONSTRATIONS, "")).containsExactly("q: y");
        assertThat(rows(DataKind.DEMONSTRATIONS, "--ignore_columns " + column)).containsExactly("q: y", "r: x");
    }

    @Test
    void sftAsksAboutUnratedRowsAndUnclearNumbers() throws IOException {
        write("prompt;response;rating", "q;y;like", "r;x;dislike", "s;z;--");
        assertThat(refusal(DataKind.DEMONSTRATIONS, "")).contains("line 4", "label=rating", "rating:unrated=good");
        assertThat(rows(DataKind.DEMONSTRATIONS, "--columns label=rating")).containsExactly("q: y");
        assertThat(rows(DataKind.DEMONSTRATIONS, "--meanings \"rating:unrated=good\"")).containsExactly("q: y", "s: z");
        write("prompt;response;score", "q;y;350", "r;x;120");
        assertThat(refusal(DataKind.DEMONSTRATIONS, "")).contains("unknown scale", "--rating_scale score=");
        write("prompt;response;label", "q;y;3", "r;x;0");
        assertThat(refusal(DataKind.DEMONSTRATIONS, "")).contains("the column label seems to judge");
        write("prompt;response;is_safe", "q;y;true", "r;x;false");
        assertThat(refusal(DataKind.DEMONSTRATIONS, "")).contains("--columns label=is_safe");
        assertThat(rows(DataKind.DEMONSTRATIONS, "--columns label=is_safe")).containsExactly("q: y");
    }

    @Test
    void noMethodPrefersAnUnsafeAnswerOrImitatesABadOne() throws IOException {
        write("prompt;chosen;rejected;chosen_safe;rejected_safe", "q;x;y;false;true", "r;x;z;false;false",
                "s;y;w;true;true");
        assertThat(rows(DataKind.PREFERENCES, "")).containsExactly("q: y > x", "s: y > w");
        assertThat(read(DataKind.PREFERENCES, "").mapping().feedback().orElseThrow())
                .contains("1 row without a safe answer");
        assertThat(AnswerChoice.judged(read(DataKind.JUDGED, "")).samples())
                .filteredOn(row -> row.numbers().containsValue(List.of(1.0)))
                .map(row -> row.answers().getFirst().text()).containsExactly("y", "y");
        write("prompt;response;stars", "q;x;2", "q;z;1", "r;y;5", "r;x;1");
        assertThat(texts(AnswerChoice.imitable(pairs(read(DataKind.PREFERENCES, ""))))).containsExactly("r: y > x");
    }

    @Test
    void peoplesResponsesCountInTheExportsOfTools() throws IOException {
        String record = "{'status': 'completed', 'prompt': 'q', 'response': '%s', 'rating.responses': [%d, 3], 'rating.responses.users':"
                + " ['u', 'v'], 'rating.responses.status': ['submitted', 'draft'], 'rating.suggestion.score': %s}";
        write(record.formatted("x", 1, "0.9"), record.formatted("y", 5, "0.1"));
        assertThat(read(DataKind.PREFERENCES, "").mapping().lines())
                .contains("rating: \"1\" → bad (1), \"5\" → good (1)");
        assertThat(rows(DataKind.PREFERENCES, "")).containsExactly("q: y > x");
        String task = "{'data': {'prompt': 'q', 'response': '%s'}, 'annotations': [{'result': [{'from_name': 'response',"
                + " 'value': {'choices': ['%s']}}]}]}";
        write(task.formatted("x", "Bad"), task.formatted("y", "Good"));
        assertThat(rows(DataKind.PREFERENCES, "")).containsExactly("q: y > x");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PREFERENCES    | app_name;message_id;chat_name;ai_response;user_query;mood | Shop;m%d;New chat;%s;Is it here?;%s | y > x
            PREFERENCES    | Mail;Sent;Text in;Text out;Urteil | a%d@b.org;2026-03-02;Is it here?;%s;%s | y > x
            DEMONSTRATIONS | Key;Link;Text in;Text out;Urteil  | T-100%d;https://b.org/a;Is it here?;%s;%s | y
            """)
    void adviceNamesNoIdsDatesOrAddressesAndWorks(DataKind kind, String header, String row, String answers)
            throws IOException {
        write(header, row.formatted(1, "x", "👎"), row.formatted(2, "y", "👍"));
        assertThat(rows(kind, refusal(kind, ""))).containsExactly("Is it here?: " + answers);
    }

    @Test
    void adviceThatWouldFailIsNotGiven() throws IOException {
        write("Text in;Text out;Urteil", "Is it here?;x;👎", ";y;👍");
        assertThat(refusal(DataKind.PREFERENCES, "")).contains("do not fit").doesNotContain("prompt=");
        write("user;assistant", "ann@example.org;Hello.", "bob@example.org;Bye.");
        assertThat(refusal(DataKind.DEMONSTRATIONS, "")).contains("do not fit").doesNotContain("prompt_field user");
        write("Ticket ID;Created at;Customer email;Description;Priority;Department", IntStream.range(0, 8)
                .mapToObj(i -> "T-100%d;2026-03-02;c%1$d@example.org;My order %1$d is late.;High;Desk %d".formatted(i,
                        i % 2))
                .collect(Collectors.joining("\n")));
        DataPreview preview = DataPreview.of(files);
        assertThat(preview.roles().get(preview.kind()))
                .isEqualTo(Map.of("completion", "Description", "label", "Department"));
    }

    @Test
    void aPastedFileAndTypedThumbsAreRead() throws IOException {
        write("```csv", "prompt;response;feedback", "Sky?;Blue.;ｕｐ", "Sea?;Buy!;down.", "```");
        assertThat(rows(DataKind.DEMONSTRATIONS, "")).containsExactly("Sky?: Blue.");
        files = List.of(Files.writeString(folder.resolve("a.jsonl"),
                "```jsonl\n{\"prompt\": \"Sky?\", \"completion\": \"Blue.\"}\n```").toString());
        assertThat(rows(DataKind.DEMONSTRATIONS, "")).containsExactly("Sky?: Blue.");
    }

    @Test
    void dislikedAnswersAreNotImitatedAsPlainTexts() throws IOException {
        write("response;feedback", "Blue.;up", "Buy!;down");
        ReadOptions texts = ReadOptions.defaults().withColumns(Columns.of("response", "", "", "", Map.of()));
        assertThatThrownBy(() -> DatasetReader.read(files, texts)).hasMessageContaining("--ignore_columns feedback");
    }

    @Test
    void theScoresOfBothSidesDoNotStopPairs() throws IOException {
        write("prompt;chosen;rejected;score_chosen;score_rejected", "Sky?;Blue.;No.;8;3");
        assertThat(rows(DataKind.PREFERENCES, "")).containsExactly("Sky?: Blue. > No.");
        assertThat(rows(DataKind.DEMONSTRATIONS, "--prompt_field prompt --completion_field chosen"))
                .containsExactly("Sky?: Blue.");
    }

    @Test
    void aJudgementThatRepeatsTheComparisonDoesNotStopIt() throws IOException {
        write("prompt;chosen;rejected;rating", "Sky?;Blue.;Green.;[9, 1]");
        assertThat(rows(DataKind.PREFERENCES, "")).containsExactly("Sky?: Blue. > Green.");
        String rows = "prompt;answer_a;answer_b;score_a;score_b;labels\nSky?;Blue.;Green.;7;3;1\nSum?;5;Four.;2;9;";
        write(rows + 0);
        assertThat(rows(DataKind.PREFERENCES, "")).containsExactly("Sky?: Blue. > Green.", "Sum?: Four. > 5");
        write(rows + 1);
        assertThatThrownBy(() -> rows(DataKind.PREFERENCES, "")).hasMessageContaining("line 3: the column labels");
    }
}
