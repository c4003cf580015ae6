package dev.hone.cli;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import module java.base;
import dev.hone.train.report.Interrupts;
import dev.hone.train.report.ProgressLine;

/**
 * The streams of a command: results go to {@code out}, all other messages to {@code err}, both in UTF-8.
 *
 * @param interactive whether standard input and standard output are a terminal
 * @param onScreen whether standard output is a terminal
 * @param width of a line; few commands need it, and finding it can start a process
 */
public record Terminal(BufferedReader in, PrintStream out, PrintStream err, boolean interactive, boolean onScreen,
        boolean colours, IntSupplier width) {
    private static final int WIDTH = 100;
    private static final Pattern CONTROLS = Pattern.compile("(?!\\r\\n)[\\p{Cc}&&[^\\n\\t]]");

    public static Terminal standard() {
        restoreStandardError();
        Console console = System.console();
        boolean interactive = console != null && console.isTerminal();
        boolean plain = System.getenv("NO_COLOR") != null || "dumb".equals(System.getenv("TERM"));
        boolean onScreen = interactive || writesToTerminal();
        return new Terminal(reader(new FileInputStream(FileDescriptor.in)), stream(new Output()),
                stream(new FileOutputStream(FileDescriptor.err)), interactive, onScreen, interactive && !plain,
                () -> columns(onScreen));
    }

    /** The JVM has no console if only standard input is redirected. */
    private static boolean writesToTerminal() {
        try {
            String device = Files.readSymbolicLink(Path.of("/proc/self/fd/1")).toString();
            return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty");
        } catch (IOException unknown) {
            return false;
        }
    }

    /**
     * Restores standard error. The JVM always prints a warning about the Vector API before any code runs. The launcher
     * therefore starts the JVM with standard error closed and the original stream under another number. Without the
     * launcher, this method does nothing.
     */
    private static void restoreStandardError() {
        Integer kept = Integer.getInteger("hone.stderr");
        if (kept == null) { return; }
        Linker linker = Linker.nativeLinker();
        MethodHandle dup2 = linker.downcallHandle(linker.defaultLookup().findOrThrow("dup2"),
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));
        try {
            int _ = (int) dup2.invokeExact(kept.intValue(), 2);
        } catch (Throwable impossible) {
            throw new IllegalStateException("standard error could not be restored", impossible);
        }
    }

    /** Other streams, which are not interactive. */
    public static Terminal of(InputStream in, PrintStream out, PrintStream err) {
        return new Terminal(reader(in), out, err, false, false, false, () -> WIDTH);
    }

    private static BufferedReader reader(InputStream in) {
        return new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
    }

    private static PrintStream stream(OutputStream out) {
        return new PrintStream(new BufferedOutputStream(out), true, StandardCharsets.UTF_8);
    }

    /** Most shells do not export {@code COLUMNS}. */
    private static int columns(boolean onScreen) {
        return Optional.ofNullable(System.getenv("COLUMNS")).or(() -> onScreen ? sttyColumns() : Optional.empty())
                .filter(columns -> columns.matches("[1-9]\\d{0,3}")).map(Integer::parseInt).orElse(WIDTH);
    }

    private static Optional<String> sttyColumns() {
        try (BufferedReader size = new ProcessBuilder("stty", "size").redirectInput(new File("/dev/tty"))
                .redirectError(ProcessBuilder.Redirect.DISCARD).start().inputReader(StandardCharsets.UTF_8)) {
            return Optional.ofNullable(size.readLine()).map(line -> line.substring(line.indexOf(' ') + 1));
        } catch (IOException unknown) {
            return Optional.empty();
        }
    }

    public Optional<String> readLine() {
        try {
            return Optional.ofNullable(in.readLine());
        } catch (IOException e) {
            throw new UncheckedIOException("standard input cannot be read: " + e.getMessage(), e);
        }
    }

    /** Messages quote the user's data, so their control characters are removed. */
    public void note(String line) { err.println(withoutControls(line)); }

    /** Keeps line breaks and tabs. */
    public static String withoutControls(String text) { return CONTROLS.matcher(text).replaceAll(""); }

    /** Handles Ctrl-C from now on: a training run ends after its current step. */
    public Interrupts listen() {
        return Interrupts.listen(signal -> note("\n" + signal
                + ": ending after this step with a checkpoint; press again to end at once without one"));
    }

    /** Prints a piece of a model's text without buffering. Control characters are removed on a terminal. */
    public void show(String piece) {
        out.print(onScreen ? withoutControls(piece) : piece);
        out.flush();
    }

    public void result(String line) { out.println(onScreen ? withoutControls(line) : line); }

    /** A table of results, whose columns are the keys of the first row. */
    public void table(List<Map<String, String>> rows) {
        TextTable.lines(rows, _ -> false, Integer.MAX_VALUE).forEach(this::result);
    }

    /** A table whose columns of texts are cut to fit the width of a line. */
    public void fittedTable(List<Map<String, String>> rows, Set<String> texts) {
        TextTable.lines(rows, texts::contains, width.getAsInt()).forEach(this::result);
    }

    /** The stream for the progress line of a run. Other messages go elsewhere. */
    public PrintStream steps() { return new ProgressLine.StepsOnly(err); }

    /** Standard output was closed, as by {@code hone score … | head}. The command ends without an error. */
    public static final class ClosedException extends RuntimeException {
        ClosedException() { super("standard output was closed"); }
    }

    /**
     * Standard output that reports write errors. {@link PrintStream} ignores each {@link IOException}, so other
     * exceptions are used: a full disk must not look like success.
     */
    private static final class Output extends OutputStream {
        private final FileOutputStream out = new FileOutputStream(FileDescriptor.out);

        @Override public void write(int b) { write(new byte[]{(byte) b}, 0, 1); }

        @Override public void write(byte[] bytes, int offset, int length) {
            try {
                out.write(bytes, offset, length);
            } catch (IOException e) {
                if (String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("pipe")) {
                    throw new ClosedException();
                }
                throw new UncheckedIOException("the results cannot be written to standard output (" + e.getMessage()
                        + "), so they are incomplete. Free some disk space or write them to another place, then"
                        + " start again", e);
            }
        }
    }
}
