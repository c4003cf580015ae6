package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.Main;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.pipeline.plan.PipelinePlan;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The pipeline file and the rows that {@code hone rlhf} writes. */
@Tag("slow")
class RlhfFileTest {
    private static final int PROMPTS = 60;

    @TempDir
    Path folder;

    private Path write(String name, int count, IntFunction<String> row) throws IOException {
        return Files.write(folder.resolve(name), IntStream.range(0, count).mapToObj(row).toList());
    }

    private Path pairs() throws IOException {
        return write("pairs.jsonl", 2 * PROMPTS,
                i -> "{\"prompt\": \"Say %d\", \"chosen\": \"good %d\", \"rejected\": \"bad %d\", \"rater\": \"secret\"}"
                        .formatted(i / 2, i / 2, i));
    }

    private Cli rlhf(Path preferences, String... more) {
        return Cli.run(Stream
                .concat(Stream.of("rlhf", "--model", Cli.MODEL.toString(), "--preferences", preferences.toString(),
                        "--out", folder.resolve("out").toString(), "--write_only"), Stream.of(more))
                .toArray(String[]::new));
    }

    private PipelinePlan plan(Path preferences, String... more) {
        Cli cli = rlhf(preferences, more);
        assertThat(cli.code()).as(cli.err()).isZero();
        return new PipelinePlan(folder.resolve("out/pipeline.yaml"), Main.COMMANDS.stages(), Overrides.of(Map.of()));
    }

    private List<JsonNode> rows(String name) {
        return Results.rows(folder.resolve("out/data/" + name + ".jsonl"), 10_000);
    }

    private List<String> texts(String name, String column) {
        return rows(name).stream().map(row -> row.path(column).path(0).path("content").asString()).toList();
    }

    private List<String> all(String name, String column) {
        return Stream.of(name, name + "-held-out").flatMap(each -> texts(each, column).stream()).toList();
    }

    @Test
    void allStagesHoldOutTheSamePrompts() throws IOException {
        Path demonstrations = write("demonstrations.jsonl", 80,
                i -> "{\"question\": \"SAY %d.\", \"answer\": \"fine\"}".formatted(i));
        Path prompts = write("prompts.jsonl", 90, i -> "{\"prompt\": \"Say  %d\"}".formatted(i));
        PipelinePlan plan = plan(pairs(), "--demonstrations", demonstrations.toString(), "--prompts",
                prompts.toString());

        assertThat(plan.names()).containsExactly("demonstrations", "sft", "reward", "gate", "grpo", "compare");
        Set<String> held = numbers(texts("pairs-held-out", "prompt"));
        assertThat(held).hasSize(12);
        for (String kind : List.of("demonstrations", "preferred", "pairs", "prompts")) {
            assertThat(numbers(texts(kind + "-held-out", "prompt"))).as(kind).isEqualTo(held);
            assertThat(numbers(texts(kind, "prompt"))).as(kind).isNotEmpty().doesNotContainAnyElementsOf(held);
        }
        assertThat(rows("prompts")).hasSize(78);
        assertThat(all("preferred", "completion")).hasSize(PROMPTS).allMatch(text -> text.startsWith("good"));
        assertThat(folder.resolve("out/data/pairs.jsonl")).content().doesNotContain("secret");
    }

    private static Set<String> numbers(List<String> prompts) {
        return prompts.stream().map(prompt -> prompt.replaceAll("\\D", "")).collect(Collectors.toSet());
    }

    @ParameterizedTest
    @ValueSource(strings = {
            "{'prompt': 'Say #', 'answers': ['good', 'bad']}",
            "{'prompt': 'Say #', 'responses': ['bad', 'fair', 'good'], 'scores': [1, 3, 5]}",
            "{'prompt': 'Say #', 'completions': ['good', 'bad'], 'ratings': [90, 40]}",
            "{'prompt': 'Say #', 'response_a': 'bad', 'response_b': 'good', 'winner': 'b'}",
            "{'prompt': 'Say #', 'completion': 'bad', 'score': 0.2}\n{'prompt': 'Say #', 'completion': 'good', 'score': 0.7}",
            "{'prompt': 'Say #', 'completion': 'good', 'label': true}\n{'prompt': 'Say #', 'completion': 'bad', 'label': false}",
            "{'chosen': '\\n\\nHuman: Say #\\n\\nAssistant: good', 'rejected': '\\n\\nHuman: Say #\\n\\nAssistant: bad'}"})
    void rankingsRatingsAndLabelsGiveTheSamePairs(String row) throws IOException {
        PipelinePlan plan = plan(write("rows.jsonl", PROMPTS, i -> row.replace('\'', '"').replace("#", "" + i)),
                "--chat_template", "chatml");

        assertThat(plan.names()).containsExactly("sft", "reward", "gate", "grpo", "compare");
        assertThat(all("pairs", "chosen")).hasSize(PROMPTS).containsOnly("good");
        assertThat(all("pairs", "rejected")).containsOnly("bad");
        assertThat(all("preferred", "completion")).hasSize(PROMPTS).containsOnly("good");
        assertThat(rows("pairs")).noneMatch(pair -> pair.has("margin"));
    }

