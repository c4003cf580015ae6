package dev.hone.environment;

import module java.base;
import dev.hone.rollout.constraint.ToolCall;
import io.modelcontextprotocol.client.McpClient;
import io.modelcontextprotocol.client.McpSyncClient;
import io.modelcontextprotocol.client.transport.HttpClientStreamableHttpTransport;
import io.modelcontextprotocol.client.transport.ServerParameters;
import io.modelcontextprotocol.client.transport.StdioClientTransport;
import io.modelcontextprotocol.json.McpJsonDefaults;
import io.modelcontextprotocol.spec.McpClientTransport;
import io.modelcontextprotocol.spec.McpSchema;

/**
 * The tools of an <a href="https://modelcontextprotocol.io">MCP</a> server. Each episode has its own process or session.
 * The server gives no reward.
 */
final class McpTools implements Environment {
    private final McpSyncClient client;

    private McpTools(McpClientTransport transport) {
        this.client = McpClient.sync(transport).build();
        client.initialize();
    }

    /** @param server a command or an http address */
    static EnvironmentFactory factory(String server) {
        if (server.isEmpty()) {
            throw new IllegalArgumentException("mcp: names no server: add its command or its http address");
        }
        try {
            Class.forName("io.modelcontextprotocol.client.McpClient");
        } catch (ClassNotFoundException missing) {
            throw new IllegalArgumentException("MCP servers need the library io.modelcontextprotocol.sdk:mcp: add it to"
                    + " the class path", missing);
        }
        return (task, seed) -> new McpTools(transport(server));
    }

    private static McpClientTransport transport(String server) {
        if (server.startsWith("http://") || server.startsWith("https://")) {
            URI address = URI.create(server);
            HttpClientStreamableHttpTransport.Builder http = HttpClientStreamableHttpTransport
                    .builder(address.getScheme() + "://" + address.getRawAuthority());
            return (address.getRawPath().length() > 1 ? http.endpoint(address.getRawPath()) : http).build();
        }
        List<String> words = words(server);
        return new StdioClientTransport(ServerParameters.builder(words.getFirst())
                .args(words.subList(1, words.size())).build(), McpJsonDefaults.getMapper());
    }

    /** Splits a command at blanks outside quotes. */
    static List<String> words(String command) {
        return Pattern.compile("\"([^\"]*)\"|'([^']*)'|(\\S+)").matcher(command).results()
                .map(word -> Stream.of(1, 2, 3).map(word::group).filter(Objects::nonNull).findFirst().orElse(""))
                .toList();
    }

    @Override public List<ToolSpec> tools() {
        return client.listTools().tools().stream().map(tool -> new ToolSpec(tool.name(),
                Objects.requireNonNullElse(tool.description(), ""), tool.inputSchema())).toList();
    }

    @Override public Observation call(ToolCall call) {
        Map<String, Object> arguments = new LinkedHashMap<>(call.arguments());
        arguments.replaceAll((name, value) -> value instanceof Optional<?> none ? none.orElse(null) : value);
        McpSchema.CallToolResult result = client.callTool(new McpSchema.CallToolRequest(call.name(), arguments));
        String text = result.content().stream().map(part -> part instanceof McpSchema.TextContent words
                ? words.text()
                : "[" + part.type() + "]").collect(Collectors.joining("\n"));
        if (Boolean.TRUE.equals(result.isError())) { throw new IllegalArgumentException(text); }
        return Observation.of(text);
    }

    @Override public void close() { client.closeGracefully(); }
}
