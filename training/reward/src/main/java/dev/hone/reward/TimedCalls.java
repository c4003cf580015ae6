package dev.hone.reward;

import module java.base;
import dev.hone.reward.Rewards.RewardLimits;
import org.jspecify.annotations.Nullable;

/**
 * Calls a reward with a time limit. A call that takes too long is interrupted, and its thread is abandoned. Platform
 * threads are used, because a virtual thread that never blocks would keep its carrier thread from all others.
 */
record TimedCalls(String name, RewardLimits limits) {
    /** Scores completions in sequence on one thread, until a call takes too long. */
    List<Score> each(RewardFunction function, List<RewardInput> inputs) {
        List<Score> scores = new ArrayList<>(inputs.size());
        int late = 0;
        while (scores.size() < inputs.size()) {
            if (late == limits.lateAtMost()) {
                scores.addAll(Guard.all(inputs.size() - scores.size(),
                        Score.unusable("skipped after " + late + " timeouts")));
                break;
            }
            run(function, inputs.subList(scores.size(), inputs.size()), scores);
            if (scores.size() < inputs.size()) {
                scores.add(tooLate());
                late++;
            }
        }
        return List.copyOf(scores);
    }

    /** Adds scores until the batch is complete or a call takes too long. */
    private void run(RewardFunction function, List<RewardInput> inputs, List<Score> scores) {
        List<CompletableFuture<Score>> results = inputs.stream().map(input -> new CompletableFuture<Score>()).toList();
        Thread worker = start(() -> {
            for (int i = 0; i < inputs.size() && !Thread.currentThread().isInterrupted(); i++) {
                RewardInput input = inputs.get(i);
                complete(results.get(i), () -> Guard.score(function, input));
            }
        });
        for (CompletableFuture<Score> result : results) {
            Score score = await(result, worker);
            if (score == null) { return; }
            scores.add(score);
        }
    }

    /** Scores the whole batch in one call. */
    List<Score> together(BatchReward reward, List<RewardInput> inputs) {
        CompletableFuture<List<Score>> result = new CompletableFuture<>();
        Thread worker = start(() -> complete(result, () -> Guard.scores(reward, inputs)));
        List<Score> scores = await(result, worker);
        return scores == null ? Guard.all(inputs.size(), tooLate()) : scores;
    }

    private Score tooLate() { return Score.unusable("timeout after " + limits.time().toMillis() / 1000.0 + " s"); }

    private Thread start(Runnable work) { return Thread.ofPlatform().daemon().name("reward " + name).start(work); }

    /** An Error counts as a missing score and ends the wait for this completion. */
    @SuppressWarnings("CatchThrowable")
    private static <T> void complete(CompletableFuture<T> result, Supplier<T> work) {
        try {
            result.complete(work.get());
        } catch (Throwable error) {
            result.completeExceptionally(error);
        }
    }

    /** Null after a timeout. */
    private <T> @Nullable T await(CompletableFuture<T> result, Thread worker) {
        try {
            return result.get(limits.time().toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            worker.interrupt();
            return null;
        } catch (InterruptedException e) {
            worker.interrupt();
            Thread.currentThread().interrupt();
            throw new CancellationException("reward " + name + ": interrupted while waiting for scores");
        } catch (ExecutionException e) {
            throw new IllegalStateException("reward " + name + " failed", e.getCause());
        }
    }
}
