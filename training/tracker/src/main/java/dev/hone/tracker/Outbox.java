package dev.hone.tracker;

import module java.base;
import org.jspecify.annotations.Nullable;

/**
 * Delivers to a tracker on a separate thread, in order. While the tracker does not answer, deliveries wait and are repeated.
 * So a run never waits for a tracker, except for the last deliveries when it ends.
 */
final class Outbox {
    /** A delivery. An {@link IOException} means that it can be repeated; any other exception that it cannot. */
    interface Delivery {
        void run() throws IOException, InterruptedException;
    }

    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

    private final BlockingQueue<Delivery> waiting = new LinkedBlockingQueue<>();
    private final AtomicReference<String> problem = new AtomicReference<>("");
    /** The first refusal. Later ones are often its consequences. */
    private final AtomicReference<String> refusal = new AtomicReference<>("");
    private final AtomicBoolean reported = new AtomicBoolean();
    private final Duration firstPause;
    private final Thread thread;
    private volatile boolean closing;
    /** When a delivery failed for the first time since the last success; empty while deliveries succeed. */
    private volatile Optional<Instant> failing = Optional.empty();

    Outbox(String name, Duration firstPause) {
        this.firstPause = firstPause;
        this.thread = Thread.ofPlatform().name("hone-" + name).daemon().start(this::deliver);
    }

    void add(Delivery delivery) { waiting.add(delivery); }

    /** The reason why the tracker has refused a delivery. It is returned only once. */
    Optional<String> newRefusal() {
        return Optional.of(refusal.get()).filter(reason -> !reason.isEmpty() && reported.compareAndSet(false, true));
    }

    private void deliver() {
        try {
            while (!(closing && waiting.isEmpty())) {
                @Nullable
                Delivery next = waiting.poll(200, TimeUnit.MILLISECONDS);
                if (next != null) { repeat(next); }
            }
        } catch (InterruptedException given) {
            Thread.currentThread().interrupt(); // close() has stopped waiting
        }
    }

    private void repeat(Delivery delivery) throws InterruptedException {
        for (Duration pause = firstPause;; pause = pause.multipliedBy(2)) {
            try {
                delivery.run();
                failing = Optional.empty();
                return;
            } catch (IOException unreachable) {
                problem.set(text(unreachable));
                if (failing.isEmpty()) { failing = Optional.of(Instant.now()); }
                Thread.sleep(pause.compareTo(LONGEST_PAUSE) < 0 ? pause : LONGEST_PAUSE);
            } catch (RuntimeException refused) {
                refusal.compareAndSet("", text(refused));
                return;
            }
        }
    }

    private static String text(Exception failure) {
        return Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }

    /**
     * Waits for the last deliveries, but not longer than this for a tracker that does not answer.
     *
     * @return the problem, if something could not be delivered
     */
    Optional<String> close(Duration patience) {
        closing = true;
        Instant from = Instant.now();
        try {
            while (!thread.join(Duration.ofMillis(100))) {
                Instant since = failing.filter(from::isBefore).orElse(failing.isPresent() ? from : Instant.MAX);
                if (since.isBefore(Instant.now().minus(patience))) {
                    thread.interrupt();
                    return Optional.of(problem.get());
                }
            }
        } catch (InterruptedException stopped) {
            thread.interrupt();
            Thread.currentThread().interrupt();
            return Optional.of("the run was stopped");
        }
        return Optional.of(refusal.get()).filter(reason -> !reason.isEmpty());
    }
}
