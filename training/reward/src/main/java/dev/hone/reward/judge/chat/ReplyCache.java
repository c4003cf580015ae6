package dev.hone.reward.judge.chat;

import module java.base;
import dev.hone.config.io.Sha256;
import dev.hone.config.io.TryParse;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Caches replies of chat models in a JSON Lines file, by the digest of address and request. Thread-safe. */
final class ReplyCache implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();

    private final Path file;
    private final Map<String, String> replies;
    private final Writer out;

    private ReplyCache(Path file, Map<String, String> replies, Writer out) {
        this.file = file;
        this.replies = replies;
        this.out = out;
    }

    /** Opens or creates a cache file. Ignores an incomplete line after a crash. */
    static ReplyCache open(Path file) {
        Map<String, String> replies = new ConcurrentHashMap<>();
        try {
            Path folder = file.toAbsolutePath().getParent();
            if (folder != null) { Files.createDirectories(folder); }
            if (Files.exists(file)) {
                try (BufferedReader lines = new BufferedReader( // accepts incomplete characters
                        new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
                    lines.lines().forEach(line -> entry(line).ifPresent(
                            entry -> replies.put(entry.path("key").stringValue(), entry.path("reply").stringValue())));
                }
            }
            return new ReplyCache(file, replies, Files.newBufferedWriter(file, StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND));
        } catch (IOException | UncheckedIOException failure) {
            throw new UncheckedIOException("the judge's cache " + file + " cannot be opened: " + failure.getMessage(),
                    failure instanceof IOException io ? io : new IOException(failure));
        }
    }

    private static Optional<JsonNode> entry(String line) {
        return TryParse.json(JSON, line)
                .filter(entry -> entry.path("key").isString() && entry.path("reply").isString());
    }

    private static String key(URI address, byte[] request) {
        MessageDigest digest = Sha256.newDigest();
        digest.update(address.toString().getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(digest.digest(request));
    }

    Optional<String> find(URI address, byte[] request) {
        return Optional.ofNullable(replies.get(key(address, request)));
    }

    void add(URI address, byte[] request, String reply) {
        String key = key(address, request);
        replies.put(key, reply);
        synchronized (out) {
            try {
                out.write("\n" + JSON.writeValueAsString(Map.of("key", key, "reply", reply)) + "\n");
                out.flush();
            } catch (IOException failure) {
                throw new UncheckedIOException(
                        "the judge's cache " + file + " cannot be written: " + failure.getMessage(),
                        failure);
            }
        }
    }

    @Override public void close() {
        try {
            out.close();
        } catch (IOException ignored) {
            // each reply was flushed
        }
    }
}
