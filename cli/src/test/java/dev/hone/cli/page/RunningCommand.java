package dev.hone.cli.page;

import static dev.hone.serve.Waiting.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Main;

/** A command with a server, on a thread of its own. */
public record RunningCommand(Thread thread, ByteArrayOutputStream output) implements AutoCloseable {
    public static RunningCommand start(String... words) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream terminal = new PrintStream(output, true, StandardCharsets.UTF_8);
        return new RunningCommand(Thread.ofPlatform()
                .start(() -> Main.run(List.of(words), InputStream.nullInputStream(), terminal, terminal)), output);
    }

    /** Waits for the first address that the command prints. */
    public String address() {
        Pattern address = Pattern.compile("(http://[^\\s,]+)[\\s,]");
        patiently().until(() -> !thread.isAlive() || address.matcher(text()).find());
        Matcher found = address.matcher(text());
        assertThat(found.find()).as(text()).isTrue();
        return found.group(1);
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
