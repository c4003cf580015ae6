package dev.hone.serve;

import module java.base;

/**
 * A reverse proxy on this machine, which offers a server below a path. It drops the headers {@code Sec-Fetch-*}, which
 * browsers do not send to other machines without HTTPS.
 */
public final class TestProxy implements AutoCloseable {
    private final ServerSocket socket;
    private final String prefix;
    private final Mode mode;
    private final List<String> outside = new CopyOnWriteArrayList<>();
    private volatile int target;

    /** Usual configurations of nginx. */
    public enum Mode {
        /** Its default: the header {@code Host} names the target. */
        TARGET_AS_HOST,
        /** {@code proxy_set_header Host $host}. */
        HOST_WITHOUT_PORT,
        /** The default, and {@code proxy_pass} without a path. */
        KEEPS_PREFIX
    }

    public TestProxy(String prefix, Mode mode) throws IOException {
        this.socket = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
        this.prefix = prefix;
        this.mode = mode;
        Thread.startVirtualThread(() -> ignoringTheEnd(() -> {
            while (true) {
                Socket client = socket.accept();
                Thread.startVirtualThread(() -> ignoringTheEnd(() -> forward(client)));
            }
        }));
    }

    public String url() { return "http://127.0.0.1:" + socket.getLocalPort() + prefix; }

    public void forwardTo(int port) { target = port; }

    /** The requested paths that are not below the prefix. */
    public List<String> outside() { return outside; }

    private long forward(Socket client) throws IOException {
        try (client) {
            List<String> head = new ArrayList<>();
            InputStream in = new BufferedInputStream(client.getInputStream());
            DataInputStream lines = new DataInputStream(in);
            for (String line = RawClient.line(lines); !line.isEmpty(); line = RawClient.line(lines)) { head.add(line); }
            String path = head.getFirst().split(" ")[1];
            if (!(path + "/").startsWith(prefix + "/")) {
                if (!path.equals("/favicon.ico")) { outside.add(path); }
                return 0;
            }
            if (mode != Mode.KEEPS_PREFIX) { head.set(0, head.getFirst().replaceFirst(Pattern.quote(prefix), "")); }
            head.removeIf(line -> line.matches("(?i)(Host|Connection|Sec-Fetch-\\w+):.*"));
            head.add("Host: 127.0.0.1" + (mode == Mode.HOST_WITHOUT_PORT ? "" : ":" + target));
            head.add("Connection: close");
            try (Socket server = new Socket(socket.getInetAddress(), target)) {
                server.getOutputStream()
                        .write((String.join("\r\n", head) + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
                Thread.startVirtualThread(() -> ignoringTheEnd(() -> in.transferTo(server.getOutputStream())));
                DataInputStream answer = new DataInputStream(server.getInputStream());
                client.getOutputStream()
                        .write((RawClient.line(answer) + "\r\nConnection: close\r\n").getBytes(StandardCharsets.UTF_8));
                return answer.transferTo(client.getOutputStream());
            }
        }
    }

    private static void ignoringTheEnd(Callable<?> work) {
        try {
            work.call();
        } catch (Exception closed) {
            // one side has closed its socket
        }
    }

    @Override public void close() throws IOException { socket.close(); }
}
