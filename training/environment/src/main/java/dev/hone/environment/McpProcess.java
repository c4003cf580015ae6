package dev.hone.environment;

import module java.base;
import io.modelcontextprotocol.json.McpJsonDefaults;
import io.modelcontextprotocol.json.McpJsonMapper;
import io.modelcontextprotocol.json.TypeRef;
import io.modelcontextprotocol.spec.McpClientTransport;
import io.modelcontextprotocol.spec.McpSchema;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCMessage;
import reactor.core.publisher.Mono;

/**
 * An MCP server in a child process, with one message in each line. The SDK's own transport stops reading at a banner,
 * does not notice that the process has ended, and drops its error output.
 */
final class McpProcess implements McpClientTransport {
    private static final McpJsonMapper JSON = McpJsonDefaults.getMapper();
    private static final Duration GRACE = Duration.ofSeconds(2);
    private static final int LINES = 12;
    private static final int LINE_LENGTH = 300;

    private final Process process;
    private final Thread errors;
    /** The last lines of standard error, and of standard output that are no messages. */
    private final Deque<String> output = new ArrayDeque<>();
    private final CompletableFuture<String> end = new CompletableFuture<>();

    McpProcess(List<String> command) throws IOException {
        try {
            this.process = new ProcessBuilder(command).start();
        } catch (IOException missing) {
            throw new IOException("the MCP server cannot be started: " + missing.getMessage(), missing);
        }
        this.errors = Thread.ofPlatform().daemon().name("hone-mcp-errors").unstarted(
                () -> read(process.errorReader(StandardCharsets.UTF_8), this::keep));
        errors.start();
    }

    private static void read(BufferedReader reader, Consumer<String> lines) {
        try (reader) {
            reader.lines().forEach(lines);
        } catch (IOException | UncheckedIOException closed) {
            // the process has ended
        }
    }

    private void keep(String line) {
        if (line.isBlank()) { return; }
        synchronized (output) {
            if (output.size() == LINES) { output.removeFirst(); }
            output.add(line.length() <= LINE_LENGTH ? line : line.substring(0, LINE_LENGTH) + "…");
        }
    }

    /** The server's last output as the end of a message; empty if it has written none. */
    String output() {
        synchronized (output) {
            return output.isEmpty() ? "" : "; its last output:\n  " + String.join("\n  ", output);
        }
    }

    /** Completes with a description when the server has ended and all its messages have been read. */
    CompletableFuture<String> end() { return end; }

    @Override public Mono<Void> connect(Function<Mono<JSONRPCMessage>, Mono<JSONRPCMessage>> handler) {
        return Mono.fromRunnable(() -> Thread.ofPlatform().daemon().name("hone-mcp").start(() -> {
            read(process.inputReader(StandardCharsets.UTF_8),
                    line -> message(line).ifPresent(message -> handler.apply(Mono.just(message)).subscribe()));
            end.complete("the MCP server " + ending() + output());
        }));
    }

    /** A banner without a line end stands before the first message. */
    private Optional<JSONRPCMessage> message(String line) {
        try {
            return Optional
                    .of(McpSchema.deserializeJsonRpcMessage(JSON, line.substring(Math.max(0, line.indexOf('{')))));
        } catch (IOException | RuntimeException other) {
            keep(line);
            return Optional.empty();
        }
    }

    private String ending() {
        try {
            errors.join(GRACE);
            return process.waitFor(GRACE) ? "ended with exit code " + process.exitValue() : "closed its output";
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return "ended";
        }
    }

    @Override public Mono<Void> sendMessage(JSONRPCMessage message) {
        return Mono.fromRunnable(() -> {
            Writer input = process.outputWriter(StandardCharsets.UTF_8);
            try {
                input.write(JSON.writeValueAsString(message) + "\n");
                input.flush();
            } catch (IOException ended) {
                // end() reports it, with the server's output
            }
        });
    }

    @Override public <T> T unmarshalFrom(Object data, TypeRef<T> type) { return JSON.convertValue(data, type); }

    @Override public Mono<Void> closeGracefully() { return Mono.fromRunnable(this::close); }

    /** Ends the server with its children, because launchers such as npx and uvx start it as a child. */
    @Override public void close() {
        List<ProcessHandle> all = Stream.concat(process.descendants(), Stream.of(process.toHandle())).toList();
        all.forEach(ProcessHandle::destroy);
        process.onExit().completeOnTimeout(process, GRACE.toMillis(), TimeUnit.MILLISECONDS).join();
        all.forEach(ProcessHandle::destroyForcibly);
    }
}
