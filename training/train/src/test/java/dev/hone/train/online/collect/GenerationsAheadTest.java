package dev.hone.train.online.collect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class GenerationsAheadTest {
    private final AtomicInteger weights = new AtomicInteger();

    /** Returns the weights from the start of a generation. */
    private final class Sampler implements GenerationsAhead.Place<String> {
        @Override public Callable<Supplier<String>> start(long generation, long version) {
            int seenVersion = weights.get();
            return () -> {
                if (generation == 6) { throw new IllegalArgumentException("six"); }
                return () -> generation + " by " + seenVersion;
            };
        }
    }

    private GenerationsAhead<String> ahead(int places, long end) {
        return new GenerationsAhead<>(Stream.generate(Sampler::new).limit(places).toList(), end);
    }

    /** Takes generations; each changes the weights. */
    private List<GenerationsAhead.Result<String>> take(GenerationsAhead<String> ahead, int from, int to) {
        return IntStream.range(from, to).mapToObj(generation -> {
            weights.set(generation);
            return ahead.take(generation);
        }).toList();
    }

    @Test
    void eachGenerationHasTheWeightsOfOneThatIsAFixedNumberEarlier() {
        try (GenerationsAhead<String> ahead = ahead(2, 5)) {
            List<GenerationsAhead.Result<String>> taken = take(ahead, 0, 5);
            assertThat(taken).extracting(GenerationsAhead.Result::value)
                    .containsExactly("0 by 0", "1 by 0", "2 by 0", "3 by 1", "4 by 2");
            assertThat(taken).extracting(GenerationsAhead.Result::staleness).containsExactly(0L, 1L, 2L, 2L, 2L);
            assertThat(ahead.finished()).isEmpty();
        }
    }

    @Test
    void aCheckpointHasTheGenerationsThatHaveStarted() {
        List<GenerationsAhead.Result<String>> stored;
        try (GenerationsAhead<String> ahead = ahead(2, 6)) {
            take(ahead, 0, 2);
            stored = ahead.finished();
        }
        assertThat(stored).extracting(GenerationsAhead.Result::value).containsExactly("2 by 0", "3 by 1");
        try (GenerationsAhead<String> ahead = ahead(2, 6)) {
            ahead.restore(stored);
            assertThat(take(ahead, 2, 6)).extracting(GenerationsAhead.Result::value)
                    .containsExactly("2 by 0", "3 by 1", "4 by 2", "5 by 3");
        }
        try (GenerationsAhead<String> ahead = ahead(1, 6)) { // generation 2 is older than this run allows
            ahead.restore(stored);
            assertThat(take(ahead, 2, 4)).extracting(GenerationsAhead.Result::value)
                    .containsExactly("2 by 2", "3 by 2");
        }
    }

    @Test
    void failuresAreThrownWhenTheGenerationIsTaken() {
        try (GenerationsAhead<String> ahead = ahead(3, 9)) {
            take(ahead, 0, 6);
            assertThat(ahead.finished()).extracting(GenerationsAhead.Result::generation).containsExactly(7L, 8L);
            assertThatThrownBy(() -> ahead.take(6)).isInstanceOf(IllegalArgumentException.class).hasMessage("six");
        }
    }

    @Test
    void closingInterruptsTheThreads() {
        CountDownLatch ended = new CountDownLatch(1);
        CountDownLatch begun = new CountDownLatch(2);
        GenerationsAhead.Place<String> endless = (generation, version) -> () -> {
            begun.countDown();
            try {
                if (generation > 0) { Thread.sleep(Duration.ofMinutes(1)); }
            } catch (InterruptedException stopped) {
                ended.countDown();
            }
            return () -> "";
        };
        GenerationsAhead<String> ahead = new GenerationsAhead<>(List.of(endless), 3);
        ahead.take(0);
        assertThatThrownBy(() -> {
            try (ahead) {
                begun.await();
                throw new IllegalStateException("the run fails");
            }
        }).hasMessage("the run fails");
        assertThat(ended.getCount()).isZero();
    }
}
