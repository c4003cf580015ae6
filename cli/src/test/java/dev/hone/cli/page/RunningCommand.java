package dev.hone.cli.page;

import static dev.hone.serve.Waiting.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.Terminal;
import dev.hone.cli.main.Main;

/** A command with a server, on a thread of its own. */
public record RunningCommand(Thread thread, ByteArrayOutputStream output) implements AutoCloseable {
    public static RunningCommand start(String... words) { return start(List.of(words), false); }

    /** Starts a command as in a person's terminal. */
    static RunningCommand interactive(List<String> words) { return start(words, true); }

    private static RunningCommand start(List<String> words, boolean interactive) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        Terminal terminal = new Terminal(new BufferedReader(Reader.nullReader()), stream, stream, interactive, false,
                false, () -> 100);
        return new RunningCommand(Thread.ofPlatform().start(() -> Main.run(words, terminal)), output);
    }

    /** Waits for the first address that the command prints. */
    public String address() { return printed("(http://[^\\s,]+)[\\s,]", 0); }

    /** Waits for a link that logs a browser in, counted from 0. */
    String link(int number) { return printed("(http://\\S+/login\\S+)\\s", number); }

    private String printed(String pattern, int number) {
        Supplier<Optional<String>> found = () -> Pattern.compile(pattern).matcher(text()).results().skip(number)
                .map(match -> match.group(1)).findFirst();
        patiently().until(() -> !thread.isAlive() || found.get().isPresent());
        assertThat(found.get()).as(text()).isPresent();
        return found.get().orElseThrow();
    }

    /** Waits until the command ends by itself, and returns its output. */
    String ended() {
        patiently().until(() -> !thread.isAlive());
        return text();
    }

    private String text() { return output.toString(StandardCharsets.UTF_8); }

    @Override public void close() {
        thread.interrupt();
        patiently().until(() -> !thread.isAlive());
    }
}
