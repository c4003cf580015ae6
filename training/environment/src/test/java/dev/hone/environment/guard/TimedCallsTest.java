package dev.hone.environment.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import org.junit.jupiter.api.Test;

class TimedCallsTest {
    private static final Duration LIMIT = Duration.ofSeconds(2);

    @Test
    void waitingForOtherEpisodesDoesNotCountButTheTimeAfterItDoes() {
        AtomicBoolean waited = new AtomicBoolean();
        assertThatThrownBy(() -> TimedCalls.call("start", LIMIT, () -> {
            waited.set(!TimedCalls.untimed(() -> new Semaphore(0).tryAcquire(LIMIT.toMillis() + 200,
                    TimeUnit.MILLISECONDS)));
            return new SynchronousQueue<>().take();
        })).hasMessage("start took longer than 2.0 s");
        assertThat(waited).isTrue();
    }
}
