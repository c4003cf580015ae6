package dev.hone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.HoneException;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.report.Advice;
import dev.hone.train.report.RunVerdict;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FirstUseTest {
    @TempDir
    Path folder;

    @Test
    void anAdapterContinuesFromItsPathAndOpensQuantised() {
        Builders.Sft sft = Tiny.steps(1, Hone.sft(Tiny.MODEL), folder.resolve("a")).lora(lora -> lora.rank(8))
                .data(Tiny.demonstrations(2));
        Path adapter = sft.run().model();
        Trained next = Tiny.steps(1, Hone.sft(adapter), folder.resolve("b")).data(Tiny.demonstrations(2)).run();
        assertThat(next.model().resolve("adapter_config.json")).content().containsPattern("\"r\" ?: 8");
        try (LanguageModel dense = LanguageModel.open(next);
                LanguageModel small = Hone.open(next, with -> with.device("cpu").quantisation("nf4"))) {
            assertThat(small.probabilities("Hi", DayOfWeek.class)).hasSize(7)
                    .isNotEqualTo(dense.probabilities("Hi", DayOfWeek.class));
        }
        assertThatThrownBy(sft::run).isInstanceOf(HoneException.class).isInstanceOf(CheckpointException.class)
                .hasMessageContaining("overwrite(true)").hasMessageNotContaining("--")
                .hasStackTraceContaining("FirstUseTest.java");
    }

    @Test
    void messagesNameTheMethodsOfTheBuilder() {
        assertThatThrownBy(Hone.sft("nowhere").learningRate(-1)::run).hasMessageContainingAll("learningRate(…)",
                "out(…)");
        assertThatThrownBy(() -> Hone.open(Tiny.MODEL, with -> with.threads(-1).quantisation("int3")))
                .hasMessageContainingAll("threads", "int3");
        assertThat(BuilderNames.reword("Set --seed 3 for a/--out. Or: hone merge --model m --out DIR.",
                Set.of("seed", "model", "out")))
                .isEqualTo("Set seed(3) for a/--out. Or: hone merge --model m --out DIR.");
    }

    @Test
    void adviceNamesTheMethodsOfTheBuilder() {
        UnaryOperator<String> advice = BuilderNames.advice(Builders.Sft.class);
        assertThat(advice.apply("Repeat the command with: --resume true --learning_rate 2e-4 --spoiled_pairs 0.5"))
                .isEqualTo("Repeat the run with: resume(true).learningRate(2e-4).with(\"spoiled_pairs\", 0.5)");
        assertThat(advice.apply("Compare them with hone evaluate --before, or give rows as --eval_data."))
                .isEqualTo("Compare them with Hone.evaluate(…).against(…), or give rows as evalData(…).");
        assertThat(advice.apply("Run hone merge --model m")).isEqualTo("Run hone merge --model m");
        assertThat(
                BuilderNames.calls(Advice.of("Again").with("lr_scheduler_type", "cosine").with("learning_rate", 2e-4),
                        Builders.Sft.class))
                .isEqualTo("Again: with(\"lr_scheduler_type\", \"cosine\").learningRate(2e-4)");

        Trained run = Tiny.steps(2, Hone.sft(Tiny.MODEL), folder).data(Tiny.demonstrations(2)).verdict(true).run();
        assertThat(RunVerdict.read(run.folder()).orElseThrow().advice()).contains("hone evaluate --before");
        assertThat(run.verdict().advice()).contains("Hone.evaluate").doesNotContain("--");
    }

    @Test
    void cancellingTheResultStopsTheRun() {
        try (Training training = Tiny.steps(100_000, Hone.sft(Tiny.MODEL), folder).data(Tiny.demonstrations(2))
                .start()) {
            assertThat(training.result().thenApply(Trained::steps).toCompletableFuture().cancel(true)).isTrue();
            assertThat(training.await().end()).isEqualTo(Trained.End.STOPPED);
        }
    }
}