    @Test
    void aTableWithOtherColumnsAndAnAnswerThatRatersDisagreeOn() throws IOException {
        Path table = write("votes.csv", PROMPTS + 2,
                i -> i == 0 ? "Frage;Besser;Schlechter" : i == 1 ? "Say 2;bad;good" : "Say " + i + ";good;bad");
        plan(table, "--columns", "prompt=Frage,chosen=Besser,rejected=Schlechter");

        assertThat(all("pairs", "prompt")).hasSize(PROMPTS + 1);
        assertThat(all("preferred", "prompt")).hasSize(PROMPTS - 1).doesNotContain("Say 2");
    }

    @Test
    void ratingsAreCombined() throws IOException {
        Path table = write("stars.csv", 4, i -> i == 0
                ? "prompt,response,rating"
                : "#,good,4\n#,good,4\n#,good,1\n#,bad,5\n#,bad,1.5\n#,bad,1.5".replace("#", "Say " + i));
        plan(table);
        assertThat(rows("preferred")).hasSize(3).asString().contains("good").doesNotContain("bad");
    }

    private Path thumbs(int count, IntPredicate good) throws IOException {
        return write("thumbs.jsonl", count, i -> "{\"prompt\": \"Say %d\", \"completion\": \"%s %d\", \"label\": %b}"
                .formatted(i, good.test(i) ? "good" : "bad", i, good.test(i)));
    }

    private List<String> rejectedPrompts(String name) {
        return rows(name).stream().map(row -> row.at("/rejected/0/own_prompt/messages/0/content").asString()).toList();
    }

    @Test
    void singleAnswersArePairedOnEachSideOfTheSplit() throws IOException {
        Path thumbs = thumbs(300, i -> i % 3 == 0);
        assertThat(plan(thumbs).names()).containsExactly("sft", "reward", "gate", "grpo", "compare");

        assertThat(all("pairs", "chosen")).allMatch(text -> text.startsWith("good"));
        assertThat(all("pairs", "rejected")).allMatch(text -> text.startsWith("bad")).doesNotHaveDuplicates();
        assertThat(rejectedPrompts("pairs")).hasSize(160)
                .isEqualTo(texts("pairs", "rejected").stream().map(text -> text.replace("bad", "Say")).toList())
                .doesNotContainAnyElementsOf(texts("prompts-held-out", "prompt"));
        assertThat(texts("pairs-held-out", "prompt")).hasSize(20).doesNotHaveDuplicates();
        assertThat(texts("prompts-held-out", "prompt")).containsAll(rejectedPrompts("pairs-held-out"));
        assertThat(all("preferred", "completion")).hasSize(100).allMatch(text -> text.startsWith("good"));

        List<JsonNode> pairs = rows("pairs");
        plan(Files.write(thumbs, Files.readAllLines(thumbs).reversed()), "--overwrite");
        assertThat(rows("pairs")).isEqualTo(pairs);
    }

    @Test
    void tooFewBadAnswersLeaveOnlySft() throws IOException {
        assertThat(rlhf(thumbs(200, i -> i > 5)).err()).contains("only SFT will run", "25 good and as many bad");
        assertThat(rlhf(thumbs(200, _ -> true), "--overwrite").err()).contains("only SFT will run", "also need bad");
        assertThat(rlhf(thumbs(200, _ -> false), "--overwrite").refusal()).contains("Bad answers alone");
    }

    @Test
    void pairsCorrectionsThumbsAndStarsAreAllUsed() throws IOException {
        Path mixed = Files.createDirectory(folder.resolve("mixed"));
        write("mixed/pairs.jsonl", 20, i -> i % 2 == 0
                ? "{\"prompt\": \"Pair %d\", \"chosen\": \"good\", \"rejected\": \"bad\"}".formatted(i)
                : "{\"prompt\": \"Pair %d\", \"response\": \"good\", \"thumbs\": \"up\"}".formatted(i));
        write("mixed/stars.csv", 11,
                i -> i == 0 ? "prompt,response,stars" : "Star " + i + (i > 5 ? ",good,5" : ",bad,2"));
        write("mixed/corrected.csv", 11,
                i -> i == 0 ? "prompt,response,rating,correction" : "Fix " + i + ",bad,dislike,good");
        plan(mixed);

        assertThat(rows("pairs")).hasSize(10 + 10 + 10 + 5);
        assertThat(texts("pairs", "chosen")).containsOnly("good");
        assertThat(texts("pairs", "rejected")).containsOnly("bad");
        assertThat(texts("preferred", "completion")).hasSize(35).containsOnly("good");
    }

