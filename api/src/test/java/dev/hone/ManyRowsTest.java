package dev.hone;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.ChildJvm;
import dev.hone.testkit.ClassArchive;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * More rows than the heap can hold. By default the test is small; for a million rows, set
 * {@code -Dhone.rows=1000000 -Dhone.rowHeap=512m}. {@code -Dhone.rowMethod} is sft, dpo or grpo.
 */
@Tag("slow")
class ManyRowsTest {
    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void aStreamTrainsAlikeInASmallAndInALargeHeap(@TempDir Path folder) throws Exception {
        int rows = Integer.getInteger("hone.rows", 8_000);
        List<String> command = ChildJvm.optimised(Program.class, "-Xmx" + System.getProperty("hone.rowHeap", "40m"),
                "--add-modules=jdk.incubator.vector");
        String method = System.getProperty("hone.rowMethod", "sft");
        ChildJvm.Result result = ChildJvm.run(new ProcessBuilder(ClassArchive.addTo(command)), method, "" + rows,
                folder.resolve("small").toString());
        assertThat(result.exitCode()).as(result.errors()).isZero();
        assertThat(result.output() + result.errors()).contains("STOPPED after 3 of " + rows / 8 + " steps");
        if (rows > 100_000) { return; }
        Program.main(new String[]{method, "" + rows, folder.resolve("large").toString()});
        assertThat(folder.resolve("small/checkpoint-3/model.safetensors"))
                .hasSameBinaryContentAs(folder.resolve("large/checkpoint-3/model.safetensors"));
    }

    /** Prepares a whole epoch, so that every row is read and encoded, and stops after a few steps. */
    static final class Program {
        static void main(String[] words) {
            int count = Integer.parseInt(words[1]);
            Stream<String> questions = IntStream.range(0, count).mapToObj(id -> "Where is my order " + id + "? I placed"
                    + " it " + id % 30 + " days ago, and the tracking page has not changed since then.");
            String answer = "I am sorry about the delay. Your order has left our warehouse and will arrive in two days.";
            TrainingBuilder<?> builder = switch (words[0]) {
                case "sft" -> Hone.sft(Tiny.MODEL).data(questions.map(text -> Demonstration.of(text, answer)));
                case "dpo" -> Hone.dpo(Tiny.MODEL).data(questions.map(text -> Preference.of(text, answer, "No.")));
                default -> Hone.grpo(Tiny.MODEL).prompts(questions, text -> text).reward("length(target=50)")
                        .numGenerations(2).batchSize(16).maxCompletionLength(4);
            };
            Training training = builder.out(Path.of(words[2])).chatTemplate("chatml").epochs(1).stopAt(3)
                    .threads(1).start();
            Trained run = training.await();
            IO.println(run.end() + " after " + run.steps() + " of " + training.progress().totalSteps() + " steps");
        }
    }
}
