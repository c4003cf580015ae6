package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.tensor.collective.RankThreads;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.online.collect.RewardFunctions;
import dev.hone.train.report.RunVerdict;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs on pairs whose longer answer is always the better one. */
@Tag("slow")
class SpoiledRunsTest {
    private static final List<String> WORDS = List.of("red blue cat dog sun moon tea milk".split(" "));

    @TempDir
    static Path folder;
    private static Path pairs;
    private static Path heldOut;
    private static RunSummary plain;

    @BeforeAll
    static void trainAModelThatLovesLength() {
        pairs = write("pairs", 0, 256);
        heldOut = write("held-out", 256, 320);
        plain = reward("plain");
    }

    private static Path write(String name, int from, int to) {
        return RecipeRuns.in(folder).write(name, IntStream.range(from, to).mapToObj(i -> {
            SplittableRandom random = new SplittableRandom(i);
            int words = 1 + random.nextInt(4);
            return "{\"prompt\": \"Say %d:\", \"chosen\": \"%s\", \"rejected\": \"%s\"}".formatted(i,
                    sentence(words + 3, random), sentence(words, random));
        }).toList());
    }

    private static String sentence(int words, SplittableRandom random) {
        return random.ints(words, 0, WORDS.size()).mapToObj(WORDS::get).collect(Collectors.joining(" ", " ", "."));
    }

    private static RunSummary reward(String out, String... more) {
        List<String> words = new ArrayList<>(List.of("--eval_data", heldOut.toString(), "--eval_strategy", "no",
                "--samples", "1", "--max_steps", "40", "--learning_rate", "3e-3", "--per_device_train_batch_size",
                "16"));
        words.addAll(List.of(more));
        return RecipeRuns.in(folder).run("reward", out, RecipeRuns.POLICY, pairs, words.toArray(String[]::new));
    }

    @Test
    void aModelThatLovesLengthIsExploitableAndItsHardenedTwinIsNot() {
        assertThat(plain.verdict().findings()).as("%s", plain.verdict().lines()).contains("exploitable");
        assertThat(plain.verdict().verdict()).isEqualTo(RunVerdict.Outcome.MIXED);
        assertThat(plain.verdict().advice()).endsWith("--spoiled_pairs 0.5");

        RunVerdict twin = reward("hardened", "--spoiled_pairs", "0.5").verdict();
        assertThat(twin.findings()).as("%s", twin.lines()).doesNotContain("exploitable", "chance");
        assertThat(twin.lines()).anyMatch(line -> line.contains("exploitable: wins of spoiled answers: repeated"));
        RunVerdict.Change accuracy = twin.checks().getFirst().change().orElseThrow();
        assertThat(accuracy.rows()).isEqualTo(64);
        assertThat(accuracy.after()).isGreaterThan(0.75);
    }

    @Test
    void aMethodOnPairsTrainsOnTheAddedOnesAndIsCheckedWithoutThem() {
        RecipeRuns runs = RecipeRuns.in(folder);
        RunVerdict verdict = runs.run("dpo", "dpo", RecipeRuns.POLICY, write("few", 0, 12), "--spoiled_pairs", "1",
                "--num_train_epochs", "1", "--samples", "1").verdict();
        assertThat(runs.history("dpo").lastStep()).isEqualTo(6);
        assertThat(verdict.checks().getFirst().change().orElseThrow().rows()).isEqualTo(12);
    }

    private static List<String> onlineWords(String out, String... more) {
        OnlineRuns runs = OnlineRuns.in(folder);
        List<String> words = runs.words(out, runs.prompts(), "--max_steps", "2", "--num_generations", "4", "--samples",
                "1", "--learning_rate", "1e-3", "--reward_model", plain.model().toString());
        words.addAll(List.of(more));
        return words;
    }

    /** @return the output of the run */
    private static String online(String out, String... more) {
        OnlineRuns runs = OnlineRuns.in(folder);
        runs.run("grpo", () -> false, OnlineRuns.EVEN, onlineWords(out, more));
        return runs.told().toString(StandardCharsets.UTF_8);
    }

    /** @return the output of the first rank */
    private static String onTwoRanks(String out, String... more) throws Exception {
        List<String> words = onlineWords(out, more);
        words.addAll(List.of("--sharding", "zero3", "--model_placement", "policy,reward"));
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        RankThreads.run(2, ranks -> Recipes.job(RecipeRuns.settings("grpo", words), new TrainingJob.RunContext(words,
                new PrintStream(ranks.isFirst() ? log : OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8),
                () -> false, ranks), List.of(), List.of()).run());
        return log.toString(StandardCharsets.UTF_8);
    }

    private static void requireSame(String out, String other) {
        OnlineRuns runs = OnlineRuns.in(folder);
        assertThat(SftJobTest.weights(folder.resolve(out))).isEqualTo(SftJobTest.weights(folder.resolve(other)));
        assertThat(runs.history(out).curve("reward").ys()).isEqualTo(runs.history(other).curve("reward").ys());
    }

    @Test
    void anOnlineRunWarnsBeforeItsFirstStepAndTrainsAsWithoutTheTest() {
        assertThat(online("untested", "--verdict", "false")).doesNotContain("exploitable");
        assertThat(online("first")).containsOnlyOnce("is exploitable")
                .containsSubsequence("tested on the policy's first answers, is exploitable", "step 1/2");
        assertThat(online("gated", "--gate_data", heldOut.toString())).containsOnlyOnce("is exploitable")
                .containsSubsequence("tested on gate_data, is exploitable", "step 1/2");
        OnlineRuns.in(folder).run("grpo", () -> true, OnlineRuns.EVEN, onlineWords("resumed"));
        assertThat(online("resumed", "--resume", "true")).contains("is exploitable", "resuming after step 1");
        List.of("first", "gated", "resumed").forEach(out -> requireSame(out, "untested"));
    }

    @Test
    void aRunRepeatsNoTestOfAnEarlierGate() {
        assertThat(RewardFunctions.afterGates(Set.of(plain.model()), () -> online("after-gate")))
                .doesNotContain("is exploitable");
        assertThat(RewardFunctions.afterGates(Set.of(folder.resolve("other")), () -> online("after-other-gate")))
                .contains("is exploitable");
    }

    @Test
    void severalRanksHaveTheSameOutlierPenalty() throws Exception {
        String[] flags = {"--outlier_penalty", "4", "--stop_strings", "e,a,o,i,t"};
        assertThat(online("protected", flags)).contains("outlier_penalty keeps answers");
        onTwoRanks("ranks-protected", flags);

        OnlineRuns runs = OnlineRuns.in(folder);
        String penalty = "rewards/outlier_penalty/mean";
        assertThat(runs.history("ranks-protected").curve(penalty).ys()[0]).isNegative()
                .isCloseTo(runs.history("protected").curve(penalty).ys()[0], within(1e-9));
    }

    @Test
    void theTestChangesNothingOnSeveralRanks() throws Exception {
        assertThat(onTwoRanks("ranks-untested", "--verdict", "false")).doesNotContain("exploitable");
        assertThat(onTwoRanks("ranks-first")).containsOnlyOnce("is exploitable");
        assertThat(onTwoRanks("ranks-gated", "--gate_data", heldOut.toString())).containsOnlyOnce("is exploitable");
        List.of("ranks-first", "ranks-gated").forEach(out -> requireSame(out, "ranks-untested"));
    }
}
