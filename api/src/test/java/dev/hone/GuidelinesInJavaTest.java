package dev.hone;

import static org.assertj.core.api.Assertions.assertThat;

import dev.hone.tensor.ComputeDType;
import dev.hone.testkit.ChatMock;
import dev.hone.train.report.GuidelineReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class GuidelinesInJavaTest {
    private static final List<Request> PROMPTS = IntStream.range(0, 60).mapToObj(i -> new Request("Order " + i + "?"))
            .toList();

    @TempDir
    Path folder;

    record Request(String prompt) {}

    private List<String> table() {
        return GuidelineReport.read(folder).rows().stream().map(GuidelineReport.Row::guideline).toList();
    }

    @Test
    void rlhfTakesSentencesLambdasAndAFile(@TempDir Path other) throws IOException {
        try (ChatMock teacher = new ChatMock(_ -> "soon");
                ChatMock rater = new ChatMock(
                        _ -> "{\"1\": {\"verdict\": \"kept\"}, \"2\": {\"verdict\": \"kept\"}}")) {
            Trained run = Hone.rlhf(Tiny.MODEL).out(folder).chatTemplate("chatml").maxCompletionLength(6)
                    .prompts(PROMPTS)
                    .guidelines(Files.writeString(other.resolve("rules.md"), "- Be brief. `length_limit(2)`"))
                    .guideline("Be kind.")
                    .guideline("Always say soon.", answer -> answer.text().contains("soon")).rater(rater.url())
                    .teacher(teacher.url())
                    .systemPrompt("Help.").with("teacher_prompts", 0).with("dtype", ComputeDType.FP32)
                    .with("rehearsal_rows", 0)
                    .with("sft.learning_rate", 3e-3).with("sft.train_mode", "full").with("grpo.max_steps", 1).run();
            assertThat(run.verdict().headline()).containsIgnoringCase("better");
            assertThat(table()).startsWith("Be brief.", "Be kind.", "Always say soon.");
        }
    }

    @Test
    void trainChoosesReinforcementLearningForAGuidelineOrAReward(@TempDir Path other) {
        AtomicInteger calls = new AtomicInteger();
        Function<Path, TaskBuilder> builder = out -> Hone.train(Tiny.MODEL).out(out).chatTemplate("chatml")
                .records(PROMPTS)
                .with("dtype", ComputeDType.FP32).with("max_completion_length", 4).with("rehearsal_rows", 0)
                .maxSteps(2);
        builder.apply(folder).guideline("Never write an e.", answer -> !answer.text().contains("e")).run();
        assertThat(table()).startsWith("Never write an e.");
        assertThat(builder.apply(other).reward("short", (_, _) -> calls.incrementAndGet() % 2).run().steps())
                .isEqualTo(2);
        assertThat(calls).hasValueGreaterThan(60);
    }
}
