package dev.hone.serve;

import module java.base;
import com.sun.net.httpserver.HttpExchange;

/** A request. Handlers get it after the checks of {@link Access}. */
public final class Request {
    private final HttpExchange exchange;
    private final List<String> path;
    private final Map<String, String> parts;
    private final long mostBytes;

    Request(HttpExchange exchange, List<String> path, Map<String, String> parts, long mostBytes) {
        this.exchange = exchange;
        this.path = path;
        this.parts = parts;
        this.mostBytes = mostBytes;
    }

    public String method() { return exchange.getRequestMethod(); }

    /** The decoded parts of the path, without those of the server's public address. */
    public List<String> path() { return path; }

    /** Whether the route answers this method and path. */
    boolean isFor(Route route) {
        return route.method().equals(method().equals("HEAD") ? "GET" : method()) && route.match(path).isPresent();
    }

    /** Whether a browser wants to show the response. */
    boolean isForPage() { return method().equals("GET") && header("Accept").orElse("").contains("text/html"); }

    /** Each cookie as {@code name=value}. */
    Stream<String> cookies() {
        return exchange.getRequestHeaders().getOrDefault("Cookie", List.of()).stream()
                .flatMap(line -> Arrays.stream(line.split(";"))).map(String::strip);
    }

    /** The value of a path variable, {@code {name}} in the route. */
    public String part(String name) { return Objects.requireNonNull(parts.get(name), name); }

    public Optional<String> header(String name) {
        return Optional.ofNullable(exchange.getRequestHeaders().getFirst(name));
    }

    /** The first value of a query parameter. */
    public Optional<String> query(String name) { return Optional.ofNullable(queries().get(name)); }

    /** All query parameters, each with its first value. */
    public Map<String, String> queries() {
        String query = exchange.getRequestURI().getRawQuery();
        Map<String, String> all = new LinkedHashMap<>();
        for (String each : query == null ? new String[0] : query.split("&")) {
            String[] pair = each.split("=", 2);
            all.putIfAbsent(Paths.decoded(pair[0], true), pair.length == 1 ? "" : Paths.decoded(pair[1], true));
        }
        return all;
    }

    /** The body. Reading causes status 413 if it exceeds the route's limit. */
    public InputStream body() { return new BoundedInput(exchange.getRequestBody(), mostBytes); }

    /** The body as a JSON object. */
    public Fields json() throws IOException { return Fields.parse(body().readAllBytes()); }

    /** Like {@link #json}, but accepts an empty body. */
    public Fields jsonOrEmpty() throws IOException {
        byte[] bytes = body().readAllBytes();
        return Fields.parse(bytes.length == 0 ? "{}".getBytes(StandardCharsets.UTF_8) : bytes);
    }
}
