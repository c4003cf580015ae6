package dev.hone.cli;

import module java.base;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

/** A repository that breaks every transfer off after 100,000 bytes, and goes on from where it is asked to. */
public record CuttingServer(HttpServer server, byte[] content, AtomicLong bytes) implements AutoCloseable {
    private static final int MOST = 100_000;

    public static CuttingServer of(int size) throws IOException {
        byte[] content = new byte[size];
        new Random(1).nextBytes(content);
        return of(content);
    }

    public static CuttingServer of(byte[] content) throws IOException {
        CuttingServer cutting = new CuttingServer(
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0), content,
                new AtomicLong());
        cutting.server.createContext("/", cutting::answer);
        cutting.server.start();
        return cutting;
    }

    public String address() { return "http://127.0.0.1:" + server.getAddress().getPort(); }

    /** Bytes of the file that went out. */
    public long sent() { return bytes.get(); }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (exchange.getRequestURI().getPath().endsWith(".sha1")) {
                byte[] sum = sha1().getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(200, sum.length);
                exchange.getResponseBody().write(sum);
                return;
            }
            String range = exchange.getRequestHeaders().getFirst("Range");
            int from = range == null ? 0 : Integer.parseInt(range.replaceAll("bytes=(\\d+)-.*", "$1"));
            if (from > 0) {
                exchange.getResponseHeaders().add("Content-Range",
                        "bytes " + from + "-" + (content.length - 1) + "/" + content.length);
            }
            exchange.sendResponseHeaders(from > 0 ? 206 : 200, content.length - from);
            int count = Math.min(MOST, content.length - from);
            exchange.getResponseBody().write(Arrays.copyOfRange(content, from, from + count));
            exchange.getResponseBody().flush();
            bytes.addAndGet(count);
        }
    }

    private String sha1() {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(content));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java platform has SHA-1", impossible);
        }
    }

    @Override public void close() { server.stop(0); }
}
