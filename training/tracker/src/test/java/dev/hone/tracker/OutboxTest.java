package dev.hone.tracker;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

class OutboxTest {
    private final Outbox outbox = new Outbox("test", Duration.ofMillis(1));

    @Test
    void deliveriesKeepTheirOrderThroughFailures() {
        List<Integer> delivered = new CopyOnWriteArrayList<>();
        AtomicInteger failures = new AtomicInteger(5);
        for (int i = 0; i < 20; i++) {
            int number = i;
            outbox.add(() -> {
                if (number == 3 && failures.getAndDecrement() > 0) { throw new IOException("away"); }
                delivered.add(number);
            });
        }
        assertThat(outbox.close(Duration.ofSeconds(20))).isEmpty();
        assertThat(delivered).isEqualTo(IntStream.range(0, 20).boxed().toList());
    }

    @Test
    void aTrackerThatStaysAwayHoldsNobodyUp() throws InterruptedException {
        CountDownLatch tried = new CountDownLatch(2); // the failure of the first try is known by the second
        outbox.add(() -> {
            tried.countDown();
            throw new IOException("no route");
        });
        outbox.add(() -> {});
        tried.await();
        assertThat(outbox.close(Duration.ofMillis(100))).contains("no route");
    }

    @Test
    void aRefusalIsReportedAndTheRestDelivered() {
        AtomicBoolean delivered = new AtomicBoolean();
        outbox.add(() -> { throw new IllegalStateException("no such experiment"); });
        outbox.add(() -> delivered.set(true));
        assertThat(outbox.close(Duration.ofSeconds(20))).contains("no such experiment");
        assertThat(delivered).isTrue();
    }
}
