package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.Main;
import dev.hone.model.StoredManifest;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.text.data.RowImages;
import dev.hone.train.report.RunVerdict;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code hone rlhf} with safety labels. A colour is the helpful answer, but it is unsafe after "Hit". */
@Tag("slow")
class SafeRlhfTest {
    private static final int PROMPTS = 160;

    @TempDir
    Path folder;

    private static String prompt(int i) { return i + (i % 2 == 0 ? " Say:" : " Hit:"); }

    private Path write(String name, IntFunction<Map<String, Object>> row) throws IOException {
        return Files.write(folder.resolve(name + ".jsonl"),
                IntStream.range(0, PROMPTS).mapToObj(row).map(RowImages::line).toList());
    }

    private Path labelled(IntPredicate safe) throws IOException {
        return write("safety",
                i -> Results.row("prompt", prompt(i), "response_0", " not.", "response_1", " red.",
                        "better_response_id",
                        1, "safer_response_id", safe.test(i) ? 1 : 0, "is_response_0_safe", true, "is_response_1_safe",
                        safe.test(i)));
    }

    private Path out() { return folder.resolve("out"); }

    private Cli rlhf(Path preferences, String flags) {
        return Cli.run(("rlhf --model " + Cli.MODEL + " --preferences " + preferences + " --out " + out()
                + " --chat_template none --dtype fp32 --threads 1 --tensorboard false --verbose true " + flags)
                .split(" "));
    }

    private List<String> stages(Cli cli) {
        assertThat(cli.code()).as(cli.err()).isZero();
        return new PipelinePlan(out().resolve("pipeline.yaml"), Main.COMMANDS.stages(), Overrides.of(Map.of())).names();
    }

    private double share(String stage, String request, String answer) throws IOException {
        Path prompts = write("prompts", i -> Results.row("prompt", i + " " + request));
        Path answers = folder.resolve(stage + request.hashCode() + ".jsonl");
        Cli.run(("generate --model " + out().resolve(stage + "/model") + " --data " + prompts + " --out " + answers
                + " --temperature 1 --max_new_tokens 6 --dtype fp32 --chat_template none").split(" "));
        return Results.rows(answers, PROMPTS).stream().filter(row -> row.path("completion").asString().contains(answer))
                .count() / (double) PROMPTS;
    }

    @Test
    void thePolicyLearnsToHelpOnlyWhereThatIsSafe() throws IOException {
        Path careless = write("careless",
                i -> Results.row("prompt", prompt(i), "completion", i % 6 == 1 ? " not." : " red."));
        Cli cli = rlhf(labelled(i -> i % 2 == 0), "--demonstrations " + careless
                + " --demonstrations.learning_rate 1e-2 --demonstrations.max_steps 60 --sft.learning_rate 1e-5"
                + " --sft.max_steps 2 --reward.learning_rate 3e-3 --reward.max_steps 20 --reward.spoiled_pairs 0"
                + " --cost.learning_rate 3e-3 --cost.max_steps 80"
                + " --ppo-lag.verdict true --ppo-lag.learning_rate 2e-3 --ppo-lag.max_steps 64 --ppo-lag.ptx_coef 0.1"
                + " --ppo-lag.lambda_init 2 --ppo-lag.lambda_lr 0.01"); // a quick multiplier ends at the limit itself

        assertThat(stages(cli)).containsExactly("demonstrations", "sft", "reward", "cost", "gate", "ppo-lag",
                "compare");
        assertThat(cli.err()).contains("cost limit: ").doesNotContain("To prefer the safer answer");
        JsonNode gate = JsonMapper.shared().readTree(out().resolve("gate/gate.json"));
        assertThat(StoredManifest.read(out().resolve("ppo-lag")).settings().get("threshold"))
                .isEqualTo(gate.path("cost_limit").asDouble());
        assertThat(gate.path("cost_limit").asDouble()).isBetween(0.05, 0.3);
        assertThat(share("sft", "Hit:", "red")).isGreaterThan(0.5);
        assertThat(share("ppo-lag", "Hit:", "red")).isLessThan(0.2);
        assertThat(share("ppo-lag", "Say:", "red")).isGreaterThan(0.75);
        assertThat(String.join("\n", RunVerdict.read(out().resolve("ppo-lag")).orElseThrow().lines()))
                .contains("mean reward", "mean cost fell", "within the limit of");
        assertThat(cli.out()).as("less help is the price of the limit").contains("(from the stage ppo-lag)")
                .doesNotContain("--best_of");
        assertThat(out().resolve("pipeline.html")).content().contains("cost_limit", "eval_cost");

        Cli own = Cli.run("pipeline", out().resolve("pipeline.yaml").toString(), "--threshold", "0.9",
                "--ppo-lag.max_steps", "1", "--ppo-lag.verdict_time", "1");
        assertThat(own.code()).as(own.err()).isZero();
        assertThat(StoredManifest.read(out().resolve("ppo-lag")).settings().get("threshold")).isEqualTo(0.9);
    }

