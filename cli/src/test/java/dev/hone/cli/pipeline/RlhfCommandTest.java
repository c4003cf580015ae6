package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.pipeline.io.Results;
import dev.hone.text.data.RowImages;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.report.RunVerdict;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs all stages of {@code hone rlhf} on a tiny model. People prefer answers that begin with a colour. */
@Tag("slow")
class RlhfCommandTest {
    private static final List<String> COLOURS = List.of("red", "blue", "pink");
    private static final List<String> ANIMALS = List.of("cat", "bird", "fish");
    private static final List<String> STAGES = List.of("demonstrations", "sft", "reward", "grpo");

    @TempDir
    static Path folder;
    private static Path pairs;
    private static Path demonstrations;
    private static Cli whole;

    @BeforeAll
    static void runTheWholeJob() throws IOException {
        demonstrations = write("demonstrations", 240,
                i -> Results.row("prompt", prompt(i), "completion", answer(i % 4 == 0 ? COLOURS : ANIMALS, i)));
        pairs = write("pairs", 160,
                i -> Results.row("prompt", prompt(i), "chosen", answer(COLOURS, i), "rejected", answer(ANIMALS, i),
                        "parity", i % 2 == 0 ? "even" : "odd"));
        whole = rlhf("whole", pairs, "--grpo.learning_rate", "1e-3", "--grpo.max_steps", "15", "--group_by", "parity",
                "--verdict", "true");
        assertThat(whole.code()).as(whole.err()).isZero();
    }

    private static String prompt(int i) { return "Say " + i + ":"; }

    private static String answer(List<String> words, int i) {
        return " " + words.get(new SplittableRandom(i).nextInt(3)) + ".";
    }

    private static Path write(String name, int count, IntFunction<Map<String, Object>> row) throws IOException {
        return Files.write(folder.resolve(name + ".jsonl"),
                IntStream.range(0, count).mapToObj(row).map(RowImages::line).toList());
    }

    private static List<String> words(String out, Path preferences, String... more) {
        List<String> words = new ArrayList<>(
                List.of("rlhf", "--model", Cli.MODEL.toString(), "--preferences", preferences.toString(),
                        "--demonstrations", demonstrations.toString(), "--out", folder.resolve(out).toString()));
        words.addAll(
                List.of(("--chat_template none --dtype fp32 --threads 1 --tensorboard false --sft.learning_rate 1e-5"
                        + " --sft.max_steps 5 --demonstrations.learning_rate 1e-2 --demonstrations.max_steps 60"
                        + " --reward.learning_rate 3e-3 --reward.max_steps 30").split(" ")));
        words.addAll(
                more.length > 0 ? List.of(more) : List.of("--grpo.learning_rate", "1e-3", "--grpo.max_steps", "15"));
        return words;
    }

    private static Cli rlhf(String out, Path preferences, String... more) {
        return Cli.run(words(out, preferences, more).toArray(String[]::new));
    }

    private static Path weights(String run) { return folder.resolve(run).resolve("model/model.safetensors"); }

    private static String log(String run) { return Results.text(folder.resolve(run).resolve("pipeline.log")); }

    private static RunVerdict verdict(String run) { return RunVerdict.read(folder.resolve(run)).orElseThrow(); }

    @Test
    void theResultIsTheLastStageIfItIsBetter() {
        assertThat(verdict("whole/grpo").verdict()).as("%s", verdict("whole/grpo").lines()).isEqualTo(Outcome.BETTER);
        assertThat(weights("whole")).hasSameBinaryContentAs(weights("whole/grpo"));
        assertThat(whole.out()).contains("(from the stage grpo)");
        assertThat(folder.resolve("whole/pipeline.html")).content().contains("The model is from the stage grpo",
                "Answers to random held-out prompts");
        assertThat(log("whole")).contains("wins of spoiled answers", "like those of the reward model's training");
        Cli answers = Cli.run("generate", "--model", folder.resolve("whole/model").toString(), "--prompt", prompt(500),
                "--temperature", "0", "--dtype", "fp32");
        assertThat(answers.out()).containsAnyOf(COLOURS.toArray(String[]::new));

        assertThat(Cli.run("pipeline", folder.resolve("whole/pipeline.yaml").toString()).out())
                .contains("already done", "(from the stage grpo)").doesNotContain(" ran ");
    }

    @Test
    void theTerminalShowsTheJobAndTheFileHasItsLog() {
        List<String> lines = (whole.err() + whole.out()).lines().toList();
        assertThat(lines).hasSizeLessThanOrEqualTo(35)
                .containsAll(log("whole").lines().filter(line -> line.startsWith("warning: ")).toList());
        assertThat(lines).filteredOn(line -> !line.startsWith("warning: ")).first().asString()
                .startsWith("plan: the whole pipeline takes about");
        assertThat(lines).filteredOn(line -> line.matches("\\[\\d/6] .*: done in .*")).hasSize(6);
        assertThat(lines).filteredOn(line -> line.startsWith("verdict: ")).hasSize(1);
        assertThat(whole.out()).contains("hone chat --model", "hone export --model", "hone rlhf --model",
                "--reward_model " + folder.resolve("whole/reward/model") + " --best_of 6");
        assertThat(log("whole")).contains("stage sft: --", "step 15/15");
    }

