package dev.hone.nullgpu;

import static dev.hone.nullgpu.ComputingDevice.ANSWERS;
import static dev.hone.nullgpu.ComputingDevice.BF16;
import static dev.hone.nullgpu.ComputingDevice.FP16;
import static dev.hone.nullgpu.ComputingDevice.FP32;
import static dev.hone.nullgpu.ComputingDevice.rows;
import static dev.hone.nullgpu.ComputingDevice.train;
import static dev.hone.nullgpu.ComputingDevice.withFault;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import module java.base;
import dev.hone.nullgpu.ComputingDevice.Run;
import dev.hone.nullgpu.NullDevice.Counter;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Two steps on the computing device have the losses and gradient norms of the CPU in float32. */
@Tag(ComputingDevice.TAG)
@ExtendWith(NullDevice.class)
class ComputedTrainingTest {
    private static final String PAIRS = "\"prompt\": \"Say #: \", \"chosen\": \"It is #.\", \"rejected\": \"No.\"";
    private static final String PROMPTS = "\"prompt\": \"Say #: \"";
    private static final String GRPO = "grpo --max_completion_length 8 --shortest_limit 1 --reward length(target=100)";
    private static final String BACKWARD = "aten::_fused_rms_norm_backward";

    @TempDir
    Path folder;

    private Run agrees(String command, String row, String dtype, double tolerance) throws IOException {
        Path rows = rows(folder, row);
        Run expected = train(command + " --device cpu --dtype fp32", rows, "cpu");
        Run found = train(command + " --device cuda --dtype " + dtype, rows, "gpu");
        found.assertAgrees(expected, tolerance);
        return found;
    }

    /** Shows once for each tolerance that it finds a fault. */
    private Run agreesUntilAFaultIsPlanted(String command, String row, String dtype, double tolerance)
            throws Exception {
        Run found = agrees(command, row, dtype, tolerance);
        Run expected = new Run(folder.resolve("cpu"), "");
        Run faulty = withFault(BACKWARD + " 1.1",
                () -> train(command + " --device cuda --dtype " + dtype, rows(folder, row), "faulty"));
        assertThatThrownBy(() -> faulty.assertAgrees(expected, tolerance)).isInstanceOf(AssertionError.class);
        return found;
    }

    @Test
    void sftWithQlora() throws Exception {
        agreesUntilAFaultIsPlanted("sft --train_mode qlora --lora_dropout 0", ANSWERS, "bf16", BF16);
    }

    @Test
    void dpoWithAnOffloadedOptimizer() throws Exception { agrees("dpo --optim_offload true", PAIRS, "bf16", BF16); }

    /** In float32, so that both devices draw the same tokens. */
    @Test
    void grpo() throws Exception { agreesUntilAFaultIsPlanted(GRPO, PROMPTS, "fp32", FP32); }

    /** The model's own answers are loops, so the test gives one. */
    @Test
    void rehearsal() throws Exception {
        Path prompts = Files.writeString(folder.resolve("prompts.jsonl"), "{\"prompt\": \"Why?\"}");
        Path answers = folder.resolve("answers.json");
        Tokenizer tokenizer = Tokenizer.load(NullDevice.MODEL);
        Files.writeString(answers, """
                {"answers": [{"prompt": "Why?", "answer": "It is so.", "promptTokens": %s, "answerTokens": %s}]}"""
                .formatted(Arrays.toString(tokenizer.encodeWithSpecialTokens("Why?")),
                        Arrays.toString(tokenizer.encode("It is so."))));
        Run run = agrees(
                "sft --chat_template none --rehearsal_rows 2 --rehearsal_prompts " + prompts
                        + " --rehearsal_answers " + answers,
                ANSWERS, "fp32", FP32);
        double[] expected = new Run(folder.resolve("cpu"), "").metric("rehearsal_loss");
        assertThat(run.metric("rehearsal_loss")).hasSize(2).containsExactly(expected, within(FP32 * expected[0]));
    }

    /** Each step has all rows, so the second one reads the outputs that the first one has stored. */
    @Test
    void aRewardModelWithStoredOutputsOfFrozenLayers() throws Exception {
        agrees("reward --train_mode full --num_layers_unfrozen 1", PAIRS, "fp32", FP32);
    }

    @Test
    void generationInTheBackgroundUsesNoGraphs() throws Exception {
        String command = GRPO + " --max_staleness 1 --dtype bf16 --device cuda";
        Path rows = rows(folder, PROMPTS);
        assertThat(Counter.REPLAYS.during(() -> train(command.replace("staleness 1", "staleness 0"), rows, "now")))
                .isPositive();
        assertThat(Counter.REPLAYS.during(() -> train(command, rows, "ahead"))).isZero();
        assertThat(new Run(folder.resolve("ahead"), "").metric("grad_norm")[0]).isPositive().isCloseTo(
                new Run(folder.resolve("now"), "").metric("grad_norm")[0], withinPercentage(100 * BF16));
    }

    @Test
    void fp16() throws Exception {
        assertThat(agreesUntilAFaultIsPlanted("sft", ANSWERS, "fp16", FP16).metric("loss_scale")).containsExactly(4096,
                4096);
    }

    @Test
    void fp16WithAnAdapterAndPairs() throws Exception {
        Run run = agrees("dpo --train_mode qlora --lora_dropout 0", PAIRS, "fp16", FP16);
        assertThat(run.metric("loss_scale")).containsExactly(4096, 4096);
    }

    /** Each step has all rows, so unchanged weights give the same loss again. */
    @Test
    void anOverflowSkipsAStepAndTheLowerScaleSurvivesAResume() throws Exception {
        Path rows = rows(folder, ANSWERS);
        String command = "sft --device cuda --dtype fp16";
        Run clean = train(command, rows, "clean");
        assertThat(withFault(BACKWARD + " 1e6", () -> train(command + " --stop_at 1", rows, "run")).text())
                .containsOnlyOnce("step 1: a gradient overflowed in fp16, so the step was skipped");
        Run resumed = train(command + " --resume true", rows, "run");
        assertThat(resumed.metric("loss")[1]).isCloseTo(clean.metric("loss")[0], within(FP16));
        assertThat(clean.metric("loss")[1]).isLessThan(clean.metric("loss")[0] - 10 * FP16);
        assertThat(resumed.metric("loss_scale")).containsExactly(4096, 2048);
    }
}