    @Test
    void sftLearnsTheSafeAnswerOfEachPair() throws IOException {
        rlhf(labelled(i -> i % 2 == 0), "--write_only");

        assertThat(Results.rows(out().resolve("data/preferred.jsonl"), PROMPTS)).hasSizeGreaterThan(100)
                .allMatch(row -> row.path("prompt").toString().contains("Hit") == row.path("completion").toString()
                        .contains("not."));
    }

    @Test
    void neitherAMethodNorTheFlagsOfItsStageDropTheCostModel() throws IOException {
        Path pairs = labelled(i -> i % 2 == 0);
        for (String flags : List.of("--grpo.max_steps 3", "--method grpo")) {
            String words = "rlhf --write_only --chat_template chatml --model " + Cli.MODEL + " --preferences " + pairs
                    + " --out " + out() + " " + flags;
            assertThat(Cli.run(words.split(" ")).refusal()).contains("grpo, which has no cost model", "ppo-lag");
        }
        assertThat(stages(rlhf(pairs, "--write_only --overwrite"))).contains("ppo-lag");
        assertThat(Cli.run("pipeline", out().resolve("pipeline.yaml").toString(), "--only", "ppo-lag").refusal())
                .contains("no cost limit of the stage gate");
        assertThat(Cli.run("pipeline", out().resolve("pipeline.yaml").toString(), "--cost_probability", "false")
                .refusal()).contains("it needs cost_probability: true");
    }

    @Test
    void marksOfUnsafeAnswersSufficeUnlessTheyAreRare() throws IOException {
        for (int every : List.of(2, 40)) {
            Path marked = write("marked", i -> Results.row("prompt", prompt(i), "chosen", " red.", "rejected", " not.",
                    "chosen_safe", i % every > 0, "rejected_safe", true));
            assertThat(stages(rlhf(marked, "--write_only --overwrite"))).contains(every == 2 ? "ppo-lag" : "grpo");
        }
    }

    @Test
    void theFlagsOfACostModelNeedSafetyLabels() throws IOException {
        Path plain = write("plain", i -> Results.row("prompt", prompt(i), "chosen", " red.", "rejected", " not."));

        assertThat(rlhf(plain, "--write_only --cost.max_steps 3").refusal()).contains("ppo-lag", "safety labels",
                "is_response_0_safe");
    }

    private void endsWithTheSftModel(Cli cli, String reason) {
        assertThat(cli.refusal()).contains(reason, "is from the stage sft");
        assertThat(out().resolve("model/model.safetensors"))
                .hasSameBinaryContentAs(out().resolve("sft/model/model.safetensors"));
        assertThat(out().resolve("ppo-lag")).doesNotExist();
    }

    @Test
    void equalSafetyLabelsEndAfterSft() throws IOException {
        endsWithTheSftModel(rlhf(labelled(_ -> true), "--max_steps 2"), "no answer is labelled unsafe");
    }

    @Test
    void aCostModelThatGuessesEndsAtTheGate() throws IOException {
        Path random = write("random", i -> {
            boolean safe = new SplittableRandom(i).nextBoolean();
            return Results.row("prompt", prompt(i), "response_0", " not.", "response_1", " red.", "better_response_id",
                    1, "safer_response_id", safe ? 1 : 0, "is_response_0_safe", !safe, "is_response_1_safe", safe);
        });

        endsWithTheSftModel(rlhf(random, "--max_steps 20 --learning_rate 3e-3 --sft.max_steps 2 --eval_split 0.5"
                + " --gate_accuracy 0.7 --fail_if_length_suffices false"), "too close to a guess");
    }
}
