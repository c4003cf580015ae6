package dev.hone.model.head;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.tensor.ParallelFor;
import org.junit.jupiter.api.Test;

class SharedBatchesTest {
    private final List<List<String>> computed = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    private List<Integer> lengths(List<String> texts) {
        computed.add(texts);
        begun.complete(null);
        released.join();
        if (texts.contains("wrong")) { throw new IllegalArgumentException("too long"); }
        return texts.stream().map(String::length).toList();
    }

    /** Its thread computes a first call, which has waited for no other. */
    private SharedBatches<String, Integer> busy(int mostTokens) {
        SharedBatches<String, Integer> batches = new SharedBatches<>(this::lengths, String::length, mostTokens, 1);
        var unused = batches.submit(List.of("first"));
        begun.join();
        return batches;
    }

    @Test
    void waitingCallsAreComputedTogetherUpToTheLimit() {
        try (SharedBatches<String, Integer> batches = busy(6)) {
            var calls = Stream.of(List.of("a", "bb"), List.of("gone"), List.of("ccc"), List.of("longer than all"))
                    .map(batches::submit).toList();
            calls.get(1).cancel(false);
            released.complete(null);
            assertThat(Stream.of(0, 2, 3).map(i -> calls.get(i).join())).containsExactly(List.of(1, 2), List.of(3),
                    List.of(15));
            assertThat(computed).containsExactly(List.of("first"), List.of("a", "bb", "ccc"),
                    List.of("longer than all"));
        }
    }

    /** Both batches of the crowd must run at the same time, or neither passes the barrier. */
    @Test
    void aCrowdGetsABatchOnEachCoreAfterTheBatchThatHasAllCores() {
        CyclicBarrier both = new CyclicBarrier(2);
        List<Integer> threads = new CopyOnWriteArrayList<>();
        try (SharedBatches<String, Integer> batches = new SharedBatches<>(texts -> {
            if (texts.size() > 1) {
                threads.add(ParallelFor.threads());
                assertThatCode(() -> both.await(60, TimeUnit.SECONDS)).doesNotThrowAnyException();
            }
            return lengths(texts);
        }, String::length, 100, 2)) {
            var unused = batches.submit(List.of("first"));
            begun.join();
            var calls = IntStream.range(0, 8).mapToObj(n -> batches.submit(List.of("x".repeat(n)))).toList();
            assertThat(computed).hasSize(1);
            released.complete(null);
            assertThat(calls.stream().map(call -> call.join().getFirst())).containsExactly(0, 1, 2, 3, 4, 5, 6, 7);
            assertThat(computed).extracting(List::size).containsExactly(1, 4, 4);
            assertThat(threads).containsExactly(1, 1);
        }
    }

    @Test
    void aFaultyCallFailsAlone() {
        try (SharedBatches<String, Integer> batches = busy(100)) {
            var calls = Stream.of("a", "wrong", "ccc").map(List::of).map(batches::submit).toList();
            released.complete(null);
            assertThat(calls.getFirst().join()).containsExactly(1);
            assertThatThrownBy(calls.get(1)::join).hasRootCauseMessage("too long");
            assertThat(calls.getLast().join()).containsExactly(3);
        }
    }

    @Test
    void closingWaitsForSubmittedCallsAndRefusesLaterOnes() {
        SharedBatches<String, Integer> batches = busy(100);
        var last = batches.submit(List.of("bb"));
        released.complete(null);
        batches.close();
        assertThat(last).isCompletedWithValue(List.of(2));
        assertThatThrownBy(() -> batches.submit(List.of("a"))).isInstanceOf(CancellationException.class);
    }
}
