package dev.hone.cli;

import module java.base;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.Token;
import dev.hone.rollout.TokenListener;
import dev.hone.text.tokenizer.StreamDecoder;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * Prints one completion while it is written. Text that may be the beginning of a stop string is held back until it is
 * clear that it is not.
 */
public final class ReplyStream implements TokenListener {
    private final StreamDecoder decoder;
    private final StoppingCriteria stop;
    private final Terminal terminal;
    private final BooleanSupplier stopped;
    private final StringBuilder written = new StringBuilder();
    private int printed;
    private boolean shortened;

    /** @param stopped whether the user has interrupted the answer */
    public ReplyStream(Tokenizer tokenizer, StoppingCriteria stop, Terminal terminal, BooleanSupplier stopped) {
        this.decoder = new StreamDecoder(tokenizer);
        this.stop = stop;
        this.terminal = terminal;
        this.stopped = stopped;
    }

    /**
     * Runs the engine until the reply is complete or the user interrupts it. The reply must have been submitted with
     * this listener.
     *
     * @return the text of the reply
     */
    public String print(RolloutEngine engine, CompletableFuture<Rollout> reply) {
        engine.drive(() -> reply.isDone() || stopped.getAsBoolean());
        if (reply.cancel(true)) { return stopped(); }
        if (reply.state() == Future.State.SUCCESS) { return finish(reply.resultNow()); }
        switch (reply.exceptionNow()) {
            case RuntimeException refused -> throw refused;
            case Error fatal -> throw fatal;
            case Throwable other -> throw new IllegalStateException(other);
        }
    }

    @Override public void onToken(Token token) {
        if (!stop.tokens().contains(token.id())) {
            written.append(decoder.next(token.id()));
            print(written.length() - heldBack());
        }
    }

    @Override public void onShortened(int maxNewTokens) { shortened = true; }

    /** A listener for a completion that is printed only at its end. */
    TokenListener silent() {
        return new TokenListener() {
            @Override public void onToken(Token token) {}

            @Override public void onShortened(int maxNewTokens) { shortened = true; }
        };
    }

    private int heldBack() {
        int held = 0;
        for (String string : stop.strings()) {
            for (int length = Math.min(string.length(), written.length()); length > held; length--) {
                if (string.startsWith(written.substring(written.length() - length))) { held = length; }
            }
        }
        return held;
    }

    private void print(int end) {
        if (end > printed) {
            terminal.show(written.substring(printed, end));
            printed = end;
        }
    }

    /** Prints the rest of the finished completion, ends the line, and reports if a length limit ended the text. */
    String finish(Rollout rollout) {
        String text = rollout.text().orElse("");
        written.setLength(0);
        written.append(text);
        print(text.length());
        terminal.result("");
        if (rollout.stop() == StopReason.LENGTH && (shortened || terminal.interactive())) {
            terminal.note(shortened
                    ? "(truncated: the model's context is full)"
                    : "(truncated at max_new_tokens, " + rollout.completionIds().length + ")");
        }
        return text;
    }

    /** Ends the line of a completion that was stopped. */
    String stopped() {
        written.append(decoder.flush());
        print(written.length());
        terminal.result("");
        return written.toString();
    }
}
