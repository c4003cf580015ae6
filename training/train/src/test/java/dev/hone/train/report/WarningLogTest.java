package dev.hone.train.report;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.train.checkpoint.RunFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WarningLogTest {
    private static final Notice EARLY = Notice.warning("data", "two\nlines");
    private static final Notice LATE = Notice.warning("step_skipped", "step 2");

    @TempDir
    Path folder;

    private void run(boolean resumes, Notice before, Notice after) {
        try (RunListeners listeners = new RunListeners(List.of())) {
            listeners.notice(before);
            listeners.logWarnings(new RunFolder(folder), resumes);
            listeners.message("starting");
            listeners.notice(after);
        }
    }

    @Test
    void hasEachWarningOnceAndSurvivesAKill() throws IOException {
        assertThat(WarningLog.read(folder)).isEmpty();
        run(false, EARLY, EARLY);
        Files.writeString(new RunFolder(folder).warnings(), "{\"code\": \"cu", StandardOpenOption.APPEND);
        run(true, LATE, EARLY);
        assertThat(WarningLog.read(folder)).contains(List.of(EARLY, LATE));
        run(false, LATE, LATE);
        assertThat(WarningLog.read(folder)).contains(List.of(LATE));
    }
}
