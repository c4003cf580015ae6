package dev.hone;

import static dev.hone.Tiny.MODEL;
import static dev.hone.Tiny.steps;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.Tiny.Order;
import dev.hone.config.io.Notice;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.WarningLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The warnings of a run reach a program with their codes. */
@Tag("slow")
class NoticesTest {
    @TempDir
    Path folder;

    private final List<Notice> notices = new CopyOnWriteArrayList<>();
    private final RunListener listener = new RunListener() {
        @Override public void notice(Notice notice) { notices.add(notice); }
    };

    private List<String> warningCodes() {
        List<Notice> warnings = notices.stream().filter(Notice::isWarning).distinct().toList();
        assertThat(WarningLog.read(folder)).contains(warnings);
        return warnings.stream().map(Notice::code).toList();
    }

    @Test
    void aStepWithoutAFiniteLoss() {
        Builders.Sft sft = steps(1, Hone.sft(MODEL), folder).data(Tiny.demonstrations(8)).neftuneNoiseAlpha(1e300)
                .momentum(0.9).listener(listener);
        assertThatThrownBy(sft::run).hasMessageContaining("no weight has changed");
        assertThat(warningCodes()).contains("step_skipped", "unused_setting");
        assertThat(notices).anyMatch(notice -> notice.code().equals("step_skipped") && notice.text().contains("NaN"));
    }

    @Test
    void aRollBack() throws IOException {
        Files.createDirectory(folder.resolve("checkpoint-old"));
        steps(30, Hone.grpo(MODEL), folder).prompts(Tiny.orders(4), Order::question)
                .reward((_, reply) -> reply.text().length()).numGenerations(4).maxCompletionLength(6).learningRate(5e-2)
                .klLimit(0.5).saveSteps(1).resume(true).listener(listener).run();
        assertThat(warningCodes()).contains("rolled_back", "damaged_checkpoint");
    }

    @Test
    void aProgramGetsTheMappingThatTheTerminalPrints(@TempDir Path files) throws IOException {
        Path data = Files.writeString(files.resolve("thumbs.csv"),
                "prompt,response,feedback\nSky?,Blue.,like\nSea?,Buy!,meh\n");
        Trained run = steps(1, Hone.sft(MODEL), folder).data(data).meanings(Map.of("feedback:meh", "bad"))
                .verdict(false)
                .listener(listener).run();
        assertThat(run.mapping()).contains("label = feedback", "feedback: \"like\" → good (1), \"meh\" → bad (1)");
    }
}
