package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.Main;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.text.data.file.JsonText;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** {@code hone rlhf} with a rater, and with the user's own models and rules. A rule stands in for people. */
@Tag("slow")
class RlhfRoundsTest {
    private static final String RULE = "length(target=40,unit=characters)";
    private static final String SHORT = " --chat_template none --dtype fp32 --threads 1 --tensorboard false --verdict false"
            + " --per_device_train_batch_size 8 --num_generations 4 --max_completion_length 4 --comparisons 8"
            + " --answer_temperature 1 --verbose true";
    private static final String GATED = " --max_steps 2 --gate_accuracy 1e-9 --fail_if_length_suffices false";
    /** The untrained model never ends an answer. */
    private static final String RATED = GATED + " --keep_truncated true";

    @TempDir
    static Path common;
    @TempDir
    Path out;
    private static String prompts;
    private static String pairs;
    private static Path first;
    private static String firstLog;

    @BeforeAll
    static void runOneRoundWithPreferences() throws IOException {
        prompts = " --prompts " + Files.write(common.resolve("prompts.jsonl"), IntStream.range(0, 80)
                .mapToObj(i -> "{\"prompt\": \"Ask %d:\", \"answer\": \"no\", \"level\": %d}".formatted(i, i % 2))
                .toList());
        pairs = " --preferences " + TinyRlhf.in(common).pairs();
        first = common.resolve("first");
        firstLog = finish(first,
                prompts + pairs + RATED + " --rater " + RULE + " --ratings 60 --rounds 1 --imitate_rated");
    }

    private static Cli rlhf(Path out, String flags) {
        return Cli.run(("rlhf --model " + Cli.MODEL + " --out " + out + SHORT + flags).split(" "));
    }

    private static String finish(Path out, String flags) {
        Cli cli = rlhf(out, flags);
        assertThat(cli.code()).as(cli.err()).isZero();
        return cli.err() + cli.out();
    }

    private static PipelinePlan plan(Path out) {
        return new PipelinePlan(out.resolve("pipeline.yaml"), Main.COMMANDS.stages(), Overrides.of(Map.of()));
    }

    private static Map<String, Object> settings(Path out, String stage) {
        PipelinePlan plan = plan(out);
        return plan.stages().get(plan.names().indexOf(stage)).config().toMap();
    }

    private static List<String> paths(Path out, String... files) {
        return Stream.of(files).map(file -> out.resolve(file).toString()).toList();
    }

    private static List<String> texts(Path file, String column) {
        return Results.rows(file, 1000).stream().map(row -> row.path(column).path(0).path("content").asString())
                .toList();
    }

    @Test
    void theRewardModelLearnsPreferencesAndRatingsAndTheGateShowsThePolicysAnswers() {
        assertThat(plan(first).names()).containsExactly("sft", "rate", "imitate", "reward", "gate", "grpo", "compare");
        assertThat(settings(first, "reward")).containsEntry("data",
                paths(first, "data/pairs.jsonl", "rate/rows.jsonl")).containsEntry("similar_prompt_pairs", 0.5);
        assertThat(settings(first, "grpo")).containsEntry("model", first.resolve("imitate/model").toString());
        assertThat(texts(first.resolve("rate/preferred.jsonl"), "completion"))
                .isEqualTo(texts(first.resolve("rate/rows.jsonl"), "chosen"));
        List<String> tested = texts(first.resolve("rate/held-out.jsonl"), "prompt");
        assertThat(tested).isSubsetOf(texts(first.resolve("data/prompts-held-out.jsonl"), "prompt"))
                .doesNotContainAnyElementsOf(texts(first.resolve("data/prompts.jsonl"), "prompt"));
        assertThat(firstLog).contains("up to 60 answers for the training, and 48 for the comparison of 6 models")
                .containsPattern("on the policy's answers: accuracy .* on " + tested.size() + " pairs")
                .doesNotContain("does not use the column");
        assertThat(first.resolve("gate/gate.json")).content().contains("policy_accuracy");
    }

