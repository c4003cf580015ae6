package dev.hone.environment;

import module java.base;
import com.sun.net.httpserver.HttpServer;

/** A small MCP server with one tool, on standard input and output or over HTTP. */
final class SmallMcpServer {
    private static final Pattern ID = Pattern.compile("\"id\"\\s*:\\s*(\"[^\"]*\"|\\d+)");
    private static final Pattern METHOD = Pattern.compile("\"method\"\\s*:\\s*\"([^\"]*)\"");
    private static final Pattern VERSION = Pattern.compile("\"protocolVersion\"\\s*:\\s*\"([^\"]*)\"");
    private static final Pattern CITY = Pattern.compile("\"city\"\\s*:\\s*\"([^\"]*)\"");

    private SmallMcpServer() {}

    /** Like many real servers, it prints a banner. With an argument it crashes at once. */
    public static void main(String[] args) throws IOException {
        if (args.length > 0) { throw new IOException("no file " + args[0]); }
        System.out.print("Weather server {1.0}\nReady. ");
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            if (line.contains("Pompeii")) { System.exit(3); }
            answer(line).ifPresent(answer -> {
                System.out.println(answer);
                System.out.flush();
            });
        }
    }

    /** The answer to a message; empty for a notification. */
    static Optional<String> answer(String message) {
        Matcher id = ID.matcher(message);
        if (!id.find()) { return Optional.empty(); }
        String result = switch (first(METHOD, message)) {
            case "initialize" -> "{\"protocolVersion\":\"" + first(VERSION, message)
                    + "\",\"capabilities\":{\"tools\":{}},\"serverInfo\":{\"name\":\"small\",\"version\":\"1\"}}";
            case "tools/list" -> "{\"tools\":[{\"name\":\"weather\",\"description\":\"The weather\",\"inputSchema\":"
                    + "{\"type\":\"object\",\"properties\":{\"city\":{\"type\":\"string\"}},\"required\":[\"city\"]}}]}";
            case "tools/call" -> result(first(CITY, message));
            default -> "{}";
        };
        return Optional.of("{\"jsonrpc\":\"2.0\",\"id\":" + id.group(1) + ",\"result\":" + result + "}");
    }

    private static String first(Pattern pattern, String text) {
        Matcher found = pattern.matcher(text);
        return found.find() ? found.group(1) : "";
    }

    private static String result(String city) {
        return switch (city) {
            case "Atlantis" -> "{\"content\":[{\"type\":\"text\",\"text\":\"no such city\"}],\"isError\":true}";
            case "Oslo" -> "{\"content\":[],\"structuredContent\":{\"degrees\":3}}";
            case "Lima" -> """
                    {"content":[{"type":"resource","resource":{"uri":"file:///a","text":"foggy"}},\
                    {"type":"resource_link","name":"map","uri":"file:///map"}]}""";
            default -> "{\"content\":[{\"type\":\"text\",\"text\":\"dry in " + city + "\"}],\"isError\":false}";
        };
    }

    /** It needs the query {@code key=a%20b}. */
    static HttpServer http() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/mcp", exchange -> {
            if (!"key=a%20b".equals(exchange.getRequestURI().getRawQuery())) {
                exchange.sendResponseHeaders(403, -1);
                exchange.close();
                return;
            }
            Optional<String> answer = exchange.getRequestMethod().equals("POST")
                    ? answer(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8))
                    : Optional.empty();
            byte[] body = answer.orElse("").getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(
                    answer.isPresent() ? 200 : exchange.getRequestMethod().equals("POST") ? 202 : 405,
                    body.length == 0 ? -1 : body.length);
            if (body.length > 0) { exchange.getResponseBody().write(body); }
            exchange.close();
        });
        server.start();
        return server;
    }
}
