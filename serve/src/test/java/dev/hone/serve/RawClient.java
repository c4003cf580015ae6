package dev.hone.serve;

import module java.base;

/** Sends requests as they are written, with headers that other clients do not let a program choose. */
public record RawClient(URI server) {
    /** An answer, with its body decoded from chunks. */
    public record Answer(int status, Map<String, String> headers, String body) {
        public String header(String name) { return headers.getOrDefault(name.toLowerCase(Locale.ROOT), ""); }
    }

    public RawClient(WebServer server) { this(URI.create(server.url())); }

    /** @param headers lines such as {@code Accept: text/html}; Host and Content-Length are added unless given */
    public Answer send(String method, String path, String body, String... headers) throws IOException {
        try (Socket socket = open(method, path, body, headers)) {
            return read(socket);
        }
    }

    public Socket open(String method, String path, String body, String... headers) throws IOException {
        Socket socket = new Socket(server.getHost(), server.getPort());
        List<String> lines = new ArrayList<>(List.of(headers));
        if (lines.stream().noneMatch(line -> line.startsWith("Host:"))) { lines.add("Host: " + server.getAuthority()); }
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        if (lines.stream().noneMatch(line -> line.startsWith("Content-Length:"))) {
            lines.add("Content-Length: " + bytes.length);
        }
        OutputStream out = socket.getOutputStream();
        out.write((method + " " + path + " HTTP/1.1\r\n" + String.join("\r\n", lines) + "\r\n\r\n")
                .getBytes(StandardCharsets.UTF_8));
        out.write(bytes);
        out.flush();
        return socket;
    }

    public static Answer read(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        int status = Integer.parseInt(line(in).split(" ")[1]);
        Map<String, String> headers = new HashMap<>();
        for (String line = line(in); !line.isEmpty(); line = line(in)) {
            headers.put(line.split(":", 2)[0].toLowerCase(Locale.ROOT), line.split(":", 2)[1].strip());
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        if (headers.getOrDefault("transfer-encoding", "").equals("chunked")) {
            for (int size = Integer.parseInt(line(in), 16); size > 0; size = Integer.parseInt(line(in), 16)) {
                body.write(in.readNBytes(size));
                line(in);
            }
        } else {
            body.write(in.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0"))));
        }
        return new Answer(status, headers, body.toString(StandardCharsets.UTF_8));
    }

    static String line(DataInputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.readUnsignedByte(); c != '\n'; c = in.readUnsignedByte()) {
            if (c != '\r') { line.append((char) c); }
        }
        return line.toString();
    }
}