    /** Runs until people must rate, and ranks the answers from Z to A. Returns the number of new ratings. */
    private int rateAfter(String flags, String stage) {
        Cli cli = rlhf(out, flags);
        assertThat(cli.code()).as(cli.err()).isEqualTo(PipelineOutput.WAITING);
        RatingFolder folder = RatingFolder.waiting(out).orElseThrow();
        assertThat(folder.path()).hasFileName(stage);
        assertThat(cli.err()).contains("hone annotate --out " + folder.path());
        return RatingTeamTest.rate(out, Integer.MAX_VALUE, "");
    }

    @Test
    void peopleRateInTwoRoundsAndNoFlagLosesTheirRatings() throws IOException {
        String flags = prompts + RATED
                + " --rater people --rounds 2 --grpo.beta 0.2 --grpo-2.max_steps 1 --group_by level"
                + " --eval_split 16";
        assertThat(rateAfter(flags + " --ratings 120", "rate")).isEqualTo(30);
        assertThat(rateAfter(flags + " --ratings 160 --overwrite", "rate")).isEqualTo(10);
        assertThat(rateAfter(flags + " --ratings 160 --resume", "rate-2")).isEqualTo(40);
        rateAfter(flags + " --ratings 160 --resume", "compare");
        assertThat(finish(out, flags + " --ratings 160 --resume")).contains("grpo-2 (grpo): already done", "by people");

        assertThat(settings(out, "reward-2")).containsEntry("data", paths(out, "rate/rows.jsonl", "rate-2/rows.jsonl"));
        assertThat(settings(out, "gate-2")).containsEntry("policy_data", paths(out, "rate-2/held-out.jsonl"));
        assertThat(settings(out, "rate-2")).containsEntry("model", out.resolve("grpo/model").toString())
                .containsEntry("rival", Cli.MODEL.toString());
        assertThat(settings(out, "grpo-2")).containsEntry("model", Cli.MODEL.toString()).containsEntry("beta", 0.2)
                .containsEntry("max_steps", 1L);
        assertThat(texts(out.resolve("rate-2/rows.jsonl"), "prompt"))
                .doesNotContainAnyElementsOf(texts(out.resolve("rate/rows.jsonl"), "prompt"));
        assertThat(Results.rows(out.resolve("rate/rows.jsonl"), 100)).allMatch(row -> row.has("group")
                && row.at("/chosen/0/content").asString().strip()
                        .compareTo(row.at("/rejected/0/content").asString().strip()) > 0);

        Path log = out.resolve("ratings/rate/annotations.jsonl");
        String stored = Files.readString(log);
        assertThat(rateAfter(flags + " --ratings 180 --seed 5 --overwrite", "rate")).isEqualTo(5);
        assertThat(log).content().startsWith(stored);
    }

    @Test
    void answersThatAreCutOffAreSampledAgainBeforeAnybodyRates() throws IOException {
        Path model = Files.createDirectory(common.resolve("ending"));
        try (Stream<Path> files = Files.list(Cli.MODEL)) {
            for (Path file : files.toList()) { Files.copy(file, model.resolve(file.getFileName())); }
        }
        int tokens = JsonText.MAPPER.readTree(model.resolve("config.json")).path("vocab_size").asInt();
        Results.replace(model.resolve("generation_config.json"), // about half of the answers then end
                Map.of("eos_token_id", IntStream.range(0, tokens / 6).map(i -> 6 * i).boxed().toList()));
        List<Long> truncated = Stream.of(true, false).map(keep -> {
            Cli waiting = Cli.run(("rlhf --model " + model + " --out " + out + SHORT + prompts
                    + " --rater people --ratings 200 --overwrite --keep_truncated " + keep).split(" "));
            assertThat(waiting.code()).as(waiting.err()).isNotEqualTo(2);
            return RatingFolder.waiting(out).orElseThrow().asked().stream().flatMap(set -> set.answers().stream())
                    .filter(AnswerSet.Answer::truncated).count();
        }).toList();
        assertThat(truncated.getLast()).isLessThan(truncated.getFirst() / 2);
    }

