package dev.hone.reward.judge;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.reward.judge.RequestWindow.Ticket;
import org.junit.jupiter.api.Test;

class RequestWindowTest {
    private final RequestWindow window = new RequestWindow(4);

    /** Opens some requests at the same time, and then ends each. */
    private void together(int requests, Consumer<Ticket> end) throws InterruptedException {
        List<Ticket> tickets = new ArrayList<>();
        while (tickets.size() < requests) { tickets.add(window.enter(window.round()).orElseThrow()); }
        tickets.forEach(end.andThen(_ -> window.leave()));
    }

    @Test
    void timeoutsAtTheSameTimeHalveItOnce() throws InterruptedException {
        for (int open : new int[]{8, 4, 2}) {
            together(open, ticket -> assertThat(window.timedOut(ticket)).isTrue());
            assertThat(window.size()).isEqualTo(open / 2);
            together(1, ticket -> window.replied(ticket, 0.9));
        }
        together(1, ticket -> assertThat(window.timedOut(ticket)).isFalse());
        assertThat(window.size()).isOne();
    }

    @Test
    void itGrowsAfterAFastReplyOrManySlowOnes() throws InterruptedException {
        together(2, window::timedOut);
        for (int reply = 0; reply < 50; reply++) {
            assertThat(window.size()).isOne();
            together(1, ticket -> window.replied(ticket, 0.6));
        }
        assertThat(window.size()).isEqualTo(2);
        together(2, ticket -> window.replied(ticket, 0.1));
        assertThat(window.size()).isEqualTo(3);
    }

    @Test
    void oneRequestWaitsForAServiceThatStillComputesAbandonedOnes() throws Exception {
        together(1, ticket -> window.replied(ticket, 0.4));
        together(8, window::timedOut);
        for (int round = 0; round < 8; round++) { together(1, window::timedOut); }
        Ticket only = window.enter(0).orElseThrow();
        FutureTask<Optional<Ticket>> second = new FutureTask<>(() -> window.enter(0));
        Thread thread = Thread.ofPlatform().start(second);
        while (thread.isAlive() && thread.getState() != Thread.State.WAITING) { Thread.sleep(1); }
        assertThat(second).isNotDone();
        window.replied(only, 0.9);
        window.leave();
        assertThat(second.get()).isPresent();
    }

    @Test
    void waitingRequestsGiveUpWhileTheServiceIsSilent() throws InterruptedException {
        for (int round = 0; round < 4; round++) { together(1, window::timedOut); }
        assertThat(window.enter(0)).isEmpty();
        together(1, ticket -> window.replied(ticket, 0.1));
        assertThat(window.enter(0)).isPresent();
    }
}
