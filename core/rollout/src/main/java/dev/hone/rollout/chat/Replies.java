package dev.hone.rollout.chat;

import module java.base;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.Token;
import dev.hone.rollout.TokenListener;
import dev.hone.text.template.ReplyParser;

/**
 * The replies to one request during their generation. One thread reads them. Closing this object cancels unfinished
 * replies.
 */
public final class Replies implements AutoCloseable {
    private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
    private final List<ReplyReader> readers;
    private final List<CompletableFuture<Rollout>> futures = new ArrayList<>();
    private final int promptTokens;
    private final Optional<PickedEvents> picked;
    private int open;

    /** Messages from the engine's thread, which decodes no text. */
    private sealed interface Arrival {
        record Prompt(int sample, List<Token> tokens) implements Arrival {}

        record Chosen(int sample, Token token) implements Arrival {}

        record Ended(int sample, Rollout rollout) implements Arrival {}

        record Failed(Throwable failure) implements Arrival {}
    }

    /** An event in a reply. */
    public sealed interface Event {
        /** The index of the reply for this prompt. */
        int sample();
    }

    /** The tokens of the prompt with their log-probs, if the request includes them. */
    public record PromptRead(int sample, List<Token> tokens) implements Event {}

    /** A new token. Reasoning and text contain the characters that became final with it, and are often empty. */
    public record Written(int sample, String reasoning, String text, Token token) implements Event {}

    /** The end of a reply. Reasoning and text contain the remaining characters. */
    public record Finished(int sample, String reasoning, String text, Reply reply) implements Event {}

    Replies(List<ReplyReader> readers, int promptTokens, Optional<PickedEvents> picked) {
        this.picked = picked;
        this.readers = readers;
        this.promptTokens = promptTokens;
        this.open = readers.size();
    }

    /** A listener that only forwards events. */
    TokenListener listener(int sample) {
        return new TokenListener() {
            @Override public void onPrompt(List<Token> prompt) { arrivals.add(new Arrival.Prompt(sample, prompt)); }

            @Override public void onToken(Token token) { arrivals.add(new Arrival.Chosen(sample, token)); }
        };
    }

    void add(int sample, CompletableFuture<Rollout> future) {
        futures.add(future);
        future.whenComplete((rollout, failure) -> arrivals
                .add(failure == null ? new Arrival.Ended(sample, rollout) : new Arrival.Failed(failure)));
    }

    public int promptTokens() { return promptTokens; }

    /** The tokens of the candidates that have lost, from the first event on; see {@link LocalModel#withBestOf}. */
    public int discardedTokens() { return picked.map(PickedEvents::discardedTokens).orElse(0); }

    /** Whether all replies are finished. */
    public boolean isDone() { return open == 0 && picked.filter(PickedEvents::hasNext).isEmpty(); }

    /**
     * The next event; empty after a timeout.
     *
     * @throws RuntimeException from the engine, if a reply failed
     */
    public Optional<Event> next(Duration patience) throws InterruptedException {
        if (picked.isEmpty()) { return read(patience); }
        long start = System.nanoTime();
        Duration left = patience;
        while (open > 0) {
            Optional<Event> event = read(left);
            event.ifPresent(picked.get()::add);
            left = patience.minusNanos(System.nanoTime() - start);
            if (event.isEmpty() || left.isNegative()) { break; }
        }
        return picked.get().next();
    }

    private Optional<Event> read(Duration patience) throws InterruptedException {
        Arrival arrival = arrivals.poll(patience.toMillis(), TimeUnit.MILLISECONDS);
        return switch (arrival) {
            case null -> Optional.empty();
            case Arrival.Prompt prompt -> Optional.of(new PromptRead(prompt.sample, prompt.tokens));
            case Arrival.Chosen chosen -> {
                ReplyParser.Delta delta = readers.get(chosen.sample).add(chosen.token);
                yield Optional.of(new Written(chosen.sample, delta.reasoning(), delta.text(), chosen.token));
            }
            case Arrival.Ended ended -> {
                open--;
                Map.Entry<ReplyParser.Delta, Reply> last = readers.get(ended.sample).finish(ended.rollout);
                yield Optional.of(
                        new Finished(ended.sample, last.getKey().reasoning(), last.getKey().text(), last.getValue()));
            }
            case Arrival.Failed failed -> throw switch (failed.failure) {
                case CompletionException wrapped when wrapped.getCause() instanceof RuntimeException cause -> cause;
                case RuntimeException known -> known;
                case Throwable other -> new IllegalStateException("the model could not answer: " + other, other);
            };
        };
    }

    /**
     * Waits for all replies.
     *
     * @param events receives each event, in order
     */
    public List<Reply> await(Consumer<Event> events) {
        Map<Integer, Reply> replies = new TreeMap<>();
        try (this) {
            while (!isDone()) {
                next(Duration.ofSeconds(1)).ifPresent(event -> {
                    events.accept(event);
                    if (event instanceof Finished finished) { replies.put(finished.sample, finished.reply); }
                });
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted while waiting for a reply");
        }
        return List.copyOf(replies.values());
    }

    /** Cancels unfinished replies. */
    @Override public void close() { futures.forEach(future -> future.cancel(true)); }
}
