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
    /** Interval of keep-alive messages, which also detect disconnected clients. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    /** Maximum time before the response headers are sent. Until then, an error can still set the status. */
    private static final Duration QUIET = Duration.ofSeconds(10);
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

    /**
     * Sends the answer as one JSON object.
     *
     * @param events receives the events of all replies with the index of their request
     */
    Response whole(List<Replies> requests, BiConsumer<Integer, Replies.Event> events, Supplier<Object> json)
            throws InterruptedException {
        Progress progress = new Progress(requests, events);
        Instant quiet = Instant.now().plus(QUIET);
        try {
            while (!progress.isDone() && Instant.now().isBefore(quiet)) {
                progress.next(Duration.between(Instant.now(), quiet));
            }
            if (progress.isDone()) { return Response.json(json.get()); }
        } catch (RuntimeException failure) {
            progress.close();
            throw failure(failure);
        } catch (InterruptedException stopped) {
            progress.close();
            throw stopped;
        }
        return Response.slowJson(out -> {
            try (progress) {
                while (!progress.isDone()) {
                    if (!progress.next(PATIENCE)) {
                        out.write(' '); // JSON may start with blanks
                        out.flush();
                    }
                }
                out.write(Json.MAPPER.writeValueAsBytes(json.get()));
            } catch (InterruptedException stopped) {
                throw new InterruptedIOException();
            }
        });
    }

    /** Sends events as they arrive. */
    void stream(EventStream stream, List<Replies> requests, BiConsumer<Integer, Replies.Event> events)
            throws IOException {
        try (Progress progress = new Progress(requests, events)) {
            while (!progress.isDone()) { if (!progress.next(PATIENCE)) { stream.keepAlive(); } }
        } catch (UncheckedIOException gone) {
            throw gone.getCause();
        } catch (RuntimeException failure) {
            stream.fail(failure(failure));
        } catch (InterruptedException stopped) {
            stream.fail(ApiException.of(503, "the server is being stopped"));
        }
    }

    /** Collects the events of all replies to a request, in order. */
    private final class Progress implements AutoCloseable {
        private final List<Replies> requests;
        private final BiConsumer<Integer, Replies.Event> events;
        private final Instant start = Instant.now();
        private int current;
        private boolean begun;

        Progress(List<Replies> requests, BiConsumer<Integer, Replies.Event> events) {
            this.requests = requests;
            this.events = events;
            skipDone();
        }

        private void skipDone() { while (current < requests.size() && requests.get(current).isDone()) { current++; } }

        boolean isDone() { return current == requests.size(); }

        /** Waits for the next event; false if the time is over. */
        boolean next(Duration patience) throws InterruptedException {
            Optional<Replies.Event> event = requests.get(current).next(patience);
            if (event.isPresent()) {
                if (!begun) {
                    begun = true;
                    metrics.observe("hone_first_token_seconds", "Time to the first token of an answer.",
                            Duration.between(start, Instant.now()));
                }
                if (event.get() instanceof Replies.Finished finished) { count(finished.reply()); }
                events.accept(current, event.get());
                skipDone();
                if (isDone()) {
                    metrics.observe("hone_answer_seconds", "Time to the end of an answer.",
                            Duration.between(start, Instant.now()));
                }
            }
            return event.isPresent();
        }

        private void count(Reply reply) {
            metrics.count("hone_generated_tokens_total", "Tokens written.", reply.tokens().size());
            metrics.count("hone_prompt_tokens_total", "Tokens of prompts.", reply.rollout().promptIds().length);
        }

        /** Cancels unfinished replies. */
        @Override public void close() { requests.forEach(Replies::close); }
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
