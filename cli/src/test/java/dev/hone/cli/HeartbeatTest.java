package dev.hone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.io.Activity;
import org.junit.jupiter.api.Test;

class HeartbeatTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final AtomicLong seconds = new AtomicLong();

    private Heartbeat heartbeat(InputStream in, boolean inPlace) {
        return new Heartbeat(Terminal.of(in, new PrintStream(out, true), new PrintStream(err, true)), inPlace,
                () -> TimeUnit.SECONDS.toNanos(seconds.get()));
    }

    private void lookAt(long second, Heartbeat heartbeat) {
        seconds.set(second);
        heartbeat.look();
    }

    @Test
    void aLogGetsThePhaseAndItsProgressAfterEachMinuteOfSilence() {
        try (Heartbeat heartbeat = heartbeat(InputStream.nullInputStream(), false)) {
            Activity.during("measuring", () -> {
                for (int second = 1; second <= 200; second++) {
                    Activity.count(10, "answers");
                    Activity.during("saving", () -> true);
                    lookAt(second, heartbeat);
                    if (second == 130) { heartbeat.terminal().note("step"); }
                }
                return true;
            });
            lookAt(250, heartbeat);
        }
        assertThat(err.toString().lines()).containsExactly("measuring (600 answers so far), 60 s",
                "measuring (1,200 answers so far), 120 s", "step", "measuring (1,900 answers so far), 190 s",
                "still working, 250 s");
        assertThat(out.size()).isZero();
    }

    @Test
    void onATerminalTheNextOutputRemovesTheText() {
        try (Heartbeat heartbeat = heartbeat(InputStream.nullInputStream(), true)) {
            lookAt(4, heartbeat);
            heartbeat.terminal().err().print("done");
        }
        assertThat(err).hasToString("\u001b7still working, 4 s\u001b[K\u001b8\u001b[Kdone");
    }

    @Test
    void waitingForTheUserIsNotSilence() {
        AtomicReference<Heartbeat> watching = new AtomicReference<>();
        InputStream slow = new InputStream() {
            @Override public int read() {
                lookAt(seconds.get() + 60, watching.get());
                return -1;
            }
        };
        try (Heartbeat heartbeat = heartbeat(slow, false)) {
            watching.set(heartbeat);
            assertThat(heartbeat.terminal().readLine()).isEmpty();
            heartbeat.look();
        }
        assertThat(err.size()).isZero();
    }
}
