package dev.hone.train.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

class DiskSpaceTest {
    private final List<String> messages = new ArrayList<>();

    @Test
    void waitsUntilThereIsRoom() {
        Iterator<Long> free = List.of(10L, 500L, 2_000_000L).iterator();
        assertThat(new DiskSpace(Path.of("run"), () -> false, messages::add, free::next).await(1_000_000)).isTrue();
        assertThat(free.hasNext()).isFalse();
        assertThat(messages).singleElement().asString().contains("the disk of run", "1.0 MB", "Ctrl-C");
    }

    @Test
    void theUserCanEndTheWait() {
        assertThat(new DiskSpace(Path.of("run"), () -> !messages.isEmpty(), messages::add, () -> 0).await(1)).isFalse();
    }

    @Test
    void doesNotWaitIfTheWriteFailedForAnotherReason() {
        assertThat(new DiskSpace(Path.of("run"), () -> false, messages::add, () -> 1L << 40).await(1)).isFalse();
        assertThat(messages).isEmpty();
    }
}
