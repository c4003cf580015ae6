package dev.hone.environment;

import module java.base;

/**
 * An OpenEnv server with a counter: the tool {@code add} adds to it, and the episode ends at 5 with reward 1. A text ends
 * it, too, with the text's length as the reward. As the real server does by default, it allows one connection. It
 * answers a further one with an error and closes it, without waiting for a message.
 */
final class SmallOpenEnvServer implements AutoCloseable {
    private static final Pattern NUMBER = Pattern.compile("\"number\"\\s*:\\s*(-?\\d+)");
    private static final Pattern COLUMN = Pattern.compile("\"data\":\\{\"column\":(\\d+)}");

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Thread accepting;
    private final AtomicBoolean taken = new AtomicBoolean();
    final AtomicInteger refused = new AtomicInteger();
    /** The last message that started an episode. */
    volatile String reset = "";
    /** Whether an action has the integer {@code column}, which is its reward, instead of the text {@code words}. */
    volatile boolean columns;

    SmallOpenEnvServer() throws IOException {
        accepting = Thread.ofVirtual().start(() -> {
            while (!server.isClosed()) {
                try {
                    Socket socket = server.accept();
                    Thread.ofVirtual().start(() -> serve(socket));
                } catch (IOException closed) {
                    return;
                }
            }
        });
    }

    String address() { return "ws://localhost:" + server.getLocalPort(); }

    private void serve(Socket socket) {
        int counter = 0;
        boolean owns = false;
        try (socket) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            String key = "";
            boolean schema = false;
            for (String line = line(in); !line.isEmpty(); line = line(in)) {
                schema |= line.startsWith("GET /schema");
                if (line.toLowerCase(Locale.ROOT).startsWith("sec-websocket-key:")) {
                    key = line.substring(line.indexOf(':') + 1).strip();
                }
            }
            if (schema) {
                String form = columns
                        ? "{\"action\":{\"required\":[\"column\"],\"properties\":{\"column\":{\"type\":\"integer\"}}}}"
                        : "{\"action\":{\"required\":[\"words\"],\"properties\":{\"words\":{\"type\":\"string\"}}}}";
                socket.getOutputStream()
                        .write(("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: " + form.length()
                                + "\r\n\r\n" + form).getBytes(StandardCharsets.US_ASCII));
                return;
            }
            byte[] accept = MessageDigest.getInstance("SHA-1")
                    .digest((key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().write(("HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n"
                    + "Connection: Upgrade\r\nSec-WebSocket-Accept: " + Base64.getEncoder().encodeToString(accept)
                    + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            owns = taken.compareAndSet(false, true);
            if (!owns) {
                refused.incrementAndGet();
                send(socket, error("CAPACITY_REACHED", "Server at capacity", ""));
                socket.getOutputStream().write(new byte[]{(byte) 0x88, 2, 3, (byte) 232}); // closes with code 1000
                in.readAllBytes();
                return;
            }
            for (String message = frame(in); !message.contains("\"close\""); message = frame(in)) {
                if (message.contains("\"reset\"")) {
                    reset = message;
                    send(socket, observation("{\"prompt\":\"The counter is 0.\"}", "null", false));
                } else if (message.contains("list_tools")) {
                    send(socket, observation("{\"tools\":[{\"name\":\"add\",\"description\":\"Adds\",\"input_schema\":"
                            + "{\"type\":\"object\",\"properties\":{\"number\":{\"type\":\"integer\"}}}}]}", "null",
                            false));
                } else if (message.contains("\"column\"")) {
                    Matcher column = COLUMN.matcher(message);
                    send(socket, column.find()
                            ? observation("{}", column.group(1), true)
                            : error("VALIDATION_ERROR", "Invalid message",
                                    "{\"loc\":[\"column\"],\"msg\":\"Input should be a valid integer\"}"));
                } else if (message.contains("\"words\"")) {
                    int length = message.replaceAll("(?s).*\"words\":\"|\"}.*", "").length();
                    send(socket, observation("{}", String.valueOf(length), true));
                } else {
                    Matcher number = NUMBER.matcher(message);
                    counter += number.find() ? Integer.parseInt(number.group(1)) : 0;
                    send(socket, observation("{\"tool_name\":\"add\",\"result\":\"" + counter + "\",\"error\":null}",
                            counter == 5 ? "1.0" : "0.0", counter == 5));
                }
            }
        } catch (IOException | NoSuchAlgorithmException left) {
            // the client has closed the connection
        } finally {
            if (owns) { taken.set(false); }
        }
    }

    private static String error(String code, String message, String details) {
        return "{\"type\":\"error\",\"data\":{\"message\":\"" + message + "\",\"code\":\"" + code + "\",\"errors\":["
                + details + "]}}";
    }

    private static String observation(String content, String reward, boolean done) {
        return "{\"type\":\"observation\",\"data\":{\"observation\":" + content + ",\"reward\":" + reward + ",\"done\":"
                + done + "}}";
    }

    private static String line(DataInputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.readUnsignedByte(); c != '\n'; c = in.readUnsignedByte()) {
            if (c != '\r') { line.append((char) c); }
        }
        return line.toString();
    }

    /** A text frame of a client, which is masked. */
    private static String frame(DataInputStream in) throws IOException {
        int kind = in.readUnsignedByte() & 15;
        if (kind == 8) { throw new EOFException(); }
        int length = in.readUnsignedByte() & 127;
        if (length == 126) { length = in.readUnsignedShort(); }
        byte[] mask = in.readNBytes(4);
        byte[] body = in.readNBytes(length);
        for (int i = 0; i < body.length; i++) { body[i] ^= mask[i % 4]; }
        return new String(body, StandardCharsets.UTF_8);
    }

    private static void send(Socket socket, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        frame.write(0x81);
        if (body.length < 126) {
            frame.write(body.length);
        } else {
            frame.write(126);
            frame.write(body.length >> 8);
            frame.write(body.length & 255);
        }
        frame.write(body);
        socket.getOutputStream().write(frame.toByteArray());
    }

    /** The port stays open until the thread that waits in {@code accept} has noticed the end. */
    @Override public void close() throws IOException, InterruptedException {
        server.close();
        accepting.join();
    }
}
