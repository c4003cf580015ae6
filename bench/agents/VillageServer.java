import module java.base;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** An OpenEnv server for {@link ToolUse.Village}: one environment for each WebSocket connection. */
final class VillageServer implements AutoCloseable {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final String TOOLS = Stream.of("friend", "home", "pet")
            .map(name -> "{\"name\":\"" + name + "\",\"description\":\"The " + name
                    + "\",\"input_schema\":{\"type\":\"object\",\"properties\":{\"of\":{\"type\":\"string\"}},\"required\":[\"of\"]}}")
            .collect(Collectors.joining(",", "{\"tools\":[", "]}"));

    private final ServerSocket server = new ServerSocket(0, 500, InetAddress.getLoopbackAddress());

    VillageServer() throws IOException {
        Thread.ofPlatform().daemon().start(() -> {
            while (!server.isClosed()) {
                try {
                    Socket socket = server.accept();
                    socket.setTcpNoDelay(true);
                    Thread.ofVirtual().start(() -> serve(socket));
                } catch (IOException closed) {
                    return;
                }
            }
        });
    }

    String address() { return "ws://localhost:" + server.getLocalPort(); }

    private void serve(Socket socket) {
        try (socket) {
            DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            OutputStream out = new BufferedOutputStream(socket.getOutputStream());
            String request = line(in);
            String key = "";
            for (String line = line(in); !line.isEmpty(); line = line(in)) {
                if (line.toLowerCase(Locale.ROOT).startsWith("sec-websocket-key:")) {
                    key = line.substring(line.indexOf(':') + 1).strip();
                }
            }
            if (request.contains("/schema")) {
                String schema = "{\"action\":{\"required\":[\"message\"]}}";
                out.write(("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: " + schema.length() + "\r\n\r\n" + schema)
                        .getBytes(StandardCharsets.US_ASCII));
                out.flush();
                return;
            }
            byte[] accept = MessageDigest.getInstance("SHA-1")
                    .digest((key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").getBytes(StandardCharsets.US_ASCII));
            out.write(("HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                    + "Sec-WebSocket-Accept: " + Base64.getEncoder().encodeToString(accept) + "\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            out.flush();
            ToolUse.Village village = new ToolUse.Village(Map.of());
            for (JsonNode message = frame(in); !message.path("type").asString().equals("close"); message = frame(in)) {
                if (message.path("type").asString().equals("reset")) {
                    Map<String, String> row = new HashMap<>();
                    message.path("data").properties().forEach(each -> row.put(each.getKey(), each.getValue().asString()));
                    row.keySet().removeAll(Set.of("seed", "episode_id"));
                    village = new ToolUse.Village(row);
                    send(out, "{}", "null", false);
                } else {
                    step(village, message.path("data"), out);
                }
            }
        } catch (IOException | NoSuchAlgorithmException left) {
            // the client has closed the connection
        }
    }

    private static void step(ToolUse.Village village, JsonNode action, OutputStream out) throws IOException {
        if (action.path("type").asString("").equals("list_tools")) {
            send(out, TOOLS, "null", false);
        } else if (action.has("message")) {
            send(out, "{}", village.right(action.get("message").asString()) ? "1.0" : "0.0", true);
        } else {
            String name = action.at("/arguments/of").asString("");
            ObjectNode observation = JSON.createObjectNode().put("result", switch (action.path("tool_name").asString("")) {
                case "friend" -> village.friend(name);
                case "pet" -> village.pet(name);
                default -> village.home(name);
            });
            send(out, observation.toString(), "null", false);
        }
    }

    private static String line(DataInputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.readUnsignedByte(); c != '\n'; c = in.readUnsignedByte()) {
            if (c != '\r') { line.append((char) c); }
        }
        return line.toString();
    }

    /** A text frame of a client, which is masked. */
    private static JsonNode frame(DataInputStream in) throws IOException {
        if ((in.readUnsignedByte() & 15) == 8) { throw new EOFException(); }
        int length = in.readUnsignedByte() & 127;
        if (length == 126) { length = in.readUnsignedShort(); }
        byte[] mask = in.readNBytes(4);
        byte[] body = in.readNBytes(length);
        for (int i = 0; i < body.length; i++) { body[i] ^= mask[i % 4]; }
        return JSON.readTree(body);
    }

    private static void send(OutputStream out, String observation, String reward, boolean done) throws IOException {
        byte[] body = ("{\"type\":\"observation\",\"data\":{\"observation\":" + observation + ",\"reward\":" + reward
                + ",\"done\":" + done + "}}").getBytes(StandardCharsets.UTF_8);
        out.write(0x81);
        if (body.length < 126) {
            out.write(body.length);
        } else {
            out.write(126);
            out.write(body.length >> 8);
            out.write(body.length & 255);
        }
        out.write(body);
        out.flush();
    }

    @Override public void close() throws IOException { server.close(); }
}