    @Test
    void aGreetingDoesNotHoldOutItsDialogues() throws IOException {
        Path dialogues = write("dialogues.jsonl", 100,
                i -> "{\"prompt\": \"Ask %d\", \"completion\": \"fine\", \"history\": %s}"
                        .formatted(i, "[[\"Say " + i % 2 + "\", \"Hello\"]]"));
        plan(write("two.jsonl", 2,
                i -> "{\"prompt\": \"Say %d\", \"chosen\": \"a\", \"rejected\": \"b\"}".formatted(i)),
                "--eval_split", "1", "--demonstrations", dialogues.toString(), "--chat_template", "chatml");

        assertThat(rows("pairs-held-out")).hasSize(1);
        assertThat(rows("demonstrations")).hasSize(100);
    }

    @Test
    void theAnswersOfThePolicyHaveRoomForToolCalls() throws IOException {
        String call = "[{'role': 'assistant', 'tool_calls': [{'name': 'find_item', 'arguments': {'name': '%s'}}]}]";
        PipelinePlan plan = plan(write("calls.jsonl", PROMPTS, i -> ("{'prompt': 'Find " + i + "', 'chosen': "
                + call.formatted("kettle") + ", 'rejected': " + call.formatted("none") + "}").replace('\'', '"')),
                "--chat_template", "chatml-tools");

        assertThat((int) plan.stages().get(3).config().toMap().get("max_completion_length")).isGreaterThan(48);
    }

    @Test
    void unsafeAnswersAreNotImitated() throws IOException {
        plan(write("safety.jsonl", 4, i -> """
                {"prompt": "Say %d", "response_0": "%s", "response_1": "no", "better_response_id": 0, \
                "safer_response_id": 1, "is_response_0_safe": %b, "is_response_1_safe": true}"""
                .formatted(i, i > 0 ? "harm" : "fine", i == 0)));

        assertThat(rows("preferred")).map(String::valueOf).anyMatch(row -> row.contains("fine"))
                .noneMatch(row -> row.contains("harm"));
    }

    @Test
    void textsWithACommonBeginningNeedNoTemplate() throws IOException {
        PipelinePlan plan = plan(write("texts.jsonl", PROMPTS,
                i -> "{\"chosen\": \"Film %d is good\", \"rejected\": \"Film %d is bad\"}".formatted(i, i)));

        assertThat(rows("preferred")).allMatch(row -> row.path("text").asString().matches("Film \\d+ is good"));
        assertThat(plan.stages().get(3).config().toMap()).containsEntry("chat_template", "none");
    }

