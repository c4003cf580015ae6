package dev.hone.cli.main;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.Terminal;
import dev.hone.testkit.ExitCode;
import dev.hone.testkit.Golden;

/** Runs {@code hone} in this process and catches what it prints. A failure that the test ignores fails the test. */
public record Cli(ExitCode exit, String out, String err) {
    /** A tiny model with tokenizer and chat template. */
    public static final Path MODEL = Golden.path("runs", "init");

    public static Cli run(String... args) { return withInput("", args); }

    public static Cli withInput(String input, String... args) { return run(input, false, args); }

    /** As if standard output were a terminal of 80 columns. */
    public static Cli onScreen(String... args) { return run("", true, args); }

    private static Cli run(String input, boolean onScreen, String[] args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = Main.run(List.of(args),
                new Terminal(new BufferedReader(new StringReader(input)),
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8), false, onScreen, false,
                        () -> onScreen ? 80 : 100));
        String errors = err.toString(StandardCharsets.UTF_8);
        return new Cli(new ExitCode(code, errors), out.toString(StandardCharsets.UTF_8), errors);
    }

    /** With the tiny model, in float32. */
    public static Cli model(String command, String... more) {
        List<String> args = new ArrayList<>(List.of(command, "--model", MODEL.toString(), "--dtype", "fp32"));
        args.addAll(List.of(more));
        return run(args.toArray(String[]::new));
    }

    public int code() { return exit.value(); }

    /** Checks that the command refused its input with exit code 2, and returns the message. */
    public String refusal() {
        assertThat(code()).as(err).isEqualTo(2);
        return err;
    }

    public List<String> lines() { return out.lines().toList(); }
}
