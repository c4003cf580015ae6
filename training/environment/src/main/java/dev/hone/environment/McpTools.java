package dev.hone.environment;

import module java.base;
import dev.hone.reward.Score;
import dev.hone.rollout.constraint.ToolCall;
import io.modelcontextprotocol.client.McpAsyncClient;
import io.modelcontextprotocol.client.McpClient;
import io.modelcontextprotocol.client.transport.HttpClientStreamableHttpTransport;
import io.modelcontextprotocol.spec.McpClientTransport;
import io.modelcontextprotocol.spec.McpSchema;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The tools of an <a href="https://modelcontextprotocol.io">MCP</a> server. Each episode has its own process or session.
 * The server gives no reward.
 */
final class McpTools implements Environment {
    private static final System.Logger LOG = System.getLogger(McpTools.class.getName());
    /** Replaces the SDK's limits of 20 s. {@code tool_timeout} ends a request by an interrupt. */
    private static final Duration NO_LIMIT = Duration.ofDays(365);
    private static final Duration CLOSING = Duration.ofSeconds(10);

    private final McpAsyncClient client;
    private final Optional<McpProcess> process;
    private List<ToolSpec> tools = List.of();

    private McpTools(McpClientTransport transport) {
        this.process = transport instanceof McpProcess child ? Optional.of(child) : Optional.empty();
        this.client = McpClient.async(transport).requestTimeout(NO_LIMIT).initializationTimeout(NO_LIMIT).build();
    }

    /** @param server a command or an http address */
    static EnvironmentFactory factory(String server) {
        if (server.startsWith("http://") || server.startsWith("https://")) {
            URI address = URI.create(server);
            return (task, seed) -> start(http(address));
        }
        return (task, seed) -> start(new McpProcess(words(server)));
    }

    private static McpClientTransport http(URI address) {
        String path = address.getRawPath().length() > 1 ? address.getRawPath() : "/mcp";
        return HttpClientStreamableHttpTransport.builder(address.getScheme() + "://" + address.getRawAuthority())
                .endpoint(address.getRawQuery() == null ? path : path + "?" + address.getRawQuery()).build();
    }

    /** Splits a command at blanks outside quotes. */
    static List<String> words(String command) {
        return Pattern.compile("\"([^\"]*)\"|'([^']*)'|(\\S+)").matcher(command).results()
                .map(word -> Stream.of(1, 2, 3).map(word::group).filter(Objects::nonNull).findFirst().orElse(""))
                .toList();
    }

    private static McpTools start(McpClientTransport transport) throws IOException, InterruptedException {
        McpTools server = new McpTools(transport);
        try {
            server.await(server.client.initialize());
            server.tools = server.await(server.client.listTools()).tools().stream()
                    .map(tool -> new ToolSpec(tool.name(),
                            Objects.requireNonNullElse(tool.description(), ""), tool.inputSchema()))
                    .toList();
            return server;
        } catch (InterruptedException late) {
            server.process.map(McpProcess::output).filter(output -> !output.isEmpty()).ifPresent(
                    output -> LOG.log(System.Logger.Level.WARNING, "the MCP server has not answered" + output));
            server.close();
            throw late;
        } catch (IOException | RuntimeException failed) {
            server.close();
            throw failed;
        }
    }

    /** Waits for an answer, or for the end of the server's process. */
    private <T> T await(Mono<T> request) throws IOException, InterruptedException {
        CompletableFuture<@Nullable T> answer = request.toFuture();
        process.ifPresent(child -> child.end().thenAccept(end -> answer.completeExceptionally(new IOException(end))));
        try {
            return Objects.requireNonNull(answer.get());
        } catch (ExecutionException failed) {
            throw new IOException(explanation(Objects.requireNonNullElse(failed.getCause(), failed)), failed);
        } finally {
            answer.cancel(true);
        }
    }

    /** The SDK wraps the cause in "Client failed to initialize". */
    private static String explanation(Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof ConnectException) {
                return "no connection to the MCP server: start it, or correct the address";
            }
        }
        String message = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        return message.startsWith("Client failed") && failure.getCause() != null
                ? explanation(failure.getCause())
                : message;
    }

    @Override public List<ToolSpec> tools() { return tools; }

    @Override public Observation call(ToolCall call) throws IOException, InterruptedException {
        Map<String, Object> arguments = new LinkedHashMap<>(call.arguments());
        arguments.replaceAll((name, value) -> value instanceof Optional<?> none ? none.orElse(null) : value);
        McpSchema.CallToolResult result = await(
                client.callTool(McpSchema.CallToolRequest.builder(call.name()).arguments(arguments).build()));
        List<McpSchema.Content> parts = Objects.requireNonNullElse(result.content(), List.of());
        List<String> texts = new ArrayList<>(parts.stream().map(McpTools::text).toList());
        if (result.structuredContent() != null && parts.stream().noneMatch(McpSchema.TextContent.class::isInstance)) {
            texts.add(ArgType.text(result.structuredContent()));
        }
        String text = String.join("\n", texts);
        if (Boolean.TRUE.equals(result.isError())) { throw new IllegalArgumentException(text); }
        return Observation.of(text);
    }

    /** The text of a part, or else its address. Images and sounds have neither. */
    private static String text(McpSchema.Content part) {
        return switch (part) {
            case McpSchema.TextContent words -> words.text();
            case McpSchema.EmbeddedResource embedded -> embedded
                    .resource() instanceof McpSchema.TextResourceContents file
                            ? file.text()
                            : embedded.resource().uri();
            case McpSchema.ResourceLink link -> link.uri();
            default -> "[" + part.type() + "]";
        };
    }

    /** An episode whose server has crashed is left out. */
    @Override public Optional<Score> reward() throws IOException {
        Optional<String> end = process.map(child -> child.end().getNow("")).filter(text -> !text.isEmpty());
        if (end.isPresent()) { throw new IOException(end.get()); }
        return Optional.empty();
    }

    @Override public void close() {
        try {
            client.closeGracefully().timeout(CLOSING).onErrorComplete().toFuture().join();
        } finally {
            process.ifPresent(McpProcess::close);
        }
    }
}
