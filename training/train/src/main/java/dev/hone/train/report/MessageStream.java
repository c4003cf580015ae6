package dev.hone.train.report;

import module java.base;
import org.jspecify.annotations.Nullable;

/** A stream that passes on each printed message as a whole. It is no terminal, so no line is updated in place. */
public final class MessageStream extends PrintStream {
    private final ByteArrayOutputStream begun = new ByteArrayOutputStream();
    private final Consumer<String> receiver;

    public MessageStream(Consumer<String> receiver) {
        super(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        this.receiver = receiver;
    }

    @Override public void println(@Nullable String message) { print(message + "\n"); }

    @Override public void write(int b) { write(new byte[]{(byte) b}, 0, 1); }

    @Override public synchronized void write(byte[] bytes, int offset, int length) {
        begun.write(bytes, offset, length);
        if (length == 0 || bytes[offset + length - 1] != '\n') { return; }
        receiver.accept(begun.toString(StandardCharsets.UTF_8).stripTrailing());
        begun.reset();
    }
}