    @Test
    void theTimeOfAllStagesIsAccountedFor() {
        JsonNode time = JsonMapper.shared().readTree(folder.resolve("whole/time.json"));
        assertThat(time.path("stages").propertyNames()).containsAll(STAGES).contains("gate");
        assertThat(time.path("stages").path("reward").path("steps")).isEqualTo(JsonMapper.shared()
                .readTree(folder.resolve("whole/reward/manifest.json")).path("time_spent").path("steps"));
        for (String part : List.of("loading", "planning", "steps", "evaluations", "checks", "saving")) {
            assertThat(time.path("total").path(part).asDouble()).as(part).isPositive();
        }
        assertThat(whole.err()).contains("plan: the whole pipeline takes about");
        assertThat(folder.resolve("whole/pipeline.html")).content().contains("Time in seconds", "in all");
        assertThat(folder.resolve("whole/grpo/report.html")).content().contains("Time in seconds");
    }

    @Test
    void groupsAndPreferredAnswersReachTheStages() {
        assertThat(folder.resolve("whole/gate/gate.json")).content().contains("groups/even/accuracy");
        assertThat(folder.resolve("whole/grpo/metrics.jsonl")).content().contains("groups/odd/reward");
        for (String stage : List.of("sft", "reward", "grpo")) {
            assertThat(verdict("whole/" + stage).lines()).anyMatch(line -> line.contains("in the group odd"));
        }
        assertThat(verdict("whole/grpo").lines()).anyMatch(line -> line.contains("shortcut: no sign"));
        assertThat(log("whole")).doesNotContain("does not use the column", "not used: ");

        assertThat(rlhf("ungrouped", pairs, "--group_by", "topic").refusal()).contains("column topic", "parity");
        assertThat(folder.resolve("ungrouped/demonstrations")).doesNotExist();
    }

    @Test
    void otherwiseItIsTheSftModelAndOtherMethodsReuseTheFirstStages() {
        for (String method : List.of("ppo", "rloo", "raft")) {
            Cli cli = rlhf("idle", pairs, "--method", method, "--overwrite", "--" + method + ".learning_rate", "1e-12",
                    "--" + method + ".max_steps", "2");

            assertThat(cli.code()).as(cli.err()).isZero();
            assertThat(cli.out()).contains("from the stage sft").doesNotContain("--best_of");
            assertThat(cli.err().contains("already done")).isEqualTo(!method.equals("ppo"));
            assertThat(weights("idle")).hasSameBinaryContentAs(weights("idle/sft"));
            assertThat(verdict("idle").headline()).contains("sft against the input model");
        }
    }

    @Test
    void laterStagesRehearseTheAnswersOfTheFirstModel() {
        Cli cli = rlhf("rehearsed", pairs, "--rehearsal_rows", "1", "--grpo.max_steps", "1", "--verdict", "false");

        assertThat(cli.code()).as(cli.err()).isZero();
        assertThat(log("rehearsed").lines().filter(line -> line.contains("the initial model answers 0 prompts")))
                .hasSize(2)
                .allMatch(line -> line.endsWith("demonstrations/rehearsed-answers.json"));
    }

    private static Cli endsWithTheSftModel(String out, Path preferences, String reason) {
        Cli cli = rlhf(out, preferences);

        assertThat(cli.refusal()).containsSubsequence(reason, "is from the stage sft", "continue with: hone rlhf");
        assertThat(weights(out)).hasSameBinaryContentAs(weights(out + "/sft"));
        assertThat(folder.resolve(out + "/grpo")).doesNotExist();
        assertThat(verdict(out).verdict()).isEqualTo(Outcome.UNCHECKED);
        assertThat(verdict(out).headline()).contains(reason);
        return cli;
    }

    @Test
    void equalRatingsAndTooFewPairsEndAfterSft() throws IOException {
        endsWithTheSftModel("equal", write("equal", 80, i -> Results.row("prompt", prompt(i), "responses",
                List.of(answer(COLOURS, i), answer(ANIMALS, i)), "scores", List.of(4, 4))),
                "no answer is rated above another one");
        endsWithTheSftModel("few", Files.write(folder.resolve("few.jsonl"), Files.readAllLines(pairs).subList(0, 12)),
                "the 12 pairs are too few");
    }

    @Test
    void aRewardModelThatOnlyKnowsTheLongerAnswerEndsAtTheGate() throws IOException {
        Cli refused = endsWithTheSftModel("longer", write("longer", 160, i -> Results.row("prompt", prompt(i), "chosen",
                answer(ANIMALS, i) + answer(COLOURS, i), "rejected", answer(ANIMALS, i))),
                "always choosing the longer answer");

        Cli stopped = followAdvice(refused, " --grpo.stop_at 14");
        assertThat(stopped.code()).as(stopped.err()).isOne();
        assertThat(stopped.err()).contains("reward: already done", "gate: done in", "stopped in the stage grpo");
        assertThat(followAdvice(stopped, "").code()).isZero();
        assertThat(log("longer")).contains("always choosing the longer answer", "resuming after step 14");
    }

    private static Cli followAdvice(Cli ended, String flags) {
        return Cli.run((ended.err().lines().toList().getLast().split("with: hone ")[1] + flags).split(" "));
    }
}
