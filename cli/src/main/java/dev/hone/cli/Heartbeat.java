package dev.hone.cli;

import module java.base;
import dev.hone.config.io.Activity;

/**
 * Shows the {@link Activity} of a command that has printed nothing for some seconds. On a terminal, the text stands
 * behind the cursor and the next output removes it. A log gets a line after each minute of silence.
 */
public final class Heartbeat implements AutoCloseable {
    /** With the interval between two looks, a command is silent for less than 5 seconds. */
    private static final Duration SILENCE = Duration.ofSeconds(4);
    private static final Duration SILENCE_IN_LOG = Duration.ofMinutes(1);
    private static final Duration LOOKS = Duration.ofMillis(500);
    private static final String SAVE_CURSOR = "\u001b7";
    private static final String RESTORE_CURSOR = "\u001b8";
    private static final String CLEAR_REST = "\u001b[K";

    private final Terminal plain;
    private final boolean inPlace;
    private final LongSupplier nanoTime;
    private final Thread thread = Thread.ofPlatform().daemon().name("heartbeat").unstarted(this::beat);
    private final long begun;
    private final Duration silence;
    private final Activity activity = Activity.ofThisThread();
    private volatile Supplier<Optional<String>> progress = Optional::empty;
    private long printed;
    private boolean inLine;
    private boolean shown;
    private boolean paused;
    private boolean closed;

    /** @param inPlace whether standard error is a terminal that can move its cursor */
    Heartbeat(Terminal plain, boolean inPlace, LongSupplier nanoTime) {
        this.plain = plain;
        this.inPlace = inPlace;
        this.nanoTime = nanoTime;
        this.begun = nanoTime.getAsLong();
        this.printed = begun;
        this.silence = inPlace ? SILENCE : SILENCE_IN_LOG;
    }

    /** Starts to watch the command of this thread, which must use {@link #terminal}. */
    public static Heartbeat start(Terminal plain, boolean inPlace) {
        Heartbeat heartbeat = new Heartbeat(plain, inPlace, System::nanoTime);
        heartbeat.thread.start();
        return heartbeat;
    }

    /** The streams for the command. Waiting for the user's input does not count as silence. */
    public Terminal terminal() {
        BufferedReader in = new BufferedReader(new FilterReader(plain.in()) {
            @Override public int read(char[] chars, int offset, int length) throws IOException {
                pause(true);
                try {
                    return super.read(chars, offset, length);
                } finally {
                    pause(false);
                }
            }
        });
        // Results that go to a file or a pipe are not seen by the user.
        return new Terminal(in, plain.onScreen() ? new Watched(this, plain.out()) : plain.out(),
                new Watched(this, plain.err()), plain.interactive(), plain.onScreen(), plain.colours(), plain.width());
    }

    /** Runs work during which other processes print to the same streams. It does not count as silence. */
    public static <T> T pausedDuring(Terminal terminal, Supplier<T> work) {
        if (!(terminal.err() instanceof Watched watched)) { return work.get(); }
        watched.heartbeat.pause(true);
        try {
            return work.get();
        } finally {
            watched.heartbeat.pause(false);
        }
    }

    /** Shows a line of progress instead of the activity, whenever there is one. A terminal shows it all the time. */
    public static void show(Terminal terminal, Supplier<Optional<String>> progress) {
        if (terminal.err() instanceof Watched watched) { watched.heartbeat.progress = progress; }
    }

    private static final class Watched extends PrintStream {
        private final Heartbeat heartbeat;

        Watched(Heartbeat heartbeat, PrintStream stream) {
            super(new OutputStream() {
                @Override
                public void write(int b) { write(new byte[]{(byte) b}, 0, 1); }

                @Override
                public void write(byte[] bytes, int offset, int length) {
                    heartbeat.print(stream, bytes, offset, length);
                }

                @Override
                public void flush() { stream.flush(); }
            }, true, StandardCharsets.UTF_8);
            this.heartbeat = heartbeat;
        }
    }

    private synchronized void print(PrintStream stream, byte[] bytes, int offset, int length) {
        if (length == 0) { return; }
        clear();
        stream.write(bytes, offset, length);
        inLine = bytes[offset + length - 1] != '\n';
        printed = nanoTime.getAsLong();
    }

    private synchronized void pause(boolean now) {
        clear();
        paused = now;
        printed = nanoTime.getAsLong();
    }

    private void beat() {
        try {
            while (true) {
                Thread.sleep(LOOKS);
                look();
            }
        } catch (InterruptedException ended) {
            // the command has ended
        }
    }

    /** Prints the text if the command has been silent for too long. */
    synchronized void look() {
        long now = nanoTime.getAsLong();
        Optional<String> line = progress.get();
        boolean due = now - printed >= silence.toNanos() || inPlace && !inLine && line.isPresent();
        if (closed || paused || !due || inLine && !inPlace) { return; }
        String seconds = Duration.ofNanos(now - begun).toSeconds() + " s";
        String text = line.orElseGet(() -> activity.text().orElse("still working") + ", " + seconds);
        if (inPlace) {
            plain.err().print(SAVE_CURSOR + (inLine ? " (" + seconds + ")" : text) + CLEAR_REST + RESTORE_CURSOR);
            plain.err().flush();
        } else {
            plain.note(text);
        }
        shown = inPlace;
        printed = now;
    }

    private void clear() {
        if (!shown) { return; }
        plain.err().print(CLEAR_REST);
        plain.err().flush();
        shown = false;
    }

    @Override public synchronized void close() {
        closed = true;
        clear();
        thread.interrupt();
    }
}
