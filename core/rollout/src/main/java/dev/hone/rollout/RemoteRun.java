package dev.hone.rollout;

import module java.base;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.Sampler;
import dev.hone.text.tokenizer.TokenSet;

/** Passes the requests of an engine to a {@link RemoteSampler} while a thread drives the engine. */
final class RemoteRun implements AutoCloseable {
    private final RemoteSampler sampler;
    private final RequestQueue queue;
    private final Map<ActiveRow, Future<RemoteSampler.Tokens>> sent = new LinkedHashMap<>();
    private final Queue<ActiveRow> answered = new ConcurrentLinkedQueue<>();

    RemoteRun(RemoteSampler sampler, RequestQueue queue) {
        this.sampler = sampler;
        this.queue = queue;
    }

    /** @throws RuntimeException of the sampler, because the other requests would fail in the same way */
    void run(BooleanSupplier until) {
        while (!until.getAsBoolean()) {
            if (Thread.currentThread().isInterrupted() && !until.getAsBoolean()) {
                throw new CancellationException("interrupted while completions were generated");
            }
            queue.take().forEach(this::admit);
            ActiveRow row = answered.poll();
            if (row != null) {
                receive(row, Objects.requireNonNull(sent.remove(row)));
            } else {
                queue.awaitArrivalIf(answered::isEmpty);
            }
        }
    }

    private void admit(ActiveRow row) {
        queue.left(row.result());
        if (row.rules().constraint() != LogitsProcessor.NONE || row.rules().generation().support().kept()
                || row.rules().batch().adapter().isPresent() || !row.reported().equals(ReportedLogProbs.CHOSEN)) {
            row.result().completeExceptionally(new IllegalArgumentException("remote samplers return only free text and"
                    + " the log-probs of its tokens: leave out schemas, forced tool calls and top log-probs, or train"
                    + " without samplers"));
        } else if (row.hasImages()) {
            row.result().completeExceptionally(new IllegalArgumentException(
                    "remote samplers get only token ids: leave out images, or train without samplers"));
        } else if (!row.result().isDone()) { send(row); }
    }

    private void send(ActiveRow row) {
        Request rest = row.rest();
        FutureTask<RemoteSampler.Tokens> task = new FutureTask<>(() -> sampler.sample(rest)) {
            @Override protected void done() {
                answered.add(row);
                queue.wake();
            }
        };
        sent.put(row, task);
        row.result().whenComplete((rollout, failure) -> task.cancel(true));
        Thread.startVirtualThread(task);
    }

    private void receive(ActiveRow row, Future<RemoteSampler.Tokens> answer) {
        if (row.result().isDone()) { return; }
        if (answer.state() == Future.State.FAILED) {
            Throwable failure = answer.exceptionNow();
            row.result().completeExceptionally(failure);
            throw failure instanceof RuntimeException unchecked
                    ? unchecked
                    : new IllegalStateException("sampling failed", failure);
        }
        RemoteSampler.Tokens tokens = answer.resultNow();
        try {
            for (int i = 0; i < tokens.ids().length && !row.isOver(); i++) {
                int id = tokens.ids()[i];
                float logProb = tokens.logProbs()[i];
                row.add(new Sampler.Choice(id, logProb, logProb, TokenSet.ALL), tokens.version());
                row.listener().onToken(new Token(id, logProb, logProb, new int[0], new float[0], tokens.version()));
            }
        } catch (RuntimeException failure) {
            row.result().completeExceptionally(failure);
        }
        if (row.isOver()) {
            row.finish();
        } else { // the server has stopped too early, for example at a stop string inside the reasoning
            send(row);
        }
    }

    /** Unfinished requests wait for the next run. */
    @Override public void close() {
        sent.values().forEach(task -> task.cancel(true));
        queue.putBack(List.copyOf(sent.keySet()));
    }
}
