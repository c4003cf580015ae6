package dev.hone.serve.openai;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.rollout.QueueFullException;
import dev.hone.rollout.Token;
import dev.hone.rollout.chat.PromptTooLongException;
import dev.hone.rollout.chat.Replies;
import dev.hone.rollout.chat.Reply;
import dev.hone.serve.ApiException;
import dev.hone.serve.EventStream;
import dev.hone.serve.Json;
import dev.hone.serve.Metrics;
import dev.hone.serve.Response;
import dev.hone.text.DataException;

/** Sends replies as one object or as a stream of events. Keeps the connection alive while a client waits. */
final class Answering {
    private static final int RETRY_SECONDS = 2;

    private final Metrics metrics;

    Answering(Metrics metrics) { this.metrics = metrics; }

    /** Starts generation and converts exceptions to API errors. */
    static <T> T begun(Supplier<T> begin) {
        try {
            return begin.get();
        } catch (QueueFullException full) {
            throw ApiException.busy("too many requests are waiting for this model: try again later", RETRY_SECONDS);
        } catch (CancellationException closing) {
            throw ApiException.of(503, "the model is being closed");
        } catch (PromptTooLongException tooLong) {
            throw ApiException.badRequest(String.valueOf(tooLong.getMessage())).code("context_length_exceeded");
        } catch (DataException | ModelException | IllegalArgumentException mistake) {
            throw ApiException.badRequest(String.valueOf(mistake.getMessage()));
        }
    }

    /** Converts an exception during generation to an API error. */
    static ApiException failure(RuntimeException failure) {
        return switch (failure) {
            case ApiException known -> known;
            case CancellationException _ -> ApiException.of(503, "the model is being closed");
            case IllegalArgumentException mistake -> ApiException.badRequest(String.valueOf(mistake.getMessage()));
            default -> ApiException.of(500, "the model failed to answer: " + failure.getMessage());
        };
    }

    /** Receives the events of all replies with the index of their request. */
    @FunctionalInterface
    interface Listener {
        void accept(int request, Replies.Event event) throws IOException;
    }

    /** Sends the answer as one JSON object. */
    Response whole(List<Replies> requests, Listener events, Supplier<Object> json) throws InterruptedException {
        return new Progress(requests, events).respond(json);
    }

    /** A response of events, after which unfinished replies are cancelled. */
    static Response events(List<Replies> requests, Response.Events events) {
        return Response.events(events).withCleanup(() -> requests.forEach(Replies::close));
    }

    /**
     * Passes events on as they arrive.
     *
     * @return the error that ended the replies; empty if all of them are complete
     */
    Optional<ApiException> stream(EventStream stream, List<Replies> requests, Listener events) throws IOException {
        Progress progress = new Progress(requests, events);
        try {
            while (!progress.advance(EventStream.HEARTBEAT)) { stream.keepAlive(); }
            return Optional.empty();
        } catch (UncheckedIOException gone) {
            throw gone.getCause();
        } catch (RuntimeException failure) {
            return Optional.of(failure(failure));
        } catch (InterruptedException stopped) {
            return Optional.of(ApiException.of(503, "the server is being stopped"));
        }
    }

    /** Collects the events of all replies to a request, in order. */
    private final class Progress implements SlowAnswer {
        private final List<Replies> requests;
        private final Listener events;
        private final Instant start = Instant.now();
        private int current;
        private boolean begun;

        Progress(List<Replies> requests, Listener events) {
            this.requests = requests;
            this.events = events;
            skipDone();
        }

        private void skipDone() { while (current < requests.size() && requests.get(current).isDone()) { current++; } }

        boolean isDone() { return current == requests.size(); }

        @Override public boolean advance(Duration patience) throws InterruptedException {
            if (isDone()) { return true; }
            Optional<Replies.Event> event = requests.get(current).next(patience);
            if (event.isPresent()) {
                if (!begun) {
                    begun = true;
                    metrics.observe("hone_first_token_seconds", "Time to the first token of an answer.",
                            Duration.between(start, Instant.now()));
                }
                if (event.get() instanceof Replies.Finished finished) { count(finished.reply()); }
                if (requests.get(current).isDone()) { countGenerated(requests.get(current).discardedTokens()); }
                try {
                    events.accept(current, event.get());
                } catch (IOException gone) {
                    throw new UncheckedIOException(gone);
                }
                skipDone();
                if (isDone()) {
                    metrics.observe("hone_answer_seconds", "Time to the end of an answer.",
                            Duration.between(start, Instant.now()));
                }
            }
            return isDone();
        }

        private void countGenerated(int tokens) {
            metrics.count("hone_generated_tokens_total", "Tokens written.", tokens);
        }

        private void count(Reply reply) {
            countGenerated(reply.tokens().size());
            metrics.count("hone_prompt_tokens_total", "Tokens of prompts.", reply.rollout().promptIds().length);
        }

        @Override public void cancel() { requests.forEach(Replies::close); }
    }

    /**
     * Returns a token's log-probability. If the token is in the list of top tokens, returns the value from this list,
     * since clients compare the two.
     */
    static float logProb(Token token) {
        return IntStream.range(0, token.topIds().length).filter(i -> token.topIds()[i] == token.id())
                .mapToObj(i -> token.topLogProbs()[i]).findFirst().orElse(token.policyLogProb());
    }

    static Map<String, Object> usage(int prompt, int written) {
        return Json.object("prompt_tokens", prompt, "completion_tokens", written, "total_tokens", prompt + written);
    }
}