    @Test
    void aGateThatCouldFailByChanceSaysSoAndItsRemedyKeepsTheRatings() throws IOException {
        String flags = prompts + " --rater " + RULE + " --ratings 160 --max_steps 1 --keep_truncated true"
                + " --fail_if_length_suffices false --reward.learning_rate 1e-9 --gate_accuracy ";
        assertThat(rlhf(out, flags + 1).refusal()).contains("below gate_accuracy. Rate more");
        String ratings = Files.readString(out.resolve("ratings/rate/ratings.jsonl"));
        double accuracy = JsonText.MAPPER.readTree(out.resolve("gate/gate.json")).path("accuracy").asDouble();
        assertThat(rlhf(out, flags + (accuracy + 0.01) + " --resume").refusal()).contains("set gate_accuracy lower");
        assertThat(finish(out, flags + accuracy + " --resume")).contains("reward: already done", "judged by the rater");
        assertThat(out.resolve("ratings/rate/ratings.jsonl")).hasContent(ratings);
    }

    @Test
    void pairsThatTeachNothingEndWithTheirCause() {
        String flags = prompts + " --rater exact_match --ratings 40 --rounds 1 --overwrite";
        assertThat(rlhf(out, flags).refusal()).contains("are cut off", "--keep_truncated true", "was not asked");
        assertThat(rlhf(out, flags + RATED + " --rate.temperature 1e-6").refusal()).contains("have equal answers",
                "Raise --rate.temperature");
        assertThat(out.resolve("ratings/rate")).doesNotExist();
        assertThat(rlhf(out, flags + RATED).refusal()).contains("only 0 of 20", "are ties", "finer scores");
        assertThat(out.resolve("ratings/rate/ratings.jsonl")).isNotEmptyFile();
        assertThat(out.resolve("reward")).doesNotExist();
    }

    @Test
    void aRaterAsTheRewardHasTheProtectionsAndStaysWithinItsRatings() {
        String flags = prompts + " --rater " + RULE + " --rater_as_reward --ratings 60";
        assertThat(rlhf(out, flags + " --max_steps 4").refusal()).contains("ratings", "at least 64");
        assertThat(finish(out, flags)).contains("up to 56 answers for the training");
        assertThat(plan(out).names()).containsExactly("grpo", "compare");
        assertThat(settings(out, "grpo")).containsEntry("max_steps", 3L).containsEntry("beta", 0.05)
                .containsEntry("outlier_penalty", 4.0).containsEntry("stop_on_collapse", true);
    }

    @Test
    void aGivenRewardModelIsGatedAndRulesReadTheColumnsOfThePrompts() {
        String model = first.resolve("reward/model").toString();
        String flags = prompts + " --reward_model " + model + " --reward exact_match " + RULE + ":0.1";
        assertThat(finish(out, pairs + " --write_only --grpo.reward_model " + model)).contains("Give --reward_model");
        finish(out, flags + " --write_only --overwrite");
        assertThat(plan(out).names()).containsExactly("grpo", "compare");

        assertThat(finish(out, flags + pairs + GATED + " --skip sft --overwrite")).contains("exact_match");
        assertThat(plan(out).names()).containsExactly("gate", "grpo", "compare")
                .allMatch(stage -> model.equals(settings(out, stage).get("reward_model")));
        assertThat(settings(out, "grpo")).containsEntry("model", Cli.MODEL.toString());
        JsonNode row = Results.rows(out.resolve("data/prompts-held-out.jsonl"), 1).getFirst();
        assertThat(row.path("level").isInt()).isTrue();
        assertThat(out.resolve("pipeline.html")).content().contains("exact_match");
    }

    @Test
    void usersWithoutRatingsGetDirections() throws IOException {
        Path lines = Files.write(common.resolve("lines.txt"), List.of("Why?", "How?"));
        for (String flags : List.of("", prompts, " --data " + lines, " --judge x", " --preferences " + lines)) {
            assertThat(rlhf(out, flags).refusal()).contains("--rater people", "hone annotate", "hone generate --pairs");
        }
        assertThat(rlhf(out, " --rater people --prompts " + lines).refusal()).contains("the prompts are too few");
    }

    @Test
    void contradictionsAreReportedTogether() {
        assertThat(rlhf(out, pairs + " --skip gate --rounds 2 --reward lenght").refusal())
                .contains("3 mistakes", "Add --rater", "Did you mean length");
        assertThat(rlhf(out, " --rater people --rater_as_reward").refusal()).contains("automatic rater",
                "--prompts FILE");
        assertThat(Cli.run("pipeline", first.resolve("pipeline.yaml").toString(), "--reward.data", "stage rate/x.jsonl")
                .refusal()).contains("held-out.jsonl");
    }
}