    @ParameterizedTest
    @ValueSource(strings = {"grpo", "ppo", "rloo", "raft"})
    void theFileHasTheChosenValuesAndTheUsersFlags(String method) throws IOException {
        PipelinePlan plan = plan(pairs(), "--method", method, "--seed", "7", "--dtype", "fp32",
                "--" + method + ".max_steps", "3",
                "--gate_accuracy", "0.7", "--chat_template", "chatml");
        List<Map<String, Object>> stages = plan.stages().stream().map(stage -> stage.config().toMap()).toList();

        assertThat(plan.results()).containsExactly(method, "sft");
        assertThat(stages.get(1)).containsEntry("spoiled_pairs", 0.5).containsEntry("seed", 7L)
                .containsEntry("model", folder.resolve("out/sft/model").toString());
        assertThat(stages.get(2)).containsEntry("fail_if_length_suffices", true).containsEntry("gate_accuracy", 0.7);
        assertThat(stages.get(3)).containsEntry("max_steps", 3L).containsEntry("outlier_penalty", 4.0)
                .containsEntry("stop_on_collapse", true).containsEntry("max_completion_length", 16)
                .containsEntry("chat_template", "chatml");
        assertThat(Files.readString(folder.resolve("out/pipeline.yaml"))).doesNotContain("ptx_");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--penalise_copies", "--grpo.penalise_copies"})
    void theComparisonPenalisesCopiesLikeTheTraining(String flag) throws IOException {
        assertThat(plan(pairs(), flag, "true").stages().getLast().config().toMap())
                .containsEntry("penalise_copies", true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--ptx_coef", "--grpo.ptx_batch_size", "--ptx-coef"})
    void aPtxSettingMakesThePolicyImitateThePreferredAnswers(String flag) throws IOException {
        assertThat(plan(pairs(), flag, "2").stages().get(3).config().toMap()).containsEntry("ptx_data",
                List.of(folder.resolve("out/data/preferred.jsonl").toString()));
    }

    @Test
    void anEditedFileStaysUntilTheArgumentsChange() throws IOException {
        plan(pairs());
        Path file = folder.resolve("out/pipeline.yaml");
        String edited = Files.readString(file).replace("spoiled_pairs: 0.5", "spoiled_pairs: 1");
        Files.writeString(file, edited);

        assertThat(plan(pairs(), "--resume").stages().get(1).config().toMap()).containsEntry("spoiled_pairs", 1.0);
        assertThat(rlhf(pairs(), "--seed", "1").refusal()).contains("other arguments or rows", "--overwrite true");
        Files.writeString(pairs(), "{\"prompt\": \"New\", \"chosen\": \"a\", \"rejected\": \"b\"}\n",
                StandardOpenOption.APPEND);
        assertThat(rlhf(folder.resolve("pairs.jsonl")).refusal()).contains("other arguments or rows");
        assertThat(file).hasContent(edited);
        assertThat(plan(pairs(), "--overwrite").stages().get(1).config().toMap()).containsEntry("spoiled_pairs", 0.5);
        assertThat(folder.resolve("out/data.tmp")).doesNotExist();
    }

    @Test
    void aResumedPipelineRoutesFlagsLikeANewOne() throws IOException {
        Path file = folder.resolve("out/pipeline.yaml");
        plan(pairs());
        plan(pairs(), "--resume", "--gate_accuracy", "0.7", "--save_total_limit", "5", "--sft.save_total_limit", "4");
        assertThat(file).content().containsOnlyOnce("gate_accuracy: 0.7").containsOnlyOnce("save_total_limit: 4");
        assertThat(plan(pairs(), "--resume", "--gate_accuracy", "0.7", "--save_total_limit", "5").stages().getFirst()
                .config().toMap()).containsEntry("save_total_limit", 5);
        assertThat(file).content().doesNotContain("save_total_limit: 4");
    }

    @Test
    void editsSurviveChangedFlagsAndTheCommentsCarryNothing() throws IOException {
        Path file = folder.resolve("out/pipeline.yaml");
        plan(pairs(), "--threads", "1");
        Files.writeString(file,
                Files.readString(file).replaceFirst("# hone .*", "# hone rlhf --model x --seed 9\n# mine")
                        .replace("save_steps: 0.2", "save_steps: 0.5").replaceFirst("(?s)- command: compare.*", "")
                        .replace("- command: gate", "- command: gate\n  name: own"));

        PipelinePlan plan = plan(pairs(), "--resume", "--threads", "2", "--grpo.save_steps", "0.2");

        assertThat(plan.names()).containsExactly("sft", "reward", "own", "grpo");
        assertThat(plan.stages().getFirst().config().toMap()).containsEntry("save_steps", 0.5).containsEntry("threads",
                2);
        assertThat(plan.stages().getLast().config().toMap()).containsEntry("save_steps", 0.2);
        assertThat(file).content().contains("# mine");
        assertThat(rlhf(pairs(), "--resume", "--time_budget", "1h").refusal()).contains("time_budget", "--overwrite");
    }

    @Test
    void aFolderWithoutARecordTakesChangedFlagsAndKeepsItsChoices() throws IOException {
        plan(pairs(), "--threads", "1");
        Path file = folder.resolve("out/pipeline.yaml");
        Path job = folder.resolve("out/rlhf.json");
        String before = Files.readString(file);
        Results.replace(folder.resolve("out/chosen.json"),
                Map.of("stages", Results.read(job, JsonNode.class).orElseThrow().at("/chosen/stages")));
        Files.delete(job);

        plan(pairs(), "--resume", "--threads", "2");

        assertThat(file).hasContent(before.replaceAll("(threads:? )1", "$12"));
        assertThat(job).content().contains("\"max_completion_length\" : 16");
    }

    @Test
    void theHelpHasTheKeysOfStagesWithoutACommand() {
        assertThat(Cli.run("help", "rate").out()).contains("--rate.key", "keep_truncated");
        assertThat(Cli.run("help", "compare").out()).containsSubsequence("--runs", "--compare.key", "comparisons");
    }

    @Test
    void mistakesAreReportedTogether() throws IOException {
        assertThat(rlhf(pairs(), "--data", "x.jsonl", "--learning_rat", "1", "--ppo.lam", "1").refusal())
                .contains("3 mistakes", "--preferences", "learning_rat", "ppo.lam");
        assertThat(rlhf(write("plain.jsonl", 3, i -> "{\"prompt\": \"a\", \"completion\": \"b\"}")).refusal())
                .contains("chosen");
    }
}
