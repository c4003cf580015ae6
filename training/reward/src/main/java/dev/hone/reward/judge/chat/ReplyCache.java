package dev.hone.reward.judge.chat;

import module java.base;
import dev.hone.config.io.Sha256;
import dev.hone.config.io.TryParse;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Stores replies of chat models in a JSON Lines file, by the digest of address and request. Thread-safe. */
final class ReplyCache {
    private static final JsonMapper JSON = new JsonMapper();

    private final Path file;
    private final Map<String, ChatReply> replies = new ConcurrentHashMap<>();

    /** Opens or creates a file. Ignores an incomplete line after a crash. */
    ReplyCache(Path file) {
        this.file = file;
        try {
            Path folder = file.toAbsolutePath().getParent();
            if (folder != null) { Files.createDirectories(folder); }
            append("");
            try (BufferedReader lines = new BufferedReader( // accepts incomplete characters
                    new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
                lines.lines().forEach(line -> TryParse.json(JSON, line).ifPresent(this::load));
            }
        } catch (IOException | UncheckedIOException failure) {
            throw unusable("opened", failure);
        }
    }

    private void load(JsonNode entry) {
        String key = entry.path("key").asString("");
        if (entry.path("reply").isString()) {
            replies.put(key, ChatReply.of(entry.path("reply").stringValue(), entry.path("first_tokens").propertyStream()
                    .collect(Collectors.toMap(Map.Entry::getKey, token -> token.getValue().asDouble(0)))));
        } else if (entry.path("failure").isString()) {
            replies.put(key, ChatReply.failed(entry.path("failure").stringValue()));
        }
    }

    static String key(String address, ChatRequest request) {
        MessageDigest digest = Sha256.newDigest();
        digest.update(address.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(digest.digest(request.json(Set.of())));
    }

    Path file() { return file; }

    boolean isEmpty() { return replies.isEmpty(); }

    Optional<ChatReply> find(String key) { return Optional.ofNullable(replies.get(key)); }

    void add(String key, ChatReply reply) {
        replies.put(key, reply);
        ObjectNode entry = JSON.createObjectNode().put("key", key);
        reply.text().ifPresentOrElse(text -> entry.put("reply", text), () -> entry.put("failure", reply.failure()));
        if (!reply.firstTokens().isEmpty()) { entry.set("first_tokens", JSON.valueToTree(reply.firstTokens())); }
        try {
            append("\n" + entry + "\n"); // the first line break ends a line that a crash has torn
        } catch (IOException failure) {
            throw unusable("written", failure);
        }
    }

    /** Writes with one system call, because several ranks share the file. */
    private synchronized void append(String text) throws IOException {
        try (OutputStream out = new FileOutputStream(file.toFile(), true)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
    }

    private JudgeException unusable(String action, Exception failure) {
        return new JudgeException("the judge's cache " + file + " cannot be " + action + ": " + failure.getMessage()
                + ". Name another file with judge(cache=FILE)");
    }
}
